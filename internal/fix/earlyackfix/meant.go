package earlyackfix

import (
	"go/ast"
	"slices"

	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// alsoReturnsBool reports whether the effect returns a bool beside its error, which may say
// whether to retry.
func alsoReturnsBool(s *fix.Site, c *fix.Failure) bool {
	return slices.ContainsFunc(c.Made.Lhs, func(x ast.Expr) bool {
		id, ok := x.(*ast.Ident)
		return ok && id.Name != "_" && ssax.IsBool(s.Info.TypeOf(id))
	})
}

// ignoredOnPurpose reports whether a comment in the check says that the error is handled or
// does not matter.
func ignoredOnPurpose(s *fix.Site, c *fix.Failure) bool {
	return slices.ContainsFunc(s.Syntax.Comments, func(group *ast.CommentGroup) bool {
		return c.If.Body.Lbrace <= group.Pos() && group.Pos() <= c.If.Body.Rbrace && heuristic.IgnoredErrorComment.Matches(group.Text())
	})
}

// buildsResult reports whether a return builds a value beside its error, which may report the
// failure.
func buildsResult(ret *ast.ReturnStmt) bool {
	return slices.ContainsFunc(ret.Results[:len(ret.Results)-1], func(x ast.Expr) bool {
		if at, ok := x.(*ast.UnaryExpr); ok {
			x = at.X
		}
		lit, ok := x.(*ast.CompositeLit)
		return ok && len(lit.Elts) > 0
	})
}
