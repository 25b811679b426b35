package redistest

import (
	"regexp"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/deliverytest/internal/fuzztest"
)

var byShape = &naming{isWord: regexp.MustCompile(`^[a-z_]{2,}$`).MatchString}

func TestKeyPattern(t *testing.T) {
	for k, want := range map[key]string{
		{0, "orders"}:                      "orders",
		{0, "lock:order:17"}:               "lock:order:*",
		{2, "lock:order:17"}:               "lock:order:*@2",
		{0, "cart:{17}:items"}:             "cart:{*}:items",
		{0, "rate/10.0.0.1/min"}:           "rate/*/min",
		{0, "slot:2027-01-05T13:10:34"}:    "slot:*",
		{0, "order_lock_17"}:               "order_lock_*",
		{0, "seen-6f1c-abcd"}:              "seen-*",
		{0, "session:abc-Xy9"}:             "session:*",
		{0, "odd:[a], b?\n:\xff\xfe:last"}: "odd:*:last",
		{0, ""}:                            "*",
	} {
		if got := byShape.keyPattern(k); got != want {
			t.Errorf("%q in database %d has the key pattern %q, want %q", k.name, k.db, got, want)
		}
	}
}

// FuzzKeyPattern checks that a key pattern contains no ID, and is its own key pattern.
func FuzzKeyPattern(f *testing.F) {
	seeds := []string{"lock:order:17", "cart:{17}:items", "rate/10.0.0.1/min", "order_lock_17", "seen-6f1c-abcd", "a=b#c@d|e"}
	fuzztest.Run(f, seeds, func(t *testing.T, name string) {
		pattern := byShape.keyPattern(key{name: name})
		if pattern == "" || strings.ContainsAny(pattern, "0123456789") {
			t.Errorf("the key pattern is %q", pattern)
		}
		if again := byShape.keyPattern(key{name: pattern}); again != pattern {
			t.Errorf("the key pattern %q has the key pattern %q", pattern, again)
		}
	})
}
