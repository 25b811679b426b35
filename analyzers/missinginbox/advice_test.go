package missinginbox_test

import (
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/analyzers/missinginbox"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/check/enginetest"
)

// The advice for an unknown mode names the subscribing call, and its entry also settles the
// handlers behind a dispatcher.
func TestAdviceForUnknownMode(t *testing.T) {
	const src = `
func Subscribe(handler func(ids []string) error)
var routes = map[int]func(string) error{1: pay}
func pay(id string) error { _, err := db.Exec("UPDATE accounts SET n = n + 1 WHERE id = $1", id); return err }
func batch(ids []string) error { for _, id := range ids { if err := routes[len(id)](id); err != nil { return err } }; return nil }
func Setup() { Subscribe(batch) }`
	reason := func(settings string) verdict.Reason {
		pass := check.NewPass(missinginbox.Name, enginetest.BuildWith(t, settings, src).Result)
		missinginbox.Run(pass)
		if len(pass.Results()) != 1 {
			t.Fatalf("got the sites %v, want one", pass.Results())
		}
		return pass.Results()[0].Reasons[0]
	}
	advice := reason("functions: {p.Subscribe: {kind: handler, func: 0}}").Advice(missinginbox.Name)
	entry := strings.Split(advice, "`")[1]
	if got := reason(strings.Replace(entry, "func: N", "func: 0", 1)); got.Code != verdict.Finding {
		t.Errorf("after %q, the reason is %v, want a finding", advice, got)
	}
}
