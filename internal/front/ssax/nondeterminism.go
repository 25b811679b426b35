package ssax

import (
	"go/types"
	"strings"

	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// IsNondeterministic reports whether f returns a different value on every call,
// such as a random ID or the current time.
func IsNondeterministic(f *types.Func) bool {
	return f != nil && f.Pkg() != nil && IsGenerator(f.Pkg().Path(), f.Name())
}

// IsGenerator is like [IsNondeterministic], given the import path and the name of a function or method.
func IsGenerator(path, name string) bool {
	if catalog.ClockAndRandomPackages.Has(path) {
		return catalog.ClockAndRandomFuncs.Has(path + "." + name)
	}
	switch library := shortName(path); {
	case catalog.UUIDLibraries.Has(library):
		return catalog.UUIDGenerators.Has(name) && !catalog.NameBasedUUIDs.Has(name)
	case catalog.IDLibraries.Has(library):
		return catalog.IDGenerators.Has(library + "." + name)
	}
	return heuristic.RandomFunc.Matches(name)
}

// shortName returns the last element of an import path, without a major version or the affix "go".
func shortName(path string) string {
	base := path[strings.LastIndexByte(path, '/')+1:]
	if strings.HasPrefix(base, "v") && len(base) <= 3 { // a major version
		base = strings.TrimSuffix(path, "/"+base)
		base = base[strings.LastIndexByte(base, '/')+1:]
	}
	return strings.TrimSuffix(strings.TrimPrefix(base, "go-"), "-go")
}
