package redistest

import (
	"regexp"
	"testing"
)

var byShape = &naming{isWord: regexp.MustCompile(`^[a-z_]{2,}$`).MatchString}

func TestFamily(t *testing.T) {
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
		if got := byShape.family(k); got != want {
			t.Errorf("%q in database %d has the family %q, want %q", k.name, k.db, got, want)
		}
	}
}
