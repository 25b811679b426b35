package publishoutsidetx

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/summary"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file holds the part of the state machine that records whether a redelivery gets as far as
// the publish. It pairs nothing; the exemptions in recovered.go, redelivered.go and optional.go read its bits.

// The bits of a delivery.
const (
	// inserted means that a write was an insert that a redelivery would repeat.
	inserted = endOfRelays << iota
	// triedInsert means that a row was inserted unless it existed, and the result is used.
	triedInsert
	// publishFailed means that a publish failed after a write.
	publishFailed
	// acked means that the message was acknowledged.
	acked

	endOfRedelivery
)

var redelivery = concern{
	may: inserted | triedInsert | publishFailed | acked,
	names: map[paths.Bits]string{
		inserted:      "an insert that a redelivery would repeat",
		triedInsert:   "an insert that skips duplicates",
		publishFailed: "a publish that failed",
		acked:         "an ack",
	},
}

// trackRedelivery makes the transitions of a delivery.
func trackRedelivery(p *paths.Path, ev paths.Event, role role) {
	switch role {
	case receipt:
		p.Reset() // forget the previous delivery
	case stateChange, possibleMark, lockedRowMark, outboxMark, rowClaim, auxiliaryWrite, callerWrite:
		recordInsert(p, ev, role)
	case failedWrite, otherFailure:
		sends := ev.Effect.Kind == catalog.Publish || ev.Effect.Broker == summary.JobTableBroker
		if sends && p.Has(wrote|committed) {
			p.Set(publishFailed)
		}
	case ack:
		p.Set(acked)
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
			return e.Kind == catalog.Write && e.Op == catalog.Delete && e.SeemsToShareTable(ev.Effect)
		})
	})
}
