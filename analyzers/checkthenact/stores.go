package checkthenact

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/query/guard"
)

// This file examines the store that a check consults.

// narrowToRecord drops the lookups of g in stores that its function never writes, and in
// a cache in front of the database. It reports whether one store remains.
func (c *checker) narrowToRecord(g *guard.Check) bool {
	if len(g.Claims) > 0 && !c.isDedupe(g) {
		return false // a call that reads some tables and fills another does the work itself
	}
	records := slices.DeleteFunc(append(c.otherAccesses(g), g.Claims...), func(x guard.Access) bool { return x.Op == ir.KeyGet || x.External })
	lookups := slices.DeleteFunc(slices.Clone(g.Lookups), func(x guard.Access) bool {
		return !slices.ContainsFunc(records, func(r guard.Access) bool { return r.SeemsToShareStore(&x) })
	})
	if len(records) == 0 || !isSingleStore(slices.Concat(lookups, g.Claims)) || !c.p.Handlers.Reaches(g.Func.Symbol) {
		return false
	}
	g.Lookups, g.Tentative = lookups, g.Tentative || !c.isDedupe(g)
	return true
}

// isSingleStore reports whether all accesses are to one store.
func isSingleStore(ts []guard.Access) bool {
	return !slices.ContainsFunc(ts, func(t guard.Access) bool { return !t.SeemsToShareStore(&ts[0]) })
}

// hasExternalClaim reports whether g is a claim such as SETNX.
func hasExternalClaim(g *guard.Check) bool {
	return slices.ContainsFunc(g.Claims, func(t guard.Access) bool { return t.Op == ir.KeySetIfAbsent && t.External && !t.Memory })
}

// isDedupe reports whether a declaration or a name says that g checks for duplicates.
func (c *checker) isDedupe(g *guard.Check) bool {
	return guard.IsDeclaredDedupe(g.Node) || slices.ContainsFunc(namesOf(g), c.p.IR.Catalog.InboxTable) ||
		heuristic.DedupeName.Find(append(namesOf(g), strings.Split(g.Func.Package, "/")...)...).OK()
}

// namesOf returns the names of the function, the call and the stores of g.
func namesOf(g *guard.Check) []string {
	names := []string{g.Func.Name, g.Node.Text}
	for _, t := range slices.Concat(g.Lookups, g.Claims) {
		names = append(names, t.Names...)
	}
	return names
}

// otherAccesses returns the accesses to the store of g in the rest of its function
// and in the enclosing ones.
func (c *checker) otherAccesses(g *guard.Check) []guard.Access {
	isElsewhere := func(a guard.Access) bool { return !g.Uses(&a) }
	var out []guard.Access
	for f := g.Func; f != nil; f = c.p.IR.Funcs[f.Parent] {
		for n := range f.All() {
			if n != g.Node {
				out = append(out, slices.DeleteFunc(c.checks.Accesses(f, n), isElsewhere)...)
			}
		}
	}
	return out
}

// hasAccess reports whether one of the otherAccesses has one of ops.
func (c *checker) hasAccess(g *guard.Check, ops ...ir.KeyOp) bool {
	return slices.ContainsFunc(c.otherAccesses(g), func(a guard.Access) bool { return slices.Contains(ops, a.Op) })
}

// indexAccesses returns the table accesses of the module under each name of their store.
func (c *checker) indexAccesses() map[string][]guard.Access {
	index := map[string][]guard.Access{}
	for at := range c.pass.Nodes() {
		for i := range at.Node.Effects {
			if x, ok := guard.TableAccess(at.Func, at.Node, &at.Node.Effects[i]); ok {
				for _, name := range x.Names {
					index[name] = append(index[name], x)
				}
			}
		}
	}
	return index
}
