package ir

import "github.com/deliverylint/deliverylint/internal/know/catalog"

// A RetryOption is a use of a [catalog.RetryOption]: an attempt count that is tested,
// or any other option that is set.
type RetryOption struct {
	Purpose      catalog.Purpose
	Broker, Name string
	// ByName reports whether the purpose was inferred from a name that the user chose.
	ByName bool
	// Text is the value, with gaps for its unknown parts. It is nil if there may be several.
	// It is the name of a declared queue, and in the format of [time.Duration] for an expiry.
	Text Text
	// Value is the lineage of an idempotency key.
	Value *Lineage
	// Before lists the call nodes that may run after an idempotency key is set, and
	// CarriedBy those among them whose operands contain it.
	Before, CarriedBy []int
	Pos               Position
}

// Const returns the value of o, or "" if it is not constant.
func (o RetryOption) Const() string {
	value, _ := o.Text.Const()
	return value
}

// MessageParts is a set of the parts of a delivered message.
type MessageParts uint8

// The members of MessageParts.
const (
	MessageBody MessageParts = 1 << iota
	MessageTopic
	MessageKey
)
