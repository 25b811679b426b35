package store

import (
	"cmp"
	"reflect"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/summary"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
)

// Resolver traces the values that an effect uses to their sources.
type Resolver interface {
	Sources(o *ir.Lineage) ir.Sources
	Reads(o *ir.Lineage) []valueflow.Read
	Sums(o *ir.Lineage) []*ir.Delta
	IsSum(o *ir.Lineage) bool
	IsLocalCounter(o *ir.Lineage) bool
	Consts(o *ir.Lineage) []string
	Parts(o *ir.Lineage) ([]valueflow.Assignment, ir.Sources)
}

// RepeatKind classifies the result of applying a write twice.
type RepeatKind string

// The kinds of repeats.
const (
	RepeatAdd    RepeatKind = "adds"
	RepeatAppend RepeatKind = "appends"
	RepeatInsert RepeatKind = "inserts"
	// RepeatKey means that a unique key would reject the second insert, but each
	// attempt generates a new key.
	RepeatKey RepeatKind = "key"
)

// Repeat describes how a non-idempotent write changes state when it is applied
// again.
type Repeat struct {
	Kind RepeatKind
	// Table is the table or entity, as a report may name it. Column is the incremented column or the key.
	Table, Column string
	// Counts reports whether the statement adds a constant, as in n = n + 1, rather than an amount.
	Counts bool
	// FromMessage reports whether a value from the message is added.
	FromMessage bool
	// Sign says how a RepeatAdd changes the column.
	Sign Sign
	// Despite is what an insert does about duplicates, in vain because it lacks a unique key.
	Despite Precaution
}

// A Sign says how a write computes a column from its old value.
type Sign uint8

// The signs.
const (
	UnknownSign Sign = iota // as for a product, or a value that the program computes
	Plus
	Minus
)

// A Precaution is a part of an insert that needs a unique key to stop a duplicate.
type Precaution uint8

// The precautions.
const (
	NoPrecaution   Precaution = iota
	ConflictClause            // ON CONFLICT DO NOTHING, or an equivalent
	ConflictTarget            // the same with the columns of the key
	OwnLookup                 // the query that FirstOrCreate makes first
)

// AddsRow reports whether the second run inserts another row.
func (r *Repeat) AddsRow() bool { return r.Kind == RepeatInsert || r.Kind == RepeatKey }

// addition returns the Repeat for the increment c of e.
func addition(e *ir.Effect, c sqltext.Column, a Resolver) *Repeat {
	counts := c.Literal != ""
	if operand := addend(e, c); operand != nil {
		counts = counts || a.Sources(operand) == ir.FromConst
	}
	sign := Plus
	if c.Subtracts {
		sign = Minus
	} else if c.Scales {
		sign = UnknownSign
	}
	return &Repeat{Kind: RepeatAdd, Column: c.Name, Counts: counts, Sign: sign}
}

// addend returns the argument that e adds to column c, or nil if it is not known.
func addend(e *ir.Effect, c sqltext.Column) *ir.Lineage {
	if e.Statement != nil {
		if c.Param > 0 && c.Param <= len(e.Data.Params) {
			return e.Data.Params[c.Param-1]
		}
		return nil
	}
	for _, clause := range e.Data.Clauses {
		if column, _, _ := strings.Cut(clause.Text, "="); clause.Kind == "set" && len(clause.Params) == 1 && SameColumn(strings.TrimSpace(column), c.Name) {
			return clause.Params[0]
		}
	}
	return nil
}

