package blackbox

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/internal/check/enginetest"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/query/guard"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// A consumer is a program with one call chain from a receive loop to a write.
type consumer struct {
	*enginetest.Program
	finder *guard.Finder
	chain  *paths.Chain
	write  *ir.Effect
}

// newConsumer analyzes a consumer that runs prelude and then the SQL statement.
func newConsumer(t *testing.T, prelude, statement, decls string) consumer {
	t.Helper()
	return newConsumerWith(t, "", prelude, statement, decls)
}

// newConsumerWith is like newConsumer, with the given contents of a settings file.
func newConsumerWith(t *testing.T, settings, prelude, statement, decls string) consumer {
	t.Helper()
	p := enginetest.BuildWith(t, strings.TrimSpace(settings), fmt.Sprintf(`
func Run() {
	msgs, _ := ch.Consume("q", "", false, false, false, false, nil)
	for m := range msgs {
		if apply(m.MessageId, string(m.Body)) == nil { m.Ack(false) } else { m.Nack(false, true) }
	}
}
func apply(id, value string) error {
	%s
	return write(db, id, value)
}
func write(db interface{ Exec(string, ...any) (sql.Result, error) }, id, value string) error { _, err := db.Exec(%q, id, value); return err }
%s`, prelude, statement, decls))
	finder, call := guard.NewFinder(p.Program), p.Call("p.write", "Exec")
	chains := finder.To(call.Func, call.Node)
	if len(chains) != 1 {
		t.Fatalf("got %d chains to the write, want 1", len(chains))
	}
	return consumer{p, finder, &chains[0], &call.Node.Effects[0]}
}

// skipIf returns code that reads a column into v and returns if cond holds.
func skipIf(column, cond string) string {
	return `var v string; db.QueryRow("SELECT ` + column + ` FROM orders WHERE id = $1", id).Scan(&v); if ` + cond + ` { return nil }`
}

const (
	credit = `UPDATE orders SET total = total + $2, status = 'paid' WHERE id = $1`
	claim  = `res, _ := db.Exec("INSERT INTO receipts (id) VALUES ($1) ON CONFLICT (id) DO NOTHING", id)
		if n, _ := res.RowsAffected(); n == 0 { return nil }`
	lookup = `var v string; if db.QueryRow("SELECT id FROM orders WHERE id = $1", id).Scan(&v) == nil { return nil }`
)

func TestDuplicateGuard(t *testing.T) {
	for _, test := range []struct {
		name, prelude string
		found, safe   bool
	}{
		{"none", ``, false, false},
		{"input validation", `if value == "" { return nil }`, false, false},
		{"claim", claim, true, true},
		{"column that the handler sets", skipIf("status", `v == "paid"`), true, true},
		{"column that the handler never sets", skipIf("region", `v == "eu"`), false, false},
		{"row created if missing", `db.Exec("INSERT INTO carts (id, note) VALUES ($1, $2) ON CONFLICT DO NOTHING", id, value)`, false, false},
		{"name only", `if dedupe(id) { return nil }`, true, false},
	} {
		t.Run(test.name, func(t *testing.T) {
			c := newConsumer(t, test.prelude, credit, `var dedupe func(string) bool`)
			if got := c.finder.DuplicateGuard(c.chain); got.IsValid() != test.found || got.IsSafe() != test.safe {
				t.Errorf("got %v, want found=%t safe=%t", got, test.found, test.safe)
			}
		})
	}
}

func TestOrderingGuard(t *testing.T) {
	const ship = `UPDATE orders SET status = 'shipped', note = $2 WHERE id = $1`
	for _, test := range []struct {
		name, prelude, statement string
		want                     bool
	}{
		{"none", ``, ship, false},
		{"condition on the previous state", ``, ship + ` AND status = 'paid'`, true},
		{"condition on the new state", ``, ship + ` AND status <> 'shipped'`, false},
		{"condition on the message version", ``, `UPDATE orders SET status = $2, version = $2 WHERE id = $1 AND version < $2`, true},
		{"version that is not stored", ``, ship + ` AND version < $2`, false},
		{"soft delete filter", ``, ship + ` AND deleted_at IS NULL`, false},
		{"branch on the previous state", skipIf("status", `v != "paid"`), ship, true},
		{"branch on the new state", skipIf("status", `v == "shipped"`), ship, false},
	} {
		t.Run(test.name, func(t *testing.T) {
			c := newConsumer(t, test.prelude, test.statement, "")
			overwrite, _ := store.StateOverwrite(c.write, c.chain)
			if got := c.finder.OrderingGuard(c.chain, overwrite, ir.TableNamed("orders")); got.IsValid() != test.want {
				t.Errorf("got %v, want found=%t", got, test.want)
			}
		})
	}
}

func TestChecks(t *testing.T) {
	for prelude, want := range map[string][]string{
		claim:  {"lookups=0 claims=1 keyed=true"},
		lookup: {"lookups=1 claims=0 keyed=true"},
		`if err := db.QueryRow("SELECT id FROM orders WHERE id = $1", id).Scan(&value); err != nil { return err }`: nil,
	} {
		c := newConsumer(t, prelude, credit, "")
		var got []string
		for _, check := range guard.NewChecks(c.Result.Program).In(c.Func("p.apply")) {
			got = append(got, fmt.Sprintf("lookups=%d claims=%d keyed=%t", len(check.Lookups), len(check.Claims), check.Keyed))
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", prelude, got, want)
		}
	}
}

func TestUnlockedLookup(t *testing.T) {
	const lock = `tx, _ := db.Begin(); tx.QueryRow("SELECT id FROM users WHERE id = $1 FOR UPDATE", id);`
	for prelude, want := range map[string]bool{"": false, lookup: true, lock + lookup: false, strings.Replace(lock, "tx.", "tx.Commit(); db.", 1) + lookup: true} {
		c := newConsumer(t, prelude, `INSERT INTO orders (id, note) VALUES ($1, $2)`, "")
		if _, _, got := c.finder.UnlockedLookup(c.chain, c.write); got != want {
			t.Errorf("%s: got %t, want %t", prelude, got, want)
		}
	}
}

// nest declares the functions step1 to step<depth>. Each calls the next, and the
// last runs body.
func nest(depth int, body string) (decls string) {
	for i := 1; i < depth; i++ {
		decls += fmt.Sprintf("func step%d(id string) error { return step%d(id) }\n", i, i+1)
	}
	return decls + fmt.Sprintf("func step%d(id string) error { %s; return nil }", depth, body)
}

func TestDeepClaim(t *testing.T) {
	fails := strings.Replace(claim, "return nil", "return sql.ErrNoRows", 1)
	c := newConsumer(t, `if err := step1(id); err != nil { return err }`, credit, nest(30, `step1(id);`+fails))
	if !c.finder.DuplicateGuard(c.chain).IsValid() {
		t.Error("a claim below recursive helpers was not found")
	}
}

func TestDeepFootprint(t *testing.T) {
	c := newConsumer(t, `step1(id);`+skipIf("region", `v == "eu"`), credit, nest(30, `db.Exec("DELETE FROM carts")`))
	if got := c.finder.DuplicateGuard(c.chain); got.IsValid() {
		t.Errorf("a test of a column that no helper changes is a guard: %v", got)
	}
}
