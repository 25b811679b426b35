package lower

import (
	"go/types"
	"slices"
	"strings"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/heuristic"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ssax"
)

// answered adds that a value is what another service answers.
func (d *deriving) answered(outside bool, o *ir.Lineage) *ir.Lineage {
	if !outside {
		return o
	}
	out := &ir.Lineage{Bits: ir.FromOutside}
	out.Add(o)
	return out
}

// asksOutside reports whether a call is one of a client of another service: its last
// arguments are options of gRPC's calls, or a library's method that nobody has read takes a
// context and returns something beside an error. One without a context is known by its name.
func asksOutside(c *ssa.CallCommon) bool {
	params, results := c.Signature().Params(), c.Signature().Results()
	if c.Signature().Variadic() && strings.HasSuffix(params.At(params.Len()-1).Type().String(), "google.golang.org/grpc.CallOption") {
		return true
	}
	fn := c.StaticCallee()
	if fn == nil || len(fn.Blocks) != 0 || !strings.Contains(ssax.PackageOf(fn), ".") || params.Len() == 0 || results.Len() < 2 || !ssax.IsError(results.At(results.Len()-1).Type()) {
		return false
	}
	return fn.Signature.Recv() != nil && IsContext(params.At(0).Type()) || looksUp(fn.Name(), params.At(0).Type(), results.At(0).Type())
}

// looksUp: by its name, a function gets an object by its id: CheckTransaction(id), subscription.Get(id,
// nil).
func looksUp(name string, by, found types.Type) bool {
	b, ok := by.Underlying().(*types.Basic)
	if !ok || b.Kind() != types.String {
		return false
	}
	p, ok := found.(*types.Pointer)
	if !ok || ssax.NamedOf(p) == nil {
		return false
	}
	w := heuristic.Words(name)
	return len(w) > 0 && slices.Contains([]string{"get", "check", "retrieve", "fetch", "query", "describe", "inquire", "inquiry", "find", "lookup"}, w[0])
}

// reading notes which call reads what is stored.
func (d *deriving) reading(i ssa.CallInstruction, bits ir.Sources, out *ir.Lineage) {
	if id, ok := d.b.ids[i]; ok && bits.Has(ir.FromStored) {
		out.AddRef(ir.LineageRef{Kind: ir.RefRead, Index: id})
	}
}
