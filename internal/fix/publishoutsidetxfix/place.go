package publishoutsidetxfix

import (
	"cmp"
	"go/ast"
	"go/token"
	"go/types"
	"slices"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
)

// open finds the transaction that is open at the publish, and its context.
func (at *place) open(r *row, half *edit.Site) bool {
	at.ctx = at.context(r)
	lit, isCallback := r.Function().(*ast.FuncLit)
	isGiven := isCallback && at.given(r, lit)
	if r.way != facts.ByParam {
		return isGiven && at.through(half)
	}
	tx := facts.OpenTx(r.Site)
	if tx == nil || !edit.Declares(r.Function(), tx.Var) || !types.AssignableTo(tx.Var.Type(), r.tx) {
		return isGiven // a helper may pass its transaction as an interface
	}
	at.tx = tx.Var.Name()
	return true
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
	case facts.ByParam:
		return at.tx != ""
	case facts.ByContext:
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

// anyContext returns the context of the place, or an empty one.
func (at *place) anyContext(e *edit.Edits) string {
	if at.ctx == "" {
		return e.Import("context") + ".Background()"
	}
	return at.ctx
}
