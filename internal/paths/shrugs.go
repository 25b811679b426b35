package paths

import (
	"github.com/deliverylint/deliverylint/internal/cfg"
	"github.com/deliverylint/deliverylint/internal/ir"
)

// nearestAt are the bits of which a call is the nearest place that sets them: none
// where the function goes on after the call has failed. What it can do without is not
// what the rest is about, if something else was done before.
func (w *Walker) nearestAt(f *ir.Func, n *ir.Node) Bits {
	if w.nearest == 0 || n == nil || n.Kind != ir.NodeCall || !n.ErrResult {
		return w.nearest
	}
	if w.Shrugs(f, n) {
		return 0
	}
	return w.nearest
}

// Shrugs reports whether a function goes on as before after a call in it has failed.
func (w *Walker) Shrugs(f *ir.Func, n *ir.Node) bool {
	shrugged, known := w.shrugged[n]
	if !known {
		shrugged = n.Dropped || cfg.Shrugs(f, n)
		w.shrugged[n] = shrugged
	}
	return shrugged
}
