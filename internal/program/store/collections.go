package store

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// This file finds the MongoDB collections that may have a unique index, in Go code or in a script.

// unknownCollection stands for a collection whose name is not known, and which may therefore be any.
const unknownCollection = ""

// mayIndex reports whether a collection, which may be unknownCollection, may have a unique index.
func (m *Model) mayIndex(collection string) bool {
	return slices.ContainsFunc(m.indexedCollections(), func(name string) bool {
		return name == collection || name == unknownCollection || collection == unknownCollection
	})
}

// findIndexedCollections returns the collections that may have a unique index. Options are not traced to
// their index. If the program makes any index unique, each collection whose indexes it accesses counts:
//
//	db.Collection("orders").Indexes().CreateOne(ctx, model)
func (m *Model) findIndexedCollections() (names []string) {
	if m.mayIndexInScript() {
		return []string{unknownCollection}
	}
	if !m.hasCallNamed(catalog.UniqueIndexOption) {
		return nil
	}
	for f := range m.prog.All() {
		for n := range f.Calls() {
			if n.Entry.UsesDocuments() && n.Entry.Symbol.Name == "Indexes" && len(n.Effects) > 0 {
				names = append(names, n.Effects[0].Table)
			}
		}
	}
	if names == nil {
		return []string{unknownCollection}
	}
	return names
}

// mayIndexInScript reports whether a script in the work trees may create a unique index:
//
//	db.orders.createIndex({order: 1}, {unique: true})
//
// It also reports true if some scripts could not be read.
func (m *Model) mayIndexInScript() bool {
	found := false
	for _, root := range m.workTrees() {
		incomplete := m.readTree(root, []string{"*.js", "*.ts", "*.sh", "*.mongodb"}, func(text string) {
			if _, rest, ok := strings.Cut(text, catalog.ShellCreateIndex); ok && strings.Contains(rest, "unique") {
				found = true
			}
		})
		found = found || incomplete
	}
	return found
}
