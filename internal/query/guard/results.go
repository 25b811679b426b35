package guard

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/store"
)

// This file examines what a function does with the row count of a write that succeeds only once.

// AppliesOnce reports whether a second run of e changes no row.
func AppliesOnce(e *ir.Effect) bool {
	return e.Kind == catalog.Write && (e.Op == catalog.Delete || classify.IgnoresDuplicates(e) || store.IsStateTransition(e))
}

// TestsResult reports whether the branch of b examines more of the results of n than
// whether it failed.
func TestsResult(b *ir.Block, n *ir.Node) bool {
	return slices.ContainsFunc(b.CallTests(), func(t ir.CallTest) bool { return t.Node == n.ID && t.Kind != ir.TestsSuccess })
}

// FailsOnResult reports whether f creates an error depending on the results of n.
func FailsOnResult(f *ir.Func, n *ir.Node) bool {
	return slices.ContainsFunc(f.Blocks, func(b ir.Block) bool {
		return TestsResult(&b, n) && !b.If.TestsError() && slices.ContainsFunc(b.Succs, func(to int) bool { return cfg.ReturnsNewError(f, to) })
	})
}

// onlyLogsResult reports whether f branches on the results of n, but no such branch decides
// a return, an outcome or a call with effects.
func (fd *code) onlyLogsResult(f *ir.Func, n *ir.Node) bool {
	g, tested := fd.graph(f), false
	for i := range f.Blocks {
		if !TestsResult(&f.Blocks[i], n) {
			continue
		}
		tested = true
		for at, b := range f.Blocks {
			merges := len(b.Phis) > 0 && slices.ContainsFunc(b.Preds, func(pred int) bool { return pred == i || g.RequiredSide(i, pred) >= 0 })
			if merges || g.RequiredSide(i, at) >= 0 && cfg.HasNode(f, at, func(m *ir.Node) bool {
				return m.Kind != ir.NodeCall || len(m.Effects) > 0 || slices.ContainsFunc(fd.tracer.Callees(f, m), fd.prog.Summary.IsRelevant)
			}) {
				return false
			}
		}
	}
	return tested && len(f.Results) == ir.Btoi(f.ErrResult >= 0)
}

// hasNoStableOperand reports whether all values of the write e in f are constant or differ
// between attempts, and at least one differs.
func (fd *code) hasNoStableOperand(f *ir.Func, e *ir.Effect) bool {
	var from ir.Sources
	for _, operand := range OperandsOf(e) {
		from |= fd.tracer.Of(f, operand)
	}
	return from&^ir.FromConst == ir.FromNondeterministic
}
