package recovery

import (
	"slices"
	"sync"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file finds forwarders, which are relays that are recognized by what they do and not by the
// name of their table. A forwarder has three steps:
//
//	for _, row := range query("SELECT * FROM notices WHERE NOT sent") { // the scan
//		publish(row.Body)                                                // the send
//		exec("UPDATE notices SET sent = true WHERE id = $1", row.ID)     // the mark
//	}
//
// The send may also be a call of another service, and the mark may be a delete. After the scan, a
// forwarder writes to no other business table.
//
// The search looks for these steps in each worker. The table of each forwarder becomes a candidate
// for an outbox, and forwardedtables.go then drops the candidates that hold business state.

// Forwarders holds the forwarders of a program, and the tables that are their outboxes.
type Forwarders struct {
	// members is the set of the workers that are forwarders.
	members map[*Relay]bool
	// marksAfter maps each call that sends rows to the later calls of its function that mark them.
	marksAfter map[*ir.Node][]*ir.Node
	// outboxes holds the table of each forwarder.
	outboxes ir.TableMap[*forwardedTable]
}

// sendKinds are the kinds of effect that can deliver a row.
const sendKinds = ir.Publishes | ir.CallsExternal

// IsSendAndMark reports whether the publish and the write of pair are those of a forwarder.
func (fw *Forwarders) IsSendAndMark(pair *paths.Candidate) bool {
	return slices.ContainsFunc(pair.Site().Path, func(send ir.Call) bool {
		marks := fw.marksAfter[send.Node]
		return slices.ContainsFunc(pair.Other().Path, func(at ir.Call) bool { return slices.Contains(marks, at.Node) })
	})
}

// A forwarderFinder holds the state of the search for forwarders.
type forwarderFinder struct {
	*Index
	found *Forwarders
	// scansAndMarks is the set of the library calls with which forwarders scan and mark rows.
	scansAndMarks map[ir.Call]bool
}

// selectForwarders finds the forwarders among the workers, and their outboxes.
func (ix *Index) selectForwarders() *Forwarders {
	ff := &forwarderFinder{
		Index: ix,
		found: &Forwarders{
			members:    map[*Relay]bool{},
			marksAfter: map[*ir.Node][]*ir.Node{},
		},
		scansAndMarks: map[ir.Call]bool{},
	}
	for _, w := range ix.Workers() {
		if !w.HasSend {
			continue
		}
		for _, read := range w.Reads {
			if ix.Reaches(sendKinds)(read.Path[0].Node) {
				continue // one callee both reads and sends, so w only drives it
			}
			if ff.isScan(read) && ff.isFirstStatement(read.Query) {
				ff.addIfForwarder(w, read.Query)
			}
		}
	}
	ff.dropSharedTables()
	ff.dropAnnouncedTables()
	return ff.found
}

// isFirstStatement reports whether q is the first read or write below the call that starts its path.
// In a helper such as loadPending(), the first query selects the rows and later ones load their details.
func (ff *forwarderFinder) isFirstStatement(q Query) bool {
	for first := range ff.EffectsUnder(q.Path[0].Func, q.Path[0].Node) {
		if ir.KindOf(first.Effect)&(ir.Reads|ir.Writes) != 0 {
			return first.Leaf() == q.Leaf()
		}
	}
	return false
}

// isScan reports whether q looks for waiting rows, as opposed to the rows that a
// request or message identifies.
func (ff *forwarderFinder) isScan(q Statement) bool {
	switch e := q.Effect; {
	case e.SkipLocked: // SKIP LOCKED serves to share a queue
		return true
	case e.Kind != catalog.Read:
		return false
	case e.Statement == nil && !q.Many: // an ORM loads a single entity
		return false
	case !ff.IsPeriodic(q.Path[0].Func.Symbol):
		return false
	}
	identifiesRows := func(value *ir.Lineage) bool { return isData(ff.tracer.SourcesWithin(q.Path, value)) }
	return !slices.ContainsFunc(soughtValues(q.Effect), identifiesRows)
}

// soughtValues returns the values by which a query selects its rows, such as $1 in WHERE id = $1.
// For a query without SQL text, it returns the parameters of all clauses.
func soughtValues(query *ir.Effect) (values []*ir.Lineage) {
	if query.Statement == nil {
		for _, clause := range query.Data.Clauses {
			values = append(values, clause.Params...)
		}
		return values
	}
	columns, valueOf := store.Conditions(query)
	for _, column := range columns {
		if column.Op == "=" || column.Op == "in" {
			values = append(values, valueOf(column))
		}
	}
	return values
}

// isData reports whether a value depends on more than constants and the clock.
func isData(from ir.Sources) bool { return from&^(ir.FromConst|ir.FromNondeterministic) != 0 }

// addIfForwarder records w as a forwarder if the calls after scan send stored data and then mark rows.
func (ff *forwarderFinder) addIfForwarder(w *Relay, scan Query) {
	afterScan := nodesFollowing(w.Func, scan.Path[0].Node)
	if ff.writesOtherState(w.Func, afterScan, scan) {
		return
	}
	followsScan := func(q Query) bool { return slices.Contains(afterScan, q.Path[0].Node) }
	var storesData memo.Map[int, bool] // by the index of a mark
	for _, send := range w.Sends() {
		if !followsScan(send) {
			continue
		}
		sendsStoredData := sync.OnceValue(func() bool { return ff.sendsStoredData(send) })
		for i, mark := range w.Marks() {
			stores := func(int) bool { return ff.storesData(mark.Query) }
			if Precedes(send, mark.Query) && sendsStoredData() && !memo.Get(&storesData, i, stores) {
				ff.found.add(w, scan, send, mark.Query)
				ff.scansAndMarks[scan.Leaf()] = true
			}
		}
	}
	// Every update after the scan belongs to the forwarder, including one that records a failed send.
	for _, mark := range w.Marks() {
		if ff.found.members[w] && followsScan(mark.Query) {
			ff.scansAndMarks[mark.Leaf()] = true
		}
	}
}

// nodesFollowing returns the nodes of f that may run after first without another round of a loop. That may
// leave out the code after a loop around first, so a forwarder that sends only there is not found.
func nodesFollowing(f *ir.Func, first *ir.Node) (later []*ir.Node) {
	graph := cfg.GraphOf(f)
	for _, n := range f.Nodes {
		if n != nil && graph.Before(first, n) {
			later = append(later, n)
		}
	}
	return later
}

// writesOtherState reports whether the given nodes of f lead to a write that neither marks rows of the
// table of scan nor is auxiliary, as a log entry is. An unknown table is taken to be that of scan.
func (ff *forwarderFinder) writesOtherState(f *ir.Func, nodes []*ir.Node, scan Query) bool {
	for q := range ff.EffectsUnder(f, nodes...) {
		if q.Effect.Kind != catalog.Write || q.Effect.IsAuxiliary() {
			continue
		}
		isOtherTable := len(q.Tables()) > 0 && !scan.SeemsToShareTable(q)
		if isOtherTable || !marksRows(q.Effect) {
			return true
		}
	}
	return false
}

// add records the forwarder w with its three steps, and makes its table a candidate for an outbox.
func (fw *Forwarders) add(w *Relay, scan, send, mark Query) {
	fw.members[w] = true

	level := Fork(send, mark) // of the innermost function that leads to both
	sendCall, markCall := send.Path[level].Node, mark.Path[level].Node
	fw.marksAfter[sendCall] = append(fw.marksAfter[sendCall], markCall)

	// A hint that only one of the statements has is no evidence of the table.
	table := slices.DeleteFunc(scan.Tables(), func(t ir.TableID) bool { return !slices.ContainsFunc(mark.Tables(), t.IsLikely) })
	if len(table) > 0 {
		fw.outboxes.Add(table, &forwardedTable{toBroker: send.Effect.Kind != catalog.SideEffect})
	}
}

// sendsStoredData reports whether the call that starts the path of send is given data from a store,
// as an argument or through a closure.
func (ff *forwarderFinder) sendsStoredData(send Query) bool {
	call := send.Path[0]
	inputs := slices.Concat(call.Node.ArgLineage, capturesOf(call))
	return slices.ContainsFunc(inputs, func(input *ir.Lineage) bool {
		return ff.tracer.SourcesWithin(send.Path[:1], input).Has(ir.FromStored)
	})
}

// capturesOf returns the variables captured by the closures that c calls or passes.
func capturesOf(c ir.Call) (captures []*ir.Lineage) {
	for _, closure := range c.Func.Closures {
		if c.Node.UsesClosure(closure.Symbol) {
			captures = append(captures, closure.Captures...)
		}
	}
	return captures
}

// storesData reports whether a write does more than set a flag, a time or a counter.
func (ff *forwarderFinder) storesData(mark Query) bool {
	write := store.AnyOverwrite(mark.Effect, ff.chain(mark.Path))
	return write != nil && slices.ContainsFunc(write.Sets, func(a valueflow.Assignment) bool { return isData(a.From) })
}
