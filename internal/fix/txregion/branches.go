package txregion

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
)

// This file reads which error the branches around a statement test.

// knownError returns an error that the branches around n prove to be non-nil there, or nil. It
// considers only the branches within outer, innermost first.
func knownError(f *edit.File, n, outer ast.Node) ast.Expr {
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
		for _, err := range proved {
			if f.Keeps([]ast.Stmt{branch.(ast.Stmt)}, edit.Root(err)) {
				return err
			}
		}
	}
	return nil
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

func isSentinel(f *edit.File, x ast.Expr) bool {
	v := f.VarOf(x)
	return v != nil && v.Kind() == types.PackageVar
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

// meansNoRows reports whether v is a library's error for a missing row.
func meansNoRows(v *types.Var) bool {
	return v.Name() == "ErrNoRows" || v.Name() == "ErrRecordNotFound"
}
