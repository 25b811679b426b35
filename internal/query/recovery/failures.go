package recovery

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/program/summary"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
)

// This file asks package outcome whether a relay marks a row whose send has failed.

func (s *Steps) after(send Query, o outcome.Outcome) *outcome.Result {
	if o == outcome.Fails && send.Effect != nil && send.Effect.Confirm == "async" && !send.Library.ErrResult {
		o = outcome.Rejected // queueing the message cannot fail
	}
	result := s.outcomes.After(send.Path, o)
	if o == outcome.Fails && !result.IsComplete() {
		return s.outcomes.After(s.withoutPublisher(send.Path), o)
	}
	return result
}

// returnsFailure reports whether the function of c returns an error whenever c fails. That error may
// come from a method of the call's result, as in rdb.Publish(ctx, channel, body).Err().
func (s *Steps) returnsFailure(c ir.Call) bool {
	if c.Node.ErrResult || c.Node.Kind != ir.NodeCall || c.Func.ErrResult < 0 {
		return s.outcomes.PropagatesError(c.Func, c.Node)
	}
	after := s.outcomes.After([]ir.Call{c}, outcome.Fails)
	return after.IsComplete() && after.Succeeds() == outcome.Never
}

// withoutPublisher shortens the path of a send by the functions that write nothing and always return
// its error. A relay and its publisher may be too much to evaluate together.
func (s *Steps) withoutPublisher(path []ir.Call) []ir.Call {
	prog := s.index.prog
	for len(path) > 1 {
		caller, last := path[len(path)-2], path[len(path)-1]
		getsError := caller.Node.Kind == ir.NodeCall && caller.Node.ErrResult && slices.Contains(prog.Calls.PossibleCallees(caller.Func, caller.Node), last.Func.Symbol)
		if !getsError || prog.Summary.Reach(last.Func.Symbol).Has(ir.Writes) || !s.returnsFailure(last) {
			break
		}
		path = path[:len(path)-1]
	}
	return path
}

// afterFailure returns whether mark covers a row whose send has failed.
func (s *Steps) afterFailure(send Query, mark Statement) outcome.Answer {
	return s.marksAfter(send, outcome.Fails, mark)
}

// marksAfter returns whether mark covers a row whose send has the given outcome. It is unknown if
// the row may be marked on purpose.
func (s *Steps) marksAfter(send Query, o outcome.Outcome, mark Statement) outcome.Answer {
	after := s.after(send, o)
	runs := after.Runs(mark.Path)
	switch {
	case runs != outcome.Always:
		return runs
	case s.marksOnlyNextRow(send, o, mark):
		return outcome.Unknown
	case after.Reacts(s.keepsCopy): // a dead letter or a fallback
		return outcome.Unknown
	case s.isOptionalPart(send, mark):
		return outcome.Unknown
	case mayBeRefused(send) && s.mayKeepCopy(send):
		return outcome.Unknown
	case s.alwaysSaysSent(mark):
		return runs
	case mayBeRefused(send) && Precedes(send, mark.Query) && s.mayRecordRefusal(send, mark):
		return outcome.Unknown
	}
	return after.RunsUnchanged(mark.Path) // as opposed to save(row, err)
}

// marksOnlyNextRow reports whether a helper that both sends and marks a row returns without the mark.
// If the mark still follows, it belongs to a later call, whose row was not told apart from this one.
func (s *Steps) marksOnlyNextRow(send Query, o outcome.Outcome, mark Statement) bool {
	fork := Fork(send, mark.Query)
	if fork <= 0 {
		return false
	}
	send.Path = send.Path[fork:]
	return s.after(send, o).Runs(mark.Path[fork:]) == outcome.Never
}

// marksUpToLaterRow reports whether the relay skips a row whose send has failed, and mark then completes
// all rows up to a later one:
//
//	for _, row := range rows { if publish(row) != nil { continue }; last = row.ID }
//	db.Exec("UPDATE outbox SET sent_at = now() WHERE id <= $1", last)
//
// A mark within the loop does not count, since the next iteration may retry the same row.
func (s *Steps) marksUpToLaterRow(send Query, mark Statement) bool {
	tests, _ := store.Conditions(mark.Effect)
	boundsKey := func(c sqltext.Column) bool { return IsUpperBound(c) && heuristic.IdentifierColumn.Matches(c.Name) }
	if !slices.ContainsFunc(tests, boundsKey) || sharesLoop(send, mark.Query) || !s.picksByRange(mark) || !s.completes(mark) {
		return false
	}
	return s.after(send, outcome.Fails).RunsForLaterItem(mark.Path) && !s.maySaveFromRange(send, mark)
}

