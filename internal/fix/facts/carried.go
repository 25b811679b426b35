package facts

import (
	"go/ast"
	"go/types"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/query/recovery"
)

// JoinsCarriedTx reports whether the call of s only runs ordinary statements, each through the transaction
// that its context carries, and fails if one of them does.
func JoinsCarriedTx(s *edit.Site) bool {
	const statements = ReadsStore | WritesStore
	code := Below(s.File, s.Call)[1:]
	if len(code) == 0 || EffectsOf(s.Package, s.Call).Any(Transacts|Publishes|CallsOut|Settles) {
		return false
	}
	for _, fn := range code {
		isParam := func(x ast.Expr) bool {
			v := fn.Var(x)
			return v != nil && edit.IsContext(v.Type()) && v.Kind() == types.ParamVar && len(Assignments(fn.Module, v)) == 0
		}
		for _, at := range OuterCalls(fn.File, fn.Node, statements) {
			if at.Function() != fn.Node || !edit.Contains(at.Call, isParam) || !AfterError(at).ReturnsError() {
				return false
			}
			for call := range edit.All[*ast.CallExpr](at.Call) {
				if Describe(fn.Package, call).Effects.Any(statements) && !usesCarriedTx(fn.Enclosing(call)) {
					return false
				}
			}
		}
	}
	return true
}

// usesCarriedTx is like JoinsCarriedTx for the call of a library.
func usesCarriedTx(s *edit.Site) bool {
	info := Describe(s.Package, s.Call)
	if info.KeyValue || slices.ContainsFunc(info.Statements, func(st Statement) bool { return st.Form != OrdinaryStatement }) {
		return false
	}
	return holdsForAll(operationOf(s), func(c ir.Call) bool {
		return c.Node.HasEffect(func(e *ir.Effect) bool {
			from, ok := recovery.HandleParamOf(Of(s.Package).prog.Values, c.Func, e.Handle)
			return ok && strings.HasSuffix(c.Func.Params[from.Param].Type, "Context")
		})
	})
}
