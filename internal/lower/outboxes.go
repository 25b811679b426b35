package lower

import (
	"go/types"
	"slices"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/ir"
)

// named are the effects of a call with what the user's file says of an outbox: its
// tables, and the functions whose handle their arguments tell.
func (b *builder) named(n *ir.Node, c *ssa.CallCommon, list []ir.Effect) []ir.Effect {
	for i := range list {
		e := &list[i]
		if b.cat.OutboxTable(e.Table) || slices.ContainsFunc(e.Hints, b.cat.OutboxTable) {
			e.Outbox = true
			if e.Kind == catalog.Write {
				outbox(e, b.ownName())
			}
		}
		if e.Kind == catalog.OutboxWrite && n.Entry.Handle.Arg == catalog.NoArg {
			e.Handle = b.handleAmong(n, c.Signature())
			if e.Handle != nil {
				e.Class = e.Handle.Class
			}
		}
	}
	return list
}

// handleAmong is the transaction that a call is given, or what may be one, or the
// context, by the types of the parameters; or else the receiver.
func (b *builder) handleAmong(n *ir.Node, sig *types.Signature) *ir.Value {
	params := slices.Collect(sig.Params().Variables())
	for _, is := range []func(t types.Type) bool{
		func(t types.Type) bool { return b.classes.Of(t) == catalog.Tx },
		func(t types.Type) bool { return b.classes.Of(t) == catalog.Either },
		IsContext,
	} {
		if i := slices.IndexFunc(params, func(v *types.Var) bool { return is(v.Type()) }); i >= 0 {
			return n.Arg(i)
		}
	}
	return n.Arg(catalog.ReceiverArg)
}

// storesOf are the functions of the user's file that store events.
func storesOf(cat *catalog.Catalog) map[catalog.Symbol]*catalog.Entry {
	out := map[catalog.Symbol]*catalog.Entry{}
	for _, e := range cat.OwnEntries() {
		if e.Kind == catalog.OutboxWrite {
			out[e.Symbol] = &e
		}
	}
	return out
}
