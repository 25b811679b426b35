package cfg

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
)

// MayBypass reports whether f may return without making call n, other than with a newly created error.
func MayBypass(f *ir.Func, n *ir.Node) bool { return maySucceedWithout(f, n, successors(f)) }

// MustCall reports whether f returns without an error only after making call n.
func MustCall(f *ir.Func, n *ir.Node) bool {
	return !maySucceedWithout(f, n, func(block int) []int {
		b := &f.Blocks[block]
		returnsTested := func(n *ir.Node) bool { return n.Kind == ir.NodeReturn && n.Err.Key == b.If.Key }
		if side := ErrorSide(f, block); side >= 0 && HasNode(f, b.Succs[side], returnsTested) {
			return []int{b.Succs[1-side]} // skip "if err != nil { return err }"
		}
		return b.Succs
	})
}

// maySucceedWithout reports whether a path along next bypasses n and reaches a
// return whose error may be nil.
func maySucceedWithout(f *ir.Func, n *ir.Node, next func(int) []int) bool {
	home := f.BlockOf(n)
	maySucceed := func(block int) bool {
		return HasNode(f, block, func(n *ir.Node) bool { return n.Kind == ir.NodeReturn && n.Err.Const != ir.Yes })
	}
	return home > 0 && Reaches(maySucceed, func(b int) []int { return without(next(b), home) }, 0)
}

func successors(f *ir.Func) func(int) []int {
	return func(block int) []int { return f.Blocks[block].Succs }
}

// MayReturnNewError reports whether a path from block returns an error created in f.
func MayReturnNewError(f *ir.Func, block int) bool {
	return Reaches(func(b int) bool { return HasNode(f, b, returnsNewError) }, successors(f), block)
}

// ReturnsNewError reports whether block leads without branching to the return of
// an error created in f.
func ReturnsNewError(f *ir.Func, block int) bool {
	return Reaches(func(b int) bool { return HasNode(f, b, returnsNewError) }, func(b int) []int {
		if succs := f.Blocks[b].Succs; len(succs) == 1 {
			return succs
		}
		return nil
	}, block)
}

func returnsNewError(n *ir.Node) bool { return n.Kind == ir.NodeReturn && n.Err.Const == ir.Yes }

// MayReturnError reports whether n is a return statement of f whose error is not the
// constant nil.
func MayReturnError(f *ir.Func, n *ir.Node) bool {
	return n.Kind == ir.NodeReturn && f.ErrResult >= 0 && ReturnedError(f, n).Const != ir.No
}

// ReturnedError returns the error operand of the return statement n. In a function that defers
// calls, the operand is stored first.
func ReturnedError(f *ir.Func, n *ir.Node) ir.OutcomeSource {
	err := n.Err
	for _, id := range f.Blocks[f.BlockOf(n)].Nodes {
		if m := f.Nodes[id]; m != nil && m.Kind == ir.NodeStore && m.Key.IsTracked() && m.Key == n.Err.Key {
			err = m.Err
		}
	}
	return err
}

// HasErrorOfKnownKind reports whether the error that a block tests can only be nil or of a kind that
// an earlier test has selected, as in the second statement of:
//
//	if err != nil && !errors.Is(err, ErrNotFound) { return err }; if err != nil { return nil }
func HasErrorOfKnownKind(f *ir.Func, block int) bool {
	key := f.Blocks[block].If.Key
	if key.Kind != ir.KeyCall {
		return false
	}
	home := f.BlockOf(f.Nodes[key.Index])
	return !Reaches(func(b int) bool { return b == home || b == 0 }, func(to int) []int {
		return slices.DeleteFunc(slices.Clone(f.Blocks[to].Preds), func(from int) bool {
			b := &f.Blocks[from]
			if b.If == nil || b.If.Key != key {
				return false
			}
			outcome := b.If.Outcome(slices.Index(b.Succs, to))
			return outcome == ir.No || outcome == ir.Yes && b.If.Is(ir.TestsErrorKind)
		})
	}, block)
}

