package compile

import (
	"go/types"
	"slices"
	"strconv"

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
	if len(f.Inits[g]) != 1 || isUsedInInit(g) {
		return nil
	}
	start := len(f.instrs)
	if at, ok := f.table(f.Inits[g][0], start+limit.TableConstants.Max()); ok {
		return []int{at}
	}
	f.instrs = f.instrs[:start]
	return nil
}

// isUsedInInit reports whether a function named init refers to g, and so may add to it.
func isUsedInInit(g *ssa.Global) bool {
	for i := 1; ; i++ {
		fn := g.Pkg.Func("init#" + strconv.Itoa(i))
		if fn == nil {
			return false
		}
		for instr := range ssax.AllInstrs(fn) {
			if slices.ContainsFunc(instr.Operands(nil), func(operand *ssa.Value) bool { return *operand == g }) {
				return true
			}
		}
	}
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
