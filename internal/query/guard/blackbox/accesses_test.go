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

// TestAccessesAreBounded checks that the accesses below a call are complete up to the limit,
// and that one which is reached twice counts once.
func TestAccessesAreBounded(t *testing.T) {
	const perFunction = 50
	most := limit.StoreAccesses.Max()
	var decls, calls strings.Builder
	for i := 0; i < most-1; i += perFunction {
		fmt.Fprintf(&decls, "func part%d() { %s }\n", i, strings.Repeat("db.Exec(`DELETE FROM orders`);", min(perFunction, most-1-i)))
		fmt.Fprintf(&calls, "part%d(); part%[1]d();", i)
	}
	p := enginetest.Build(t, fmt.Sprintf(`%s
func below() { %s }
func at() { below(); db.QueryRow("SELECT 1 FROM inbox") }
func above() { at(); db.QueryRow("SELECT 1 FROM carts") }
func Handle() { below(); at(); above() }`, &decls, &calls))

	checks := guard.NewChecks(p.Program)
	// The largest comes first, because its truncation must not affect the results for its callees.
	for _, test := range []struct {
		callee string
		want   int
	}{{"above", most}, {"at", most}, {"below", most - 1}} {
		call := p.Call("p.Handle", test.callee)
		accesses, distinct := checks.Accesses(call.Func, call.Node), map[*ir.Node]bool{}
		for _, a := range accesses {
			distinct[a.Node] = true
		}
		if len(accesses) != test.want || len(distinct) != test.want {
			t.Errorf("%s the limit: %d accesses, %d distinct, want %d", test.callee, len(accesses), len(distinct), test.want)
		}
	}
}
