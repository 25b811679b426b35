package protection

import (
	"cmp"
	"reflect"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/query/guard"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// A Statement holds the protections that are part of a read or write.
type Statement struct {
	// Conditions are the comparisons of a state or version. Compared lists the normalized
	// columns of those and of all other comparisons.
	Conditions []Condition
	Compared   []string
	// Opaque counts the parts that were not understood, and may hold a condition.
	Opaque   int
	Conflict sqltext.Conflict
	Locks    bool
	// Creates reports whether it stores a row that does not exist yet.
	Creates bool
	// Increments reports whether it adds to a column other than a version.
	Increments bool
	// Advances lists the columns that it sets to the parameter with which it compares them.
	Advances []string
	// Feeds reports whether it is part of a WITH query, and another part reads its rows.
	Feeds bool
	// ExpectsError reports whether the code tests the kind of an insert's error.
	ExpectsError bool
	// Declared are the unique keys of the table, and Keys those on which a repeated insert
	// conflicts, if KeysKnown is set.
	Declared, Keys [][]string
	KeysKnown      bool
	// Inputs describes the values of the conditions, and those that identify an inserted row.
	Inputs []Input
	// Versions describes the values that it stores in columns for a version or time.
	Versions []Input
}

// A Condition compares a stored column with a value. Op and Literal are empty if they are not known.
type Condition struct {
	Column, Op, Literal string
	// Partial reports whether it protects only that column, as GREATEST does.
	Partial bool
	Bypass  sqltext.Bypass
}

// An Input holds the sources of the value for a column.
type Input struct {
	Column string
	From   ir.Sources
}

func (c Condition) String() string {
	if c.Op == "" {
		return c.Column
	}
	return c.Column + " " + c.Op + " " + cmp.Or(c.Literal, "?")
}

// A direction is what a comparison requires of the stored value. Its negation is the opposite.
type direction int8

const (
	equal   direction = 1
	greater direction = 2
	// listed stands for a lookup in a table of states, whichever answer it needs.
	listed direction = 3
)

// directionOf returns the direction of an operator of SQL or Go, or 0.
func directionOf(op string) direction {
	switch op {
	case "=", "==", "in", "is":
		return equal
	case "<>", "!=", "not in", "is not":
		return -equal
	case ">", ">=":
		return greater
	case "<", "<=":
		return -greater
	}
	return 0
}

func (d direction) orders() bool { return d == greater || d == -greater }

func normalize(column string) string { return heuristic.Normalize(heuristic.Unqualified(column)) }

func isStateOrVersion(column string) bool {
	return heuristic.StateColumn.Matches(column) || heuristic.VersionColumn.Matches(column)
}

// sets reports whether s assigns the column.
func (s *Step) sets(column string) bool {
	return slices.ContainsFunc(s.Sets, func(set string) bool {
		name, _, _ := strings.Cut(set, "=")
		return normalize(name) == normalize(column)
	})
}

// isProtectedBy reports whether comparing the column guards s, rather than selecting its row.
func (s *Step) isProtectedBy(column string) bool {
	return isStateOrVersion(column) || s.sets(column) && !heuristic.IdentifierColumn.Matches(column)
}

func (x *extractor) statementOf(o *occurrence) Statement {
	e := o.effect
	s := Statement{Locks: e.Lock, Conflict: conflictOf(e)}
	if text := e.Statement; text != nil {
		s.Locks = s.Locks || text.Lock != sqltext.LockNone
		s.Opaque = ir.Btoi(text.Partial) + len(text.Consulted) + ir.Btoi(filtersInsert(text) && namesOtherTable(text))
		s.Feeds = text.Feeds
		for _, set := range text.Set {
			isBound := func(c sqltext.Column) bool {
				return c.Name == set.Name && c.From == sqltext.FromParam && reflect.DeepEqual(e.LineageOf(c), e.LineageOf(set))
			}
			if set.From == sqltext.FromParam && slices.ContainsFunc(text.Compared, isBound) {
				s.Advances = append(s.Advances, set.Name)
			}
		}
	}
	if o.Role == read {
		return s
	}
	s.Creates = x.guards.CreatesRow(&paths.Chain{Path: o.data, Tracer: x.values}, e)
	s.Increments = slices.ContainsFunc(store.IncrementedColumns(e), func(name string) bool { return !heuristic.VersionColumn.Matches(name) })
	x.addComparisons(&s, o)
	columns, _ := e.Columns()
	for _, column := range sorted(columns) {
		if heuristic.VersionColumn.Matches(column) {
			s.Versions = append(s.Versions, Input{column, x.inserted(o, column)})
		}
	}
	if o.Verb == verbInsert {
		x.addKeys(&s, o)
		s.ExpectsError = slices.ContainsFunc(o.path[max(0, len(o.path)-limit.GuardHelpers.Max()):], testsForConflict)
	}
	return s
}

// testsForConflict reports whether the error of c is tested for a kind other than a missing row.
func testsForConflict(c ir.Call) bool {
	return slices.ContainsFunc(kindTests(c), func(p *ir.Predicate) bool { return !isNoRowTest(p) })
}

// kindTests returns the tests for the kind of c's error.
func kindTests(c ir.Call) (tests []*ir.Predicate) {
	for _, b := range c.Func.Blocks {
		if p := b.If; p.Is(ir.TestsErrorKind, ir.TestsErrorCode, ir.TestsErrorText) && slices.Contains(cfg.Sources(c.Func, p.Key), c.Node) {
			tests = append(tests, p)
		}
	}
	return tests
}

func isNoRowTest(p *ir.Predicate) bool {
	return p.Kind == ir.TestsErrorKind && p.From != nil && !cfg.MayBeFoundSide(p, ir.Btoi(!p.OnTrue))
}

func conflictOf(e *ir.Effect) sqltext.Conflict {
	switch {
	case classify.IgnoresDuplicates(e), e.Statement == nil && guard.IsClaimingInsert(e):
		return sqltext.ConflictNothing
	case e.Statement != nil && filtersInsert(e.Statement) && !namesOtherTable(e.Statement):
		return cmp.Or(e.Statement.Conflict, sqltext.ConflictNothing) // WHERE NOT EXISTS
	case e.Statement != nil:
		return e.Statement.Conflict
	case e.Op == catalog.Conditional:
		return sqltext.ConflictNothing
	case e.Data.OnConflict, e.Op == catalog.Upsert:
		return sqltext.ConflictUpdate
	}
	return sqltext.ConflictNone
}

// filtersInsert reports whether s has the form INSERT ... SELECT ... WHERE.
func filtersInsert(s *sqltext.Statement) bool {
	return s.Verb == sqltext.VerbInsert && len(s.Compared) > len(s.ConflictCompared)
}

// namesOtherTable reports whether the conditions of s may only choose the rows that it copies.
func namesOtherTable(s *sqltext.Statement) bool {
	return slices.ContainsFunc(s.Tables, func(table string) bool { return table != s.Table && table != "dual" })
}

// addComparisons adds the conditions of o, and the assignments that act like one.
func (x *extractor) addComparisons(s *Statement, o *occurrence) {
	filter := store.FilterOf(o.effect)
	s.Opaque += filter.Unread
	for _, name := range filter.Names {
		s.Compared = append(s.Compared, normalize(name))
	}
	for _, c := range filter.Comparisons {
		if !c.Implied {
			x.addCondition(s, o, c.Column, c.Value)
		} else if o.isProtectedBy(c.Name) {
			s.Conditions = append(s.Conditions, Condition{Column: c.Name})
		}
	}
	if text := o.effect.Statement; text != nil {
		for _, c := range slices.Concat(text.Set, text.ConflictSet) {
			switch c.Ref {
			case "greatest": // keeps a newer value, as a condition would
				c.Op = "<"
				s.Compared = append(s.Compared, normalize(c.Name))
				x.addCondition(s, o, c, o.effect.LineageOf(c))
			case "case", "if":
				s.Opaque++
			}
		}
	}
}

// addCondition adds the comparison c with an operand, unless it only selects the row.
func (x *extractor) addCondition(s *Statement, o *occurrence, c sqltext.Column, operand *ir.Lineage) {
	if c.From == sqltext.FromNull {
		c.Literal = "null"
	}
	if !o.isProtectedBy(c.Name) && (c.Literal == "" || !o.sets(c.Name)) {
		return
	}
	if c.From == sqltext.FromParam && x.values.At(o.data, operand) == ir.FromConst {
		c.Literal = strings.Join(x.values.ConstsAt(o.data, operand), ",")
	}
	s.Conditions = append(s.Conditions, Condition{c.Name, c.Op, c.Literal, c.Ref == "greatest", c.Bypass})
	switch {
	case !directionOf(c.Op).orders():
	case c.From == sqltext.FromExcluded:
		s.Inputs = append(s.Inputs, Input{c.Name, x.inserted(o, c.Ref)})
	case c.From == sqltext.FromParam, c.From == sqltext.FromNow:
		s.Inputs = append(s.Inputs, Input{c.Name, x.values.At(o.data, operand)})
	}
}

// inserted returns the sources of the value that o stores in a column, or 0 if it stores none.
func (x *extractor) inserted(o *occurrence, column string) ir.Sources {
	e := o.effect
	if e.Statement == nil {
		fields, _ := x.values.FieldsAt(o.data, e.Data.Whole)
		if i := slices.IndexFunc(fields, func(a valueflow.Assignment) bool { return normalize(a.Name) == normalize(column) }); i >= 0 {
			return cmp.Or(fields[i].From, ir.FromUnknown)
		}
		return 0
	}
	if i := slices.IndexFunc(e.Statement.Set, func(c sqltext.Column) bool { return c.Name == column }); i >= 0 {
		return cmp.Or(x.values.At(o.data, e.LineageOf(e.Statement.Set[i])), ir.FromUnknown)
	}
	return 0
}

// addKeys adds the unique keys whose columns the insert o supplies.
func (x *extractor) addKeys(s *Statement, o *occurrence) {
	var keys [][]string
	table := x.Store.TableOf(o.effect)
	if table != nil {
		keys, s.KeysKnown = table.Keys, true
	} else if entity := o.effect.Entity; entity != nil && !entity.Document {
		keys, s.KeysKnown = entity.Keys, true
	}
	for _, key := range keys {
		s.Declared = append(s.Declared, sorted(key))
	}
	if text := o.effect.Statement; text != nil && len(text.ConflictColumns) > 0 {
		named := sorted(text.ConflictColumns)
		keys = slices.DeleteFunc(slices.Clone(keys), func(key []string) bool { return !slices.Equal(sorted(key), named) })
		if !s.KeysKnown {
			keys = [][]string{named}
		}
	}
	for _, key := range keys {
		for _, column := range key {
			s.Inputs = append(s.Inputs, Input{column, x.inserted(o, column)})
		}
		if x.repeatsKey(o, table, key) {
			s.Keys = append(s.Keys, sorted(key))
		}
	}
}

// repeatsKey reports whether a second run of the insert o may store the same values in key. table may be nil.
func (x *extractor) repeatsKey(o *occurrence, table *sqltext.Table, key []string) bool {
	return !slices.ContainsFunc(key, func(column string) bool {
		from := x.inserted(o, column)
		if from == 0 { // the database supplies the value
			return table == nil || !slices.Contains(table.Fixed, column)
		}
		return from&^ir.FromConst == ir.FromNondeterministic
	})
}

// setColumns sets o.Columns and o.RejectsNull.
func (x *extractor) setColumns(o *occurrence) {
	table := x.Store.TableOf(o.effect)
	if table == nil || !o.Handled || o.Role != change {
		return
	}
	o.Columns = table.Columns
	tests := store.FilterOf(o.effect).Comparisons
	for _, c := range tests {
		admitsNull := func(other store.Comparison) bool {
			return other.Name == c.Name && (other.InCall || other.From == sqltext.FromNull)
		}
		def, isKnown := table.Defs[c.Name]
		startsNull := isKnown && !def.NotNull && def.Default == ""
		if startsNull && directionOf(c.Op).orders() && !slices.ContainsFunc(tests, admitsNull) {
			o.RejectsNull = append(o.RejectsNull, c.Name)
		}
	}
}
