package report

import (
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint"
)

// TestUnknownSaysWhatItNames checks that no bare name of a broker or table is given as a reason.
func TestUnknownSaysWhatItNames(t *testing.T) {
	for _, test := range []struct {
		code         deliverylint.ReasonCode
		detail, want string
	}{
		{"no-handler", "amqp", "its amqp messages were not traced to a function"},
		{"schema-unresolved", "scans", "the table is scans"},
		{"ack-mode-unresolved", "Track", "the function is Track"},
		{"read-modify-write", "n, which appears to be a sequence", "n, which appears to be a sequence"},
		{"callee-unresolved", "bus.Send", "bus.Send"},
	} {
		site := deliverylint.Site{Rule: "r", Verdict: deliverylint.VerdictUnknown, Reasons: []deliverylint.Reason{{Code: test.code, Detail: test.detail}}}
		got := textWriter{Options{Unknown: true}}.render(&deliverylint.Report{Sites: []deliverylint.Site{site}})
		if !strings.Contains(got, "(r): "+test.want+"\n") {
			t.Errorf("%s: got %q, want %q", test.code, got, test.want)
		}
	}
}
