package lower

import (
	"go/types"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// applyOutboxSettings marks the effects in list that use a configured outbox table,
// and infers the handle of configured outbox functions.
func (b *funcBuilder) applyOutboxSettings(n *ir.Node, c *ssa.CallCommon, list []ir.Effect) []ir.Effect {
	for i := range list {
		e := &list[i]
		classify.ApplyOutboxTables(e, b.p.Catalog, b.declaredName())
		if e.Kind == catalog.OutboxWrite && n.Entry.Handle.Arg == catalog.NoArg {
			e.Handle = b.inferHandle(n, c.Signature())
			if e.Handle != nil {
				e.Class = e.Handle.Class
			}
		}
	}
	return list
}

// inferHandle returns the argument of n most likely to carry the transaction. It
// prefers a transaction, then a handle that may be one, then a context, then the
// receiver.
func (b *funcBuilder) inferHandle(n *ir.Node, sig *types.Signature) *ir.Value {
	for _, is := range []func(t types.Type) bool{
		func(t types.Type) bool { return b.types.Of(t) == catalog.Tx },
		func(t types.Type) bool { return b.types.Of(t) == catalog.Either },
		ssax.IsContext,
	} {
		if i := ssax.Param(sig, is); i >= 0 {
			return n.Arg(i)
		}
	}
	return n.Arg(catalog.ReceiverArg)
}

// configuredOutboxWriters returns the outbox functions declared in the settings
// file.
func configuredOutboxWriters(cat *catalog.Catalog) map[catalog.Symbol]*catalog.Entry {
	out := map[catalog.Symbol]*catalog.Entry{}
	for _, e := range cat.OwnEntries() {
		if e.Kind == catalog.OutboxWrite {
			out[e.Symbol] = &e
		}
	}
	return out
}