// RepeatOf returns the result of applying e twice. If that is nil, the reason says
// whether e is idempotent or could not be classified. Absolute updates, deletes,
// conditional updates and inserts with a stable unique key are idempotent.
func (m *Model) RepeatOf(e *ir.Effect, a Resolver) (*Repeat, verdict.Reason) {
	if e.Kind != catalog.Write && e.Kind != catalog.OutboxWrite {
		return nil, verdict.Idempotent.Reason()
	}
	if why := opaqueWrite(e); why.IsValid() {
		return nil, why
	}
	if t := m.prog.Catalog.Table(e.Table); t.Role == catalog.RoleLog || t.Role == catalog.RoleCache {
		return nil, verdict.DeclaredCache.With(t.Reason)
	}
	if why, known := m.RoutineReason(e, a); known {
		return nil, cmp.Or(why, verdict.Idempotent.Reason())
	}
	out, why := m.classifyRepeat(e, a)
	if out != nil && out.Kind == RepeatAdd { // an append that may skip duplicates is only a doubt
		why = verdict.ReadModifyWrite.With(out.Column)
		out, _ = m.classifyRepeat(e, certainSums{a})
	}
	if out == nil {
		if why.Code == verdict.SchemaUnresolved && cannotOverwrite(e, a) && len(IncrementedColumns(e)) == 0 {
			why = cmp.Or(m.addedKeyConflict(e, a), why)
		}
		if field := newAssociation(e, a); field != "" && why.Code == verdict.Idempotent {
			why = verdict.ValueUnresolved.With("the keys of " + field)
		}
		if why.Code == verdict.Idempotent && e.Data.Key != nil && mayBeGenerated(a.Sources(e.Data.Key)) {
			why = verdict.ValueUnresolved.With("the key under which the value is saved")
		}
		if (why.Code == verdict.Idempotent || why.Code == verdict.UniqueKey) && addsToUntracedRead(e, a) {
			why = verdict.ReadModifyWrite.With(e.Table)
		}
		// As in DELETE FROM t WHERE id = (SELECT min(id) FROM t).
		deletesByOwnRows := e.Statement != nil && e.Statement.Verb == sqltext.VerbDelete && e.Statement.Rereads
		if why.IsSafe() && (TakesNextRow(e) || deletesByOwnRows) {
			why = verdict.ValueUnresolved.With("the row that a second run selects")
		}
		return nil, doubtInferred(e, why)
	}
	if out.Kind == RepeatAdd {
		if isRebuilt(e, out.Column, a) {
			return nil, verdict.ValueUnresolved.With(out.Column + " is computed from other tables")
		}
		out.FromMessage = sourcesOfSum(e, out.Column, a).Has(ir.FromMessage)
	}
	if e.Auxiliary.Kind == ir.LabelTransient && (out.Kind != RepeatAdd || out.Counts) {
		return nil, AuxiliaryReason(e) // a rate limit or a cache; an amount makes it a total
	}
	if e.Auxiliary.Kind == ir.LabelAnnotated && out.Kind == RepeatInsert {
		return nil, AuxiliaryReason(e)
	}
	out.Table = e.Shown(e.Table)
	if out.Despite != NoPrecaution { // its author wants no duplicates, whatever the table is called
		return out, verdict.Reason{}
	}
	// A total that is maintained by increments stays wrong, whatever its table is called.
	if name := bookkeepingName(e); name.OK() && out.Kind != RepeatKey && (out.Kind != RepeatAdd || heuristic.RateLimitName.Matches(e.Table)) {
		return nil, name.Reason(verdict.AuxiliaryName)
	}
	return out, verdict.Reason{}
}

// doubtInferred returns why, unless that calls an inferred, partly read or partly declared write safe.
// A name or op tells an update from an insert, but not whether the update adds to the old value.
func doubtInferred(e *ir.Effect, why verdict.Reason) verdict.Reason {
	if e.Data.Unread != "" && (why.IsSafe() || why.Code == verdict.SQLUnresolved) {
		return verdict.ColumnsUnresolved.With(e.Data.Unread)
	}
	if e.Incomplete && (why.IsSafe() || why.Code == verdict.SQLUnresolved) {
		return verdict.DeclaredPartly.With(e.Table)
	}
	if e.Inferred && why.IsSafe() && why.Code != verdict.DeclaredCache {
		return verdict.EffectInferred.With(strings.TrimSpace(string(e.Op) + " " + e.Table))
	}
	return why
}

