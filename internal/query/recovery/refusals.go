package recovery

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
)

// This file deals with sends whose success includes a refusal, as that of an HTTP request includes
// the status 500. The code that handles a failure then follows a success too, so comparing the two
// does not show what is a reaction. The function that turns both into an error does, if there is one.

// mayBeRefused reports whether send calls a service that answers with more than an error.
func mayBeRefused(send Query) bool {
	return send.Effect != nil && send.Effect.Kind == catalog.SideEffect && send.Library.DataResult
}

// afterAnyFailure returns what follows a failure of send, as compared with a success that is no refusal.
// It returns nil if no call tells the two apart.
func (s *Steps) afterAnyFailure(send Query) *outcome.Result {
	if !mayBeRefused(send) {
		return s.after(send, outcome.Fails)
	}
	if wrapper := s.withoutPublisher(send.Path); len(wrapper) < len(send.Path) && !wrapper[len(wrapper)-1].Node.DataResult {
		return s.outcomes.After(wrapper, outcome.Fails)
	}
	return nil
}

// mayKeepCopy reports whether a failure of send may lead to a dead letter or a fallback.
func (s *Steps) mayKeepCopy(send Query) bool {
	if failure := s.afterAnyFailure(send); failure != nil {
		return failure.Reacts(s.keepsCopy)
	}
	for q := range s.index.EffectsUnder(s.Func, s.Func.Nodes...) {
		if isCopy(q) && Precedes(send, q) && s.after(send, outcome.Fails).Runs(q.Path) != outcome.Never && !s.onlyLogsAttempt(send, q) {
			return true
		}
	}
	return false
}

// onlyLogsAttempt reports whether the insert q records each send, and cannot lead to another one.
func (s *Steps) onlyLogsAttempt(send, q Query) bool {
	columns, _ := q.Effect.Columns()
	readsRecord := func(other Statement) bool {
		isJoined := slices.ContainsFunc(other.Effect.OtherTables(), q.Effect.TableID().IsLikely)
		return isJoined || other.ReturnsRows() && !other.Inserts() && other.SeemsToShareTable(q)
	}
	switch {
	case !s.Table.IsOutbox: // only the mark of an outbox is known to mean that the row was sent
		return false
	case !followsEachSend(send, q), heuristic.BodyColumn.Find(columns...).OK(): // it may be a dead letter
		return false
	case slices.ContainsFunc(s.FinalMarks(), s.mayBeRevived):
		return false
	}
	return !slices.ContainsFunc(s.index.Statements(), readsRecord) // as a retry would, to find the failures
}

// followsEachSend reports whether q runs once for each send, whatever its result.
func followsEachSend(send, q Query) bool {
	isAny := func(ir.Call, cfg.Decision) bool { return true }
	return sharesLoop(send, q) && !cfg.OnErrorPath(q.Path) && !hasOwnTest(send, q, isAny)
}

// sharesLoop reports whether a and b have the same innermost loop, or none, where their paths fork.
func sharesLoop(a, b Query) bool {
	fork := Fork(a, b)
	f := a.Path[fork].Func
	return cfg.InnermostLoop(f, f.BlockOf(a.Path[fork].Node)) == cfg.InnermostLoop(f, f.BlockOf(b.Path[fork].Node))
}

// mayRecordRefusal reports whether mark, which follows each failure of send, may store something else after a real success.
func (s *Steps) mayRecordRefusal(send Query, mark Statement) bool {
	if failure := s.afterAnyFailure(send); failure != nil {
		return failure.RunsUnchanged(mark.Path) != outcome.Always
	}
	mayVary := func(set valueflow.Assignment) bool {
		return s.hides(s.Reads[0], set) && (!isFixed(set) || mayKeepLoaded(mark, set) || heuristic.FailureState.Find(set.Consts...).OK())
	}
	switch {
	case slices.ContainsFunc(s.assignments(mark), mayVary):
		return true
	case s.mayAwaitLastAttempt(send, mark):
		return true
	case sharesLoop(send, mark.Query):
		return false
	}
	// The mark covers a batch. That of an outbox is what it seems, unless the answers may have picked its rows.
	return !s.Table.IsOutbox || !s.ignoresStatus(send) && !collectsEachRow(send, mark)
}

