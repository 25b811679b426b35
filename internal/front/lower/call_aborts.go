package lower

import (
	"cmp"
	"go/types"
	"slices"
	"strings"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/front/defs"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
)

// This file finds the calls whose failure can leave a transaction of PostgreSQL usable.

// setsSavepoint computes Details.Savepoint.
func (b *funcBuilder) setsSavepoint(n *ir.Node, c *ssa.CallCommon) bool {
	switch e := n.Entry; {
	case e == nil:
		return false
	case e.Kind == catalog.Begin, e.Kind == catalog.RunInTx:
		recv, _ := ssax.ReceiverAndArgs(c)
		handle := cmp.Or(argAt(c, e.Handle.Arg), recv)
		return handle != nil && b.isTransaction(stripConversions(handle))
	case e.Kind == catalog.SQL && len(n.Effects) == 0 && sqlArg(c, e.SQL) != nil:
		return slices.ContainsFunc(sqltext.Parse(b.sqlText(defs.Local(sqlArg(c, e.SQL)))...),
			func(s sqltext.Statement) bool {
				return s.Verb == sqltext.VerbSavepoint
			})
	}
	return n.Entry.IsIn(catalog.SavepointSetters)
}

// isTransaction reports whether a handle is a transaction by its type, was begun, or is given to a callback.
func (b *funcBuilder) isTransaction(handle ssa.Value) bool {
	if class := b.types.Of(handle.Type()); class != catalog.Either {
		return class == catalog.Tx
	}
	return slices.ContainsFunc(b.tracer.Trace(defs.Local(handle)).Defs, func(def defs.Value) bool {
		if param, ok := def.SSA.(*ssa.Parameter); ok {
			return param.Parent().Parent() != nil
		}
		return slices.ContainsFunc(inCatalog(b.queries.chainEndingIn(def)), func(l link) bool {
			return l.entry.Kind == catalog.Begin
		})
	})
}

// markClientFailures sets Details.FailsInClient for a write that must return a row, or whose
// data may have no encoding.
func (b *funcBuilder) markClientFailures(n *ir.Node, c *ssa.CallCommon) {
	isWrite := func(e *ir.Effect) bool { return e.Kind == catalog.Write || e.Kind == catalog.OutboxWrite }
	if n.Entry == nil || !n.HasEffect(isWrite) {
		return
	}
	mayMatchNothing := n.HasEffect(func(e *ir.Effect) bool { return e.Op == catalog.Update || e.Op == catalog.Delete })
	fails := mayMatchNothing && (catalog.RowScanners.Has(n.Entry.Symbol.Name) ||
		strings.HasSuffix(n.Entry.Symbol.Type, "One"))
	if c.Signature().Variadic() {
		values, _ := ssax.VariadicArgs(c.Args[len(c.Args)-1])
		fails = fails || slices.ContainsFunc(values, func(v ssa.Value) bool {
			return !ssax.IsNil(v) && b.mayNotEncode(ssax.Unbox(v).Type())
		})
	}
	row := entityArg(n.Entry, c)
	if m, ok := model(b.chain(c)); ok && row == nil {
		row = m.SSA
	}
	if fails || row != nil && b.mayRejectRow(n.Entry, ssax.Unbox(row).Type()) {
		n.Edit().FailsInClient = true
	}
}

// mayRejectRow reports whether the ORM of e can fail on a row of type t before it sends the statement.
func (b *funcBuilder) mayRejectRow(e *catalog.Entry, t types.Type) bool {
	if !b.types.isRecord(t) {
		return false
	}
	return len(b.hooks(e, t)) > 0 || ssax.HasField(ssax.NamedOf(t), b.mayNotEncode)
}

// mayNotEncode reports whether a driver may be unable to encode a value of type t, which it
// leaves to reflection or to a method of the module.
func (b *funcBuilder) mayNotEncode(t types.Type) bool {
	isNamedArgs := strings.HasSuffix(ssax.TypeName(t), "NamedArgs")
	return isAny(ssax.ElementType(t)) && !isNamedArgs || b.types.isRecord(t) ||
		b.types.isAnalyzedType(t) && ssax.HasMember(t, "Value")
}
