package guard

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/directive"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/paths"
	"github.com/deliverylint/deliverylint/internal/verdict"
)

// AtomicClaim returns a reason if one of the calls is declared to claim the message and
// run its callback in one transaction, as Do of a generated inbox is.
func AtomicClaim(calls []paths.Frame) verdict.Reason {
	for _, call := range calls {
		if call.Node != nil && slices.ContainsFunc(call.Node.Annotations, func(d directive.Directive) bool { return d.Atomic }) {
			return atCall(verdict.Claimed, call.Node)
		}
	}
	return verdict.Reason{}
}

// AlwaysClaimed reports whether handlers reach a call only through an [AtomicClaim].
func (fd *Finder) AlwaysClaimed(call paths.Frame) bool {
	chains := fd.confirmer().To(call.Func, call.Node)
	return len(chains) > 0 && !slices.ContainsFunc(chains, func(c paths.Chain) bool { return !AtomicClaim(c.Path).IsValid() })
}

// IsDeclaredDedupe reports whether an annotation states that the callee of n checks or
// records the message. An [AtomicClaim] does not count, since it covers only its callback.
func IsDeclaredDedupe(n *ir.Node) bool {
	return slices.ContainsFunc(n.Annotations, func(d directive.Directive) bool { return d.Verb == directive.Dedupe && !d.Atomic })
}
