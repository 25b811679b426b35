package valueflow_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/check/enginetest"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
)

func TestSources(t *testing.T) {
	for expr, want := range map[string]ir.Sources{
		`"paid"`:            ir.FromConst,
		`d.MessageId`:       ir.FromMessage,
		`same(d.MessageId)`: ir.FromMessage,
		`pair(d).id`:        ir.FromMessage,
		`pair(d).at`:        ir.FromNondeterministic,
		`load()`:            ir.FromStored,
	} {
		p := enginetest.Build(t, `
type event struct { id string; at time.Time }
func pair(d amqp.Delivery) event { return event{d.MessageId, time.Now()} }
func same(s string) string { return s }
func load() (s string) { db.QueryRow("SELECT status FROM orders").Scan(&s); return s }
func sink(v any) { db.Exec("UPDATE orders SET v = $1", v) }
func handle(d amqp.Delivery) { sink(`+expr+`); d.Ack(false) }
`)
		c := p.Call("p.handle", "sink")
		if got := valueflow.NewTracer(p.Values).Of(c.Func, c.Node.ArgLineage[0]); got != want {
			t.Errorf("sources of %s = %b, want %b", expr, got, want)
		}
	}
}

func TestNullableConstant(t *testing.T) {
	p := enginetest.Build(t, `
type text struct { String string; Valid bool }
type params struct { Status text }
func sink(s text) { db.Exec("UPDATE orders SET status = $1", s) }
func update(p params) { sink(p.Status) }
func set(s string) { update(params{Status: text{String: s, Valid: true}}) }
func pay() { set("paid") }
`)
	call := p.Call("p.update", "sink")
	got := valueflow.NewTracer(p.Values).ConstsAt([]ir.Call{call}, call.Node.ArgLineage[0])
	if !slices.Equal(got, []string{"paid"}) {
		t.Errorf("constants = %v, want only paid", got)
	}
}

func TestCallingContext(t *testing.T) {
	p := enginetest.Build(t, `
func sink(s string) { db.Exec("UPDATE orders SET status = $1", s) }
func set(s string) { sink(s) }
func pay() { set("paid") }
func ship() { set("shipped") }
`)
	tracer, inner := valueflow.NewTracer(p.Values), p.Call("p.set", "sink")
	arg := inner.Node.ArgLineage[0]
	if got := tracer.ConstsAt([]ir.Call{inner}, arg); !slices.Equal(got, []string{"paid", "shipped"}) {
		t.Errorf("constants over all callers = %v", got)
	}
	if got := tracer.ConstsAt([]ir.Call{p.Call("p.pay", "set"), inner}, arg); !slices.Equal(got, []string{"paid"}) {
		t.Errorf("constants when called from pay = %v", got)
	}
	if got := tracer.Local(inner.Func, arg); got != ir.FromUnknown {
		t.Errorf("local sources = %b, want unknown", got)
	}
}

// callChain returns the functions f0 to fN, each of which returns the result of the next.
func callChain(length int, last string) string {
	var src strings.Builder
	for i := range length {
		fmt.Fprintf(&src, "func f%d() int { return f%d() }\n", i, i+1)
	}
	fmt.Fprintf(&src, "func f%d() int { %s }\n", length, last)
	return src.String() + `func store() { db.Exec("UPDATE accounts SET balance = $1", f0()) }
func use() { sink(f0()) }
func sink(int) { store() }`
}

// The shortcut through the nearest flows must not miss a sum that lies beyond them.
func TestHasDeltaAgreesWithDeltas(t *testing.T) {
	const load = `var a struct{ Balance int }; db.QueryRow("SELECT balance FROM accounts").Scan(&a.Balance); `
	for _, length := range []int{1, 2 * limit.NearbyFlows.Max()} {
		for result, want := range map[string]bool{"return a.Balance + 5": true, "return a.Balance": false} {
			p := enginetest.Build(t, callChain(length, load+result))
			tracer, c := valueflow.NewTracer(p.Values), p.Call("p.use", "sink")
			path, arg := []ir.Call{c}, c.Node.ArgLineage[0]
			if has, list := tracer.HasDeltaAt(path, arg), tracer.DeltasAt(path, arg); has != want || (len(list) > 0) != want {
				t.Errorf("%q behind %d calls: HasDeltaAt = %v with %d deltas, want %v", result, length, has, len(list), want)
			}
		}
	}
}

func TestAnswersSurviveDropCaches(t *testing.T) {
	p := enginetest.Build(t, callChain(3, "return seconds(time.Now())")+"\nvar seconds func(time.Time) int")
	tracer, c := valueflow.NewTracer(p.Values), p.Call("p.use", "sink")
	for range 2 {
		if got := tracer.NondeterminismAt([]ir.Call{c}, c.Node.ArgLineage[0]); !slices.Equal(got, []string{"p.f3"}) {
			t.Errorf("generators = %v, want p.f3", got)
		}
		p.Values.DropCaches()
	}
}

