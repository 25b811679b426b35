package paths

import (
	"github.com/deliverylint/deliverylint/internal/cfg"
	"github.com/deliverylint/deliverylint/internal/ir"
)

// takes reports whether a function that a call gives values of known types comes to a node
// of its own: it may not where the node stands in the case of another type.
func takes(call *ir.Node, callee Level) bool {
	if len(call.Types) == 0 {
		return true
	}
	g := cfg.NewReaching(callee.Func)
	at := g.BlockOf(callee.Node)
	for i := range callee.Func.Blocks {
		b := &callee.Func.Blocks[i]
		t := b.Type
		if t == nil || len(b.Succs) != 2 || t.Param >= len(call.Types) || call.Types[t.Param] == "" {
			continue
		}
		side := 1
		if call.Types[t.Param] == t.Type {
			side = 0
		}
		if g.LeadsTo(i, 1-side, at) && !g.LeadsTo(i, side, at) {
			return false
		}
	}
	return true
}