// opaqueWrite returns a reason if e is known only from a name or from an
// annotation without columns.
func opaqueWrite(e *ir.Effect) verdict.Reason {
	switch {
	case e.ByName && !summary.HasOperands(e):
		return verdict.EffectByName.With(e.Table)
	case e.Annotated && !summary.HasOperands(e):
		return verdict.DeclaredPartly.Reason()
	}
	return verdict.Reason{}
}

func (m *Model) classifyRepeat(e *ir.Effect, a Resolver) (*Repeat, verdict.Reason) {
	if s := parsedStatement(e); s != nil {
		if s.Partial && e.Statement != nil && s.Verb != sqltext.VerbUpdate {
			return nil, verdict.SQLUnresolved.Reason()
		}
		switch s.Verb {
		case sqltext.VerbSelect: // each write in its WITH clause is an effect of its own
			return nil, verdict.Idempotent.Reason()
		case sqltext.VerbUpdate:
			r, why := updateRepeat(e, s, a)
			if r == nil && e.Statement == nil && why.Code != verdict.ConditionalWrite { // s has only the expressions
				if sum, _ := saveRepeat(e, a); sum != nil {
					return sum, verdict.Reason{}
				}
			}
			return r, why
		case sqltext.VerbMerge:
			return mergeRepeat(e, s, a)
		case sqltext.VerbInsert:
			return m.rowsRepeat(e, s, a)
		case sqltext.VerbDelete, sqltext.VerbTruncate:
			return nil, verdict.Idempotent.Reason()
		}
		return nil, verdict.SQLUnresolved.Reason()
	}
	update, updateDoubt := conflictRepeat(e, builderConflict(e), a)
	insert, keyDoubt := filterRepeat(e, a)
	other, why := m.operationRepeat(e, a)
	if r := cmp.Or(update, insert, other); r != nil {
		return r, verdict.Reason{}
	}
	if why.IsSafe() {
		why = cmp.Or(keyDoubt, updateDoubt, why)
	}
	return nil, why
}

// operationRepeat classifies a write without SQL text by its operation and entity.
func (m *Model) operationRepeat(e *ir.Effect, a Resolver) (*Repeat, verdict.Reason) {
	switch {
	case e.Data.InRequest && e.Op == catalog.Update:
		return updateRequestRepeat(e, a)
	case indexesWithoutID(e, a):
		return &Repeat{Kind: RepeatInsert}, verdict.Reason{}
	case len(e.Data.Operators) > 0:
		return documentRepeat(e, a)
	case (insertsEntity(e) || savesWithoutKey(e, a)) && !e.Data.OnConflict:
		return m.entityInsertRepeat(e, a)
	case insertsEntity(e) || e.Op == catalog.Upsert && e.Entity != nil && e.Data.Whole != nil:
		return m.entityUpsertRepeat(e, a)
	case e.Data.InRequest && e.Op == catalog.Save && a.Sources(e.Data.Whole).Has(ir.FromNondeterministic):
		sum, _ := saveRepeat(e, a)
		return sum, verdict.SchemaUnresolved.With(e.Table) // the new value may be a part of the key
	case savesUntracedKey(e, a):
		sum, _ := saveRepeat(e, a)
		return sum, verdict.ValueUnresolved.With(strings.Join(e.Entity.Primary, ", "))
	case e.Op == catalog.Save, e.Op == catalog.Update, e.Data.Upserts && e.Data.Whole != nil:
		return saveRepeat(e, a)
	case e.Op == catalog.Insert && e.Data.OnConflict: // of a row whose keys are not known
		return nil, verdict.SchemaUnresolved.With(e.Table)
	case e.Op == catalog.Delete || e.Op == catalog.Upsert || e.Op == catalog.Index || e.Data.OnConflict:
		return nil, verdict.Idempotent.Reason()
	case m.createsWithoutKey(e, a):
		return &Repeat{Kind: RepeatInsert, Despite: OwnLookup}, verdict.Reason{}
	case e.Op == catalog.Conditional && looksUpNewKey(e, a):
		return nil, verdict.ValueUnresolved.With(e.Entity.Primary[0])
	case e.Op == catalog.Conditional:
		return nil, verdict.ConditionalWrite.Reason()
	case e.Op == catalog.Insert && e.Inferred:
		return nil, verdict.SchemaUnresolved.With(e.Table)
	}
	return nil, verdict.SQLUnresolved.Reason()
}

