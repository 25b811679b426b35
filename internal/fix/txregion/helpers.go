package txregion

import (
	"cmp"
	"errors"
	"go/ast"
	"go/types"
	"slices"

	"golang.org/x/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/fix/origin"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// This file is about modules that carry their own transactions in a context. A helper begins the
// transaction and stores it under a key, and a lookup returns that transaction or else the pool:
//
//	s.WithTx(ctx, func(ctx context.Context) error { return s.conn(ctx).Exec(ctx, query) })

// A contextKey is the type and the text of the key of a context value.
type contextKey struct{ typ, text string }

// A slot is the place in a context where a helper keeps its transaction.
type slot struct {
	key   contextKey
	value types.Type
}

const (
	withValue    = "context.WithValue"
	contextValue = "(context.Context).Value"
)

// CheckHelper returns an error unless a region, as it stands, would run in the transaction of a
// helper whose callback it became. The helper is a method of the field holder, unless that is nil.
func CheckHelper(r Region, helper *edit.Func, holder *types.Var) (assumptions []string, err error) {
	slot := slotOf(helper)
	if slot == nil {
		return nil, errors.New("the helper does not run its callback once, with a transaction in the context")
	}
	change := r.Write.Change()
	w := newWalker(change, r.Write.File)
	empty := types.NewPackage("", "") // without dbtx, no pool can join
	w.dbtx, w.slot = &edit.Runtime{Types: empty, Whole: empty}, slot
	w.walkJoined(r)
	w.holder = holder
	w.calleeFrame(helper).notePoolFields(helper.Node) // or the statements could move to another database
	if !change.IsEmpty() {
		return nil, errors.New("the context does not reach every statement")
	}
	return w.assumptions, cmp.Or(w.result(), facts.MayJoin(r.Write, w.region))
}

// findsHelpersTx reports whether the handle x is a lookup of the helper's transaction, or a
// variable that holds nothing else.
func (f *frame) findsHelpersTx(x ast.Expr) bool {
	if v := f.Var(x); v != nil && v.Kind() == types.LocalVar && f.covers(v) && len(origin.Assignments(f.module, v)) == 1 {
		x = origin.Assignments(f.module, v)[0].Expr
	}
	call, ok := x.(*ast.CallExpr)
	if !ok || f.contextArg(call) == nil || facts.Of(f.Package).Class(f.Info.TypeOf(call)) == "" {
		return false
	}
	lookup := facts.StaticCallee(f.Package, call)
	if lookup == nil || !f.slot.isFoundBy(lookup) {
		return false
	}
	f.pass(f.contextArg(call))
	f.notePool(call)
	return true
}

// slotOf returns the slot of a helper that runs its callback once, and always with a transaction, or nil.
func slotOf(helper *edit.Func) *slot {
	stores := callsNear(helper, helper.Node, withValue)
	mayRetry := edit.Contains(helper.Node, edit.Is[*ast.ForStmt]) || edit.Contains(helper.Node, edit.Is[*ast.RangeStmt])
	sig, body := signatureAndBody(helper.Node)
	names := sig.Params.List[len(sig.Params.List)-1].Names
	if len(stores) != 1 || len(stores[0].Args) != 3 || mayRetry || len(names) != 1 {
		return nil
	}
	s := &slot{stores[0].key(1), stores[0].in.Info.TypeOf(stores[0].Args[2])}
	for id, v := range helper.VarsIn(body) {
		if v != helper.Info.Defs[names[0]] {
			continue
		}
		call, ok := helper.Enclosing(id).Around[1].(*ast.CallExpr)
		if !ok || call.Fun != id || len(call.Args) != 1 {
			return nil // the callback may be called elsewhere, with any context
		}
		if !fillsSlot(helper, call) && !s.isTestedFor(helper, call) {
			return nil
		}
	}
	return s
}

// fillsSlot reports whether a helper has stored its transaction in the context that call passes on.
func fillsSlot(helper *edit.Func, call *ast.CallExpr) bool {
	ctx := call.Args[0]
	if v := helper.Var(ctx); v != nil {
		values := origin.Assignments(helper.Module, v)
		if len(values) != 1 || values[0].Expr == nil {
			return false
		}
		ctx = values[0].Expr
		if list, i := helper.Enclosing(ctx).Block(); list == nil || !edit.Encloses(edit.SpanOf(list[i:]), call) {
			return false
		}
	}
	return len(callsNear(helper, ctx, withValue)) > 0
}

// isTestedFor reports whether a helper makes call only if s already holds a caller's transaction.
func (s *slot) isTestedFor(helper *edit.Func, call *ast.CallExpr) bool {
	return edit.Contains(helper.Node, func(test *ast.IfStmt) bool {
		return edit.Encloses(test.Body, call) && s.decides(helper, test.Cond)
	})
}

// decides reports whether the value of x, which is in fn, depends only on what s holds.
func (s *slot) decides(fn *edit.Func, x ast.Expr) bool {
	switch x := ast.Unparen(x).(type) {
	case *ast.BinaryExpr:
		return s.decides(fn, x.X) && s.decides(fn, x.Y)
	case *ast.UnaryExpr:
		return s.decides(fn, x.X)
	case *ast.Ident:
		if v := fn.Var(x); v != nil && v.Kind() == types.LocalVar {
			values := origin.Assignments(fn.Module, v)
			return len(values) == 1 && values[0].Expr != nil && len(s.readsIn(fn, values[0].Expr)) > 0
		}
		return fn.Info.Types[x].IsNil()
	}
	return len(s.readsIn(fn, x)) > 0
}

// isFoundBy reports whether a lookup reads s, expects the type that s holds, and tests nothing else.
func (s *slot) isFoundBy(lookup *edit.Func) bool {
	reads := s.readsIn(lookup, lookup.Node)
	for _, read := range reads {
		for _, fn := range []*edit.Func{lookup, read.in} {
			testsMore := func(test *ast.IfStmt) bool { return !s.decides(fn, test.Cond) }
			misses := func(x *ast.TypeAssertExpr) bool {
				return x.Type == nil || !types.AssignableTo(s.value, fn.Info.TypeOf(x.Type))
			}
			if edit.Contains(fn.Node, testsMore) || edit.Contains(fn.Node, edit.Is[*ast.SwitchStmt]) ||
				edit.Contains(fn.Node, misses) {
				return false
			}
		}
	}
	return len(reads) > 0
}

func (s *slot) readsIn(fn *edit.Func, root ast.Node) []nearCall {
	return slices.DeleteFunc(callsNear(fn, root, contextValue), func(c nearCall) bool { return c.key(0) != s.key })
}

// A nearCall is a call together with the function that makes it.
type nearCall struct {
	*ast.CallExpr
	in *edit.Func
}

func (c nearCall) key(arg int) contextKey {
	return contextKey{c.in.Info.TypeOf(c.Args[arg]).String(), types.ExprString(c.Args[arg])}
}

// callsNear returns the calls of the named function in root, which is a part of fn, and in the
// functions that root calls directly.
func callsNear(fn *edit.Func, root ast.Node, name string) (calls []nearCall) {
	search := func(fn *edit.Func, root ast.Node) {
		for call := range edit.All[*ast.CallExpr](root) {
			if callee, ok := typeutil.Callee(fn.Info, call).(*types.Func); ok && callee.FullName() == name {
				calls = append(calls, nearCall{call, fn})
			}
		}
	}
	search(fn, root)
	for call := range edit.All[*ast.CallExpr](root) {
		if callee := facts.StaticCallee(fn.Package, call); callee != nil {
			search(callee, callee.Node)
		}
	}
	return calls
}

// noteFallback notes the pool on which the lookup x falls back, and reports whether there is one.
func (f *frame) noteFallback(x ast.Expr) (found bool) {
	call, ok := x.(*ast.CallExpr)
	if !ok || facts.StaticCallee(f.Package, call) == nil {
		return false
	}
	lookup := f.calleeFrame(facts.StaticCallee(f.Package, call))
	for ret := range edit.All[*ast.ReturnStmt](lookup.Node) {
		found = lookup.notePoolFields(ret) || found
	}
	return found
}

// notePoolFields notes the pools that root reads from fields, and reports whether there is one.
func (f *frame) notePoolFields(root ast.Node) (found bool) {
	for field := range edit.All[*ast.SelectorExpr](root) {
		if v := f.Var(field.Sel); v != nil && f.isPoolType(v.Type()) {
			f.notePool(field)
			found = true
		}
	}
	return found
}

func (f *frame) isPoolType(t types.Type) bool {
	return facts.Of(f.Package).Class(t) == catalog.Pool || f.isConcretePool(t)
}
