package catalog

import (
	"flag"
	"fmt"
	"go/types"
	"maps"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/front/libraries"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

var update = flag.Bool("update", false, "rewrite "+unlistedFile)

const unlistedFile = "testdata/unlisted.txt"

// newerFile lists the methods without an entry that only versions after the pinned ones have.
const newerFile = "testdata/unlisted-newer.txt"

// checkMethods compares the exported methods of producers, consumers, messages and stores that have no entry with
// a list. A call of one of them is never safe, so a new release of a client shows here what it has added.
func (s *suite) checkMethods(c *catalog.Catalog) {
	var got []string
	newer := strings.Fields(readFile(s.T, newerFile))
	for _, path := range slices.Sorted(maps.Keys(s.pkgs)) {
		scope := s.pkgs[path].Scope()
		for _, name := range scope.Names() {
			obj, ok := scope.Lookup(name).(*types.TypeName)
			if !ok || !obj.Exported() || obj.IsAlias() {
				continue
			}
			isNewer := func(method string) bool { return *newest && slices.Contains(newer, path+"."+name+"."+method) }
			if names := slices.DeleteFunc(unlistedMethods(c, obj), isNewer); len(names) > 0 {
				got = append(got, fmt.Sprintf("%s.%s: %s", path, name, strings.Join(names, " ")))
			}
		}
	}
	if *update {
		writeFile(s.T, unlistedFile, strings.Join(got, "\n")+"\n")
	}
	want := strings.Split(strings.TrimSpace(readFile(s.T, unlistedFile)), "\n")
	if !slices.Equal(got, want) {
		s.Errorf("the methods without an entry differ from %s; add entries, or run with -update\ngot:\n%s\nwant:\n%s",
			unlistedFile, strings.Join(minus(got, want), "\n"), strings.Join(minus(want, got), "\n"))
	}
}

func unlistedMethods(c *catalog.Catalog, obj *types.TypeName) (names []string) {
	library, t := libraries.BrokerLibrary(c, ssax.ObjectSymbol(obj)), obj.Type()
	client := libraries.FindUnlistedClient(c, t)
	if library == "" && client == nil && !libraries.IsStoreType(c, ssax.ObjectSymbol(obj)) {
		return nil
	}
	if !types.IsInterface(t) {
		t = types.NewPointer(t)
	}
	hasEntry := func(symbol catalog.Symbol) bool {
		_, ok := c.Function(symbol)
		return ok && !c.IsLink(symbol)
	}
	needsEntry := func(m *types.Func) bool {
		if client != nil {
			_, ok := client.NeedsEntry(m)
			return ok
		}
		if library != "" {
			return libraries.NeedsEntry(library, m)
		}
		return libraries.MayRunStatement(m, slices.ContainsFunc(ssax.CatalogSymbols(m, t), c.IsLink))
	}
	for selection := range types.NewMethodSet(t).Methods() {
		m := selection.Obj().(*types.Func)
		if m.Exported() && m.Pkg() != nil && !slices.ContainsFunc(ssax.CatalogSymbols(m, t), hasEntry) && needsEntry(m) {
			names = append(names, m.Name())
		}
	}
	return names
}
