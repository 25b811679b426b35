package facts

import (
	"go/ast"
	"go/constant"
	"go/types"
	"slices"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
)

// StatusOf returns the HTTP status among the constant arguments of a call, or 0.
func StatusOf(f *edit.File, call *ast.CallExpr) int64 { return StatusIn(f, call.Args...) }

// StatusIn returns the first of the values that is a constant HTTP status, or 0.
func StatusIn(f *edit.File, values ...ast.Expr) int64 {
	for _, arg := range values {
		if value := f.Info.Types[arg].Value; value != nil && value.Kind() == constant.Int {
			if status, _ := constant.Int64Val(value); 200 <= status && status < 600 {
				return status
			}
		}
	}
	return 0
}

// AnswersSuccess reports whether n passes a 2xx status to a call.
func AnswersSuccess(f *edit.File, n ast.Node) bool {
	return edit.Contains(n, func(call *ast.CallExpr) bool { return StatusOf(f, call)/100 == 2 })
}

// MayAnswer reports whether stmt may respond to a request or settle a message.
func MayAnswer(f *edit.File, stmt ast.Stmt) bool {
	isResponder := func(v *types.Var) bool { return ssax.IsResponder(v.Type()) }
	return !f.Tells(stmt) && f.UsesVar(stmt, isResponder) || EffectsOf(f.Package, stmt).Any(Settles)
}

// WatchedErrors returns the error variables by which the function of s may choose its answer as it returns:
//
//	var err error
//	defer func() { if err != nil { w.WriteHeader(500) } }()
//
// New code has an err of its own, so its failure would pass for a success. A result is no such variable,
// since a return sets it.
func WatchedErrors(s *edit.Site) (watched []*types.Var) {
	for lit := range edit.All[*ast.FuncLit](s.Body()) {
		if !runsInPlace(s, lit) && !onlyEndsTx(s, lit.Body) {
			watched = append(watched, outerErrors(s, lit)...)
		}
	}
	for stmt := range edit.Own[*ast.DeferStmt](s.Body()) {
		for _, arg := range stmt.Call.Args {
			if edit.Is[*ast.UnaryExpr](arg) && !onlyEndsTx(s, stmt.Call) { // as in defer answer(w, &err)
				watched = append(watched, outerErrors(s, arg)...)
			}
		}
	}
	return watched
}

// runsInPlace reports whether lit is taken to have run before the function of s returns.
func runsInPlace(s *edit.Site, lit *ast.FuncLit) bool {
	around := s.Enclosing(lit).Around
	call, isInCall := around[1].(*ast.CallExpr)
	switch {
	case slices.ContainsFunc(around, edit.Is[*ast.DeferStmt]):
		return false
	case !isInCall: // it is kept in a variable, a field or a list, which a deferred call may run
		return false
	case call.Fun == lit:
		return true
	case s.Info.Types[call.Fun].IsBuiltin(): // append keeps it too
		return false
	}
	return !MayAnswer(s.File, lit.Body) // a callee may keep it, which matters if it answers
}

// outerErrors returns the local error variables that n uses and does not declare.
func outerErrors(s *edit.Site, n ast.Node) (list []*types.Var) {
	for _, v := range s.VarsIn(n) {
		if v.Kind() == types.LocalVar && edit.IsError(v.Type()) && !edit.Declares(n, v) {
			list = append(list, v)
		}
	}
	return list
}

// onlyEndsTx reports whether n at most logs and ends a transaction. A fix adds a rollback of its own where that is needed.
func onlyEndsTx(s *edit.Site, n ast.Node) bool {
	doesMore := func(call *ast.CallExpr) bool {
		stmt := &ast.ExprStmt{X: call}
		isHarmless := EffectsOf(s.Package, call) == Transacts || s.Tells(stmt) || IsQuiet(s.File, call, nil)
		return !isHarmless || MayAnswer(s.File, stmt)
	}
	return !edit.Contains(n, doesMore) && !edit.Contains(n, edit.Is[*ast.SendStmt])
}

// OutlivesReturn reports whether code may learn of a failure from the variable err after the function of s has returned.
func OutlivesReturn(s *edit.Site, err ast.Expr) bool {
	v := s.Var(edit.Root(err))
	if v == nil || slices.Contains(WatchedErrors(s), v) {
		return true
	}
	isOwn := edit.Declares(s.Body(), v) // and so neither a captured variable nor a field of a parameter
	return !isOwn && !edit.EndsInError(s.Results())
}
