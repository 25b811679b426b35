package rewrite_test

import (
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/fix/fixtest"
	"github.com/deliverylint/deliverylint/internal/fix/rewrite"
)

// TestExitAt checks that there is no exit if a new failure would go unnoticed by the code that answers.
func TestExitAt(t *testing.T) {
	const (
		write   = `if _, err = db.Exec("UPDATE a SET n = 1"); err != nil { return }`
		returns = `if _, err = db.Exec("UPDATE a SET n = 1"); err != nil { return err }; return nil`
		refuse  = `func() { if err != nil { w.WriteHeader(500) } }`
	)
	for _, test := range []struct {
		name, results, body string
		want                bool
	}{
		{"own answer", "", "var err error;" + strings.Replace(write, "return", "w.WriteHeader(500); return", 1), true},
		{"client error", "", "var err error;" + strings.Replace(write, "return", "w.WriteHeader(404); return", 1), false},
		{"client error in a helper", "", "var err error;" + strings.Replace(write, "return", "missing(w); return", 1), false},
		{"server error in a helper", "", "var err error;" + strings.Replace(write, "return", "broken(w); return", 1), true},
		{"answer by the error", "", "var err error;" + strings.Replace(write, "return", "answer(w, &err); return", 1), true},
		{"client error as a result", "(int, error)", "var err error;" + strings.Replace(write, "return", "return 409, err", 1) + "; return 200, nil", false},
		{"deferred answer", "", "var err error; defer " + refuse + "();" + write, false},
		{"deferred closure", "", "var err error; end := " + refuse + "; defer end();" + write, false},
		{"deferred helper", "", "var err error; defer answer(w, &err);" + write, false},
		{"deferred send", "", "var err error; defer func() { done <- err }();" + write, false},
		{"captured variable", "", "var err error; func() {" + write + "}(); answer(w, &err)", false},
		{"assigned in the branch", "", `var failure error; defer answer(w, &failure)
			if _, err := db.Exec("UPDATE a SET n = 1"); err != nil { failure = err; return }`, true},
		{"deferred answer and a result", "error", "var err error; defer " + refuse + "();" + returns, false},
		{"named result", "(err error)", "defer " + refuse + "();" + returns, true},
		{"deferred rollback", "error", "tx, err := db.Begin(); defer func() { if err != nil { tx.Rollback() } }();" + returns, true},
	} {
		t.Run(test.name, func(t *testing.T) {
			s := fixtest.Call(t, fixtest.Build(t, "func F(w http.ResponseWriter, done chan error) "+test.results+" { "+test.body+` }
func answer(w http.ResponseWriter, err *error) { if *err != nil { w.WriteHeader(500) } }
func missing(w http.ResponseWriter) { w.WriteHeader(404) }
func broken(w http.ResponseWriter) { w.WriteHeader(503) }`), "db.Exec")
			if got := rewrite.ExitAt(s, s.Call.Pos(), facts.HandlingOf(s)) != nil; got != test.want {
				t.Errorf("has an exit: %t, want %t", got, test.want)
			}
		})
	}
}

// TestExitWithoutSentinel checks that a new failure is not reported as the one that the code expects of its write.
func TestExitWithoutSentinel(t *testing.T) {
	for _, result := range []string{"ErrExists", `fmt.Errorf("%w: %v", ErrExists, err)`} {
		s := fixtest.Call(t, fixtest.Build(t, `var ErrExists = errors.New("exists")
func F() error { if _, err := db.Exec("INSERT INTO a (id) VALUES (1)"); err != nil { return `+result+` }; return nil }`), "db.Exec")
		if got := rewrite.ExitAt(s, s.Call.Pos(), facts.HandlingOf(s)).Text(s.Edits(), "err", ""); got != "return err" {
			t.Errorf("after return %s: got the exit %q, want the error itself", result, got)
		}
	}
}
