package callgraph

import (
	"go/types"
	"slices"

	"golang.org/x/tools/go/ssa"
	"honnef.co/go/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
)

// This file decides tests of dependencies and flags by the way that the module's programs are put
// together. A field that they never set stays nil, and one that they always set is not nil.

// UnwiredEdges returns the edges of f that no program of the module takes.
func (g *Graph) UnwiredEdges(f *ir.Func) []cfg.Edge {
	return memo.Get(&g.unwired, f, g.findUnwiredEdges)
}

func (g *Graph) findUnwiredEdges(f *ir.Func) (edges []cfg.Edge) {
	if !g.prog.Own[f.Package] {
		return nil
	}
	for i, b := range f.Blocks {
		if b.If == nil {
			continue
		}
		switch field := b.If.Handle.FieldKey(); {
		case b.If.Wired != ir.Unknown && g.prog.Whole && g.IsLinked(f.Package):
			edges = append(edges, cfg.Edge{Block: i, Side: ir.Btoi(b.If.OnTrue == (b.If.Wired == ir.Yes))})
		case g.alwaysSet[field]:
			edges = append(edges, cfg.Edge{Block: i, Side: b.If.SideWith(ir.No)})
		case g.staysNil(field):
			edges = append(edges, cfg.Edge{Block: i, Side: b.If.SideWith(ir.Yes)})
		}
	}
	return slices.DeleteFunc(edges, func(e cfg.Edge) bool { return e.Side < 0 })
}

// UnwiredBy returns the field whose test keeps n from running in f, and whether that field
// is set. The field is "" if n may run.
func (g *Graph) UnwiredBy(f *ir.Func, n *ir.Node) (field string, isSet bool) {
	edges := g.UnwiredEdges(f)
	if len(edges) == 0 {
		return "", false
	}
	home := f.BlockOf(n)
	reachesFrom := func(start int, without []cfg.Edge) bool {
		return cfg.Reaches(func(block int) bool { return block == home }, func(block int) (next []int) {
			for side, to := range f.Blocks[block].Succs {
				if !slices.Contains(without, cfg.Edge{Block: block, Side: side}) {
					next = append(next, to)
				}
			}
			return next
		}, start)
	}
	if reachesFrom(0, edges) {
		return "", false
	}
	for _, e := range edges {
		if b := &f.Blocks[e.Block]; reachesFrom(b.Succs[e.Side], nil) {
			if b.If.Wired != ir.Unknown {
				return b.If.Field, b.If.Wired == ir.Yes
			}
			return b.If.Handle.Name, g.alwaysSet[b.If.Handle.FieldKey()]
		}
	}
	return "", false
}

// A fieldScan records how the unexported interface fields of structs are initialized.
// Exported ones are left out, since reflection can set them.
type fieldScan struct {
	// initialized holds the fields that some struct literal sets, by location key.
	initialized map[string]*types.Var
	// optional holds the fields that may be nil, or are tested in a form that may be.
	optional map[*types.Var]bool
	// zeroed holds the structs whose zero value has been recorded.
	zeroed map[*types.Struct]bool
}

func newFieldScan() *fieldScan {
	return &fieldScan{map[string]*types.Var{}, map[*types.Var]bool{}, map[*types.Struct]bool{}}
}

// instruction records the struct values that instr creates, and the fields that it copies.
func (s *fieldScan) instruction(instr ssa.Instruction, operands []*ssa.Value) {
	switch i := instr.(type) {
	case *ssa.Alloc:
		s.allocation(i)
	case *ssa.MakeSlice, *ssa.MakeMap, *ssa.MakeChan:
		if container, ok := i.(ssa.Value).Type().Underlying().(interface{ Elem() types.Type }); ok {
			s.zero(container.Elem())
		}
	case *ssa.Phi, *ssa.TypeAssert: // the IR takes the result for the field, but it may be nil
		for _, v := range operands {
			if addr := ssax.LoadedAddr[*ssa.FieldAddr](*v); addr != nil {
				s.optional[fieldOf(addr)] = true
			}
		}
	}
	for _, v := range operands {
		switch v := (*v).(type) {
		case *ssa.Const:
			s.zero(v.Type())
		case *ssa.Global:
			s.zero(typeutil.Dereference(v.Type()))
		}
	}
}

// allocation records the fields that a new variable is given at once, and those that it is not.
func (s *fieldScan) allocation(a *ssa.Alloc) {
	t := ssax.StructOf(a.Type())
	if t == nil {
		s.zero(typeutil.Dereference(a.Type()))
		return
	}
	if isStoredAtOnce(a) { // a copy of another value
		return
	}
	set := make([]bool, t.NumFields())
	for _, use := range *a.Referrers() {
		if addr, ok := use.(*ssa.FieldAddr); ok && addr.Block() == a.Block() && isStoredAtOnce(addr) {
			set[addr.Field] = true
			if field := fieldOf(addr); !field.Exported() && types.IsInterface(field.Type()) {
				s.initialized[ssax.LocationKey(addr)] = field
			}
		}
	}
	for i, isSet := range set {
		if !isSet {
			s.zeroField(t.Field(i))
		}
	}
}

// isStoredAtOnce reports whether the block that computes addr also stores through it.
func isStoredAtOnce(addr ssa.Value) bool {
	return ssax.HasUse(addr, func(store *ssa.Store) bool {
		return store.Addr == addr && store.Block() == addr.(ssa.Instruction).Block()
	})
}

// zero records that the zero value of t exists.
func (s *fieldScan) zero(t types.Type) {
	switch t := t.Underlying().(type) {
	case *types.Array:
		s.zero(t.Elem())
	case *types.Struct:
		if !s.zeroed[t] {
			s.zeroed[t] = true
			for field := range t.Fields() {
				s.zeroField(field)
			}
		}
	}
}

func (s *fieldScan) zeroField(field *types.Var) {
	if types.IsInterface(field.Type()) {
		s.optional[field.Origin()] = true
	}
	s.zero(field.Type())
}

func fieldOf(addr *ssa.FieldAddr) *types.Var {
	return ssax.StructOf(addr.X.Type()).Field(addr.Field).Origin()
}

// linkFields finds the fields that every value of their struct has set.
func (l *Linker) linkFields() {
	for key, field := range l.fields.initialized {
		if l.fields.optional[field] || l.out.isLibraryPackage(field.Pkg().Path()) {
			continue
		}
		if search := l.flow.search(allEdges).location(key); !search.open && !search.mayBeNil() {
			l.out.alwaysSet[key] = true
		}
	}
}

// mayBeNil reports whether an interface value that s has visited is anything but a concrete
// value, or a copy of one that is passed or returned.
func (s *flowSearch) mayBeNil() bool {
	for v := range s.seen {
		switch v := v.(type) {
		case *ssa.MakeInterface, *ssa.ChangeInterface, *ssa.Phi, *ssa.Parameter, *ssa.Call:
		case *ssa.Extract:
			if _, isResult := v.Tuple.(*ssa.Call); !isResult {
				return true
			}
		default:
			return true
		}
	}
	return false
}
