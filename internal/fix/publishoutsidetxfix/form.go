package publishoutsidetxfix

import (
	"go/ast"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/fix/rewrite"
)

// formOf returns the handling of a publish, or nil unless that can move: the code must discard the
// error, return it or have a plain check, and use no other result.
func formOf(s *edit.Site) *facts.Handling {
	if spawn, ok := s.Around[1].(*ast.GoStmt); ok {
		return &facts.Handling{Call: s.Call, Stmt: spawn}
	}
	switch h := facts.HandlingOf(s); {
	case h == nil, h.Distant, edit.Is[*ast.SelectorExpr](s.Around[1]): // the error is not handled directly at the call
	case h.If != nil && facts.CheckOrTell(s) == nil: // the check is not a plain one
	case h.Stmt == h.Return && !edit.IsError(s.Info.TypeOf(s.Call)): // more than an error is returned
	case h.Made == nil, edit.AllBlank(h.Made.Lhs[:len(h.Made.Lhs)-1]...):
		return h
	}
	return nil
}

// adapt replaces the publish by the call text, and makes its failure leave the function. It edits only within root.
func (r *row) adapt(e *edit.Edits, root ast.Node, text string, fails exits) {
	h := formOf(r.Site)
	if h.If != nil && edit.Encloses(root, h.If) {
		r.leave(e, h, fails)
	}
	switch {
	case !edit.Encloses(root, r.Call):
	case h.Discards():
		e.Replace(h.Stmt, r.checked(h.Stmt, text, fails))
	default:
		e.Replace(r.Call, text)
		if h.Made != nil && len(h.Made.Lhs) != r.results+1 {
			e.Between(h.Made.Pos(), edit.Final(h.Made.Lhs).Pos(), strings.Repeat("_, ", r.results))
		}
	}
}

// checked is a call with a look at its error, in the place of a statement that looks at
// none.
func (r *row) checked(s ast.Stmt, text string, fails exits) string {
	return "if " + strings.Repeat("_, ", r.results) + "err := " + text + "; err != nil " + r.Indented(s, edit.Braced(fails.with("err")))
}

// leave makes the test of an error end the function with it. Otherwise the change would be
// committed without its event.
func (r *row) leave(e *edit.Edits, c *facts.Handling, fails exits) {
	ret, _ := c.End().(*ast.ReturnStmt)
	switch {
	case ret != nil && fails.other && facts.ReturnsFailure(r.File, ret) && len(ret.Results) > 0:
		e.Replace(ret, fails.with(r.Source(edit.Final(ret.Results))))
	case ret != nil && !fails.other && facts.AfterError(r.Enclosing(c.Call)).IsReported():
		if fails.Rollback != "" && !facts.EffectsOf(r.Package, c.If.Body).Any(facts.Transacts) {
			e.InsertBefore(ret, fails.Rollback)
		}
	default:
		// A comment there explains why the code goes on, which it no longer does. The exit leads to the
		// answer for a failed change, so an answer of this branch would be a second one.
		var kept []string
		for _, stmt := range c.If.Body.List {
			if stmt != c.End() && !facts.AnswersSuccess(r.File, stmt) && !facts.MayAnswer(r.File, stmt) {
				kept = append(kept, r.Unindented(stmt))
			}
		}
		exit := *fails.Exit
		exit.Quiet = slices.ContainsFunc(c.If.Body.List, r.Tells)
		e.Replace(c.If.Body, r.Indented(c.If, edit.Braced(append(kept, exit.Text(fails.edits, r.Source(c.Err), "store event"))...)))
	}
	if c.OnSuccess != nil && len(c.OnSuccess.List) > 0 && !edit.Mentions(c.OnSuccess, r.Source(c.Err)) { // it no longer needs an else
		e.Between(c.OnError.End(), c.OnSuccess.End(), r.Indented(c.If, "\n"+r.Unindented(c.OnSuccess.List...)))
	}
}

// exits leave the function that stores the row with an error.
type exits struct {
	*rewrite.Exit
	// edits receive the imports that an exit needs.
	edits *edit.Edits
	// other is set if the publish was in another function, whose returns do not fit this one.
	other bool
}

func (x exits) with(err string) string { return x.Text(x.edits, err, "store event") }
