package lower

import (
	"go/types"
	"strings"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ssax"
)

// registers keeps what a library is given to call: functions as values of any type,
// tables of them, and options in whose fields they stand.
func (b *builder) registers(e *catalog.Entry, id int, v ssa.Value) {
	if e.Kind != catalog.Handler || v == nil {
		return
	}
	key := ir.RegisteredKey(b.out.Symbol, id)
	for range 4 {
		switch x := v.(type) {
		case *ssa.MakeInterface:
			v = x.X
			continue
		case *ssa.ChangeType:
			v = x.X
			continue
		case *ssa.UnOp:
			if a, ok := x.X.(*ssa.Alloc); ok && isStruct(a) {
				v = a
			}
		}
		break
	}
	if a, ok := v.(*ssa.Alloc); ok && isStruct(a) {
		b.p.observer.Register(key, handlersIn(a)...)
		return
	}
	b.p.observer.Register(key, v)
}

// handlersIn are the functions in the fields of options that speak of a handler.
func handlersIn(a *ssa.Alloc) []ssa.Value {
	var out []ssa.Value
	for _, r := range *a.Referrers() {
		f, ok := r.(*ssa.FieldAddr)
		if !ok || !strings.Contains(strings.ToLower(ssax.FieldName(a.Type(), f.Field)), "handle") {
			continue
		}
		switch ssax.PointedTo(f.Type()).Underlying().(type) {
		case *types.Signature, *types.Interface:
			out = append(out, ssax.StoredIn(f)...)
		}
	}
	return out
}