// looksUpNewKey reports whether e selects its row only by the key of its entity, which each attempt may generate.
func looksUpNewKey(e *ir.Effect, a Resolver) bool {
	return e.Entity != nil && len(e.Entity.Primary) > 0 && len(FilterOf(e).Comparisons) == 0 &&
		a.Sources(e.Data.Whole.Field(e.Entity.Primary[0])).Has(ir.FromNondeterministic)
}

func selectsByID(c sqltext.Column) bool {
	return c.Op == "=" && c.From == sqltext.FromParam && heuristic.PrimaryKeyColumn.Matches(c.Name)
}

// insertsEntity reports whether e inserts a struct or puts an item under its own
// key.
func insertsEntity(e *ir.Effect) bool {
	return e.Entity != nil && (e.Op == catalog.Insert || e.Op == catalog.Save && e.Entity.Put)
}

// savesWithoutKey reports whether e saves a struct whose primary key is unset or
// newly generated, which inserts a row.
func savesWithoutKey(e *ir.Effect, a Resolver) bool {
	switch {
	case e.Op != catalog.Save, e.Entity == nil:
		return false
	case e.Entity.Document, len(e.Entity.Primary) == 0:
		return false
	case e.Data.Whole == nil, a.Sources(e.Data.Whole).Has(ir.FromStored):
		return false // an unknown or loaded struct may have its key
	}
	k := stabilityOfEntityKey(e, e.Entity.Primary, a)
	return k == keyMissing || k == keyFresh
}

// savesUntracedKey reports whether e saves structs that may not have been loaded, and inserts them
// again if their primary key is a new one.
func savesUntracedKey(e *ir.Effect, a Resolver) bool {
	if e.Op != catalog.Save || e.Entity == nil || e.Entity.Document || len(e.Entity.Primary) != 1 {
		return false
	}
	if a.Sources(e.Data.Whole).Has(ir.FromStored) {
		key := e.Entity.Primary[0]
		parts, _ := a.Parts(e.Data.Whole)
		clearsKey := func(x valueflow.Assignment) bool { return x.Name == key && x.From == ir.FromConst }
		return slices.ContainsFunc(parts, clearsKey) || a.Sources(e.Data.Whole.Field(key)).Has(ir.FromNondeterministic)
	}
	return stabilityOfEntityKey(e, e.Entity.Primary, a) == keyUnknown
}

// newAssociation returns a field in which e saves rows of another table that come from the message, or "".
func newAssociation(e *ir.Effect, a Resolver) string {
	if e.Entity != nil && e.Op != catalog.Delete {
		for _, field := range e.Entity.Associations {
			if writesField(e, field) && a.Sources(e.Data.Whole.Field(field)).Has(ir.FromMessage) {
				return field
			}
		}
	}
	return ""
}

// parsedStatement returns the SQL statement of e or the update formed by its
// builder expressions, or nil.
func parsedStatement(e *ir.Effect) *sqltext.Statement {
	if e.Statement != nil {
		return e.Statement
	}
	set, where := "", ""
	for _, c := range e.Data.Clauses {
		switch c.Kind {
		case "set":
			if strings.Contains(c.Text, "=") {
				set = ir.JoinNonEmpty(set, c.Text, ", ")
			}
		case "where":
			where = ir.JoinNonEmpty(where, "("+c.Text+")", " AND ")
		}
	}
	if e.Op != catalog.Update || set == "" {
		return nil
	}
	if where != "" {
		where = " WHERE " + where
	}
	s := sqltext.ParseText("UPDATE t SET " + set + where)
	return &s[0]
}

