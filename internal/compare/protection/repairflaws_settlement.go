package protection

import (
	"fmt"
	"go/token"
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file finds mistakes in how a handler settles a message, that is, how it acknowledges or
// rejects it. A typical one is a repair that adds a rejection but no return:
//
//	if err := save(d); err != nil {
//		d.Nack(false, true)
//	}
//	d.Ack(false)

// SettlementFlaw describes a mistake in the settlement of a step that one of the calls leads to or
// acknowledges. It returns "" if there is none.
func SettlementFlaw(flows []Flow, calls []token.Position) string {
	for _, l := range stepsAckedAt(flows, calls) {
		if l.step.InSettlement != "" {
			return l.step.InSettlement
		}
	}
	return ""
}

// stepsAckedAt returns the steps of handlers that one of the calls leads to or acknowledges.
func stepsAckedAt(flows []Flow, calls []token.Position) []located {
	isAckAtCall := func(q Sequel) bool { return q.Role == ack && slices.ContainsFunc(calls, q.At.IsOnLine) }
	handled := find(flows, func(s *Step) bool { return s.Handled && !s.Dead })
	return slices.DeleteFunc(handled, func(l located) bool {
		return !slices.ContainsFunc(calls, l.isAt) && !slices.ContainsFunc(l.step.Sequels, isAckAtCall)
	})
}

// flawInSettlement describes how a failure of o mishandles an AMQP delivery, or returns "".
// A delivery must be settled exactly once: the broker closes the channel after a second answer,
// and does not redeliver while it waits for the first.
func (b *builder) flawInSettlement(o *occurrence) string {
	ackCall := b.amqpAckAfter(o)
	if ackCall == nil {
		return ""
	}
	isDeferredAck := func(end *occurrence) bool {
		return end.isAckCall() && last(end.path).Node.Kind == ir.NodeDefer && isDeferredPast(end, o)
	}
	mayDrop := func(step int) bool {
		rejection := b.steps[step]
		return rejection.mayDropMessage() && !b.Recovery.KeepsRejected(last(rejection.path).Func).IsSafe()
	}
	ackLevel, _ := ir.CommonPrefix(o.path, ackCall.path)
	switch ackOnFailure := o.ackOnFailure(); {
	case o.IsRetried && (ackOnFailure == runs || slices.ContainsFunc(b.ends, isDeferredAck)):
		return fmt.Sprintf("the delivery is both rejected and acknowledged when %s fails", o)
	case ackOnFailure != skipped: // the rule earlyack judges a failure that may be acknowledged
		return ""
	case slices.ContainsFunc(o.Rejections, mayDrop) && !o.IsRetried:
		return fmt.Sprintf("the delivery may be rejected for good when %s fails", o)
	case len(o.Rejections) == 0 && b.goesOnAfterFailure(o.path[ackLevel:]):
		return fmt.Sprintf("the delivery is neither rejected nor acknowledged when %s fails", o)
	}
	return ""
}

// retriesRejected computes [RepairFlaws.RetriesRejected]. A write that compares a column with a variable for
// equality may be an optimistic lock, which is meant to be tried again.
func (b *builder) retriesRejected(o *occurrence) bool {
	maySwap := func(k Condition) bool { return o.rejectsBy(k) && k.Op == "=" && k.Literal == "" }
	if o.Role != change || !slices.ContainsFunc(o.Conditions, o.rejectsBy) || slices.ContainsFunc(o.Conditions, maySwap) {
		return false
	}
	path := b.fromHandler(o.path)
	if given, certain := duplicateOutcome(o); path != nil && certain && given != outcome.Conflicts {
		s := b.messages.Of(paths.Witness{Path: path}, given)
		return s.Acked == outcome.Never && s.AsksAgain
	}
	return false
}

// RetriedRejection describes a conditional write at pos whose late message is never acknowledged, or returns "".
// A read of the stored row may acknowledge it in the next delivery.
func RetriedRejection(flows []Flow, pos token.Position) string {
	for _, l := range stepsAt(flows, pos) {
		readsTable := func(s Step) bool { return s.Role == read && (s.Target == l.step.Target || s.Target == "") }
		if l.step.RetriesRejected && len(l.step.Guards) == 0 && !slices.ContainsFunc(l.flow.Steps, readsTable) {
			return fmt.Sprintf("a message that %s rejects is not acknowledged, so it is delivered again", l.step)
		}
	}
	return ""
}

// amqpAckAfter returns the first AMQP acknowledgement that may follow a success of o, or nil.
func (b *builder) amqpAckAfter(o *occurrence) *occurrence {
	isAMQP := func(e *ir.Effect) bool { return e.Broker == catalog.AMQPBroker }
	for _, end := range b.ends {
		if end.isAckCall() && last(end.path).Node.HasEffect(isAMQP) && b.followsSuccess(o, end) {
			return end
		}
	}
	return nil
}

// mayDropMessage reports whether the rejection o has a requeue argument that is not known to be true,
// as in d.Nack(false, false).
func (o *occurrence) mayDropMessage() bool {
	entry := last(o.path).Node.Entry
	hasRequeueArgument := entry != nil && entry.Requeue >= 0
	return hasRequeueArgument && !o.asksAgain()
}

// goesOnAfterFailure reports whether the first function of path turns to the next delivery if the
// last call of path fails.
func (b *builder) goesOnAfterFailure(path []ir.Call) bool {
	c := path[0]
	after := b.Outcomes.After(path, outcome.Fails)
	if c.Node.InLoop {
		// The loop over the deliveries continues. An inner loop may be over something else.
		isOnlyLoop := len(c.Func.Blocks[c.Func.BlockOf(c.Node)].Loops) == 1
		return isOnlyLoop && after.MovesOn(c)
	}
	// The function returns, and has no result that could tell its caller to settle the delivery.
	return len(c.Func.Results) == 0 && after.Succeeds() == outcome.Always
}

// flawInCommit describes a commit of offsets after o that is given no message, or returns "".
func (b *builder) flawInCommit(o *occurrence) string {
	for _, end := range b.ends {
		if !end.isAckCall() {
			continue
		}
		if n := last(end.path).Node; commitsNothing(n) && precedes(o, end) {
			return n.Text + " is given no message, so it commits no offset"
		}
	}
	return ""
}

// commitsNothing reports whether the acknowledgement n takes a context and a list of messages,
// and that list is nil or left out:
//
//	reader.CommitMessages(ctx)
func commitsNothing(n *ir.Node) bool {
	if n.Entry == nil || !catalog.OffsetBrokers.Has(n.Entry.Broker) {
		return false
	}
	ctx, messages := n.Arg(0), n.Arg(1)
	hasTwoArguments := ctx != nil && messages != nil && n.Arg(2) == nil
	return hasTwoArguments && ctx.Type == "Context" && messages.Kind == ir.ValueNil
}
