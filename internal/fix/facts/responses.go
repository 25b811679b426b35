package facts

import (
	"go/ast"
	"go/constant"
	"slices"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
)

// ReportsFailure reports whether the error branch of h does nothing but report the failure and return.
func ReportsFailure(s *edit.Site, h *Handling) bool {
	ret, _ := h.End().(*ast.ReturnStmt)
	if ret == nil || EffectsOf(s.Package, h.OnError).Any(Durable) || AnswersSuccess(s.File, h.OnError) {
		return false
	}
	if edit.EndsInError(s.Results()) && (len(ret.Results) == 0 || s.Info.Types[edit.Final(ret.Results)].IsNil()) {
		return false // the caller would see a success, or the value of another variable
	}
	return !slices.ContainsFunc(h.OnError.List, func(stmt ast.Stmt) bool { return stmt != ret && !edit.IsSimpleStmt(stmt) })
}

// StatusOf returns the HTTP status among the constant arguments of a call, or 0.
func StatusOf(f *edit.File, call *ast.CallExpr) int64 {
	for _, arg := range call.Args {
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
