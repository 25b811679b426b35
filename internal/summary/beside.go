package summary

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
)

// ReachesBy reports whether a call does something of a kind, itself or below.
func ReachesBy(p *Table, n *ir.Node, k ir.Kinds) bool {
	for i := range n.Effects {
		if ir.KindOf(&n.Effects[i]).Has(k) {
			return true
		}
	}
	return slices.ContainsFunc(p.calls.Resolve(n).Symbols, func(s string) bool { return p.reach[s].Has(k) })
}
