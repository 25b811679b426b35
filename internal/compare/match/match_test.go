package match

import (
	"go/token"
	"testing"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

// TestTwinsShareTheirHarm checks that an old finding stands for one of another rule only if that does no new harm.
func TestTwinsShareTheirHarm(t *testing.T) {
	finding := func(rule, kind string) verdict.Result {
		s := siteIn(rule, "jobs")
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

func TestWasCut(t *testing.T) {
	now := siteIn(rulename.MissingInbox, "accounts")
	work := Inventory{"p.Handle": now.Footprint.Work}
	for code, want := range map[verdict.Code]bool{verdict.LimitReached: true, verdict.PossibleGuard: false} {
		old := now
		old.Verdict, old.Reasons = verdict.Unknown, []verdict.Reason{{Code: code}}
		if got := Pair([]verdict.Result{old}, []verdict.Result{now}, Inventories{work, work}).WasCut(0); got != want {
			t.Errorf("WasCut after %s = %t, want %t", code, got, want)
		}
	}
}

// siteIn returns a finding in p.Handle that is about a write to the table.
func siteIn(rule, table string) verdict.Result {
	work := []verdict.Operation{{Verb: "write", Object: table}}
	return verdict.Result{
		Rule: rule, Package: "p", Function: "Handle", Callee: "save", Site: token.Position{Line: 1}, Kind: verdict.Write, Verdict: verdict.Unsafe,
		Footprint: verdict.Footprint{Entries: []string{"p.Handle"}, Operations: work, Work: work},
	}
}
