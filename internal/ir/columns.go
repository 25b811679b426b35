package ir

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/sqltext"
)

// Columns are those that a write sets; all is false where there may be others. The fields of
// an entity are told by where they are assigned.
func (e *Effect) Columns() (names []string, all bool) {
	if s := e.Statement; s != nil {
		for _, c := range append(slices.Clone(s.Set), s.ConflictSet...) {
			names = append(names, c.Name)
		}
		return names, s.Verb == sqltext.VerbDelete || !s.Partial && len(names) > 0 && !slices.Contains(names, "")
	}
	for _, c := range e.Data.Clauses {
		if c.Kind == "set" {
			name, _, _ := strings.Cut(c.Text, "=")
			names = append(names, strings.TrimSpace(name))
		}
	}
	names = append(names, e.Data.Whole.FieldNames()...)
	return names, e.Op == catalog.Delete || len(names) > 0 && !slices.Contains(names, "")
}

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

// Entity is what the type of a written struct says of its table.
type Entity struct {
	// Keys are the primary key and the unique ones, by the names of fields.
	Keys [][]string
	// Primary is the primary key among them.
	Primary []string
	// Columns are all fields by their columns.
	Columns []EntityColumn
	// Document: it is kept in a document store, which may have other keys.
	Document bool
	// Put: a write with another key inserts, one with the same key overwrites.
	Put bool
}

// EntityColumn is a column and the field that holds it.
type EntityColumn struct{ Column, Field string }

// Chained is the statement of a builder's chain, with what its placeholders are given;
// nil where there are no clauses.
func (e *Effect) Chained() (*sqltext.Statement, func(sqltext.Column) *Lineage) {
	set, where := "", ""
	var sets, wheres []*Lineage
	for _, c := range e.Data.Clauses {
		text := c.Text
		switch {
		case text == "":
		case c.Kind == "set":
			if !strings.Contains(text, "=") {
				if len(c.Params) != 1 || e.SetsExpression(text) {
					continue
				}
				text += " = ?"
			}
			set, sets = Joined(set, text, ", "), append(sets, c.Params...)
		case c.Kind == "where":
			if !strings.ContainsAny(text, "=<>? ") && len(c.Params) == 1 {
				text += " = ?"
			}
			where, wheres = Joined(where, text, " AND "), append(wheres, c.Params...)
		}
	}
	if set == "" && where == "" || e.Kind != catalog.Read && e.Op != catalog.Update && e.Op != catalog.Save {
		return nil, nil
	}
	if set == "" {
		set = "id = id"
	}
	if where != "" {
		where = " WHERE " + where
	}
	s := sqltext.ParseText("UPDATE t SET " + set + where)
	params := append(sets, wheres...)
	return &s[0], func(c sqltext.Column) *Lineage {
		if c.Param > 0 && c.Param <= len(params) {
			return params[c.Param-1]
		}
		return e.LineageOf(c)
	}
}

// SetsExpression: a column is set to what SQL computes.
func (e *Effect) SetsExpression(column string) bool {
	return slices.ContainsFunc(e.Data.Clauses, func(c Clause) bool {
		return c.Kind == "set" && strings.HasPrefix(c.Text, column+" = ")
	})
}
