package review

import (
	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

// A Concern is the kind of failure that a question is about.
type Concern string

// The concerns, most consequential first.
const (
	Duplicate   Concern = "duplicate"    // a redelivery applies an effect twice
	LostMessage Concern = "lost-message" // a message is acknowledged without its effect
	Order       Concern = "order"        // a late message overwrites newer state
	LostPublish Concern = "lost-publish" // a change is stored without its message, or the reverse
	Unread      Concern = "unread"       // code that was not read may lose or repeat a message
	Optional    Concern = "optional"     // a violation of another optional category
)

var concerns = []Concern{Duplicate, LostMessage, Order, LostPublish, Unread, Optional}

// defaultCategory holds the category in which a confirmed unknown site is reported.
var defaultCategory = map[string]string{
	rulename.MissingInbox:     category.NoDedupe,
	rulename.CheckThenAct:     category.CheckOutsideTx,
	rulename.EarlyAck:         category.OnFailure,
	rulename.AssignState:      category.Unguarded,
	rulename.PublishOutsideTx: category.DualWrite,
}

// isCoreRule reports whether the doubts of a rule can become questions.
func isCoreRule(rule string) bool { return defaultCategory[rule] != "" }

func concernOf(rule string) Concern {
	switch rule {
	case rulename.MissingInbox, rulename.CheckThenAct:
		return Duplicate
	case rulename.EarlyAck:
		return LostMessage
	case rulename.AssignState:
		return Order
	case rulename.PublishOutsideTx, rulename.PublishUnconfirmed:
		return LostPublish
	}
	return Optional
}
