package checkthenact

import "github.com/deliverylint/deliverylint/internal/paths"

// Options implements [paths.Rule].
func (r rule) Options() paths.Options {
	return paths.Options{KeyAccesses: true, Watch: r.check.Func, Names: r.bitNames()}
}

// Handle implements [paths.Rule].
func (r rule) Handle(p *paths.Path, ev paths.Event) {
	switch ev.Kind {
	case paths.Applied:
		r.onApplied(p, ev)
	case paths.Failed:
		r.onFailed(p, ev)
	case paths.Committed:
		r.onCommit(p, ev.Tx)
	case paths.KeyAccessed:
		r.onKeyAccess(p, ev)
	case paths.KeyAccessFailed:
		r.onKeyAccessFailed(p, ev)
	case paths.BeforeCall:
		r.beforeCall(p, ev.Node)
	case paths.AfterCall:
		r.afterCall(p, ev.Node)
	}
}

// Options implements [paths.Rule].
func (r claimRule) Options() paths.Options {
	return paths.Options{Watch: r.f}
}

// Handle implements [paths.Rule].
func (r claimRule) Handle(p *paths.Path, ev paths.Event) {
	switch ev.Kind {
	case paths.Applied:
		r.onApplied(p, ev)
	case paths.Failed:
		r.onFailed(p, ev)
	case paths.AfterCall:
		r.afterCall(p, ev.Node)
	}
}
