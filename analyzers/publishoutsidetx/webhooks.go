package publishoutsidetx

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/program/summary"
	"github.com/deliverylint/deliverylint/internal/query/settlement"
)

// This file recognizes a publish after a commit that the sender of a webhook repeats:
//
//	upsert(order)
//	if err := publish(order); err != nil {
//		w.WriteHeader(500) // Stripe sends the request again
//	}

// senderRetries reports whether the publish of s runs only in webhooks whose senders are known to
// retry, and each answers its failure with an error status. Their retry is then a redelivery.
func (s candidate) senderRetries() bool {
	if !mayLoseMessage(s.Candidate) {
		return false
	}
	publish := s.Site().Path
	fromWebhooks := s.pathsFromRetriedWebhooks(publish)
	for _, path := range fromWebhooks {
		callers := path[:len(path)-len(publish)]
		if slices.ContainsFunc(callers, s.mayStopRetry) {
			return false
		}
		if s.messages.After(path, outcome.Fails) != settlement.Redelivered { // the sender may be told of a success
			return false
		}
	}
	return len(fromWebhooks) > 0
}

// pathsFromRetriedWebhooks extends a call path by each of its callers, until it starts in a webhook
// whose sender retries. It returns nil if the path can also be reached in another way, which
// paths.Chains would not show: that search skips callers outside handlers.
func (s candidate) pathsFromRetriedWebhooks(tail []ir.Call) (complete [][]ir.Call) {
	queue := [][]ir.Call{tail}
	for i := 0; i < len(queue); i++ {
		path := queue[i]
		f := path[0].Func
		if h, isRoot := s.prog.Handlers.Root(f.Symbol); isRoot {
			if h.Sender().Retries != catalog.RetriesAutomatically {
				return nil
			}
			complete = append(complete, path)
			continue
		}
		callers := s.prog.Calls.Edges().Callers[f]
		switch {
		case len(callers) == 0 && f.Synthetic: // a wrapper of a method that nothing uses
			continue
		case len(callers) == 0: // another entry point
			return nil
		case !f.Synthetic && !s.prog.Handlers.Reaches(f.Symbol): // no caller can lead to a webhook
			return nil
		case len(queue) > limit.CallChains.Max(): // too many paths, as with recursion
			return nil
		}
		for _, caller := range callers {
			queue = append(queue, slices.Concat([]ir.Call{caller}, path))
		}
	}
	return complete
}

// mayStopRetry reports whether the caller stores something before it makes the call at.
// It may find that record in the retry, take the request for a duplicate, and skip the call.
func (s candidate) mayStopRetry(at ir.Call) bool {
	return at.Func.Any(func(n *ir.Node) bool {
		setsKey := n.KeyAccess != nil && n.KeyAccess.Op != ir.KeyGet
		records := setsKey || summary.CallReaches(s.prog.Summary, n, ir.Writes)
		return n != at.Node && records && cfg.GraphOf(at.Func).Precedes(n, at.Node)
	})
}
