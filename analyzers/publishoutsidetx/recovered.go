package publishoutsidetx

import (
	"cmp"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file holds the exemptions for code that makes up for a failure between a write and its publish:
//
//   - a poller, which is a loop that finds the written row and publishes it,
//   - a sweeper, which is a timer that finds the row and does the consumer's work for it, or
//   - a redelivery, which repeats both the write and the publish (redelivered.go).
//
// Package recovery finds the pollers and sweepers. In a candidate s, s.Site() is the publish and
// s.Other() the write or commit. An exemption returns the zero Reason if it does not apply.

// recovered returns the best evidence that a lost message is made up for. A proven poller or sweeper
// comes first, then a redelivery, and last the recoveries that are only possible or likely.
func recovered(s candidate) verdict.Reason {
	var polled verdict.Reason
	if s.Other().Effect != nil && mayLoseMessage(s.Candidate) {
		polled = verdict.FirstCase(s, declaredPoller, foundByPoller)
		if !polled.IsSafe() {
			polled = cmp.Or(verdict.FirstCase(s, laterRowPolled), polled)
		}
	}
	if polled.IsSafe() {
		return polled
	}
	swept := verdict.FirstCase(s, sweptRow)
	if swept.IsSafe() {
		return swept
	}
	return cmp.Or(verdict.FirstCase(s, redelivered), swept, polled, verdict.FirstCase(s, pendingRow, leasedRow))
}

// pendingRow applies if a poller does the work for a row that it marks only after the publish:
//
//	for _, o := range unbilled() { bill(o); if publish(o) == nil { markBilled(o) } }
//
// The next scan is likely to repeat both.
func pendingRow(s candidate) verdict.Reason {
	switch {
	case !mayLoseMessage(s.Candidate):
		return verdict.Reason{}
	case s.Bits&triedInsert != 0: // the next scan may find the inserted row, and skip the publish
		return verdict.Reason{}
	case s.Site().Node().InLoop != s.Other().Node().InLoop: // only one of the two runs for each row
		return verdict.Reason{}
	}
	return s.prog.Recovery.Repeating(s.Site().Path)
}

// leasedRow applies if the write only leases a row, and an outbox row is stored with the work:
//
//	id := lease(); tx := begin(); finish(tx, id); enqueue(tx, id); tx.Commit()
//
// After a crash the lease runs out, and the next worker is likely to repeat the work.
func leasedRow(s candidate) verdict.Reason {
	if s.Category != outsideTx {
		return verdict.Reason{}
	}
	return s.prog.Recovery.Leasing(s.Other().Path[0])
}

// declaredPoller applies if a comment on the function says that the table is polled:
//
//	//deliverylint:polled table=orders a cron job resends them
//
// The user vouches for it. No poller finds a deleted row. This is the only source of the code declared-polled.
func declaredPoller(s candidate) verdict.Reason {
	if e := s.Other().Effect; e.Op != catalog.Delete && s.prog.Summary.IsAnnotatedPolled(s.Func, e.TableNames()) {
		return verdict.DeclaredPolled.With(e.Table)
	}
	return verdict.Reason{}
}

// foundByPoller applies if a loop publishes the rows that such a write leaves. The cases of
// [recovery.Index.Polling] say how certain that is.
func foundByPoller(s candidate) verdict.Reason {
	if s.Other().Effect.Op == catalog.Delete {
		return verdict.Reason{}
	}
	return s.prog.Recovery.Polling(s.Other(), s.Site().Path)
}

// laterRowPolled applies if a poller sends the same message for a row that is written after the
// change, or that commits with it:
//
//	charge(owner); insertFax(id, "queued"); publish("fax.requested", id)
func laterRowPolled(s candidate) (why verdict.Reason) {
	graph := cfg.GraphOf(s.Func)
	changeIsCommit := s.Other().Effect.Kind != catalog.Write
	for query := range s.prog.Recovery.EffectsBefore(s.Candidate) {
		switch call := query.Path[0].Node; {
		case query.Effect.Kind != catalog.Write, query.Effect.Op == catalog.Delete: // it leaves no row to find
		case !changeIsCommit && !graph.Before(s.Other().Node(), call): // it does not follow the change
		case graph.Dominates(graph.BlockOf(call), graph.BlockOf(s.Site().Node())): // every path to the publish has it
			write := paths.Witness{Path: query.Path, Effect: query.Effect}
			if why = cmp.Or(s.prog.Recovery.Resending(write, s.Site().Path), why); why.IsSafe() {
				return why
			}
		}
	}
	return why
}

// sweptRow applies if a timer passes the written row to code that its handler also runs:
//
//	for range ticker.C { for _, o := range unshipped() { ship(o) } }
//
// The publisher must take that row as a parameter. The site is unknown unless the sweeper's
// filter is resolved.
func sweptRow(s candidate) verdict.Reason {
	if !mayLoseMessage(s.Candidate) {
		return verdict.Reason{}
	}
	path := s.Site().Path
	var rowTypes []string
	for _, param := range path[len(path)-1].Func.Params {
		if param.Record {
			rowTypes = append(rowTypes, param.Type)
		}
	}
	return s.prog.Recovery.Sweeping(s.Candidate, rowTypes)
}
