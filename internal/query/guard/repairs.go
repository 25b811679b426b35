package guard

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file describes the records and keys of a handler, for the fixes that make it apply a message once.

// databaseSteps returns the statements that f and its callees run on a database.
func (cd *code) databaseSteps(f *ir.Func) (steps []step) {
	inDatabase := cd.indexed(stepKind{class: databaseSteps}, func(x Access) bool { return x.Effect != nil && !x.External })
	for _, at := range f.CallSites() {
		steps = append(steps, cd.stepsBelow([]ir.Call{at}, inDatabase)...)
	}
	return steps
}

// A FieldUse lists the fields of a message, by name, that reach the business data.
type FieldUse struct {
	// Selecting holds those by which a statement finds rows, and Stored all that a write is given.
	Selecting, Stored []string
	// StoresOthers reports whether a write is given the whole message, or a part without a known name.
	StoresOthers bool
}

// FieldUseIn returns what the calls of f between two lines, and their callees, do with the fields of the message.
func (fd *claimFinder) FieldUseIn(f *ir.Func, from, to int) (use FieldUse) {
	steps := slices.DeleteFunc(fd.databaseSteps(f), func(s step) bool { return s[0].Node.Pos.Line < from || s[0].Node.Pos.Line > to })
	records := slices.DeleteFunc(slices.Clone(steps), func(s step) bool { return !fd.isInboxRow(s.effect()) })
	for _, s := range steps {
		// A row of nothing but keys may be a record under another name. Its insert still counts.
		insertsKeys := func(other step) bool { return s.hasTableOf(other) && InsertsOnlyKeys(other.effect()) }
		if slices.ContainsFunc(records, s.hasTableOf) || s.effect().Kind == catalog.Read && slices.ContainsFunc(steps, insertsKeys) {
			continue
		}
		e := s.effect()
		for _, c := range store.FilterOf(e).Comparisons {
			use.Selecting = append(use.Selecting, fd.messageFieldsOf(operand{s, c.Value})...)
		}
		for _, c := range s.assignments() {
			if e.Statement.Conflict == sqltext.ConflictUpdate && slices.Contains(e.Statement.ConflictColumns, c.Name) {
				use.Selecting = append(use.Selecting, fd.messageFieldsOf(c.operand)...)
			}
		}
		for _, value := range e.Data.All() {
			names := fd.messageFieldsOf(operand{s, value})
			if e.Kind == catalog.Read {
				use.Selecting = append(use.Selecting, names...)
				continue
			}
			use.Stored = append(use.Stored, names...)
			use.StoresOthers = use.StoresOthers || names == nil && fd.sourcesOf(operand{s, value}).IsOnlyMessage()
		}
	}
	return use
}

// mustRead reports whether the query s is known to read the table of write, if only in a join.
func (s step) mustRead(write step) bool {
	return s.hasTableOf(write) || slices.ContainsFunc(s.effect().OtherTables(), write.effect().TableID().MustBe)
}

// hasTableOf reports whether the two steps are known to have one table.
func (s step) hasTableOf(other step) bool {
	return s.effect().TableID().MustBe(other.effect().TableID())
}

// messageFieldsOf is like fieldsOf, but returns the names in all functions, and none unless x depends on the message.
func (cd *code) messageFieldsOf(x operand) (names []string) {
	if x.value == nil || !cd.sourcesOf(x).Has(ir.FromMessage) {
		return nil
	}
	add := func(path string) {
		names = append(names, strings.FieldsFunc(path, func(r rune) bool { return r == '.' })...)
	}
	for level := range x.path {
		for _, local := range []*ir.Lineage{cd.inputsOf(x, level), cd.localsOf(x, level)} {
			add(local.MessageField())
			for _, r := range local.Refs {
				add(r.Field)
			}
		}
	}
	return names
}

