package recovery

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/program/worker"
)

// This file recognizes a relay by its bookkeeping, in whatever order its steps come.
//
// Reconcilers and schedulers also poll a table, call a service and update the rows. Two things
// set a relay apart: its writes track the delivery, and a row holds a message, so that the send is
// all of its work. Unlike a forwarder, it may store the answer and share its table with other code.

// waitingReads returns the queries by which w itself keeps taking waiting rows.
func (ix *Index) waitingReads(w *Relay) []Statement {
	return slices.DeleteFunc(slices.Clone(w.Reads), func(read Statement) bool { return !ix.takesWaitingRows(read) })
}

// takesWaitingRows reports whether the first function of the path of read polls with it.
func (ix *Index) takesWaitingRows(read Statement) bool {
	at := read.Path[0]
	switch {
	case !selectsRows(read), read.ComparesKey() && !read.Effect.SkipLocked:
		return false
	case ix.Reaches(sendKinds)(at.Node), startsService(read.Path), !ix.SuppliesRows(read.Path[1:]): // the rows stay in a callee
		return false
	case read.Effect.SkipLocked, ix.IsPeriodic(at.Func.Symbol), ix.onSchedule()[at.Func]:
		return true
	}
	return heuristic.MessageTable.Matches(read.Table.Name) && ix.recurs(at, at.Func)
}

// asBookkeeper returns w as a relay if its bookkeeping shows it to be one, and otherwise nil.
func (ix *Index) asBookkeeper(w *Relay) *Relay {
	if !w.HasSend || heuristic.InboxTable.Matches(w.Table.Name) {
		return nil
	}
	r := *w
	r.TracksDelivery = true
	if r.Reads = ix.waitingReads(w); len(r.Reads) == 0 {
		return nil
	}
	rows := ix.contentOf(r.Reads[0])
	if rows == noMessage {
		return nil
	}
	sends := slices.DeleteFunc(ix.sendsOfRows(&r), func(q Query) bool { return !mayCarryMessage(q) })
	r.Sends = func() []Query { return sends }
	if s := ix.StepsOf(&r); len(s.Deliveries()) == 0 || s.hasTooManyPairs() || !s.tracksDelivery(rows) {
		return nil
	}
	return &r
}

// mayCarryMessage reports whether send does something other than move money or store an object.
func mayCarryMessage(send Query) bool {
	entry := send.Library.Entry
	return entry == nil || entry.Action != catalog.ActionPayment && entry.Action != catalog.ActionIdempotent
}

// A rowContent says how much suggests that the rows of a table are messages.
type rowContent uint8

const (
	noMessage   rowContent = iota
	someContent            // a row has a body, as a document or a job has too
	message                // it also has a destination, or the table is named after messages
)

// contentOf judges the table of read by its name, and by the columns that are inserted or selected.
func (ix *Index) contentOf(read Statement) rowContent {
	inserts := ix.StatementsOn(read.Table, Statement.Inserts)
	var columns []string
	for _, s := range append(inserts, read) {
		columns = append(columns, columnsOf(s.Effect)...)
	}
	switch hasBody := heuristic.BodyColumn.Find(columns...).OK(); {
	case hasBody && (heuristic.RoutingColumn.Find(columns...).OK() || heuristic.RecipientColumn.Find(columns...).OK()):
		return message
	case heuristic.MessageTable.Matches(read.Table.Name):
		return message
	case hasBody && len(inserts) > 0:
		return someContent
	}
	return noMessage
}

// columnsOf returns the columns that e is known to write or return.
func columnsOf(e *ir.Effect) []string {
	columns, _ := e.Columns()
	if e.Statement != nil && !appends(e) {
		columns = append(columns, e.Statement.Origins...)
	}
	if e.Entity != nil {
		for _, c := range e.Entity.Columns {
			columns = append(columns, c.Column)
		}
	}
	return columns
}

