package publishoutsidetxfix

import (
	"go/ast"
	"go/token"
	"go/types"
	"maps"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
)

// move is what goes with a publish to where the transaction is open: the statements
// that make what it publishes, and the one that it is in.
type move struct {
	r     *row
	list  []ast.Stmt
	stmts []ast.Stmt
	stays []ast.Stmt
	form  *form
	// top is the statement of the list that holds the publish, end the last of it.
	top, end int
	// rest is what is returned where the publish's error was.
	rest string
	// declaresErr is set if err is declared where the statements go, by the fix or by the code.
	declaresErr bool
}

// moveOf finds what has to move, from a list of statements behind one of them; nil if
// something there depends on the order, or keeps the publish from being reached.
func moveOf(r *row, list []ast.Stmt, behind int) *move {
	if r.spawn != nil { // the statements of the goroutine take its place
		i := slices.Index(list, ast.Stmt(r.spawn))
		if i < 0 {
			return nil
		}
		list = slices.Concat(list[:i], spawned(r.Site), list[i+1:])
	}
	m := &move{r: r, list: list, form: formOf(r.Site), rest: "nil"}
	m.top = edit.IndexOf(list, r.Call)
	if m.top <= behind {
		return nil
	}
	m.end = m.top
	if m.direct() {
		m.end += m.form.last - m.form.first // the form counts within a goroutine
	} else if m.form.returned != nil || !m.alone() {
		return nil
	}
	between := list[behind+1 : m.top]
	need := m.names(list[m.top : m.end+1])
	if r.absorbed != nil {
		if edit.Final(between) != r.absorbed {
			return nil
		}
		between = between[:len(between)-1]
		maps.Copy(need, m.names([]ast.Stmt{r.absorbed}))
	}
	for i, s := range slices.Backward(between) {
		c := facts.CheckAt(r.File, between, i)
		switch {
		case c != nil && c.If.Init == nil && i > 0 && m.makes(between[i-1], need):
			m.stmts = append(m.stmts, s)
		case m.makes(s, need):
			m.stmts = append(m.stmts, s)
			maps.Copy(need, m.names([]ast.Stmt{s}))
		default:
			m.stays = append(m.stays, s)
		}
	}
	slices.Reverse(m.stmts)
	isSpawned := func(s ast.Stmt) bool { return r.spawn != nil && edit.Encloses(r.spawn, s) }
	if !m.apart(need) || slices.ContainsFunc(m.stays, isSpawned) {
		return nil
	}
	return m
}

// direct: the publish is in a statement of the list itself.
func (m *move) direct() bool { return m.form.list[m.form.first] == m.list[m.top] }

// moved returns the statements that leave their place.
func (m *move) moved() []ast.Stmt {
	list := slices.Concat(m.stmts, m.list[m.top:m.end+1])
	if m.r.absorbed != nil {
		list = append(list, m.r.absorbed)
	}
	return list
}

// names are the variables of functions that statements mention.
func (m *move) names(list []ast.Stmt) map[types.Object]bool {
	out := map[types.Object]bool{}
	for _, v := range m.r.VarsIn(&ast.BlockStmt{List: list}) {
		if !v.IsField() && v.Parent() != v.Pkg().Scope() {
			out[v] = true
		}
	}
	return out
}

// makes reports whether a statement gives a needed variable its value: errors aside,
// which every call gives.
func (m *move) makes(s ast.Stmt, need map[types.Object]bool) bool {
	isNeeded := func(x ast.Expr) bool {
		obj := m.r.Info.ObjectOf(edit.Root(x))
		return need[obj] && !edit.IsError(obj.Type())
	}
	return edit.Contains(s, func(assign *ast.AssignStmt) bool { return slices.ContainsFunc(assign.Lhs, isNeeded) }) ||
		edit.Contains(s, func(spec *ast.ValueSpec) bool {
			return slices.ContainsFunc(spec.Names, func(id *ast.Ident) bool { return need[m.r.Info.Defs[id]] })
		})
}

// apart reports whether the statements that move are independent of those that stay.
func (m *move) apart(need map[types.Object]bool) bool {
	for i := range m.stmts {
		if !m.mayMove(i) {
			return false
		}
	}
	for _, s := range m.stays {
		if !m.mayStay(s, need) {
			return false
		}
	}
	if check := m.form.check; check != nil && check.If == m.list[m.top] && check.If.Init != nil && check.If.Else == nil {
		// The branch may answer a request, since the fix makes it end the function before the commit.
		return m.r.quiet(check.If.Init, m.r.Call) && facts.EffectsOf(m.r.Package, check.If.Body) == 0
	}
	return m.r.quiet(m.list[m.top], m.r.Call)
}

// mayMove reports whether m.stmts[i] can run in the transaction.
func (m *move) mayMove(i int) bool {
	s := m.stmts[i]
	if !m.r.quiet(s, nil) {
		return false // others would see its effect before the commit
	}
	if _, isIf := s.(*ast.IfStmt); !isIf {
		return !leaves(s) // only the exit of an error check is rewritten
	}
	switch check := facts.CheckAt(m.r.File, m.stmts, i); {
	case check == nil, i == 0:
		return false // it does not test the error of a call that moves with it
	case check.End() == nil:
		return true
	default:
		return check.Returns() // a break or continue would skip the commit
	}
}

// mayStay reports whether the publish can move above s. That needs an s that always
// reaches the publish, and changes none of the variables that it needs.
func (m *move) mayStay(s ast.Stmt, need map[types.Object]bool) bool {
	isNeeded := func(obj types.Object) bool { return need[obj] && !edit.IsError(obj.Type()) }
	return !leaves(s) && !slices.ContainsFunc(m.r.modified(s), isNeeded)
}

// alone reports whether the statement around the publish has no way out but that of
// its failure.
func (m *move) alone() bool {
	return !edit.Contains(m.list[m.top], func(n ast.Node) bool {
		switch n.(type) {
		case *ast.FuncLit, *ast.GoStmt, *ast.DeferStmt, *ast.SelectStmt, *ast.SendStmt:
			return true
		case *ast.ReturnStmt, *ast.BranchStmt:
			return m.form.check == nil || m.form.check.End() != n
		}
		return false
	})
}

// leaves reports whether a statement may end the function, or a loop around it.
func leaves(s ast.Stmt) bool {
	return slices.ContainsFunc(slices.Collect(edit.Own[ast.Stmt](s)), edit.IsExit)
}

// known reports whether every variable that what moves uses has its name at a place
// too, those aside that it makes itself.
func (m *move) known(at *place) bool {
	moved := m.moved()
	ok := true
	for obj := range m.names(moved) {
		own := slices.ContainsFunc(moved, func(s ast.Stmt) bool { return edit.Declares(s, obj) })
		if own || edit.IsError(obj.Type()) {
			continue
		}
		ok = ok && (obj == m.instead(at) || at.Object(obj.Name(), at.pos) == obj)
	}
	return ok
}

// instead is the variable of the publish's context where another is used.
func (m *move) instead(at *place) types.Object {
	for _, a := range m.r.Call.Args {
		if v := m.r.Var(a); v != nil && edit.IsContext(v.Type()) && (at.ctx != "" || m.r.finish != nil) {
			return v
		}
	}
	return nil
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
	for i, s := range m.stmts {
		part := m.r.Rewritten(s, func(in *edit.Edits) {
			if c := facts.CheckAt(m.r.File, m.stmts, i); c != nil && c.Returns() {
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
