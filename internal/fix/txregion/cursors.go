package txregion

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// A transaction has one connection, which is busy while a result is being read.

const whileReading = "may run while the rows of an earlier query are open, which keep the connection busy"

// isCursor reports whether t is a result that is read from the connection on demand.
func isCursor(t types.Type) bool {
	name := edit.NameOf(t)
	if name == nil || !slices.Contains([]string{"Rows", "Row", "BatchResults"}, name.Name()) {
		return false
	}
	return ssax.HasMember(t, "Scan") || ssax.HasMember(t, "Close")
}

// hasOpenCursor reports whether a variable in scope at n may hold unread rows.
func (f *frame) hasOpenCursor(n ast.Node) bool {
	return slices.ContainsFunc(f.Vars(n.Pos()), func(v *types.Var) bool {
		return isCursor(v.Type()) && f.sharesConnection(v, n) && !f.isFinished(v, n)
	})
}

// sharesConnection reports whether the cursor v may use the transaction's connection at n.
func (f *frame) sharesConnection(v *types.Var, n ast.Node) bool {
	values := facts.Assignments(f.module, v)
	return len(values) == 0 || slices.ContainsFunc(values, func(o facts.Origin) bool {
		call, _ := o.Call()
		switch {
		case call == nil || edit.ReceiverOf(call) == nil:
			return true
		case call.End() > n.Pos(): // it is assigned here or later
			return false
		case f.goal&joinStatements != 0:
			return edit.Encloses(f.extent, call)
		}
		return facts.Of(f.Package).Class(f.Info.TypeOf(edit.ReceiverOf(call))) != catalog.Pool
	})
}

// isFinished reports whether the code between the last query of v and at reads or closes v.
func (f *frame) isFinished(v *types.Var, at ast.Node) (finished bool) {
	dominates := func(n ast.Node) bool {
		block := slices.IndexFunc(f.Enclosing(n).Around[1:], func(outer ast.Node) bool { return edit.Statements(outer) != nil })
		return n.End() <= at.Pos() && edit.Encloses(f.Enclosing(n).Around[block+1], at)
	}
	isV := func(x ast.Expr) bool { return f.Var(x) == v }
	ast.Inspect(f.Enclosing(at).TopLevel(), func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.DeferStmt:
			return false
		case *ast.AssignStmt:
			if n.End() <= at.Pos() && slices.ContainsFunc(n.Lhs, isV) {
				finished = false
			}
		case *ast.ForStmt:
			if next, ok := n.Cond.(*ast.CallExpr); ok && isV(edit.ReceiverOf(next)) && !breaks(n.Body) && dominates(n) {
				finished = true
			}
		case *ast.CallExpr:
			method, _ := f.Method(n)
			isSingle := edit.NameOf(v.Type()).Name() == "Row"
			isOnCursor := method != nil && isV(edit.ReceiverOf(n))
			closes := isOnCursor && (method.Name() == "Close" || isSingle && method.Name() != "Err")
			// A function that is given the cursor, such as pgx.CollectRows, reads it.
			if (closes || slices.ContainsFunc(n.Args, isV)) && dominates(n) {
				finished = true
			}
		}
		return true
	})
	return finished
}

// checkCursor fails if call, which uses the transaction, may find its connection busy.
func (f *frame) checkCursor(call *ast.CallExpr) {
	if !isCursor(f.Info.TypeOf(edit.ReceiverOf(call))) && f.hasOpenCursor(call) {
		f.fail(call, whileReading)
	}
}

// readsRow reports whether call scans the single row that a variable of the frame holds.
func (f *frame) readsRow(call *ast.CallExpr) bool {
	v := f.Var(edit.ReceiverOf(call))
	if v == nil || !f.covers(v) {
		return false
	}
	isSingleRow := isCursor(v.Type()) && edit.NameOf(v.Type()).Name() == "Row"
	return isSingleRow && f.mayFail(call)
}

// isScan reports whether fn has the name and the type of the method that copies a row, as in
// an interface for both Row and Rows.
func isScan(fn *types.Func) bool {
	if fn == nil || fn.Name() != "Scan" {
		return false
	}
	sig := fn.Signature()
	return sig.Recv() != nil && sig.Variadic() && sig.Params().Len() == 1
}

// breaks reports whether root has a break or goto statement.
func breaks(root ast.Node) bool {
	return edit.Contains(root, func(jump *ast.BranchStmt) bool { return jump.Tok == token.BREAK || jump.Tok == token.GOTO })
}
