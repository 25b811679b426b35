package facts

import (
	"go/ast"
	"go/types"
	"slices"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
)

// This file finds the publishers that drop their messages while they are not connected.

// MayDrop reports whether the publisher of s, in program, may report success without sending. It may have an
// implementation that sends nothing, or one that skips its send:
//
//	if b.js == nil { return nil }
func MayDrop(s *edit.Site, program *types.Package) bool {
	seen := map[ast.Node]bool{}
	var mayDrop func(f *edit.File, call *ast.CallExpr) bool
	mayDrop = func(f *edit.File, call *ast.CallExpr) bool {
		name := call.Fun
		if sel, ok := name.(*ast.SelectorExpr); ok {
			name = sel.Sel
		}
		for _, fn := range funcsNamedBy(f, name) {
			if seen[fn.Node] || !fn.IsPartOf(program) { // as a package of mocks is not
				continue
			}
			seen[fn.Node] = true
			sends := slices.DeleteFunc(slices.Collect(edit.All[*ast.CallExpr](fn.Node)), func(inner *ast.CallExpr) bool {
				return search(fn.File, inner, mentioned, isPublish) == absent
			})
			dropsBelow := func(send *ast.CallExpr) bool { return mayDrop(fn.File, send) }
			if len(sends) == 0 || maySkip(fn, sends[0]) || slices.ContainsFunc(sends, dropsBelow) {
				return true
			}
		}
		return false
	}
	return mayDrop(s.File, s.Call)
}

// maySkip reports whether fn may end before call, or go around it, without a failure.
func maySkip(fn *edit.Func, call *ast.CallExpr) bool {
	endsEarly := func(ret *ast.ReturnStmt) bool { return ret.End() <= call.Pos() && !ReturnsFailure(fn.File, ret) }
	isBranch := func(n ast.Node) bool {
		test, isIf := n.(*ast.IfStmt)
		return isIf && call.Pos() > test.Body.Pos() || edit.Is[*ast.CaseClause](n)
	}
	return edit.Contains(fn.Node, endsEarly) || slices.ContainsFunc(fn.Enclosing(call).Around, isBranch)
}
