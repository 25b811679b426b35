package facts

import (
	"go/ast"
	"go/token"
	"go/types"
	"regexp"
	"slices"

	"golang.org/x/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
)

// This file finds errors that cannot be nil. Every answer errs on one side: code that it does not
// understand may succeed.

// KnownError returns an error that the branches around n prove to be non-nil there, or nil. It
// considers only the branches within outer.
func KnownError(f *edit.File, n, outer ast.Node) ast.Expr {
	if known := knownErrors(f, n, outer); len(known) > 0 {
		return known[0]
	}
	return nil
}

// knownErrors returns all such errors, starting with those of the innermost branch.
func knownErrors(f *edit.File, n, outer ast.Node) (known []ast.Expr) {
	around := f.Enclosing(n).Around
	for i := 1; i < len(around) && edit.Encloses(outer, around[i]) && !edit.Is[*ast.FuncLit](around[i]); i++ {
		var proved []ast.Expr
		branch := around[i-1]
		switch parent := around[i].(type) {
		case *ast.IfStmt:
			if branch == parent.Body || branch == parent.Else {
				proved = impliedErrors(f, parent.Cond, branch == parent.Body)
			}
		case *ast.CaseClause:
			if cond := conditionOf(parent, around[i+2]); cond != nil && branch != parent.List[0] {
				proved, branch = impliedErrors(f, cond, true), parent
			}
		}
		known = append(known, slices.DeleteFunc(proved, func(err ast.Expr) bool { return mayClear(f, branch, err) })...)
	}
	return known
}

// impliedErrors returns the errors that are non-nil if cond has the given value.
func impliedErrors(f *edit.File, cond ast.Expr, value bool) []ast.Expr {
	isError := func(x ast.Expr) bool { return edit.Plain(x) && edit.IsError(f.Info.TypeOf(x)) }
	switch x := ast.Unparen(cond).(type) {
	case *ast.UnaryExpr:
		if x.Op == token.NOT {
			return impliedErrors(f, x.X, !value)
		}
	case *ast.CallExpr:
		name := f.CalleeName(x)
		isMatch := value && (name == "errors.Is" || name == "errors.As")
		if isMatch && isError(x.Args[0]) && !f.Info.Types[edit.Final(x.Args)].IsNil() { // errors.Is(nil, nil) is true
			return []ast.Expr{x.Args[0]}
		}
	case *ast.BinaryExpr:
		isEqual := (x.Op == token.EQL) == value
		switch {
		case x.Op == token.LAND && value, x.Op == token.LOR && !value:
			return slices.Concat(impliedErrors(f, x.X, value), impliedErrors(f, x.Y, value))
		case x.Op != token.EQL && x.Op != token.NEQ, !isError(x.X):
		case isEqual && isSentinel(f, x.Y), !isEqual && f.Info.Types[x.Y].IsNil():
			return []ast.Expr{x.X}
		}
	}
	return nil
}

// mayClear reports whether branch assigns err a value that may be nil.
func mayClear(f *edit.File, branch ast.Node, err ast.Expr) bool {
	return edit.Contains(branch, func(s *ast.AssignStmt) bool {
		i := slices.IndexFunc(s.Lhs, func(x ast.Expr) bool { return edit.Root(x) != nil && edit.Root(x).Name == edit.Root(err).Name })
		return i >= 0 && (len(s.Lhs) != len(s.Rhs) || !isNonNil(f, s.Rhs[i], []string{types.ExprString(err)}, 0))
	})
}

func isSentinel(f *edit.File, x ast.Expr) bool {
	if sel, ok := x.(*ast.SelectorExpr); ok {
		x = sel.Sel
	}
	v := f.Var(x)
	return v != nil && v.Kind() == types.PackageVar
}

// ReturnsFailure reports whether the error that ret returns cannot be nil. The errors spelled by
// failed are taken to be non-nil.
func ReturnsFailure(f *edit.File, ret *ast.ReturnStmt, failed ...string) bool {
	return returnsFailure(f, ret, failed, 0)
}

func returnsFailure(f *edit.File, ret *ast.ReturnStmt, failed []string, depth int) bool {
	at := f.Enclosing(ret)
	results := at.Results()
	if !edit.EndsInError(results) {
		return false
	}
	failed = slices.Clone(failed)
	for _, err := range knownErrors(f, ret, at.Function()) {
		failed = append(failed, types.ExprString(err))
	}
	if len(ret.Results) == 0 {
		return slices.Contains(failed, results.At(results.Len()-1).Name())
	}
	return isNonNil(f, edit.Final(ret.Results), failed, depth)
}

