package facts_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/analyzers/earlyack"
	"github.com/deliverylint/deliverylint/internal/check/enginetest"
	"github.com/deliverylint/deliverylint/internal/fix/fixtest"
	"github.com/deliverylint/deliverylint/internal/fix/txregion"
)

// TestDeferredAnswer checks that the fix of earlyack adds no answer to a handler that may give one as it returns.
func TestDeferredAnswer(t *testing.T) {
	const (
		webhook = `
func answer(w http.ResponseWriter) { w.WriteHeader(200) }
func count()

//deliverylint:handler broker=http ack=response on-error=redeliver message=1
func Handle(w http.ResponseWriter, id string) error {
	%s
	if _, err := db.Exec("DELETE FROM holds WHERE id = $1", id); err != nil {
		println(err)
	}
	return nil
}`
		declined = "no: a deferred call may answer"
	)
	for _, test := range []struct{ name, deferred, want string }{
		{"method", "defer w.WriteHeader(200)", declined},
		{"closure", "defer func() { w.WriteHeader(200) }()", declined},
		{"helper", "defer answer(w)", declined},
		{"no answer", "defer count()", "return err"},
	} {
		t.Run(test.name, func(t *testing.T) {
			src := fmt.Sprintf(webhook, test.deferred)
			fixtest.Expect(t, fixtest.Build(t, src), earlyack.Check(enginetest.Build(t, src).Result, nil), earlyack.Fix, test.want)
		})
	}
}

// TestWatchedErrorInRegion checks that no statements become a callback if a deferred call would miss the error of its commit.
func TestWatchedErrorInRegion(t *testing.T) {
	// The loop keeps the write from becoming a callback on its own.
	const handler = `
func Handle(ids []string, d amqp.Delivery) %s
	for _, id := range ids {
		if _, err = db.Exec("UPDATE accounts SET n = n + 1 WHERE id = $1", id); err != nil { return err }
	}
	return nil
}
var hooks []func()
func onExit(f func()) { hooks = append(hooks, f) }
func runHooks() { for _, f := range hooks { f() } }`
	const (
		answer   = "func() { if err != nil { d.Nack(false, true) } else { d.Ack(false) } }"
		local    = "error { var err error; "
		declined = "through a variable"
	)
	for _, test := range []struct{ name, opening, want string }{
		{"local variable", local + "defer " + answer + "()", declined},
		{"assigned closure", local + "finish := " + answer + "; defer finish()", declined},
		{"declared closure", local + "var finish = " + answer + "; defer finish()", declined},
		{"closure in a field", local + "exit := struct{ f func() }{" + answer + "}; defer exit.f()", declined},
		{"appended closure", local + "hooks = append(hooks, " + answer + "); defer runHooks()", declined},
		{"registered closure", local + "onExit(" + answer + "); defer runHooks()", declined},
		{"named result", "(err error) { defer " + answer + "()", "<nil>"},
	} {
		t.Run(test.name, func(t *testing.T) {
			s := fixtest.Call(t, fixtest.Build(t, fmt.Sprintf(handler, test.opening)), "db.Exec")
			_, err := txregion.Work{Write: s}.Callback(s.Signature().Params().At(0))
			if !strings.Contains(fmt.Sprint(err), test.want) {
				t.Errorf("got %v, want %q", err, test.want)
			}
		})
	}
}
