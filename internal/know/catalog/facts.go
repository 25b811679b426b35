package catalog

import (
	"regexp"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
)

// A Fact is an entry of the settings that states something about the code.
type Fact struct {
	Named
	// Key is the key under which it stands, such as "inbox.tables".
	Key string
	// Function, Table and Topic say what it is about. They are zero if that is a type.
	Function Symbol
	Table    string
	Topic    *regexp.Regexp
	// Intent is what it says of a topic.
	Intent Intent

	remove func(*Catalog)
}

// Facts returns the facts in the settings, by key.
func (c *Catalog) Facts() (all []Fact) {
	function := func(key string, f NamedSymbol, remove func(*Catalog)) {
		all = append(all, Fact{Named: Named{f.Symbol.String(), f.Source}, Key: key, Function: f.Symbol, remove: remove})
	}
	table := func(key string, t Named, remove func(*Catalog)) {
		all = append(all, Fact{Named: t, Key: key, Table: t.Name, remove: remove})
	}
	other := func(key, name, source string, remove func(*Catalog)) {
		all = append(all, Fact{Named: Named{name, source}, Key: key, remove: remove})
	}
	for _, e := range c.OwnEntries() {
		key, f := "functions", NamedSymbol{e.Symbol, e.Source}
		if slices.Contains(c.outbox.Functions, f) {
			key = "outbox.functions"
		}
		function(key, f, func(c *Catalog) { delete(c.own.functions, e.Symbol) })
	}
	for i, d := range c.own.declarations {
		function("functions", d.NamedSymbol, func(c *Catalog) { drop(&c.own.declarations, i) })
	}
	for i, p := range c.own.publishers {
		function("publishers", p.NamedSymbol, func(c *Catalog) { drop(&c.own.publishers, i) })
	}
	for i, f := range c.confirmed {
		function("guesses", f, func(c *Catalog) { drop(&c.confirmed, i) })
	}
	for i, a := range c.assumptions {
		function("assume", a.NamedSymbol, func(c *Catalog) { drop(&c.assumptions, i) })
	}
	for i, t := range c.own.tables {
		table("tables", Named{t.Name, t.Source}, func(c *Catalog) { drop(&c.own.tables, i) })
	}
	for i, t := range c.outbox.Tables {
		table("outbox.tables", t, func(c *Catalog) { drop(&c.outbox.Tables, i) })
	}
	for i, t := range c.inboxes {
		table("inbox.tables", t, func(c *Catalog) { drop(&c.inboxes, i) })
	}
	for i, t := range c.own.topics {
		all = append(all, Fact{Named: t.Named, Key: "topics", Topic: t.pattern, Intent: t.Intent, remove: func(c *Catalog) { drop(&c.own.topics, i) }})
	}
	for _, t := range c.OwnTypes() {
		other("types", t.Package+"."+t.Name, t.Source, func(c *Catalog) { delete(c.own.types, typeName{t.Package, t.Name}) })
	}
	for i, h := range c.own.handlers {
		other("handlers", h.Method, h.Source, func(c *Catalog) { drop(&c.own.handlers, i) })
	}
	for i, m := range c.own.messages {
		other("messages", m.Package+"."+m.Name, m.Source, func(c *Catalog) { drop(&c.own.messages, i) })
	}
	return all
}

// drop replaces a list with a copy that lacks element i.
func drop[T any](list *[]T, i int) { *list = slices.Concat((*list)[:i], (*list)[i+1:]) }

// Without returns c as it would be without f, which is one of its facts.
func (c *Catalog) Without(f Fact) *Catalog {
	out := *c
	out.own = c.own.over(newBook())
	f.remove(&out)
	return &out
}

// Renamed returns c with other names for the functions and types of the settings. A type is the
// Name of a symbol. It is an error if two entries then have the same name.
func (c *Catalog) Renamed(rename func(sym Symbol, isType bool) Symbol) (*Catalog, error) {
	function := func(f NamedSymbol) NamedSymbol { return NamedSymbol{rename(f.Symbol, false), f.Source} }
	typ := func(pkg, name string) string { return rename(Symbol{Package: pkg, Name: name}, true).Package }
	lib := &library{functions: c.OwnEntries(), types: c.OwnTypes()}
	lib.extend(c.own.unindexed)
	for i, e := range lib.functions {
		lib.functions[i].Symbol = rename(e.Symbol, false)
		if builtin, ok := c.lookup(lib.functions[i].Symbol); ok && !builtin.Declared && builtin.Kind == e.Kind {
			lib.functions[i].inherit(builtin)
		}
	}
	for i, t := range lib.types {
		lib.types[i].Package = typ(t.Package, t.Name)
	}
	for i, m := range lib.messages {
		lib.messages[i].Package = typ(m.Package, m.Name)
	}
	for i, d := range lib.declarations {
		lib.declarations[i].NamedSymbol = function(d.NamedSymbol)
	}
	for i, p := range lib.publishers {
		lib.publishers[i].NamedSymbol = function(p.NamedSymbol)
	}
	out := *c
	out.own, out.outbox.Functions = newBook(), slicex.Map(c.outbox.Functions, function)
	out.confirmed = slicex.Map(c.confirmed, function)
	out.assumptions = slices.Clone(c.assumptions)
	for i, a := range c.assumptions {
		out.assumptions[i].NamedSymbol = function(a.NamedSymbol)
	}
	return &out, out.own.add(lib)
}
