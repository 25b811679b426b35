package guard

import (
	"go/types"
	"slices"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/model"
	"github.com/deliverylint/deliverylint/internal/ssax"
)

// Locks reports whether a read of a function, of its literals or of what they call locks
// its rows (FOR UPDATE). It is a may: which row is not looked at, nor on which path.
func Locks(p *model.Program, fn *types.Func) bool {
	top := ssax.MethodSymbol(fn)
	seen := map[string]bool{}
	for _, s := range p.IR.Order {
		if f := p.IR.Funcs[s]; f.Symbol == top || within(p, f, top) {
			if locks(p, f, 5, seen) {
				return true
			}
		}
	}
	return false
}

// within: a function is a literal of another.
func within(p *model.Program, f *ir.Func, top string) bool {
	for f != nil && f.Parent != "" {
		if f.Parent == top {
			return true
		}
		f = p.IR.Funcs[f.Parent]
	}
	return false
}

func locks(p *model.Program, f *ir.Func, depth int, seen map[string]bool) bool {
	if f == nil || depth == 0 || seen[f.Symbol] {
		return false
	}
	seen[f.Symbol] = true
	return slices.ContainsFunc(f.Nodes, func(n *ir.Node) bool {
		if n == nil || n.Kind > ir.NodeDefer {
			return false
		}
		return slices.ContainsFunc(n.Effects, func(e ir.Effect) bool { return e.Kind == catalog.Read && locked(&e) }) ||
			slices.ContainsFunc(p.Calls.RunsAny(f, n), func(s string) bool { return locks(p, p.IR.Funcs[s], depth-1, seen) })
	})
}

// locked: the read's statement or builder says so.
func locked(e *ir.Effect) bool {
	return e.Lock || slices.ContainsFunc(e.Data.Clauses, func(c ir.Clause) bool { return c.Kind == "lock" })
}