// tracksDelivery reports whether the writes of the worker record how far the delivery of a row has got.
func (s *Steps) tracksDelivery(rows rowContent) bool {
	read, writes := s.Reads[0], slices.Concat(s.Claims(), s.Updates())
	mayEndWait := func(m Statement) bool { return !isUpkeep(m) && s.Transition(read, m) != StillSelected }
	switch {
	case !slices.ContainsFunc(writes, mayEndWait) && !read.Changes(): // the rows are polled for as long as they exist
		return false
	case slices.ContainsFunc(writes, s.saysSent):
		return true
	case s.doesOtherWork(rows):
		return false
	case slices.ContainsFunc(writes, s.countsAttempts):
		return true
	case rows != message: // any job claims its row; only a queue has no other reader
		return len(s.Claims()) > 0 && (read.Effect.Lock || read.Changes() || read.Effect.SkipLocked) && s.index.isPrivateTo(s.Relay)
	case read.Effect.SkipLocked, read.Changes(), len(s.Claims()) > 0 && len(s.Updates()) > 0: // it claims the row
		return true
	}
	// It records the outcome. A query for old rows may belong to a job that lets them expire.
	return slices.ContainsFunc(writes, s.completes) && (!ComparesAge(read) || slices.ContainsFunc(s.Updates(), s.answersFailure))
}

// saysSent reports whether mark takes a row out of the query with a state or flag such as "sent".
func (s *Steps) saysSent(mark Statement) bool {
	return slices.ContainsFunc(s.assignments(mark), func(set valueflow.Assignment) bool {
		isSent := heuristic.SentState.Matches(set.Name) || heuristic.SentState.Find(set.Consts...).OK()
		return isSent && s.completes(mark)
	})
}

// doesOtherWork reports whether the worker changes business state for its rows. After the send of a
// message, a write of another table only takes note of it.
func (s *Steps) doesOtherWork(rows rowContent) bool {
	read := s.Reads[0]
	for q := range s.index.EffectsUnder(s.Func, s.Func.Nodes...) {
		switch {
		case q.Effect.Kind != catalog.Write, q.Effect.IsAuxiliary(), !Precedes(read.Query, q):
		case len(q.Tables()) == 0, read.SeemsToShareTable(q), heuristic.MessageTable.Matches(worker.TableOf(q).Name):
		case rows != message, slices.ContainsFunc(s.Deliveries(), func(send Query) bool { return leadsTo(q, send) }):
			return true
		}
	}
	return false
}

// IdleQueues returns the tables whose relays are known only by their bookkeeping, and are not started.
func (ix *Index) IdleQueues() (idle []Mailbox) {
	for _, r := range ix.Relays() {
		isListed := func(m Mailbox) bool { return m.Table.Is(r.Table) }
		if !r.SendsMessages() || ix.IsStarted(r.Func) || slices.ContainsFunc(ix.Mailboxes(), isListed) || slices.ContainsFunc(idle, isListed) {
			continue
		}
		m := Mailbox{Table: r.Table, Inserts: ix.StatementsOn(r.Table, isOwnInsert)}
		m.Relays = slices.DeleteFunc(slices.Clone(ix.Relays()), func(other *Relay) bool { return !other.Table.Is(r.Table) })
		if len(ix.StartedRelays(m)) == 0 && !ix.Draining(m).IsValid() {
			idle = append(idle, m)
		}
	}
	return idle
}

// UnfollowedPolls returns a query for each table of messages that is polled and marked, but has no
// known relay. Its rows may reach their sender through a channel.
func (ix *Index) UnfollowedPolls() (polls []Statement) {
	var covered []Table
	for _, r := range ix.Relays() {
		covered = append(covered, r.Table)
	}
	for _, w := range slices.Backward(ix.Workers()) { // a caller is closer to the hand-off than the query is
		mayHideSend := w.Func.Any(sendsOnChannel) || w.HasSend && w.Table.HoldsDocuments() || heuristic.MessageTable.Matches(w.Table.Name)
		if !mayHideSend || !ix.IsStarted(w.Func) || slices.ContainsFunc(covered, w.Table.Is) {
			continue
		}
		for _, read := range ix.waitingReads(w) {
			if len(store.ConditionColumns(read.Effect)) > 0 && ix.isMarkedAsSent(w, read) {
				polls, covered = append(polls, read), append(covered, w.Table)
				break
			}
		}
	}
	return polls
}

// isMarkedAsSent reports whether read selects messages that some statement marks as sent, or completes
// after attempts or a hand-off.
func (ix *Index) isMarkedAsSent(w *Relay, read Statement) bool {
	s := ix.StepsOf(ix.workerOf(w.Func, read))
	isMark := func(m Statement) bool {
		return m.Changes() && (s.saysSent(m) || s.completes(m) && (s.countsAttempts(m) || w.Func.Any(sendsOnChannel)))
	}
	return (w.Table.IsOutbox || w.Table.HoldsDocuments() || ix.contentOf(read) == message) && len(ix.StatementsOn(w.Table, isMark)) > 0
}

func sendsOnChannel(n *ir.Node) bool { return len(n.Sent()) > 0 }
