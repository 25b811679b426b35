package earlyackfix

import (
	"go/ast"
	"go/types"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix"
)

// tellsMore: the effect answers beside its error whether the message is done with, as one is
// that can never be handled.
func tellsMore(s *fix.Site, c *fix.Failure) bool {
	return slices.ContainsFunc(c.Made.Lhs, func(x ast.Expr) bool {
		id, ok := x.(*ast.Ident)
		if !ok || id.Name == "_" || s.Info.ObjectOf(id) == nil {
			return false
		}
		b, ok := s.Info.ObjectOf(id).Type().Underlying().(*types.Basic)
		return ok && b.Kind() == types.Bool
	})
}

// seenTo: a comment in the check says that the failure has been seen to, or doesn't count.
func seenTo(s *fix.Site, c *fix.Failure) bool {
	for _, group := range s.Syntax.Comments {
		if group.Pos() < c.If.Body.Lbrace || c.If.Body.Rbrace < group.Pos() {
			continue
		}
		text := strings.ToLower(group.Text())
		for _, word := range []string{"already", "ignor", "just log", "only log", "best effort", "best-effort", "non-fatal", "not fatal", "intentional", "on purpose", "deliberate"} {
			if strings.Contains(text, word) {
				return true
			}
		}
	}
	return false
}

// replies: beside the error a return gives a value that is made there, which may tell of the
// failure in its own way.
func replies(ret *ast.ReturnStmt) bool {
	return slices.ContainsFunc(ret.Results[:len(ret.Results)-1], func(x ast.Expr) bool {
		if at, ok := x.(*ast.UnaryExpr); ok {
			x = at.X
		}
		lit, ok := x.(*ast.CompositeLit)
		return ok && len(lit.Elts) > 0
	})
}
