package ir

import (
	"cmp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
)

// This file decides whether two statements use the same table or collection.
//
// Code names a table by a constant, by a setting, or by the type that an ORM maps to it. Names of the
// first kind decide: job is not jobs, and two models that are both called Entity are two tables if their
// TableName methods say so. Only if such a name is missing is the table guessed, from the type of the
// rows or another hint. A guess may raise a doubt or support a finding, but no safe verdict rests on one.
//
// A caller picks its test by what the answer is used for:
//
//	MustBe     permits an edit or a safe verdict because two tables are one
//	MayBe      forbids either because they could be one, so only its negation permits
//	IsLikely   supports a finding or a doubt
//	Resembles  is a weaker IsLikely, for a doubt that keeps a finding from being reported
//
// The text of a name is for messages.

// A TableName is the way in which code names a table. The zero value is no name.
type TableName struct {
	By Naming
	// Text is the constant, the key of the setting, or the name of the type.
	Text string
	// Schema qualifies a constant. It is "" for the default schema.
	Schema string
}

// ConstantName returns the name of a table in a schema, which may be "".
func ConstantName(schema, table string) TableName {
	if schema = strings.ToLower(schema); schema == "public" || schema == "main" || schema == "dbo" {
		schema = ""
	}
	return TableName{ByConstant, table, schema}
}

// A Naming is a kind of [TableName].
type Naming uint8

// The kinds of name.
const (
	// ByConstant is a name in SQL text, in a call, in a tag or in a TableName method.
	ByConstant Naming = iota + 1
	// BySetting is a name that is read from one field or variable, or computed by one method.
	BySetting
	// ByModel is the type from which an ORM derives the name.
	ByModel
)

// A TableID is what is known of the identity of a table.
type TableID struct {
	Name TableName
	// Guess is the type of the rows or another hint, or else the constant name. It may be "".
	Guess string

	nameStem, guessStem string
}

// NewTableID returns the identity of a table with the given name and guess. Either may be missing.
func NewTableID(name TableName, guess string) TableID {
	t := TableID{Name: name, Guess: guess, guessStem: tableStem(guess)}
	switch {
	case name.By == BySetting:
		t.nameStem = name.Text
	case name.Text == guess:
		t.nameStem = t.guessStem
	default:
		t.nameStem = tableStem(name.Text)
	}
	return t
}

// TableNamed returns the table that has the given name in SQL text. The name is "" if it is unknown.
func TableNamed(name string) TableID {
	if name == "" {
		return TableID{}
	}
	return NewTableID(ConstantName("", name), name)
}

// TableIn returns the table of a statement, with its schema.
func TableIn(s *sqltext.Statement) TableID {
	if s.Table == "" {
		return TableID{}
	}
	return NewTableID(ConstantName(s.Schema, s.Table), s.Table)
}

// TableLike returns a table of which only a hint is known.
func TableLike(guess string) TableID { return NewTableID(TableName{}, guess) }

// TableName returns the name of the table of e, if the code gives one.
func (e *Effect) TableName() TableName {
	if e.Statement != nil && e.Statement.Table != "" {
		return ConstantName(e.Statement.Schema, e.Statement.Table)
	}
	return e.Named
}

// TableID returns the identity of the table of e.
func (e *Effect) TableID() TableID {
	guess := e.Table
	if i := slices.IndexFunc(e.Hints, isTableHint); guess == "" && i >= 0 {
		guess = e.Hints[i]
	}
	return NewTableID(e.TableName(), guess)
}

// KnownTable is like [Effect.TableID], but returns the zero value if only hints suggest the table.
func (e *Effect) KnownTable() TableID {
	if e.Table == "" && e.Named.By != ByConstant && e.Named.By != ByModel {
		return TableID{}
	}
	return e.TableID()
}

// SeemsToShareTable reports whether e and other are likely to use one table, or neither table is known.
func (e *Effect) SeemsToShareTable(other *Effect) bool {
	return e.KnownTable().IsLikelyOrBothUnknown(other.KnownTable())
}

