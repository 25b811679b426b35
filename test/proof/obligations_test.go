package proof_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/test/servers"
)

// An outboxBreak is an edit of testdata/obligations, and what the program then prints.
type outboxBreak struct{ from, to, prints string }

// outboxBreaks holds the categories that lose an event without a crash. They have no fix.
var outboxBreaks = map[string]outboxBreak{
	"publishoutsidetx/outbox-uncommitted":   {"return tx.Commit()", "return nil", "1 accepted, 0 stored"},
	"publishoutsidetx/outbox-error-ignored": {`return fmt.Errorf("storing the event: %w", err)`, "log.Print(err)", "2 accepted, 1 stored"},
}

// TestProofObligations checks that each break is reported and loses an event, unlike the intact program.
func TestProofObligations(t *testing.T) {
	t.Parallel()
	postgres := servers.Postgres(t)
	if postgres == "" {
		t.Skip("no PostgreSQL")
	}
	tool, dir := tool(t), copyAsModule(t, "testdata/obligations")
	main := filepath.Join(dir, "main.go")
	intact, err := os.ReadFile(main)
	if err := errors.Join(err, os.WriteFile(filepath.Join(dir, ".deliverylint.yml"), []byte("outbox: {tables: [outbox]}\n"), 0o666)); err != nil {
		t.Fatal(err)
	}
	succeed(t, dir, tool, "./...")
	if got := output(t, dir, "go", "run", ".", postgres); got != "1 accepted, 1 stored" {
		t.Errorf("the intact program prints %q", got)
	}
	for category, b := range outboxBreaks {
		t.Run(category, func(t *testing.T) {
			if err := os.WriteFile(main, []byte(strings.Replace(string(intact), b.from, b.to, 1)), 0o666); err != nil {
				t.Fatal(err)
			}
			if reported := output(t, dir, tool, "./..."); !strings.Contains(reported, category) {
				t.Errorf("not among the findings:\n%s", reported)
			}
			if got := output(t, dir, "go", "run", ".", postgres); got != b.prints {
				t.Errorf("got %q, want %q", got, b.prints)
			}
		})
	}
}
