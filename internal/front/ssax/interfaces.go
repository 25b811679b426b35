package ssax

import (
	"go/types"
	"iter"
	"strings"

	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// IsStdInterface reports whether t is error or a type from a common standard
// package. Calls through such interfaces are not resolved.
func IsStdInterface(t types.Type) bool {
	n, ok := types.Unalias(t).(*types.Named)
	if !ok {
		return false
	}
	if n.Obj().Pkg() == nil {
		return true // error
	}
	first, _, _ := strings.Cut(n.Obj().Pkg().Path(), "/")
	return catalog.CommonStdRoots.Has(first)
}

// An IfaceMethod is a method and the interface type through which it is called.
type IfaceMethod struct {
	Typ    types.Type
	Method *types.Func
}

// A MethodIndex lists types under the names of their methods.
type MethodIndex map[string][]types.Type

// Add adds t, whose method set is given.
func (ix MethodIndex) Add(t types.Type, methods *types.MethodSet) {
	for m := range methods.Methods() {
		ix[m.Obj().Name()] = append(ix[m.Obj().Name()], t)
	}
}

// Implementing yields the types that implement an interface according to fits.
// It checks only those that have the rarest of its methods.
func (ix MethodIndex) Implementing(named types.Type, fits func(types.Type, *types.Interface) bool) iter.Seq[types.Type] {
	iface, rarest := named.Underlying().(*types.Interface), ""
	for m := range iface.Methods() {
		if rarest == "" || len(ix[m.Name()]) < len(ix[rarest]) {
			rarest = m.Name()
		}
	}
	return func(yield func(types.Type) bool) {
		for _, t := range ix[rarest] {
			if fits(t, iface) && !yield(t) {
				return
			}
		}
	}
}
