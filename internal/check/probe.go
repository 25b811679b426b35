package check

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// A Probe tells whether code makes a certain kind of call, at any depth. Use a [Search] to
// learn which call it is, or to look at callers.
type Probe struct {
	pass   *Pass
	match  func(ir.Call) bool
	within memo.Search[*ir.Func, bool]
}

// NewProbe returns a probe for the calls that satisfy match.
func (p *Pass) NewProbe(match func(ir.Call) bool) *Probe { return &Probe{pass: p, match: match} }

// At reports whether a node matches, itself or through its callees.
func (p *Probe) At(at ir.Call) bool { return p.match(at) || p.Below(at.Node) }

// Below reports whether a callee of n makes such a call.
func (p *Probe) Below(n *ir.Node) bool { return slices.ContainsFunc(p.pass.Callees(n), p.Within) }

// Within reports whether f makes such a call.
func (p *Probe) Within(f *ir.Func) bool {
	return memo.Visit(&p.within, f, func() bool {
		return f.Any(func(n *ir.Node) bool { return n.IsCall() && p.At(ir.Call{Func: f, Node: n}) })
	})
}

// HasEffect returns a test for the calls that have an effect of the given kind.
func HasEffect(kind catalog.Kind) func(ir.Call) bool {
	return func(at ir.Call) bool {
		return at.Node.HasEffect(func(e *ir.Effect) bool { return e.Kind == kind })
	}
}
