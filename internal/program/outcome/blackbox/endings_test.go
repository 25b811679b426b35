package blackbox

import (
	"slices"
	"testing"

	"github.com/deliverylint/deliverylint/internal/check/enginetest"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
)

// TestEndings lets the call of save fail in each body, and asks whether the function still returns
// nil, and whether it gets to the call of ack.
func TestEndings(t *testing.T) {
	const decls = `
func save(id string) error { _, err := db.Exec("UPDATE t SET a = 1 WHERE id = $1", id); return err }
func ack(id string) { db.Exec("UPDATE t SET b = 1 WHERE id = $1", id) }
func each(ids []string) func(func(string) bool) {
	return func(yield func(string) bool) { for _, id := range ids { if !yield(id) { return } } }
}
var errBusy = errors.New("busy")
var classify func(error) bool
`
	const never, unknown, sometimes, always = outcome.Never, outcome.Unknown, outcome.Sometimes, outcome.Always
	for _, tc := range []struct {
		name, body     string
		succeeds, acks outcome.Answer
	}{
		{"returned", `if err := save(id); err != nil { return err }`, never, never},
		{"ignored", `save(id)`, always, always},
		{"hidden", `if save(id) != nil { return nil }`, always, never},
		{"wrapped", `if err := save(id); err != nil { return fmt.Errorf("saving: %w", err) }`, never, never},
		{"other sentinel", `if err := save(id); errors.Is(err, errBusy) { return err }`, always, always},
		{"enum", `state := 0; if save(id) != nil { state = 2 }; if state == 2 { return errBusy }`, never, never},
		{"field", `r := &struct{ err error }{}; r.err = save(id); if r.err != nil { return r.err }`, never, never},
		{"attempts", `if err := save(id); err != nil && n < 3 { return err }`, sometimes, sometimes},
		{"unrelated choice", `save(id); if n > 0 { return errBusy }`, always, always},
		{"unknown test", `if err := save(id); classify(err) { return err }`, unknown, unknown},
		{"deferred reset", `defer func() { err = nil }(); if err := save(id); err != nil { return err }`, always, never},
		{"panic", `if err := save(id); err != nil { panic(err) }`, never, never},
		{"recovered panic", `defer func() { recover() }(); if err := save(id); err != nil { panic(err) }`, always, never},
		{"endless retry", `for save(id) != nil {}`, never, never},
		{"retry gives up", `for range 3 { if save(id) == nil { break } }`, always, always},
		{"later item overwrites", `for _, id := range ids { err = save(id) }; if err != nil { return err }`, always, always},
		{"channel", `c := make(chan error); go func() { c <- save(id) }(); if err := <-c; err != nil { return err }`, never, never},
		{"group", `var g errgroup.Group; g.Go(func() error { return save(id) }); if err := g.Wait(); err != nil { return err }`, never, never},
		{"group ignored", `var g errgroup.Group; g.Go(func() error { return save(id) }); g.Wait()`, always, always},
		{"return from an iterator", `for id := range each(ids) { if err := save(id); err != nil { return err } }`, never, never},
		{"break from an iterator", `for id := range each(ids) { if save(id) != nil { break } }`, always, always},
	} {
		t.Run(tc.name, func(t *testing.T) {
			p := enginetest.Build(t, decls+"func f(id string, ids []string, n int) (err error) { "+tc.body+"; ack(id); return nil }")
			path := []ir.Call{p.Call("p.save", "Exec")}
			for path[0].Func != p.Func("p.f") {
				path = slices.Insert(path, 0, p.Calls.Edges().Callers[path[0].Func][0])
			}
			after := p.Outcomes.After(path, outcome.Fails)
			if got := after.Succeeds(); got != tc.succeeds {
				t.Errorf("f succeeds: %s, want %s", got, tc.succeeds)
			}
			if got := after.Runs([]ir.Call{p.Call("p.f", "ack")}); got != tc.acks {
				t.Errorf("ack runs: %s, want %s", got, tc.acks)
			}
		})
	}
}

// TestOnlyColumn asks whether a write that requires a false column may follow each query.
func TestOnlyColumn(t *testing.T) {
	for _, tc := range []struct {
		query  string
		given  outcome.Outcome
		writes bool
	}{
		{"SELECT EXISTS(SELECT 1 FROM t WHERE id = $1)", outcome.NoRow, true},
		{"SELECT EXISTS(SELECT 1 FROM t WHERE id = $1)", outcome.OneRow, false},
		{"SELECT done FROM t WHERE id = $1", outcome.OneRow, true},
		{"SELECT NOT EXISTS(SELECT 1 FROM t WHERE id = $1)", outcome.OneRow, true},
	} {
		p := enginetest.Build(t, `func f(id string) {
	var is bool
	if db.QueryRow("`+tc.query+`", id).Scan(&is) == nil && !is { db.Exec("DELETE FROM u") }
}`)
		runs := p.Outcomes.After([]ir.Call{p.Call("p.f", "QueryRow")}, tc.given).Runs([]ir.Call{p.Call("p.f", "Exec")})
		if writes := runs != outcome.Never; writes != tc.writes {
			t.Errorf("%s with outcome %d: writes = %t, want %t", tc.query, tc.given, writes, tc.writes)
		}
	}
}