// StatementOf returns the statement that e runs, from SQL text or builder clauses,
// or nil if it has none.
func StatementOf(e *ir.Effect) *sqltext.Statement {
	if s := parsedStatement(e); s != nil {
		return s
	}
	if e.Data.Whole != nil {
		return nil
	}
	s, _ := e.BuilderStatement()
	return s
}

// bookkeepingName finds a name that suggests that e writes a log or metrics table,
// which is meant to record every attempt.
func bookkeepingName(e *ir.Effect) heuristic.Match {
	if e.Auxiliary.IsState {
		return heuristic.Match{}
	}
	return heuristic.AuxiliaryTable.Find(append([]string{e.Table}, e.Hints...)...)
}

// ConditionReason grades a condition that is taken to guard a write. It is safe if
// it tests a column that the write assigns. Otherwise it rests
// on the names of the columns.
func ConditionReason(set, compared []sqltext.Column) verdict.Reason {
	var names []string
	for _, c := range compared {
		if c.Bypass == sqltext.NoBypass && slices.ContainsFunc(set, func(s sqltext.Column) bool { return replacesCompared(s, c, set) }) {
			return verdict.ConditionalWrite.With(c.Name)
		}
		names = append(names, c.Name)
	}
	m := cmp.Or(heuristic.VersionColumn.Find(names...), heuristic.StateColumn.Find(names...))
	return cmp.Or(m.Reason(verdict.GuardName), verdict.PossibleGuard.With("the condition on "+strings.Join(names, ", ")))
}

// replacesCompared reports whether s, one of the assignments all, replaces the column of c. It does
// not count if c compares the column with the value of another.
func replacesCompared(s, c sqltext.Column, all []sqltext.Column) bool {
	if c.Shifted { // the new value may pass too
		return false
	}
	hasOperand := func(x sqltext.Column) bool { return c.Param > 0 && x.Param == c.Param }
	return s.Name == c.Name && s.From != sqltext.FromDelta && (hasOperand(s) || !slices.ContainsFunc(all, hasOperand))
}

// updateRepeat classifies an update, which is not idempotent if it adds to a
// column's old value without a guard.
func updateRepeat(e *ir.Effect, s *sqltext.Statement, a Resolver) (*Repeat, verdict.Reason) {
	// An optimistic lock is no guard, because a redelivery reads the row again.
	compared := slices.DeleteFunc(slices.Clone(s.Compared), func(c sqltext.Column) bool {
		if e.Statement == nil || c.Op != "=" || c.From != sqltext.FromParam {
			return false
		}
		return !heuristic.StateColumn.Matches(c.Name) && a.Sources(e.LineageOf(c))&^ir.FromConst == ir.FromStored
	})
	compared = slices.DeleteFunc(compared, func(c sqltext.Column) bool {
		i := slices.IndexFunc(s.Set, func(set sqltext.Column) bool { return set.Name == c.Name })
		return i >= 0 && keepsKey(c, e.LineageOf(c), e.LineageOf(s.Set[i]))
	})
	set := s.Set
	if e.Statement != nil {
		set, compared = withConstants(e, set, a), withConstants(e, compared, a)
	} else {
		compared = slices.DeleteFunc(compared, func(c sqltext.Column) bool { return isFixedExclusion(e, c, a) })
	}
	compared = sqltext.MayReject(set, compared)
	compared = slices.DeleteFunc(compared, func(c sqltext.Column) bool { return isStuckVersion(e, c) })
	r, why := assignmentRepeat(e, s, a)
	if heuristic.ConditionPreventsRepeat(s.Set, compared) {
		return behindCondition(e, ConditionReason(s.Set, compared), r, why, a)
	}
	if column := changedIncrementInput(e, s, a); column != "" {
		return nil, verdict.PossibleGuard.With("the change of " + column)
	}
	return r, why
}

