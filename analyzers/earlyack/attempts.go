package earlyack

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
)

// endlessAttempts computes delivery.attempts. The loop may be in a caller of the work:
//
//	for { if work(m) == nil || deadLetter(m) == nil { return nil } }
//	for !workOrDeadLetter(m) { time.Sleep(delay) }
func (c *checker) endlessAttempts(path []ir.Call) (attempts []ir.Call) {
	callerRepeats := false
	for level, at := range path {
		repeats := at.Node.InLoop && !mayGiveUp(at) && !loopReceives(at)
		callerRepeats = callerRepeats && dependsOnlyOnErrors(at) && c.alwaysReportsFailure(path[level:])
		if !repeats && !callerRepeats {
			continue
		}
		for _, work := range at.Func.CallSites() {
			isRepeated := callerRepeats || work.Node.InLoop
			if work == at || !isRepeated || !c.doesWork(work) {
				continue
			}
			if onErrorPath(at) && handlesErrorOf(work, at.Node) || loopsWhileFailing(work, at.Node) {
				attempts = append(attempts, work)
			}
		}
		callerRepeats = true
	}
	return attempts
}

// loopReceives reports whether the innermost loop around a call takes new messages.
func loopReceives(at ir.Call) bool {
	f := at.Func
	head := cfg.InnermostLoop(f, f.BlockOf(at.Node))
	return head < 0 || f.Any(func(n *ir.Node) bool { return receivesMessage(n) && cfg.InLoop(f, f.BlockOf(n), head) })
}

// dependsOnlyOnErrors reports whether no other test decides if a call runs, such as a count of attempts.
func dependsOnlyOnErrors(at ir.Call) bool {
	isOther := func(d cfg.Decision) bool { return !d.If.TestsError() }
	return !at.Node.InLoop && !slices.ContainsFunc(cfg.GraphOf(at.Func).Decisions(at.Node), isOther)
}

// alwaysReportsFailure reports whether the first function of path returns an error or false whenever
// the last call fails.
func (c *checker) alwaysReportsFailure(path []ir.Call) bool {
	hasBool := path[0].Func.BoolResult >= 0
	hides, _ := c.p.Outcomes.After(path, outcome.Fails).Ends(func(e outcome.Ending) bool {
		reports := e.Err == ir.Yes || hasBool && e.Answer == ir.No
		return !reports
	})
	return hides == outcome.Never
}

// loopsWhileFailing reports whether the first test of the loop around n ends it once work succeeds.
// That test is the condition of the loop, and so is not among the decisions for n.
func loopsWhileFailing(work ir.Call, n *ir.Node) bool {
	f := work.Func
	head := cfg.InnermostLoop(f, f.BlockOf(n))
	if head < 0 || head == f.BlockOf(n) || !mayTestErrorOf(f.Blocks[head].If, work) {
		return false
	}
	success := f.Blocks[head].If.SideWith(ir.No)
	return success >= 0 && !cfg.InLoop(f, f.Blocks[head].Succs[success], head)
}

// mayGiveUp reports whether the loop around a call can end other than by the outcome of a call or a shutdown.
func mayGiveUp(at ir.Call) bool {
	f := at.Func
	head := cfg.InnermostLoop(f, f.BlockOf(at.Node))
	leaves := func(to int) bool {
		return !cfg.InLoop(f, to, head) && len(f.Blocks[to].Nodes)+len(f.Blocks[to].Succs) > 0
	}
	return slices.ContainsFunc(f.Blocks, func(b ir.Block) bool {
		if !slices.Contains(b.Loops, head) || !slices.ContainsFunc(b.Succs, leaves) {
			return false
		}
		testsAnswer := b.If.Is(ir.TestsBool) && f.CallOf(b.If.Key) == at.Node
		return !b.If.TestsError() && !testsAnswer && !b.If.Is(ir.TestsContextDone)
	})
}