// A Mark is the write that changes the answer of a duplicate check.
type Mark struct {
	// Lookup and Write lead to the two statements, whose effects are Read and Written.
	Lookup, Write []ir.Call
	Read, Written *ir.Effect
	// Key lists the columns by which the write finds the row of the lookup, or by which the lookup
	// finds the inserted row.
	Key []string
	// Inserts reports whether the write can only add a row, and Skips whether it then never runs
	// once the lookup has found one.
	Inserts, Skips bool
	// StoresData reports whether an insert stores a variable besides its key and the time.
	StoresData bool
	// NeedsRow reports whether an update never runs after the lookup has found no row.
	NeedsRow bool
	// Constants holds the columns that an update sets to a constant.
	Constants map[string]string
}

// MarksIn returns the marks among the statements of f and its callees. A lookup has one if a single
// statement writes to its table, and to the same row.
func (cd *code) MarksIn(f *ir.Func) (marks []*Mark) {
	steps := cd.databaseSteps(f)
	for _, lookup := range steps {
		writes := slices.DeleteFunc(slices.Clone(steps), func(s step) bool {
			return s.effect().Kind == catalog.Read || !s.effect().TableID().MayBe(lookup.effect().TableID())
		})
		if lookup.effect().Kind != catalog.Read || len(writes) != 1 || !writes[0].hasTableOf(lookup) || !lookup.alwaysPrecedes(writes[0]) {
			continue
		}
		mayMarkFirst := func(s step) bool { return writes[0].mayFollow(s) && cd.mayWriteElsewhere(s) }
		if m := cd.newMark(lookup, writes[0]); m.Key != nil && !slices.ContainsFunc(steps, mayMarkFirst) {
			marks = append(marks, m)
		}
	}
	return marks
}

// alwaysPrecedes reports whether only an error lets a delivery get to next without having run s.
func (s step) alwaysPrecedes(next step) bool {
	isOptional := func(at ir.Call) bool {
		return slices.ContainsFunc(cfg.GraphOf(at.Func).Decisions(at.Node), func(d cfg.Decision) bool { return !d.If.TestsError() })
	}
	i := ir.Fork(s, next)
	return i >= 0 && cfg.GraphOf(s[i].Func).AlwaysPrecedes(s[i].Node, next[i].Node) && !slices.ContainsFunc(s[i+1:], isOptional)
}

// MayUseTable reports whether a statement of f or its callees may use a table, if only in a subquery.
func (cd *code) MayUseTable(f *ir.Func, table ir.TableID) bool {
	return slices.ContainsFunc(cd.databaseSteps(f), func(s step) bool { return s.effect().MayUse(table) })
}

// mayWriteElsewhere reports whether s may change more than its table, through a trigger, a routine or a WITH query.
func (cd *code) mayWriteElsewhere(s step) bool {
	e := s.effect()
	if len(EffectsOf(s.node())) > 1 || e.Statement != nil && (e.Statement.Routine || e.Statement.Verb == sqltext.VerbUnknown) {
		return true
	}
	table := cd.prog.Store.TableOf(e)
	return e.Kind != catalog.Read && table != nil && slices.ContainsFunc(table.Triggers, func(t sqltext.Trigger) bool { return t.Writes })
}

func (cd *code) newMark(lookup, write step) *Mark {
	m := &Mark{Lookup: lookup, Write: write, Read: lookup.effect(), Written: write.effect(), Constants: map[string]string{}}
	if m.Inserts = isPlainInsert(m.Written) || IsClaimingInsert(m.Written); m.Inserts {
		m.Key = cd.sharedKey(lookup, write.insertedRow())
		m.StoresData = slices.ContainsFunc(write.insertedRow(), func(c rowColumn) bool {
			isKey := slices.ContainsFunc(m.Key, func(name string) bool { return sameField(name, c.Name) })
			return !isKey && c.value != nil && cd.sourcesOf(c.operand)&^(ir.FromConst|ir.FromNondeterministic) != 0
		})
		m.Skips = cd.prog.Outcomes.After(lookup, outcome.OneRow).Runs(write) == outcome.Never
	} else {
		m.Key = cd.sharedKey(write, lookup.row())
		if filter := store.FilterOf(m.Written); m.Written.Statement == nil && len(filter.Comparisons)+filter.Unread == 0 {
			m.Key = []string{"id"} // an ORM takes it from the entity, which the caller must show to be that of the lookup
		}
		m.NeedsRow = cd.prog.Outcomes.After(lookup, outcome.NoRow).Runs(write) == outcome.Never
		for _, set := range setsOf(m.Written, cd.FromFrames(write)) {
			if set.From == ir.FromConst && len(set.Consts) == 1 {
				m.Constants[set.Name] = set.Consts[0]
			}
		}
	}
	return m
}

