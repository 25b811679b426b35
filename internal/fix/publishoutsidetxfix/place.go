package publishoutsidetxfix

import (
	"cmp"
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/query/outboxes"
)

// open finds the transaction of a place, and the context: what the literal is given
// that runs in it, or what the function commits, or what the change goes through.
func (at *place) open(r *row, around []ast.Node, half *edit.Site) bool {
	for _, n := range around {
		switch n := n.(type) {
		case *ast.FuncLit:
			return at.given(r, n) && (r.way == outboxes.ByParam || at.through(half))
		case *ast.FuncDecl:
			at.ctx = at.context(r)
			if r.way != outboxes.ByParam {
				return false
			}
			tx := ended(r.Site, r.tx)
			if tx == nil {
				tx = txOf(half, r.tx)
			}
			if tx == nil || !seen(r.File, r.Body(), tx, at.pos) {
				return false
			}
			at.tx = tx.Name
			return true
		}
	}
	return false
}

// through reports whether a change goes through what the literal is given, so that the
// transaction is known to come with that.
func (at *place) through(half *edit.Site) bool {
	return slices.ContainsFunc(at.params, func(v *types.Var) bool { return edit.Mentions(half.Call, v.Name()) })
}

// given takes the transaction and the context from the parameters of a literal.
func (at *place) given(r *row, lit *ast.FuncLit) bool {
	at.params = visibleParams(at.File, lit, at.pos)
	inner := ""
	for _, v := range at.params {
		switch {
		case edit.IsContext(v.Type()):
			inner = v.Name()
		case r.tx != nil && types.AssignableTo(v.Type(), r.tx):
			at.tx = v.Name()
		}
	}
	at.ctx = cmp.Or(inner, at.context(r))
	switch r.way {
	case outboxes.ByParam:
		return at.tx != ""
	case outboxes.ByContext:
		return inner != ""
	}
	return len(at.params) > 0
}

// visibleParams returns the parameters of lit that can be named at pos.
func visibleParams(f *edit.File, lit *ast.FuncLit, pos token.Pos) []*types.Var {
	params := slices.Collect(f.Info.TypeOf(lit).(*types.Signature).Params().Variables())
	return slices.DeleteFunc(params, func(v *types.Var) bool { return f.Object(v.Name(), pos) != v })
}

// context is the context to use at a place: the one that the publish is given if it has
// a name, or the one that is called ctx.
func (at *place) context(r *row) string {
	for _, a := range r.Call.Args {
		if v := r.Var(a); v != nil && edit.IsContext(v.Type()) && at.Object(v.Name(), at.pos) == v {
			return v.Name()
		}
	}
	if obj := at.Object("ctx", at.pos); obj != nil && edit.IsContext(obj.Type()) {
		return "ctx"
	}
	return ""
}

// txOf is the one variable that a call names and that a parameter of a type takes.
func txOf(s *edit.Site, want types.Type) *ast.Ident {
	return oneOf(s, slices.Collect(edit.Own[*ast.Ident](s.Call)), func(v *types.Var) bool {
		return !v.IsField() && !edit.IsContext(v.Type()) && !isPool(v.Type()) && types.AssignableTo(v.Type(), want)
	})
}

// isPool reports whether a type is one that begins transactions, by its name.
func isPool(t types.Type) bool {
	name := edit.NameOf(t)
	if name == nil || name.Pkg() == nil || strings.HasPrefix(name.Pkg().Path(), "gorm.io/") {
		return false
	}
	return slices.Contains([]string{"DB", "Pool", "Conn"}, name.Name())
}

// ended is the one variable whose Commit the function calls, where a parameter of
// a type takes it.
func ended(s *edit.Site, want types.Type) *ast.Ident {
	return oneOf(s, commitReceivers(s), func(v *types.Var) bool { return types.AssignableTo(v.Type(), want) })
}

// commitReceivers returns each x of an x.Commit in the function of s.
func commitReceivers(s *edit.Site) (names []*ast.Ident) {
	for sel := range edit.All[*ast.SelectorExpr](s.Body()) {
		if id, ok := sel.X.(*ast.Ident); ok && sel.Sel.Name == "Commit" {
			names = append(names, id)
		}
	}
	return names
}

// oneOf returns one of names whose variable fits, or nil unless exactly one variable does.
func oneOf(s *edit.Site, names []*ast.Ident, fits func(*types.Var) bool) (found *ast.Ident) {
	for _, id := range names {
		if v := s.Var(id); v != nil && fits(v) {
			if found != nil && s.Var(found) != v {
				return nil
			}
			found = id
		}
	}
	return found
}

// seen reports whether a variable has its name at a place too, and is given its value
// once.
func seen(f *edit.File, body ast.Node, id *ast.Ident, pos token.Pos) bool {
	v := f.Var(id)
	if v == nil || v.Parent() == f.Types.Scope() || f.Object(id.Name, pos) != v {
		return false
	}
	return !edit.Contains(body, func(assign *ast.AssignStmt) bool {
		return slices.ContainsFunc(assign.Lhs, func(x ast.Expr) bool { return f.Var(x) == v })
	})
}
