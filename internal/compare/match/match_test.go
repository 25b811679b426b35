package match

import (
	"testing"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

// TestTwinsShareTheirHarm checks that an old finding stands for one of another rule only if that does no new harm.
func TestTwinsShareTheirHarm(t *testing.T) {
	finding := func(rule, kind string) verdict.Result {
		s := siteIn(rule, 1, "jobs")
		s.Category = kind
		return s
	}
	var (
		resent    = finding(rulename.OutboxRelay, category.NotLocked)
		marked    = finding(rulename.OutboxRelay, category.MarkBeforeConfirm)
		acked     = finding(rulename.EarlyAck, category.OnFailure)
		repeated  = finding(rulename.MissingInbox, category.NoDedupe)
		raced     = finding(rulename.CheckThenAct, category.CheckOutsideTx)
		forgotten = finding(rulename.CheckThenAct, category.MarkBeforeEffect)
	)
	for _, test := range []struct {
		old, added verdict.Result
		isOld      bool
	}{
		{marked, acked, true}, {resent, acked, false}, {acked, resent, false},
		{repeated, raced, true}, {repeated, forgotten, false}, {forgotten, repeated, true},
	} {
		// The old finding may be gone, or remain.
		for _, now := range [][]verdict.Result{{test.added}, {test.added, test.old}} {
			if got := Pair([]verdict.Result{test.old}, now, Inventories{}).Origin(0) >= 0; got != test.isOld {
				t.Errorf("%s after %s, of %d findings: old is %v, want %v", test.added.Category, test.old.Category, len(now), got, test.isOld)
			}
		}
	}
}
