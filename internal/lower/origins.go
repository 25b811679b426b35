package lower

import (
	"go/types"
	"slices"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ssax"
)

// originDepth bounds how far data is followed, originBudget the values looked at
// for one argument.
const (
	originDepth  = 12
	originBudget = 300
)

// originsOf returns the values that vs derive from, ignoring services, handles,
// contexts and constants.
func (b *funcBuilder) originsOf(vs ...ssa.Value) []ir.Origin {
	w := originWalk{b: b, seen: map[ssa.Value]bool{}, budget: originBudget}
	w.all(vs, originDepth+1)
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
	b      *funcBuilder
	seen   map[ssa.Value]bool
	budget int
	out    []ir.Origin
}

func (w *originWalk) add(kind byte, a int) { w.out = append(w.out, ir.Origin{Kind: kind, Index: a}) }

func (w *originWalk) visit(v ssa.Value, depth int) {
	if v == nil || depth <= 0 || w.seen[v] || w.budget <= 0 {
		return
	}
	w.budget--
	w.seen[v] = true
	if !w.b.isData(v.Type()) {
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
		w.add('a', w.b.paramIndex(v))
	case *ssa.FreeVar:
		w.add('f', w.b.freeIndex(v))
	case *ssa.Call:
		w.add('c', w.b.nodeID(v))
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
	w.add('m', w.b.cellIndex(a))
	w.all(w.b.stores[a], depth)
	for _, f := range w.b.fieldStores[a] {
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

// isData reports whether t can be part of a message or row. Handles, contexts,
// errors, bools, functions and services cannot.
func (b *funcBuilder) isData(t types.Type) bool {
	if got, ok := b.classes.Data[t]; ok {
		return got
	}
	got := b.computeData(t)
	b.classes.Data[t] = got
	return got
}

func (b *funcBuilder) computeData(t types.Type) bool {
	if IsContext(t) || ssax.IsError(t) || ssax.IsBool(t) {
		return false
	}
	if c := b.classes.Of(t); c != "" && c != catalog.Message {
		return false
	}
	if p, ok := t.Underlying().(*types.Pointer); ok {
		t = p.Elem()
		if _, ok := t.Underlying().(*types.Pointer); ok {
			return b.isData(t)
		}
	}
	switch u := t.Underlying().(type) {
	case *types.Signature, *types.Chan:
		return false
	case *types.Struct:
		for f := range u.Fields() {
			if b.isService(f.Type()) {
				return false
			}
		}
	}
	return true
}

// isService reports whether a field of type t makes its struct a service rather
// than data.
func (b *funcBuilder) isService(t types.Type) bool {
	if c := b.classes.Of(t); c != "" && c != catalog.Message {
		return true
	}
	if ssax.IsError(t) {
		return false
	}
	switch u := t.Underlying().(type) {
	case *types.Signature, *types.Chan:
		return true
	case *types.Interface:
		return u.NumMethods() > 0
	}
	return false
}

// directOriginsOf returns the parameters, variables and call results that vs are
// copies or fields of. For a struct literal, it includes the values copied whole
// into its fields.
func (b *funcBuilder) directOriginsOf(vs []ssa.Value) []ir.Origin {
	w := originWalk{b: b, seen: map[ssa.Value]bool{}, budget: originBudget}
	for _, v := range vs {
		if b.isData(v.Type()) {
			w.direct(v, true)
		}
	}
	return w.sorted()
}

func (w *originWalk) direct(v ssa.Value, fields bool) {
	if w.seen[v] || w.budget <= 0 {
		return
	}
	w.budget--
	w.seen[v] = true
	switch v := v.(type) {
	case *ssa.Parameter:
		w.add('a', w.b.paramIndex(v))
	case *ssa.FreeVar:
		w.add('f', w.b.freeIndex(v))
	case *ssa.Call:
		w.add('c', w.b.nodeID(v))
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
	w.add('m', w.b.cellIndex(a))
	for _, s := range w.b.stores[a] {
		w.direct(s, fields)
	}
	for _, f := range w.b.fieldStores[a] {
		w.direct(f.value, false)
	}
}