// ContinuesAfterError reports whether both sides of the first nil test of the
// error of n lead to a common call within the current loop iteration.
func ContinuesAfterError(f *ir.Func, n *ir.Node) bool {
	home := f.BlockOf(n)
	test := slices.IndexFunc(f.Blocks, func(b ir.Block) bool { return b.If.TestsErrorOf(n) && b.If.SideWith(ir.No) >= 0 })
	if home < 0 || test < 0 {
		return false
	}
	next := func(b int) []int { return without(f.Blocks[b].Succs, f.Blocks[home].Loops...) }
	seen := make([]bool, len(f.Blocks))
	for _, side := range next(test) {
		for b := range Reachable(next, side) {
			if seen[b] && HasNode(f, b, func(n *ir.Node) bool { return n.Kind == ir.NodeCall }) {
				return true
			}
			seen[b] = true
		}
	}
	return false
}

// ErrorSide returns the side of block on which an error is non-nil, or -1 if the
// block has no such test.
func ErrorSide(f *ir.Func, block int) int {
	if p := f.Blocks[block].If; p.TestsError() && !p.Is(ir.TestsErrorCode, ir.TestsErrorText) {
		return p.SideWith(ir.Yes)
	}
	return -1
}

// OutcomesOnEdge returns the outcomes implied by an edge and by the chain of sole
// predecessors above it.
func OutcomesOnEdge(f *ir.Func, from, succ int) map[ir.Key]ir.Outcome {
	known := map[ir.Key]ir.Outcome{}
	for at, i := from, succ; ; {
		b := &f.Blocks[at]
		if c := b.If; c != nil && c.Key.IsTracked() {
			if o := c.Outcome(i); o != ir.Unknown && known[c.Key] == ir.Unknown {
				known[c.Key] = o
			}
		}
		if len(b.Preds) != 1 || b.Preds[0] == at || len(f.Blocks[b.Preds[0]].Succs) != 2 && len(f.Blocks[b.Preds[0]].Succs) != 1 {
			return known
		}
		i = slices.Index(f.Blocks[b.Preds[0]].Succs, at)
		at = b.Preds[0]
	}
}

// HandlesErrorOf reports whether n runs only if the call has failed, or in a branch that this
// failure shares with others.
func HandlesErrorOf(call ir.Call, n *ir.Node) bool {
	f, g := call.Func, GraphOf(call.Func)
	requiresError := func(d Decision) bool { return d.RequiresError() && MayTestErrorOf(d.If, call) }
	sharesBranch := func(b ir.Block) bool {
		side := b.If.SideWith(ir.Yes)
		return side >= 0 && isSharedFailureBranch(f, b.Succs[side]) && g.Dominates(b.Succs[side], g.BlockOf(n)) && MayTestErrorOf(b.If, call)
	}
	return slices.ContainsFunc(g.Decisions(n), requiresError) || slices.ContainsFunc(f.Blocks, sharesBranch)
}

// isSharedFailureBranch reports whether several tests lead to a block, and none because a call
// has succeeded. The code after an if statement is not such a block, but this body is:
//
//	if decode(r) != nil || save(o) != nil { w.WriteHeader(500) }
func isSharedFailureBranch(f *ir.Func, block int) bool {
	isOtherEntry := func(pred int) bool {
		b, side := f.Blocks[pred], ErrorSide(f, pred)
		return len(b.Succs) != 2 || side >= 0 && b.Succs[side] != block
	}
	preds := f.Blocks[block].Preds
	return len(preds) > 1 && !InLoop(f, block, block) && !slices.ContainsFunc(preds, isOtherEntry)
}

// MayTestErrorOf reports whether test is of an error that may come from the call.
func MayTestErrorOf(test *ir.Predicate, call ir.Call) bool {
	return test.TestsError() && slices.Contains(Sources(call.Func, test.Key), call.Node)
}
