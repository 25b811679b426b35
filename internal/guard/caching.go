package guard

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/model"
)

// Caches reports whether what a call runs brings a cache up to date: the first of its
// own calls is one of a cache. That may be lost.
func Caches(p *model.Program, f *ir.Func, n *ir.Node) bool {
	return slices.ContainsFunc(p.Calls.RunsAny(f, n), func(s string) bool {
		for _, m := range p.IR.Funcs[s].Nodes {
			if m != nil && m.Kind == ir.NodeCall && len(p.Calls.RunsAny(p.IR.Funcs[s], m)) > 0 {
				return slices.ContainsFunc(p.Calls.RunsAny(p.IR.Funcs[s], m), func(t string) bool {
					return strings.Contains(strings.ToLower(p.IR.Funcs[t].Name), "cache")
				})
			}
		}
		return false
	})
}
