package catalog

import (
	"errors"
	"maps"
	"slices"
)

// book is what one or more files say of functions and types.
type book struct {
	functions map[Symbol]Entry
	types     map[typeName]TypeEntry
	unindexed
}

// unindexed holds the entries that are searched in order.
type unindexed struct {
	handlers     []HandlerType
	messages     []MessageType
	tables       []Table
	topics       []topic
	publishers   []Publisher
	declarations []Declaration
}

func (u *unindexed) extend(more unindexed) {
	u.handlers = slices.Concat(u.handlers, more.handlers)
	u.messages = slices.Concat(u.messages, more.messages)
	u.tables = slices.Concat(u.tables, more.tables)
	u.topics = slices.Concat(u.topics, more.topics)
	u.publishers = slices.Concat(u.publishers, more.publishers)
	u.declarations = slices.Concat(u.declarations, more.declarations)
}

type typeName struct{ pkg, name string }

func newBook() *book {
	return &book{functions: map[Symbol]Entry{}, types: map[typeName]TypeEntry{}}
}

// add takes in a library; what another file says already is an error.
func (b *book) add(lib *library) error {
	var errs []error
	for _, e := range lib.functions {
		if first, dup := b.functions[e.Symbol]; dup {
			errs = append(errs, errorAt(e.Source, "%s stands twice, first at %s", e.Symbol, first.Source))
			continue
		}
		b.functions[e.Symbol] = e
	}
	for _, t := range lib.types {
		name := typeName{t.Package, t.Name}
		if first, dup := b.types[name]; dup {
			errs = append(errs, errorAt(t.Source, "%s.%s stands twice, first at %s", t.Package, t.Name, first.Source))
			continue
		}
		b.types[name] = t
	}
	b.extend(lib.unindexed)
	return errors.Join(errs...)
}

// over is a book with the entries of both, in which those of b win.
func (b *book) over(below *book) *book {
	n := &book{maps.Clone(below.functions), maps.Clone(below.types), b.unindexed}
	n.extend(below.unindexed)
	maps.Copy(n.functions, b.functions)
	maps.Copy(n.types, b.types)
	return n
}

func (b *book) sortedEntries() []Entry {
	return slices.SortedFunc(maps.Values(b.functions), func(a, b Entry) int { return compareSymbols(a.Symbol, b.Symbol) })
}

func (b *book) sortedTypes() []TypeEntry {
	return slices.SortedFunc(maps.Values(b.types), func(a, b TypeEntry) int {
		return compareSymbols(Symbol{Package: a.Package, Name: a.Name}, Symbol{Package: b.Package, Name: b.Name})
	})
}