// collectsEachRow reports whether the loop of send adds to a list or map, and does so whenever it sends.
func collectsEachRow(send Query, mark Statement) bool {
	at := send.Path[Fork(send, mark.Query)]
	graph, blocks := cfg.GraphOf(at.Func), collectingBlocks(at)
	isOwn := func(d cfg.Decision) bool { return !isAmong(d, graph.Decisions(at.Node)) }
	hasOwnDecision := func(b int) bool { return slices.ContainsFunc(graph.DecisionsAt(b), isOwn) }
	return len(blocks) > 0 && !slices.ContainsFunc(blocks, hasOwnDecision)
}

// collectingBlocks returns the blocks that add to a list or map in the innermost loop around a call.
func collectingBlocks(at ir.Call) (blocks []int) {
	head := cfg.InnermostLoop(at.Func, at.Func.BlockOf(at.Node))
	for i, b := range at.Func.Blocks {
		if b.Appends && cfg.InLoop(at.Func, i, head) {
			blocks = append(blocks, i)
		}
	}
	return blocks
}

// isAmong reports whether one of the decisions is made by the branch of d.
func isAmong(d cfg.Decision, decisions []cfg.Decision) bool {
	return slices.ContainsFunc(decisions, func(other cfg.Decision) bool { return other.Index == d.Index })
}

// testsAttempts reports whether the function of c tests a number of attempts.
func (s *Steps) testsAttempts(c ir.Call) bool { return s.index.AttemptTest(c.Func).IsValid() }

// mayAwaitLastAttempt reports whether a test of data decides about m after send, and package outcome
// may overlook it because a refusal meets it too.
func (s *Steps) mayAwaitLastAttempt(send Query, m Statement) bool {
	if failure := s.afterAnyFailure(send); failure != nil {
		return failure.Runs(m.Path) == outcome.Sometimes
	}
	fork := Fork(send, m.Query)
	sending := send.Path[fork]
	maySpareFailure := func(at ir.Call, d cfg.Decision) bool {
		switch test := d.DataTest(); {
		case at.Func == sending.Func && test.From.DependsOnCall(sending.Node.ID): // it tests the answer itself
			return false
		case s.Table.IsOutbox && d.Dominates && test.Key.Kind != ir.KeyPhi: // each row meets it, so it is about something else
			return false
		}
		return true
	}
	return slices.ContainsFunc(m.Path[fork:], s.testsAttempts) || hasOwnTest(send, m.Query, maySpareFailure)
}

// hasOwnTest reports whether a test of data that satisfies match decides about q, and not about send.
func hasOwnTest(send, q Query, match func(ir.Call, cfg.Decision) bool) bool {
	fork := Fork(send, q)
	sending := send.Path[fork]
	return slices.ContainsFunc(q.Path[fork:], func(at ir.Call) bool {
		graph := cfg.GraphOf(at.Func)
		return slices.ContainsFunc(graph.Decisions(at.Node), func(d cfg.Decision) bool {
			if at.Func == sending.Func && isAmong(d, graph.Decisions(sending.Node)) {
				return false
			}
			test := d.Block.DataTest()
			return test != nil && !test.TestsError() && match(at, d)
		})
	})
}

// ignoresStatus reports whether send is a request of net/http, for which no status is an error, and
// no function on the way to it reads one.
func (s *Steps) ignoresStatus(send Query) bool {
	if entry := send.Library.Entry; entry == nil || entry.Symbol.Package != "net/http" {
		return false
	}
	readsStatus := func(f *ir.Func) bool { return slices.Contains(f.Code.Names, "StatusCode") }
	return !slices.ContainsFunc(send.Path, func(at ir.Call) bool { return cfg.Reaches(readsStatus, s.index.Helpers, at.Func) })
}
