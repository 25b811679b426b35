package edit

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"
)

// IsExit reports whether s is a return, break, continue or goto.
func IsExit(s ast.Stmt) bool { return Is[*ast.ReturnStmt](s) || Is[*ast.BranchStmt](s) }

// IsSimpleStmt reports whether s is an expression, assignment or declaration, which has no
// control flow.
func IsSimpleStmt(s ast.Stmt) bool {
	switch s.(type) {
	case *ast.ExprStmt, *ast.AssignStmt, *ast.IncDecStmt, *ast.DeclStmt:
		return true
	}
	return false
}

// mayFail reports whether call returns an error. Calls of package fmt do not count.
func (f *File) mayFail(call *ast.CallExpr) bool {
	if sel, ok := call.Fun.(*ast.SelectorExpr); ok {
		if fn, ok := f.Info.Uses[sel.Sel].(*types.Func); ok && fn.Pkg() != nil && fn.Pkg().Path() == "fmt" {
			return false
		}
	}
	return EndsInError(f.ResultsOf(call))
}

// MentionsError reports whether x contains an expression of type error.
func (f *File) MentionsError(x ast.Expr) bool {
	return Contains(x, func(e ast.Expr) bool { return IsError(f.Info.TypeOf(e)) })
}

// Plain reports whether x is an identifier or a chain of field selections on one, such as
// a.b.c.
func Plain(x ast.Expr) bool {
	switch x := x.(type) {
	case *ast.Ident:
		return x.Name != "_"
	case *ast.SelectorExpr:
		return Plain(x.X)
	}
	return false
}

// Root returns the leftmost identifier of a selector chain, or nil.
func Root(x ast.Expr) *ast.Ident {
	for {
		switch e := x.(type) {
		case *ast.Ident:
			return e
		case *ast.SelectorExpr:
			x = e.X
		default:
			return nil
		}
	}
}

// Mentions reports whether n contains an identifier with the given name.
func Mentions(n ast.Node, name string) bool {
	return Contains(n, func(id *ast.Ident) bool { return id.Name == name })
}

// Keeps reports whether the statements leave id unchanged: none redeclares it, assigns to it
// or takes its address.
func (f *File) Keeps(list []ast.Stmt, id *ast.Ident) bool {
	return id != nil && !Contains(&ast.BlockStmt{List: list}, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.UnaryExpr:
			return n.Op == token.AND && Root(n.X) != nil && f.Info.ObjectOf(Root(n.X)) == f.Info.ObjectOf(id)
		case *ast.ValueSpec:
			return slices.ContainsFunc(n.Names, func(name *ast.Ident) bool { return name.Name == id.Name })
		}
		return slices.ContainsFunc(Targets(n), func(x ast.Expr) bool { return Root(x) != nil && Root(x).Name == id.Name })
	})
}

// Breaks reports whether root has a break or goto statement.
func Breaks(root ast.Node) bool {
	return Contains(root, func(jump *ast.BranchStmt) bool { return jump.Tok == token.BREAK || jump.Tok == token.GOTO })
}
