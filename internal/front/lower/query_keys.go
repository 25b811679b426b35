package lower

import (
	"go/types"
	"strings"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/front/defs"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// This file reads the key under which a store of documents or values saves something. It is an
// argument, or a part of an entry or of the reference to a document:
//
//	bucket.Put(key, value)
//	txn.SetEntry(badger.NewEntry(key, value))
//	client.Collection("orders").Doc(id).Set(ctx, order)

// savedKey computes [ir.Operands.Key].
func (q *queryReader) savedKey(links []link) *ir.Lineage {
	for _, l := range inCatalog(links) {
		if l.entry.Op != catalog.Save && l.entry.Op != catalog.Upsert {
			continue
		}
		receiver, _ := ssax.ReceiverAndArgs(l.call)
		switch key := l.arg(l.entry.Key); {
		case receiver != nil && isDocumentReference(receiver.Type()):
			return q.keyOfReference(l.at.With(receiver))
		case key.SSA == nil:
		case isDocumentReference(key.SSA.Type()):
			return q.keyOfReference(key)
		case catalog.KeyedEntries.Has(ssax.TypeSymbol(key.SSA.Type()).String()):
			return q.keyOfEntry(key)
		default:
			return q.lineage(key).Flatten()
		}
	}
	return nil
}

func isDocumentReference(t types.Type) bool {
	return catalog.DocumentReferences.Has(ssax.TypeSymbol(t).String())
}

// keyOfReference returns the lineage of the IDs of a document and of its parents. A reference is a
// handle, and so has no lineage itself.
func (q *queryReader) keyOfReference(reference defs.Value) *ir.Lineage {
	unread := &ir.Lineage{Sources: ir.FromUnknown}
	r, key := q.tracer.Trace(reference), &ir.Lineage{}
	if r.Incomplete || len(r.Defs) == 0 {
		return unread
	}
	for _, def := range r.Defs {
		call, ok := def.SSA.(*ssa.Call)
		if !ok || q.entries.of(&call.Call) == nil {
			return unread
		}
		for _, l := range inCatalog(q.chainFrom(link{call: &call.Call, entry: q.entries.of(&call.Call), at: def})) {
			if catalog.KeyAllocators.Has(l.entry.Symbol.String()) {
				key.Sources |= ir.FromNondeterministic
			} else if id := l.arg(l.entry.Key); id.SSA != nil {
				key.Add(q.lineage(id).Flatten())
			}
		}
	}
	return key
}

// keyOfEntry returns the lineage of the key in an entry. Its constructor takes the key first, and its methods keep it.
func (q *queryReader) keyOfEntry(entry defs.Value) *ir.Lineage {
	unread := &ir.Lineage{Sources: ir.FromUnknown}
	r, key := q.tracer.Trace(entry), &ir.Lineage{}
	if r.Incomplete || len(r.Defs) == 0 {
		return unread
	}
	for _, def := range r.Defs {
		source := def.SSA
		call, isCall := source.(*ssa.Call)
		for isCall && strings.HasPrefix(ssax.CalleeName(&call.Call), "With") && call.Call.Signature().Recv() != nil {
			source = call.Call.Args[0]
			call, isCall = source.(*ssa.Call)
		}
		switch _, isLiteral := source.(*ssa.Alloc); {
		case isLiteral:
			key.Add(q.lineage(def.With(source)).Field("Key").Flatten())
		case isCall && ssax.CalleeName(&call.Call) == "NewEntry" && len(call.Call.Args) > 0:
			key.Add(q.lineage(def.With(call.Call.Args[0])).Flatten())
		default:
			return unread
		}
	}
	return key
}
