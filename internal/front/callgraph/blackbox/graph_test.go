package blackbox

import (
	"fmt"
	"slices"
	"testing"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/check/enginetest"
)

func TestInterfaceCallPrefersConvertedTypes(t *testing.T) {
	const types = `
type I interface{ M() }
type A struct{}
type B struct{}
func (*A) M() {}
func (*B) M() {}
func f(i I) { i.M() }
`
	for src, want := range map[string][]string{
		"":                     {"(*p.A).M", "(*p.B).M"},
		"func g() { f(&B{}) }": {"(*p.B).M"},
	} {
		p := enginetest.Build(t, types+src)
		if got := p.Calls.Resolve(p.Call("p.f", "M").Node).Symbols; !slices.Equal(got, want) {
			t.Errorf("with %q: callees = %v, want %v", src, got, want)
		}
	}
}

func TestTasksOfHelper(t *testing.T) {
	for start, want := range map[string]bool{
		"go fn()":                       true,
		"go func(f func()) { f() }(fn)": true,
		"go run(fn)":                    true,
		"run(fn)":                       false,
		"go drop(fn)":                   false,
	} {
		p := enginetest.Build(t, `func run(f func()) { f() }; func drop(func()) {}; func reserve() {}; func charge() {}
func all(fns ...func()) { for _, fn := range fns { `+start+` } }
func f() { all(reserve, charge) }`)
		call := p.Call("p.f", "all")
		if got := slices.Contains(p.Calls.TasksOf(call.Func, call.Node), "p.charge"); got != want {
			t.Errorf("%s: charge is a task = %v, want %v", start, got, want)
		}
	}
}

func TestFunctionValues(t *testing.T) {
	for route, src := range map[string]string{
		"parameter":     "func f(run func()) { run() }; func g() { f(target) }",
		"global":        "var run = target; func f() { run() }",
		"field":         "type T struct{ run func() }; func f(t *T) { t.run() }; func g() *T { return &T{target} }",
		"result":        "func pick() func() { return target }; func f() { run := pick(); run() }",
		"copied field":  "type C struct{ v func() }; func c() C { return C{target} }; var run = c().v; func f() { run() }",
		"second result": "func two() (func(), func()) { return other, target }; var _, run = two(); func f() { run() }",
		"channel":       "var jobs chan func(); func f() { run := <-jobs; run() }; func g() { jobs <- target }",
		"recursion":     "func f(run func()) { run(); g(run) }; func g(x func()) { f(x) }; func h() { g(target) }",
		"container": `type H func(); type S struct{ h H }; func provide(...any) {}; func newH() H { return target }; func newS(h H) S { return S{h} }
			func unused() H { return other }; func g() { provide(newH, newS) }; func f(s S) { run := s.h; run() }`,
		"map": "var m = map[int]func(){}; func f() { run := m[1]; run() }; func g() { m[1] = target }",
	} {
		p := enginetest.Build(t, "func target() {}; func other() {}; "+src)
		c := p.Call("p.f", "run")
		if got := p.Calls.PossibleCallees(c.Func, c.Node); !slices.Equal(got, []string{"p.target"}) {
			t.Errorf("%s: callees = %v, want p.target", route, got)
		}
	}
}

func TestPassingAFunctionIsNotADirectCall(t *testing.T) {
	p := enginetest.Build(t, "func target() {}; func calls(run func()) { run() }; func passes() { calls(target) }")
	if got, want := p.Calls.Callers("p.target"), []string{"p.calls", "p.passes"}; !slices.Equal(got, want) {
		t.Errorf("Callers = %v, want %v", got, want)
	}
	if got, want := p.Calls.DirectCallers("p.target"), []string{"p.calls"}; !slices.Equal(got, want) {
		t.Errorf("DirectCallers = %v, want %v", got, want)
	}
}

func TestReceiverNarrowsOnlyIfAllSourcesAreKnown(t *testing.T) {
	const types = `
type I interface{ M() }
type A struct{}
type B struct{}
func (*A) M() {}
func (*B) M() {}
var elsewhere I = &B{}
type S struct{ i I }
func New(i I) *S { return &S{i} }
func a() (I, error) { return &A{}, nil }
func wire() { i, _ := a(); New(i) }
func f(s *S) { s.i.M() }
func library(any) I
`
	both := []string{"(*p.A).M", "(*p.B).M"}
	for src, want := range map[string][]string{
		"":                               {"(*p.A).M"},
		"func g() { New(elsewhere) }":    both,
		"func g() { New(library(nil)) }": both,
		"func g() { library(New) }":      both,
		"func g(s *S) { library(&s.i) }": both,
		"func g(x any) { New(x.(I)) }":   both,
		"func Exported(i I) { New(i) }":  both,
		"func g() { var i I; func() { i = &B{} }(); New(i) }": both,
	} {
		p := enginetest.Build(t, types+src)
		if got := p.Calls.Resolve(p.Call("p.f", "M").Node).Symbols; !slices.Equal(got, want) {
			t.Errorf("with %q: callees = %v, want %v", src, got, want)
		}
	}
}

func TestManyImplementationsAreKeptIfTheyHaveEffects(t *testing.T) {
	n := limit.Implementations.Max() + 1
	for body, want := range map[string]int{`db.Exec("DELETE FROM orders")`: n, "": 0} {
		src := "type I interface{ M() }; func f(i I) { i.M() }\n"
		for i := range n {
			src += fmt.Sprintf("type T%d struct{}; func (*T%[1]d) M() { %s }\n", i, body)
		}
		p := enginetest.Build(t, src)
		if got := len(p.Calls.Resolve(p.Call("p.f", "M").Node).Symbols); got != want {
			t.Errorf("with body %q: %d callees, want %d", body, got, want)
		}
	}
}

func TestLocalTypeDoesNotHideItsNamesake(t *testing.T) {
	const decls = `package main;
type runner interface{ Run() }
type job struct{}
func (job) Run() {}
func start() { runner(job{}).Run() }
`
	for body, want := range map[string]bool{"start()": false, "": true} {
		p := enginetest.Build(t, decls+"func main() { type job int; _ = job(0); "+body+" }")
		if got := p.Calls.IsUnreachable(p.Func("(p.job).Run"), false); got != want {
			t.Errorf("with %q: IsUnreachable = %t, want %t", body, got, want)
		}
	}
}
