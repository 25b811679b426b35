package catalog

import (
	"fmt"
	"go/types"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// checkRankedOptions checks that each function, type and field exists, and has the listed arguments.
func (s *suite) checkRankedOptions() {
	for _, o := range catalog.RankedOptions() {
		for _, path := range o.Packages {
			for _, name := range slices.Concat(o.Funcs, o.Literals, o.Fields) {
				s.check(path, "durability.yaml", func(pkg *types.Package) error { return checkRankedOption(pkg, o, name) }, name)
			}
		}
	}
}

func checkRankedOption(pkg *types.Package, o *catalog.RankedOption, name string) error {
	parts := strings.Split(strings.Replace(name, "*", "Client", 1), ".")
	obj := pkg.Scope().Lookup(parts[0])
	for _, member := range parts[1:] {
		if obj != nil {
			obj, _, _ = types.LookupFieldOrMethod(obj.Type(), true, pkg, member)
		}
	}
	if obj == nil {
		return fmt.Errorf("not declared in %s", pkg.Path())
	}
	for _, i := range o.Args {
		if sig, ok := obj.Type().(*types.Signature); !ok || i >= sig.Params().Len() {
			return fmt.Errorf("no argument %d", i)
		}
	}
	return nil
}
