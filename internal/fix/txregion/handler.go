package txregion

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
)

// A handler is the branch for a failed write, in code that does not simply return the error. It
// moves below Do, where it also handles a failed commit:
//
//	if err := outbox.Do(ctx, func(ctx context.Context) error {
//		if err := save(ctx); err != nil {
//			return err
//		}
//		...
//	}); err != nil {
//		http.Error(w, "cannot save", 500)
//		return
//	}
type handler struct {
	check *ast.IfStmt
	// moved holds the checks with the same branch, which now pass their error to Do. It is empty
	// if the branch only logs and goes on; then it is copied.
	moved []*ast.IfStmt
	// reported holds the exits of the other error branches, which stay in the callback.
	reported []ast.Stmt
	// skips holds the exits that lead to the same place as the end of the region.
	skips []ast.Stmt
}

// findHandler returns the handler of the region. It returns nil if the function can return the
// error of Do, or if no handler fits.
func (c *closure) findHandler() *handler {
	canReturn := edit.EndsInError(c.site.Results()) && !slices.ContainsFunc(c.exits, isJump)
	for _, check := range c.writeChecks() {
		if ret := edit.FinalReturn(check.Body.List); canReturn && (ret == nil || facts.ReturnsFailure(c.File, ret)) {
			return nil
		}
		if h := c.handlerOf(check); h != nil {
			return h
		}
	}
	return nil
}

// writeChecks returns the statements of the region that test the error of a write, or else of a begin or commit.
func (c *closure) writeChecks() []*ast.IfStmt {
	var writes, others []*ast.IfStmt
	for i, s := range c.stmts {
		check := c.plainCheck(s)
		if check == nil || check.Init == nil && i == 0 {
			continue
		}
		tested := check.Init
		if tested == nil {
			tested = c.stmts[i-1]
		}
		switch effects := facts.EffectsOf(c.Package, tested); {
		case effects.Any(facts.WritesStore):
			writes = append(writes, check)
		case effects.Any(facts.Transacts):
			others = append(others, check)
		}
	}
	return append(writes, others...)
}

// plainCheck returns s if it is "if err != nil" with a branch that would mean the same below Do, or nil.
func (c *closure) plainCheck(s ast.Stmt) *ast.IfStmt {
	check := errorCheck(c.File, s)
	if check == nil || len(check.Body.List) == 0 {
		return nil
	}
	err, ok := testedError(c.File, check.Cond).(*ast.Ident)
	staysInRegion := func(jump *ast.BranchStmt) bool { return !c.leaves(jump) }
	if !ok || !isVisible(c.File, check.Body, c.extent.Pos(), err.Name) || edit.Contains(check.Body, staysInRegion) {
		return nil
	}
	return check
}

// handlerOf returns the handler that uses the branch of check, or nil if some exit does not fit it.
func (c *closure) handlerOf(check *ast.IfStmt) *handler {
	h, body := &handler{check: check}, check.Body.List
	switch last := edit.Final(body); {
	case c.leaves(last), facts.NeverReturns(c.Package, edit.CallOf(last)):
		for other := range edit.Own[*ast.IfStmt](c.block()) {
			if c.plainCheck(other) != nil && c.Unindented(other.Body.List...) == c.Unindented(body...) && !h.moves(other) {
				h.moved = append(h.moved, other)
			}
		}
	case slices.ContainsFunc(body, func(s ast.Stmt) bool { return !c.Tells(s) }):
		return nil
	}
	for _, s := range c.exits {
		switch {
		case h.moves(s):
		case !isVisible(c.File, s, c.extent.Pos(), "") || hasCall(s):
			return nil // it cannot be repeated below Do
		case knownError(c.File, s, c.extent) != nil && (h.reported == nil || c.Source(s) == c.Source(h.reported[0])):
			h.reported = append(h.reported, s)
		case c.skipsRest(s):
			h.skips = append(h.skips, s)
		default:
			return nil
		}
	}
	if len(h.moved) == 0 && len(h.reported) > 0 {
		return nil // the code gives up after some errors, so a failed commit needs more than a log
	}
	return h
}

// moves reports whether n is in a branch that moves below Do. h may be nil.
func (h *handler) moves(n ast.Node) bool {
	return h != nil && slices.ContainsFunc(h.moved, func(check *ast.IfStmt) bool { return edit.Encloses(check.Body, n) })
}

func isJump(s ast.Stmt) bool { return edit.Is[*ast.BranchStmt](s) }

// skipsRest reports whether the exit s leads to the same place as the end of the region.
func (c *closure) skipsRest(s ast.Stmt) bool {
	if len(c.following) > 0 {
		return c.Source(s) == c.Source(c.following[0]) && isVisible(c.File, c.following[0], c.extent.Pos(), "")
	}
	if jump, ok := s.(*ast.BranchStmt); ok {
		return jump.Tok == token.CONTINUE && jump.Label == nil && c.site.InLoop()
	}
	return c.site.Results().Len() == 0 && c.endsFunction()
}

// followsFailedChange reports whether list leaves the region because a write or publish has
// returned an error, although perhaps only a particular one.
func (c *closure) followsFailedChange(list []ast.Stmt) bool {
	exit := edit.Final(list)
	if !slices.Contains(c.exits, exit) {
		return false
	}
	err, failed := knownError(c.File, exit, c.extent), false
	for s := range edit.Own[*ast.AssignStmt](c.block()) {
		if err != nil && s.End() <= list[0].Pos() && types.ExprString(edit.Final(s.Lhs)) == edit.Root(err).Name {
			failed = facts.EffectsOf(c.Package, s).Any(facts.WritesStore | facts.Publishes)
		}
	}
	return failed
}

// handleError makes the handler follow Do, and the exits return from the callback.
func (c *closure) handleError(e *edit.Edits) frameText {
	h := c.handler
	for _, check := range h.moved {
		e.Between(check.Body.Lbrace+1, check.Body.Rbrace, c.Indented(check, "\n\treturn "+c.Source(testedError(c.File, check.Cond))+"\n"))
	}
	for _, s := range h.skips {
		e.Replace(s, "return nil")
	}
	err := c.Source(testedError(c.File, h.check.Cond))
	test := err + " != nil " + strings.ReplaceAll(c.Source(h.check.Body), "\n"+c.Indentation(h.check.Pos()), "\n")
	text := frameText{before: "if " + err + " := ", after: "; " + test}
	if len(h.reported) > 0 {
		flag := unusedName(c.site, "reported")
		for _, s := range h.reported {
			e.Replace(s, c.Indented(s, flag+" = true\nreturn "+c.Source(knownError(c.File, s, c.extent))))
		}
		text.above = []string{"var " + flag + " bool"}
		text.after = "; " + flag + " " + edit.Braced(c.Source(h.reported[0])) + " else if " + test
	}
	if !slices.Contains(c.exits, edit.Final(c.stmts)) {
		text.last = []string{"return nil"}
	}
	return text
}
