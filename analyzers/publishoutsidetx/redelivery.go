package publishoutsidetx

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/summary"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file holds the part of the state machine that records whether a failure leads to a
// redelivery, and whether that gets as far as the publish. It pairs nothing; the exemptions
// in recovered.go, redelivered.go and failures.go read its bits.

// The bits of a delivery.
const (
	// inserted means that a write was an insert that a redelivery would repeat.
	inserted = endOfRelays << iota
	// triedInsert means that a row was inserted unless it existed, and the result is used.
	triedInsert
	// publishFailed means that a publish failed after a write, and writeFailed the
	// reverse.
	publishFailed
	writeFailed
	// acked means that the message was acknowledged.
	acked
	// ackedAfterFailure means that it was acknowledged despite such a failure.
	ackedAfterFailure
	// republished means that a copy of the delivery was sent to a retry or dead-letter
	// queue since the last failure, and republishFailed that sending one failed.
	republished
	republishFailed

	endOfRedelivery

	failed = publishFailed | writeFailed
)

var redelivery = concern{
	may:  inserted | triedInsert | failed | acked | ackedAfterFailure | republishFailed,
	must: republished,
	names: map[paths.Bits]string{
		inserted:          "an insert that a redelivery would repeat",
		triedInsert:       "an insert that skips duplicates",
		publishFailed:     "a publish that failed",
		writeFailed:       "a write that failed",
		acked:             "an ack",
		ackedAfterFailure: "an ack after a failure",
		republished:       "a republished delivery",
		republishFailed:   "a failed attempt to republish",
	},
}

// trackRedelivery makes the transitions of a delivery.
func trackRedelivery(p *paths.Path, ev paths.Event, role role) {
	switch role {
	case receipt:
		startDelivery(p, ev)
	case stateChange, possibleMark, lockedRowMark, outboxMark, rowClaim, auxiliaryWrite, callerWrite:
		recordInsert(p, ev, role)
	case directPublish, wakeUp, relayedPublish:
		recordCopy(p, ev)
	case failedWrite, otherFailure:
		recordFailure(p, ev)
	case ack:
		recordAck(p)
	}
}

// startDelivery forgets the previous delivery. Kafka offsets are cumulative, so reading on
// after a failure drops the failed message.
func startDelivery(p *paths.Path, ev paths.Event) {
	dropped := catalog.OffsetBrokers.Has(ev.Effect.Broker) && (p.Local|p.EarlierIterations())&failed != 0
	p.Reset()
	if dropped {
		p.Set(ackedAfterFailure)
	}
}

// recordInsert records an insert that behaves differently on a redelivery.
func recordInsert(p *paths.Path, ev paths.Event, role role) {
	if testsInsert(ev.Node, ev.Effect) {
		p.Set(triedInsert)
	}
	changesState := role == stateChange || role == possibleMark
	failsOnRepeat := ev.Effect.Op == catalog.Insert && !ev.Effect.Conditional
	if changesState && failsOnRepeat && !followsDelete(ev) {
		p.Set(inserted)
	}
}

// followsDelete reports whether the function deletes from the table before the
// insert of ev.
func followsDelete(ev paths.Event) bool {
	return ev.Effect.Table != "" && slices.ContainsFunc(ev.Func.Nodes[:ev.Node.ID], func(n *ir.Node) bool {
		return n != nil && n.HasEffect(func(e *ir.Effect) bool {
			return e.Kind == catalog.Write && e.Op == catalog.Delete && e.Table == ev.Effect.Table
		})
	})
}

// recordCopy records a publish that passes the delivery to a retry or dead-letter queue.
func recordCopy(p *paths.Path, ev paths.Event) {
	if ev.Effect.Republishes && !ev.Node.ErrIgnored && (p.Local|p.EarlierIterations())&republishFailed == 0 {
		p.Set(republished)
	}
}

// recordFailure records a failure, to detect handlers that hide it.
func recordFailure(p *paths.Path, ev paths.Event) {
	if ir.KindOf(ev.Effect)&(ir.Writes|ir.Publishes) != 0 {
		p.ClearLocal(republished)
	}
	if ev.Effect.Republishes {
		p.Set(republishFailed) // a later copy is part of a fan-out, not a retry
	}
	sends := ev.Effect.Kind == catalog.Publish || ev.Effect.Broker == summary.JobTableBroker
	switch {
	case sends && p.Has(wrote|committed):
		p.Set(publishFailed)
	case ev.Effect.Kind == catalog.Write && p.Has(published):
		p.Set(writeFailed)
	}
}

func recordAck(p *paths.Path) {
	switch {
	case p.Has(republished): // the copy is retried instead
		p.ClearLocal(failed)
	case p.Local&failed != 0:
		p.Set(ackedAfterFailure)
	}
	p.Set(acked)
}
