package lower

import (
	"go/token"

	"golang.org/x/tools/go/ssa"
	"honnef.co/go/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// A keyReader describes accesses to maps, caches and other key-value stores.
type keyReader struct {
	*funcIndex
	deps *lineageBuilder
}

// keyAccess returns the key-value access that c performs, or nil.
func (r *keyReader) keyAccess(n *ir.Node, c *ssa.CallCommon) *ir.KeyAccess {
	if n.Entry != nil {
		op := classify.KeyOpOf(n.Entry.Kind)
		if op == 0 {
			return nil
		}
		return &ir.KeyAccess{
			Op: op, Store: n.Entry.Library, Memory: catalog.MemoryBrokers.Has(n.Entry.Broker),
			Key: r.deps.lineage(argAt(c, n.Entry.Key)), TTL: r.expiry(c),
		}
	}
	if ssax.BuiltinName(c) == "delete" && r.types.sharedMap(c.Args[0]) != "" {
		return r.mapAccess(ir.KeyDelete, c.Args[0], c.Args[1])
	}
	return r.syncMap(c)
}

// syncMap returns the access that a sync.Map method performs, or nil. The type is
// not in the catalog, because every dependency that uses sync would then be loaded
// from source.
func (r *keyReader) syncMap(c *ssa.CallCommon) *ir.KeyAccess {
	fn := c.StaticCallee()
	if fn == nil || fn.Signature.Recv() == nil || len(c.Args) < 2 {
		return nil
	}
	if !typeutil.IsPointerToTypeWithName(fn.Signature.Recv().Type(), "sync.Map") {
		return nil
	}
	store := ssax.LocationKey(c.Args[0])
	op, known := syncMapOps[fn.Name()]
	if store == "" || !known {
		return nil
	}
	return &ir.KeyAccess{Op: op, Store: store, Memory: true, Key: r.deps.lineage(c.Args[1])}
}

var syncMapOps = map[string]ir.KeyOp{
	"Load": ir.KeyGet, "Store": ir.KeySet, "Swap": ir.KeySet, "Delete": ir.KeyDelete, "LoadAndDelete": ir.KeyDelete,
	"LoadOrStore": ir.KeySetIfAbsent, "CompareAndSwap": ir.KeySetIfAbsent,
}

// sharedMap returns the location key of a map held in a global or in a field of an
// analyzed type, or "".
func (ti *typeInfo) sharedMap(v ssa.Value) string {
	if !ssax.IsMap(v.Type()) {
		return ""
	}
	if a := ssax.LoadedAddr[*ssa.FieldAddr](v); a != nil && !ti.isAnalyzedType(a.X.Type()) {
		return ""
	}
	return ssax.LoadedLocation(v)
}

// mapNode lowers a lookup in or update of a shared map.
func (r *keyReader) mapNode(pos token.Pos, op ir.KeyOp, m, key ssa.Value) *ir.Node {
	access := r.mapAccess(op, m, key)
	return &ir.Node{Pos: r.syntax.position(pos), Text: shortKey(access.Store), KeyAccess: access}
}

func (r *keyReader) mapAccess(op ir.KeyOp, m, key ssa.Value) *ir.KeyAccess {
	return &ir.KeyAccess{Op: op, Store: r.types.sharedMap(m), Memory: true, Key: r.deps.lineage(key)}
}

// expiry returns the lineage of the time to live passed to c, or nil.
func (r *keyReader) expiry(c *ssa.CallCommon) *ir.Lineage {
	for _, arg := range c.Args {
		switch ssax.TypeName(arg.Type()) {
		case "Duration":
			return r.deps.lineage(arg)
		case "SetArgs":
			return r.deps.lineage(arg).Field("TTL")
		}
	}
	return nil
}
