package lower

import (
	"go/token"
	"go/types"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ssax"
)

// keyed is what the catalog or the standard library says of a call.
func (b *builder) keyed(n *ir.Node, c *ssa.CallCommon) *ir.Keyed {
	if n.Entry != nil {
		op := KeyedOp(n.Entry.Kind)
		if op == 0 {
			return nil
		}
		k := &ir.Keyed{Op: op, Store: n.Entry.Library, Memory: n.Entry.Broker == "memory"}
		if x := ssaArg(c, n.Entry.Key); x != nil {
			k.Key = b.lineage(x)
		}
		return k
	}
	if fn, ok := c.Value.(*ssa.Builtin); ok {
		if store := b.deletes(fn, c); store != "" {
			return &ir.Keyed{Op: ir.Forgets, Store: store, Memory: true, Key: b.lineage(c.Args[1])}
		}
		return nil
	}
	return b.syncMap(c)
}

func KeyedOp(k catalog.Kind) ir.KeyedOp {
	switch k {
	case catalog.Dedupe:
		return ir.Claims
	case catalog.Recall:
		return ir.Recalls
	case catalog.Remember:
		return ir.Remembers
	case catalog.Forget:
		return ir.Forgets
	case catalog.Script:
		return ir.Scripts
	}
	return 0
}

func (b *builder) deletes(fn *ssa.Builtin, c *ssa.CallCommon) string {
	if fn.Name() != "delete" || len(c.Args) != 2 {
		return ""
	}
	return b.sharedMap(c.Args[0])
}

// syncMap: the standard library's map is in no catalog file, since a package that
// uses a catalogued one is read in full.
func (b *builder) syncMap(c *ssa.CallCommon) *ir.Keyed {
	fn := c.StaticCallee()
	if fn == nil || fn.Signature.Recv() == nil || len(c.Args) < 2 {
		return nil
	}
	n := ssax.NamedOf(fn.Signature.Recv().Type())
	if n == nil || n.Obj().Pkg() == nil || n.Obj().Pkg().Path() != "sync" || n.Obj().Name() != "Map" {
		return nil
	}
	store := ssax.PlaceKey(c.Args[0])
	if store == "" {
		return nil
	}
	k := &ir.Keyed{Store: store, Memory: true, Key: b.lineage(c.Args[1])}
	switch fn.Name() {
	case "Load":
		k.Op = ir.Recalls
	case "Store", "Swap":
		k.Op = ir.Remembers
	case "LoadOrStore", "CompareAndSwap":
		k.Op = ir.Claims
	case "Delete", "LoadAndDelete":
		k.Op = ir.Forgets
	default:
		return nil
	}
	return k
}

// sharedMap names a map that is kept in a field or a variable of the package, ""
// for any other.
func (b *builder) sharedMap(v ssa.Value) string {
	if _, ok := v.Type().Underlying().(*types.Map); !ok {
		return ""
	}
	u, ok := v.(*ssa.UnOp)
	if !ok || u.Op != token.MUL {
		return ""
	}
	if a, ok := u.X.(*ssa.FieldAddr); ok && !b.ofModule(a.X.Type()) {
		return ""
	}
	return ssax.PlaceKey(u.X)
}

// mapNode is a lookup in a shared map, or a change of it.
func (b *builder) mapNode(pos token.Pos, op ir.KeyedOp, m, key ssa.Value) *ir.Node {
	store := b.sharedMap(m)
	return &ir.Node{
		Pos: b.p.position(pos), Text: shortKey(store),
		Keyed: &ir.Keyed{Op: op, Store: store, Memory: true, Key: b.lineage(key)},
	}
}

// ofModule: a type of the code that is read, and not of a library.
func (b *builder) ofModule(t types.Type) bool {
	n := ssax.NamedOf(t)
	return n != nil && n.Obj().Pkg() != nil && b.p.Own(n.Obj().Pkg())
}
