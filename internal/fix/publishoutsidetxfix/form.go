package publishoutsidetxfix

import (
	"go/ast"
	"go/types"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix"
)

// form is how a statement uses a publish.
type form struct {
	list []ast.Stmt
	// first and last are the statements of it: of "err = publish" the look at err too.
	first, last int
	// check is the look at the error, nil where there is none.
	check *fix.Check
	// lhs take the results, up to the error.
	lhs []ast.Expr
	// apart: the look at the error is in a statement of its own.
	apart bool
	// returned: the publish is the result.
	returned *ast.ReturnStmt
}

// formOf reads the statement of a call; nil for one that does more with it.
func formOf(s *fix.Site) *form {
	list, i := s.Block()
	if list == nil {
		return nil
	}
	f := &form{list: list, first: i, last: i}
	switch st := list[i].(type) {
	case *ast.IfStmt:
		if f.check = s.CheckOrTell(list, i); f.check == nil || f.check.Call != s.Call || st.Init == nil {
			return nil
		}
		f.lhs = f.check.Made.Lhs
	case *ast.AssignStmt:
		if len(st.Rhs) != 1 || st.Rhs[0] != ast.Expr(s.Call) {
			return nil
		}
		if fix.AllBlank(st.Lhs[len(st.Lhs)-1]) {
			if !fix.AllBlank(st.Lhs...) {
				return nil
			}
			return f
		}
		if i+1 >= len(list) {
			return nil
		}
		if ret := returnsIt(s, st, list[i+1]); ret != nil {
			f.lhs, f.last, f.returned = st.Lhs, i+1, ret
			break
		}
		if f.check = s.CheckOrTell(list, i+1); f.check == nil || f.check.Call != s.Call || f.check.If.Init != nil {
			return nil
		}
		f.lhs, f.last = st.Lhs, i+1
	case *ast.ExprStmt:
		if st.X != ast.Expr(s.Call) {
			return nil
		}
	case *ast.GoStmt:
		if st.Call != s.Call {
			return nil
		}
	case *ast.ReturnStmt:
		if len(st.Results) == 0 || fix.Final(st.Results) != ast.Expr(s.Call) || !fix.IsError(s.Info.TypeOf(s.Call)) {
			return nil
		}
		f.returned = st
	default:
		return nil
	}
	if !fix.AllBlank(f.lhs[:max(len(f.lhs)-1, 0)]...) {
		return nil
	}
	return f
}

// returnsIt is the return of the error that an assignment has taken, nil if the
// statement is another.
func returnsIt(s *fix.Site, from *ast.AssignStmt, next ast.Stmt) *ast.ReturnStmt {
	ret, ok := next.(*ast.ReturnStmt)
	if !ok || len(ret.Results) == 0 {
		return nil
	}
	err, ok := from.Lhs[len(from.Lhs)-1].(*ast.Ident)
	out, same := fix.Final(ret.Results).(*ast.Ident)
	if !ok || !same || s.Info.ObjectOf(err) != s.Info.ObjectOf(out) || !fix.IsError(s.Info.TypeOf(out)) {
		return nil
	}
	return ret
}

// adapt makes the statement store the row; a failure leaves the function by fails, of
// which the argument is the name of the error.
func (r *row) adapt(e *fix.Edits, f *form, text string, fails exits) {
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
	space := r.Line(s.Pos())
	return "if " + strings.Repeat("_, ", r.results()) + "err := " + text + "; err != nil {\n" + space + "\t" + fails.with("err") + "\n" + space + "}"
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

// leave makes a look at an error end the function with it: what was logged and passed
// by would be committed without its event.
func (r *row) leave(e *fix.Edits, c *fix.Check, err string, fails exits) {
	switch end := c.End.(type) {
	case nil:
		e.InsertAfter(fix.Final(c.If.Body.List), fails.with(err))
	case *ast.ReturnStmt:
		r.exit(e, end, err, fails)
	default:
		e.Replace(end, fails.with(err))
	}
	if c.If.Else != nil {
		r.unwrap(e, c.If)
	}
}

// unwrap puts what an else tells below the check, which now ends with a return.
func (r *row) unwrap(e *fix.Edits, s *ast.IfStmt) {
	otherwise := s.Else.(*ast.BlockStmt)
	if s.Init != nil && r.mentionsAny(otherwise, s.Init) || len(otherwise.List) == 0 {
		e.Spoil()
		return
	}
	inner := r.Line(otherwise.List[0].Pos())
	text := r.Source(fix.SpanOf(otherwise.List))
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
		return !ok || id.Name != "_" && fix.Mentions(n, id.Name)
	})
}

// exit makes a return one with an error, and one of the function that it is in then.
func (r *row) exit(e *fix.Edits, ret *ast.ReturnStmt, err string, fails exits) {
	n := len(ret.Results)
	switch {
	case n == 0 || isNilLit(ret.Results[n-1]):
		e.Replace(ret, fails.with(err))
	case fails.other:
		e.Replace(ret, fails.with(r.Source(ret.Results[n-1])))
	}
}

func isNilLit(x ast.Expr) bool {
	id, ok := x.(*ast.Ident)
	return ok && id.Name == "nil"
}

// exits are the words that leave a function with an error.
type exits struct {
	before []string
	// other: it is another function than the one that the publish was in.
	other bool
}

func (x exits) with(err string) string {
	return "return " + strings.Join(append(slices.Clone(x.before), err), ", ")
}

// failing tells how a function is left with an error; false if it returns none.
func failing(e *fix.Edits, results *types.Tuple) (x exits, ok bool) {
	if !fix.EndsInError(results) {
		return exits{}, false
	}
	for i := range results.Len() - 1 {
		zero, ok := zeroOf(e, results.At(i).Type())
		if !ok {
			return exits{}, false
		}
		x.before = append(x.before, zero)
	}
	return x, true
}

func zeroOf(e *fix.Edits, t types.Type) (string, bool) {
	switch u := t.Underlying().(type) {
	case *types.Basic:
		return e.Zero(t), u.Kind() != types.UnsafePointer
	case *types.Struct, *types.Array:
		named, ok := types.Unalias(t).(*types.Named)
		if !ok || named.TypeArgs().Len() > 0 {
			return "", false
		}
		return e.Qualified(named.Obj()) + "{}", true
	}
	_, isParam := types.Unalias(t).(*types.TypeParam)
	return "nil", !isParam
}
