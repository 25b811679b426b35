package checkthenact

import "github.com/deliverylint/deliverylint/internal/paths"

// Options implements [paths.Rule].
func (r rule) Options() paths.Options {
	return paths.Options{KeyAccesses: true, Watch: r.gate.Func, Names: r.Names()}
}

// Handle implements [paths.Rule].
func (r rule) Handle(p *paths.Path, ev paths.Event) {
	switch ev.Kind {
	case paths.Applied:
		r.Apply(p, ev)
	case paths.Failed:
		r.Failed(p, ev)
	case paths.Committed:
		r.Commit(p, ev.Tx)
	case paths.KeyAccessed:
		r.Keyed(p, ev)
	case paths.KeyAccessFailed:
		r.Missed(p, ev)
	case paths.BeforeCall:
		r.Before(p, ev.Node)
	case paths.AfterCall:
		r.After(p, ev.Node)
	}
}

// Options implements [paths.Rule].
func (r lost) Options() paths.Options {
	return paths.Options{Watch: r.f}
}

// Handle implements [paths.Rule].
func (r lost) Handle(p *paths.Path, ev paths.Event) {
	switch ev.Kind {
	case paths.Applied:
		r.Apply(p, ev)
	case paths.Failed:
		r.Failed(p, ev)
	case paths.AfterCall:
		r.After(p, ev.Node)
	}
}
