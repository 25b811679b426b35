package delivery

import (
	"testing"

	"github.com/deliverylint/deliverylint/deliverytest/redistest"
)

var parcelsOnAsynq = parcelsBroker{
	name: "asynq",
	test: func(variant string) func(*testing.T) {
		s := parcelsService("asynq", variant, redistest.Addr, redistest.TaskSender)
		task := func(body string) redistest.Task { return redistest.Task{Type: "scans", Body: body} }
		switch variant {
		case "retains", "retains-nothing", "retains-briefly", "fails-on-conflict":
			// These variants count on the task's ID to drop the copies of a notice, so no copy is accepted.
			return func(t *testing.T) { s.Messages(t, task(`{"id": "s1", "parcel": "p1", "number": 1, "place": "depot"}`)) }
		}
		return testParcels(variant, s, task)
	},
	own: []parcelsVariant{
		{"retains", unlessLong("^message_1$/(duplicate$|late_answer_at_publish)"), ""},
		{"retains-nothing", "^message_1$/^duplicate$", `copies of notices`},
		{"retains-briefly", "^message_1$/delayed_duplicate", `copies of notices`},
		{"fails-on-conflict", "^message_1$/^duplicate$", `gets ErrTaskIDConflict.*archives the task`},
	},
}
