package guard

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/program/summary"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// DoubtUnsetID returns why, unless that is a claim and a function of the chain claims an ID
// that no producer sets:
//
//	ch.Publish("", "orders", false, false, amqp.Publishing{Body: body})
//	...
//	inbox.Do(ctx, "shipping", d.MessageId, ship)
//
// The generated inbox lets every such message through, and another would drop all but the first.
func (fd *Finder) DoubtUnsetID(chain *paths.Chain, why verdict.Reason) verdict.Reason {
	if why.Code != verdict.Claimed {
		return why
	}
	for _, id := range fd.prog.IR.UnsetIDs {
		claims := func(n *ir.Node) bool {
			return slices.Contains(id.Calls, n.Pos) &&
				(AtomicClaim([]ir.Call{{Node: n}}).IsValid() || IsDeclaredDedupe(n) || summary.CallReaches(fd.prog.Summary, n, ir.Writes))
		}
		if slices.ContainsFunc(chain.Path, func(at ir.Call) bool { return at.Func.Any(claims) }) {
			return verdict.MessageIDUnset.With(id.Field).At(id.Producer.Start())
		}
	}
	return why
}
