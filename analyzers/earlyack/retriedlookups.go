package earlyack

import (
	"fmt"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/query/paths"
	"github.com/deliverylint/deliverylint/internal/query/settlement"
)

// This file explains the doubt about a retry of work that starts with a lookup.
//
//	for handle(m) != nil { time.Sleep(delay) } // handle returns nil if exists(id), and otherwise inserts
//
// The evaluator does not know what the lookup answers in the next attempt, which may thus succeed without the
// work. Such code is usually right, and no spelling of it is safe, so the user must not be told to change it.

// retriedLookup applies if the failure of s only appears to be lost because of such a retry.
func retriedLookup(s step) verdict.Reason {
	// A publish after the commit is really skipped, since the lookup then finds the work done.
	publishes := func(w paths.Witness) bool { return hasKind(w, catalog.Publish) }
	if _, attempt := s.attemptOf(s.failure); slices.ContainsFunc(attempt, publishes) {
		return verdict.Reason{}
	}
	if why := s.blameRetry(s.failure, verdict.ErrorUnfollowed.Reason()); why.NeedsReview {
		return why
	}
	return verdict.Reason{}
}

// attemptOf returns the level of the call in the path of w that is retried, or -1, and the steps below that call.
func (c *checker) attemptOf(w paths.Witness) (retry int, attempt []paths.Witness) {
	retry = slices.IndexFunc(w.Path, func(at ir.Call) bool { return c.isRetried(at) || c.retriesArgument(at) })
	if retry < 0 {
		return retry, nil
	}
	return retry, slices.DeleteFunc(slices.Clone(c.subjectsOf(w.Path[0].Func)), func(s paths.Witness) bool {
		level, _ := ir.CommonPrefix(s.Path, w.Path)
		return level <= retry
	})
}

// blameRetry returns why, a doubt about the failure of w, with such a retry as its detail if there is one.
func (c *checker) blameRetry(w paths.Witness, why verdict.Reason) verdict.Reason {
	retry, attempt := c.attemptOf(w)
	if retry < 0 {
		return why
	}
	failing := w.Path[:retry+1]
	if c.retriesArgument(w.Path[retry]) && retry+1 < len(w.Path) { // a failure of the helper would not show whether it gives up
		failing = w.Path[:retry+2]
	}
	outage := settlement.Scenario{Path: c.messages.FromSettler(failing), Outcome: outcome.Fails, Error: outcome.ServerOutage}
	if c.messages.Evaluate(outage).Lost != outcome.Never { // the loop itself may give up
		return why
	}
	if slices.ContainsFunc(attempt, func(s paths.Witness) bool { return c.dropLevel(s) > retry }) { // the retry never learns of that failure
		return why
	}
	for _, work := range attempt {
		for _, read := range attempt {
			level, forks := ir.CommonPrefix(read.Path, work.Path)
			if !forks || !hasKind(read, catalog.Read) || onlyPreparesWork(work) {
				continue
			}
			lookup := read.Path[level]
			if cfg.GraphOf(lookup.Func).Precedes(lookup.Node, work.Path[level].Node) && c.settlementOf(work).Lost != outcome.Never {
				why.Detail = fmt.Sprintf("a retry of %s repeats the lookup %s, whose answer may let it skip the work that failed", w.Path[retry].Node.Text, lookup.Node.Text)
				why.NeedsReview = true
				return why
			}
		}
	}
	return why
}

// retriesArgument reports whether the callee of at is a helper that retries a function which it is given.
// A path leads from such a call straight into that function.
func (c *checker) retriesArgument(at ir.Call) bool {
	isRetriedParameter := func(inner ir.Call) bool { return inner.Node.CallsParameter() && c.isRetried(inner) }
	helper := c.p.IR.Funcs[at.Node.Static]
	return helper != nil && slices.ContainsFunc(helper.CallSites(), isRetriedParameter)
}

// isRetried reports whether a loop calls the callee of at until that succeeds. The first attempt may precede the loop.
func (c *checker) isRetried(at ir.Call) bool {
	f, callees := at.Func, c.pass.Callees(at.Node)
	hasSameCallee := func(n *ir.Node) bool {
		if at.Node.CallsParameter() {
			return n.CallsParameter() && n.Text == at.Node.Text
		}
		return len(callees) > 0 && slices.Equal(c.pass.Callees(n), callees)
	}
	return slices.ContainsFunc(f.CallSites(), func(again ir.Call) bool {
		if !again.Node.InLoop || !hasSameCallee(again.Node) {
			return false
		}
		head := cfg.InnermostLoop(f, f.BlockOf(again.Node))
		return slices.ContainsFunc(f.Blocks, func(b ir.Block) bool {
			side := b.If.SideWith(ir.No)
			return slices.Contains(b.Loops, head) && side >= 0 && cfg.MayTestErrorOf(b.If, again) && !cfg.InLoop(f, b.Succs[side], head)
		})
	})
}
