package facts

import (
	"go/ast"
	"go/types"
	"slices"
	"strings"

	"golang.org/x/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
)

// callsOfFunction returns the calls outside tests that may run the function of s, which has an error
// result. They include calls of interface methods and of function values.
func callsOfFunction(s *edit.Site) (sites []*edit.Site) {
	m := s.Module
	var calls []Origin
	if decl, ok := s.Function().(*ast.FuncDecl); ok {
		fn, _ := s.Info.Defs[decl.Name].(*types.Func)
		calls = CallsOf(m, fn)
	}
	for _, o := range slices.Concat(calls, ownOrigins(m, indirectCalls(m)[s.Function()]...)) {
		pos := o.Pkg.Fset.Position(o.Expr.(*ast.CallExpr).Lparen)
		if caller := m.FuncAt(pos); caller != nil && !strings.HasSuffix(pos.Filename, "_test.go") {
			sites = append(sites, caller.Enclosing(o.Expr))
		}
	}
	return sites
}

// indirectCalls returns, by callee, the calls with an error result that [Module.CallsOf] does not list.
// Like [Module.index], it shares the result of a base module.
func indirectCalls(m *edit.Module) map[ast.Node][]Origin {
	m = m.Original()
	if cachesOf(m).indirect != nil {
		return cachesOf(m).indirect
	}
	cachesOf(m).indirect = map[ast.Node][]Origin{}
	for _, p := range m.Packages {
		for _, f := range p.Files {
			for call := range edit.All[*ast.CallExpr](f) {
				fn := typeutil.StaticCallee(p.Info, call)
				if isDirect := fn != nil && fn == fn.Origin(); isDirect {
					continue
				}
				if t := p.Info.TypeOf(call); t == nil || !edit.IsError(edit.LastType(t)) {
					continue
				}
				for _, callee := range Callees(p, call) {
					cachesOf(m).indirect[callee.Node] = append(cachesOf(m).indirect[callee.Node], Origin{Pkg: p, Expr: call})
				}
			}
		}
	}
	return cachesOf(m).indirect
}
