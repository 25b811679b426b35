package publishoutsidetxfix

import (
	"go/ast"
	"go/types"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/fix/rewrite"
)

// form is how a statement uses a publish.
type form struct {
	list []ast.Stmt
	// first and last are the statements of it: of "err = publish" the look at err too.
	first, last int
	// check is the look at the error, nil where there is none.
	check *facts.Handling
	// lhs take the results, up to the error.
	lhs []ast.Expr
	// apart: the look at the error is in a statement of its own.
	apart bool
	// returned: the publish is the result.
	returned *ast.ReturnStmt
}

// formOf reads the statement of a call; nil for one that does more with it.
func formOf(s *edit.Site) *form {
	list, i := s.Block()
	if list == nil {
		return nil
	}
	f := &form{list: list, first: i, last: i}
	if spawn, ok := list[i].(*ast.GoStmt); ok && spawn.Call == s.Call {
		return f
	}
	h := facts.HandlingOf(s)
	if h == nil || h.Distant || edit.Is[*ast.SelectorExpr](s.Around[1]) {
		return nil
	}
	f.last, f.check, f.returned = i+len(h.Stmts())-1, facts.CheckOrTell(s), h.Return
	if h.Made != nil {
		f.lhs = h.Made.Lhs
	}
	switch {
	case h.If != nil && f.check == nil: // the test is too involved to move
		return nil
	case h.Stmt == h.Return && !edit.IsError(s.Info.TypeOf(s.Call)), !edit.AllBlank(f.lhs[:max(len(f.lhs)-1, 0)]...): // it uses other results
		return nil
	}
	return f
}

// adapt makes the statement store the row; a failure leaves the function by fails, of
// which the argument is the name of the error.
func (r *row) adapt(e *edit.Edits, f *form, text string, fails exits) {
	if f.check == nil && f.returned == nil {
		e.Replace(f.list[f.first], r.checked(f.list[f.first], text, fails))
		return
	}
	e.Replace(r.Call, text)
	if n := len(f.lhs) - 1; n >= 0 {
		last := f.lhs[n]
		if r.results() != n {
			e.Between(f.lhs[0].Pos(), last.Pos(), strings.Repeat("_, ", r.results()))
		}
		if f.check != nil && !f.apart {
			r.leave(e, f.check, r.Source(last), fails)
		}
	}
}

// checked is a call with a look at its error, in the place of a statement that looks at
// none.
func (r *row) checked(s ast.Stmt, text string, fails exits) string {
	return "if " + strings.Repeat("_, ", r.results()) + "err := " + text + "; err != nil " + r.Indented(s, edit.Braced(fails.with("err")))
}

// results counts those of the call before the error.
func (r *row) results() int {
	if r.blanks >= 0 {
		return r.blanks
	}
	if t, ok := r.Info.TypeOf(r.Call).(*types.Tuple); ok {
		return t.Len() - 1
	}
	return 0
}

// leave makes the test of an error end the function with it. Otherwise the change would be
// committed without its event.
func (r *row) leave(e *edit.Edits, c *facts.Handling, err string, fails exits) {
	ret, _ := c.End().(*ast.ReturnStmt)
	switch reports := ret != nil && r.reportsFailure(c, ret); {
	case reports && fails.other && len(ret.Results) > 0:
		e.Replace(ret, fails.with(r.Source(edit.Final(ret.Results))))
	case reports && !fails.other:
		if fails.Rollback != "" && !facts.EffectsOf(r.Package, c.If.Body).Any(facts.Transacts) {
			e.InsertBefore(ret, fails.Rollback)
		}
	default:
		// A comment there explains why the code goes on, which it no longer does.
		var kept []string
		for _, stmt := range c.If.Body.List {
			if stmt != c.End() && !facts.AnswersSuccess(r.File, stmt) {
				kept = append(kept, r.Unindented(stmt))
			}
		}
		exit := *fails.Exit
		exit.Quiet = slices.ContainsFunc(c.If.Body.List, r.Tells)
		e.Replace(c.If.Body, r.Indented(c.If, edit.Braced(append(kept, exit.Text(fails.edits, err, "store event"))...)))
	}
	if c.If.Else != nil {
		r.unwrap(e, c.If)
	}
}

// reportsFailure reports whether the error branch c, which ends in ret, tells the caller or the
// client of the failure.
func (r *row) reportsFailure(c *facts.Handling, ret *ast.ReturnStmt) bool {
	// In a function without results, a statement other than a log is the answer to a request.
	mayAnswer := func(stmt ast.Stmt) bool { return stmt != ret && !r.Tells(stmt) }
	answers := r.Results().Len() == 0 && r.spawn == nil && slices.ContainsFunc(c.If.Body.List, mayAnswer)
	return facts.ReportsFailure(r.Site, c) && (answers || edit.EndsInError(r.Results()))
}

// unwrap puts what an else tells below the check, which now ends with a return.
func (r *row) unwrap(e *edit.Edits, s *ast.IfStmt) {
	otherwise := s.Else.(*ast.BlockStmt)
	if s.Init != nil && r.mentionsAny(otherwise, s.Init) || len(otherwise.List) == 0 {
		e.Spoil()
		return
	}
	inner := r.Line(otherwise.List[0].Pos())
	text := r.Source(edit.SpanOf(otherwise.List))
	if strings.TrimSpace(inner) != "" || strings.Contains(text, "`") {
		e.Spoil()
		return
	}
	outer := strings.TrimSuffix(inner, "\t")
	e.Between(s.Body.End(), otherwise.End(), "\n"+outer+strings.ReplaceAll(text, "\n"+inner, "\n"+outer))
}

// mentionsAny reports whether a node names what a statement declares.
func (r *row) mentionsAny(n ast.Node, made ast.Stmt) bool {
	assign, ok := made.(*ast.AssignStmt)
	return !ok || slices.ContainsFunc(assign.Lhs, func(x ast.Expr) bool {
		id, ok := x.(*ast.Ident)
		return !ok || id.Name != "_" && edit.Mentions(n, id.Name)
	})
}

func isNilLit(x ast.Expr) bool {
	id, ok := x.(*ast.Ident)
	return ok && id.Name == "nil"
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
