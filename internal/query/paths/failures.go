package paths

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/program/model"
)

// latestAt returns the bits for which n replaces an earlier witness. A call whose
// error f ignores is optional work and replaces none.
func (w *Walker) latestAt(f *ir.Func, n *ir.Node) Bits {
	if w.opts.LatestWitness == 0 {
		return 0
	}
	if n != nil && n.Kind == ir.NodeCall && n.ErrResult && w.IgnoresError(f, n) {
		return 0
	}
	return w.opts.LatestWitness
}

// IgnoresError reports whether f discards the error of n or continues its work
// after n fails.
func (w *Walker) IgnoresError(f *ir.Func, n *ir.Node) bool {
	return n.ErrIgnored || memo.Get(&w.cache.ignoresError, n, func(n *ir.Node) bool { return cfg.ContinuesAfterError(f, n) })
}

// PropagatesError reports whether every function on w's call path returns an error
// when the effect fails. It returns false if that is unknown.
func (w Witness) PropagatesError(p *model.Program) bool {
	return len(w.Path) > 0 && !w.Dropped && !slices.ContainsFunc(w.Path, func(l ir.Call) bool { return !p.Outcomes.PropagatesError(l.Func, l.Node) })
}
