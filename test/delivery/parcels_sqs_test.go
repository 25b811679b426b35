package delivery

import (
	"slices"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/deliverytest"
	"github.com/deliverylint/deliverylint/deliverytest/sqstest"
	"github.com/deliverylint/deliverylint/test/servers"
)

var parcelsOnSQS = parcelsBroker{
	name: "sqs",
	test: testParcelsOnSQS,
	start: func(t *testing.T) string {
		address := servers.Moto(t)
		if address == "" {
			t.Skip("no moto")
		}
		return "DELIVERYTEST_SQS=http://" + address
	},
	own: append([]parcelsVariant{
		{"batch", unlessLong("^message_1$/^failure_at_publish"), ""},
		{"batch-careless", "^message_1$/^failure_at_publish", `notices never gets`},
		{"sns", unlessLong("^message_1$/^(failure_at_publish|duplicate$)"), ""},
		{"sns-careless", "^message_1$/^failure_at_publish", `notices never gets`},

		{"fifo", unlessLong("(one_process|^message_1$)/(partitions|^duplicate$|duplicate_race_at_publish)"), ""},
		{"fifo-batches", "^backlog$/^failure", ""},
		{"fifo-continues", "^backlog$/^failure", `message 2 takes effect first: parcels.place`},
		{"fifo-randomgroup", "one_process", `can go to different partitions of notices.fifo: they have different keys`},
		{"fifo-randomid", "^message_1$/^duplicate$", `notices.fifo`},
		{"fifo-parcelid", "recorded", `another body has the same deduplication ID`},

		{"fifo-strict-redrive-waits", unlessLong("(^backlog$|^message_1$)/(unreadable|outage_at_INSERT)"), ""},

		{"resends", "^message_1$/^failure_at_COMMIT", `If it is a retry, add to Ignore instead: "publish:scans"`},
		{"resends-ignored", "^message_1$/^((failure|outage)_at_(COMMIT|INSERT)|error_path)", ""},
		{"resends-ignored-careless", "^message_1$/^error_path", `publish scans fails too.*parcels.scans[^:]*: got 0, want 1`},
		{"resends-ignored-garbled", "^message_1$/^failure_at_COMMIT", `parcels.scans[^:]*: got 0, want 1`},

		{"rereads-waits-stopped", unlessLong("^message_1$/^duplicate$"), ""},
		{"rereads-waits", "recorded", `StopAt: \[\]string{"publish:notices"}`},

		{"localstack", "^message_1$/^crash_at_ack", ""},
		{"undeclared", "recorded", `sqstest.Queue\(p, "scans"\)`},
	}, slowVariantsOnSQS()...),
}

// slowVariantsOnSQS returns the flaws that only a timeout of a minute shows, if all cases are to run.
func slowVariantsOnSQS() []parcelsVariant {
	if !isLong {
		return nil
	}
	// Without a redrive policy, an unreadable message blocks its group.
	return []parcelsVariant{{"fifo-strict-waits", "backlog/unreadable", `malformed message waits before message 1`}}
}

// testParcelsOnSQS returns the test of a variant, whose words also say which infrastructure the test declares.
func testParcelsOnSQS(variant string) func(*testing.T) {
	is := func(word string) bool { return slices.Contains(strings.Split(variant, "-"), word) }
	scan, suffix := sqstest.Message{Queue: "scans"}, ""
	switch {
	case is("fifo"):
		scan, suffix = sqstest.Message{Queue: "scans.fifo", Group: "p1"}, ".fifo"
	case is("sns"):
		scan = sqstest.Message{Topic: "scans"}
	}
	declare := func(p *deliverytest.Process) string {
		switch {
		case is("localstack"), is("undeclared"):
		case is("sns"):
			sqstest.Topic(p, "scans", sqstest.Subscription{Queue: sqstest.Queue(p, "scans")})
			sqstest.Topic(p, "notices")
		case is("redrive"):
			sqstest.Queue(p, "scans"+suffix, sqstest.Redrive{Queue: sqstest.Queue(p, "dead"+suffix), MaxReceiveCount: 2})
			sqstest.Queue(p, "notices"+suffix)
		default:
			sqstest.Queue(p, "scans"+suffix)
			sqstest.Queue(p, "notices"+suffix)
		}
		return sqstest.URL(p)
	}
	s := parcelsService("sqs", variant, declare, sqstest.Sender)
	if is("stopped") {
		s.StopAt = []string{"publish:notices"}
	}
	if is("ignored") {
		s.Ignore = []string{"publish:scans"}
	}
	message := func(body string) sqstest.Message {
		m := scan
		m.Body = body
		return m
	}
	if !is("fifo") {
		return testParcels(variant, s, message)
	}
	// A FIFO queue must drop each copy of a notice, so none is accepted.
	return func(t *testing.T) {
		s.Messages(t, message(`{"id": "s1", "parcel": "p1", "number": 1, "place": "depot"}`),
			message(`{"id": "s2", "parcel": "p1", "number": 2, "place": "van"}`))
	}
}
