package fix

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"
)

// A Check is an if statement that tests the error of a call.
type Check struct {
	If *ast.IfStmt
	// Call is the call that returns the error.
	Call *ast.CallExpr
	// End is the return, continue or break that ends the body, or nil if it falls through.
	End ast.Stmt
	// Err is the error variable. Made is its assignment, in the if statement or just above it.
	Err  *ast.Ident
	Made *ast.AssignStmt
}

// Returns reports whether the check ends with a return.
func (c Check) Returns() bool {
	_, ok := c.End.(*ast.ReturnStmt)
	return ok
}

// CheckAt returns list[i] as an error check without an else branch, or nil.
func (f *File) CheckAt(list []ast.Stmt, i int) *Check {
	if s, ok := list[i].(*ast.IfStmt); !ok || s.Else != nil {
		return nil
	}
	return f.checkAt(list, i)
}

// CheckOrTell is like CheckAt, but allows an else branch that logs the success.
func (f *File) CheckOrTell(list []ast.Stmt, i int) *Check {
	check := f.checkAt(list, i)
	if check != nil && check.If.Else != nil && (check.End != nil || !f.onlyTells(check.If.Else)) {
		return nil
	}
	return check
}

// checkAt is like CheckAt for a check that may have an else.
func (f *File) checkAt(list []ast.Stmt, i int) *Check {
	s, ok := list[i].(*ast.IfStmt)
	if !ok || len(s.Body.List) == 0 {
		return nil
	}
	cond, ok := s.Cond.(*ast.BinaryExpr)
	if !ok || cond.Op != token.NEQ || !f.Info.Types[cond.Y].IsNil() {
		return nil
	}
	err, ok := cond.X.(*ast.Ident)
	if !ok || !IsError(f.Info.TypeOf(err)) {
		return nil
	}
	from, ok := s.Init.(*ast.AssignStmt)
	if s.Init == nil && i > 0 {
		from, ok = list[i-1].(*ast.AssignStmt)
	}
	if !ok || len(from.Rhs) != 1 || types.ExprString(Final(from.Lhs)) != err.Name {
		return nil
	}
	call := f.errorSource(from.Rhs[0])
	if call == nil {
		return nil
	}
	check := &Check{If: s, Call: call, Err: err, Made: from}
	last := len(s.Body.List) - 1
	for j, inside := range s.Body.List {
		switch {
		case j == last && IsExit(inside):
			check.End = inside
		case !isSimpleStmt(inside):
			return nil
		}
	}
	return check
}

// errorSource returns the call that yields the error x, either as a result or in the Error
// field of a gorm result.
func (f *File) errorSource(x ast.Expr) *ast.CallExpr {
	x = ast.Unparen(x)
	if sel, ok := x.(*ast.SelectorExpr); ok && sel.Sel.Name == "Error" && IsError(f.Info.TypeOf(sel)) {
		x = ast.Unparen(sel.X)
	}
	call, _ := x.(*ast.CallExpr)
	return call
}

// Checked returns the statement list of the call and the indices of its statement and of its
// error check, which is the same statement or the next. check is nil if the error is not
// tested there.
func (s *Site) Checked() (list []ast.Stmt, first, last int, check *Check) {
	list, first = s.Block()
	if list == nil {
		return nil, 0, 0, nil
	}
	last = first
	if check = s.CheckAt(list, last); check == nil && last+1 < len(list) {
		last++
		check = s.CheckAt(list, last)
	}
	if check == nil || check.Call != s.Call {
		return list, first, last, nil
	}
	return list, first, last, check
}

// IsExit reports whether s is a return, break, continue or goto.
func IsExit(s ast.Stmt) bool {
	switch s.(type) {
	case *ast.ReturnStmt, *ast.BranchStmt:
		return true
	}
	return false
}

// isSimpleStmt reports whether s is an expression, assignment or declaration, which has no
// control flow.
func isSimpleStmt(s ast.Stmt) bool {
	switch s.(type) {
	case *ast.ExprStmt, *ast.AssignStmt, *ast.IncDecStmt, *ast.DeclStmt:
		return true
	}
	return false
}

// mayFail reports whether x is a call that returns an error. Calls of package fmt do not
// count.
func (f *File) mayFail(x ast.Expr) bool {
	call, ok := ast.Unparen(x).(*ast.CallExpr)
	if !ok {
		return false
	}
	if sel, ok := call.Fun.(*ast.SelectorExpr); ok {
		if fn, ok := f.Info.Uses[sel.Sel].(*types.Func); ok && fn.Pkg() != nil && fn.Pkg().Path() == "fmt" {
			return false
		}
	}
	return IsError(LastType(f.Info.TypeOf(call)))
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
		case *ast.AssignStmt:
			return slices.ContainsFunc(n.Lhs, func(x ast.Expr) bool { return Root(x) != nil && Root(x).Name == id.Name })
		case *ast.UnaryExpr:
			return n.Op == token.AND && Root(n.X) != nil && f.Info.ObjectOf(Root(n.X)) == f.Info.ObjectOf(id)
		case *ast.ValueSpec:
			return slices.ContainsFunc(n.Names, func(name *ast.Ident) bool { return name.Name == id.Name })
		}
		return false
	})
}