// OtherTables returns the tables that e uses besides its own, as in a join or a subquery. Those that
// the chain of an ORM adds are not known.
func (e *Effect) OtherTables() (tables []TableID) {
	if s := e.Statement; s != nil {
		for _, name := range s.Tables {
			if name != e.Table {
				tables = append(tables, TableNamed(name))
			}
		}
	}
	if e.Data.Joins {
		tables = append(tables, TableID{})
	}
	return tables
}

// MayUse reports whether nothing rules out that e reads or writes a table.
func (e *Effect) MayUse(table TableID) bool {
	return e.TableID().MayBe(table) || slices.ContainsFunc(e.OtherTables(), table.MayBe)
}

// isTableHint reports whether a hint is something else than a fragment of SQL.
func isTableHint(hint string) bool { return !strings.ContainsAny(hint, " ?=") }

// TableIDs is like [Effect.TableID], but has an element for each hint that may identify the table.
// It is empty if nothing does.
func (e *Effect) TableIDs() (ids []TableID) {
	name := e.TableName()
	for _, hint := range e.TableNames() {
		if id := NewTableID(name, hint); !slices.Contains(ids, id) {
			ids = append(ids, id)
		}
	}
	if len(ids) == 0 && name.By != 0 {
		return []TableID{NewTableID(name, "")}
	}
	return ids
}

// A Sameness says how sure it is that two tables are one. A greater value is surer.
type Sameness uint8

// The degrees of sameness.
const (
	// OtherTable means that the names differ.
	OtherTable Sameness = iota
	// UnlikelySame means that a name is missing, and the guesses differ.
	UnlikelySame
	// PossiblySame means that nothing is known of one table, or that one guess is a part of the other,
	// as Order is of shop_orders.
	PossiblySame
	// LikelySame means that a name is missing, and the guesses agree.
	LikelySame
	// SameTable means that the names agree.
	SameTable
)

// Compare returns how sure it is that t and u are one table.
func (t TableID) Compare(u TableID) Sameness {
	switch {
	case t.Name.By != 0 && t.Name.By == u.Name.By && strings.EqualFold(t.Name.Text, u.Name.Text):
		return t.compareSchemas(u)
	case t.Name.By == ByConstant && u.Name.By == ByConstant:
		return OtherTable
	case t.Name.By == ByModel && u.Name.By == ByModel:
		return compareModels(t.Name.Text, u.Name.Text)
	case t.Name.By == ByConstant && u.Name.By == ByModel:
		return t.compareWithModel(u)
	case t.Name.By == ByModel && u.Name.By == ByConstant:
		return u.compareWithModel(t)
	}
	a, b := t.guesses(), u.guesses()
	return max(compareStems(a[0], b[0]), compareStems(a[0], b[1]), compareStems(a[1], b[0]), compareStems(a[1], b[1]))
}

// compareSchemas is Compare for tables whose names agree. The search path may lead to either schema.
func (t TableID) compareSchemas(u TableID) Sameness {
	if t.Name.Schema != u.Name.Schema {
		return LikelySame
	}
	return SameTable
}

// compareModels is Compare for two models. One rule derives both names, so Payment is not PaymentRecord.
func compareModels(a, b string) Sameness {
	if a, b = heuristic.Normalize(a), heuristic.Normalize(b); a == b || isPlural(a, b) || isPlural(b, a) {
		return LikelySame
	}
	return OtherTable
}

// compareWithModel is Compare for a constant name and a model. The ORM may be set up to use the singular
// or to add a prefix. It seldom drops a suffix, so PaymentRecord only resembles payments.
func (t TableID) compareWithModel(model TableID) Sameness {
	name := heuristic.Normalize(model.Name.Text)
	switch table := heuristic.Normalize(t.Name.Text); {
	case isPlural(table, name):
		return t.compareSchemas(model)
	case table == name, isPlural(name, table):
		return LikelySame
	case strings.HasSuffix(t.nameStem, model.nameStem), strings.HasSuffix(table, irregularPlural(name)):
		return PossiblySame
	}
	return OtherTable
}

