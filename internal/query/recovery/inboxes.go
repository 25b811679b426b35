package recovery

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file finds stored inboxes. A handler only stores its message, and a worker applies the waiting rows:
//
//	INSERT INTO inbox (id, body, status) VALUES ($1, $2, 'pending') ON CONFLICT DO NOTHING // the intake
//
//	SELECT id, body FROM inbox WHERE status = 'pending' // the duplicate check
//	UPDATE accounts SET balance = balance + $1          // the work
//	UPDATE inbox SET status = 'done' WHERE id = $1      // the record
//
// The worker has the steps of a relay, with the work in the place of the send, and is checked as one.
// Unlike a send, the work can share a transaction with the mark, and so it must.

// A StoredInbox is a table of received messages, with the code that fills and drains it.
type StoredInbox struct {
	Table   Table
	Intakes []Statement
	// Read selects the waiting rows.
	Read  Statement
	Works []InboxWork

	steps *Steps // without any work
}

// An InboxWork is a write or a call of another service that the worker of a stored inbox makes for a row.
// All paths start in the worker.
type InboxWork struct {
	Query
	// EarlyMark hides the row for good, and commits before the work. Its Path is empty if there is none.
	EarlyMark Statement
	// Mark completes the row after the work, and Sharing says whether the two commit together. Its Path
	// is empty if there is none, or if an early mark keeps the row from being selected again.
	Mark    Statement
	Sharing paths.Sharing
}

// StoredInboxes returns the stored inboxes of the program, one for each query that selects waiting rows.
func (ix *Index) StoredInboxes() []*StoredInbox { return ix.storedInboxes() }

// IsIntake reports whether the call stores a message in a stored inbox.
func (ix *Index) IsIntake(c ir.Call) bool {
	return slices.ContainsFunc(ix.StoredInboxes(), func(in *StoredInbox) bool {
		return slices.ContainsFunc(in.Intakes, func(s Statement) bool { return s.Library == c.Node })
	})
}

// LateMarkOf returns the mark of a stored inbox that commits only after the library call write, if there is one.
func (ix *Index) LateMarkOf(write *ir.Node) (mark Statement, ok bool) {
	for _, in := range ix.StoredInboxes() {
		for _, work := range in.Works {
			if work.Library == write && work.IsMarkedLate() {
				return work.Mark, true
			}
		}
	}
	return Statement{}, false
}

// IsMarkedLate reports whether a crash after the work leaves its row waiting.
func (w InboxWork) IsMarkedLate() bool { return len(w.Mark.Path) > 0 && w.Sharing == paths.Apart }

func (ix *Index) findStoredInboxes() (inboxes []*StoredInbox) {
	for _, w := range ix.Workers() {
		read := w.Reads[0]
		isKnown := func(in *StoredInbox) bool { return in.Read.Is(read) } // the innermost worker comes first
		if w.Table.IsOutbox || !w.HasMark || slices.ContainsFunc(inboxes, isKnown) {
			continue
		}
		intakes := ix.StatementsOn(w.Table, ix.storesMessage)
		hasTable := func(r *Relay) bool { return r.DrainsTable && r.Table.Is(w.Table) }
		if len(intakes) == 0 || !ix.pollsForJobs(w) || slices.ContainsFunc(ix.Relays(), hasTable) {
			continue
		}
		in := &StoredInbox{Table: w.Table, Intakes: intakes, Read: read, steps: ix.StepsOf(ix.workerOf(w.Func, read))}
		if !slices.ContainsFunc(w.Marks(), in.steps.completes) {
			continue // the query does not ask which rows are done
		}
		for q := range ix.EffectsUnder(w.Func, w.Func.Nodes...) {
			if isInboxWork(q, read) {
				in.Works = append(in.Works, ix.describeWork(w, q))
			}
		}
		inboxes = append(inboxes, in)
	}
	return inboxes
}

// storesMessage reports whether s is an insert with which the handler of a broker or webhook keeps its message.
// The name of the table, or a column for the ID of the message beside its payload, tells it from business data.
func (ix *Index) storesMessage(s Statement) bool {
	if !isOwnInsert(s) || !ix.prog.Handlers.Reaches(s.Leaf().Func.Symbol) {
		return false
	}
	columns, _ := s.Effect.Columns()
	names := s.Effect.TableNames()
	return slices.ContainsFunc(names, ix.prog.IR.Catalog.InboxTable) || heuristic.InboxTable.Find(names...).OK() ||
		heuristic.MessageIDColumn.Find(columns...).OK() && heuristic.DocumentColumn.Find(columns...).OK()
}

// isInboxWork reports whether q applies a row that read has selected.
func isInboxWork(q Query, read Statement) bool {
	switch e := q.Effect; {
	case !Precedes(read.Query, q), cfg.OnErrorPath(q.Path):
		return false
	case e.Kind == catalog.SideEffect:
		return true
	default:
		return paths.IsWrite(e) && !e.IsAuxiliary() && !q.SeemsToShareTable(read.Query)
	}
}

// describeWork relates the work q of w to the marks of its row.
func (ix *Index) describeWork(w *Relay, q Query) InboxWork {
	work, steps := InboxWork{Query: q}, ix.stepsAround(w, q)
	txs := paths.TransactionsOf(ix.prog)
	mayStayHidden := false
	for _, claim := range steps.Claims() {
		if txs.Share(claim.Path, q.Path) == paths.Together {
			work.Mark, work.Sharing = claim, paths.Together
			return work
		}
		mayStayHidden = mayStayHidden || !steps.comesBack(claim)
		mayBeReset := !ix.prog.IR.Whole || len(ix.StatementsOn(w.Table, isPartlyUnderstood)) > 0
		if !mayBeReset && steps.checkClaim(q, claim).Fault == MarksFirst {
			work.EarlyMark = claim
		}
	}
	for _, mark := range steps.FinalMarks() {
		// One mark in the transaction is enough, since the others then answer a failure or repeat it.
		if sharing := txs.Share(q.Path, mark.Path); len(work.Mark.Path) == 0 || sharing != paths.Apart && work.Sharing != paths.Together {
			work.Mark, work.Sharing = mark, sharing
		}
	}
	if mayStayHidden && work.Sharing != paths.Together {
		work.Mark = Statement{}
	}
	return work
}

// Reopens reports whether a duplicate makes the intake s put a finished row back among the waiting ones:
//
//	INSERT INTO inbox (id, status) VALUES ($1, 'pending') ON CONFLICT (id) DO UPDATE SET status = 'pending'
func (in *StoredInbox) Reopens(s Statement) bool {
	sql := s.Effect.Statement
	if sql == nil || sql.Partial || sql.Conflict != sqltext.ConflictUpdate || len(sql.ConflictCompared) > 0 {
		return false
	}
	return slices.ContainsFunc(sql.ConflictSet, func(c sqltext.Column) bool {
		isInserted := func(inserted sqltext.Column) bool {
			return inserted.Name == c.Name && inserted.From == sqltext.FromLiteral && (c.From == sqltext.FromExcluded || c.Literal == inserted.Literal)
		}
		return filtersOn(in.Read, c.Name) && slices.ContainsFunc(sql.Set, isInserted)
	})
}

// Hides reports whether the update s takes a row out of the query of the worker, even if it is still waiting.
func (in *StoredInbox) Hides(s Statement) bool {
	isTested := func(c sqltext.Column) bool { return filtersOn(s, c.Name) }
	sql := s.Effect.Statement
	return sql != nil && sql.Verb == sqltext.VerbUpdate && !slices.ContainsFunc(sql.Set, isTested) && in.steps.setsAside(s)
}
