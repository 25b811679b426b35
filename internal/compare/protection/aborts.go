package protection

import (
	"fmt"
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/query/paths"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

// This file finds the statements whose error need not be tested, because PostgreSQL fails their commit:
//
//	_, _ = tx.Exec(ctx, query)
//	return tx.Commit(ctx)

// setAbort sets [Outcomes.FailsCommit], [Outcomes.AckNeedsCommit] and [Outcomes.SendsInVain], once the sequels of o are set.
func (b *builder) setAbort(o *occurrence) {
	if o.effect == nil || !o.Role.writes() || o.Place != paths.Inside || !b.messages.AbortsTx(last(o.path).Node, o.effect) {
		return
	}
	switch {
	case b.sharesError(o.path):
		return
	case hasOwnContext(o.path): // once that has ended, the driver fails without telling the server
		return
	}
	o.SendsInVain = slices.ContainsFunc(b.steps, func(next *occurrence) bool {
		awaitsCommit := func(end *occurrence) bool { return end.Role == commit && b.followsSuccess(end, next) }
		stopsIt := func(other *occurrence) bool { // a later statement of the aborted transaction fails too
			return other != o && other.Place == paths.Inside && b.fateOf(o, outcome.Fails, other) == runs && b.fateOf(other, outcome.Fails, next) == skipped
		}
		mayFollow := (next.Role == publish || next.Role == work) && b.fateOf(o, outcome.Fails, next) >= mayRun
		return mayFollow && !slices.ContainsFunc(b.ends, awaitsCommit) && !slices.ContainsFunc(b.steps, stopsIt)
	})
	reachesCommit := slices.ContainsFunc(o.Sequels, func(q Sequel) bool { return q.Role > ack && q.OnFailure == runs })
	o.FailsCommit = reachesCommit && b.dropsError(o.path)
	o.AckNeedsCommit = o.ackOnFailure() >= mayRun && !slices.ContainsFunc(b.ends, func(end *occurrence) bool {
		return end.Role == ack && b.fateOf(o, outcome.Fails, end) >= mayRun && b.mayAckAfterAbort(o, end)
	})
}

// hasOwnContext reports whether the last call of path is shown to have a context that may end before that of its transaction.
func hasOwnContext(path []ir.Call) bool {
	begins := func(e *ir.Effect) bool { return e.Kind == catalog.Begin || e.Kind == catalog.RunInTx }
	var ofTx []outcome.Maker
	hasBegin := false
	for level, at := range path {
		for _, c := range at.Func.CallSites() {
			if c.Node.HasEffect(begins) {
				ofTx, hasBegin = append(ofTx, outcome.ContextMakers(append(slices.Clip(path[:level]), c))...), true
			}
		}
	}
	return hasBegin && slices.ContainsFunc(outcome.ContextMakers(path), func(made outcome.Maker) bool {
		return made.HasDeadline() && !slices.Contains(ofTx, made)
	})
}

// dropsError reports whether a function of path that could return the error of the last call does not. Code that
// commits although it passes that error on also commits after other errors, which abort nothing.
func (x *extractor) dropsError(path []ir.Call) bool {
	for level, at := range slices.Backward(path) {
		if at.Func.ErrResult >= 0 && x.hidesFailure(path[level:]) {
			return true
		}
	}
	return false
}

// sharesError reports whether a helper returns the error of the last call of path along with others, which abort nothing.
// A caller that drops the one drops the others too.
func (x *extractor) sharesError(path []ir.Call) bool {
	does := func(kind catalog.Kind) func(*ir.Node) bool {
		return func(n *ir.Node) bool { return n.HasEffect(func(e *ir.Effect) bool { return e.Kind == kind }) }
	}
	for level, at := range slices.Backward(path) {
		ownsTx := level == 0 || at.Func.Any(does(catalog.Commit)) || does(catalog.RunInTx)(path[level-1].Node)
		if ownsTx || at.Func.ErrResult < 0 || x.hidesFailure(path[level:]) {
			return false
		}
		isOtherError := func(n *ir.Node) bool {
			mayFail := (n.IsCall() && n.ErrResult || n.CreatesError()) && !cfg.GraphOf(at.Func).OnErrorPath(n)
			return mayFail && n != at.Node && !n.HasEffect(paths.IsWrite)
		}
		if at.Func.Any(isOtherError) {
			return true
		}
	}
	return false
}

// mayAckAfterAbort reports whether the acknowledgement end may follow a failure of o that has aborted its transaction.
// The code must then skip the commit, or disregard its error.
func (b *builder) mayAckAfterAbort(o, end *occurrence) bool {
	for _, runner := range b.ends { // such as BeginFunc, which commits after its callback
		if level, _ := ir.CommonPrefix(o.path, runner.path); runner.Role == commit && level == len(runner.path) && level < len(o.path) {
			return !b.hidesFailure(o.path[level:]) || b.fateOf(runner, outcome.Fails, end) >= mayRun
		}
	}
	const rolledBack outcome.Marks = 1
	stopsAtCommit := func(e outcome.Event, marks outcome.Marks) (outcome.Marks, bool) {
		switch {
		case !e.Node.IsCall():
		case e.Does(catalog.Rollback): // a later commit is that of another transaction
			return marks | rolledBack, false
		case e.Does(catalog.Commit):
			return marks, marks&rolledBack == 0
		}
		return marks, false
	}
	level, _ := ir.CommonPrefix(o.path, end.path)
	after := b.Outcomes.Ask(outcome.Question{Path: o.path[level:], Outcome: outcome.Fails, WatchesTx: true, Watch: stopsAtCommit})
	withoutCommit := after.Succeeds()
	if level < len(end.path) {
		withoutCommit = after.Runs(end.path[level:])
	}
	return withoutCommit != outcome.Never || slices.ContainsFunc(b.ends, func(other *occurrence) bool {
		if other.Role != commit || b.fateOf(o, outcome.Fails, other) < mayRun {
			return false
		}
		return b.fateOf(other, outcome.Fails, end) >= mayRun || mayTolerateError(last(other.path))
	})
}

// mayTolerateError reports whether the function of a commit tells its errors apart, or leaves that to a helper.
// It may then tolerate that of an aborted transaction, such as pgx.ErrTxCommitRollback.
func mayTolerateError(commit ir.Call) bool {
	f, key := commit.Func, commit.Node.ErrKey()
	testsKind := func(test ir.CallTest) bool { return test.Node == commit.Node.ID && test.Kind == ir.TestsErrorKind }
	if slices.ContainsFunc(f.Blocks, func(b ir.Block) bool { return b.If != nil && slices.ContainsFunc(b.If.Calls, testsKind) }) {
		return true
	}
	isItsError := func(k ir.Key) bool { return k == key || slices.Contains(cfg.Sources(f, k), commit.Node) }
	isTested := slices.ContainsFunc(f.Blocks, func(b ir.Block) bool { return b.If != nil && isItsError(b.If.Key) })
	return !isTested && !f.Any(func(n *ir.Node) bool { return isItsError(n.Err.Key) })
}

// onlyAborts returns the loss for a statement whose error is now left to the commit.
// It is a note unless something that no rollback undoes happens first.
func (s *Step) onlyAborts() Loss {
	l := Loss{Rule: rulename.EarlyAck, Before: fmt.Sprintf("a failure of %s ended the work", s), After: "only the commit fails"}
	if s.SendsInVain {
		l.Harm = "an event is published for undone work"
	} else {
		l.Harm, l.IsNote = "a client-side error is missed", true
	}
	return l
}
