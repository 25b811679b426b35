package store

import (
	"cmp"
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

// FieldResolver is a Resolver that also traces generated values.
type FieldResolver interface {
	Resolver
	Fresh(o *ir.Lineage) []string
	HasSum(o *ir.Lineage) bool
}

// Overwrite describes how a write changes a row that may already exist.
type Overwrite struct {
	Sets []valueflow.Assignment
	// Unread names a column that Sets lacks although its value may be replaced, or is "".
	Unread string
	// Compared and Set are the columns in the statement's condition and assignments.
	// Keys are the names in a non-SQL condition.
	Compared, Set []sqltext.Column
	Keys          []string
	// Loaded reports whether an entity is read, modified and written back.
	Loaded bool
	// Upsert reports whether a missing row is inserted.
	Upsert bool
	// OrdersBySubquery reports whether the condition has a subquery on another table
	// and an ordering comparison.
	OrdersBySubquery bool
	// lineage returns the operand that a column is compared with.
	lineage func(c sqltext.Column) *ir.Lineage
	// effect is the write, and resolver traces its operands.
	effect   *ir.Effect
	resolver FieldResolver
	// placeholders maps each attribute of an update expression, in lower case, to its value, such as ":v".
	placeholders map[string]string
}

// ComparedWith returns the operand that column c is compared with.
func (o *Overwrite) ComparedWith(c sqltext.Column) *ir.Lineage { return o.lineage(c) }

// InsertsUnlessMatched reports whether o adds a document if its whole filter, and not only its key, matches none.
func (o *Overwrite) InsertsUnlessMatched() bool {
	return o.effect.Data.Upserts && o.effect.Op != catalog.Upsert // a command of Redis selects by the key alone
}

// CreatesRow reports whether the write e is meant to store a row that does not exist yet.
func CreatesRow(e *ir.Effect, a FieldResolver) bool {
	switch s := e.Statement; {
	case s != nil:
		return s.Verb == sqltext.VerbInsert || s.Verb == sqltext.VerbMerge && s.Conflict != sqltext.ConflictNone
	case e.Data.Upserts, e.Data.OnConflict, e.Op == catalog.Insert, e.Op == catalog.Upsert, e.Op == catalog.Conditional:
		return true
	case e.Data.InRequest: // DynamoDB also creates the item of an update
		return e.Op != catalog.Delete
	case !SavesByKey(e):
		return false
	}
	_, whole := a.Parts(e.Data.Whole)
	return !whole.Has(ir.FromStored) // an entity that was loaded exists
}

// SavesByKey reports whether e stores an entity under its own key, and does not replace what a filter finds.
func SavesByKey(e *ir.Effect) bool {
	return e.Op == catalog.Save && !slices.ContainsFunc(e.Data.Clauses, func(c ir.Clause) bool { return c.Kind == "where" })
}

// MayLackField reports whether o writes a document of MongoDB, and does not store a field under
// the exact name that its filter has. The filter then tests a missing field.
func (o *Overwrite) MayLackField(name string) bool {
	e := o.effect
	if e.Op == catalog.Save && e.Entity != nil && len(e.Entity.BSONNames) > 0 {
		outermost, _, _ := strings.Cut(name, ".")
		return !slices.Contains(e.Entity.BSONNames, outermost)
	}
	// An update keeps the other fields, so only a second spelling raises a doubt.
	isAlike := func(set string) bool { return heuristic.Normalize(set) == heuristic.Normalize(name) }
	return slices.ContainsFunc(e.Data.Assigned, isAlike) && !slices.Contains(e.Data.Assigned, name)
}

// StateOverwrite is like AnyOverwrite but ignores auxiliary data. If the result
// is nil, the reason says whether e overwrites nothing or was not understood.
func StateOverwrite(e *ir.Effect, a FieldResolver) (*Overwrite, verdict.Reason) {
	auxiliary := auxiliaryData(e)
	if !auxiliary.IsValid() || !e.IsAuxiliary() && heuristic.DeliveryTable.Matches(e.Table) {
		switch o := AnyOverwrite(e, a); {
		case o == nil:
		case !auxiliary.IsValid():
			return o, verdict.Reason{}
		case o.copiesState(), heuristic.JobTable.Matches(e.Table) && o.onlyCopiesData():
			return o, verdict.Reason{} // the table is only named like auxiliary data
		}
	}
	if cannotOverwrite(e, a) {
		return nil, doubtInferred(e, verdict.NoOverwrite.Reason())
	}
	if s := e.Statement; s != nil && (s.Partial || s.Verb == sqltext.VerbUnknown) {
		return nil, verdict.SQLUnresolved.Reason()
	}
	return nil, cmp.Or(opaqueWrite(e), auxiliary, verdict.ColumnsUnresolved.With(e.Table))
}

// copiesState reports whether o updates a state with one that the message reports,
// as a delivery receipt does. A handler records its own progress with constants.
func (o *Overwrite) copiesState() bool {
	return (!o.Upsert || o.Loaded) && slices.ContainsFunc(o.Sets, func(x valueflow.Assignment) bool {
		return x.From.IsOnlyMessage() && heuristic.StateColumn.Matches(x.Name)
	})
}

// isKey reports whether the condition c only selects the row: it requires the value that
// o stores in the column, or the one that was just loaded from it.
func (o *Overwrite) isKey(c sqltext.Column) bool {
	if c.Op != "=" || c.From != sqltext.FromParam {
		return false
	}
	storesEntity := len(o.Set) == 0 // and with it the key, which a caller may pass separately too
	isVariableID := heuristic.IdentifierColumn.Matches(c.Name) && o.resolver.Sources(o.ComparedWith(c)) != ir.FromConst
	if storesEntity && isVariableID || keepsKey(c, o.ComparedWith(c), o.ValueOf(c.Name)) {
		return true
	}
	isLoaded := o.resolver.Sources(o.ComparedWith(c))&^ir.FromConst == ir.FromStored
	isSame := func(x sqltext.Column) bool { return x.Name == c.Name && x.Param == c.Param && x.Offset == c.Offset }
	return isLoaded || c.Param > 0 && slices.ContainsFunc(o.Set, isSame)
}

// onlyCopiesData reports whether o copies values from the message and sets no state,
// unlike an update of a job queue.
func (o *Overwrite) onlyCopiesData() bool {
	return slices.ContainsFunc(o.Sets, func(x valueflow.Assignment) bool { return x.From.Has(ir.FromMessage) }) &&
		!slices.ContainsFunc(o.Sets, func(x valueflow.Assignment) bool { return heuristic.StateColumn.Matches(x.Name) })
}

// cannotOverwrite reports whether e is known to only insert, delete or increment.
func cannotOverwrite(e *ir.Effect, a Resolver) bool {
	s := StatementOf(e)
	if e.Kind != catalog.Write || e.Op == catalog.Delete {
		return true
	}
	if s == nil {
		updates := e.Data.Overwrites || updatesOnConflict(e) || hasConflictCondition(e)
		return !updates && (e.Op == catalog.Insert || e.Data.OnConflict)
	}
	assigns := func(c sqltext.Column) bool { return mayReplace(e, c, a) }
	switch {
	case s.Partial:
	case s.Verb == sqltext.VerbInsert:
		return s.Conflict != sqltext.ConflictReplace && !slices.ContainsFunc(s.ConflictSet, assigns)
	case s.Verb == sqltext.VerbUpdate:
		return len(s.Set) > 0 && !slices.ContainsFunc(s.Set, assigns)
	}
	return false
}

// mayReplace reports whether the assignment c of e may store something other than a sum, an extreme or the time.
func mayReplace(e *ir.Effect, c sqltext.Column, a Resolver) bool {
	var sums []*ir.Delta
	if e.Statement != nil && c.From == sqltext.FromParam {
		sums = a.Sums(e.LineageOf(c))
	}
	// The stored value may be just one of the inputs of another column's sum, as when both are in one entity.
	isOfOther := func(d *ir.Delta) bool { return !addsToColumn(d, e, c.Name) }
	isSum := slices.ContainsFunc(sums, func(d *ir.Delta) bool {
		return !isOfOther(d) && (!d.Indirect || !slices.ContainsFunc(sums, isOfOther))
	})
	return !isSum && !c.Commutes() && c.From != sqltext.FromDelta && c.From != sqltext.FromNow
}

// Commutes reports whether the runs of s may take place in any order: it deletes, lets the stored
// row decide whether the new value is kept, or stores a constant. s may be nil.
func Commutes(s *sqltext.Statement) bool {
	if s == nil || s.Partial {
		return false
	}
	dependsOnOrder := func(c sqltext.Column) bool {
		switch {
		case c.From == sqltext.FromLiteral: // other statements set a state too, but a flag may have no other writer
			isFlag := sqltext.MayEqual(c.Literal, "true") || sqltext.MayEqual(c.Literal, "false")
			return !isFlag && heuristic.StateColumn.Matches(c.Name)
		case c.From == sqltext.FromNull, c.From == sqltext.FromNow: // the clock is that of the last run in any order
			return false
		case slices.Contains(s.ConflictColumns, c.Name): // ON CONFLICT (id) DO UPDATE SET id = EXCLUDED.id
			return false
		}
		return !c.LetsRowDecide() || c.Settles
	}
	keepsExtreme := func(test sqltext.Column) bool { // SET score = $2 WHERE score < $2
		isSupplied := test.From == sqltext.FromParam || test.From == sqltext.FromExcluded
		isBounded := func(c sqltext.Column) bool { return c.Name == test.Name && c.From == test.From }
		return isSupplied && slices.Contains([]string{"<", "<=", ">", ">="}, test.Op) && slices.ContainsFunc(s.Updates(), isBounded)
	}
	if s.Verb == sqltext.VerbDelete || slices.ContainsFunc(s.Compared, keepsExtreme) {
		return true
	}
	return len(s.Updates()) > 0 && !slices.ContainsFunc(s.Updates(), dependsOnOrder)
}

// AuxiliaryReason returns the reason for the auxiliary label of e, if it has one.
func AuxiliaryReason(e *ir.Effect) verdict.Reason {
	switch e.Auxiliary.Kind {
	case ir.LabelAnnotated:
		return verdict.DeclaredCache.With(e.Auxiliary.Reason)
	case ir.LabelTransient:
		return verdict.AuxiliaryName.With(e.Auxiliary.Reason)
	case ir.LabelSearchIndex:
		return verdict.SearchIndex.Reason()
	}
	return e.Auxiliary.Match.Reason(verdict.AuxiliaryName)
}

// AnyOverwrite returns the columns that e sets in an existing row. It returns nil
// if e only inserts, increments or deletes, or if the columns are unknown.
func AnyOverwrite(e *ir.Effect, a FieldResolver) *Overwrite {
	if e.Kind != catalog.Write || (e.ByName || e.Annotated) && !summary.HasOperands(e) {
		return nil
	}
	out := overwriteOf(e, a)
	if out != nil && out.Loaded { // got or created: what is made is new
		out.Sets = slices.DeleteFunc(out.Sets, func(x valueflow.Assignment) bool { return x.At != nil && x.At.Initializes })
	}
	if out == nil || len(out.Sets) == 0 {
		return nil
	}
	out.effect, out.resolver = e, a
	return out
}

// auxiliaryData returns a reason if e writes a cache, log, heartbeat or delivery
// record. A SQL table that replicates another service's rows is state even if it is
// named like a cache.
func auxiliaryData(e *ir.Effect) verdict.Reason {
	if e.Auxiliary.IsState || e.Op == catalog.Index {
		return verdict.Reason{}
	}
	if e.Auxiliary.Kind == ir.LabelAnnotated {
		return AuxiliaryReason(e)
	}
	s := e.Statement
	if s == nil {
		s, _ = e.BuilderStatement()
	}
	if s == nil || s.Verb == sqltext.VerbUnknown {
		return cmp.Or(AuxiliaryReason(e), heuristic.DeliveryTable.Find(e.Table).Reason(verdict.AuxiliaryName))
	}
	table := strings.TrimSuffix(strings.TrimSuffix(strings.Join(heuristic.Words(e.Table), "_"), "s"), "cache")
	m := cmp.Or(heuristic.AuxiliaryTable.Find(table), heuristic.DeliveryTable.Find(e.Table))
	if s.Verb == sqltext.VerbUpdate {
		m = cmp.Or(m, heuristic.HeartbeatUpdate(s.Set))
	}
	return m.Reason(verdict.AuxiliaryName)
}

func overwriteOf(e *ir.Effect, a FieldResolver) *Overwrite {
	s, lineage := e.Statement, e.LineageOf
	if s == nil && (e.Data.Whole == nil || e.Data.FromArgs) {
		s, lineage = e.BuilderStatement()
	}
	if s != nil && s.Verb != sqltext.VerbUnknown {
		return statementOverwrite(e, s, lineage, a)
	}
	switch {
	case e.Statement != nil:
		return nil
	case e.Op == catalog.Index:
		return indexOverwrite(e, a)
	case e.Op == catalog.Update && len(e.Data.Operators) > 0:
		return documentOverwrite(e, a)
	case updatesOnConflict(e):
		return builderUpsert(e, a)
	case hasConflictCondition(e):
		return entityOverwrite(e, a)
	case e.Op == catalog.Upsert && e.Data.OnConflict && !e.Data.Overwrites:
		return nil // a row that is there stays as it is
	case e.Op == catalog.Save, e.Op == catalog.Update, e.Op == catalog.Upsert && !e.Data.FromArgs, (e.Op == catalog.Insert || e.Op == catalog.Conditional) && e.Data.Overwrites:
		return entityOverwrite(e, a)
	}
	return nil
}

// updatesOnConflict reports whether a query builder has a clause such as On("CONFLICT (id) DO UPDATE").
func updatesOnConflict(e *ir.Effect) bool {
	return slices.ContainsFunc(e.Data.Clauses, func(c ir.Clause) bool {
		return c.Kind == "conflict" && strings.HasSuffix(strings.ToUpper(strings.TrimSpace(c.Text)), "UPDATE")
	})
}

// builderUpsert returns the overwrite of such an insert, whose other clauses describe the update.
// Without assignments, it stores the whole entity.
func builderUpsert(e *ir.Effect, a FieldResolver) *Overwrite {
	update := *e
	update.Op = catalog.Update
	s, lineage := update.BuilderStatement()
	out := entityOverwrite(&update, a)
	if s != nil && slices.ContainsFunc(e.Data.Clauses, func(c ir.Clause) bool { return c.Kind == "set" }) {
		out = statementOverwrite(e, s, func(c sqltext.Column) *ir.Lineage {
			if c.From == sqltext.FromExcluded {
				return fieldFor(e, c.Ref)
			}
			return lineage(c)
		}, a)
	}
	if out != nil {
		out.Upsert = true
	}
	return out
}

// statementOverwrite returns the overwrite performed by SQL statement s, or nil.
func statementOverwrite(e *ir.Effect, s *sqltext.Statement, lineage func(sqltext.Column) *ir.Lineage, a FieldResolver) *Overwrite {
	out := &Overwrite{Compared: s.Compared, Set: s.Set, Keys: ConditionKeys(e), OrdersBySubquery: s.OrdersBySubquery, lineage: lineage, effect: e}
	switch {
	case s.Verb == sqltext.VerbUpdate:
	case s.Conflict == sqltext.ConflictUpdate: // an insert or MERGE
		out.Set, out.Compared, out.Upsert = upsertColumns(s), s.ConflictCompared, true
	case s.Verb == sqltext.VerbInsert && s.Conflict == sqltext.ConflictReplace:
		out.Compared, out.Upsert = nil, true
	default:
		return nil
	}
	for _, c := range out.Set {
		set := columnAssignment(c, lineage, a)
		if set == nil {
			out.noteUnread(e, c, a)
			continue
		}
		if parts := assignedFields(c, lineage, a); len(parts) > 0 {
			out.Sets, out.Loaded = append(out.Sets, parts...), out.Loaded || set.From.Has(ir.FromStored)
			continue
		}
		out.Sets = append(out.Sets, *set)
	}
	return cmp.Or(out.withChoicesAsCondition(s, a), out)
}

// noteUnread records that Sets lacks the assignment c of e.
func (o *Overwrite) noteUnread(e *ir.Effect, c sqltext.Column, a Resolver) {
	if o.Unread == "" && mayReplace(e, c, a) {
		o.Unread = c.Name
	}
}

// upsertColumns returns the columns that an upsert sets on conflict, with
// EXCLUDED.x replaced by the inserted value of x.
func upsertColumns(s *sqltext.Statement) []sqltext.Column {
	out := slices.Clone(s.ConflictSet)
	for i, c := range out {
		if c.From != sqltext.FromExcluded {
			continue
		}
		for _, x := range s.Set {
			if x.Name == c.Ref {
				x.Name = c.Name
				out[i] = x
			}
		}
	}
	return out
}

// assignedFields returns the fields assigned in a loaded entity or message that are
// written to column c, individually or as a document.
func assignedFields(c sqltext.Column, lineage func(sqltext.Column) *ir.Lineage, a FieldResolver) []valueflow.Assignment {
	if c.From != sqltext.FromParam {
		return nil
	}
	parts, whole := a.Parts(lineage(c))
	if whole&(ir.FromStored|ir.FromMessage) == 0 {
		return nil
	}
	var out []valueflow.Assignment
	for _, x := range parts {
		if !heuristic.DocumentColumn.Matches(c.Name) {
			if !heuristic.FieldMatchesColumn(x.Name, c.Name) {
				continue
			}
			x.Name = c.Name
		}
		out = append(out, x)
	}
	return out
}

// columnAssignment describes the value assigned to c. It returns nil if the value
// is unknown or depends on the column's old value.
func columnAssignment(c sqltext.Column, lineage func(sqltext.Column) *ir.Lineage, a FieldResolver) *valueflow.Assignment {
	set := &valueflow.Assignment{Name: c.Name}
	switch c.From {
	case sqltext.FromDelta, sqltext.FromColumnRef, sqltext.FromUnknown:
		return nil
	case sqltext.FromLiteral:
		set.From, set.Consts = ir.FromConst, []string{c.Literal}
	case sqltext.FromNull:
		set.From, set.Consts = ir.FromConst, []string{"null"}
	case sqltext.FromNow:
		set.From = ir.FromNondeterministic
	case sqltext.FromExpr:
		if c.Param == 0 || c.LetsRowDecide() || c.Ref == sqltext.Appends {
			return nil // the order makes no difference, the row decides, or the old value is kept
		}
		fallthrough
	default:
		o := lineage(c)
		if a.HasSum(o) {
			return nil
		}
		switch set.From = a.Sources(o); {
		case set.From == ir.FromConst:
			set.Consts = a.Consts(o)
		case set.From.Has(ir.FromNondeterministic):
			set.Fresh = a.Fresh(o)
		case set.From.Has(ir.FromMessage|ir.FromStored) && readsOnly(c.Name, o, a):
			set.From &^= ir.FromStored // the old value is a default for what the message omits
			set.MayKeep = true
		default:
			set.Unchanged = IsUnchanged(c.Name, o, a)
		}
	}
	return set
}

// IsUnchanged reports whether the only source of o is the stored value of column.
func IsUnchanged(column string, o *ir.Lineage, a FieldResolver) bool {
	from := a.Sources(o)
	if from&^ir.FromConst != ir.FromStored || !readsOnly(column, o, a) || a.IsSum(o) {
		return false
	}
	return from == ir.FromStored || len(a.Consts(o)) == 0 // a known constant may replace the value
}

// readsOnly reports whether column is the only stored data that o depends on.
func readsOnly(column string, o *ir.Lineage, a FieldResolver) bool {
	reads := a.Reads(o)
	return len(reads) > 0 && !slices.ContainsFunc(reads, func(r valueflow.Read) bool { return !SameColumn(r.Field, column) })
}

// AssignedColumns returns the columns that e sets in a new or existing row.
func AssignedColumns(e *ir.Effect, a FieldResolver) []valueflow.Assignment {
	if s := e.Statement; s != nil && s.Verb == sqltext.VerbInsert {
		var out []valueflow.Assignment
		for _, c := range s.Set {
			if x := columnAssignment(c, e.LineageOf, a); x != nil {
				out = append(out, *x)
			}
		}
		return out
	}
	if e.Statement == nil && (e.Op == catalog.Insert || e.Op == catalog.Upsert) && e.Data.Whole != nil {
		parts, _ := a.Parts(e.Data.Whole)
		return parts
	}
	if o, _ := StateOverwrite(e, a); o != nil {
		return o.Sets
	}
	return nil
}

// Conditions returns the columns in the condition of e and a function that resolves
// their operands.
func Conditions(e *ir.Effect) ([]sqltext.Column, func(sqltext.Column) *ir.Lineage) {
	s, lineage := filterStatement(e)
	if s == nil {
		return nil, nil
	}
	return s.Compared, lineage
}

// filterStatement returns a statement with the conditions of e, or nil.
func filterStatement(e *ir.Effect) (*sqltext.Statement, func(sqltext.Column) *ir.Lineage) {
	if e.Statement != nil {
		return e.Statement, e.LineageOf
	}
	update := *e // whose conditions are written like a query's
	update.Op = catalog.Update
	return update.BuilderStatement()
}

// SameColumn reports whether both names are non-empty and field appears to be
// stored in column.
func SameColumn(field, column string) bool {
	return column != "" && field != "" && heuristic.FieldMatchesColumn(field, column)
}

// OnlyIncrements reports whether e is an update that only adds to columns.
func OnlyIncrements(e *ir.Effect) bool {
	s := e.Statement
	if s == nil {
		s, _ = e.BuilderStatement()
	}
	return s != nil && s.Verb == sqltext.VerbUpdate && len(s.Set) > 0 && !slices.ContainsFunc(s.Set, func(c sqltext.Column) bool { return c.From != sqltext.FromDelta })
}

// indexOverwrite describes a write to a search index, which replaces the document
// with the same ID unless the request carries a version.
func indexOverwrite(e *ir.Effect, a FieldResolver) *Overwrite {
	doc, keys := e.Data.Whole, ConditionKeys(e)
	if e.Data.InRequest {
		for _, name := range catalog.IndexRequestVersions {
			if a.Sources(doc.Field(name))&^ir.FromConst != 0 {
				keys = append(keys, "version")
			}
		}
		doc = doc.Field(catalog.IndexRequestBody)
	}
	return &Overwrite{Sets: []valueflow.Assignment{{From: a.Sources(doc)}}, Keys: keys, lineage: e.LineageOf}
}
