package facts

import (
	"go/token"
	"go/types"
	"strings"
	"testing"
)

func TestEventNameIdentifies(t *testing.T) {
	// The first field is the candidate.
	for message, want := range map[string]bool{
		"OrderPlaced OrderID UserID":               true,
		"OrderItemCreatedEvent OrderItemID":        true,
		"OrderItemCreatedEvent OrderID":            false,
		"TrackProductViewPayload ProductID UserID": false,
		"ProductViewed ProductID":                  false,
		"ProductViewed ID UserID":                  false,
		"ProductViewed ID ProductID":               true,
		"ItemAdded ItemID":                         false,
		"PaymentFailed PaymentID":                  false,
		"PaymentEvent ID AccountID":                true,
		"PaymentEvent PaymentID Status":            false,
		"UserEvent ID":                             false,
		"UserRegistered UserID Email":              true,
		"UserRegistered UserID CourseID":           false,
		"Subscription ID UserID":                   false,
		"Charged ID Account":                       true,
		"payload ID":                               false,
	} {
		words := strings.Fields(message)
		var fields []*types.Var
		for _, name := range words[1:] {
			fields = append(fields, types.NewField(token.NoPos, nil, name, types.Typ[types.String], false))
		}
		e, subject := parseEventName(words[0]), subjectOf(fields[0])
		if got := subject == "" && e.ownsPlainID(words[0], fields) || e.occursOnceFor(subject, fields); got != want {
			t.Errorf("%s: identified = %t, want %t", message, got, want)
		}
	}
}
