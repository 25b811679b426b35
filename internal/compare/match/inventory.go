package match

import (
	"go/token"
	"maps"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// An Inventory has a key for each declared function of the user's, with the durable work that
// it or its callees do. The closures of a function also share a key, if they do any.
// All are named as in [verdict.Footprint].
type Inventory map[string][]verdict.Operation

// Has reports whether the function exists.
func (inv Inventory) Has(function string) bool {
	_, ok := inv[function]
	return ok
}

// mayRename reports whether an entry point of another revision may have another name in this one.
func (inv Inventory) mayRename(entry string) bool {
	return !inv.Has(entry) || ir.DeclaredName(entry) != entry // closures have no name
}

func (inv Inventory) does(function string, work []verdict.Operation) bool {
	return !slices.ContainsFunc(work, func(w verdict.Operation) bool { return !slices.Contains(inv[function], w) })
}

// Writes reports whether a function writes to a table.
func (inv Inventory) Writes(function, table string) bool {
	return slices.ContainsFunc(inv[function], func(w verdict.Operation) bool { return sameTable(w.Object, table) })
}

// sameTable reports whether two revisions mean one table. One may name the row type of an ORM, as
// in Account, where the other has SQL and names its default table, accounts.
func sameTable(a, b string) bool {
	if token.IsExported(b) {
		a, b = b, a
	}
	if !token.IsExported(a) || token.IsExported(b) {
		return a != "" && a == b
	}
	model := ir.NewTableID(ir.TableName{By: ir.ByModel, Text: catalog.BareName(a)}, "")
	return model.MustBe(ir.TableNamed(catalog.BareName(b)))
}

// Inventories are those of the two revisions.
type Inventories struct{ Old, Now Inventory }

// KeepWork reports whether the flow of an old site still does all the work of that site.
func (inv Inventories) KeepWork(s *Site) bool {
	work := s.Footprint.Work
	if inv.Old.does(s.Home, work) && inv.Now.Has(s.Home) && !inv.Now.does(s.Home, work) {
		return false
	}
	if s.orphaned && len(withObjects(work)) == 0 { // any other publish or call would pass for its own
		return false
	}
	for _, entry := range s.Footprint.Entries {
		if inv.Now.Has(entry) {
			// A dispatcher may reach some of the work in a way that the inventory does not follow.
			known := slices.DeleteFunc(slices.Clone(work), func(w verdict.Operation) bool { return !slices.Contains(inv.Old[entry], w) })
			if inv.Now.does(entry, known) {
				return true
			}
		}
		if !inv.Now.mayRename(entry) {
			continue
		}
		for function := range inv.Now {
			if len(work) > 0 && !inv.Old.Has(function) && inv.Now.does(function, work) {
				return true
			}
		}
	}
	return false
}

// WriterOf returns a function that has, or may have taken over, a write of the old site s. It returns ""
// if there is none.
func (inv Inventories) WriterOf(s *Site) string {
	isKept := func(w verdict.Operation) bool { return isWrite(w) && slices.Contains(inv.Now[s.Home], w) }
	if s.Kind == verdict.Publish && !slices.ContainsFunc(s.Footprint.Work, isWrite) && slices.ContainsFunc(inv.Old[s.Home], isKept) {
		return s.Home // the other half of the finding is a commit, which names no table
	}
	for _, function := range append([]string{s.Home}, s.Footprint.Entries...) {
		if inv.Old.writesLike(function, s) && inv.Now.Has(function) {
			if inv.Now.writesLike(function, s) {
				return function
			}
			break // its callers may have other writes to the table
		}
	}
	return inv.NewWriterOf(s)
}

// NewWriterOf returns a function that has begun to write a table of the old site s, or "".
func (inv Inventories) NewWriterOf(s *Site) string {
	for _, function := range slices.Sorted(maps.Keys(inv.Now)) {
		if inv.Now.writesLike(function, s) && !inv.Old.writesLike(function, s) {
			return function
		}
	}
	return ""
}

// GainWork reports whether any function has begun to publish, to call a service or to write a table.
func (inv Inventories) GainWork() bool {
	for function, work := range inv.Now {
		if !inv.Old.does(function, work) {
			return true
		}
	}
	return false
}

// GainsWork reports whether the function of the site now does work that the function of old did not.
func (p Pairing) GainsWork(old, now *verdict.Result) bool {
	return !p.Work.Old.does(Function(old.Package, old.Function), p.Work.Now[Function(now.Package, now.Function)])
}

// writesLike reports whether a function writes one of the tables of s. Unknown tables count as one.
func (inv Inventory) writesLike(function string, s *Site) bool {
	return slices.ContainsFunc(s.Footprint.Work, func(w verdict.Operation) bool {
		return isWrite(w) && (slices.Contains(inv[function], w) || inv.Writes(function, w.Object))
	})
}

func isWrite(work verdict.Operation) bool { return work.Verb == "write" }

// OnlyWrites reports whether all the work of a site is in a database.
func OnlyWrites(s *verdict.Result) bool {
	return slicex.Count(s.Footprint.Work, isWrite) == len(s.Footprint.Work)
}

// OnlyPublishes reports whether a site publishes, and does no other work.
func OnlyPublishes(s *verdict.Result) bool {
	return slices.Equal(s.Footprint.Work, []verdict.Operation{{Verb: "publish"}})
}

// LoseWrites reports whether the flow that has become that of now writes none of the tables of old any more.
func (inv Inventories) LoseWrites(old, now *Site) bool {
	writes := withObjects(old.Footprint.Work)
	mayWrite := func(function string) bool {
		isKept := func(w verdict.Operation) bool { return inv.Now.Writes(function, w.Object) }
		return slices.ContainsFunc(writes, isKept) || slices.Contains(inv.Now[function], verdict.Operation{Verb: writes[0].Verb})
	}
	return inv.Old.WritesFrom(old.Footprint.Entries, old) &&
		!slices.ContainsFunc(slices.Concat(old.Footprint.Entries, now.Footprint.Entries), mayWrite)
}

// WritesFrom reports whether one of the entry points writes the tables that s does.
func (inv Inventory) WritesFrom(entries []string, s *Site) bool {
	writes := withObjects(s.Footprint.Work) // other work names none
	return len(writes) > 0 && slices.ContainsFunc(entries, func(entry string) bool { return inv.does(entry, writes) })
}

func withObjects(list []verdict.Operation) []verdict.Operation {
	return slices.DeleteFunc(slices.Clone(list), func(o verdict.Operation) bool { return o.Object == "" })
}
