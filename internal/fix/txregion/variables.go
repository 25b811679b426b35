package txregion

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
)

// This file keeps the variables that a region shares with its function outside the callback:
//
//	id, err := save(ctx)   =>   var id int
//	                            var err error
//	                            ... func(ctx context.Context) error { id, err = save(ctx) ...

// shareVariables turns the region's declarations of shared variables into assignments, and returns
// the declarations to put above it.
func (c *closure) shareVariables(e *edit.Edits) (declarations []string) {
	var moved []types.Object
	isShared := func(x ast.Expr) bool {
		id := x.(*ast.Ident)
		if v := c.Var(id); v != nil { // := assigns it, but would declare another one in the callback
			return (!c.covers(v) || slices.Contains(moved, types.Object(v))) && !c.mayShadow(v)
		}
		return c.isUsedLater(c.Info.Defs[id])
	}
	for _, s := range c.stmts {
		switch s := s.(type) {
		case *ast.DeclStmt:
			for id := range edit.All[*ast.Ident](s) {
				if c.isUsedLater(c.Info.Defs[id]) {
					c.fail(id, "is declared in the transaction and used after it")
				}
			}
		case *ast.AssignStmt:
			if s.Tok != token.DEFINE || !slices.ContainsFunc(s.Lhs, isShared) {
				continue
			}
			e.Between(s.TokPos, s.TokPos+token.Pos(len(":=")), "=")
			for _, x := range s.Lhs {
				if v := c.Info.Defs[x.(*ast.Ident)]; v != nil && v.Name() != "_" {
					c.checkHidesNothing(x, v)
					moved, declarations = append(moved, v), append(declarations, "var "+v.Name()+" "+e.Type(v.Type()))
				}
			}
		}
	}
	return declarations
}

// isUsedLater reports whether the code after the region needs the value of obj, which may be nil.
func (c *closure) isUsedLater(obj types.Object) bool {
	for _, s := range c.following {
		if obj == nil || !c.UsedBehind(s, obj, s.Pos()) {
			continue
		}
		// A short declaration that only assigns it can declare it anew.
		define, ok := s.(*ast.AssignStmt)
		return !ok || define.Tok != token.DEFINE || c.UsedBehind(s, obj, define.TokPos)
	}
	return false
}

// mayShadow reports whether nothing could tell if the callback had a variable of its own in place of v.
// Any reader counts, even a deferred rollback, which [facts.WatchedErrors] leaves out.
func (c *closure) mayShadow(v *types.Var) bool {
	isResult := v.Kind() == types.ResultVar
	switch {
	case v == c.adoptedResult():
		return true
	case !edit.IsError(v.Type()), c.isUsedLater(v):
		return false
	}
	isObserved := false
	ast.Inspect(c.site.Body(), func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.DeferStmt:
			if isResult && !edit.Encloses(c.extent, n) {
				return false // it sees what the function returns
			}
		case *ast.ReturnStmt:
			isObserved = isObserved || isResult && len(n.Results) == 0 && n.Pos() >= c.extent.End()
		case *ast.UnaryExpr:
			isObserved = isObserved || n.Op == token.AND && c.Var(n.X) == v
		case *ast.FuncLit:
			isObserved = isObserved || c.UsedBehind(n, v, n.Pos())
		}
		return true
	})
	return !isObserved
}

// checkHidesNothing fails if v, once it is declared above the region, would hide a name that the region uses.
func (c *closure) checkHidesNothing(at ast.Node, v types.Object) {
	outer := c.Object(v.Name(), c.extent.Pos())
	if outer != nil && (c.UsedBehind(c.block(), outer, c.extent.Pos()) || v.Name() == c.base) {
		c.fail(at, "is needed after the transaction, and hides another "+v.Name()+" that is needed in it")
	}
}
