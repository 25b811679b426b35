package settings

import (
	"cmp"
	"go/types"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/spell"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// hinted is how many names a hint gives.
const hinted = 3

// hint says what there is in the place of what a file names: the names nearest to it.
func hint(pkg *types.Package, sym catalog.Symbol) string {
	where, name := pkg.Path(), sym.Name
	names := pkg.Scope().Names()
	if sym.Type != "" {
		if obj, ok := pkg.Scope().Lookup(sym.Type).(*types.TypeName); ok {
			where, names = sym.Type, members(obj.Type())
		} else {
			name = sym.Type
		}
	}
	if len(names) == 0 {
		return where + " has nothing that can be named"
	}
	slices.SortStableFunc(names, func(a, b string) int { return cmp.Compare(spell.Distance(name, a), spell.Distance(name, b)) })
	more := ""
	if len(names) > hinted {
		names, more = names[:hinted], ", ..."
	}
	return where + " has " + strings.Join(names, ", ") + more
}

// members are the methods of a type, those of embedded types included.
func members(t types.Type) []string {
	if !types.IsInterface(t) {
		t = types.NewPointer(t)
	}
	var names []string
	for method := range types.NewMethodSet(t).Methods() {
		names = append(names, method.Obj().Name())
	}
	slices.Sort(names)
	return names
}
