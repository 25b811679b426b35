package facts_test

import (
	"fmt"
	"go/ast"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/fix/fixtest"
)

const servingPrelude = `
var ready bool
var jobs chan int
var hook func()
var worker interface { Run() error; Consume() (chan int, error); Wait() (int, error) }
func Run() { ready = true }
`

// TestIsOnlySetup checks which statements a relay may wait for.
func TestIsOnlySetup(t *testing.T) {
	for body, want := range map[string]bool{
		"ready = true":                        true,
		"for i := 0; i < 3; i++ { Run() }":    true,
		"go worker.Run()":                     true,
		"jobs, _ = worker.Consume()":          true,
		"step := func() { Run() }; step()":    true,
		"step := func() { hook() }; _ = step": true,
		"step := func() { hook() }; step()":   false,
		"worker.Run()":                        false,
		"worker.Wait()":                       false,
		"hook()":                              false,
		"for range jobs {}":                   false,
		"for !ready {}":                       false,
	} {
		f := fixtest.Build(t, "func F() { setup() }; func setup() { "+body+" }"+servingPrelude)
		if got := facts.IsOnlySetup(f, fixtest.Call(t, f, "setup").Call); got != want {
			t.Errorf("%s: got %v", body, got)
		}
	}
}

// TestUnreadCodeIsNoSetup checks that a search which stops at its limit does not vouch for the rest.
func TestUnreadCodeIsNoSetup(t *testing.T) {
	var src strings.Builder
	last := limit.FixCallees.Max()
	for i := range last {
		fmt.Fprintf(&src, "func step%d() { step%d() }\n", i, i+1)
	}
	f := fixtest.Build(t, fmt.Sprintf("func F() { step0() }\n%sfunc step%d() { select {} }", &src, last))
	call := fixtest.Call(t, f, "step0").Call
	if facts.IsOnlySetup(f, call) {
		t.Error("a call that never returns counts as setup")
	}
	if facts.FirstServing(f, &ast.ExprStmt{X: call}) != 0 {
		t.Error("a relay may start after a call that was not read to its end")
	}
}
