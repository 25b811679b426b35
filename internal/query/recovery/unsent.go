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

// This file says which rows a mark completes. A relay may give up a row on purpose, so the rule
// reports few of these kinds. They show a fault when a change turns one into another.

// A MarkKind says which rows a write of a relay completes.
type MarkKind uint8

// The kinds.
const (
	OtherMark   MarkKind = iota // it completes none, or that is not known
	MarksSent                   // the rows that were sent, by their key
	MarksUnsure                 // the same, but some path to it may have sent nothing
	MarksGroup                  // the rows that were sent, by a column that others may share
	MarksRange                  // all rows in some state or range
	// The next are the same write as a MarksSent, on a path without a successful send.
	MarksSkipped // a row that no send was tried for
	MarksInvalid // such a row, which has caused another error or is deleted
	MarksFailed  // a row whose send has failed
)

// MayCoverUnsent reports whether such a mark is seen to admit a row that was not sent.
func (k MarkKind) MayCoverUnsent() bool {
	switch k {
	case MarksGroup, MarksRange, MarksSkipped, MarksInvalid, MarksFailed:
		return true
	}
	return false
}

// KindOf returns the kind of s.Marks()[i]. Each entry point that reaches the relay asks again.
func (s *Steps) KindOf(i int) MarkKind {
	return memo.Get(&s.markKinds, i, func(i int) MarkKind { return s.findKind(s.Marks()[i]) })
}

func (s *Steps) findKind(mark Statement) MarkKind {
	if s.hasTooManyPairs() || !s.completes(mark) {
		return OtherMark
	}
	sends := s.Deliveries()
	if i := slices.IndexFunc(sends, func(send Query) bool { return s.followsSuccess(send, mark) }); i >= 0 {
		switch {
		case s.picksByRange(mark):
			return MarksRange
		case s.followsSomeFailures(sends[i], mark):
			return MarksFailed
		case s.mayMarkOthers(mark):
			return MarksGroup
		case s.mayMarkUnsent(sends[i]), s.afterFailure(sends[i], mark) != outcome.Never:
			return MarksUnsure
		}
		return MarksSent
	}
	isFailure := func(send Query) bool {
		after := s.after(send, outcome.Fails)
		return after.Runs(mark.Path) >= outcome.Sometimes && !after.Reacts(s.keepsCopy)
	}
	isBeside := func(send Query) bool { return Precedes(send, mark.Query) || leadsTo(mark.Query, send) }
	switch {
	case !slices.ContainsFunc(s.FinalMarks(), func(sent Statement) bool { return s.storesSame(mark, sent) }):
		return OtherMark
	case slices.ContainsFunc(sends, isFailure):
		return MarksFailed
	case slices.ContainsFunc(sends, isBeside), isUpkeep(mark), !Precedes(s.Reads[0].Query, mark.Query):
		return OtherMark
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
	isPerRow := !s.Reads[0].Many || s.index.RunsPerRow(s.Reads[0], mark.Path[0])
	if s.afterFailure(send, mark) == outcome.Never || !isPerRow || slices.ContainsFunc(s.assignments(mark), isComputed) {
		return false
	}
	after := s.index.prog.Outcomes.Ask(outcome.Question{Path: send.Path, Outcome: outcome.Fails, Error: outcome.PlainOutage})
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
