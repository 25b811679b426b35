package defs

import (
	"go/token"
	"slices"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/front/ssax"
)

// CopyChains returns a chain of copies for each definition of roots in their function.
// A chain starts at a root and ends at the definition. sources returns the values that
// a value is a copy of; it is usually a refinement of [CopiedFrom].
func CopyChains(sources func(ssa.Value) []ssa.Value, roots ...ssa.Value) [][]ssa.Value {
	var chains [][]ssa.Value
	var seen valueSet
	var visit func(chain, values []ssa.Value)
	visit = func(chain, values []ssa.Value) {
		for _, v := range values {
			if !seen.add(v) {
				continue
			}
			if from := sources(v); len(from) > 0 {
				visit(append(chain, v), from)
			} else {
				chains = append(chains, append(slices.Clip(chain), v))
			}
		}
	}
	visit(nil, roots)
	return chains
}

// CopiedFrom returns the values that v converts, loads, merges or appends, or nil if v
// is a definition. A struct and a pointer to it are not distinguished.
func CopiedFrom(v ssa.Value) []ssa.Value {
	switch v := v.(type) {
	case *ssa.ChangeType, *ssa.Convert, *ssa.ChangeInterface, *ssa.MakeInterface, *ssa.TypeAssert, *ssa.Slice:
		return []ssa.Value{ssax.FirstOperand(v)}
	case *ssa.Phi:
		return v.Edges
	case *ssa.UnOp:
		if a, ok := v.X.(*ssa.Alloc); ok && !IsStruct(a) {
			return Assigned(a)
		} else if v.Op == token.MUL {
			return []ssa.Value{v.X}
		}
	case *ssa.Alloc:
		if whole := ssax.StoredValues(v); IsStruct(v) && len(whole) == 1 {
			if _, zero := whole[0].(*ssa.Const); !zero {
				return whole
			}
		}
	case *ssa.Extract:
		switch v.Tuple.(type) {
		case *ssa.TypeAssert, *ssa.Lookup, *ssa.UnOp: // a comma-ok form
			if v.Index == 0 {
				return []ssa.Value{v.Tuple}
			}
		}
	case *ssa.Call:
		if ssax.BuiltinName(&v.Call) == "append" {
			return v.Call.Args
		}
	}
	return nil
}

// Assigned returns the values that the function stores in the variable a or its elements.
func Assigned(a *ssa.Alloc) []ssa.Value {
	return append(ssax.StoredValues(a), ssax.ArrayElements(a)...)
}

// IsStruct reports whether the variable a is a struct.
func IsStruct(a *ssa.Alloc) bool { return ssax.StructOf(a.Type()) != nil }
