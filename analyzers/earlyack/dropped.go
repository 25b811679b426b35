package earlyack

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/query/guard"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file decides whether a function drops the error of a call.

// onlyLogsError reports whether the function of a call tests its error, and then neither
// reports the failure nor makes up for it.
func (c *checker) onlyLogsError(at paths.Frame) bool {
	f, n := at.Func, at.Node
	switch {
	case !n.ErrResult && !n.ErrField, n.ErrIgnored, n.ErrEscapes, retriesUntested(at), c.reportsErrorIndirectly(f):
		return false
	case f.ErrResult < 0 && capturesError(f), cfg.PropagatesError(f, n):
		return false
	}
	heeds := func(b ir.Block) bool {
		return (!b.If.Is(ir.TestsSuccess) || b.If.RecordsFailure) && mayTestErrorOf(b.If, at)
	}
	answers := func(m *ir.Node) bool { return c.mayAnswer(at, m) }
	onFailure := failureBlocks(at)
	return len(onFailure) > 0 && !slices.ContainsFunc(f.Blocks, heeds) && !f.Any(answers) && c.mayAckFrom(at, onFailure)
}

// returnsNilOnFailure reports whether the test that follows a call leads straight to a return without an
// error. Unlike onlyLogsError, it also holds for an error in a field or a captured variable.
func (c *checker) returnsNilOnFailure(at paths.Frame) bool {
	f := at.Func
	b := f.Blocks[f.BlockOf(at.Node)]
	if !b.If.Is(ir.TestsSuccess) || !mayTestErrorOf(b.If, at) || f.ErrResult < 0 || c.reportsErrorIndirectly(f) {
		return false
	}
	branch := b.Succs[b.If.SideWith(ir.Yes)]
	returns := func(n *ir.Node) bool { return n.Kind == ir.NodeReturn }
	answers := func(n *ir.Node) bool { return c.answersFailure(f, n) }
	return cfg.HasNode(f, branch, returns) && !cfg.HasNode(f, branch, answers) && c.mayAckFrom(at, []int{branch})
}

// mayAnswer reports whether n may report or repair the failure of a call in its function.
func (c *checker) mayAnswer(call paths.Frame, n *ir.Node) bool {
	f, at := call.Func, paths.Frame{Func: call.Func, Node: n}
	resultIsError := !call.Node.DataResult || call.Node.ErrField
	computesStatus := n.Response == ir.ResponseUnknown && c.mayRefuse(n)
	switch {
	case resultIsError && n.UsesResultOf(call.Node) && c.doesWork(at): // finish(id, err)
		return true
	case computesStatus && !onErrorPath(at) && cfg.GraphOf(f).Before(call.Node, n): // w.WriteHeader(status)
		return true
	}
	return c.answersFailure(f, n) && handlesErrorOf(call, n)
}

// retriesUntested reports whether a loop retries the call, and no branch after it tests the last error.
func retriesUntested(at paths.Frame) bool {
	f := at.Func
	head := cfg.InnermostLoop(f, f.BlockOf(at.Node))
	return len(cfg.RetryBlocks(f, at.Node)) > 0 && !slices.ContainsFunc(f.Blocks, func(b ir.Block) bool {
		return !slices.Contains(b.Loops, head) && mayTestErrorOf(b.If, at)
	})
}

// discardsError reports whether the function of a call ignores its error, and may still have the
// message acknowledged. In a transaction the commit may report the failure instead.
func (c *checker) discardsError(at paths.Frame) bool {
	f, n := at.Func, at.Node
	isTx := func(v *ir.Value) bool { return v != nil && v.Class == catalog.Tx }
	transacts := func(m *ir.Node) bool {
		return slices.ContainsFunc(m.Args, isTx) || m.HasEffect(func(e *ir.Effect) bool { return ir.KindOf(e) == ir.Transacts && e.Kind != catalog.Bind })
	}
	runsInTx := f.Parent != "" && c.p.IR.Funcs[f.Parent] != nil && c.p.Summary.Reach(f.Parent).Has(ir.Transacts)
	switch {
	case !n.ErrIgnored, onErrorPath(at), cfg.HasNode(f, f.BlockOf(n), (*ir.Node).CreatesError):
		return false
	case runsInTx, f.Any(transacts):
		return false
	case f.Any(func(m *ir.Node) bool { return m.HasEffect(acks) && cfg.GraphOf(f).Before(m, n) }):
		return false // the early ack is the finding
	}
	return c.mayAckFrom(at, []int{f.BlockOf(n)})
}

