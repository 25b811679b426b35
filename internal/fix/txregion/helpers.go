package txregion

import (
	"errors"
	"go/ast"
	"go/types"
	"slices"

	"golang.org/x/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// This file is about modules that carry their own transactions in a context. A helper begins the
// transaction and stores it under a key, and a lookup returns that transaction or else the pool:
//
//	s.WithTx(ctx, func(ctx context.Context) error { return s.conn(ctx).Exec(ctx, query) })

// A contextKey is the type and the text of the key of a context value.
type contextKey struct{ typ, text string }

// CheckHelper returns an error unless a region, as it stands, would run in the transaction of a
// helper whose callback it became.
func CheckHelper(r Region, helper *fix.Func) (assumptions []string, err error) {
	keys := contextKeys(helper, "context.WithValue", 1)
	mayRetry := fix.Contains(helper.Node, fix.Is[*ast.ForStmt]) || fix.Contains(helper.Node, fix.Is[*ast.RangeStmt])
	if len(keys) != 1 || mayRetry {
		return nil, errors.New("the helper does not run its callback once, with a transaction in the context")
	}
	change := r.File.Change()
	w := newWalker(change, r.File, joinStatements, nil)
	empty := types.NewPackage("", "") // without dbtx, no pool can join
	w.dbtx, w.helperKey = &fix.Runtime{Types: empty, Whole: empty}, &keys[0]
	w.walkJoined(r)
	if !change.IsEmpty() {
		return nil, errors.New("the context does not reach every statement")
	}
	return w.assumptions, w.result()
}

// findsHelpersTx reports whether the handle x is a lookup of the helper's transaction, or a
// variable that holds nothing else.
func (f *frame) findsHelpersTx(x ast.Expr) bool {
	if v := f.Var(x); v != nil && v.Kind() == types.LocalVar && f.covers(v) && len(f.module.Assignments(v)) == 1 {
		x = f.module.Assignments(v)[0].Expr
	}
	call, ok := x.(*ast.CallExpr)
	if !ok || f.contextArg(call) == nil || f.Calls.Class(f.Info.TypeOf(call)) == "" {
		return false
	}
	lookup := staticCallee(f.Package, call)
	if lookup == nil || !slices.Contains(contextKeys(lookup, "(context.Context).Value", 0), *f.helperKey) {
		return false
	}
	f.pass(f.contextArg(call))
	f.notePool(call)
	return true
}

// contextKeys returns argument i of the calls of the named function in fn, and in the functions that fn calls directly.
func contextKeys(fn *fix.Func, name string, i int) (keys []contextKey) {
	bodies := []*fix.Func{fn}
	for call := range fix.All[*ast.CallExpr](fn.Node) {
		if callee := staticCallee(fn.Package, call); callee != nil {
			bodies = append(bodies, callee)
		}
	}
	for _, body := range bodies {
		for call := range fix.All[*ast.CallExpr](body.Node) {
			callee, ok := typeutil.Callee(body.Info, call).(*types.Func)
			if ok && callee.FullName() == name && i < len(call.Args) {
				keys = append(keys, contextKey{body.Info.TypeOf(call.Args[i]).String(), types.ExprString(call.Args[i])})
			}
		}
	}
	return keys
}

// staticCallee returns the function of the module that a call names, or nil.
func staticCallee(p *fix.Package, call *ast.CallExpr) *fix.Func {
	if fn := typeutil.StaticCallee(p.Info, call); fn != nil {
		return p.Module.FuncAt(p.Fset.Position(fn.Pos()))
	}
	return nil
}

// noteFallback notes the pool on which the lookup x falls back, and reports whether there is one.
func (f *frame) noteFallback(x ast.Expr) (found bool) {
	call, ok := x.(*ast.CallExpr)
	if !ok || staticCallee(f.Package, call) == nil {
		return false
	}
	lookup := f.calleeFrame(staticCallee(f.Package, call))
	for ret := range fix.All[*ast.ReturnStmt](lookup.Node) {
		for field := range fix.All[*ast.SelectorExpr](ret) {
			if v := lookup.Var(field.Sel); v != nil && f.isPoolType(v.Type()) {
				lookup.notePool(field)
				found = true
			}
		}
	}
	return found
}

func (f *frame) isPoolType(t types.Type) bool {
	return f.Calls.Class(t) == catalog.Pool || f.isConcretePool(t)
}
