package recovery_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/check/enginetest"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/program/worker"
	"github.com/deliverylint/deliverylint/internal/query/recovery"
)

// chain returns n functions with the given body, in which CALLEE is the previous one.
func chain(n int, body string) string {
	var src strings.Builder
	src.WriteString(`
var text string
func send() { ch.Publish("", "k", false, false, amqp.Publishing{}) }
func exec(query string) { db.Exec(query) }
func f0() []int { db.Query("SELECT id FROM orders"); db.Exec("DELETE FROM orders"); return nil }
`)
	for i := range n {
		fmt.Fprintf(&src, "func f%d() []int { %s; return nil }\n", i+1, strings.ReplaceAll(body, "CALLEE", fmt.Sprint("f", i)))
	}
	return src.String()
}

// Each step of these searches allocates a path, so allocations count their steps.
func TestSearchesGrowLinearly(t *testing.T) {
	for _, test := range []struct {
		name, body string
		search     func(*recovery.Index)
	}{
		{"unknown SQL below many callers", `exec(text); db.Exec(text); CALLEE()`, func(p *recovery.Index) { p.Statements() }},
		{"loops over deep calls", `for range CALLEE() { db.Exec("DELETE FROM carts") }`, func(*recovery.Index) {}},
		{"many relays of one outbox", `db.Query("SELECT id FROM outbox"); send(); db.Exec("DELETE FROM outbox")`, func(p *recovery.Index) {
			for _, s := range p.Statements() {
				if s.Table.IsOutbox && !p.HasRelay(s.Effect) {
					t.Error("the outbox has no relay")
				}
			}
		}},
	} {
		steps := func(n int) float64 {
			prog := enginetest.Build(t, chain(n, test.body)).Program
			return testing.AllocsPerRun(1, func() { test.search(recovery.Find(prog)) })
		}
		if small, large := steps(20), steps(80); large > 5*small {
			t.Errorf("%s: %.0f steps for 20 functions, %.0f for 80", test.name, small, large)
		}
	}
}

func TestClimbFromReadIsBounded(t *testing.T) {
	most := limit.EffectSearch.Max()
	prog := enginetest.Build(t, chain(most+50, `f0(); send()`)).Program
	if got := recovery.Find(prog).CandidateCount(); got < most/2 || got > most+1 {
		t.Errorf("%d candidate relays above one read, want about %d", got, most)
	}
}

// TestCalleesOfSearchAreBounded uses calls with ten callees each, so that the search runs out
// of callees long before it runs out of calls. Each callee that it visits yields one write.
func TestCalleesOfSearchAreBounded(t *testing.T) {
	const width = 10
	var decls, callbacks strings.Builder
	for i := range width {
		fmt.Fprintf(&decls, "func write%d() { db.Exec(`DELETE FROM t%[1]d`) }\n", i)
		fmt.Fprintf(&callbacks, "write%d,", i)
	}
	fmt.Fprintf(&decls, "func register(%s) {}\n", strings.Repeat("_ func(),", width))
	most := limit.EffectSearchCallees.Max()
	for _, callees := range []int{most - width, most, most + width} {
		calls := strings.Repeat("register("+callbacks.String()+");", callees/width)
		p := enginetest.Build(t, fmt.Sprintf("%sfunc Run() { %s db.Exec(`DELETE FROM own`) }", &decls, calls))
		found := p.Recovery.EffectsBelow(p.Func("p.Run"))
		// The function's own write is the nearest, although it follows all the calls.
		if want := 1 + min(callees, most); len(found) != want {
			t.Errorf("%d callees: found %d writes, want %d", callees, len(found), want)
		} else if first := found[0].Leaf().Func.Name; first != "Run" {
			t.Errorf("%d callees: the first write is in %s, want Run", callees, first)
		}
	}
}

// A relay makes many calls after its send, each of which leads to much of the program.
func TestSearchForBrokerCommitIsShared(t *testing.T) {
	steps := func(n int) float64 {
		relay := `func Relay() { db.Query("SELECT id FROM outbox FOR UPDATE SKIP LOCKED"); for range 3 { send(); ` +
			strings.Repeat(fmt.Sprintf("f%d(); ", n), n) + `db.Exec("DELETE FROM outbox") } }`
		index := enginetest.Build(t, chain(n, "CALLEE()")+relay).Recovery
		drainers := index.WorkersOn(worker.OutboxNamed(ir.TableName{Text: "outbox", By: ir.ByConstant}))
		s := index.StepsOf(drainers[0])
		return testing.AllocsPerRun(1, func() {
			if s.HasBrokerCommit(s.Sends()[0]) {
				t.Error("found a commit of the send")
			}
		})
	}
	if small, large := steps(20), steps(80); large > small {
		t.Errorf("%.0f steps for 20 functions, %.0f for 80", small, large)
	}
}
