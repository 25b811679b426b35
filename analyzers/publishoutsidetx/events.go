package publishoutsidetx

import "github.com/deliverylint/deliverylint/internal/paths"

// Options implements [paths.Rule].
func (r rule) Options() paths.Options {
	return paths.Options{
		NotInherited:  ^(wrote | committed | published | outboxed | relaying | read | surely | claimed),
		Durable:       wrote | committed | outboxed,
		LatestWitness: changes, // an event describes the write just before it
		ClearOnRetry:  unsent | unsaved,
		HookTx:        txWrote,
		Private:       r.Keeps,
		ErrorReport:   published | txPublished | announced, // a failure message announces no write
		ErrorReported: r.Answered,
		Absorb:        r.Explained,
		IsSite:        r.isSite,
		Names:         r.Names(),
	}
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
	}
}
