package ir

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
)

// Columns returns the columns that a write sets, and whether the list is complete.
// For an entity, these are the individually assigned fields.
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

// Operands describes the values passed to a read, write or SQL statement.
type Operands struct {
	// Params holds the values of the placeholders in order. It is nil if the call
	// forwards a slice.
	Params []*Lineage
	// Whole is the data passed as a unit: an entity, a map, a struct of named
	// parameters or a forwarded slice.
	Whole *Lineage
	// Key is the key under which a store of documents or values saves Whole, or nil if the call takes none.
	Key *Lineage
	// Clauses lists the clauses of a query-builder chain, last call first.
	Clauses []Clause
	// Operators lists the operators of a MongoDB update document, such as $set, and the
	// fields that they apply to. Assigned holds the part below $set.
	Operators, Assigned []string
	// SetFields holds the fields of a struct that is the operand of $set, under their names in the document.
	SetFields []FieldLineage
	// Additions lists the operators of that document which build on the old value.
	Additions []Addition
	// OnConflict reports whether the query specifies how to handle an existing row.
	OnConflict bool
	// ConflictColumns is the key that the conflict clause of an ORM names, if that is known.
	ConflictColumns []string
	// FromArgs reports whether Whole is the union of the call's arguments rather than
	// an entity.
	FromArgs bool
	// InRequest reports whether Whole is a request that wraps the stored item.
	InRequest bool
	// Request holds what Whole does not show of a request to DynamoDB.
	Request Request
	// Many reports whether Whole is a slice of entities.
	Many bool
	// Only restricts the write to these columns of Whole. Nil means all columns but
	// those in Except.
	Only, Except []string
	// Selected is the part of Only that applies to a new row too, because it is not from a conflict clause.
	Selected []string
	// Overwrites reports whether an existing row is overwritten unconditionally.
	Overwrites bool
	// Upserts reports whether a document or key is created if the filter matches none.
	Upserts bool
	// Limited reports whether a write without SQL text may change only some of the rows that it matches.
	Limited bool
	// Order holds the keys by which a read without SQL text sorts its rows. It is nil only if there are none.
	Order []sqltext.SortKey
	// Joins reports whether the chain of an ORM may read other rows than those of its model, by a join or a subquery.
	Joins bool
	// HasBytes reports whether a write to a table that is named like an inbox is given bytes, or text made of them.
	HasBytes bool
	// Unread names a part of the write that was not understood, or is "". Such a write is never safe.
	Unread string
}

// An Addition is an entry of an update document such as {$inc: {n: 1}}.
type Addition struct {
	Operator string
	Operand  *Lineage
	// CopiedFrom is the map in which the operand is looked up under the same operator, or nil.
	CopiedFrom *Lineage
}

// Values returns the data and the values of all placeholders.
func (o *Operands) Values() []*Lineage {
	values := append([]*Lineage{o.Whole}, o.Params...)
	for _, c := range o.Clauses {
		values = append(values, c.Params...)
	}
	return values
}

// All returns [Operands.Values] and the filters, from all of which a key may come.
func (o *Operands) All() []*Lineage {
	all := o.Values()
	for _, c := range o.Clauses {
		all = append(all, c.Filter)
	}
	return all
}

// Clause is a fragment of a statement with the values of its placeholders.
type Clause struct {
	// Kind is the clause kind from the catalog: where, set, conflict, lock or suffix.
	Kind, Text string
	Params     []*Lineage
	// Keys lists the names in a structured condition: map keys, struct fields and the
	// string constants of a document.
	Keys []string
	// Tests lists the comparisons of a structured condition.
	Tests []FieldTest
	// Filter is the lineage of a condition itself, as opposed to that of its placeholders.
	Filter *Lineage
	// Or reports whether a condition is an alternative to those of the earlier calls.
	Or bool
	// Optional reports whether the clause is added only on some paths.
	Optional bool
}

// Assignments returns the columns that the text of the clause assigns.
func (cl Clause) Assignments() []sqltext.Column {
	return parseUpdate(cl.Text).Set
}

// LineageOf returns the value of the placeholder in c, a part of the clause, or nil.
func (cl Clause) LineageOf(c sqltext.Column) *Lineage {
	if c.Param > 0 && c.Param <= len(cl.Params) {
		return cl.Params[c.Param-1]
	}
	return nil
}

// MessageKeyPart names, in the condition of a Redis command, a part of the key that is named like the ID of a message.
const MessageKeyPart = "_message_id"

// A FieldTest is a comparison in a structured condition, such as {seq: {$lt: n}}.
type FieldTest struct {
	// Op is spelled as in [sqltext.Column].
	Field, Op string
	Operand   *Lineage
	Bypass    sqltext.Bypass
}

// Column returns t as a comparison with a placeholder.
func (t FieldTest) Column() sqltext.Column {
	return sqltext.Column{Name: t.Field, Op: t.Op, From: sqltext.FromParam, Bypass: t.Bypass}
}

// ConflictCondition is the kind of the clause that says when an upsert updates a row.
const ConflictCondition = "conflict-condition"