// assignmentRepeat classifies the update s as if it had no condition.
func assignmentRepeat(e *ir.Effect, s *sqltext.Statement, a Resolver) (*Repeat, verdict.Reason) {
	why := verdict.Idempotent.Reason()
	if s.Partial || len(s.Set) == 0 {
		why = verdict.SQLUnresolved.Reason()
	}
	for _, c := range s.Set {
		switch counter := heuristic.CounterColumn.Find(c.Name); {
		case counter.OK():
			if isComputed(c) && !choosesInput(e, s, c, a) {
				why = counter.Reason(verdict.AuxiliaryName)
			}
		case c.From == sqltext.FromDelta:
			return addition(e, c, a), verdict.Reason{}
		case c.From == sqltext.FromParam, c.AddsParams,
			c.SelectsOperand() && c.Ref != sqltext.FillsNull && c.Param > 0:
			if sum := sumRepeat(e, c, a); sum != nil {
				return sum, verdict.Reason{}
			}
			if mayAddToColumn(e, c, a) {
				why = verdict.ReadModifyWrite.With(c.Name)
			}
		case c.Settles && sumRepeat(e, c, a) != nil: // one of several placeholders
			why = verdict.ReadModifyWrite.With(c.Name)
		case choosesInput(e, s, c, a):
		case isComputed(c), copiesChangedData(s, c):
			if sum := branchRepeat(e, s, c, a); sum != nil {
				return sum, verdict.Reason{}
			}
			why = verdict.ValueUnresolved.With(c.Name)
		}
	}
	return nil, why
}

// copiesChangedData reports whether c, an assignment of s, may get its value from what s itself changes:
// from another assigned column, or from a query of the same table.
func copiesChangedData(s *sqltext.Statement, c sqltext.Column) bool {
	if c.From != sqltext.FromColumnRef {
		return c.From == sqltext.FromExpr && s.Rereads && !c.SelectsOperand()
	}
	assigned := s.ConflictSet
	if s.Verb == sqltext.VerbUpdate {
		assigned = s.Set
	}
	isSource := func(x sqltext.Column) bool { return x.Name != c.Name && x.Name == heuristic.Unqualified(c.Ref) }
	return s.Rereads || slices.ContainsFunc(assigned, isSource)
}

// withConstants returns columns of the statement of e, with a literal for each placeholder that has only one value.
func withConstants(e *ir.Effect, columns []sqltext.Column, a Resolver) []sqltext.Column {
	columns = slices.Clone(columns)
	for i, c := range columns {
		if c.From != sqltext.FromParam || c.AddsParams || a.Sources(e.LineageOf(c)) != ir.FromConst {
			continue
		}
		if values := a.Consts(e.LineageOf(c)); len(values) == 1 {
			columns[i].From, columns[i].Literal = sqltext.FromLiteral, values[0]
		}
	}
	return columns
}

// isFixedExclusion reports whether c, a condition of the builder e, excludes constants from a column that
// e leaves alone, as in Where("status <> ?", "closed"). A redelivery passes it too.
func isFixedExclusion(e *ir.Effect, c sqltext.Column, a Resolver) bool {
	columns, _ := e.Columns()
	parts, _ := a.Parts(e.Data.Whole)
	for _, part := range parts {
		columns = append(columns, part.Name)
	}
	isAssigned := slices.ContainsFunc(columns, func(name string) bool { return name == "" || SameColumn(name, c.Name) })
	isVariable := func(x Comparison) bool { return x.Name == c.Name && a.Sources(x.Value) != ir.FromConst }
	return (c.Op == "<>" || c.Op == "not in") && !isAssigned &&
		!slices.ContainsFunc(FilterOf(e).Comparisons, isVariable)
}

