package txregion

import (
	"go/ast"
	"go/token"
	"go/types"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
)

func signatureAndBody(fn ast.Node) (*ast.FuncType, *ast.BlockStmt) {
	if decl, ok := fn.(*ast.FuncDecl); ok {
		return decl.Type, decl.Body
	}
	lit := fn.(*ast.FuncLit)
	return lit.Type, lit.Body
}

// testedError returns the error that cond proves to be non-nil, or nil if there is none.
func testedError(f *edit.File, cond ast.Expr) ast.Expr {
	test, ok := ast.Unparen(cond).(*ast.BinaryExpr)
	switch {
	case ok && test.Op == token.LAND:
		return testedError(f, test.X)
	case ok && test.Op == token.NEQ && edit.IsError(f.Info.TypeOf(test.X)) && f.Info.Types[test.Y].IsNil():
		return test.X
	}
	return nil
}

// errorCheck returns s if it is an if statement that tests an error, and nil otherwise.
func errorCheck(f *edit.File, s ast.Node) *ast.IfStmt {
	if check, ok := s.(*ast.IfStmt); ok && testedError(f, check.Cond) != nil {
		return check
	}
	return nil
}

// isNewError reports whether x is an error that does not pass on the outcome of earlier
// work or of a store or broker call.
func isNewError(f *edit.File, x ast.Expr) bool {
	if !edit.IsError(f.Info.TypeOf(x)) || f.Info.Types[x].IsNil() || facts.EffectsOf(f.Package, x).Any(unitEffects) {
		return false
	}
	return !f.UsesVar(x, func(v *types.Var) bool { return v.Kind() != types.PackageVar && edit.IsError(v.Type()) })
}

// isVisible reports whether each name that n takes from its surroundings, other than
// except, has the same meaning at pos.
func isVisible(f *edit.File, n ast.Node, pos token.Pos, except string) bool {
	for id := range edit.All[*ast.Ident](n) {
		obj := f.Info.Uses[id]
		if obj == nil || obj.Parent() == nil || obj.Pkg() != f.Types {
			continue // no scope of this package declares it
		}
		if id.Name == except || edit.Declares(n, obj) {
			continue
		}
		if f.Object(id.Name, pos) != obj {
			return false
		}
	}
	return true
}
