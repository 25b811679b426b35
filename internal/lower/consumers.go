package lower

import (
	"go/types"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ssax"
)

// keep notes what is stored in fields and variables of a library's types, and
// switches: that is how a consumer's configuration gets to the loop that reads from it.
func (b *builder) keep(s *ssa.Store) {
	key := ssax.PlaceKey(s.Addr)
	if _, ok := s.Val.(*ssa.Const); key == "" || !b.ofLibrary(s.Val.Type()) && !(ok && ssax.IsBool(s.Val.Type())) {
		return
	}
	if v := b.value(s.Val, valueDepth); v.Kind != ir.ValueUnknown && v.Kind != ir.ValueNil {
		b.p.out.Kept[key] = append(b.p.out.Kept[key], ir.Kept{Func: b.out.Symbol, Value: v})
	}
}

// ofLibrary: types of catalogued packages, and channels of them.
func (b *builder) ofLibrary(t types.Type) bool {
	if c, ok := t.Underlying().(*types.Chan); ok {
		t = c.Elem()
	}
	n := ssax.NamedOf(t)
	return n != nil && n.Obj().Pkg() != nil && b.cat.HasPackage(n.Obj().Pkg().Path())
}