// isPlural reports whether table is the plural of model, which is the name that ORMs document for it.
// Both are normalized.
func isPlural(table, model string) bool {
	return table == model+"s" || table == model+"es" || table == strings.TrimSuffix(model, "y")+"ies"
}

// irregularPlural returns the plural that an ORM may form of a normalized name, or the name if that is regular.
func irregularPlural(name string) string {
	for _, ending := range [][2]string{
		{"person", "people"}, {"child", "children"}, {"man", "men"}, {"ouse", "ice"}, {"quiz", "quizzes"}, {"sis", "ses"},
		{"um", "a"}, {"us", "i"}, {"ex", "ices"}, {"ix", "ices"}, {"fe", "ves"}, {"f", "ves"},
	} {
		if rest, ok := strings.CutSuffix(name, ending[0]); ok {
			return rest + ending[1]
		}
	}
	return name
}

// Pick returns the index of the table that t stands for among those of a database, or -1 if that is not certain.
//
// An exact name wins over all that only resemble it. For a model that is its plural, and else the name
// itself, as for an uncountable one or an ORM that is set up to use the singular. Where only a guess
// is known, the one table that is likely to be meant will also do.
func (t TableID) Pick(tables []string) int {
	if t.Name.By == ByConstant {
		return slices.IndexFunc(tables, func(table string) bool { return strings.EqualFold(table, t.Name.Text) })
	}
	model := t.Guess
	if t.Name.By == ByModel {
		model = t.Name.Text
	}
	model = heuristic.Normalize(model)
	for _, isName := range []func(table string) bool{
		func(table string) bool { return isPlural(table, model) },
		func(table string) bool { return table == irregularPlural(model) },
		func(table string) bool { return table == model },
	} {
		if i := slices.IndexFunc(tables, func(table string) bool { return isName(heuristic.Normalize(table)) }); i >= 0 && model != "" {
			return i
		}
	}
	isLikely := func(table string) bool { return t.IsLikely(TableNamed(table)) }
	if i := slices.IndexFunc(tables, isLikely); i >= 0 && t.Name.By != ByModel && !slices.ContainsFunc(tables[i+1:], isLikely) {
		return i
	}
	return -1
}

// MustBe reports whether the names of t and u show that they are one table.
func (t TableID) MustBe(u TableID) bool { return t.Compare(u) == SameTable }

// MayBe reports whether nothing rules out that t and u are one table.
func (t TableID) MayBe(u TableID) bool { return t.Compare(u) != OtherTable }

// IsLikely reports whether t and u have the same name, or a missing name is guessed to be the same.
func (t TableID) IsLikely(u TableID) bool { return t.Compare(u) >= LikelySame }

// IsLikelyOrBothUnknown is like [TableID.IsLikely], but also holds if nothing is known of either table.
func (t TableID) IsLikelyOrBothUnknown(u TableID) bool { return t == u || t.IsLikely(u) }

// IsUnknown reports whether nothing is known of t.
func (t TableID) IsUnknown() bool { return t == TableID{} }

// Resembles reports whether neither the names nor the guesses tell t from u.
func (t TableID) Resembles(u TableID) bool { return t.Compare(u) >= PossiblySame }

// String returns what a message calls t, or "".
func (t TableID) String() string {
	if t.Guess == "" && t.IsMapped() {
		return t.Name.Text
	}
	return t.Guess
}

// IsNamedLike reports whether t and u have names of one kind that settle the question either way.
func (t TableID) IsNamedLike(u TableID) bool { return t.IsMapped() && t.Name.By == u.Name.By }

// CompareTables returns the best result of [TableID.Compare] for an element of a and one of b.
func CompareTables(a, b []TableID) (best Sameness) {
	for _, t := range a {
		for _, u := range b {
			best = max(best, t.Compare(u))
		}
	}
	return best
}

// Key returns a string that groups the statements of one table, or "". Tables with similar names share it.
func (t TableID) Key() string { return cmp.Or(t.nameStem, t.guessStem) }

// Keys returns the keys under which an index finds t. Two tables for which [TableID.IsLikely] holds have one in common.
func (t TableID) Keys() []string {
	return slices.Compact([]string{t.Key(), cmp.Or(t.guessStem, t.nameStem)})
}