// errorConstructor matches the names of the library functions that make an error of a text or a code.
var errorConstructor = regexp.MustCompile(`^(New\w*|Errorf?)$`)

func isNonNil(f *edit.File, x ast.Expr, failed []string, depth int) bool {
	x = ast.Unparen(x)
	switch t := f.Info.TypeOf(x); {
	case f.Info.Types[x].IsNil():
		return false
	case slices.Contains(failed, types.ExprString(x)), isSentinel(f, x):
		return true
	case t != nil && !types.IsInterface(edit.LastType(t)):
		return true // even a nil pointer makes a non-nil error
	}
	call, ok := x.(*ast.CallExpr)
	if !ok {
		return false
	}
	wraps := func(arg ast.Expr) bool { return edit.IsError(f.Info.TypeOf(arg)) && isNonNil(f, arg, failed, depth) }
	fn, _ := typeutil.Callee(f.Info, call).(*types.Func)
	switch {
	case fn == nil:
		return false
	case f.Module == nil || !f.Module.Declares(fn):
		// A method that is given an error may answer a request with it, and succeed.
		isFunc := fn.Signature().Recv() == nil
		return isFunc && (errorConstructor.MatchString(fn.Name()) || slices.ContainsFunc(call.Args, wraps))
	}
	helper := f.Module.FuncAt(f.Fset.Position(fn.Pos()))
	if helper == nil || depth == limit.ErrorHelperDepth.Max() {
		return false
	}
	var given []string
	for i, arg := range call.Args {
		if params := fn.Signature().Params(); i < params.Len() && wraps(arg) && !mayClear(helper.File, helper.Node, ast.NewIdent(params.At(i).Name())) {
			given = append(given, params.At(i).Name())
		}
	}
	return alwaysFails(helper, given, depth+1)
}

// alwaysFails reports whether fn returns an error if its parameters failed are non-nil.
func alwaysFails(fn *edit.Func, failed []string, depth int) bool {
	decl, ok := fn.Node.(*ast.FuncDecl)
	if !ok || decl.Body == nil {
		return false
	}
	for _, s := range decl.Body.List {
		for ret := range edit.Own[*ast.ReturnStmt](s) {
			if !needsSuccess(fn.File, ret, failed) && !returnsFailure(fn.File, ret, failed, depth) {
				return false
			}
		}
		if returnsOnFailure(fn.File, s, failed) {
			break
		}
	}
	return true
}

// needsSuccess reports whether ret is in a branch for err == nil, where err is one of failed.
func needsSuccess(f *edit.File, ret *ast.ReturnStmt, failed []string) bool {
	around := f.Enclosing(ret).Around
	for i := 1; i < len(around); i++ {
		switch branch := around[i].(type) {
		case *ast.IfStmt:
			if around[i-1] == branch.Body && isRuledOut(f, branch.Cond, failed) {
				return true
			}
		case *ast.CaseClause:
			if isRuledOut(f, conditionOf(branch, around[i+2]), failed) {
				return true
			}
		}
	}
	return false
}

// conditionOf returns the one condition under which a clause of the statement choice runs, or nil.
func conditionOf(clause *ast.CaseClause, choice ast.Node) ast.Expr {
	s, ok := choice.(*ast.SwitchStmt)
	fallsThrough := func(jump *ast.BranchStmt) bool { return jump.Tok == token.FALLTHROUGH }
	switch {
	case !ok || len(clause.List) != 1 || edit.Contains(s, fallsThrough):
		return nil
	case s.Tag != nil:
		return &ast.BinaryExpr{X: s.Tag, Op: token.EQL, Y: clause.List[0]}
	}
	return clause.List[0]
}

// returnsOnFailure reports whether s is `if err != nil { ...; return }`, where err is one of failed.
func returnsOnFailure(f *edit.File, s ast.Stmt, failed []string) bool {
	check, ok := s.(*ast.IfStmt)
	if !ok || check.Init != nil || edit.FinalReturn(check.Body.List) == nil || edit.Contains(check, edit.Is[*ast.BranchStmt]) {
		return false
	}
	test, ok := ast.Unparen(check.Cond).(*ast.BinaryExpr)
	return ok && test.Op == token.NEQ && isRuledOut(f, &ast.BinaryExpr{X: test.X, Op: token.EQL, Y: test.Y}, failed)
}

// isRuledOut reports whether cond is false if the errors failed are non-nil.
func isRuledOut(f *edit.File, cond ast.Expr, failed []string) bool {
	test, ok := ast.Unparen(cond).(*ast.BinaryExpr)
	return ok && test.Op == token.EQL && f.Info.Types[test.Y].IsNil() && slices.Contains(failed, types.ExprString(test.X))
}
