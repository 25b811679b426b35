//go:build go1.25

package engine

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// Each test of this package checks that a passing test shows no failure early; see [testCase.check].

func lacksInbox(a *app, e event) error { return addCents(a.db, e) }

func TestFailureIsShownEarly(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := newFakeMachine()
		// The outage takes a minute on the fake clock.
		spec := testCase{service: consumer(settleAfter(5*time.Second, lacksInbox))}.spec(m)
		var summaries []string
		var shownAt time.Time
		spec.OnFailure = func(summary string) {
			summaries = append(summaries, summary)
			shownAt = time.Now()
		}
		test := newTest(spec, m, newPool())
		_, _, err := test.Explore()
		lead := time.Since(shownAt)
		if err := errors.Join(err, test.Close()); err != nil {
			t.Fatal(err)
		}
		if len(summaries) != 1 || !strings.Contains(summaries[0], "got 200, want 100") || lead < 30*time.Second {
			t.Errorf("the test shows %q, %v before its last scenario ends", summaries, lead)
		}
	})
}

func TestGeneratedValueIsNotShownAsFailure(t *testing.T) {
	// The two fault-free runs store the same hash of the time, and the scenarios store others.
	storesCoarseTime := func(a *app, e event) error {
		return deduplicate(a, e, func(tx db) error {
			stamp := sha256.Sum256(fmt.Append(nil, time.Now().Unix()/5))
			_, err := tx.insert("receipts", row{ID: e.ID, Status: fmt.Sprintf("%x", stamp)})
			return err
		})
	}
	runCases(t, []testCase{{name: "a coarse clock", service: consumer(settleAfter(5*time.Second, storesCoarseTime))}})
}

func TestFailureIsWithdrawn(t *testing.T) {
	// The duplicate fails before the first fault-free run shows that the program works late.
	worksLate := func(a *app, m received) {
		settleAfter(5*time.Second, lacksInbox)(a, m)
		a.spawn(func() {
			if a.sleep(15 * time.Second) {
				setStatus(a, m.event)
			}
		})
	}
	synctest.Test(t, func(t *testing.T) {
		if v := (testCase{service: consumer(worksLate)}).run(); v.withdrawn != 1 || len(v.previews) != 1 {
			t.Errorf("the test withdraws %d failures, and then shows %q:\n%s", v.withdrawn, v.previews, v)
		}
	})
}