// mayAddToColumn reports whether c is set to a sum with an unknown result of a query that returns c.
// That happens if a row is scanned by position into fields with other names, or the table is joined.
func mayAddToColumn(e *ir.Effect, c sqltext.Column, a Resolver) bool {
	value := e.LineageOf(c)
	return len(a.Sums(value)) > 0 && slices.ContainsFunc(a.Reads(value), func(r valueflow.Read) bool {
		if r.Statement == nil || !slices.ContainsFunc(r.Statement.Tables, func(name string) bool { return e.TableID().MayBe(ir.TableNamed(name)) }) {
			return false
		}
		if !r.SeemsToShareTable(e) {
			return SameColumn(r.Field, c.Name)
		}
		isField := func(column string) bool { return SameColumn(r.Field, column) }
		return slices.Contains(r.Statement.Origins, c.Name) && !slices.ContainsFunc(r.Statement.Origins, isField)
	})
}

// keepsKey reports whether the condition c only selects a row, although stored is written to its
// column: that is the primary key, or required is the same value.
func keepsKey(c sqltext.Column, required, stored *ir.Lineage) bool {
	isSame := c.Param > 0 && required != nil && !required.IsConstant() &&
		reflect.DeepEqual(required.Flatten(), stored.Flatten())
	equalsParam := c.Op == "=" && c.From == sqltext.FromParam
	return selectsByID(c) || equalsParam && isSame && heuristic.IdentifierColumn.Matches(c.Name)
}

// isComputed reports whether the database may compute c from its old value.
func isComputed(c sqltext.Column) bool {
	if c.From == sqltext.FromExpr {
		return !c.SelectsOperand() && !c.Settles
	}
	return c.From == sqltext.FromDelta || c.From == sqltext.FromUnknown
}

// sumRepeat returns a Repeat if the value of c is computed from an old value that the program has read.
func sumRepeat(e *ir.Effect, c sqltext.Column, a Resolver) *Repeat {
	isOldValue := func(r valueflow.Read) bool { return SameColumn(r.Field, c.Name) && r.SeemsToShareTable(e) }
	if c.AddsParams && slices.ContainsFunc(a.Reads(e.LineageOf(c)), isOldValue) {
		return &Repeat{Kind: RepeatAdd, Column: c.Name}
	}
	for _, s := range a.Sums(e.LineageOf(c)) {
		if s.Indirect && heuristic.StateColumn.Matches(c.Name) {
			continue // a sum, such as a score, may select a state, but the state is no total
		}
		if addsToColumn(s, e, c.Name) || addsInDocument(s, e, c, a) {
			return &Repeat{Kind: RepeatAdd, Column: c.Name}
		}
	}
	return nil
}

// documentRepeat classifies a document update. It is not idempotent if an operator or a
// pipeline builds on the old value.
func documentRepeat(e *ir.Effect, a Resolver) (*Repeat, verdict.Reason) {
	ops := givenOperators(e, a)
	var kind RepeatKind
	switch {
	case slices.ContainsFunc(ops, catalog.AddingOperators.Has):
		kind = RepeatAdd
	case slices.Contains(ops, "$push"):
		kind = RepeatAppend
	case slices.Contains(ops, "$addToSet") && a.Sources(e.Data.Whole.Field("$addToSet")).Has(ir.FromNondeterministic):
		kind = RepeatAppend // the member differs in each attempt
	case recomputedField(e) != "":
		isConditional := slices.Contains(ops, "$cond") || slices.Contains(ops, "$switch")
		if isConditional || !slices.ContainsFunc(ops, catalog.AddingExpressions.Has) {
			return nil, verdict.ValueUnresolved.With(recomputedField(e))
		}
		kind = RepeatAdd
	case slices.ContainsFunc(ops, catalog.AddingExpressions.Has): // its paths may be nested or computed
		return nil, verdict.ValueUnresolved.With("the operands of the pipeline")
	default:
		return saveRepeat(e, a)
	}
	if field := cmp.Or(changedFilterField(e), advancedVersion(e, a)); field != "" {
		return nil, verdict.PossibleGuard.With("the condition on " + field)
	}
	if m := heuristic.CounterColumn.Find(ops...); m.OK() && !a.Sources(e.Data.Whole.Field("$inc")).Has(ir.FromMessage) {
		return nil, m.Reason(verdict.AuxiliaryName)
	}
	if slices.Contains(ops, "$inc") {
		return &Repeat{Kind: kind, Sign: Plus}, verdict.Reason{}
	}
	return &Repeat{Kind: kind}, verdict.Reason{}
}

