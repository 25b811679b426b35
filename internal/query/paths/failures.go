package paths

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/program/model"
)

// MayFollowError reports whether an effect matching which may run after the call
// fails, either directly in the same function or in a deferred call. Later loop
// iterations do not count.
func MayFollowError(p *model.Program, l ir.Call, which func(*ir.Effect) bool) bool {
	return cfg.MayFollowError(l.Func, l.Node, func(n *ir.Node) bool { return nodeHasEffect(p, l.Func, n, which) })
}

// nodeHasEffect reports whether n has an effect matching which. At a function exit
// it inspects the deferred callees.
func nodeHasEffect(p *model.Program, f *ir.Func, n *ir.Node, which func(*ir.Effect) bool) bool {
	if n.Kind != ir.NodeRunDefers {
		return n.HasEffect(which)
	}
	return f.Any(func(d *ir.Node) bool {
		if d.Kind != ir.NodeDefer {
			return false
		}
		return slices.ContainsFunc(p.Calls.Resolve(d).Symbols, func(s string) bool {
			g := p.IR.Funcs[s]
			return g != nil && g.Any(func(m *ir.Node) bool {
				return m.Kind != ir.NodeRunDefers && nodeHasEffect(p, g, m, which)
			})
		})
	})
}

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
	return n.ErrIgnored || w.cache.ignoresError.Get(n, func(n *ir.Node) bool { return cfg.ContinuesAfterError(f, n) })
}

// PropagatesError reports whether every function on w's call path returns an error
// when the effect fails. It returns false if that is unknown.
func (w Witness) PropagatesError() bool {
	return len(w.Path) > 0 && !w.Dropped && !slices.ContainsFunc(w.Path, func(l ir.Call) bool { return !cfg.PropagatesError(l.Func, l.Node) })
}

// StopsRedelivery reports whether a function on w's call path tells the library not
// to retry when the effect fails.
func (w Witness) StopsRedelivery() bool {
	return slices.ContainsFunc(w.Path, func(l ir.Call) bool { return cfg.StopsRedelivery(l.Func, l.Node) })
}
