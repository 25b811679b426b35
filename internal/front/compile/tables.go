package compile

import (
	"go/types"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir/code"
)

// This file translates the package-level variables that hold a literal of constants, such as a table of transitions:
//
//	var next = map[State][]State{Open: {Paid, Void}, Paid: {Refunded}}

// initialValue adds the literal with which g is initialized, and returns it as the operands of [code.Global].
// It returns nil unless that is a map or slice of constants, or of such maps and slices.
func (f *function) initialValue(g *ssa.Global) []int {
	if len(f.Inits[g]) != 1 {
		return nil
	}
	start := len(f.instrs)
	if at, ok := f.table(f.Inits[g][0], start+limit.TableConstants.Max()); ok {
		return []int{at}
	}
	f.instrs = f.instrs[:start]
	return nil
}

// table adds the literal v after its parts, and returns its index. It fails if that would exceed last.
func (f *function) table(v ssa.Value, last int) (at int, ok bool) {
	in, parts := code.Instr{Op: code.MapLiteral}, []ssa.Value(nil)
	switch v := v.(type) {
	case *ssa.Const:
		return f.add(literal(v.Value)), len(f.instrs) <= last
	case *ssa.ChangeType:
		return f.table(v.X, last)
	case *ssa.MakeMap:
		for entry := range ssax.Uses[*ssa.MapUpdate](v) {
			if entry.Map == v {
				parts = append(parts, entry.Key, entry.Value)
			}
		}
		if len(parts) == 0 && isGlobalValue(v) { // other code fills it
			return 0, false
		}
	case *ssa.Slice:
		if parts, ok = elementsOfLiteral(v); !ok {
			return 0, false
		}
		in.Op = code.ListLiteral
	default:
		return 0, false
	}
	for _, part := range parts {
		if at, ok = f.table(part, last); !ok {
			return 0, false
		}
		in.Args = append(in.Args, at)
	}
	return f.add(in), true
}

func isGlobalValue(v ssa.Value) bool {
	return ssax.HasUse(v, func(s *ssa.Store) bool { _, ok := s.Addr.(*ssa.Global); return ok })
}

// elementsOfLiteral returns the elements of a slice literal, in the order in which they are stored.
func elementsOfLiteral(v *ssa.Slice) (elements []ssa.Value, ok bool) {
	array, ok := v.X.(*ssa.Alloc)
	if !ok {
		return nil, false
	}
	for element := range ssax.Uses[*ssa.IndexAddr](array) {
		elements = append(elements, ssax.StoredValues(element)...)
	}
	t, ok := array.Type().(*types.Pointer).Elem().Underlying().(*types.Array)
	return elements, ok && t.Len() == int64(len(elements))
}
