package earlyack

import (
	"cmp"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check/explain"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/program/settle"
	"github.com/deliverylint/deliverylint/internal/query/guard"
	"github.com/deliverylint/deliverylint/internal/query/paths"
	"github.com/deliverylint/deliverylint/internal/query/settlement"
)

// This file holds the proof that an acknowledgement needs in order to be safe: for each call whose failure
// matters (subjects.go), the evaluation of that failure (package settlement) must show that the message is kept.
//
// A call that only prepares the work, such as a read, is exempt unless its failure skips a write or publish:
//
//	user, err := load(id); if err != nil { user = guest }; return save(user) // exempt
//	user, err := load(id); if err != nil { return nil }; return save(user)   // the write is lost

// unprovenFailure returns a reason unless each failure of the work in and below f is shown to
// keep the message from being acknowledged.
func (c *checker) unprovenFailure(f *ir.Func) verdict.Reason {
	for _, w := range c.subjectsOf(f) {
		if why := c.unprovenSubject(f, w); why.IsValid() {
			return why
		}
	}
	if c.p.IR.Limits.Has(limit.OutcomeSubjects, f.Symbol) { // some failures were not evaluated
		return verdict.Reached(limit.OutcomeSubjects, explain.Title(c.p.Program, f)).At(f.Pos.Start())
	}
	return verdict.Reason{}
}

// unprovenSubject returns a reason unless a failure of the last call of w is shown to be harmless to
// the message of f.
func (c *checker) unprovenSubject(f *ir.Func, w paths.Witness) verdict.Reason {
	if why := cmp.Or(c.outputOf(w).doubt, c.unrunTask(w)); why.IsValid() {
		return why
	}
	if settlement.IsOnlyQueued(w) {
		return verdict.Reason{}
	}
	s := c.settlementOf(w)
	onlyPrepares := onlyPreparesWork(w)
	returnsFinalError := s.AlwaysGivesUp && !s.Rejected // as with river.JobCancel(err)
	switch {
	case returnsFinalError && !onlyPrepares && !c.p.Recovery.KeepsRejected(f).IsSafe():
		return verdict.Rejected.With("a failure of " + w.Node().Text + " is not retried").At(w.Node().Pos.Start())
	case s.Lost == outcome.Never && !c.messages.MayDiscard(f, s): // the message is kept
		return c.unprovenContextEnd(w)
	case onlyPrepares && !c.mayPreventWork(w): // no work depends on the call
		return verdict.Reason{}
	}
	code := verdict.ErrorUnfollowed
	if s.Lost == outcome.Always {
		code = verdict.ErrorIgnored
	}
	dropped := w.Path[c.dropLevel(w)].Node
	why := code.With(dropped.Text).At(dropped.Pos.Start())
	if isAckedOnlyInLaterRound(w, s.At) && c.dropLevel(w) == 0 {
		why.Detail = "a failure of " + dropped.Text + " skips the ack, but it is not known whether the next round of the loop has another message"
		why.NeedsReview = true
		return why
	}
	return c.blameRetry(w, why)
}

// isAckedOnlyInLaterRound reports whether a failure of w ends its round of a loop before the call that ack leads to.
// The evaluator takes the next round for the same delivery unless it sees a receive:
//
//	for job := range jobs { if save(job) != nil { continue }; queue.Ack(job) }
func isAckedOnlyInLaterRound(w paths.Witness, ack []ir.Call) bool {
	level, forks := ir.CommonPrefix(w.Path, ack)
	if !forks || !w.Path[level].Node.InLoop || !ack[level].Node.InLoop || w.Path[level].Func.Any(settle.Receives) {
		return false
	}
	failed := w.Path[level]
	f, g := failed.Func, cfg.GraphOf(failed.Func)
	block := g.BlockOf(failed.Node)
	side := cfg.ErrorSide(f, block)
	if side < 0 || !cfg.MayTestErrorOf(f.Blocks[block].If, failed) {
		return false
	}
	staysInLoop := cfg.InLoop(f, f.Blocks[block].Succs[side], cfg.InnermostLoop(f, block))
	return staysInLoop && !g.LeadsTo(block, side, g.BlockOf(ack[level].Node))
}

// onlyPreparesWork reports whether the last call of w changes nothing itself.
func onlyPreparesWork(w paths.Witness) bool {
	return w.Effect == precondition ||
		hasKind(w, catalog.Read) ||
		hasKind(w, catalog.Bind) || // it connects, or prepares a statement
		testsShutdown(w.Path[len(w.Path)-1])
}

// dropLevel returns the index in the path of w of the innermost function that does not return the failure
// of the last call as an error, or 0.
func (c *checker) dropLevel(w paths.Witness) int {
	path := w.Path
	for i := len(path) - 1; i > 0; i-- {
		if path[i].Func.Synthetic || path[i].Func.LoopBody {
			continue
		}
		after := c.p.Outcomes.After(path[i:], failureOf(w))
		if after.IsOutOfReach() { // its callers must not be blamed for that
			after = c.p.Outcomes.After(path[i:i+1], outcome.Fails)
		}
		if after.Succeeds() > outcome.Unknown { // sometimes or always
			return i
		}
	}
	return 0
}

// mayPreventWork reports whether the failure of a read or precondition may prevent work in any function
// on its path.
func (c *checker) mayPreventWork(read paths.Witness) bool {
	isWork := func(w paths.Witness) bool {
		sends := hasKind(w, catalog.Publish) || hasKind(w, catalog.OutboxWrite)
		return isWrite(w) || sends
	}
	for level, at := range slices.Backward(read.Path) {
		var prevented paths.Witness
		if read.Effect == precondition {
			prevented = c.workBehindPrecondition(read, level)
		} else {
			prevented = c.subjectBehindRead(read, level, isWork)
		}
		if prevented.Effect != nil {
			return true
		}
		mayMissItem := func(w paths.Witness) bool { return isWork(w) && guard.MayFilterFor(at, w.Node()) }
		if slices.ContainsFunc(c.subjectsOf(at.Func), mayMissItem) {
			return true
		}
	}
	return false
}

// subjectBehindRead returns a matching subject that the failure of a read prevents, in the function at the
// given level of its path. It returns a zero Witness if there is none.
func (c *checker) subjectBehindRead(read paths.Witness, level int, match func(paths.Witness) bool) paths.Witness {
	at := read.Path[level]
	for _, w := range c.subjectsOf(at.Func) {
		follows := w.Node() != at.Node && cfg.GraphOf(at.Func).Precedes(at.Node, w.Node())
		if !follows || cfg.OnErrorPath(w.Path) || !match(w) {
			continue
		}
		if c.p.Outcomes.After(read.Path[level:], outcome.Fails).Runs(w.Path) == outcome.Never {
			return w
		}
	}
	return paths.Witness{}
}

// settlementOf returns what becomes of the message if the last call of w fails.
func (c *checker) settlementOf(w paths.Witness) settlement.Settlement {
	return c.messages.Of(w, failureOf(w))
}

// failureOf returns the way in which the last call of w is assumed to fail.
func failureOf(w paths.Witness) outcome.Outcome {
	if w.Effect == precondition {
		return outcome.Declined
	}
	return outcome.Fails
}
