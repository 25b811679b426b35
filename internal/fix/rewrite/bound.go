package rewrite

import (
	"errors"
	"go/ast"
	"go/types"
	"slices"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/fix/origin"
)

// Bind makes r call its method on the receiver of work. That must be a copy of the same repository
// which is bound to the open transaction, as q is here:
//
//	q := s.repo.WithTx(tx)
//	s.repo.InTx(ctx, func(q *Repo) error { ... })
//
// The copy may differ in any field. So the method may use only its handle, which work shows to be the transaction.
// The other methods of r then ignore the transaction that they are given.
func (r *Route) Bind(work *edit.Site) error {
	s := r.site
	method, own := s.Method(s.Call)
	other, bound := s.Method(work.Call)
	switch {
	case method == nil, other == nil, !facts.RunsInOpenTx(work),
		edit.NameOf(method.Signature().Recv().Type()) != edit.NameOf(other.Signature().Recv().Type()),
		!isCopyOf(work, bound.X, own.X):
		return r.errOtherPool(work)
	case !isQueries(s.Package, method.Signature().Recv().Type()) && !r.usesOnlyHandleOf(facts.StaticCallee(s.Package, work.Call)):
		return errors.New(method.Name() + " may not do the same on " + s.Source(bound.X) + ", which has the transaction")
	}
	r.operand, r.bound = own.X, s.Source(bound.X)
	return nil
}

// isCopyOf reports whether x, at s, is the result of a method of original, or what such a method passes to its callback.
func isCopyOf(s *edit.Site, x, original ast.Expr) bool {
	if v := s.Var(x); v != nil {
		switch values, runner := origin.Assignments(s.Module, v), facts.TxRunner(s); {
		case !edit.Declares(s.Function(), v):
		case v.Kind() == types.ParamVar && len(values) == 0 && runner != nil:
			x = runner.Call
		case v.Kind() == types.LocalVar && len(values) == 1:
			x = values[0].Expr
		}
	}
	call, isCall := x.(*ast.CallExpr)
	path := pathOf(s.File, original)
	return isCall && path != nil && slices.Equal(path, pathOf(s.File, edit.ReceiverOf(call)))
}

// usesOnlyHandleOf reports whether the helper of r takes nothing from its receiver but the
// handle of its statements, and another method, which may be nil, has no other handle.
func (r *Route) usesOnlyHandleOf(other *edit.Func) bool {
	h := r.helper
	if h == nil || other == nil || slices.ContainsFunc(h.routes, func(inner *Route) bool { return inner.helper != nil }) {
		return false
	}
	handle, recv := h.routes[0].pool, h.obj.Signature().Recv()
	if len(handle) != 2 || handle[0] != recv || origin.Uses(h.Module, recv) != len(h.routes) {
		return false
	}
	isSame := func(v *types.Var) bool { return v == handle.last() }
	isOther := func(v *types.Var) bool { return v.IsField() && !isSame(v) && facts.IsHandle(h.Package, v.Type()) }
	return other.UsesVar(other.Node, isSame) && !other.UsesVar(other.Node, isOther)
}
