package defs_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/internal/check/enginetest"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
)

// TestStrings observes the definitions of a value as the texts that lowering
// records for the argument of sink.
func TestStrings(t *testing.T) {
	const named = `type N interface{ Name() string }; type U struct{}; func (U) Name() string { return "u" }; func (t *T) Name() string { return t.S }; `
	for name, test := range map[string]struct{ src, want string }{
		"context":        {`func id(s string) string { return s }; func f() { id("b"); sink(id("a")) }`, "a"},
		"tuple":          {`func g(e error) (string, error) { if e != nil { return "", e }; return "a", nil }; func f() { s, _ := g(nil); sink(s) }`, "a"},
		"constructor":    {`func New(s string) *T { return &T{S: s} }; var _ = New("a"); func f(t *T) { sink(t.S) }`, "a"},
		"one instance":   {`var _ = &T{S: "b"}; func f() { t := T{S: "a"}; sink(t.S) }`, "a"},
		"setter":         {`func set(t *T) { t.S = "b" }; func f() { t := &T{S: "a"}; set(t); sink(t.S) }`, "a b"},
		"nested":         {`type U struct{ t T }; var u = &U{t: T{S: "a"}}; func f(u *U) { sink(u.t.S) }`, "a"},
		"generic":        {`type G[X any] struct{ s string }; var _, _ = &G[int]{"a"}, &G[bool]{"b"}; func f(g *G[int]) { sink(g.s) }`, "a"},
		"map key":        {`var m = map[int]string{1: "a", 2: "b"}; func get(k int) string { return m[k] }; func f() { sink(get(2)) }`, "b"},
		"range":          {`func f() { for _, s := range append([]string{"a"}, "b") { sink(s) } }`, "a b"},
		"closure":        {`func f() { s := "a"; func() { s = "b" }(); sink(s) }`, "a b"},
		"reassigned":     {`var s = "a"; func g() { s = "b" }; func f() { sink(s) }`, "a b"},
		"callers":        {`func f(s string) { sink("x." + s) }; func g() { f("a"); f("b") }`, "x.a x.b"},
		"no caller":      {`func f(s string) { sink(s) }`, "{?}"},
		"decoded":        {`func decode(any); func g() { decode(&T{S: "a"}) }; func f(t *T) { sink(t.S) }`, "{p.T.S}"},
		"flag":           {`var s = "a"; func bind(*string); func f() { bind(&s); sink(s) }`, "a {p.s}"},
		"recursion":      {`func g(n int) string { if n > 0 { return g(n-1) }; return "a" }; func f() { sink(g(3)) }`, "a {?}"},
		"init function":  {`var s string; func init() { s = "a" }; func f() { sink(s) }`, "a"},
		"function value": {`func bind(s string) func() string { return func() string { return s } }; func f() { bind("b"); sink(bind("a")()) }`, "a"},
		"method":         {named + `var _, n N = &T{S: "b"}, U{}; func f() { sink(n.Name()) }`, "u"},
		"any receiver":   {named + `func f(n N) { sink(n.Name()) }; func g() { f(U{}); f(&T{S: "a"}) }`, "a u"},
		"open interface": {named + `var _ N = U{}; func f(n N) { sink(n.Name()) }`, "{?}"},
		"map argument":   {`func f(m map[int]string) { sink(m[1]) }; func g() { f(map[int]string{1: "a", 2: "b"}) }`, "a"},
		"pointer":        {`func f(s *string) { sink(*s) }; func g() { s := "a"; f(&s) }`, "a"},
		"asserted function": {`var hook any = func() {}; func g() { hook = func() (int, string) { return 0, "a" } }
			func f() { _, s := hook.(func() (int, string))(); sink(s) }`, "a"},
		"asserted method": {`type A struct{}; func (A) Get() {}; type B struct{}; func (B) Get() (int, string) { return 0, "a" }; var x any = A{}; func g() { x = B{} }
			func f() { _, s := x.(interface{ Get() (int, string) }).Get(); sink(s) }`, "a"},
		"map of settings": {`type C struct{ A, B string }; var m map[int]string; func New(c *C) { m = map[int]string{1: c.A, 2: c.B} }
			func f(k int) { sink(m[k]) }`, "{p.C.A} {p.C.B}"},
		"recursive path": {`func f(t *T) { for t.next != nil { t = t.next }; sink(t.S) }`, "{p.T.S}"},
	} {
		t.Run(name, func(t *testing.T) {
			p := enginetest.Build(t, "type T struct{ S string; next *T }; func sink(string) {}; "+test.src)
			call := p.Call("p.f", "sink")
			var got []string
			for _, text := range valueflow.NewTracer(p.Values).TextsAt([]ir.Call{call}, call.Node.ArgTexts()[0]) {
				got = append(got, text.String())
			}
			slices.Sort(got)
			if strings.Join(got, " ") != test.want {
				t.Errorf("got %q, want %s", got, test.want)
			}
		})
	}
}

func TestFlags(t *testing.T) {
	for name, test := range map[string]struct{ src, want string }{
		"literal":       {`var _ = &T{auto: true}`, "true"},
		"negated":       {`func New(manual bool) *T { return &T{auto: !manual} }; var _ = New(true)`, "false"},
		"two values":    {`var _, _ = &T{auto: true}, &T{auto: false}`, "?"},
		"optional":      {`var _ = &T{}; func WithAuto(t *T) { t.auto = true }`, "?"},
		"unseen caller": {`func New(b bool) *T { return &T{auto: b} }; var _, provider = New(true), New`, "?"},
	} {
		p := enginetest.Build(t, `type T struct{ auto bool }; func f(t *T) { ch.Consume("q", "", t.auto, false, false, false, nil) }; `+test.src)
		if got, _ := p.Call("p.f", "Consume").Node.SettingOf("#2"); got != test.want {
			t.Errorf("%s: autoAck = %q, want %q", name, got, test.want)
		}
	}
}

func TestCallbackParameters(t *testing.T) {
	const with = `func with(b bool, f func(bool)) { f(b) }; var kept func(bool); `
	for body, want := range map[string]string{
		`with(false, func(bool) {}); with(true, F)`: "true",
		`g := F; with(true, g); g(false)`:           "?",
		`g := F; with(true, g); kept = g`:           "?",
	} {
		p := enginetest.Build(t, with+"func f() { "+strings.Replace(body, "F", `func(b bool) { ch.Consume("q", "", b, false, false, false, nil) }`, 1)+" }")
		literal := fmt.Sprintf("p.f$%d", strings.Count(body, "func")+1)
		if got, _ := p.Call(literal, "Consume").Node.SettingOf("#2"); got != want {
			t.Errorf("%s: autoAck = %q, want %q", body, got, want)
		}
	}
}
