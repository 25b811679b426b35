package catalog

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/relpath"
)

// Catalog answers what a library's functions and types mean. It doesn't change
// once it is built, and may be asked by several goroutines at once.
type Catalog struct {
	// shelf are the libraries, own the user's entries, which win.
	shelf *shelf
	own   *book
	rows  RowTypes
	// found holds the entries that were derived from a program's dependencies.
	found book
	// outbox names the user's.
	outbox Names
	// inboxes lists the tables under inbox.tables.
	inboxes []Named
	// required lists the entries under require.
	required []Requirement
	// schemaPaths lists the patterns under paths.schema.
	schemaPaths []Named
	// confirmed lists the functions under guesses.
	confirmed []NamedSymbol
	// assumptions lists the entries under assume.
	assumptions []Assumption
}

// Builtin returns the libraries that deliverylint knows. The file of a library
// is read when one of its packages is first asked for: most programs need few.
func Builtin() (*Catalog, error) {
	s, err := openShelf(libraries)
	if err != nil {
		return nil, err
	}
	return &Catalog{shelf: s, own: newBook()}, nil
}

// With adds a user's file, whose entries win, and returns the new catalog and
// the file's settings.
func (c *Catalog) With(file string, data []byte) (*Catalog, *Config, error) {
	lib, cfg, err := readConfig(file, data)
	if err != nil {
		return nil, nil, err
	}
	for i, e := range lib.functions {
		if builtin, ok := c.lookup(e.Symbol); ok && builtin.Kind == e.Kind {
			lib.functions[i].inherit(builtin)
		}
	}
	own := newBook()
	if err := own.add(lib); err != nil {
		return nil, nil, err
	}
	for _, f := range cfg.Outbox.Functions {
		if _, ok := own.functions[f.Symbol]; !ok {
			own.functions[f.Symbol] = outboxEntry(f)
		}
	}
	names := Names{
		Tables:    slices.Concat(c.outbox.Tables, cfg.Outbox.Tables),
		Functions: slices.Concat(c.outbox.Functions, cfg.Outbox.Functions),
	}
	return &Catalog{
		shelf: c.shelf, own: own.over(c.own), outbox: names,
		inboxes: slices.Concat(c.inboxes, cfg.Inbox.Tables), required: slices.Concat(c.required, cfg.Required),
		schemaPaths: slices.Concat(c.schemaPaths, cfg.Schema), confirmed: slices.Concat(c.confirmed, cfg.Confirmed),
		assumptions: slices.Concat(c.assumptions, cfg.Assumptions),
	}, cfg, nil
}

// SchemaPaths returns the patterns of the SQL files that are read although git ignores them.
func (c *Catalog) SchemaPaths() (patterns []relpath.Pattern) {
	for _, entry := range c.schemaPaths {
		patterns = append(patterns, relpath.NewPattern(entry.Name))
	}
	return patterns
}

// Confirms reports whether the settings confirm what is guessed about a function.
func (c *Catalog) Confirms(function Symbol) bool {
	return slices.ContainsFunc(c.confirmed, func(n NamedSymbol) bool { return n.Symbol == function })
}

// Confirmed returns the functions under guesses.
func (c *Catalog) Confirmed() []NamedSymbol { return c.confirmed }

// WithConfirmed returns c with other functions under guesses.
func (c *Catalog) WithConfirmed(functions []NamedSymbol) *Catalog {
	out := *c
	out.confirmed = functions
	return &out
}

// inherit completes a user's entry from the built-in one that it overrides. The options of a call
// still select a mode, but where they leave it unknown, e decides.
func (e *Entry) inherit(builtin Entry) {
	e.Broker = cmp.Or(e.Broker, builtin.Broker)
	if e.Topic == NoArg {
		e.Topic = builtin.Topic
	}
	e.Modes = slices.Clone(builtin.Modes)
	for i := range e.Modes {
		m := &e.Modes[i]
		if m.Ack == Undetermined && e.Ack != "" {
			m.Ack = e.Ack
		}
		if m.OnError == Undetermined && e.OnError != "" {
			m.OnError = e.OnError
		}
	}
}

// outboxEntry is the meaning of a function that is named as one that stores events:
// its handle is told by the types of what it is given.
func outboxEntry(f NamedSymbol) Entry {
	e := NewEntry(f.Symbol)
	e.Kind, e.Op, e.Source, e.Declared = OutboxWrite, Insert, f.Source, true
	return e
}

// OutboxTable reports whether the user's file names a table, or the type of its rows,
// as one of events to be sent; a schema before it and underscores don't count.
func (c *Catalog) OutboxTable(name string) bool {
	return name != "" && slices.ContainsFunc(c.outbox.Tables, func(t Named) bool { return c.SameTable(t.Name, name) })
}

// InboxTable reports whether the settings declare a table, or the type of its rows, as
// a record of handled messages.
func (c *Catalog) InboxTable(name string) bool {
	return slices.ContainsFunc(c.inboxes, func(t Named) bool { return c.SameTable(t.Name, name) })
}

