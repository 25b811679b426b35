package check

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/program/model"
)

// Focus returns a value for paths.Options.Ignore that confines a walk from roots to
// the surroundings of f. A rule that walks once per site would otherwise cover most of
// a large program each time.
//
// The walk enters every function with a small call tree. Of the others, it enters those
// on a shortest route from a root to f, and those nearest below f. If that leaves out a
// callee of f, the limit is recorded in f.
func (p *Pass) Focus(f *ir.Func, roots ...string) func(*ir.Func) bool {
	entered := map[*ir.Func]bool{f: true}
	for queue := []*ir.Func{f}; len(queue) > 0; queue = queue[1:] {
		for _, g := range p.relevantCallees(queue[0]) {
			if !entered[g] && p.isLarge(g) && !p.Limits.Exceeds(limit.LargeCallees, len(entered), f.Symbol) {
				entered[g], queue = true, append(queue, g)
			}
		}
	}
	toward := map[*ir.Func]*ir.Func{f: nil}
	for queue := []*ir.Func{f}; len(queue) > 0; queue = queue[1:] {
		for _, call := range p.Prog.Calls.Edges().Callers[queue[0]] {
			if _, seen := toward[call.Func]; !seen {
				toward[call.Func], queue = queue[0], append(queue, call.Func)
			}
		}
	}
	for _, root := range roots {
		for g := p.Prog.IR.Funcs[root]; g != nil; g = toward[g] {
			entered[g] = true
		}
	}
	return func(g *ir.Func) bool { return !entered[g] && g.Parent == "" && p.isLarge(g) }
}

// callTrees caches the results of isLarge and relevantCallees for all rules.
type callTrees struct {
	large    memo.Map[*ir.Func, bool]
	relevant memo.Map[*ir.Func, []*ir.Func]
}

// isLarge reports whether the call tree of f exceeds limit.SmallCallTree.
func (p *Pass) isLarge(f *ir.Func) bool {
	return memo.Get(&model.Shared[callTrees](p.Prog.Program).large, f, func(f *ir.Func) bool {
		count := 0
		return cfg.Reaches(func(*ir.Func) bool {
			count++
			return count > limit.SmallCallTree.Max()
		}, p.relevantCallees, f)
	})
}

func (p *Pass) relevantCallees(f *ir.Func) []*ir.Func {
	return memo.Get(&model.Shared[callTrees](p.Prog.Program).relevant, f, func(f *ir.Func) (callees []*ir.Func) {
		for n := range f.All() {
			callees = append(callees, p.Callees(n)...)
		}
		return slices.DeleteFunc(callees, func(g *ir.Func) bool { return p.Prog.Summary.Reach(g.Symbol) == 0 })
	})
}
