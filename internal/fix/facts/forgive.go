package facts

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"

	"golang.org/x/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
)

// This file finds code that turns an error into a success without a branch at the failed call. A
// transaction cannot go on after such a failure, and its rollback would go unreported.

// Forgives reports whether root may replace the error spelled err by nil: it assigns nil to it, or
// passes it to a filter such as ignoreDuplicate(err).
func Forgives(f *edit.File, root ast.Node, err string) bool {
	return edit.Contains(root, func(s *ast.AssignStmt) bool { return assignsNil(f, s, err) }) ||
		edit.Contains(root, func(call *ast.CallExpr) bool { return Filters(f, call, err) })
}

func assignsNil(f *edit.File, s *ast.AssignStmt, target string) bool {
	i := slices.IndexFunc(s.Lhs, func(x ast.Expr) bool { return types.ExprString(x) == target })
	return i >= 0 && len(s.Lhs) == len(s.Rhs) && f.Info.Types[s.Rhs[i]].IsNil()
}

// Filters reports whether call passes the error spelled err to a function of the module that may
// return nil for it.
func Filters(f *edit.File, call *ast.CallExpr, err string) bool {
	isErr := func(arg ast.Expr) bool { return types.ExprString(arg) == err }
	if !edit.IsError(f.Info.TypeOf(call)) || !slices.ContainsFunc(call.Args, isErr) {
		return false
	}
	return StaticCallee(f.Package, call) != nil && !isNonNil(f, call, []string{err}, 0)
}

// DeferredForgiver returns a defer statement that may replace the error of the function of s by nil.
// It returns nil if there is none.
func DeferredForgiver(s *edit.Site) *ast.DeferStmt {
	results := s.Results()
	if !edit.EndsInError(results) || results.At(results.Len()-1).Name() == "" {
		return nil
	}
	err := results.At(results.Len() - 1).Name()
	for stmt := range edit.Own[*ast.DeferStmt](s.Body()) {
		if Forgives(s.File, stmt, err) || forgivesThroughPointer(s.File, stmt.Call, err) {
			return stmt
		}
	}
	return nil
}

// forgivesThroughPointer reports whether call passes &err to a function that may set it to nil.
func forgivesThroughPointer(f *edit.File, call *ast.CallExpr, err string) bool {
	i := slices.IndexFunc(call.Args, func(arg ast.Expr) bool { return types.ExprString(arg) == "&"+err })
	helper := StaticCallee(f.Package, call)
	if i < 0 || helper == nil {
		return false
	}
	params := typeutil.StaticCallee(f.Info, call).Signature().Params()
	return i < params.Len() && Forgives(helper.File, helper.Node, "*"+params.At(i).Name())
}

// StaticCallee returns the function of the module that call names, or nil.
func StaticCallee(p *edit.Package, call *ast.CallExpr) *edit.Func {
	if fn := typeutil.StaticCallee(p.Info, call); fn != nil && p.Module != nil {
		return p.Module.FuncAt(p.Fset.Position(fn.Pos()))
	}
	return nil
}

// ForgivingCaller returns a call that gets the error of the function of s, perhaps through other
// functions, and takes some errors of a failed statement for a success. It returns nil if there is none.
func ForgivingCaller(s *edit.Site) *edit.Site { return forgivingCaller(s, map[ast.Node]bool{}) }

// ForgivenAt is like ForgivingCaller for the error of the call of s, which may itself be the result.
func ForgivenAt(s *edit.Site) *edit.Site { return forgivenAt(s, map[ast.Node]bool{}) }

func forgivenAt(s *edit.Site, seen map[ast.Node]bool) *edit.Site {
	switch r := reactionTo(s); {
	case r.forgives(), r.passesUp && DeferredForgiver(s) != nil:
		return s
	case r.passesUp:
		return forgivingCaller(s, seen)
	}
	return nil
}

func forgivingCaller(s *edit.Site, seen map[ast.Node]bool) *edit.Site {
	if s.Module == nil || seen[s.Function()] || !edit.EndsInError(s.Results()) {
		return nil
	}
	seen[s.Function()] = true
	calls := callsOfFunction(s)
	// The error of a callback comes back from the call that receives it, not from all calls of that helper.
	if outer, isCallback := s.Enclosing(s.Function()).Around[1].(*ast.CallExpr); isCallback && edit.EndsInError(s.ResultsOf(outer)) {
		if i := slices.IndexFunc(calls, func(call *edit.Site) bool { return reactionTo(call).forgives() }); i >= 0 {
			return calls[i]
		}
		calls = []*edit.Site{s.Enclosing(outer)}
	}
	for _, call := range calls {
		if found := forgivenAt(call, seen); found != nil {
			return found
		}
	}
	return nil
}

// MeansNoRows reports whether v is a library's error for a missing row.
func MeansNoRows(v *types.Var) bool {
	return v.Name() == "ErrNoRows" || v.Name() == "ErrRecordNotFound"
}

// mayMeanFailedStatement reports whether the call of s may return the package-level error v because
// the database has rejected a statement.
func mayMeanFailedStatement(s *edit.Site, v *types.Var) bool {
	if !s.Module.Declares(v) {
		domain, _, _ := strings.Cut(v.Pkg().Path(), "/")
		return strings.Contains(domain, ".") && !MeansNoRows(v) // not io.EOF or context.Canceled
	}
	below, isExplained := Below(s.File, s.Call), false
	for _, fn := range below {
		for id := range edit.All[*ast.Ident](fn.Node) {
			if id.Name != v.Name() || fn.Var(id) != v {
				continue
			}
			if mayFollowFailure(fn.Enclosing(id)) {
				return true
			}
			isExplained = true
		}
	}
	return !isExplained || len(below) >= limit.FixCallees.Max()
}

// mayFollowFailure reports whether s may be reached because of an error other than a missing row.
func mayFollowFailure(s *edit.Site) bool {
	isError := func(v *types.Var) bool { return edit.IsError(v.Type()) }
	if sig := s.Signature(); sig == nil || slices.ContainsFunc(slices.Collect(sig.Params().Variables()), isError) {
		return true // it translates errors
	}
	inBranch := false
	for i, n := range s.Around[:slices.Index(s.Around, s.Function())] {
		switch n := n.(type) {
		case *ast.IfStmt:
			if s.Around[i-1] == n.Body && s.UsesVar(n.Cond, MeansNoRows) && !edit.Contains(n.Cond, isNegationOrChoice) {
				return false
			}
			if s.UsesVar(n.Cond, isError) || n.Init != nil && s.UsesVar(n.Init, isError) {
				return true
			}
			inBranch = true
		case *ast.SwitchStmt, *ast.TypeSwitchStmt:
			if s.UsesVar(n, func(v *types.Var) bool { return isError(v) && v.Kind() != types.PackageVar }) {
				return true
			}
			inBranch = true
		}
	}
	return !inBranch
}

func isNegationOrChoice(x ast.Expr) bool {
	switch x := x.(type) {
	case *ast.UnaryExpr:
		return x.Op == token.NOT
	case *ast.BinaryExpr:
		return x.Op == token.NEQ || x.Op == token.LOR
	}
	return false
}
