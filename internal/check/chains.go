package check

import (
	"cmp"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// Chains returns the call chains of s. A site may list several chains in a row, each of
// which starts in the same function.
func (p *Pass) Chains(s Site) [][]finding.Call {
	var out [][]finding.Call
	for _, frames := range [][]ir.Call{s.Calls, s.Related} {
		for _, at := range frames {
			if at.Func == frames[0].Func {
				out = append(out, nil)
			}
			if at.Node.Pos.Line > 0 { // not in a synthetic wrapper
				out[len(out)-1] = append(out[len(out)-1], p.DescribeCall(at))
			}
		}
	}
	return out
}

// DescribeCall returns the place of a call, and the table and library that it uses.
func (p *Pass) DescribeCall(at ir.Call) finding.Call {
	n := at.Node
	c := finding.Call{Pos: n.Pos.Start()}
	if len(n.Effects) == 0 {
		return c
	}
	c.Table = n.Effects[0].Shown(n.Effects[0].Table)
	if entry := cmp.Or(n.Entry, p.Prog.Calls.Resolve(n).Entry); entry != nil && n.Effects[0].Kind == catalog.Write {
		c.Store, c.StorePackage = entry.Library, entry.Symbol.Package
	}
	return c
}
