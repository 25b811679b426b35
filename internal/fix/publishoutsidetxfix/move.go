package publishoutsidetxfix

import (
	"errors"
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/fix/rewrite"
)

// A move takes a publish, and the statements that build its message, to where the transaction is open.
type move struct {
	*rewrite.Moved
	r    *row
	list []ast.Stmt
	form *facts.Handling
	// top is the statement of the list that holds the publish, and end the one that handles its error.
	top, end int
	// rest is returned in the place of the publish's error.
	rest string
	// declaresErr is set if err is declared where the statements go, by the fix or by the code.
	declaresErr bool
}

// moveOf plans to move the publish to a place, past the statements that follow list[behind].
func moveOf(r *row, list []ast.Stmt, behind int, at *place) (*move, error) {
	if i := slices.Index(list, ast.Stmt(r.spawn)); i >= 0 { // the statements of the goroutine take its place
		list = slices.Concat(list[:i], spawned(r.Site), list[i+1:])
	}
	top := edit.IndexOf(list, r.Call)
	m := &move{r: r, list: list, form: formOf(r.Site), rest: "nil", top: top, end: top}
	switch {
	case top <= behind:
		return nil, errors.New("the publish is outside the block of the change")
	case m.direct():
		m.end += len(m.form.Stmts()) - 1
	case m.form.Return != nil, r.absorbed != nil, r.spawn != nil, m.hasOtherExit():
		return nil, errors.New("the publish is in a branch or loop that cannot move into the transaction")
	}
	if r.absorbed != nil && top > behind+1 {
		top--
	}
	var err error
	if m.Moved, err = rewrite.Move(r.Site, list[top:m.end+1], list[behind+1:top], at.pos); err != nil {
		return nil, err
	}
	if r.spawn != nil && slices.ContainsFunc(m.Stays, func(s ast.Stmt) bool { return edit.Encloses(r.spawn, s) }) {
		return nil, errors.New("the goroutine does more than publish")
	}
	return m, nil
}

// direct: the publish is in a statement of the list itself.
func (m *move) direct() bool { return m.form.Stmt == m.list[m.top] }

// moved returns the statements that leave their place.
func (m *move) moved() []ast.Stmt {
	list := slices.Concat(m.Needs, m.list[m.top:m.end+1])
	if m.r.absorbed != nil {
		list = append(list, m.r.absorbed)
	}
	return list
}

// hasOtherExit reports whether the statement around the publish has an exit besides that for its failure.
func (m *move) hasOtherExit() bool {
	return edit.Contains(m.list[m.top], func(s ast.Stmt) bool { return edit.IsExit(s) && m.form.End() != s })
}

// lines removes what moves, and returns its unindented text. Raw strings of several lines cannot move.
func (m *move) lines(at *place, e *edit.Edits, fails exits) (string, bool) {
	text := m.r.call(e, at)
	if text == "" {
		return "", false
	}
	at.review.reorders(m)
	switch {
	case m.r.spawn != nil: // its statements go with it
		e.Remove(m.r.spawn)
		e = m.r.Edits()
		if err := at.Object("err", at.pos); err != nil && err.Parent() == at.Types.Scope().Innermost(at.pos-1) {
			m.declaresErr = true
		}
	case m.r.absorbed != nil:
		e.Remove(m.r.absorbed)
	}
	stmts := m.list[m.top : m.end+1]
	if ret := m.form.Return; ret != nil { // it stays, without the error of the publish
		stmts = stmts[:1]
		e.Replace(edit.Final(ret.Results), m.rest)
	}
	var parts []string
	for _, stmt := range slices.Concat(m.Needs, stmts) {
		part := m.take(e, stmt, text, fails)
		if part == "" || strings.Contains(part, "`") && strings.Contains(part, "\n") {
			return "", false
		}
		parts = append(parts, strings.ReplaceAll(part, "\n"+m.r.Line(stmt.Pos()), "\n"))
	}
	return strings.Join(parts, "\n"), true
}

// take removes stmt, and returns it with its comments as it must read in the transaction. call stores the row.
func (m *move) take(e *edit.Edits, stmt ast.Stmt, call string, fails exits) string {
	text := m.r.Rewritten(stmt, func(in *edit.Edits) {
		assign, _ := stmt.(*ast.AssignStmt)
		switch i := slices.Index(m.Needs, stmt); {
		case i >= 0:
			if c := facts.CheckAt(m.r.File, m.Needs, i); c != nil && c.Returns() {
				m.r.leave(in, c, fails)
			}
		case m.form.Return != nil:
			in.Replace(stmt, m.r.checked(stmt, call, fails))
		default:
			m.r.adapt(in, stmt, call, fails)
			if assign != nil && m.declaresErr && assign.Tok == token.DEFINE && m.r.Source(edit.Final(assign.Lhs)) == "err" {
				in.Between(assign.TokPos, assign.TokPos+2, "=")
			}
		}
	})
	if text == "" || stmt == m.form.Return {
		return text
	}
	above, comment := e.Remove(stmt)
	if first, rest, _ := strings.Cut(text, "\n"); strings.HasSuffix(first, "{") {
		return above + first + comment + "\n" + rest
	}
	return above + text + comment
}

// spawnOf returns the go statement whose literal does nothing but build and publish the event of
// job, in the function of half. Otherwise it returns nil.
func spawnOf(job, half *edit.Site) *ast.GoStmt {
	lit, ok := job.Function().(*ast.FuncLit)
	if !ok || lit.Type.Params.NumFields() > 0 || lit.Type.Results != nil {
		return nil
	}
	outer := job.Enclosing(lit)
	spawn, ok := outer.Around[2].(*ast.GoStmt)
	form, stmts := formOf(job), spawned(job)
	if !ok || spawn.Call.Fun != lit || job.Enclosing(spawn).Body() != half.Body() {
		return nil
	}
	endsWithPublish := form != nil && edit.Final(form.Stmts()) == edit.Final(stmts)
	if !endsWithPublish {
		return nil
	}
	// Its variables move into the outer function, where they must not capture other names.
	for id := range edit.All[*ast.Ident](&ast.BlockStmt{List: stmts}) {
		v, _ := job.Info.Defs[id].(*types.Var)
		isOutside := func(other *ast.Ident) bool { return other.Name == id.Name && !edit.Encloses(lit, other) }
		mayCapture := v != nil && !v.IsField() && !edit.IsError(v.Type()) && id.Name != "_"
		if mayCapture && edit.Contains(half.Function(), isOutside) {
			return nil
		}
	}
	return spawn
}

// spawned returns the statements of the function literal of job, without those that give it a
// context of its own.
func spawned(job *edit.Site) []ast.Stmt {
	return slices.DeleteFunc(slices.Clone(job.Body().List), func(stmt ast.Stmt) bool {
		switch stmt := stmt.(type) {
		case *ast.AssignStmt:
			return edit.IsContext(job.Info.TypeOf(stmt.Lhs[0]))
		case *ast.DeferStmt:
			return edit.TypeName(job.Info.TypeOf(stmt.Call.Fun)) == "context.CancelFunc"
		}
		return false
	})
}
