package lower

import (
	"go/types"
	"strings"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/heuristic"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ssax"
)

// call is the result of a call.
func (d *deriving) call(v *ssa.Call, result int) *ir.Lineage {
	c := v.Common()
	if o := d.sumOfCall(v); o != nil {
		return o
	}
	if _, ok := c.Value.(*ssa.Builtin); ok {
		return d.union(c.Args)
	}
	if e := d.b.entryOf(c); e != nil {
		switch e.Kind {
		case catalog.Read, catalog.SQL, catalog.Dedupe, catalog.Recall, catalog.Script:
			out := &ir.Lineage{Bits: ir.FromStored}
			d.reading(v, ir.FromStored, out)
			return out
		case catalog.Receive, catalog.Verify:
			return &ir.Lineage{Bits: ir.FromMessage}
		}
		return d.answered(e.Kind == catalog.SideEffect, d.union(c.Args).Flat())
	}
	fn := c.StaticCallee()
	if fn != nil {
		if obj, ok := fn.Object().(*types.Func); ok && heuristic.MakesFresh(obj) {
			return &ir.Lineage{Bits: ir.FromFresh}
		}
	}
	if fn != nil && len(fn.Blocks) == 0 {
		if strings.HasPrefix(fn.Name(), "Marshal") && len(c.Args) > 0 {
			return d.union(c.Args) // written down, its fields are the same
		}
		return d.answered(asksOutside(c), d.union(c.Args).Flat())
	}
	return d.answered(asksOutside(c), &ir.Lineage{Refs: []ir.LineageRef{{Kind: ir.RefCall, Index: d.b.nodeID(v), Result: result}}})
}

// paramLineage: a delivery is one wherever it is passed.
func (b *builder) paramLineage(v *ssa.Parameter) *ir.Lineage {
	i := b.paramIndex(v)
	out := &ir.Lineage{Refs: []ir.LineageRef{{Kind: ir.RefParam, Index: i}}}
	if b.classes.Of(v.Type()) == catalog.Message {
		out.Bits = ir.FromMessage
	}
	return out
}

// bound is the index of a function literal among those that are bound here.
func (b *builder) bound(m *ssa.MakeClosure) int {
	i, ok := b.bounds[m]
	if !ok {
		i = len(b.out.Bound)
		b.bounds[m] = i
		b.out.Bound = append(b.out.Bound, ir.Bound{Closure: ssax.SymbolOf(m.Fn.(*ssa.Function))})
	}
	return i
}

// flows writes down what leaves the function: results, what it stores through
// parameters and captured variables, what its literals capture.
func (b *builder) flows() {
	for _, block := range b.fn.Blocks {
		for _, instr := range block.Instrs {
			switch i := instr.(type) {
			case *ssa.MakeClosure:
				at := b.bound(i)
				from := b.lineages(i.Bindings)
				for k, v := range i.Bindings {
					if t := ssax.PointedTo(v.Type()); k < len(from) && (ssax.IsError(t) || strings.HasSuffix(ssax.TypeName(t), "Logger")) {
						from[k] = nil // how something went is no data, nor what was told of it
					}
				}
				b.out.Bound[at].From = from
			case *ssa.Store:
				b.keep(i)
			case *ssa.Return:
				b.returnFlow(i.Results)
			}
		}
	}
	b.out.Outs = b.outs(b.fn.Params)
	for i, v := range b.fn.FreeVars {
		out := &ir.Lineage{}
		for _, x := range ssax.StoredIn(v) {
			out.Add(b.lineage(x))
		}
		b.from.changes(v, out)
		b.out.FreeOuts = setLineage(b.out.FreeOuts, i, out)
	}
}

func (b *builder) returnFlow(results []ssa.Value) {
	for i, o := range b.lineages(results) {
		if o != nil && i < len(b.out.ReturnFrom) && b.out.ReturnFrom[i] != nil {
			both := b.out.ReturnFrom[i].Clone()
			both.Add(o)
			o = both
		}
		b.out.ReturnFrom = setLineage(b.out.ReturnFrom, i, o)
	}
}

func (b *builder) outs(params []*ssa.Parameter) []*ir.Lineage {
	var list []*ir.Lineage
	for i, v := range params {
		out := &ir.Lineage{}
		b.lineage(v)
		b.from.changes(v, out)
		list = setLineage(list, i, out)
	}
	return list
}

// setLineage sets an element of a list that is as long as it needs to be.
func setLineage(list []*ir.Lineage, i int, o *ir.Lineage) []*ir.Lineage {
	if o.Empty() {
		return list
	}
	for len(list) <= i {
		list = append(list, nil)
	}
	list[i] = o
	return list
}
