package repair

import (
	"go/ast"
	"go/token"
	"go/types"

	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// This file reads how the code handles the error of a call.

// ignoresError reports whether the error of a call is discarded, or only logged.
func ignoresError(c call) bool {
	switch parent := c.site.Around[1].(type) {
	case *ast.ExprStmt:
		return true
	case *ast.AssignStmt:
		if types.ExprString(parent.Lhs[len(parent.Lhs)-1]) == "_" {
			return true
		}
	}
	check := errorCheckOf(c)
	if check == nil || len(check.Body.List) == 0 {
		return check != nil
	}
	ret, returns := check.Body.List[len(check.Body.List)-1].(*ast.ReturnStmt)
	switch {
	case c.site.EffectsOf(check.Body).Any(fix.Settles) || responds(c.site, check.Body):
		return false
	case returns && c.returnsError() && len(ret.Results) > 0:
		return c.site.Info.Types[ret.Results[len(ret.Results)-1]].IsNil()
	}
	return !returns || !c.returnsError()
}

// errorCheckOf returns the if statement that holds or follows a call and tests an error, or nil.
func errorCheckOf(c call) *ast.IfStmt {
	list, i := c.site.Block()
	for _, stmt := range list[i:min(i+2, len(list))] {
		check, ok := stmt.(*ast.IfStmt)
		if ok && c.site.MentionsError(check.Cond) && (stmt == list[i] || check.Init == nil) {
			return check
		}
	}
	return nil
}

// followsFailure reports whether the call later runs only if c has failed.
func followsFailure(later, c call) bool {
	check := errorCheckOf(c)
	if check == nil {
		return false
	}
	test, ok := check.Cond.(*ast.BinaryExpr)
	return ok && test.Op == token.NEQ && fix.Encloses(check.Body, later.site.Around[0])
}

// responds reports whether root sends an HTTP response.
func responds(s *fix.Site, root ast.Node) bool {
	for n := range ast.Preorder(root) {
		if c, ok := n.(*ast.CallExpr); ok && s.Describe(c).Responds {
			return true
		}
	}
	return false
}

// requeues reports whether root returns a message to the broker, whatever its arguments.
func requeues(s *fix.Site, root ast.Node) bool {
	for n := range ast.Preorder(root) {
		if c, ok := n.(*ast.CallExpr); ok && s.Describe(c).Kind == catalog.Requeue {
			return true
		}
	}
	return false
}

// passesErrorOn reports whether a call is returned, or checked by a branch that returns an error.
func passesErrorOn(c call) bool {
	if !c.isCall() || !c.returnsError() {
		return false
	}
	if _, ok := c.site.Around[1].(*ast.ReturnStmt); ok {
		return true
	}
	_, _, _, check := c.site.Checked()
	if check == nil || !check.Returns() {
		return false
	}
	results := check.End.(*ast.ReturnStmt).Results
	return len(results) > 0 && !c.site.Info.Types[results[len(results)-1]].IsNil()
}
