package recovery

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/program/worker"
)

// This file says which rows a mark completes. A relay may give up a row on purpose, so these faults are
// at most a doubt for the rule. They show a loss when a change adds one.

// A Completion describes a write that completes rows, as the mark of a sent row does.
type Completion struct {
	// Completes is false for any other write, and if that is not known.
	Completes bool
	// Faults holds the ways in which it may cover a row that was not sent.
	Faults FaultSet
}

// CompletionOf describes s.Marks()[i]. Each entry point that reaches the relay asks again.
func (s *Steps) CompletionOf(i int) Completion {
	return memo.Get(&s.completed, i, func(i int) (c Completion) {
		mark := s.Marks()[i]
		if s.hasTooManyPairs() || !s.completes(mark) {
			return c
		}
		for _, send := range s.Deliveries() {
			if s.followsSuccess(send, mark) {
				return Completion{true, s.faultsAfter(send, mark)}
			}
		}
		c.Faults.Add(s.faultWithoutSuccess(mark))
		c.Completes = c.Faults != 0
		return c
	})
}

// marksSkippedRow reports whether the relay marks as sent, or deletes without an error, a row that it has not tried to send:
//
//	if !isKnown(row.Type) { markSent(row); continue }
func (s *Steps) marksSkippedRow() bool {
	for i, mark := range s.Marks() {
		faults := s.CompletionOf(i).Faults
		if faults.Has(MarksSkipped) || faults.Has(MarksInvalid) && !cfg.OnErrorPath(mark.Path) {
			return true
		}
	}
	return false
}

// A sendAndMark identifies the arguments of [Steps.faultsAfter] by their indices in Deliveries and Marks.
type sendAndMark struct{ send, mark int }

// faultsAfter returns the ways in which mark, which follows a success of send, may cover other rows too.
func (s *Steps) faultsAfter(send Query, mark Statement) FaultSet {
	key := sendAndMark{
		slices.IndexFunc(s.Deliveries(), func(q Query) bool { return slices.Equal(q.Path, send.Path) }),
		slices.IndexFunc(s.Marks(), func(m Statement) bool { return m.Effect == mark.Effect && slices.Equal(m.Path, mark.Path) }),
	}
	return memo.Get(&s.markFaults, key, func(sendAndMark) (faults FaultSet) {
		if s.picksByRange(mark) {
			faults.Add(MarksRange)
		}
		if s.followsSomeFailures(send, mark) {
			faults.Add(MarksSomeFailed)
		}
		if s.mayMarkOthers(mark) {
			faults.Add(MarksGroup)
		}
		if s.mayMarkUnsent(send, false) {
			faults.Add(MayMarkUnsent)
		}
		if s.afterFailure(send, mark) != outcome.Never {
			faults.Add(MayMarkFailed)
		}
		return faults
	})
}

// faultWithoutSuccess returns the fault of a mark that follows no successful send, but stores the same as one that does.
func (s *Steps) faultWithoutSuccess(mark Statement) Fault {
	sends := s.Deliveries()
	isFailure := func(send Query) bool {
		after := s.after(send, outcome.Fails)
		return after.Runs(mark.Path) >= outcome.Sometimes && !after.Reacts(s.keepsCopy)
	}
	isBeside := func(send Query) bool { return Precedes(send, mark.Query) || leadsTo(mark.Query, send) }
	switch {
	case !slices.ContainsFunc(s.FinalMarks(), func(sent Statement) bool { return s.storesSame(mark, sent) }):
		return NoFault
	case slices.ContainsFunc(sends, isFailure):
		return MarksSomeFailed
	case slices.ContainsFunc(sends, isBeside), isUpkeep(mark), !Precedes(s.Reads[0].Query, mark.Query):
		return NoFault
	case mark.Deletes(), cfg.OnErrorPath(mark.Path):
		return MarksInvalid
	}
	return MarksSkipped
}

func (s *Steps) followsSuccess(send Query, mark Statement) bool {
	return Precedes(send, mark.Query) && s.after(send, outcome.Succeeds).Runs(mark.Path) != outcome.Never
}

// followsSomeFailures reports whether mark, which follows a success of send, stores the same after some of its outages:
//
//	if err != nil && row.Attempts < 3 { continue }; markSent(row)
func (s *Steps) followsSomeFailures(send Query, mark Statement) bool {
	isComputed := func(a valueflow.Assignment) bool { return !isFixed(a) } // it may record the failure
	if s.afterFailure(send, mark) == outcome.Never || !s.marksOneRow(send, mark) || slices.ContainsFunc(s.assignments(mark), isComputed) {
		return false
	}
	after := s.outcomes.Ask(outcome.Question{Path: send.Path, Outcome: outcome.Fails, Error: outcome.PlainOutage})
	switch runs := after.Runs(mark.Path); {
	case !after.IsComplete(), after.Reacts(s.keepsCopy):
		return false
	case runs == outcome.Unknown: // the kind of the error decides only if a definite one gives an answer
		return after.IsExamined() && s.after(send, outcome.Conflicts).Runs(mark.Path) != outcome.Unknown
	default:
		return runs == outcome.Sometimes
	}
}

// picksByRange reports whether the whole condition of mark is known, and names no particular rows:
//
//	WHERE sent_at IS NULL
//	WHERE id <= $1
//
// Those may be just the rows that were sent. Only [Steps.marksAllWaiting] shows that they are not.
func (s *Steps) picksByRange(mark Statement) bool {
	filter, sql := store.FilterOf(mark.Effect), mark.Effect.Statement
	mayNameRows := func(c store.Comparison) bool {
		return !worker.IsConstant(c.Column) && !slices.Contains([]string{"<", "<=", ">", ">="}, c.Op)
	}
	switch {
	case filter.Unread > 0, len(filter.Comparisons) == 0, slices.ContainsFunc(filter.Comparisons, mayNameRows):
		return false
	case sql != nil:
		return !sql.Partial && len(sql.Tables) <= 1
	}
	hasOperand := slices.ContainsFunc(filter.Comparisons, func(c store.Comparison) bool { return !worker.IsConstant(c.Column) })
	return hasOperand || !s.takesRow(mark.Path) // an ORM adds the key of a row that it is given
}

// storesSame reports whether nothing in the row tells a from b.
func (s *Steps) storesSame(a, b Statement) bool {
	hasChoice := func(set valueflow.Assignment) bool { return len(set.Consts) > 1 }
	helperArgs := func(m Statement) []string { return ir.ConstantArgs(m.Path[:len(m.Path)-1]) } // they may choose the statement
	return s.assignsAlike(a, b) && !slices.ContainsFunc(s.assignments(a), hasChoice) && slices.Equal(helperArgs(a), helperArgs(b))
}

// assignsAlike reports whether a and b both delete, or set the same columns from the same possible values.
func (s *Steps) assignsAlike(a, b Statement) bool {
	isAlike := func(x, y valueflow.Assignment) bool {
		return x.Name == y.Name && x.From == y.From && slices.Equal(x.Consts, y.Consts)
	}
	return a.Deletes() == b.Deletes() && slices.EqualFunc(s.assignments(a), s.assignments(b), isAlike)
}

// endsRow reports whether claim is on a branch that never gets to send:
//
//	if row.Expired { remove(row); return }
func (s *Steps) endsRow(claim Statement, send Query) bool {
	isSentAfter := func(q Query) outcome.Answer { return s.after(q, outcome.Succeeds).Runs(send.Path) }
	return isSentAfter(claim.Query) == outcome.Never && isSentAfter(s.Reads[0].Query) >= outcome.Sometimes
}
