package earlyack

import (
	"github.com/deliverylint/deliverylint/internal/guard"
	"github.com/deliverylint/deliverylint/internal/paths"
)

// Options implements [paths.Rule].
func (r rule) Options() paths.Options {
	return paths.Options{
		Control:        true,
		Handoffs:       true,
		Ignore:         guard.IsTelemetryFunc,
		ClassifyErrors: true,
		NotInherited:   ^(acked | applied | failed | swallowed | refused | received | auto | left | stored),
		Durable:        applied | refused,
		LatestWitness:  failed, // the last failure is the one without a fallback
		AllWitnesses:   failed | swallowed,
		PerIteration:   acked | refused | left | stored,
		ClearOnSuccess: failed,
		Rank:           r.Rank,
		IsSite:         r.isSite,
		Names:          r.Names(),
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
	case paths.RolledBack:
		r.Rollback(p, ev.Tx)
	case paths.Entered:
		r.Entered(p, ev.Func)
	case paths.Returned:
		r.Returned(p, ev.Func, ev.Err)
	case paths.Responded:
		r.Replied(p, ev.Func, ev.Node)
	case paths.NextDelivery:
		r.NextRound(p, ev.Func, ev.Broker)
	case paths.Sent:
		r.Sent(p, ev.Func, ev.Node)
	case paths.Spawned:
		r.Spawned(p, ev.Func, ev.Node, ev.Reach)
	case paths.Dequeued:
		r.Took(p, ev.Func)
	case paths.Waited:
		r.Waited(p)
	case paths.CallbackReturned, paths.CallbackFailed:
		r.Called(p, ev.Func, ev.Node, ev.Kind == paths.CallbackFailed)
	}
}
