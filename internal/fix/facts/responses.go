package facts

import (
	"go/ast"
	"go/constant"
	"go/types"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
)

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

// MayAnswer reports whether stmt may respond to a request or settle a message.
func MayAnswer(f *edit.File, stmt ast.Stmt) bool {
	isResponder := func(v *types.Var) bool { return ssax.IsResponder(v.Type()) }
	return !f.Tells(stmt) && f.UsesVar(stmt, isResponder) || EffectsOf(f.Package, stmt).Any(Settles)
}