// LineageOf returns the lineage of the value that column c is set to or compared
// with, or nil if unknown.
func (e *Effect) LineageOf(c sqltext.Column) *Lineage {
	switch c.From {
	case sqltext.FromLiteral, sqltext.FromNull:
		return &Lineage{Sources: FromConst}
	case sqltext.FromNow:
		return &Lineage{Sources: FromNondeterministic}
	case sqltext.FromExpr:
		if c.IsRandom() {
			return &Lineage{Sources: FromNondeterministic}
		}
	case sqltext.FromColumnRef:
		return &Lineage{Sources: FromStored}
	}
	switch {
	case c.Param > 0 && c.Param <= len(e.Data.Params):
		return e.Data.Params[c.Param-1]
	case c.ParamName != "" && len(e.Data.Params) == 1: // pgx.NamedArgs
		return e.Data.Params[0].Column(c.ParamName)
	case c.ParamName != "":
		for _, named := range e.Data.Params { // sql.Named
			if slices.Contains(named.FieldNames(), c.ParamName) {
				return named.Field(c.ParamName)
			}
		}
		return e.Data.Whole.Column(c.ParamName)
	}
	return e.Data.Whole.Flatten()
}

// Column returns the lineage of the field that corresponds to a column or named
// placeholder, so that order_id selects OrderID. If no field matches, it returns
// the lineage of the whole value.
func (o *Lineage) Column(name string) *Lineage {
	if o == nil {
		return nil
	}
	for _, f := range o.Fields {
		if heuristic.Normalize(f.Name) == heuristic.Normalize(name) {
			return o.Field(f.Name)
		}
	}
	return o.Flatten()
}

// Entity describes the table of a written struct, as derived from its type.
type Entity struct {
	// Table is the unqualified name that the query, a tag or a TableName method gives the table, or "".
	Table string
	// Keys lists the primary and unique keys by field name.
	Keys [][]string
	// Primary is the primary key among them.
	Primary []string
	// Declared reports whether a tag declares the primary key, so that the tags are likely to describe
	// the table.
	Declared bool
	// Nullable lists the fields of a SQL entity that are stored as null unless they are set.
	Nullable []string
	// Unreliable lists the fields whose values may not conflict although they repeat: a hook replaces
	// them, or their index is partial.
	Unreliable []string
	// NotInserted lists the fields that a tag keeps out of a new row.
	NotInserted []string
	// Associations lists the fields that hold rows of other tables, which are saved too.
	Associations []string
	// Columns maps column names to fields.
	Columns []EntityColumn
	// BSONNames lists the names under which MongoDB stores the fields.
	BSONNames []string
	// Document reports whether the entity lives in a document store, which may have
	// further unique indexes.
	Document bool
	// Put reports whether a write inserts under a new key and overwrites under an
	// existing one.
	Put bool
}

// EntityColumn is a column and the field that holds it.
type EntityColumn struct{ Column, Field string }

// BuilderStatement converts the query builder clauses of e to a statement and a
// function that resolves its placeholders. Both are nil if no clause applies.
func (e *Effect) BuilderStatement() (*sqltext.Statement, func(sqltext.Column) *Lineage) {
	set, where, operator := "", "", ""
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
			set, sets = JoinNonEmpty(set, text, ", "), append(sets, c.Params...)
		case c.Kind == "where":
			if !strings.ContainsAny(text, "=<>? ") && len(c.Params) == 1 {
				text += " = ?"
			}
			where, wheres = JoinNonEmpty(where, "("+text+")", operator), append(wheres, c.Params...)
			if operator = " AND "; c.Or {
				operator = " OR "
			}
		}
	}
	takesClauses := e.Kind == catalog.Read || e.Op == catalog.Update || e.Op == catalog.Save
	if !takesClauses || set == "" && where == "" {
		return nil, nil
	}
	if set == "" {
		set = "id = id"
	}
	if where != "" {
		where = " WHERE " + where
	}
	s := parseUpdate(set + where)
	params := append(sets, wheres...)
	return &s, func(c sqltext.Column) *Lineage {
		if c.Param > 0 && c.Param <= len(params) {
			return params[c.Param-1]
		}
		return e.LineageOf(c)
	}
}

// SetsExpression reports whether e sets column to a SQL expression.
func (e *Effect) SetsExpression(column string) bool {
	return slices.ContainsFunc(e.Data.Clauses, func(c Clause) bool {
		return c.Kind == "set" && strings.HasPrefix(c.Text, column+" = ")
	})
}

// JoinNonEmpty appends s to list, separated by sep unless list is empty.
func JoinNonEmpty(list, s, sep string) string {
	if list == "" {
		return s
	}
	return list + sep + s
}

// parsedUpdates caches parseUpdate. The rules read the clauses of a write once for each call chain.
var parsedUpdates memo.Map[string, *sqltext.Statement]

// parseUpdate parses the part of an UPDATE that follows SET.
func parseUpdate(clauses string) sqltext.Statement {
	s := *memo.Get(&parsedUpdates, clauses, func(clauses string) *sqltext.Statement {
		return &sqltext.ParseText("UPDATE t SET " + clauses)[0]
	})
	s.Set, s.Compared = slices.Clone(s.Set), slices.Clone(s.Compared) // callers may edit these
	return s
}
