package catalog

import (
	_ "embed"
	"slices"
	"strings"
	"sync"
)

// This file reads traits.yaml and missingrows.yaml, which describe libraries as a whole.

// Traits are what the entries of a library's functions do not say.
type Traits struct {
	// IsSQL reports whether the library is one for SQL databases, and IsRedis whether it is a client of Redis.
	IsSQL, IsRedis bool
	// StructTag is the key of the struct tags that it reads.
	StructTag string
	// Driver is the value for scaffold's -driver flag.
	Driver string
	// Recipe is set for a store without SQL, and names its outbox among the recipes.
	Recipe string
}

// TraitsOf returns the traits of the library with the given name. They are zero if none are known.
func TraitsOf(library string) Traits { return traits()[library] }

// A MissingRow says how a database library reports that it has found no row.
type MissingRow struct {
	// Error is the qualified name of the error variable.
	Error string
	// Finders are the methods that return it, besides the [SingleRowReaders].
	Finders []string
}

// MissingRowOf returns the MissingRow of the library to which a package or a qualified name belongs, or nil.
func MissingRowOf(name string) *MissingRow {
	for prefix, m := range missingRows() { // none is a prefix of another
		if strings.HasPrefix(name, prefix) {
			return &m
		}
	}
	return nil
}

// FailsWithoutRow reports whether s is among the [MissingRow.Finders] of its library.
func FailsWithoutRow(s Symbol) bool {
	m := MissingRowOf(s.Package)
	return m != nil && slices.Contains(m.Finders, s.Name)
}

var (
	//go:embed traits.yaml
	traitsFile []byte
	//go:embed missingrows.yaml
	missingRowsFile []byte
)

var traits = sync.OnceValue(func() map[string]Traits {
	return readTable("traits.yaml", traitsFile, []field[Traits]{
		truthField("sql", "", func(t *Traits) *bool { return &t.IsSQL }),
		truthField("redis", "", func(t *Traits) *bool { return &t.IsRedis }),
		textField("struct-tag", "", func(t *Traits) *string { return &t.StructTag }),
		textField("driver", "", func(t *Traits) *string { return &t.Driver }),
		textField("recipe", "", func(t *Traits) *string { return &t.Recipe }),
	})
})

var missingRows = sync.OnceValue(func() map[string]MissingRow {
	return readTable("missingrows.yaml", missingRowsFile, []field[MissingRow]{
		textField("error", "", func(m *MissingRow) *string { return &m.Error }),
		{key: "finders", put: func(p *problems, m *MissingRow, v pair) { m.Finders = p.texts(v) }},
	})
})

// readTable reads an embedded file that maps names to rows. A key may list several names, separated by spaces.
func readTable[T any](file string, data []byte, fields []field[T]) map[string]T {
	p, rows := &problems{file: file}, map[string]T{}
	for _, v := range p.mapping(p.parseDocument(data), "the file") {
		var row T
		readFields(p, v, &row, fields)
		for name := range strings.FieldsSeq(v.key) {
			rows[name] = row
		}
	}
	if err := p.err(); err != nil {
		panic(err) // the file is embedded, so any test finds this
	}
	return rows
}
