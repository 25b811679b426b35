package delivery

import (
	"strings"
	"testing"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/redistest"
)

var parcelsOnStreams = parcelsBroker{
	name: "streams",
	test: func(variant string) func(*testing.T) {
		s := parcelsService("streams", variant, redistest.Streams, redistest.EntrySender)
		if strings.Contains(variant, "claims") {
			s.Timeout = 8 * time.Second // only a timeout shows these flaws
		}
		return testParcels(variant, s, func(body string) redistest.Entry {
			return redistest.Entry{Stream: "scans", Fields: map[string]string{"scan": body}}
		})
	},
	own: []parcelsVariant{
		{"never-claims", "^message_1$/^crash_at_COMMIT", `does not claim or reread the entry that a stopped consumer has left pending in the stream scans.*XAUTOCLAIM`},
		{"claims-once", "^message_1$/^crash_at_COMMIT", `does not claim or reread`},
		{"keeps-its-name", unlessLong("^message_1$/^crash_at_COMMIT"), ""},
		{"noack", "^message_1$/^crash_at_COMMIT", `parcels.scans[^:]*: got 0, want 1`},
	},
}
