package publishoutsidetx

import (
	"fmt"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/internal/check/enginetest"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/query/paths"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// TestMessages looks at every sentence that the rule can say.
func TestMessages(t *testing.T) {
	for _, category := range []string{afterCommit, dualWrite, insideTx, beforeWrite, outsideTx} {
		for depth := 1; depth <= 6; depth++ {
			for _, byName := range []bool{false, true} {
				for _, file := range []string{"a.go", "b.go"} {
					e := &ir.Effect{ByName: byName}
					s := &paths.Candidate{
						Category: category, AtFirst: category == beforeWrite,
						First: witness(e, depth, "a.go"), Second: witness(e, depth, file),
					}
					if err := finding.Check(message(s, circumstances{})); err != nil {
						t.Errorf("%s, %d deep: %v", category, depth, err)
					}
					for _, step := range steps(s, eventStep(s, "orders.placed"), changeStep(category, "orders")) {
						if err := finding.Check(step.Message); err != nil {
							t.Errorf("%s, %d deep, a step: %v", category, depth, err)
						}
					}
				}
			}
		}
	}
}

// witness is a call through helpers of different names.
func witness(e *ir.Effect, depth int, file string) paths.Witness {
	w := paths.Witness{Effect: e}
	for i := range depth {
		f := &ir.Func{Symbol: fmt.Sprintf("p.(*T).Helper%d", i), Name: fmt.Sprintf("(*T).Helper%d", i)}
		n := &ir.Node{Text: fmt.Sprintf("t.Helper%d", i+1), Pos: ir.Position{File: file, Line: 100 + i}}
		w.Path = append(w.Path, ir.Call{Func: f, Node: n})
	}
	return w
}

func TestCallerWithTransaction(t *testing.T) {
	const decls = factDeclarations + `
func rename(tx *sql.Tx, id string) error { tx.Exec("UPDATE orders SET name = '' WHERE id = $1", id); return send(id) }
func step(tx *sql.Tx, id string) error { return rename(tx, id) }
func atomic(f func(*sql.Tx) error) error { tx, _ := db.Begin(); if err := f(tx); err != nil { tx.Rollback(); return err }; return tx.Commit() }
`
	const far = `func Far(id string) { tx, _ := db.Begin(); step(tx, id); tx.Commit() };`
	for want, src := range map[string]string{
		"tx.Exec":            ``,
		"its caller Far":     far,
		"its caller Near":    far + `func Near(id string) { tx, _ := db.Begin(); rename(tx, id); tx.Commit() }`,
		"its caller Wrapped": `func Wrapped(id string) { atomic(func(tx *sql.Tx) error { return step(tx, id) }) }`,
	} {
		found := Check(enginetest.Build(t, decls+src).Result, nil)
		if len(found) != 1 {
			t.Fatalf("%s: got %d findings", want, len(found))
		}
		if f := found[0]; !strings.Contains(f.Message, "transaction of "+want+" (") || (len(f.Lead) > 0) != (src != "") {
			t.Errorf("%s: got %q after the steps %v", want, f.Message, f.Lead)
		}
	}
}

// TestInferredEffects checks the evidence, which is "" if there is no finding.
func TestInferredEffects(t *testing.T) {
	const decls = factDeclarations + `
var ids, deadlines = make(chan string), make(chan time.Time)
func Forward() { for { select { case id := <-ids: send(id); case at := <-deadlines: println(at) } } }
type Plugin interface{ Enrich(id string) error }
type OrderRepository interface{ Save(id string) error }
`
	for body, want := range map[string]finding.Evidence{
		`note(id); send(id)`:          finding.Proven,
		`note(id); ids <- id`:         finding.Possible,
		`note(id); deadlines <- at`:   "",
		`orders.Save(id); send(id)`:   finding.ByName,
		`plugin.Enrich(id); send(id)`: "",
	} {
		var got finding.Evidence
		src := decls + "func Do(id string, at time.Time, plugin Plugin, orders OrderRepository) { " + body + " }"
		for _, f := range Check(enginetest.BuildOwn(t, src).Result, nil) {
			got = f.Evidence
		}
		if got != want {
			t.Errorf("%s: got %q, want %q", body, got, want)
		}
	}
}

func TestCommitBelowTransaction(t *testing.T) {
	const decls = factDeclarations + `
func rename(id string) error { tx, _ := db.Begin(); tx.Exec("UPDATE orders SET name = '' WHERE id = $1", id); return tx.Commit() }
func step(id string) { rename(id); send(id) }
`
	for want, src := range map[string]string{
		"has committed":  `func Do(id string) { step(id) }`,
		"rollback in Do": `func Do(id string) { tx, _ := db.Begin(); step(id); tx.Commit() }`,
	} {
		if found := Check(enginetest.Build(t, decls+src).Result, nil); len(found) != 1 || !strings.Contains(found[0].Message, want) {
			t.Errorf("want one finding with %q, got %v", want, found)
		}
	}
}
