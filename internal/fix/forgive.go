package fix

import (
	"go/ast"
	"go/types"
	"slices"

	"golang.org/x/tools/go/types/typeutil"
)

// This file finds code that turns an error into a success without a branch at the failed call. A
// transaction cannot go on after such a failure, and its rollback would go unreported.

// Forgives reports whether root may replace the error spelled err by nil: it assigns nil to it, or
// passes it to a filter such as ignoreDuplicate(err).
func (f *File) Forgives(root ast.Node, err string) bool {
	return Contains(root, func(s *ast.AssignStmt) bool { return f.assignsNil(s, err) }) ||
		Contains(root, func(call *ast.CallExpr) bool { return f.Filters(call, err) })
}

func (f *File) assignsNil(s *ast.AssignStmt, target string) bool {
	i := slices.IndexFunc(s.Lhs, func(x ast.Expr) bool { return types.ExprString(x) == target })
	return i >= 0 && len(s.Lhs) == len(s.Rhs) && f.Info.Types[s.Rhs[i]].IsNil()
}

// Filters reports whether call passes the error spelled err to a function of the module that may
// return nil for it.
func (f *File) Filters(call *ast.CallExpr, err string) bool {
	isErr := func(arg ast.Expr) bool { return types.ExprString(arg) == err }
	if !IsError(f.Info.TypeOf(call)) || !slices.ContainsFunc(call.Args, isErr) {
		return false
	}
	return f.StaticCallee(call) != nil && !f.isNonNil(call, []string{err}, 0)
}

// DeferredForgiver returns a defer statement that may replace the error of the function of s by nil.
// It returns nil if there is none.
func (s *Site) DeferredForgiver() *ast.DeferStmt {
	results := s.Results()
	if !EndsInError(results) || results.At(results.Len()-1).Name() == "" {
		return nil
	}
	err := results.At(results.Len() - 1).Name()
	for stmt := range Own[*ast.DeferStmt](s.Body()) {
		if s.Forgives(stmt, err) || s.forgivesThroughPointer(stmt.Call, err) {
			return stmt
		}
	}
	return nil
}

// forgivesThroughPointer reports whether call passes &err to a function that may set it to nil.
func (f *File) forgivesThroughPointer(call *ast.CallExpr, err string) bool {
	i := slices.IndexFunc(call.Args, func(arg ast.Expr) bool { return types.ExprString(arg) == "&"+err })
	helper := f.StaticCallee(call)
	if i < 0 || helper == nil {
		return false
	}
	params := typeutil.StaticCallee(f.Info, call).Signature().Params()
	return i < params.Len() && helper.Forgives(helper.Node, "*"+params.At(i).Name())
}

// StaticCallee returns the function of the module that call names, or nil.
func (p *Package) StaticCallee(call *ast.CallExpr) *Func {
	if fn := typeutil.StaticCallee(p.Info, call); fn != nil && p.Module != nil {
		return p.Module.FuncAt(p.Fset.Position(fn.Pos()))
	}
	return nil
}
