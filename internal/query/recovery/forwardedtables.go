package recovery

import (
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// This file decides which tables of forwarders (see forwarders.go) are outboxes.
//
// A job that sends reminders for rentals also scans, sends and marks, but its table holds business
// state. The difference lies in the rest of the program, which only appends to an outbox and prunes
// it. So each table of a forwarder starts as an outbox, and is dropped if it has another use.

// A forwardedTable describes a table whose rows a forwarder sends.
type forwardedTable struct {
	// toBroker reports whether some forwarder publishes the rows. If not, they only go to other services.
	toBroker bool
	// holdsState reports whether the table has turned out to have another use.
	holdsState bool
}

// externalQueue is the broker of an outbox whose rows are sent to another service.
// Like a job, such a row does not make up for a lost publish.
const externalQueue = "external"

// AsOutboxWrite returns e as an outbox write if it inserts into an outbox, and
// otherwise e itself.
func (fw *Forwarders) AsOutboxWrite(e *ir.Effect) *ir.Effect {
	if fw.outboxes.IsEmpty() || !appends(e) {
		return e
	}
	outbox, ok := fw.outboxOf(e)
	if !ok {
		return e
	}
	write := *e
	write.Kind = catalog.OutboxWrite
	if !outbox.toBroker {
		write.Broker = externalQueue
	}
	return &write
}

// isOutbox reports whether q accesses an outbox.
func (fw *Forwarders) isOutbox(q Query) bool {
	_, ok := fw.outboxOf(q.Effect)
	return ok
}

// outboxOf returns the outbox that e accesses.
func (fw *Forwarders) outboxOf(e *ir.Effect) (outbox forwardedTable, ok bool) {
	for _, table := range fw.outboxes.Find((Query{Effect: e}).Tables()) {
		if !table.holdsState {
			outbox.toBroker, ok = outbox.toBroker || table.toBroker, true
		}
	}
	return outbox, ok
}

// appends reports whether e is an insert that leaves existing rows unchanged.
func appends(e *ir.Effect) bool { return e.Op == catalog.Insert || classify.IgnoresDuplicates(e) }

// dropSharedTables removes from the outboxes the tables that other code reads or
// updates. Their rows are business state.
func (ff *forwarderFinder) dropSharedTables() {
	for _, s := range ff.Statements() {
		switch {
		case ff.scansAndMarks[s.Leaf()]: // a forwarder's own statement
		case s.Effect.Kind == catalog.OutboxWrite, appends(s.Effect): // a producer adds a row
		case s.Deletes(): // a cleanup prunes the table
		default:
			ff.found.dropTablesOf(s.Query)
		}
	}
}

// dropAnnouncedTables removes from the outboxes the tables whose new rows are published directly, to a
// topic to which no forwarder of the table sends. Here the loop looks like a relay of the rentals, but
// would not make up for a lost "rental.booked":
//
//	insertRental(id); publish("rental.booked", id)
//	for _, id := range dueRentals() { publish("rental.reminder", id); markReminded(id) }
func (ff *forwarderFinder) dropAnnouncedTables() {
	for _, s := range ff.Statements() {
		if s.Effect.Kind != catalog.Write || !appends(s.Effect) {
			continue
		}
		if ff.found.isOutbox(s.Query) && ff.isAnnouncedDirectly(s) {
			ff.found.dropTablesOf(s.Query)
		}
	}
}

// isAnnouncedDirectly reports whether a function that leads to insert goes on to publish the same data,
// in a message that is unrelated to the forwarders of the table.
func (ff *forwarderFinder) isAnnouncedDirectly(insert Statement) bool {
	graph := ff.Graph()
	callers := func(c ir.Call) []ir.Call { return graph.Callers[c.Func] }
	for write := range cfg.Reachable(callers, insert.Path[0]) {
		if ff.Reaches(ir.Publishes)(write.Node) {
			continue // the callee both inserts and publishes, and is examined itself
		}
		announces := func(publish *ir.Node) bool {
			sharesData := publish.SharesOrigin(write.Node) || publish.UsesResultOf(write.Node)
			return sharesData && cfg.GraphOf(write.Func).Precedes(write.Node, publish)
		}
		if !write.Func.Any(func(n *ir.Node) bool { return graph.Publishes.Leading[n] && announces(n) }) {
			continue // the paths are costly, and most callers have no such call
		}
		for _, send := range graph.PathsFrom(write.Func, graph.Publishes) {
			if announces(send.Path[0].Node) && !ff.mayForward(insert, send) {
				return true
			}
		}
	}
	return false
}

// mayForward reports whether a forwarder of the table of insert may repeat send, or be woken by it.
func (ff *forwarderFinder) mayForward(insert Statement, send Query) bool {
	topics := ff.Destinations(send.Path)
	for forwarder := range ff.found.members {
		if !forwarder.Table.Is(insert.Table) {
			continue
		}
		switch {
		case !forwarder.HasPublish: // it calls a service, so it has no topic to compare
			return true
		case ff.prog.Handlers.Reaches(forwarder.Func.Symbol): // a handler runs it, perhaps for this message
			return true
		case ff.publishesTo(forwarder.Func, topics) != ir.No: // it may send the same message
			return true
		}
	}
	return false
}

// dropTablesOf removes the tables of q from the outboxes.
func (fw *Forwarders) dropTablesOf(q Query) {
	for _, table := range fw.outboxes.Find(q.Tables()) {
		table.holdsState = true
	}
}
