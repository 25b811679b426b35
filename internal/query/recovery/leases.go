package recovery

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/program/worker"
)

// This file decides whether a row that a worker has claimed comes back after a crash.

// comesBack reports whether a row that claim has taken is selected again if nothing completes it.
func (s *Steps) comesBack(claim Statement) bool {
	t := s.Transition(s.Reads[0], claim)
	return t == Leased || t == StillSelected || t == Removed && len(s.reclaimers(claim, true)) > 0
}

// leasesToConsumer reports whether the relay only leases its rows, and so sends them until a handler completes them.
func (s *Steps) leasesToConsumer() bool {
	columns, _ := store.Conditions(s.Reads[0].Effect)
	isNoLease := func(m Statement) bool {
		// WHERE state = 'new' OR state = 'sending' AND claimed_at < $1
		isExpiry := func(c sqltext.Column) bool {
			return IsUpperBound(c) && c.Bypass != sqltext.NoBypass && assigns(s.assignments(m), c.Name)
		}
		return s.Transition(s.Reads[0], m) != Leased || s.completes(m) || !slices.ContainsFunc(columns, isExpiry)
	}
	isCompletion := func(m Statement) bool {
		return m.Changes() && m.ComparesKey() && s.index.prog.Handlers.Reaches(m.Leaf().Func.Symbol) && s.completes(m)
	}
	return len(s.Claims()) > 0 && !slices.ContainsFunc(s.Marks(), isNoLease) && len(s.index.StatementsOn(s.Table, isCompletion)) > 0
}

// mayNotExpire reports whether m takes rows before they are sent, and the query may not find them again
// although it compares a time.
func (s *Steps) mayNotExpire(m Statement) bool {
	read, sets := s.Reads[0], s.assignments(m)
	isClaim := m.Is(read) || slices.ContainsFunc(s.Deliveries(), func(send Query) bool { return leadsTo(m.Query, send) })
	t := s.Transition(read, m)
	if !isClaim || Precedes(m.Query, read.Query) || t != Leased && t != StillSelected {
		return false
	}
	columns, operand := store.Conditions(read.Effect)
	// WHERE owner IS NULL AND locked_until < now()
	mayHide := func(set valueflow.Assignment) bool {
		return s.columnTransition(read, required(columns), operand, set) == Removed
	}
	// WHERE state = 'new' OR locked_until > now()
	isReversed := func(c sqltext.Column) bool { return (c.Op == ">" || c.Op == ">=") && assigns(sets, c.Name) }
	// WHERE state = 'new' OR locked_until < now(), if the claim leaves that column NULL
	isUnset := func(c sqltext.Column) bool {
		isExpiry := IsUpperBound(c) && c.Bypass != sqltext.NoBypass && !heuristic.WriteTimeColumn.Matches(c.Name)
		return t == StillSelected && isExpiry && !assigns(sets, c.Name)
	}
	changesFilter := slices.ContainsFunc(sets, func(set valueflow.Assignment) bool { return filtersOn(read, set.Name) })
	isSuspect := slices.ContainsFunc(sets, mayHide) || slices.ContainsFunc(columns, isReversed) ||
		changesFilter && slices.ContainsFunc(columns, isUnset)
	return isSuspect && !slices.ContainsFunc(s.reclaimers(m, false), s.releases)
}

// releases reports whether other, which finds claimed rows, may have them sent again. It does not if it
// only lists them, or moves them to a state that the query never selects.
func (s *Steps) releases(other Statement) bool {
	if !other.Changes() {
		return slices.ContainsFunc(s.index.WorkersOn(s.Table), func(w *worker.Worker) bool {
			getsRows := func(read Statement) bool { return read.Is(other) && !startsService(read.Path) }
			return (w.HasMark || w.HasSend) && !isMain(w.Func) && slices.ContainsFunc(w.Reads, getsRows)
		})
	}
	return other.ReturnsRows() || !s.setsAside(other)
}

// awaitsUnsetTime reports whether other finds claimed rows by a time that claim may leave NULL:
//
//	UPDATE outbox SET state = 'sending' WHERE id = $1
//	UPDATE outbox SET state = 'new' WHERE state = 'sending' AND tried_at < $1
func (s *Steps) awaitsUnsetTime(other, claim Statement) bool {
	columns, _ := store.Conditions(other.Effect)
	return slices.ContainsFunc(required(columns), func(c sqltext.Column) bool {
		allowsNull := func(test sqltext.Column) bool { return test.Name == c.Name && admitsNull(test) }
		isSet := assigns(s.assignments(claim), c.Name) || heuristic.WriteTimeColumn.Matches(c.Name) || filtersOn(s.Reads[0], c.Name)
		return IsUpperBound(c) && !isSet && !slices.ContainsFunc(columns, allowsNull)
	})
}

// listsAnyState reports whether other only shows rows, in whatever state a request asks for.
func (s *Steps) listsAnyState(other Statement) bool {
	if other.Changes() || ComparesAge(other) || s.index.IsPeriodic(other.Leaf().Func.Symbol) {
		return false
	}
	columns, operand := store.Conditions(other.Effect)
	isFixedState := func(c sqltext.Column) bool {
		return filtersOn(s.Reads[0], c.Name) && len(s.index.constants(other.Query, c, operand)) > 0
	}
	marksRows := func(w *worker.Worker) bool {
		return w.HasMark && slices.ContainsFunc(w.Reads, func(read Statement) bool { return read.Is(other) && !startsService(read.Path[1:]) })
	}
	return len(columns) > 0 && !slices.ContainsFunc(columns, isFixedState) && !slices.ContainsFunc(s.index.WorkersOn(s.Table), marksRows)
}

// reclaimers returns the other statements that may return to the rows that claim has
// taken. isLast reports whether claim is also the final mark, whose rows any report may list.
func (s *Steps) reclaimers(claim Statement, isLast bool) []Statement {
	return s.index.StatementsOn(s.Table, func(other Statement) bool {
		switch {
		case other.Is(claim), slices.ContainsFunc(s.Reads, other.Is): // the relay itself
			return false
		case claim.Deletes(), !revisitsRows(other), !s.index.IsStarted(other.Leaf().Func):
			return false
		case isLast && !other.Changes() && !s.index.SendsRows(other): // it only looks at them
			return false
		}
		// The mark of a row may check its owner too, and its key may have any name.
		isOwnMark := func(m Statement) bool { return m.Is(other) && !s.mayMarkOthers(m) }
		return s.findsClaimed(other, claim) && !slices.ContainsFunc(s.Updates(), isOwnMark)
	})
}

// revisitsRows reports whether s lists or updates rows whose keys it does not know.
func revisitsRows(s Statement) bool {
	if s.Inserts() || s.Deletes() || s.ComparesKey() {
		return false
	}
	return s.Changes() || s.Many
}

// findsClaimed reports whether other selects rows by the state that claim sets, or by their age
// whatever that state is.
func (s *Steps) findsClaimed(other, claim Statement) bool {
	tested := slices.DeleteFunc(s.assignments(claim), func(a valueflow.Assignment) bool { return !filtersOn(other, a.Name) })
	columns, _ := store.Conditions(other.Effect)
	excludes := func(a valueflow.Assignment) bool { return s.hides(other, a) && s.isResolved(other, columns, a) }
	return (ComparesAge(other) || len(tested) > 0) && !slices.ContainsFunc(tested, excludes)
}
