package lower

import (
	"slices"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/limit"
	"github.com/deliverylint/deliverylint/internal/ssax"
)

// originsOf returns the values that vs derive from, ignoring services, handles,
// contexts and constants.
func (ix *funcIndex) originsOf(vs ...ssa.Value) []ir.Origin {
	w := originWalk{index: ix, seen: map[ssa.Value]bool{}, budget: limit.OriginSteps.Max()}
	w.all(vs, limit.OriginDepth.Max()+1)
	return w.sorted()
}

// sorted returns the origins found, sorted and without duplicates.
func (w *originWalk) sorted() []ir.Origin {
	slices.SortFunc(w.out, func(x, y ir.Origin) int {
		if x.Kind != y.Kind {
			return int(x.Kind) - int(y.Kind)
		}
		return x.Index - y.Index
	})
	return slices.Compact(w.out)
}

type originWalk struct {
	index  *funcIndex
	seen   map[ssa.Value]bool
	budget int
	out    []ir.Origin
}

func (w *originWalk) add(kind byte, a int) { w.out = append(w.out, ir.Origin{Kind: kind, Index: a}) }

func (w *originWalk) visit(v ssa.Value, depth int) {
	if v == nil || w.seen[v] || w.index.exhausted(limit.OriginDepth, depth) || !w.index.spend(limit.OriginSteps, &w.budget) {
		return
	}
	w.seen[v] = true
	if !w.index.types.isData(v.Type()) {
		switch v := v.(type) {
		case *ssa.MakeClosure:
			w.all(v.Bindings, depth)
		case *ssa.Call: // a query under construction
			w.all(ssax.OperandsOf(&v.Call), depth)
		}
		return
	}
	switch v := v.(type) {
	case *ssa.Parameter:
		w.add('a', w.index.paramIndex(v))
	case *ssa.FreeVar:
		w.add('f', w.index.freeIndex(v))
	case *ssa.Call:
		w.add('c', w.index.nodeID(v))
		w.all(ssax.OperandsOf(&v.Call), depth)
	case *ssa.Alloc:
		w.alloc(v, depth)
	case *ssa.MakeMap:
		w.entries(v, depth)
	case *ssa.Const, *ssa.Global, *ssa.Function, *ssa.Builtin:
	case ssa.Instruction:
		for _, o := range v.Operands(nil) {
			w.visit(*o, depth-1)
		}
	}
}

func (w *originWalk) entries(m *ssa.MakeMap, depth int) {
	for _, r := range *m.Referrers() {
		if u, ok := r.(*ssa.MapUpdate); ok {
			w.visit(u.Key, depth-1)
			w.visit(u.Value, depth-1)
		}
	}
}

func (w *originWalk) all(vs []ssa.Value, depth int) {
	for _, v := range vs {
		w.visit(v, depth-1)
	}
}

func (w *originWalk) alloc(a *ssa.Alloc, depth int) {
	w.add('m', w.index.cellIndex(a))
	w.all(w.index.stores[a], depth)
	for _, f := range w.index.fieldStores[a] {
		w.visit(f.value, depth-1)
	}
	for _, r := range *a.Referrers() {
		if m, ok := r.(*ssa.MakeInterface); ok && m.Referrers() != nil {
			w.outParam(*m.Referrers(), depth)
		}
	}
	w.outParam(*a.Referrers(), depth)
}

// outParam visits the calls that receive the address of a variable. Like
// json.Unmarshal, they may store their other arguments in it.
func (w *originWalk) outParam(refs []ssa.Instruction, depth int) {
	for _, r := range refs {
		if c, ok := r.(*ssa.Call); ok {
			w.visit(c, depth-1)
			w.all(c.Call.Args, depth)
		}
	}
}

// directOriginsOf returns the parameters, variables and call results that vs are
// copies or fields of. For a struct literal, it includes the values copied whole
// into its fields.
func (ix *funcIndex) directOriginsOf(vs []ssa.Value) []ir.Origin {
	w := originWalk{index: ix, seen: map[ssa.Value]bool{}, budget: limit.OriginSteps.Max()}
	for _, v := range vs {
		if ix.types.isData(v.Type()) {
			w.direct(v, true)
		}
	}
	return w.sorted()
}

func (w *originWalk) direct(v ssa.Value, fields bool) {
	if w.seen[v] || !w.index.spend(limit.OriginSteps, &w.budget) {
		return
	}
	w.seen[v] = true
	switch v := v.(type) {
	case *ssa.Parameter:
		w.add('a', w.index.paramIndex(v))
	case *ssa.FreeVar:
		w.add('f', w.index.freeIndex(v))
	case *ssa.Call:
		w.add('c', w.index.nodeID(v))
	case *ssa.Alloc:
		w.variable(v, fields)
	case *ssa.FieldAddr:
		if fields {
			w.direct(v.X, fields)
		}
	case *ssa.Field:
		if fields {
			w.direct(v.X, fields)
		}
	case *ssa.UnOp, *ssa.MakeInterface, *ssa.ChangeType, *ssa.Convert, *ssa.Extract, *ssa.Slice, *ssa.IndexAddr, *ssa.Phi, *ssa.Next, *ssa.Range:
		for _, o := range v.(ssa.Instruction).Operands(nil) {
			if *o != nil {
				w.direct(*o, fields)
			}
		}
	}
}

// variable records a and the values copied into it, its elements or its fields.
func (w *originWalk) variable(a *ssa.Alloc, fields bool) {
	w.add('m', w.index.cellIndex(a))
	for _, s := range w.index.stores[a] {
		w.direct(s, fields)
	}
	for _, f := range w.index.fieldStores[a] {
		w.direct(f.value, false)
	}
}