// recomputedField returns a field that the pipeline of e both assigns and reads, or "".
func recomputedField(e *ir.Effect) string {
	for _, name := range e.Data.Assigned {
		if slices.Contains(e.Data.Assigned, "$"+name) {
			return name
		}
	}
	return ""
}

// saveRepeat returns a Repeat if a saved entity has a field computed from its old
// value.
func saveRepeat(e *ir.Effect, a Resolver) (*Repeat, verdict.Reason) {
	why := verdict.Idempotent.Reason()
	if e.Data.Whole == nil && StatementOf(e) == nil {
		why = verdict.SQLUnresolved.Reason()
	}
	for _, s := range storedDeltas(e, a) {
		m := heuristic.CounterColumn.Find(s.Field)
		if m.OK() {
			why = m.Reason(verdict.AuxiliaryName)
			continue
		}
		if column := advancedVersion(e, a); column != "" {
			return nil, verdict.PossibleGuard.With("the condition on " + column)
		}
		if onlyReadsBack(e, a) {
			return nil, verdict.ValueUnresolved.With(s.Field)
		}
		return &Repeat{Kind: RepeatAdd, Column: s.Field}, verdict.Reason{}
	}
	return nil, why
}

// onlyReadsBack reports whether all that the document of e has from its collection is the result of e
// itself, as in FindOneAndUpdate(filter, {$set: job}).Decode(job). A sum of that comes after the write.
func onlyReadsBack(e *ir.Effect, a Resolver) bool {
	isOwn := func(r valueflow.Read) bool { return r.Update != nil && r.Update == e.Data.Whole }
	isEarlier := func(r valueflow.Read) bool {
		return !isOwn(r) && (r.TableID().IsUnknown() || r.TableID().IsLikely(e.KnownTable()))
	}
	reads := a.Reads(e.Data.Whole)
	return slices.ContainsFunc(reads, isOwn) && !slices.ContainsFunc(reads, isEarlier)
}

// advancedVersion returns a version that the entity or document write e compares with the message
// and changes, so that a redelivery may match nothing. It returns "" if there is none.
func advancedVersion(e *ir.Effect, a Resolver) string {
	for _, c := range FilterOf(e).Comparisons {
		excludesNewer := c.Op == "<" || c.Op == "="
		if !excludesNewer || !heuristic.VersionColumn.Matches(c.Name) || !a.Sources(c.Value).IsOnlyMessage() {
			continue
		}
		parts, _ := a.Parts(e.Data.Whole)
		isVersion := func(part valueflow.Assignment) bool { return SameColumn(part.Name, c.Name) }
		if slices.Contains(e.Data.Operators, c.Name) || slices.ContainsFunc(parts, isVersion) {
			return c.Name
		}
	}
	return ""
}

// indexesWithoutID reports whether e sends a document to a search index, and leaves it to the
// server to generate the ID.
func indexesWithoutID(e *ir.Effect, a Resolver) bool {
	if e.Op != catalog.Index || !e.Data.InRequest {
		return false
	}
	request := e.Data.Whole
	fields := request.FieldNames()
	if !slices.Contains(fields, catalog.IndexRequestBody) || slices.Contains(fields, catalog.IndexRequestID) {
		return false
	}
	// Another function may set the ID.
	return a.Sources(request.Field(catalog.IndexRequestID))&^ir.FromConst == 0
}
