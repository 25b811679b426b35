package origin_test

import (
	"go/ast"
	"go/types"
	"testing"

	"github.com/deliverylint/deliverylint/internal/fix/fixtest"
	"github.com/deliverylint/deliverylint/internal/fix/origin"
)

func TestOrigin(t *testing.T) {
	const prelude = `
type pool struct{ name string }
type service struct{ a, b, Exported *pool }
func open(name string) *pool { return &pool{name} }
func reset(**pool) {}
func compare(a, b *pool) {}
`
	const fields = "\nfunc (s *service) run() { compare(s.a, s.b) }"
	for _, test := range []struct {
		name, code     string
		same, distinct bool
	}{
		{"copy", `func f() { a := open("x"); b := a; compare(a, b) }`, true, false},
		{"two calls", `func f() { compare(open("x"), open("x")) }`, false, false},
		{"different arguments", `func f() { compare(open("x"), open("y")) }`, false, true},
		{"two parameters", `func F(a, b *pool) { compare(a, b) }`, false, true},
		{"reassigned", `func f(a *pool) { b := a; b = open("y"); compare(a, b) }`, false, false},
		{"address taken", `func f(a *pool) { b := a; reset(&b); compare(a, b) }`, false, false},
		{"cycle", `func f() { var a, b *pool; a, b = b, a; compare(a, b) }`, false, false},
		{"constructor", `func build(a, b *pool) *service { return &service{a: a, b: b} }; func f(p *pool) { build(p, p) }` + fields, true, false},
		{"second assignment", `func f(p *pool) { s := service{a: p, b: p}; s.b = open("y") }` + fields, false, false},
		{"exported field", `func f(p *pool) { s := service{Exported: p}; compare(p, s.Exported) }`, false, false},
		{"one field", `func f(s *service) { compare(s.a, s.a) }`, true, false},
		{"one field of two values", `func f(s, t *service) { compare(s.a, t.a) }`, false, false},
		{"callback", `func with(p *pool, fn func(*pool)) { fn(p) }; func f(a *pool) { with(a, func(b *pool) { compare(a, b) }) }`, true, false},
		{"function used as a value", `var g = open("x"); var _ = f; func f(a *pool) { compare(a, g) }; func h() { f(g) }`, false, false},
	} {
		t.Run(test.name, func(t *testing.T) {
			p := fixtest.Build(t, prelude+test.code).Package
			m := p.Module
			m.Complete = false
			var args []ast.Expr
			for n := range ast.Preorder(p.Files[0]) {
				if call, ok := n.(*ast.CallExpr); ok && types.ExprString(call.Fun) == "compare" {
					args = call.Args
				}
			}
			a, b := origin.OriginOf(m, p, args[0]), origin.OriginOf(m, p, args[1])
			if a.Same(b) != test.same || a.Distinct(b) != test.distinct {
				t.Errorf("same %v, distinct %v", a.Same(b), a.Distinct(b))
			}
		})
	}
}