// IsMapped reports whether the name of t follows from the code alone.
func (t TableID) IsMapped() bool { return t.Name.By == ByConstant || t.Name.By == ByModel }

// guesses returns the stems that stand for t if a name is missing. The key of a setting is none.
func (t TableID) guesses() [2]string {
	if !t.IsMapped() {
		return [2]string{t.guessStem, t.guessStem}
	}
	return [2]string{t.nameStem, cmp.Or(t.guessStem, t.nameStem)}
}

func compareStems(a, b string) Sameness {
	switch {
	case a == b && a != "":
		return LikelySame
	case strings.Contains(a, b), strings.Contains(b, a):
		return PossiblySame
	}
	return UnlikelySame
}

// tableStem maps a table and the type of its rows to one string, as it does order_records and OrderRecord.
func tableStem(name string) string { return memo.Get(&tableStems, name, computeTableStem) }

// tableStems caches tableStem, which each comparison of two statements needs.
var tableStems memo.Map[string, string]

func computeTableStem(name string) string {
	singular := heuristic.NormalizeColumn(name)
	if rest, ok := strings.CutSuffix(singular, "ies"); ok {
		singular = rest + "y"
	}
	entity := heuristic.EntityName(strings.TrimSuffix(singular, "s"))
	return cmp.Or(strings.TrimRight(entity, "iesy"), entity)
}

// A TableSet is a set of tables. The zero value is empty.
type TableSet struct{ members tableList }

// Add adds t, which may be unknown.
func (s *TableSet) Add(t TableID) {
	if !s.members.anySharingKey(t, func(member TableID) bool { return member == t }) {
		s.members.add([]TableID{t})
	}
}

// Has reports whether a member of s [TableID.IsLikelyOrBothUnknown] t.
func (s TableSet) Has(t TableID) bool { return s.members.anySharingKey(t, t.IsLikelyOrBothUnknown) }

// Any reports whether a member of s satisfies f.
func (s TableSet) Any(f func(TableID) bool) bool {
	return slices.ContainsFunc(s.members.tables, func(table []TableID) bool { return f(table[0]) })
}

// A TableMap holds values by table. The zero value is empty.
type TableMap[V comparable] struct {
	tables tableList
	values []V
}

// Add adds a value for the table with the given identities.
func (m *TableMap[V]) Add(table []TableID, value V) {
	m.tables.add(table)
	m.values = append(m.values, value)
}

// Find returns the values of the tables that are at least [LikelySame], in the order in which they were added.
func (m *TableMap[V]) Find(table []TableID) (values []V) {
	for _, i := range m.tables.find(table) {
		values = append(values, m.values[i])
	}
	return values
}

// IsEmpty reports whether m has no values.
func (m *TableMap[V]) IsEmpty() bool { return len(m.values) == 0 }

// A tableList indexes tables by their [TableID.Keys]. It is not generic, and so is compiled only once.
type tableList struct {
	tables [][]TableID
	byKey  map[string][]int
}

func (l *tableList) add(table []TableID) {
	if l.byKey == nil {
		l.byKey = map[string][]int{}
	}
	for _, t := range table {
		for _, key := range t.Keys() {
			l.byKey[key] = append(l.byKey[key], len(l.tables))
		}
	}
	l.tables = append(l.tables, table)
}

func (l *tableList) find(table []TableID) (indices []int) {
	for _, t := range table {
		for _, key := range t.Keys() {
			indices = append(indices, l.byKey[key]...)
		}
	}
	slices.Sort(indices)
	return slices.DeleteFunc(slices.Compact(indices), func(i int) bool { return CompareTables(l.tables[i], table) < LikelySame })
}

// anySharingKey reports whether match holds for an identity of a table that shares a key with t.
func (l *tableList) anySharingKey(t TableID, match func(TableID) bool) bool {
	for _, key := range t.Keys() {
		for _, i := range l.byKey[key] {
			if slices.ContainsFunc(l.tables[i], match) {
				return true
			}
		}
	}
	return false
}
