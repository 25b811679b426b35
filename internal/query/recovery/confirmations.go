package recovery

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/program/producer"
)

// checkConfirmation checks that mark waits for the broker if send returns before the broker has answered.
// It returns the zero Marking if that is in order.
func (s *Steps) checkConfirmation(send Query, mark Statement) Marking {
	p := s.index.producers().At(send.Library)
	if p == nil || !p.IsAnsweredLater() {
		return Marking{}
	}
	switch c := p.Confirmation(); {
	case discardsAnswer(p) && s.completes(mark):
		return Marking{Fault: MarksUnconfirmed, Mark: mark}
	case c != producer.Confirmed:
		return unresolvedMarking(c.String())
	}
	switch runs := s.marksAfter(send, outcome.Rejected, mark); {
	case runs == outcome.Never:
		return Marking{}
	case runs == outcome.Always && s.completes(mark) && s.after(send, outcome.Rejected).HearsRejection():
		return Marking{Fault: MarksUnconfirmed, Mark: mark}
	}
	return unresolvedMarking("the broker's answer may not prevent the mark")
}

// discardsAnswer reports whether the caller of the asynchronous publish p cannot learn its outcome.
// A client that asks for no confirmations is left to publishunconfirmed.
func discardsAnswer(p *producer.Publish) bool {
	switch p.Confirmation() {
	case producer.Unawaited, producer.ResultsUnread, producer.Detached:
		return true
	case producer.Misconfigured:
		return p.Has(catalog.DiscardsResults)
	case producer.Unresolved: // an error handler that other code has set runs too late
		isFuture := p.Spec != nil && p.Spec.Future && len(p.Spec.Enable) == 0
		return isFuture && p.Node.Client != nil && p.Node.Client.Result == ir.ResultUnused
	}
	return false
}

// mayOnlyBuffer reports whether send is a publish of core NATS that no flush follows. It succeeds while
// the client is disconnected, and the message then waits in memory.
func mayOnlyBuffer(send Query) bool {
	isFlushed := func(at ir.Call) bool {
		return at.Func.Any(func(n *ir.Node) bool {
			isFlush := n.Entry != nil && n.Entry.Kind == catalog.Flush
			return isFlush && !n.ErrIgnored && cfg.GraphOf(at.Func).Precedes(at.Node, n)
		})
	}
	return IsNonPersistent(send.Effect) && !send.Effect.Transient && !slices.ContainsFunc(send.Path, isFlushed)
}
