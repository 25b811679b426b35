package recovery

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
)

// This file checks the writes that record a failed send. Only the last attempt may take the row out
// of the query, and it must not make the row pass for a sent one.

// failureRecords returns the updates other than its completions that may follow a failure of send,
// unless that failure leaves a copy of the message.
func (s *Steps) failureRecords(send Query) []Statement {
	failure, completions := s.after(send, outcome.Fails), s.completions(send)
	if failure.Reacts(s.keepsCopy) {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(s.Updates()), func(m Statement) bool {
		isCompletion := slices.ContainsFunc(completions, func(sent Statement) bool { return slices.Equal(sent.Path, m.Path) })
		return isCompletion || isUpkeep(m) || !Precedes(send, m.Query) || failure.Runs(m.Path) == outcome.Never
	})
}

// recordsFailureAsSent returns whether a failure of send leads to a write that hides the row as a success does:
//
//	if err != nil && row.Attempts >= 10 { markSent(row) }
func (s *Steps) recordsFailureAsSent(send Query) (answer outcome.Answer) {
	for _, m := range s.failureRecords(send) {
		if slices.ContainsFunc(s.completions(send), func(sent Statement) bool { return s.passesFor(m, sent) }) {
			answer = max(answer, s.after(send, outcome.Fails).Runs(m.Path))
		}
	}
	return answer
}

// passesFor reports whether m hides its row in the same way as sent, and gives no column another constant.
func (s *Steps) passesFor(m, sent Statement) bool {
	if m.Deletes() || sent.Deletes() {
		return m.Deletes() && sent.Deletes()
	}
	hidesAlike := false
	for _, want := range s.assignments(sent) {
		for _, got := range s.assignments(m) {
			switch {
			case got.Name != want.Name:
			case slices.Equal(got.Consts, want.Consts):
				hidesAlike = hidesAlike || s.hides(s.Reads[0], want)
			case len(got.Consts) > 0 && len(want.Consts) > 0:
				return false
			}
		}
	}
	return hidesAlike
}

// parksBeforeLimit reports whether a failure of send takes the row out of the query while it has attempts left:
//
//	if row.Attempts < 10 { setState(row, "retry") } // which no query selects
func (s *Steps) parksBeforeLimit(send Query) bool {
	return slices.ContainsFunc(s.failureRecords(send), func(m Statement) bool {
		isEarly := slices.ContainsFunc(m.Path[Fork(send, m.Query):], s.needsAttemptsLeft)
		return isEarly && s.parks(m) && !s.mayBeRevived(m)
	})
}

// needsAttemptsLeft reports whether a test of the number of attempts lets c run for the first one.
func (s *Steps) needsAttemptsLeft(c ir.Call) bool {
	isCount := func(value *ir.Lineage) bool {
		isField := func(r ir.LineageRef) bool { return heuristic.AttemptCounter.Matches(r.Field) }
		isColumn := func(r valueflow.Read) bool { return heuristic.AttemptCounter.Matches(r.Field) }
		return value != nil && (slices.ContainsFunc(value.Refs, isField) || slices.ContainsFunc(s.index.tracer.ReadsOf(c.Func, value), isColumn))
	}
	return slices.ContainsFunc(cfg.GraphOf(c.Func).Decisions(c.Node), func(d cfg.Decision) bool {
		switch test, holds := d.If, d.Side == 0; {
		case test == nil:
			return false
		case test.Order != nil:
			isLess, isGreater := isCount(test.Order.Less), isCount(test.Order.Greater)
			return isLess != isGreater && isLess == holds
		case !isCount(test.From):
			return false
		case test.TestsSign, test.Op == ">=" && slices.Equal(test.Consts, []string{"0"}): // it sets no limit
			return true
		case test.Op == "<", test.Op == "<=":
			return holds
		case test.Op == ">", test.Op == ">=":
			return !holds
		}
		return false
	})
}
