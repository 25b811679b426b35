package earlyackfix

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
)

// This file gives each attempt of a retry in place a deadline of its own.

// usesDeadline reports whether n uses a context that was made with a deadline outside n.
func usesDeadline(s *edit.Site, n ast.Node) bool { return len(deadlinesIn(s, n)) > 0 }

func deadlinesIn(s *edit.Site, n ast.Node) (list []*types.Var) {
	for _, v := range s.VarsIn(n) {
		if !edit.IsContext(v.Type()) || edit.Declares(n, v) || slices.Contains(list, v) {
			continue
		}
		if expires(facts.OriginOfVar(s.Module, v)) || !v.IsField() && slices.ContainsFunc(facts.Assignments(s.Module, v), expires) {
			list = append(list, v)
		}
	}
	return list
}

func expires(o facts.Origin) bool {
	return o.Expr != nil && (edit.Mentions(o.Expr, "WithTimeout") || edit.Mentions(o.Expr, "WithDeadline"))
}

// A deadline is a context that only one call uses.
type deadline struct {
	// made has the form ctx, cancel := context.WithTimeout(parent, d).
	made *ast.AssignStmt
	// cancels holds the statements that call cancel, or defer that.
	cancels []ast.Stmt
}

// deadlineOf returns the deadline of the call at s if it can move next to that call, or nil.
func deadlineOf(s *edit.Site) *deadline {
	contexts := deadlinesIn(s, s.Call)
	if len(contexts) != 1 || !edit.Declares(s.Body(), contexts[0]) {
		return nil
	}
	list, _ := s.Block()
	at := slices.IndexFunc(list, func(stmt ast.Stmt) bool { return edit.Declares(stmt, contexts[0]) })
	if at < 0 {
		return nil
	}
	made, ok := list[at].(*ast.AssignStmt)
	if !ok || made.Tok != token.DEFINE || len(made.Lhs) != 2 || !edit.Mentions(made, "WithTimeout") || usesDeadline(s, made.Rhs[0]) {
		return nil
	}
	isHidden := func(v *types.Var) bool {
		return edit.Declares(s.Function(), v) && s.Object(v.Name(), s.Call.Pos()) != v
	}
	if s.UsesVar(made.Rhs[0], isHidden) {
		return nil
	}
	d, cancel := &deadline{made: made}, s.Info.Defs[made.Lhs[1].(*ast.Ident)]
	for id, v := range s.VarsIn(s.Body()) {
		switch around := s.Enclosing(id).Around; {
		case v == contexts[0] && !edit.Encloses(s.Call, id):
			return nil
		case v != cancel:
		case edit.Is[*ast.CallExpr](around[1]) && (edit.Is[*ast.ExprStmt](around[2]) || edit.Is[*ast.DeferStmt](around[2])):
			d.cancels = append(d.cancels, around[2].(ast.Stmt))
		default:
			return nil
		}
	}
	if d.cancels == nil {
		return nil
	}
	return d
}

// moveDeadline removes the deadline of the call at s, and returns the lines that must surround each
// attempt instead. Both are nil if the call has none.
func (r *patch) moveDeadline(e *edit.Edits, s *edit.Site) (setup, cancel []string) {
	d := deadlineOf(s)
	if d == nil {
		return nil, nil
	}
	r.assume("only an outage makes " + s.CalleeName(s.Call) + " miss its deadline")
	above, beside := e.Remove(d.made)
	for _, stmt := range d.cancels {
		e.Remove(stmt)
	}
	return []string{above + s.Unindented(d.made) + beside}, []string{s.Source(d.made.Lhs[1]) + "()"}
}
