package publishoutsidetx

import (
	"cmp"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file holds the exemptions for code that makes up for a failure between the two effects: a
// poller that publishes the written row, a timer that sweeps it up, or a redelivery that repeats
// both effects. Package recovery finds the pollers and sweepers.

// recovered prefers any other recovery to a poller that only may find the row.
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
	if !mayLoseMessage(s.Candidate) || s.Bits&triedInsert != 0 || s.Site().Node().InLoop != s.Other().Node().InLoop {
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
	graph, commits := cfg.GraphOf(s.Func), s.Other().Effect.Kind != catalog.Write
	for q := range s.prog.Recovery.EffectsBefore(s.Candidate) {
		switch call := q.Path[0].Node; {
		case q.Effect.Kind != catalog.Write, q.Effect.Op == catalog.Delete:
		case !commits && !graph.Before(s.Other().Node(), call):
		case graph.Dominates(graph.BlockOf(call), graph.BlockOf(s.Site().Node())):
			write := paths.Witness{Path: q.Path, Effect: q.Effect}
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
	var types []string
	for _, q := range path[len(path)-1].Func.Params {
		if q.Record {
			types = append(types, q.Type)
		}
	}
	return s.prog.Recovery.Sweeping(s.Candidate, types)
}
