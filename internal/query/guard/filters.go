package guard

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// MayFilterFor reports whether the outcome of the call at may decide which items get to a later call
// of the same function. The evaluator does not follow an item from one list to another:
//
//	fresh := lo.Filter(items, claim)
//	for _, item := range items { if claim(item) { fresh = append(fresh, item) } }
func MayFilterFor(at ir.Call, later *ir.Node) bool {
	if at.Node.Callback().Runs == catalog.ForEach {
		return later.UsesResultOf(at.Node)
	}
	if !at.Node.InLoop {
		return false
	}
	g := cfg.GraphOf(at.Func)
	// A branch that leaves the loop, as after an error, drops no single item.
	head := cfg.InnermostLoop(at.Func, g.BlockOf(at.Node))
	skipsItem := func(d cfg.Decision) bool {
		testsCall := d.If.TestsErrorOf(at.Node) || TestsResult(d.Block, at.Node)
		return testsCall && cfg.InLoop(at.Func, d.Succs[1-d.Side], head)
	}
	return slices.ContainsFunc(cfg.Selections(at.Func, at.Node, later), skipsItem)
}
