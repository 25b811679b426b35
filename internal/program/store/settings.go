package store

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// UnknownTables returns the tables that the user's settings name, but that no migration, entity type
// or statement mentions. Such a name is probably misspelled.
func (m *Model) UnknownTables() []catalog.Named {
	isInSchema := func(t catalog.Named) bool { return m.Schema().Table(t.Name) != nil }
	unknown := slices.DeleteFunc(m.prog.Catalog.NamedTables(), isInSchema)
	drop := func(names ...string) {
		unknown = slices.DeleteFunc(unknown, func(t catalog.Named) bool {
			return slices.ContainsFunc(names, func(name string) bool { return m.prog.Catalog.SameTable(name, t.Name) })
		})
	}
	for _, f := range m.prog.Funcs {
		if len(unknown) == 0 {
			break
		}
		for _, assign := range f.Assigns {
			drop(assign.Owner) // the type whose field is assigned
		}
		for n := range f.All() {
			for _, e := range classify.PossibleEffects(n) {
				drop(e.TableNames()...)
			}
		}
	}
	return unknown
}
