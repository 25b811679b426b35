package ir

import (
	"strings"

	"github.com/deliverylint/deliverylint/internal/sqltext"
)

// Data is what a write, read or statement is given.
type Data struct {
	// Params are the values of a statement's placeholders, in their order; nil
	// where the call hands on a list.
	Params []*Lineage
	// Whole is all that is given at once: an entity, a map, a struct with named
	// placeholders, a list that is handed on.
	Whole *Lineage
	// Clauses are those of a query builder's chain, the last call first.
	Clauses []Clause
	// Operators are those of a document that tells what to change ($set, $inc), and
	// the fields that they are applied to.
	Operators []string
	// Settled: the chain says what to do about a row that is already there.
	Settled bool
	// Listed: Whole are the call's arguments, and no entity.
	Listed bool
	// Item: Whole is a request, whose item is what is stored.
	Item bool
	// Many: Whole are several entities.
	Many bool
	// Only are the columns that are written, of all that Whole has; nil for all.
	Only []string
	// Overwrites: the chain says that the row that is already there gets the new values,
	// whatever they were.
	Overwrites bool
}

// Clause is a fragment of a statement with the values of its placeholders.
type Clause struct {
	// Kind is a catalog entry's: where, set, conflict, lock, suffix.
	Kind, Text string
	Params     []*Lineage
	// Keys are the names in a condition that is no text: the keys of a map, the fields
	// of a struct, and the constant texts of a document.
	Keys []string
}

// LineageOf says what a column of the effect's statement, or of one of its clauses,
// is set to or compared with; nil where that is not known.
func (e *Effect) LineageOf(c sqltext.Column) *Lineage {
	switch c.From {
	case sqltext.FromLiteral, sqltext.FromNull:
		return &Lineage{Bits: FromConst}
	case sqltext.FromNow:
		return &Lineage{Bits: FromFresh}
	case sqltext.FromExpr:
		if strings.Contains(c.Ref, "uuid") || c.Ref == "random" {
			return &Lineage{Bits: FromFresh}
		}
	case sqltext.FromColumnRef:
		return &Lineage{Bits: FromStored}
	}
	switch {
	case c.Param > 0 && c.Param <= len(e.Data.Params):
		return e.Data.Params[c.Param-1]
	case c.ParamName != "" && len(e.Data.Params) == 1: // pgx.NamedArgs
		return e.Data.Params[0].Named(c.ParamName)
	case c.ParamName != "":
		return e.Data.Whole.Named(c.ParamName)
	}
	return e.Data.Whole.Flat()
}

// Named is the field that a placeholder, or a column, names: order_id is OrderID.
// Names that tags give are not known; then all fields are meant.
func (o *Lineage) Named(name string) *Lineage {
	if o == nil {
		return nil
	}
	plain := func(s string) string { return strings.ToLower(strings.ReplaceAll(s, "_", "")) }
	for _, f := range o.Fields {
		if plain(f.Name) == plain(name) {
			return o.Field(f.Name)
		}
	}
	return o.Flat()
}
