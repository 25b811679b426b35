// Package libraries describes the dependencies of a program that the catalog does not list.
//
// It works on their declarations and on the import graph, and sorts them into three groups:
//
//   - A fork has the name and most of the API of a listed package, and gets its entries.
//   - A store client has a handle with methods such as Insert and Find. It gets entries
//     that are inferred from these names and signatures, and marked as such.
//   - Of any other package that reaches the network or a SQL driver, the calls that may
//     change something are unread. They are possible writes if the package shows a sign of
//     a store, and otherwise calls of another service.
//
// A wrapper around a listed library is in none of these groups, because its source is analyzed.
package libraries

import (
	"go/types"
	"maps"
	"path"
	"slices"
	"strings"
	"sync"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// A Program holds the packages of one run. Its maps are keyed by import path.
type Program struct {
	Types map[string]*types.Package
	// Imports holds the direct imports of each package. Where it has no entry, those of the
	// type-checked package are used, which may lack the ones that only function bodies need.
	Imports map[string][]string
	// Own is the set of the user's packages, and Bodies that of all with function bodies.
	Own, Bodies map[string]bool
}

// An Index describes the unlisted dependencies of a program. It is safe for concurrent use.
type Index struct {
	// Catalog has entries for the forks and store clients.
	Catalog *catalog.Catalog

	prog   Program
	forks  map[string]string
	stores map[string]bool

	mu        sync.Mutex // guards the searches; the exported methods that use them hold it
	connects  memo.Search[string, bool]
	storing   memo.Search[string, bool]
	connected memo.Search[types.Type, bool]
}

// NewIndex examines the dependencies of prog.
func NewIndex(prog Program, cat *catalog.Catalog) *Index {
	ix := &Index{Catalog: cat, prog: prog, forks: map[string]string{}, stores: map[string]bool{}}
	namesakes := map[string][]string{}
	for _, listed := range cat.Packages() {
		namesakes[catalog.Stem(listed)] = append(namesakes[catalog.Stem(listed)], listed)
	}
	var functions []catalog.Entry
	var handles []catalog.TypeEntry
	for _, importPath := range slices.Sorted(maps.Keys(prog.Types)) { // a module before its packages
		pkg := prog.Types[importPath]
		if pkg == nil || pkg.Path() != importPath || !ix.isUnlisted(importPath) {
			continue
		}
		if listed, entries := ix.original(pkg, slices.Concat(namesakes[catalog.Stem(importPath)], namesakes[pkg.Name()])); listed != "" {
			ix.forks[importPath] = listed
			functions = append(functions, entries...)
		} else if ix.isStore(pkg) {
			ix.stores[importPath] = true
			entries, classes := inferEntries(pkg, ix.usesSQL(importPath))
			functions, handles = append(functions, entries...), append(handles, classes...)
		}
	}
	ix.Catalog = cat.WithFound(ix.forks, functions, handles)
	return ix
}

// Describes reports whether the entries of a package stand for its source, which is then
// not analyzed.
func (ix *Index) Describes(importPath string) bool {
	return !ix.prog.Own[importPath] && (ix.stores[importPath] || ix.forkedFrom(importPath) != "")
}

// IsStore reports whether a package is a store client with inferred entries.
func (ix *Index) IsStore(importPath string) bool { return ix.stores[importPath] }

// forkedFrom returns the listed original if a package is a fork or is below one, or else "".
func (ix *Index) forkedFrom(importPath string) string {
	for ; strings.Contains(importPath, "/"); importPath = path.Dir(importPath) {
		if listed := ix.forks[importPath]; listed != "" {
			return listed
		}
	}
	return ""
}

// isUnlisted reports whether a package is a third party's and has no catalog file.
func (ix *Index) isUnlisted(importPath string) bool {
	return !catalog.HasStdlibForm(importPath) && !ix.prog.Own[importPath] && !ix.Catalog.Lists(importPath)
}

func (ix *Index) importsOf(importPath string) []string {
	imports, ok := ix.prog.Imports[importPath]
	if pkg := ix.prog.Types[importPath]; !ok && pkg != nil {
		for _, imported := range pkg.Imports() {
			imports = append(imports, imported.Path())
		}
	}
	return imports
}

// reachesOut reports whether a package imports the network or a SQL driver, other than
// through a logger or similar library.
func (ix *Index) reachesOut(importPath string) bool {
	return memo.Visit(&ix.connects, importPath, func() bool {
		if catalog.ConnectingPackages.Has(importPath) {
			return true
		}
		return !heuristic.SupportLibrary.Matches(importPath) && slices.ContainsFunc(ix.importsOf(importPath), ix.reachesOut)
	})
}
