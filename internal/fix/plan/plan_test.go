package plan

import (
	"fmt"
	"go/types"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/finding"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

func TestOutboxAdvice(t *testing.T) {
	for _, test := range []struct{ store, imports, first, example string }{
		{"pgx", "fmt", "The usual repair", "pgx.BeginFunc"},
		{"gorm", "fmt", "The usual repair", "-driver gorm"},
		{"ent", "fmt", "The usual repair", "There is no example"},
		{"pgx", "github.com/riverqueue/river", "uses River", "jobs.InsertTx"},
		{"sqlx", "github.com/ThreeDotsLabs/watermill/message", "uses Watermill", "forwarder.NewForwarder"},
		{"mongo-driver", "github.com/riverqueue/river", "The usual repair", "outbox.Drain"},
		{"go-redis", "fmt", "The usual repair", "deliverylint explain"},
	} {
		pkg := withRelays(func() []facts.Relay { return nil })
		pkg.Types.SetImports([]*types.Package{types.NewPackage(test.imports, "q")})
		f := &finding.Finding{Rule: rulename.PublishOutsideTx, Category: category.DualWrite, Store: test.store}
		if err := Add(pkg.Module, f); err != nil {
			t.Fatal(err)
		}
		if steps := f.Plan.Steps; !strings.Contains(steps[1].Text, test.first) || !strings.Contains(fmt.Sprint(steps), test.example) {
			t.Errorf("%+v: got %v", test, steps)
		}
	}
}

func TestCrashLeavesNoPlan(t *testing.T) {
	pkg := withRelays(func() []facts.Relay { panic("broken") })
	f := &finding.Finding{Rule: rulename.PublishOutsideTx, Category: category.DualWrite}
	if err := Add(pkg.Module, f); !strings.Contains(fmt.Sprint(err), "broken") || f.Plan != nil {
		t.Errorf("got %v and the plan %v", err, f.Plan)
	}
}

func TestOnlyStoredEffectSharesTransaction(t *testing.T) {
	for _, stored := range []bool{false, true} {
		f := &finding.Finding{Rule: rulename.CheckThenAct, Category: category.MarkBeforeEffect, Check: &finding.DuplicateCheck{StoredEffect: stored}}
		if err := Add(new(edit.Module), f); err != nil {
			t.Fatal(err)
		}
		if text := fmt.Sprint(f.Plan.Steps); strings.Contains(text, "The usual repair") != stored || strings.Contains(text, "No transaction can") == stored {
			t.Errorf("stored: %t: got %s", stored, text)
		}
	}
}

func TestStatusIsItsOwnClaim(t *testing.T) {
	for record, needsTable := range map[finding.RecordKind]bool{finding.Row: true, finding.Status: false, finding.Outcome: false} {
		check := &finding.DuplicateCheck{StoredEffect: true, Record: record}
		f := &finding.Finding{Rule: rulename.CheckThenAct, Category: category.MarkBeforeEffect, Check: check}
		if err := Add(new(edit.Module), f); err != nil {
			t.Fatal(err)
		}
		if text := fmt.Sprint(f.Plan.Steps); strings.Contains(text, "CREATE TABLE") != needsTable || strings.Contains(text, "AND status =") == needsTable {
			t.Errorf("record %d: got %s", record, text)
		}
	}
}

// withRelays returns an empty package whose module has the given relays.
func withRelays(relays func() []facts.Relay) *edit.Package {
	pkg := &edit.Package{Types: types.NewPackage("p", "p")}
	pkg.Module = &edit.Module{Packages: []*edit.Package{pkg}}
	facts.Of(pkg).Relays = relays
	return pkg
}
