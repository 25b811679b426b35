package origin

import (
	"go/ast"
	"go/types"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
)

// Sources returns the expressions whose values each variable, field, parameter and result of m may get.
// Unlike [OriginOf], which says what a value must be, it lets a collection stand for its elements and
// leaves out what is not known. callees returns the functions of m that a call may run.
func Sources(m *edit.Module, callees func(*ast.CallExpr) []*types.Func) map[*types.Var][]Origin {
	ix, sources := indexOf(m), map[*types.Var][]Origin{}
	for _, table := range []map[*types.Var][]Origin{ix.assigned, ix.flows} {
		for v, values := range table {
			for _, o := range values {
				if o.Expr != nil && !o.Out {
					sources[v] = append(sources[v], o)
				}
			}
		}
	}
	pass := func(site Origin, sig *types.Signature) {
		params := sig.Params()
		for i, arg := range argumentsOf(site) {
			if params.Len() > 0 { // a variadic parameter gets all further arguments
				param := params.At(min(i, params.Len()-1))
				sources[param] = append(sources[param], arg)
			}
		}
	}
	for _, site := range ix.allCalls {
		for _, fn := range callees(site.Expr.(*ast.CallExpr)) {
			pass(site, fn.Signature())
		}
	}
	// A call of a variable runs the literals that it holds, as in withChannel(func(ch *amqp.Channel) error { ... }).
	for _, site := range ix.allCalls {
		for _, held := range sources[VariableOf(site.Pkg, site.Expr.(*ast.CallExpr).Fun)] {
			if sig, ok := held.Pkg.Info.TypeOf(held.Expr).(*types.Signature); ok && edit.Is[*ast.FuncLit](held.Expr) {
				pass(site, sig)
			}
		}
	}
	return sources
}

// argumentsOf returns the values that a call passes. In f(g()), those are the results of g.
func argumentsOf(site Origin) (values []Origin) {
	args := site.Expr.(*ast.CallExpr).Args
	n := len(args)
	if n == 1 {
		if results, ok := site.Pkg.Info.TypeOf(args[0]).(*types.Tuple); ok {
			n = results.Len()
		}
	}
	for i := range n {
		values = append(values, assignedValue(site.Pkg, args, i))
	}
	return values
}

// ObjectOf returns the object that x names, or nil. An element stands for its container.
func ObjectOf(p *edit.Package, x ast.Expr) types.Object {
	switch x := ast.Unparen(x).(type) {
	case *ast.Ident:
		return p.Info.ObjectOf(x)
	case *ast.SelectorExpr:
		return p.Info.ObjectOf(x.Sel)
	case *ast.IndexExpr:
		return ObjectOf(p, x.X)
	}
	return nil
}

// VariableOf is like [ObjectOf] for a variable or field.
func VariableOf(p *edit.Package, x ast.Expr) *types.Var {
	if v, ok := ObjectOf(p, x).(*types.Var); ok {
		return v.Origin()
	}
	return nil
}
