package recovery_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/internal/check/enginetest"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/query/recovery"
)

// These tests cover the cases in which code outside the analyzed program may prune or read a table.

const fillsOutbox = `func Add(id string) { db.Exec("INSERT INTO outbox (id, body) VALUES ($1, $1)", id) }`

func pruningCases(p *enginetest.Program) (names []string) {
	for _, box := range p.Recovery.Mailboxes() {
		names = append(names, p.Recovery.Pruning(box).Case)
	}
	return names
}

func TestPartialProgram(t *testing.T) {
	enginetest.NearMiss(t, "recovery.partialProgram", "<<package~module>>", func(t *testing.T, scope string) []string {
		p := enginetest.Build(t, fillsOutbox)
		p.IR.Whole = scope == "module"
		return pruningCases(p)
	})
}

func TestPrunedInOtherFile(t *testing.T) {
	enginetest.NearMiss(t, "recovery.prunedInOtherFile", "DELETE FROM <<outbox~carts>> WHERE sent;", func(t *testing.T, script string) []string {
		return pruningCases(buildWithScript(t, script))
	})
}

func TestReadInOtherFile(t *testing.T) {
	enginetest.NearMiss(t, "recovery.readInOtherFile", "SELECT body FROM <<outbox~carts>>;", func(t *testing.T, script string) (names []string) {
		p := buildWithScript(t, script)
		for _, box := range p.Recovery.Mailboxes() {
			names = append(names, recovery.ReadInOtherFile(p.Recovery, box).Case)
		}
		return names
	})
}

func TestExpiringDocuments(t *testing.T) {
	enginetest.NearMiss(t, "recovery.expiringDocuments", "<<document~row>>", func(t *testing.T, record string) []string {
		p := enginetest.Build(t, fillsOutbox)
		// enginetest declares no document store, so the insert is marked by hand.
		p.Recovery.Mailboxes()[0].Inserts[0].Effect.Entity = &ir.Entity{Document: record == "document"}
		return pruningCases(p)
	})
}

// buildWithScript analyzes fillsOutbox in a module that also holds the SQL script.
func buildWithScript(t *testing.T, script string) *enginetest.Program {
	dir := t.TempDir()
	for name, text := range map[string]string{"go.mod": "module p", "nightly.sql": script} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	// The directive places the program in the module.
	return enginetest.Build(t, strings.Join([]string{"", "//line " + filepath.Join(dir, "p.go") + ":1", fillsOutbox}, "\n"))
}
