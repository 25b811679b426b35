package publishoutsidetxfix

import (
	"cmp"
	"go/ast"
	"go/token"
	"go/types"
	"slices"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/fix/origin"
	"github.com/deliverylint/deliverylint/internal/fix/rewrite"
)

// open finds the transaction that is open at the publish, and its context.
func (at *place) open(r *row, half *edit.Site) bool {
	at.ctx = at.context(r, half)
	lit, isCallback := r.Function().(*ast.FuncLit)
	isGiven := isCallback && at.given(r, half, lit)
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
func (at *place) given(r *row, half *edit.Site, lit *ast.FuncLit) bool {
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
	if at.ctx = at.context(r, half); inner != "" {
		at.ctx, at.outlasts = inner, false
	}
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

// context returns the context for storing r with the change half, or "". It prefers that of the
// transaction or its writes, since another may have ended, and would then fail the change.
func (at *place) context(r *row, half *edit.Site) string {
	var ofTx string
	calls := facts.OuterCalls(half.File, cmp.Or(facts.TxRunner(half), half).Body(), facts.Transacts)
	for _, write := range facts.OuterCalls(half.File, half.Body(), facts.WritesStore) {
		if write.Call != r.Call && facts.MayBeInTx(write) {
			calls = append(calls, write)
		}
	}
	for _, s := range append(calls, half) {
		ofTx = cmp.Or(ofTx, rewrite.ContextOf(r.File, s.Call, at.pos))
	}
	// One that is derived from it may have values for the outbox.
	own := rewrite.ContextOf(r.File, r.Call, at.pos)
	derives, _ := origin.OriginOfVar(r.Module, at.Object(own, at.pos)).Call()
	if derives != nil && edit.IsContext(r.Info.TypeOf(derives)) && edit.Mentions(derives, ofTx) {
		return own
	}
	mayEnd := func(x ast.Expr) bool {
		_, maker := origin.OriginOf(r.Module, r.Package, x).Call()
		return edit.IsContext(r.Info.TypeOf(x)) && !rewrite.Detaches(maker)
	}
	at.outlasts = ofTx == "" && slices.ContainsFunc(commandOf(r.Site).Call.Args, mayEnd)
	return cmp.Or(ofTx, own)
}

// anyContext returns the context of the place, or an empty one.
func (at *place) anyContext(e *edit.Edits) string {
	switch {
	case at.ctx == "":
		return e.Import("context") + ".Background()"
	case at.outlasts:
		return e.Import("context") + ".WithoutCancel(" + at.ctx + ")"
	}
	return at.ctx
}
