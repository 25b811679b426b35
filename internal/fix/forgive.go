package fix

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"

	"golang.org/x/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/base/limit"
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

// ForgivingCaller returns a call that gets the error of the function of s, perhaps through other
// functions, and takes some errors of a failed statement for a success. It returns nil if there is none.
func (s *Site) ForgivingCaller() *Site { return s.forgivingCaller(map[ast.Node]bool{}) }

// ForgivenAt is like ForgivingCaller for the error of the call of s, which may itself be the result.
func (s *Site) ForgivenAt() *Site { return s.forgivenAt(map[ast.Node]bool{}) }

func (s *Site) forgivenAt(seen map[ast.Node]bool) *Site {
	switch r := reactionTo(s); {
	case r.forgives(), r.passesUp && s.DeferredForgiver() != nil:
		return s
	case r.passesUp:
		return s.forgivingCaller(seen)
	}
	return nil
}

func (s *Site) forgivingCaller(seen map[ast.Node]bool) *Site {
	if s.Module == nil || seen[s.Function()] || !EndsInError(s.Results()) {
		return nil
	}
	seen[s.Function()] = true
	calls := s.callsOfFunction()
	// The error of a callback comes back from the call that receives it, not from all calls of that helper.
	if outer, isCallback := s.Enclosing(s.Function()).Around[1].(*ast.CallExpr); isCallback && EndsInError(s.ResultsOf(outer)) {
		if i := slices.IndexFunc(calls, func(call *Site) bool { return reactionTo(call).forgives() }); i >= 0 {
			return calls[i]
		}
		calls = []*Site{s.Enclosing(outer)}
	}
	for _, call := range calls {
		if found := call.forgivenAt(seen); found != nil {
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
func (s *Site) mayMeanFailedStatement(v *types.Var) bool {
	if !s.Module.Declares(v) {
		domain, _, _ := strings.Cut(v.Pkg().Path(), "/")
		return strings.Contains(domain, ".") && !MeansNoRows(v) // not io.EOF or context.Canceled
	}
	below, isExplained := s.Below(s.Call), false
	for _, fn := range below {
		for id := range All[*ast.Ident](fn.Node) {
			if id.Name != v.Name() || fn.Var(id) != v {
				continue
			}
			if fn.Enclosing(id).mayFollowFailure() {
				return true
			}
			isExplained = true
		}
	}
	return !isExplained || len(below) >= limit.FixCallees.Max()
}

// mayFollowFailure reports whether s may be reached because of an error other than a missing row.
func (s *Site) mayFollowFailure() bool {
	isError := func(v *types.Var) bool { return IsError(v.Type()) }
	if sig := s.Signature(); sig == nil || slices.ContainsFunc(slices.Collect(sig.Params().Variables()), isError) {
		return true // it translates errors
	}
	inBranch := false
	for i, n := range s.Around[:slices.Index(s.Around, s.Function())] {
		switch n := n.(type) {
		case *ast.IfStmt:
			if s.Around[i-1] == n.Body && s.UsesVar(n.Cond, MeansNoRows) && !Contains(n.Cond, isNegationOrChoice) {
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