// Every recursive call puts a name before the path of a field. With many calls, the paths must
// not be combined.
func TestFieldsInTreeWalk(t *testing.T) {
	for _, children := range []int{2, limit.RecursiveCalls.Max() + 1} {
		var fields, calls string
		for i := range children {
			fields += fmt.Sprintf("C%d *node; ", i)
			calls += fmt.Sprintf("visit(n.C%d); ", i)
		}
		p := enginetest.Build(t, `
type node struct { `+fields+`Name string }
func sink(name string) { db.Exec("UPDATE orders SET name = $1", name) }
func visit(n *node) { sink(n.Name); `+calls+`}
func start(root *node) { visit(root) }
`)
		c := p.Call("p.visit", "sink")
		tracer := valueflow.NewTracer(p.Values)
		paths := tracer.TracedPaths(c.Func, c.Node.ArgLineage[0])
		if want := children == 2; slices.Contains(paths, "C0.C1.Name") != want || !slices.Contains(paths, "Name") {
			t.Errorf("%d children: traced %q, want combined paths: %v", children, paths, want)
		}
	}
}

// The cycle passes through a table of functions, an interface or a callback, so no function calls itself.
// Each type adds a name, and the flows must not grow with the cube of their number.
func TestFieldsOnLongCycle(t *testing.T) {
	for name, test := range map[string]struct{ perType, common string }{
		"results": {`
func encodeN(n *node) *node { encode(n); encode(n); encode(n); encode(n); return encode(n).CN }
func init() { table["N"] = encodeN }`, `
var table = map[string]func(*node) *node{}
func encode(n *node) *node { if n == nil { return n }; return table[n.Name](n) }
func start(n *node) { sink(encode(n).Name) }`},
		"callbacks": {`
func scanN(n *node) { *n = *n.CN }
func init() { each(nil, scanN) }`, `
func each(n *node, scan func(*node)) { for range 3 { scan(n) } }
func start(n *node, scan func(*node)) { each(n, scan); sink(n.Name) }`},
		"arguments": {`
type walkerN struct{}
func (walkerN) walk(n *node) { next.walk(n.CN); next.walk(n); next.walk(n); next.walk(n); next.walk(n); start(n) }
func init() { next = walkerN{} }`, `
var next interface{ walk(*node) }
func start(n *node) { sink(n.Name) }`},
	} {
		for _, types := range []int{14, 22} {
			var fields, funcs string
			for i := range types {
				fields += fmt.Sprintf("C%d *node; ", i)
				funcs += strings.ReplaceAll(test.perType, "N", fmt.Sprint(i))
			}
			p := enginetest.Build(t, "type node struct { "+fields+"Name string }"+funcs+test.common+`
func sink(name string) { db.Exec("UPDATE orders SET name = $1", name) }`)
			c, tracer := p.Call("p.start", "sink"), valueflow.NewTracer(p.Values)
			if got := tracer.Of(c.Func, c.Node.ArgLineage[0]); !got.Has(ir.FromUnknown) {
				t.Errorf("%s, %d types: the sources are %v, want untraced among them", name, types, got)
			}
			// Each function may have a flow for each path of two names, but none has three.
			if got, most := tracer.FlowCount(), 2*types*types*types; got > most {
				t.Errorf("%s, %d types: %d flows, want at most %d", name, types, got, most)
			}
		}
	}
}

// Every source that enters a cycle of callers reaches all of it, wherever the first query starts.
func TestCycleOfCallers(t *testing.T) {
	p := enginetest.Build(t, `
func a(v any) { sink(v); b(v) }
func b(v any) { sink(v); c(same(v, 3)) }
func c(v any) { sink(v); a(v) }
func same(v any, n int) any { if n > 0 { return same(v, n-1) }; return v }
func sink(v any) { db.Exec("UPDATE orders SET v = $1", v) }
func load() (s string) { db.QueryRow("SELECT status FROM orders").Scan(&s); return s }
func start() { a("paid"); b(time.Now()); c(load()) }
`)
	const want = ir.FromConst | ir.FromNondeterministic | ir.FromStored
	cycle := []string{"p.a", "p.b", "p.c"}
	for first := range cycle {
		p.Values.DropCaches()
		tracer := valueflow.NewTracer(p.Values)
		for _, fn := range slices.Concat(cycle[first:], cycle[:first]) {
			call := p.Call(fn, "sink")
			sources, reads := tracer.Of(call.Func, call.Node.ArgLineage[0]), tracer.ReadsOf(call.Func, call.Node.ArgLineage[0])
			if sources != want || len(reads) != 1 {
				t.Errorf("starting in %s, %s has the sources %b and %d reads; want %b and 1", cycle[first], fn, sources, len(reads), want)
			}
		}
	}
}
