package facts

import (
	"go/ast"
	"go/types"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/origin"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/query/recovery"
)

// JoinsCarriedTx reports whether the call of s runs one ordinary statement, through the transaction
// that its context carries, and then returns its error. Later code could fail, which would now undo the
// write, or expect it to be committed.
func JoinsCarriedTx(s *edit.Site) bool {
	const statements = ReadsStore | WritesStore
	code := Below(s.File, s.Call)[1:]
	if len(code) == 0 || MayIgnoreCarriedTx(s) || !IsQuiet(s.File, s.Call, s.Call) || EffectsOf(s.Package, s.Call).Any(Transacts|Publishes|CallsOut|Settles) {
		return false
	}
	for _, fn := range code {
		isParam := func(x ast.Expr) bool {
			v := fn.Var(x)
			return v != nil && edit.IsContext(v.Type()) && v.Kind() == types.ParamVar && len(origin.Assignments(fn.Module, v)) == 0
		}
		for i, at := range OuterCalls(fn.File, fn.Node, statements) {
			if i > 0 || !isLastStep(at) {
				return false
			}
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

// isLastStep reports whether the function of s does nothing after that call but return its error.
func isLastStep(s *edit.Site) bool {
	h := HandlingOf(s)
	runsLater := func(stmt ast.Stmt) bool { return edit.Is[*ast.GoStmt](stmt) || edit.Is[*ast.DeferStmt](stmt) }
	if h == nil || h.OnSuccess != nil || s.Innermost() != s.Function() || edit.Contains(s.Body(), runsLater) {
		return false
	}
	return !slices.ContainsFunc(s.Behind(), func(stmt ast.Stmt) bool {
		return !slices.Contains(h.Stmts(), stmt) && !s.Tells(stmt) && s.Source(stmt) != "return nil"
	})
}

// IsPlainTxHelper reports whether a statement means the same in the callback of a helper as by itself. The helper
// must use default options, run no statement of its own, and return the errors of the callback and the commit.
func IsPlainTxHelper(f *edit.File, helper *ast.FuncDecl) bool {
	isOption := func(x ast.Expr) bool {
		lit, isLiteral := x.(*ast.CompositeLit)
		return strings.HasSuffix(f.Info.TypeOf(x).String(), ".TxOptions") && !f.Info.Types[x].IsNil() && !(isLiteral && len(lit.Elts) == 0)
	}
	return !edit.Contains(helper.Body, func(call *ast.CallExpr) bool {
		s, info := f.Enclosing(call), Describe(f.Package, call)
		isCallback := f.Var(call.Fun) != nil && f.Var(call.Fun).Kind() == types.ParamVar
		switch {
		case info.Kind == catalog.Rollback, f.Tells(&ast.ExprStmt{X: call}):
			return false
		case f.ResultsOf(call).Len() == 2 && edit.TypeName(f.ResultsOf(call).At(1).Type()) == "context.CancelFunc": // a deadline
			return true
		case isCallback, info.Kind == catalog.Begin, info.Kind == catalog.Commit, info.Kind == catalog.RunInTx:
			return isCallback && skipsTx(s) || slices.ContainsFunc(call.Args, isOption) || s.Innermost() != s.Function() || !AfterError(s).ReturnsError()
		}
		return len(info.Statements) > 0 || !edit.Is[*ast.FuncLit](call.Fun) && EffectsOf(f.Package, call) != 0
	})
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

// HandlesBelow returns the variables and fields with a library's handle that the call of s and its callees mention.
func HandlesBelow(s *edit.Site) (handles []origin.Origin) {
	for _, fn := range Below(s.File, s.Call) {
		for x := range edit.All[ast.Expr](fn.Node) {
			if tv := fn.Info.Types[x]; tv.IsValue() && edit.Plain(x) && Of(fn.Package).Class(tv.Type) != "" {
				handles = append(handles, origin.Origin{Pkg: fn.Package, Expr: x})
			}
		}
	}
	return handles
}

// helperCode returns the functions of the module that the call of a transaction helper runs, without its callback.
func helperCode(run *edit.Site) []*edit.Func {
	bare := *run.Call
	bare.Args = nil
	return slices.DeleteFunc(Below(run.File, &bare), func(fn *edit.Func) bool { return edit.Encloses(run.Call, fn.Node) })
}

// inHelper reports whether a call in the helper of run satisfies match. isCallback is set for one of a parameter.
func inHelper(run *edit.Site, match func(s *edit.Site, isCallback bool) bool) bool {
	return slices.ContainsFunc(helperCode(run), func(fn *edit.Func) bool {
		return edit.Contains(fn.Node, func(call *ast.CallExpr) bool {
			v := fn.Var(call.Fun)
			return match(fn.Enclosing(call), v != nil && v.Kind() == types.ParamVar)
		})
	})
}

// MayRunAgain reports whether the call of a transaction helper may run its callback more than once.
func MayRunAgain(run *edit.Site) bool {
	repeats := func(s *edit.Site, isCallback bool) bool {
		if method, _ := s.Method(s.Call); method == nil && Describe(s.Package, s.Call).Kind == catalog.RunInTx {
			return true // unlike a pool's method, a function such as crdb.ExecuteTx may retry
		}
		isReused := func(v *types.Var) bool {
			_, isFunc := v.Type().Underlying().(*types.Signature)
			return isFunc && v.Kind() == types.ParamVar && origin.Uses(s.Module, v) > 1
		}
		if s.UsesVar(s.Call, isReused) && !isCallback {
			return true
		}
		isPassedOn := edit.Is[*ast.FuncLit](s.Function()) && TxRunner(s) == nil && !slices.ContainsFunc(s.Around, edit.Is[*ast.DeferStmt])
		return (isCallback || EffectsOf(s.Package, s.Call).Any(Transacts)) && (edit.LoopBody(s.Innermost()) != nil || isPassedOn)
	}
	return inHelper(run, repeats) || Describe(run.Package, run.Call).Kind == catalog.RunInTx && repeats(run, false)
}

// MayForgive reports whether the call of a transaction helper may succeed although its callback has failed.
func MayForgive(run *edit.Site) bool {
	isSuccess := func(r reaction) bool { return r == ignores || r == logsAndGoesOn || r == logsAndLeaves }
	return inHelper(run, func(s *edit.Site, isCallback bool) bool {
		if !isCallback && !RunsTransaction(s.Package, s.Call) || !edit.IsError(s.Info.TypeOf(s.Call)) || !edit.EndsInError(s.Results()) {
			return false
		}
		after := AfterError(s)
		return !after.Repeats && slices.ContainsFunc(after.ends, isSuccess)
	})
}

// MaySkipTx reports whether the call of a transaction helper may run its callback without one.
func MaySkipTx(run *edit.Site) bool {
	return inHelper(run, func(s *edit.Site, isCallback bool) bool { return isCallback && skipsTx(s) })
}

// skipsTx reports whether s passes on its context unchanged, in a branch that does not depend on what that holds.
func skipsTx(s *edit.Site) bool {
	branch := slices.IndexFunc(s.Around, edit.Is[*ast.BlockStmt])
	if len(s.Call.Args) != 1 || s.Var(s.Call.Args[0]) == nil {
		return false
	}
	ctx := s.Var(s.Call.Args[0])
	isReplaced := func(o origin.Origin) bool { return o.Expr != nil && o.Expr.Pos() < s.Call.Pos() }
	test, _ := s.Around[branch+1].(*ast.IfStmt)
	return test != nil && !slices.ContainsFunc(origin.Assignments(s.Module, ctx), isReplaced) && !slices.Contains(Ingredients(s.Package, test.Cond), ctx)
}

// MayIgnoreCarriedTx reports whether code below the call of s takes the transaction of its context only under a further condition:
//
//	if tx, ok := ctx.Value(txKey{}).(pgx.Tx); ok && s.joins {
func MayIgnoreCarriedTx(s *edit.Site) bool {
	return slices.ContainsFunc(Below(s.File, s.Call), func(fn *edit.Func) bool {
		isLookup := func(x *ast.TypeAssertExpr) bool {
			call, ok := x.X.(*ast.CallExpr)
			return ok && x.Type != nil && fn.Is(call, "context", "Context", "Value") && Of(fn.Package).Class(fn.Info.TypeOf(x.Type)) == catalog.Tx
		}
		return edit.Contains(fn.Node, func(test *ast.IfStmt) bool {
			isOther := func(id *ast.Ident) bool { return fn.Var(id) != nil && !edit.Declares(test.Init, fn.Var(id)) }
			return test.Init != nil && edit.Contains(test.Init, isLookup) && edit.Contains(test.Cond, isOther)
		})
	})
}

// HelperWrites reports whether the transaction helper that run calls may itself modify some of the memory.
func HelperWrites(run *edit.Site, memory Memory) bool {
	return slices.ContainsFunc(helperCode(run), func(fn *edit.Func) bool {
		isRead := func(x ast.Expr) bool { return memory.Vars[origin.VariableOf(fn.Package, x)] }
		return edit.Contains(fn.Node, func(n ast.Node) bool { return slices.ContainsFunc(placesSetBy(fn.File, n), isRead) })
	})
}