// NamedTables returns the tables under tables and inbox.tables.
func (c *Catalog) NamedTables() []Named {
	all := slices.Clone(c.inboxes)
	for _, t := range c.own.tables {
		if t.Name != AnyTable {
			all = append(all, Named{Name: t.Name, Source: t.Source})
		}
	}
	return all
}

// BareName returns the name of a table or column without its schema, quotes, underscores and case.
func BareName(table string) string {
	table = strings.Trim(table[strings.LastIndexByte(table, '.')+1:], "\"`[]")
	return strings.ToLower(strings.ReplaceAll(table, "_", ""))
}

// Function returns the meaning of a function or method.
func (c *Catalog) Function(s Symbol) (Entry, bool) {
	e, ok := c.lookup(s)
	if ok || s.Type == "" {
		return e, ok
	}
	e, ok = c.lookup(Symbol{s.Package, s.Type, anyMethod})
	e.Symbol = s
	return e, ok
}

// IsLink reports whether only the wildcard of its type describes the method s.
func (c *Catalog) IsLink(s Symbol) bool {
	_, hasOwn := c.lookup(s)
	_, hasWildcard := c.lookup(Symbol{s.Package, s.Type, anyMethod})
	return hasWildcard && !hasOwn
}

func (c *Catalog) lookup(s Symbol) (Entry, bool) {
	if e, ok := c.own.functions[s]; ok {
		return e, true
	}
	if e, ok := c.found.functions[s]; ok || c.shelf.forks[s.Package] != "" {
		return e, ok
	}
	listed, volumes := c.shelf.of(s.Package)
	for _, v := range volumes {
		if e, ok := v.book().functions[Symbol{listed, s.Type, s.Name}]; ok {
			e.Symbol = s
			return e, true
		}
	}
	return Entry{}, false
}

// Type returns what a type is.
func (c *Catalog) Type(pkg, name string) (TypeEntry, bool) {
	key := typeName{pkg, name}
	if t, ok := c.own.types[key]; ok {
		return t, true
	}
	if t, ok := c.found.types[key]; ok {
		return t, true
	}
	listed, volumes := c.shelf.of(pkg)
	for _, v := range volumes {
		if t, ok := v.book().types[typeName{listed, name}]; ok {
			t.Package = pkg
			return t, true
		}
	}
	return TypeEntry{}, false
}

// Handlers returns the handler types, the user's first.
func (c *Catalog) Handlers() []HandlerType {
	return c.all().handlers
}

// HasPackage tells whether a package is of a catalogued library: a listed one,
// or one inside a library's module.
func (c *Catalog) HasPackage(importPath string) bool {
	return c.shelf.has(importPath)
}

// Packages returns the listed packages of the libraries, sorted.
func (c *Catalog) Packages() []string {
	return slices.Sorted(maps.Keys(c.shelf.packages))
}

// Declared returns the packages, sorted, of which only the user's file says
// something; they are no libraries, their code is read like any other.
func (c *Catalog) Declared() []string {
	found := map[string]bool{}
	for s := range c.own.functions {
		found[s.Package] = true
	}
	for _, d := range c.own.declarations {
		found[d.Symbol.Package] = true
	}
	for t := range c.own.types {
		found[t.pkg] = true
	}
	maps.DeleteFunc(found, func(pkg string, _ bool) bool { return c.HasPackage(pkg) })
	return slices.Sorted(maps.Keys(found))
}

// Entries returns all entries, sorted by symbol.
func (c *Catalog) Entries() []Entry { return c.all().sortedEntries() }

// Types returns all type entries, sorted by package and name.
func (c *Catalog) Types() []TypeEntry { return c.all().sortedTypes() }

// OwnEntries returns the user's entries, sorted by symbol.
func (c *Catalog) OwnEntries() []Entry { return c.own.sortedEntries() }

// OwnTypes returns the user's type entries, sorted by package and name.
func (c *Catalog) OwnTypes() []TypeEntry { return c.own.sortedTypes() }

// OwnHandlers returns the user's handler types, in the order of the file.
func (c *Catalog) OwnHandlers() []HandlerType { return slices.Clone(c.own.handlers) }

// all is everything in one book.
func (c *Catalog) all() *book {
	b, _ := c.shelf.all()
	return c.own.over(b)
}

// MethodNames returns the catalogued function and method names of a package,
// sorted, each once, without those that only "*" stands for.
func (c *Catalog) MethodNames(pkg string) []string {
	names := map[string]bool{}
	for s := range c.own.functions {
		if s.Package == pkg {
			names[s.Name] = true
		}
	}
	for e := range c.shelf.entries(pkg) {
		names[e.Symbol.Name] = true
	}
	delete(names, anyMethod)
	return slices.Sorted(maps.Keys(names))
}

func compareSymbols(a, b Symbol) int {
	return cmp.Or(strings.Compare(a.Package, b.Package), strings.Compare(a.Type, b.Type), strings.Compare(a.Name, b.Name))
}
