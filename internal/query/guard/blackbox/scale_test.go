package blackbox

import (
	"fmt"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/check/enginetest"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/query/guard"
)

// deepServices returns a product of n services. Each has a handler, layers of its own and a table. Every
// layer calls into a part that they all share, which uses the repositories of all services. Before its
// write, each compares the message with a row of a shared table, so the guards look for that query.
func deepServices(n int) string {
	const layers = 6
	var src, shared strings.Builder
	for i := range n {
		fmt.Fprintf(&shared, "count%d(id); ", i)
		fmt.Fprintf(&src, `
func count%d(id string) (n int) { db.QueryRow("SELECT n FROM items_%[1]d_x WHERE id = $1", id).Scan(&n); return n }

//deliverylint:handler ack=return on-error=redeliver
func Handle%[1]d(e Event) error { return layer%[1]d_0(e) }

func layer%[1]d_%[2]d(e Event) error {
	if e.Version <= versionOf(e.Account) { return nil }
	_, err := db.Exec("UPDATE items_%[1]d_x SET status = $2 WHERE id = $1", e.ID, e.Status)
	return err
}
`, i, layers)
		for j := range layers {
			fmt.Fprintf(&src, "func layer%d_%d(e Event) error { refresh(e.ID); return layer%[1]d_%[3]d(e) }\n", i, j, j+1)
		}
	}
	return src.String() + `
type Event struct { ID, Account, Status string; Version int }

func versionOf(id string) (v int) { db.QueryRow("SELECT version FROM accounts WHERE id = $1", id).Scan(&v); return v }

func refresh(id string) { ` + shared.String() + ` versionOf(id) }`
}

func TestWorkGrowsInProportion(t *testing.T) {
	work := func(services int) int {
		p := enginetest.Build(t, deepServices(services))
		finder, searched := guard.NewFinder(p.Program), 0
		finder.EachWrite(func(f *ir.Func, n *ir.Node, e *ir.Effect) {
			for _, chain := range finder.To(f, n) {
				searched++
				if got := finder.OrderingGuard(&chain, store.AnyOverwrite(e, &chain), e.TableID()); got.IsSafe() {
					t.Errorf("the version of another table guards the write in %s: %v", f.Name, got)
				}
				if got := finder.StrongestGuard(&chain); got.Strength == guard.Proven {
					t.Errorf("the write in %s has a guard against duplicates: %v", f.Name, got)
				}
			}
		})
		if searched != services || finder.Work() < services {
			t.Fatalf("%d services have %d chains, whose search takes %d steps", services, searched, finder.Work())
		}
		return finder.Work()
	}
	if small, large := work(20), work(200); large > 11*small {
		t.Errorf("ten times the services take %d steps instead of %d", large, small)
	}
}

// A write with very many branches on very many chains ends as unknown, and not as unguarded.
func TestOrderingSearchIsBounded(t *testing.T) {
	const branches = 200
	src := `func save(id string, n int) {` + strings.Repeat("if n++; n == len(id) { return };", branches) +
		`db.Exec("UPDATE orders SET status = $2 WHERE id = $1", id, n) }`
	for i := range limit.OrderingValues.Max()/(branches-limit.OrderingAllowance.Max()) + 5 {
		src += fmt.Sprintf("\n//deliverylint:handler ack=return on-error=redeliver\nfunc Handle%d(id string, n int) error { save(id, n); return nil }", i)
	}
	p := enginetest.Build(t, src)
	finder, write := guard.NewFinder(p.Program), p.Call("p.save", "Exec")
	var got []guard.Ordering
	for _, chain := range finder.To(write.Func, write.Node) {
		e := &write.Node.Effects[0]
		got = append(got, finder.OrderingGuard(&chain, store.AnyOverwrite(e, &chain), e.TableID()))
	}
	if first, last := got[0], got[len(got)-1]; first != (guard.Ordering{}) || last.Limit != limit.OrderingValues || last.IsSafe() {
		t.Errorf("got %v for the first chain and %v for the last; want no guard, and then the limit", first, last)
	}
}

// longChains returns a program in which n handlers reach the write in save through many layers.
func longChains(n int) string {
	src := `func save(id, status string) { db.Exec("UPDATE orders SET status = $2 WHERE id = $1", id, status) }
func layer0(id, status string) { save(id, status) }`
	layers := 2 * limit.ChainLength.Max()
	for i := range layers {
		src += fmt.Sprintf("\nfunc layer%d(id, status string) { layer%d(id, status) }", i+1, i)
	}
	for i := range n {
		src += "\n//deliverylint:handler ack=return on-error=redeliver"
		src += fmt.Sprintf("\nfunc Handle%d(id, status string) error { layer%d(id, status); return nil }", i, layers)
	}
	return src
}

// Long chains are followed until there are too many. The write is then unknown, and still competes with others.
func TestLongChainsAreBounded(t *testing.T) {
	most := limit.LongChains.Max()
	for handlers, want := range map[int]int{most: most, most + 1: 0} {
		p := enginetest.BuildOwn(t, longChains(handlers))
		finder, pass, write := guard.NewFinder(p.Program), check.NewPass("rule", p.Result), p.Call("p.save", "Exec")
		e := &write.Node.Effects[0]
		if got := len(pass.ChainsTo(finder.Chains, write, e)); got != want {
			t.Errorf("%d handlers: got %d chains, want %d", handlers, got, want)
		}
		sites := pass.Results()
		isCut := len(sites) == 1 && sites[0].Verdict == verdict.Unknown && sites[0].Reasons[0].Limit == limit.LongChains
		if isCut != (want == 0) {
			t.Errorf("%d handlers: got the sites %v", handlers, sites)
		}
		if len(finder.CompetingWrites("p", e.TableID(), &valueflow.Assignment{Name: "status"})) == 0 {
			t.Errorf("%d handlers: the write competes with no other", handlers)
		}
	}
}
