package callgraph_test

import (
	"slices"
	"testing"

	"github.com/deliverylint/deliverylint/internal/enginetest"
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

func TestFunctionValues(t *testing.T) {
	for route, src := range map[string]string{
		"parameter": "func f(run func()) { run() }; func g() { f(target) }",
		"global":    "var run = target; func f() { run() }",
		"field":     "type T struct{ run func() }; func f(t *T) { t.run() }; func g() *T { return &T{target} }",
		"result":    "func pick() func() { return target }; func f() { run := pick(); run() }",
		"map":       "var m = map[int]func(){}; func f() { run := m[1]; run() }; func g() { m[1] = target }",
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
