package guard

import (
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/handlers"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// A Harm ranks what a repeated write does. Where one finding stands for several writes, its
// message cites the worst.
type Harm uint8

// The harms, least first.
const (
	NoHarm Harm = iota
	repeatsLogEntry
	repeatsRow
	repeatsCount
	repeatsJob
	repeatsAmount
)

// HarmOf returns the harm of repeating e at the end of path. r may be nil.
func HarmOf(e *ir.Effect, r *store.Repeat, path []ir.Call) Harm {
	switch {
	case e == nil:
		return NoHarm
	case r != nil && r.Kind == store.RepeatAdd && !r.Counts:
		return repeatsAmount
	case e.Kind == catalog.OutboxWrite, e.Kind == catalog.Publish, e.Kind == catalog.SideEffect:
		return repeatsJob
	case r == nil:
		return NoHarm
	case r.Kind == store.RepeatAdd:
		return repeatsCount
	case e.IsAuxiliary(), AuditLogName(path).OK():
		return repeatsLogEntry
	}
	return repeatsRow
}

// MayBeRedelivered is like [paths.Redelivered], but also holds where duplicates arrive in every
// acknowledgement mode.
func MayBeRedelivered(h *handlers.Handler) bool {
	switch {
	case paths.Redelivered(h):
		return true
	case h.OnError == ir.Drop && !h.Cumulative: // the broker has forgotten the message
		return false
	case h.Discovery == handlers.ByWebhook: // a lost response repeats a request that was handed to a worker
		return true
	}
	return h.Ack == "" && catalog.OffsetBrokers.Has(h.Broker) // a crash replays the uncommitted messages
}

// IsForgotten reports whether the broker forgets a message of h on delivery, as AMQP does with autoAck.
func IsForgotten(h *handlers.Handler) bool {
	return !paths.Redelivered(h) && h.OnError == ir.Drop && !h.Cumulative && !h.Detached && !h.MayRepeat
}
