package catalog

import (
	"path"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/memo"
)

// This file extends the catalog with the libraries of one program that no file lists.

// WithFound returns c with entries that were derived from a program's dependencies. forks
// maps the import path of a fork to the listed package that it copies. A fork has all
// properties of that package, but only the given function entries.
func (c *Catalog) WithFound(forks map[string]string, functions []Entry, types []TypeEntry) *Catalog {
	out, s := *c, *c.shelf
	s.forks = forks
	out.shelf, out.found = &s, *newBook()
	for _, e := range functions {
		out.found.functions[e.Symbol] = e
	}
	for _, t := range types {
		out.found.types[typeName{t.Package, t.Name}] = t
	}
	return &out
}

// Lists reports whether a catalog file describes this package, or an older version of it.
func (c *Catalog) Lists(importPath string) bool {
	return len(c.shelf.packages[c.shelf.versions.closest(importPath)]) > 0
}

// EntriesOf returns the built-in entries of a package, sorted by symbol. The caller must not modify them.
func (c *Catalog) EntriesOf(importPath string) []Entry {
	listed, _ := c.shelf.of(importPath)
	return memo.Get(c.shelf.sorted, listed, func(string) (out []Entry) {
		for e := range c.shelf.entries(importPath) {
			out = append(out, *e)
		}
		slices.SortFunc(out, func(a, b Entry) int { return compareSymbols(a.Symbol, b.Symbol) })
		return out
	})
}

// ModuleOf returns the listed module that contains a listed package, or "" for the standard
// library.
func (c *Catalog) ModuleOf(listed string) string {
	for module := listed; module != path.Dir(module); module = path.Dir(module) {
		if c.shelf.modules[module] {
			return module
		}
	}
	return ""
}

// Stem returns the last element of an import path without a major version or an affix that
// only names the language: "pg" for gopkg.in/pg.v5, and "kafka" for example.com/kafka-go.
func Stem(importPath string) string {
	unversioned, _ := splitMajor(importPath)
	stem := strings.TrimPrefix(strings.ToLower(path.Base(unversioned)), "go-")
	return strings.TrimSuffix(strings.TrimSuffix(stem, "-go"), ".go")
}
