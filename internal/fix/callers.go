package fix

import (
	"go/ast"
	"go/types"
	"slices"
	"strings"

	"golang.org/x/tools/go/types/typeutil"
)

// callsOfFunction returns the calls outside tests that may run the function of s, which has an error
// result. They include calls of interface methods and of function values.
func (s *Site) callsOfFunction() (sites []*Site) {
	m := s.Module
	var calls []Origin
	if decl, ok := s.Function().(*ast.FuncDecl); ok {
		fn, _ := s.Info.Defs[decl.Name].(*types.Func)
		calls = m.CallsOf(fn)
	}
	for _, o := range slices.Concat(calls, m.own(m.indirectCalls()[s.Function()]...)) {
		pos := o.Pkg.Fset.Position(o.Expr.(*ast.CallExpr).Lparen)
		if caller := m.FuncAt(pos); caller != nil && !strings.HasSuffix(pos.Filename, "_test.go") {
			sites = append(sites, caller.Enclosing(o.Expr))
		}
	}
	return sites
}

// indirectCalls returns, by callee, the calls with an error result that [Module.CallsOf] does not list.
// Like [Module.index], it shares the result of a base module.
func (m *Module) indirectCalls() map[ast.Node][]Origin {
	if m.base != nil {
		return m.base.indirectCalls()
	}
	if m.indirect != nil {
		return m.indirect
	}
	m.indirect = map[ast.Node][]Origin{}
	for _, p := range m.Packages {
		for _, f := range p.Files {
			for call := range All[*ast.CallExpr](f) {
				fn := typeutil.StaticCallee(p.Info, call)
				if isDirect := fn != nil && fn == fn.Origin(); isDirect {
					continue
				}
				if t := p.Info.TypeOf(call); t == nil || !IsError(LastType(t)) {
					continue
				}
				for _, callee := range p.Callees(call) {
					m.indirect[callee.Node] = append(m.indirect[callee.Node], Origin{Pkg: p, Expr: call})
				}
			}
		}
	}
	return m.indirect
}
