package review

import (
	"github.com/deliverylint/deliverylint/internal/know/category"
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

// The rules that review treats specially.
const (
	missingInbox       = "missinginbox"
	checkThenAct       = "checkthenact"
	earlyAck           = "earlyack"
	assignState        = "assignstate"
	publishOutsideTx   = "publishoutsidetx"
	publishUnconfirmed = "publishunconfirmed"
)

// defaultCategory holds the category in which a confirmed unknown site is reported.
var defaultCategory = map[string]string{
	missingInbox:     category.NoDedupe,
	checkThenAct:     category.CheckOutsideTx,
	earlyAck:         category.OnFailure,
	assignState:      category.Unguarded,
	publishOutsideTx: category.DualWrite,
}

// isCoreRule reports whether the doubts of a rule can become questions.
func isCoreRule(rule string) bool { return defaultCategory[rule] != "" }

func concernOf(rule string) Concern {
	switch rule {
	case missingInbox, checkThenAct:
		return Duplicate
	case earlyAck:
		return LostMessage
	case assignState:
		return Order
	case publishOutsideTx, publishUnconfirmed:
		return LostPublish
	}
	return Optional
}
