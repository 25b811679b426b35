package delivery

import (
	"testing"

	"github.com/deliverylint/deliverylint/deliverytest/redistest"
)

var parcelsOnStreams = parcelsBroker{
	name: "streams",
	test: func(variant string) func(*testing.T) {
		return testParcels(variant, parcelsService("streams", variant, redistest.Streams, redistest.EntrySender), func(body string) redistest.Entry {
			return redistest.Entry{Stream: "scans", Fields: map[string]string{"scan": body}}
		})
	},
	own: []parcelsVariant{
		{"never-claims", "^message_1$/^crash_at_COMMIT", `does not claim or reread the entry that a stopped consumer has left pending in the stream scans`},
		{"keeps-its-name", unlessLong("^message_1$/^crash_at_COMMIT"), ""},
		{"noack", "^message_1$/^crash_at_COMMIT", `parcels.scans[^:]*: got 0, want 1`},
	},
}
