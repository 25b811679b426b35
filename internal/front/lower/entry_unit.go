package lower

import (
	"go/ast"
	"go/types"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// The generated package dbtx is treated as a library: its functions have catalog entries,
// and their bodies are not lowered.

// unitFunc returns the function of dbtx that fn is, or nil.
func unitFunc(fn *ssa.Function) *types.Func {
	if fn == nil {
		return nil
	}
	fn = ssax.Outermost(fn)
	if obj, ok := fn.Object().(*types.Func); ok && (ssax.IsUnitPackage(obj.Pkg()) || ssax.BeginsUnit(obj)) {
		return obj
	}
	return nil
}

// unitEntry returns the entry of a function of dbtx.
func (r *entryResolver) unitEntry(fn *types.Func) *catalog.Entry {
	e := catalog.NewEntry(catalog.Symbol{Package: fn.Pkg().Path(), Name: fn.Name()})
	e.Kind, e.Library = catalog.Ignore, ir.UnitLibrary
	switch recv := fn.Signature().Recv(); {
	case ssax.BeginsUnit(fn):
		e.Kind, e.Handle.Arg, e.Result = catalog.Begin, 0, 1
	case recv == nil:
	case ssax.TypeName(recv.Type()) == "Pool":
		if pool, _, _ := types.LookupFieldOrMethod(recv.Type(), false, nil, "Pool"); pool != nil {
			return r.driverMethod(ssax.QualifiedName(pool.Type()), fn.Name())
		}
	case fn.Name() == "Commit", fn.Name() == "CommitOrLog", fn.Name() == "End":
		e.Kind, e.Handle.Arg = catalog.Commit, catalog.ReceiverArg
	case fn.Name() == "Rollback":
		e.Kind, e.Handle.Arg = catalog.Rollback, catalog.ReceiverArg
	}
	return &e
}

// unitValue returns the result of c if c wraps a handle or a context for a unit, and nil
// otherwise.
func (b *valueBuilder) unitValue(c *ssa.CallCommon) *ir.Value {
	fn := unitFunc(c.StaticCallee())
	if fn == nil || fn.Signature().Recv() != nil || len(c.Args) == 0 {
		return nil
	}
	switch fn.Name() {
	case "Carry":
		return b.choice(c.Args)
	case "SQL", "Sqlx", "Gorm", "Pgx", "Join", "Route":
		handle := new(*b.of(c.Args[len(c.Args)-1]))
		if handle.Unit = new(ir.Value); len(c.Args) > 1 {
			handle.Unit = b.of(c.Args[0])
		}
		return handle
	}
	return nil
}

// unjoined returns the handle that x wraps for a unit, or else x. Wrapping a handle must
// not change the text, and so the fingerprint, of the calls on it.
func unjoined(x ast.Expr) ast.Expr {
	if call, ok := x.(*ast.CallExpr); ok && len(call.Args) == 2 {
		if fun, ok := call.Fun.(*ast.SelectorExpr); ok && types.ExprString(fun.X) == "dbtx" {
			return call.Args[1]
		}
	}
	return x
}
