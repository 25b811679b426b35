package ssax

import (
	"go/types"
	"iter"
	"slices"

	"honnef.co/go/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// This file inspects the structure of types: their kinds, elements, members and signatures.

// IsString reports whether the underlying type of t is string.
func IsString(t types.Type) bool {
	b, ok := t.Underlying().(*types.Basic)
	return ok && b.Info()&types.IsString != 0
}

// IsFunc reports whether the underlying type of t is a function type.
func IsFunc(t types.Type) bool { return hasUnderlying[*types.Signature](t) }

// IsSlice reports whether the underlying type of t is a slice.
func IsSlice(t types.Type) bool { return hasUnderlying[*types.Slice](t) }

// IsMap reports whether the underlying type of t is a map.
func IsMap(t types.Type) bool { return hasUnderlying[*types.Map](t) }

func hasUnderlying[T types.Type](t types.Type) bool {
	_, ok := t.Underlying().(T)
	return ok
}

// IsContext reports whether t is context.Context.
func IsContext(t types.Type) bool {
	return types.IsInterface(t) && TypeSymbol(t) == catalog.Symbol{Package: "context", Name: "Context"}
}

// NamedOf returns the named type behind any pointers, slices, arrays and aliases,
// or nil.
func NamedOf(t types.Type) *types.Named {
	for {
		switch u := types.Unalias(t).(type) {
		case *types.Named:
			return u
		case *types.Pointer:
			t = u.Elem()
		case *types.Slice:
			t = u.Elem()
		case *types.Array:
			t = u.Elem()
		default:
			return nil
		}
	}
}

// StructOf returns the struct that t is or points to, or nil. t may be nil.
func StructOf(t types.Type) *types.Struct {
	if t == nil {
		return nil
	}
	s, _ := typeutil.Dereference(t).Underlying().(*types.Struct)
	return s
}

// ItemType returns the element type of t if that is a slice, and otherwise t.
func ItemType(t types.Type) types.Type {
	if list, ok := t.Underlying().(*types.Slice); ok {
		return list.Elem()
	}
	return t
}

// ElementType returns the type behind the pointers, slices, arrays, maps and channels of t.
// For a type that contains itself, it returns one of these containers.
func ElementType(t types.Type) types.Type {
	var outer []types.Type
	for !slices.Contains(outer, t.Underlying()) {
		container, ok := t.Underlying().(interface{ Elem() types.Type })
		if !ok {
			break
		}
		outer, t = append(outer, t.Underlying()), container.Elem()
	}
	return t
}

// HasField reports whether t is or points to a struct with a field whose type satisfies match.
func HasField(t types.Type, match func(types.Type) bool) bool {
	return anyField(t, func(f *types.Var) bool { return match(f.Type()) })
}

// anyField reports whether t is or points to a struct with a field that satisfies match.
func anyField(t types.Type, match func(*types.Var) bool) bool {
	if s := StructOf(t); s != nil {
		for f := range s.Fields() {
			if match(f) {
				return true
			}
		}
	}
	return false
}

// HasMember reports whether t has an exported field or method with one of the names.
func HasMember(t types.Type, names ...string) bool {
	return slices.ContainsFunc(names, func(name string) bool {
		member, _, _ := types.LookupFieldOrMethod(t, true, nil, name)
		return member != nil
	})
}

// Methods yields the methods that n, or the interface that it stands for, declares.
func Methods(n *types.Named) iter.Seq[*types.Func] {
	if iface, ok := n.Underlying().(*types.Interface); ok {
		return iface.Methods()
	}
	return n.Methods()
}

// CanFail reports whether the last result of sig is an error.
func CanFail(sig *types.Signature) bool {
	n := sig.Results().Len()
	return n > 0 && IsError(sig.Results().At(n-1).Type())
}

// Param returns the index of the first parameter whose type satisfies match, or [catalog.NoArg].
func Param(sig *types.Signature, match func(types.Type) bool) int {
	for i := range sig.Params().Len() {
		if match(sig.Params().At(i).Type()) {
			return i
		}
	}
	return catalog.NoArg
}
