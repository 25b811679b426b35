package settings

import (
	"errors"
	"fmt"
	"go/types"
	"maps"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// This file expands the short names that reports print: bus.Bus.Send, Bus.Send and Send.

// qualify replaces each short name in the settings by the one declaration that it can mean. own
// lists the packages of the main modules, which take precedence over the other loaded ones.
// A name with a qualifier that fits nothing stays, since it may be an import path that was not loaded.
func (s *Settings) qualify(own []*types.Package, loaded map[string]*types.Package) error {
	candidates := func(sym catalog.Symbol, isType bool) []catalog.Symbol {
		if lookup(loaded[sym.Package], sym) != nil {
			return nil
		}
		if found := expansions(own, sym, isType); len(found) > 0 || sym.Package == catalog.Unqualified {
			return found
		}
		isNamed := func(pkg *types.Package) bool { return isPackage(pkg, sym.Package) }
		return expansions(slices.DeleteFunc(slices.Collect(maps.Values(loaded)), func(pkg *types.Package) bool { return !isNamed(pkg) }), sym, isType)
	}
	flaws := map[catalog.Symbol]string{}
	rename := func(sym catalog.Symbol, isType bool) catalog.Symbol {
		short := strings.TrimPrefix(sym.String(), catalog.Unqualified+".")
		switch found := candidates(sym, isType); {
		case len(found) == 1:
			return found[0]
		case len(found) > 1:
			names := slices.Sorted(slices.Values(slicex.Map(found, catalog.Symbol.String)))
			flaws[sym] = fmt.Sprintf("%s is ambiguous: write %s", short, strings.Join(names, " or "))
		case sym.Package == catalog.Unqualified && (s.ServesOthers == nil || !s.ServesOthers()):
			flaws[sym] = "the module declares no " + short
		}
		return sym
	}
	cat, err := s.Catalog.Renamed(rename)
	errs := []error{err}
	for _, list := range [][]catalog.NamedSymbol{s.Config.Outbox.Functions, s.Config.Inbox.Functions} {
		for i, f := range list {
			list[i].Symbol = rename(f.Symbol, false)
		}
	}
	named := s.named()
	slices.SortStableFunc(named, func(a, b catalog.NamedSymbol) int { return CompareSources(a.Source, b.Source) })
	for _, n := range named {
		// A field stands for its message type.
		for _, sym := range []catalog.Symbol{n.Symbol, {Package: n.Symbol.Package, Name: n.Symbol.Type}} {
			if flaw := flaws[sym]; flaw != "" {
				errs = append(errs, fmt.Errorf("%s: %s", n.Source, flaw))
				delete(flaws, sym)
			}
		}
	}
	s.Catalog, s.flaws = cat, flaws
	return errors.Join(errs...)
}

// CheckFullNames fails if a short name in the settings stands for a declaration of pkg. It is for a
// driver that sees one package at a time, and so cannot tell whether such a name has one meaning.
func (s *Settings) CheckFullNames(pkg *types.Package) error {
	if s.Config == nil {
		return nil
	}
	pkgs := []*types.Package{pkg}
	for _, n := range s.named() {
		found := slices.Concat(expansions(pkgs, n.Symbol, false), expansions(pkgs, n.Symbol, true))
		if len(found) > 0 && n.Symbol.Package != pkg.Path() {
			return fmt.Errorf("%s: this driver needs full names: write %s", n.Source, found[0])
		}
	}
	return nil
}

// expansions returns the declarations in the packages that the short name sym may stand for.
func expansions(packages []*types.Package, sym catalog.Symbol, isType bool) (found []catalog.Symbol) {
	for _, pkg := range packages {
		var readings []catalog.Symbol
		if sym.Package == catalog.Unqualified || isPackage(pkg, sym.Package) {
			readings = append(readings, catalog.Symbol{Package: pkg.Path(), Type: sym.Type, Name: sym.Name})
		}
		if sym.Type == "" && !isType { // the qualifier may be a type
			readings = append(readings, catalog.Symbol{Package: pkg.Path(), Type: sym.Package, Name: sym.Name})
		}
		for _, full := range readings {
			obj := lookup(pkg, full)
			if _, namesType := obj.(*types.TypeName); obj != nil && namesType == isType && !slices.Contains(found, full) {
				found = append(found, full)
			}
		}
	}
	return found
}

// isPackage reports whether qualifier is the name of pkg, or the end of its import path.
func isPackage(pkg *types.Package, qualifier string) bool {
	return pkg.Name() == qualifier || strings.HasSuffix("/"+pkg.Path(), "/"+qualifier)
}

// FlawOf says why a short name under guesses stands for no single declaration, or returns "".
// That is no error, since an entry that confirms nothing hides nothing.
func (s *Settings) FlawOf(name catalog.Symbol) string { return s.flaws[name] }