// insertedRow is like row, but also has the fields of an entity.
func (s step) insertedRow() []rowColumn {
	row, entity := s.assignments(), s.effect().Data.Whole
	for _, name := range entity.FieldNames() {
		row = append(row, rowColumn{sqltext.Column{Name: name}, operand{s, entity.Field(name)}})
	}
	return row
}

// sharedKey returns the columns of the condition of s. It returns nil unless each must equal its
// value in row, or the value that was loaded from the same column.
func (cd *code) sharedKey(s step, row []rowColumn) []string {
	if store.FilterOf(s.effect()).Unread > 0 {
		return nil
	}
	return cd.comparedKey(s, row)
}

// comparedKey is like sharedKey, but disregards the clauses that were not understood.
func (cd *code) comparedKey(s step, row []rowColumn) (key []string) {
	e, filter := s.effect(), store.FilterOf(s.effect())
	if statement := store.StatementOf(e); statement != nil && (statement.Partial || len(statement.Tables) > 1) {
		return nil
	}
	if len(s.row()) != len(filter.Comparisons) {
		return nil
	}
	for _, c := range s.row() {
		isSame := func(other rowColumn) bool {
			return heuristic.Normalize(c.Name) == heuristic.Normalize(other.Name) && cd.areEqual(c, other)
		}
		readsColumn := func(r valueflow.Read) bool {
			return sameField(r.Field, c.Name) && r.TableID().MustBe(e.TableID())
		}
		reads := cd.tracer.ReadsAt(c.path, c.value)
		isLoaded := len(reads) == 1 && readsColumn(reads[0])
		if !isLoaded && !slices.ContainsFunc(row, isSame) {
			return nil
		}
		key = append(key, c.Name)
	}
	return key
}

// areEqual reports whether x and y are the same constant, or have the same inputs.
func (cd *code) areEqual(x, y rowColumn) bool {
	if consts := cd.constsOf(x); len(consts) == 1 {
		return slices.Equal(consts, cd.constsOf(y))
	}
	return x.value != nil && y.value != nil && cd.haveSameInputs(x.operand, y.operand)
}

// InboxInserts returns the statements of the program that only record a message.
func (fd *claimFinder) InboxInserts() (inserts []ir.Call) {
	for f, n := range fd.prog.IR.Calls() {
		if len(n.Effects) != 1 {
			continue
		}
		e, insert := &n.Effects[0], ir.Call{Func: f, Node: n}
		isInsert := e.Kind == catalog.Write && (isPlainInsert(e) || IsClaimingInsert(e))
		if isInsert && (fd.isInboxRow(e) || InsertsOnlyKeys(e) && fd.marksForMiddleware(insert)) {
			inserts = append(inserts, insert)
		}
	}
	return inserts
}

// marksForMiddleware reports whether the function of an insert, or a direct caller, looks for that row
// before it calls the next handler. The table is then an inbox, whatever its name.
func (cd *code) marksForMiddleware(insert ir.Call) bool {
	callers := slices.Concat([]ir.Call{insert}, cd.tracer.Callers(insert.Func), cd.tracer.NonHandlerCallers(insert.Func))
	return slices.ContainsFunc(callers, func(c ir.Call) bool {
		callsNext := func(n *ir.Node) bool { return n.Dynamic != nil && paths.IsHandlerCallback(cd.prog, c.Func, n) }
		isOfInsert := func(m *Mark) bool { return m.Skips && step(m.Write).node() == insert.Node }
		return c.Func.Any(callsNext) && slices.ContainsFunc(cd.MarksIn(c.Func), isOfInsert)
	})
}
