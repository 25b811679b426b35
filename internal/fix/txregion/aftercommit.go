package txregion

import (
	"go/ast"
	"go/types"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
)

// This file checks work that the code itself leaves to the commit of the unit:
//
//	dbtx.AfterCommit(ctx, func() { cache.Del(ctx, key) })

// afterCommitFunc is the function of dbtx that runs its argument after the commit.
const afterCommitFunc = "AfterCommit"

// afterCommit handles a call of that function.
func (f *frame) afterCommit(call *ast.CallExpr) {
	if f.ownsContext {
		f.fail(call, "would run after its context is canceled")
	}
	f.pass(call.Args[0])
	f.cacheLags = f.cacheLags || facts.EffectsOf(f.Package, call).Any(facts.WritesStore)
	f.assume("the code at " + f.place(call) + ", which now runs after the commit, is not needed after a rollback")
}

// cancelsContext reports whether root derives a context that it can cancel.
func cancelsContext(file *edit.File, root ast.Node) bool {
	for call := range edit.All[*ast.CallExpr](root) {
		if results, ok := file.Info.TypeOf(call).(*types.Tuple); ok && results.Len() == 2 && edit.IsContext(results.At(0).Type()) {
			if _, isCancel := results.At(1).Type().Underlying().(*types.Signature); isCancel {
				return true
			}
		}
	}
	return false
}