// neverTestsError reports whether the message may be acknowledged after a call whose error is discarded,
// or only passed to functions without effects:
//
//	log.Print(save(order))
func (c *checker) neverTestsError(at paths.Frame) bool {
	f, n := at.Func, at.Node
	mayHeed := func(m *ir.Node) bool {
		if m == n || !m.IsCall() || !cfg.GraphOf(f).Precedes(n, m) || m.HasEffect(acks) {
			return false
		}
		isCallback := m.CallsParameter() || paths.IsHandlerCallback(c.p.Program, f, m)
		return isCallback || c.answersFailure(f, m) || slices.ContainsFunc(c.pass.Callees(m), cfg.MayPanic)
	}
	branchesLater := func(b ir.Block) bool {
		return len(b.Succs) == 2 && b.If != nil && (mayTestErrorOf(b.If, at) || b.If.From.DependsOnCall(n.ID) || guard.TestsResult(&b, n))
	}
	switch {
	case n.ErrIgnored:
		return c.mayAckFrom(at, []int{f.BlockOf(n)})
	case !n.ErrResult, n.ErrEscapes, c.reportsErrorIndirectly(f):
		return false
	}
	return !slices.ContainsFunc(f.Blocks, branchesLater) && !f.Any(mayHeed) && c.mayAckFrom(at, []int{f.BlockOf(n)})
}

// leavesQuietly reports whether the other side of d returns from f, or ends the iteration of a
// loop, with no error and no further work.
func (c *checker) leavesQuietly(f *ir.Func, d cfg.Decision) bool {
	acts := func(block int) bool {
		return cfg.HasNode(f, block, func(n *ir.Node) bool { return c.answersFailure(f, n) })
	}
	settlesItself := c.p.Summary.Reach(f.Symbol).Has(ir.Receives)
	exceptLoopHeads := func(blocks ...int) []int {
		return slices.DeleteFunc(slices.Clone(blocks), func(b int) bool { return slices.Contains(d.Loops, b) })
	}
	return !settlesItself && !cfg.Reaches(acts, func(b int) []int { return exceptLoopHeads(f.Blocks[b].Succs...) }, exceptLoopHeads(d.Succs[1-d.Side])...)
}

// mayAckFrom reports whether the delivery of a call may be acknowledged once its function has
// reached one of the blocks. One that settles messages itself must call the library for that.
func (c *checker) mayAckFrom(at paths.Frame, blocks []int) bool {
	f := at.Func
	if !c.p.Summary.Reach(f.Symbol).Has(ir.Receives) {
		return cfg.MayFollowError(f, at.Node, func(n *ir.Node) bool { return n.Kind == ir.NodeReturn && n.Err.Const != ir.Yes })
	}
	return reachesInIteration(at, blocks, func(n *ir.Node) bool { return n.HasEffect(acks) && !n.AcksPrefix() })
}

// reachesInIteration reports whether one of the blocks leads to a matching node before the next
// iteration of a loop around the call.
func reachesInIteration(call paths.Frame, blocks []int, match func(*ir.Node) bool) bool {
	matches := func(b int) bool { return cfg.HasNode(call.Func, b, match) }
	next := func(b int) []int { return inIteration(call, call.Func.Blocks[b].Succs) }
	return cfg.Reaches(matches, next, inIteration(call, blocks)...)
}

// failureBlocks returns the blocks in which a function continues when a nil test finds that the call has failed.
func failureBlocks(call paths.Frame) (blocks []int) {
	for _, b := range call.Func.Blocks {
		if b.If.Is(ir.TestsSuccess) && mayTestErrorOf(b.If, call) {
			blocks = append(blocks, b.Succs[b.If.SideWith(ir.Yes)])
		}
	}
	return blocks
}

// inIteration returns the blocks that do not start another iteration of a loop around the call.
func inIteration(call paths.Frame, blocks []int) []int {
	f := call.Func
	return slices.DeleteFunc(slices.Clone(blocks), func(b int) bool { return cfg.InLoop(f, f.BlockOf(call.Node), b) })
}

// mayTestErrorOf reports whether test is of an error that may come from the call.
func mayTestErrorOf(test *ir.Predicate, call paths.Frame) bool {
	return test.TestsError() && slices.Contains(cfg.Sources(call.Func, test.Key), call.Node)
}

// answersFailure reports whether n, on the error path of another call, may report or repair
// that failure.
func (c *checker) answersFailure(f *ir.Func, n *ir.Node) bool {
	switch n.Kind {
	case ir.NodeReturn:
		return cfg.MayReturnError(f, n) || len(f.Results) > ir.Btoi(f.ErrResult >= 0)
	case ir.NodeSend, ir.NodeStore, ir.NodeGo:
		return n.Kind != ir.NodeStore || n.Err.Const != ir.No
	}
	settles := func(g *ir.Func) bool { return c.p.Summary.Reach(g.Symbol).Has(ir.Receives) }
	return n.HasEffect(rejects) || c.mayRefuse(n) || c.doesWork(paths.Frame{Func: f, Node: n}) || slices.ContainsFunc(c.pass.Callees(n), settles)
}
