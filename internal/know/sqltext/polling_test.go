package sqltext

import (
	"testing"
	"time"
)

func TestAge(t *testing.T) {
	for bound, want := range map[string]time.Duration{
		`now() - interval '2 days'`:              48 * time.Hour,
		`DATE_SUB(NOW(), INTERVAL 3 HOUR)`:       3 * time.Hour,
		`datetime('now', '-5 minutes')`:          5 * time.Minute,
		`now() - interval '1 day' * $1`:          0,
		`now() - interval '1 day 12 hours'`:      0,
		`now() - interval '7' day`:               7 * 24 * time.Hour,
		`$1 /* was now() - interval '2 days' */`: 0,
		`now() + interval '2 days'`:              0,
		`$1`:                                     0,
	} {
		if got := Age("DELETE FROM inbox WHERE at < " + bound); got != want {
			t.Errorf("%s: got %v, want %v", bound, got, want)
		}
	}
}

func TestIsLockable(t *testing.T) {
	for text, want := range map[string]bool{
		`SELECT id FROM outbox ORDER BY id LIMIT 1`: true,
		`SELECT id FROM outbox FOR UPDATE`:          false,
		`SELECT DISTINCT topic FROM outbox`:         false,
		`SELECT id FROM outbox, orders`:             false,
		`SELECT id FROM outbox -- oldest first`:     false,
		`DELETE FROM outbox RETURNING id`:           false,
	} {
		if got := IsLockable(text); got != want {
			t.Errorf("%s: got %v, want %v", text, got, want)
		}
	}
}
