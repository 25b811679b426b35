package outcome_test

import (
	"bytes"
	"encoding/gob"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/internal/check/enginetest"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
)

const handler = `
	type busy struct{ error }
	func (b busy) Retries() bool { return true }
	func wrap(err error) error { if err == nil { return nil }; return busy{err} }
	func isTemporary(err error) bool { b, ok := err.(interface{ Retries() bool }); return ok && b.Retries() }
	func audit() { db.Exec("INSERT INTO log VALUES (1)") }
	func other() int { return 1 }
	func save(tx *sql.Tx) error { _, err := tx.Exec("UPDATE orders SET paid = true"); return wrap(err) }
	func f(d amqp.Delivery, tx *sql.Tx) error {
		err := save(tx)
		audit()
		if isTemporary(err) { d.Nack(false, true); return err }
		tx.Commit()
		return d.Ack(false)
	}`

// answers holds what follows if the update of handler fails.
type answers struct {
	acks, succeeds, commits outcome.Answer
	rejects, isVisible      bool
}

func ask(p *enginetest.Program) (a answers) {
	path := []ir.Call{p.Call("p.f", "save"), p.Call("p.save", "Exec")}
	after := p.Outcomes.After(path, outcome.Fails)
	a.acks, a.succeeds, a.isVisible = after.Runs([]ir.Call{p.Call("p.f", "Ack")}), after.Succeeds(), after.IsVisible()
	a.rejects = after.Reacts(func(c ir.Call) bool { return c == p.Call("p.f", "Nack") })
	a.commits, _ = p.Outcomes.Commits(path, outcome.Fails, false)
	return a
}

// stored returns the transcript of p as the cache does.
func stored(t *testing.T, p *enginetest.Program) (read *outcome.Transcript) {
	var data bytes.Buffer
	if err := gob.NewEncoder(&data).Encode(p.Outcomes.Transcript()); err != nil {
		t.Fatal(err)
	}
	if err := gob.NewDecoder(&data).Decode(&read); err != nil {
		t.Fatal(err)
	}
	return read
}

func TestTranscript(t *testing.T) {
	old := enginetest.Build(t, handler)
	old.Outcomes.Transcribe(nil)
	before := ask(old)
	if before.acks != outcome.Never || !before.rejects {
		t.Fatalf("got %+v, want a rejection instead of the ack", before)
	}
	for _, test := range []struct {
		name, from, to    string
		isReused, differs bool
	}{
		{"moved lines", "type busy", "\n\ntype busy", true, false},
		{"unrelated function", "return 1", "return 2", true, false},
		{"callee that is not entered", "VALUES (1)", "VALUES (2)", true, false},
		{"function of the path", "return wrap(err)", "wrap(err); return nil", false, true},
		{"helper", "return busy{err}", "return err", false, true},
		{"method behind an interface", "{ return true }", "{ return false }", false, true},
		{"removed method", "(b busy) Retries", "(b busy) Waits", false, true},
		{"effects of a callee", `db.Exec("INSERT INTO log VALUES (1)")`, `panic("")`, false, true},
	} {
		t.Run(test.name, func(t *testing.T) {
			src := strings.Replace(handler, test.from, test.to, 1)
			want := ask(enginetest.Build(t, src))
			if differs := want != before; differs != test.differs {
				t.Errorf("the edit changes %+v to %+v", before, want)
			}
			p := enginetest.Build(t, src)
			p.Outcomes.Transcribe(stored(t, old))
			if got := ask(p); got != want {
				t.Errorf("got %+v, want %+v", got, want)
			}
			if isReused := p.Outcomes.Evaluated() == 0; isReused != test.isReused {
				t.Errorf("%d questions were evaluated", p.Outcomes.Evaluated())
			}
		})
	}
}

// An answer keeps its inputs when it passes through a revision that evaluates nothing.
func TestTranscriptOfTranscript(t *testing.T) {
	var earlier *outcome.Transcript
	for _, src := range []string{handler, "\n" + handler, strings.Replace(handler, "{ return true }", "{ return false }", 1), handler} {
		p := enginetest.Build(t, src)
		p.Outcomes.Transcribe(earlier)
		if got, want := ask(p), ask(enginetest.Build(t, src)); got != want {
			t.Errorf("got %+v, want %+v", got, want)
		}
		earlier = stored(t, p)
	}
}
