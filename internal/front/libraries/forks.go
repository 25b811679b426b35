package libraries

import (
	"go/token"
	"go/types"
	"path"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// A fork declares at least this many of the listed functions of its original, and this
// share of them. An old version may well lack half, such as all that take a context.
const (
	minSharedFuncs   = 4
	minSharedPercent = 35
)

// original returns the one of the listed namesakes that pkg is a fork or older version of, and
// the entries that fit pkg. It returns "" if there is none.
func (ix *Index) original(pkg *types.Package, namesakes []string) (listed string, entries []catalog.Entry) {
	if slices.ContainsFunc(ix.importsOf(pkg.Path()), func(imported string) bool { return ix.wrapsNamesake(pkg, imported) }) {
		return "", nil
	}
	best := 0
	for _, candidate := range namesakes {
		if !ix.hasPathLike(pkg, candidate) {
			continue
		}
		fitting, shared, expected := ix.fittingEntries(pkg, candidate)
		if shared > best && shared >= minSharedFuncs && shared*100 >= expected*minSharedPercent {
			listed, entries, best = candidate, fitting, shared
		}
	}
	return listed, entries
}

// wrapsNamesake reports whether pkg imports a listed package of its own name. It is then a
// wrapper, however similar its API.
func (ix *Index) wrapsNamesake(pkg *types.Package, imported string) bool {
	stem := catalog.Stem(imported)
	return (stem == pkg.Name() || stem == catalog.Stem(pkg.Path())) && ix.Catalog.Lists(imported)
}

// hasPathLike reports whether the import path of pkg resembles that of a listed namesake.
// An inner package often has a common name, such as orm, so its module must match too.
func (ix *Index) hasPathLike(pkg *types.Package, listed string) bool {
	switch module := ix.Catalog.ModuleOf(listed); {
	case module == "":
		return false
	case module == listed:
		return true
	case ix.forks[path.Dir(pkg.Path())] != "": // go.mod may replace a module of any name with the library
		return true
	default:
		return slices.ContainsFunc(strings.Split(pkg.Path(), "/"), func(element string) bool { return catalog.Stem(element) == catalog.Stem(module) })
	}
}

// fittingEntries returns the entries of a listed package that apply to pkg. It also counts the
// named functions among them, and those that a complete copy would have. Types that pkg lacks
// do not count, because only the declarations that the program needs are loaded.
func (ix *Index) fittingEntries(pkg *types.Package, listed string) (fitting []catalog.Entry, shared, expected int) {
	for _, e := range ix.Catalog.EntriesOf(listed) {
		e.Symbol.Package = pkg.Path()
		if e.IsWildcard() {
			fitting = append(fitting, e)
			continue
		}
		receivers := ix.receiversOf(pkg, listed, e.Symbol.Type)
		if len(receivers) == 0 {
			continue
		}
		before := len(fitting)
		for _, receiver := range receivers {
			e.Symbol.Type = receiver
			if sig := signatureOf(pkg, e.Symbol); sig != nil && fits(&e, sig) {
				fitting = append(fitting, e)
			}
		}
		if expected++; len(fitting) > before {
			shared++
		}
	}
	return fitting, shared, expected
}

// receiversOf returns the types of pkg that stand for a type of the listed package. The methods
// of an unexported base type may be declared on the library's pool in another version.
func (ix *Index) receiversOf(pkg *types.Package, listed, name string) []string {
	if name == "" || pkg.Scope().Lookup(name) != nil {
		return []string{name}
	}
	if token.IsExported(name) {
		return nil
	}
	return slices.DeleteFunc(pkg.Scope().Names(), func(other string) bool {
		t, _ := ix.Catalog.Type(listed, other)
		return t.Class != catalog.Pool && t.Class != catalog.Producer
	})
}

// signatureOf returns the signature of a function, method or function type of pkg, or nil.
func signatureOf(pkg *types.Package, s catalog.Symbol) *types.Signature {
	obj := pkg.Scope().Lookup(s.Name)
	if s.Type != "" {
		obj = pkg.Scope().Lookup(s.Type)
		if !ssax.IsFunc(obj.Type()) || s.Name != "call" {
			obj, _, _ = types.LookupFieldOrMethod(obj.Type(), true, pkg, s.Name)
		}
	}
	if obj == nil {
		return nil
	}
	sig, _ := obj.Type().Underlying().(*types.Signature)
	return sig
}

// fits reports whether sig has a suitable parameter at each position that e refers to.
// Versions of a library mostly differ by a leading context.
func fits(e *catalog.Entry, sig *types.Signature) bool {
	accepts := func(index int, suits func(types.Type) bool) bool {
		return index < 0 || index < sig.Params().Len() && suits(sig.Params().At(index).Type())
	}
	isData := func(t types.Type) bool { return !ssax.IsContext(t) }
	for _, index := range []int{e.Entity, e.Topic, e.Key, e.Payload, e.Text, e.Func} {
		if !accepts(index, isData) {
			return false
		}
	}
	return accepts(e.SQL, func(t types.Type) bool { return ssax.IsString(t) || isAny(t) }) && e.Handle.Arg < sig.Params().Len()
}

// isAny reports whether t is the empty interface, or a slice of it.
func isAny(t types.Type) bool {
	iface, ok := ssax.ItemType(t).Underlying().(*types.Interface)
	return ok && iface.Empty()
}