// maySaveFromRange reports whether a row whose send has failed may be sent again although the range of mark includes it:
//
//	db.Exec("UPDATE outbox SET state = 'retry' WHERE id = ANY($1)", failed)
func (s *Steps) maySaveFromRange(send Query, mark Statement) bool {
	after := s.after(send, outcome.Fails)
	if after.Reacts(func(c ir.Call) bool { return s.runsJob(c) || s.keepsCopy(c) }) {
		return true
	}
	// A statement for all failed rows is no reaction, since a success runs it too, with an empty list.
	for q := range s.index.EffectsUnder(s.Func, s.Func.Nodes...) {
		if isCopy(q) && Precedes(send, q) && after.RunsWithItem(q.Path) >= outcome.Sometimes {
			return true
		}
	}
	return slices.ContainsFunc(s.Updates(), func(m Statement) bool {
		if m.Is(mark) || m.Deletes() || isUpkeep(m) {
			return false
		}
		evadesMark := func(set valueflow.Assignment) bool {
			if len(set.Consts) > 0 {
				return s.hides(mark, set)
			}
			return filtersOn(mark, set.Name) && !mayKeepValue(m, set.Name)
		}
		undoesMark := func(set valueflow.Assignment) bool {
			return !Precedes(m.Query, mark.Query) && filtersOn(s.Reads[0], set.Name) && assigns(s.assignments(mark), set.Name)
		}
		sets := s.assignments(m)
		return len(sets) == 0 || slices.ContainsFunc(sets, evadesMark) || slices.ContainsFunc(sets, undoesMark)
	})
}

// mayKeepValue reports whether m leaves a column as it is in some rows:
//
//	SET state = CASE WHEN attempts >= 9 THEN 'dead' ELSE state END
func mayKeepValue(m Statement, column string) bool {
	isSame := func(c sqltext.Column) bool { return c.From == sqltext.FromColumnRef && store.SameColumn(column, c.Ref) }
	return m.Effect.Statement != nil && slices.ContainsFunc(m.Effect.Statement.Branchings, func(b sqltext.Branching) bool {
		return b.Name == column && slices.ContainsFunc(b.Results, isSame)
	})
}

// alwaysSaysSent reports whether the text of mark says that the row was sent, whatever answer it stores beside that:
//
//	UPDATE callbacks SET state = 'delivered', last_code = $2 WHERE id = $1
func (s *Steps) alwaysSaysSent(mark Statement) bool {
	sql := mark.Effect.Statement
	isSent := func(c sqltext.Column) bool {
		return c.From == sqltext.FromLiteral && heuristic.SentState.Matches(c.Literal)
	}
	if sql == nil || !slices.ContainsFunc(sql.Set, isSent) || len(sql.Compared) != 1 || sql.Compared[0].Op != "=" {
		return false // a list of keys may leave the row out
	}
	return s.parks(mark) && !s.mayBeRevived(mark)
}

// hasUnfollowedFailure reports whether the evaluator gives up on the failure of a send, so that
// a fault of its mark would go unnoticed.
func (s *Steps) hasUnfollowedFailure() bool {
	return slices.ContainsFunc(s.Deliveries(), func(send Query) bool {
		return !s.after(send, outcome.Fails).IsComplete() && !s.Marking(send).Reason.IsSafe()
	})
}

// keepsCopy reports whether c sends a message or adds a row.
func (s *Steps) keepsCopy(c ir.Call) bool {
	for q := range s.index.EffectsUnder(c.Func, c.Node) {
		if isCopy(q) {
			return true
		}
	}
	return false
}

func isCopy(q Query) bool {
	return ir.KindOf(q.Effect)&sendKinds != 0 || (Statement{Query: q}).Inserts() && !q.Effect.IsAuxiliary()
}

// isOptionalPart reports whether send belongs to a job that also changes state, and whose own
// failure does prevent mark.
func (s *Steps) isOptionalPart(send Query, mark Statement) bool {
	job := Query{Path: send.Path[:Fork(send, mark.Query)+1]}
	if len(job.Path) == 0 || !s.runsJob(job.Leaf()) {
		return false
	}
	return !job.Leaf().Node.ErrResult || s.after(job, outcome.Fails).Runs(mark.Path) != outcome.Always
}

// runsJob reports whether c also changes state, so that its send may be an optional part.
func (s *Steps) runsJob(c ir.Call) bool {
	return summary.CallReaches(s.index.prog.Summary, c.Node, ir.Writes)
}

// answersFailure reports whether the update m runs only after something has failed.
func (s *Steps) answersFailure(m Statement) bool {
	followsSuccess := func(send Query) bool { return s.after(send, outcome.Succeeds).Runs(m.Path) != outcome.Never }
	return cfg.OnErrorPath(m.Path) || len(s.Deliveries()) > 0 && !slices.ContainsFunc(s.Deliveries(), followsSuccess)
}

// isFixed reports whether a assigns one constant, or a value such as the current time.
func isFixed(a valueflow.Assignment) bool {
	if len(a.Consts) > 0 {
		return len(a.Consts) == 1
	}
	return a.From.Has(ir.FromNondeterministic) && !a.From.Has(ir.FromStored)
}
