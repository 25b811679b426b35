package txregion

import (
	"go/ast"
	"go/types"
	"slices"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/fix/origin"
)

// A transaction has one connection, which is busy while a result is being read.

const whileReading = "may run before the rows of an earlier query are closed, which one transaction does not allow"

// hasOpenCursor reports whether a variable in scope at n may hold unread rows.
func (f *frame) hasOpenCursor(n ast.Node) bool {
	return slices.ContainsFunc(f.Vars(n.Pos()), func(v *types.Var) bool {
		return facts.IsCursor(v.Type()) && f.sharesConnection(v, n) && !facts.IsFinished(f.File, v, n.Pos())
	})
}

// sharesConnection reports whether the cursor v may use the transaction's connection at n.
func (f *frame) sharesConnection(v *types.Var, n ast.Node) bool {
	values := origin.Assignments(f.module, v)
	return len(values) == 0 || slices.ContainsFunc(values, func(o origin.Origin) bool {
		call, _ := o.Call()
		if call == nil || edit.ReceiverOf(call) == nil {
			return true
		}
		return call.End() <= n.Pos() && edit.Encloses(f.extent, call) // the region assigns it before n
	})
}

// checkCursor fails if call, which uses the transaction, may find its connection busy.
func (f *frame) checkCursor(call *ast.CallExpr) {
	if !facts.IsCursor(f.Info.TypeOf(edit.ReceiverOf(call))) && f.hasOpenCursor(call) {
		f.fail(call, whileReading)
	}
}

// readsRow reports whether call scans the single row that a variable of the frame holds.
func (f *frame) readsRow(call *ast.CallExpr) bool {
	v := f.Var(edit.ReceiverOf(call))
	if v == nil || !f.covers(v) {
		return false
	}
	isSingleRow := facts.IsCursor(v.Type()) && edit.NameOf(v.Type()).Name() == "Row"
	return isSingleRow && f.mayFail(call)
}
