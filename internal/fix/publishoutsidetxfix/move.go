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
	form *form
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
		m.end += m.form.last - m.form.first
	case m.form.returned != nil, r.absorbed != nil, r.spawn != nil, m.hasOtherExit():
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
func (m *move) direct() bool { return m.form.list[m.form.first] == m.list[m.top] }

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
	return edit.Contains(m.list[m.top], func(s ast.Stmt) bool { return edit.IsExit(s) && (m.form.check == nil || m.form.check.End() != s) })
}

// lines is the text of what moves, as it stands under an indentation, and takes it
// out where it is. Raw strings of several lines can't be moved.
func (m *move) lines(at *place, e *edit.Edits, space string, fails exits) (string, bool) {
	text, ok := m.r.call(e, at)
	if !ok {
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
	var parts []string
	for i, s := range m.Needs {
		part := m.r.Rewritten(s, func(in *edit.Edits) {
			if c := facts.CheckAt(m.r.File, m.Needs, i); c != nil && c.Returns() {
				m.r.leave(in, c, m.r.Source(c.Err), fails)
			}
		})
		parts = append(parts, taken(part, e, s))
	}
	parts = append(parts, m.publish(e, text, fails)...)
	old := m.r.Line(m.list[m.top].Pos())
	for i, p := range parts {
		if p == "" || strings.Contains(p, "`") && strings.Contains(p, "\n") {
			return "", false
		}
		parts[i] = strings.ReplaceAll(p, "\n"+old, "\n"+space)
	}
	return strings.Join(parts, "\n"+space), true
}

// publish is the text of the statements that publish, made to store the row. A result
// that was the publish's is none then.
func (m *move) publish(e *edit.Edits, text string, fails exits) []string {
	top := m.list[m.top]
	if ret := m.form.returned; ret != nil {
		part := m.r.checked(top, text, fails)
		e.Replace(edit.Final(ret.Results), m.rest)
		if m.end > m.top {
			part = taken(part, e, top)
		}
		return []string{part}
	}
	part := m.r.Rewritten(top, func(in *edit.Edits) {
		m.r.adapt(in, m.inside(), text, fails)
		if assign, ok := top.(*ast.AssignStmt); ok && m.declaresErr && assign.Tok == token.DEFINE && m.r.Source(edit.Final(assign.Lhs)) == "err" {
			in.Between(assign.TokPos, assign.TokPos+2, "=")
		}
	})
	parts := []string{taken(part, e, top)}
	if m.end > m.top {
		err := m.r.Source(m.form.lhs[len(m.form.lhs)-1])
		part := m.r.Rewritten(m.list[m.end], func(in *edit.Edits) { m.r.leave(in, m.form.check, err, fails) })
		parts = append(parts, taken(part, e, m.list[m.end]))
	}
	return parts
}

// taken takes a statement out and puts its comments to the text that stands for it.
func taken(text string, e *edit.Edits, s ast.Stmt) string {
	above, comment := e.Remove(s)
	if text == "" {
		e.Spoil()
	}
	return above + beside(text, comment)
}

// beside puts a comment beside the first line of a statement's text if that is no end
// of an expression, else behind it.
func beside(text, comment string) string {
	first, rest, several := strings.Cut(text, "\n")
	if several && strings.HasSuffix(first, "{") {
		return first + comment + "\n" + rest
	}
	return text + comment
}

// inside is the form without what stands in another statement.
func (m *move) inside() *form {
	f := *m.form
	f.apart = m.direct() && f.last > f.first
	return &f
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
	endsWithPublish := form != nil && form.list[form.last] == edit.Final(stmts)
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
