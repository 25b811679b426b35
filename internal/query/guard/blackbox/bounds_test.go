package blackbox

import (
	"fmt"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/check/enginetest"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/query/guard"
)

// TestOtherCasesDoNotCount checks that a handler for many kinds of events is searched for the
// guards of each, although all its cases together exceed the limit.
func TestOtherCasesDoNotCount(t *testing.T) {
	var cases, decls strings.Builder
	for i := range limit.FootprintFunctions.Max() + 10 {
		fmt.Fprintf(&cases, "case %d: read%[1]d(id);", i)
		fmt.Fprintf(&decls, "func read%d(id string) { db.QueryRow(\"SELECT 1 FROM t%[1]d WHERE id = $1\", id) }\n", i)
	}
	p := enginetest.Build(t, fmt.Sprintf(`
//deliverylint:handler ack=return on-error=redeliver
func Handle(id string) error { switch len(id) { %s default: add(id) }; return nil }

func add(id string) { db.Exec("UPDATE accounts SET n = n + 1 WHERE id = $1", id) }
%s`, &cases, &decls))
	finder, call := guard.NewFinder(p.Program), p.Call("p.add", "Exec")
	if got := finder.StrongestGuard(&finder.To(call.Func, call.Node)[0]); got.IsValid() {
		t.Errorf("got %v, want no guard", got)
	}
}

// TestSearchIsBounded checks that a guard is suspected if there is too much code above or
// below a handler to search for one.
func TestSearchIsBounded(t *testing.T) {
	const program = `
//deliverylint:handler ack=return on-error=redeliver
func Outer(id string) error { %s return nil }

func Inner(id string) error { db.Exec("UPDATE accounts SET n = n + 1 WHERE id = $1", id); %s return nil }
%s`
	for l, generate := range map[limit.Limit]func(n int) string{
		limit.MiddlewareCalls: func(n int) string { return fmt.Sprintf(program, strings.Repeat("Inner(id);", n), "", "") },
		limit.FootprintFunctions: func(n int) string {
			var calls, decls strings.Builder
			for i := range n {
				fmt.Fprintf(&calls, "read%d(id);", i)
				fmt.Fprintf(&decls, "func read%d(id string) { db.QueryRow(\"SELECT 1 FROM t%[1]d WHERE id = $1\", id) }\n", i)
			}
			return fmt.Sprintf(program, "Inner(id);", &calls, &decls)
		},
	} {
		for n, want := range map[int]limit.Limit{l.Max() - 10: 0, l.Max() + 10: l} {
			p := enginetest.Build(t, generate(n))
			finder := guard.NewFinder(p.Program)
			chain := finder.FromFrames([]ir.Call{p.Call("p.Inner", "Exec")})
			if got := finder.StrongestGuard(chain); got.Limit != want {
				t.Errorf("%s with %d: got %v", l, n, got)
			}
		}
	}
}
