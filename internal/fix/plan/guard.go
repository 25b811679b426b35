package plan

import (
	"cmp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file plans the guard that keeps a late message from overwriting a row.

func (p *planner) guardWrite() {
	write := p.ops.Cited().Of(facts.TableWrite | facts.KeyWrite).Last()
	if write == nil {
		return
	}
	version, _ := write.Version()
	if write.IsIndex() || write.Kind == facts.KeyWrite {
		p.stepAt(write.At.Pos, "If "+write.At.Callee+" stores a copy, take only the entity's ID from the message, load its current state from its owner, and store that, or delete the copy. "+
			"Handle the messages of one entity one at a time.", quote(write.Statement))
		p.step("If no owner is in reach, store "+versionBlank(version)+" with the value instead, and compare it in the same operation, as an external version or a script does.", "")
		return
	}
	if p.f.TestedUnlocked != "" {
		p.guardByValueRead(write, p.f.TestedUnlocked)
		return
	}
	column := p.overwritten(write)
	states := p.statesOf(write, column)
	// A message may bring states that the code does not name, so its version is the better evidence.
	prefersVersion := version.Text != "" && (!showsOrder(column, states) || len(column.Values) == 0 && version.Doubt == "")
	if other, ok := stateOf(write); ok && len(other.Values) > 0 && !showsOrder(column, states) {
		column = other // it may guard the whole write, and its writers share a version
		states = p.statesOf(write, column)
	}
	byState := showsOrder(column, states) && !prefersVersion && p.f.Category == category.Unguarded
	if byState {
		p.guardByState(write, column, states)
	} else {
		p.guardByVersion(write)
	}
	p.step("If "+onNoRow(write)+" because of this guard, the message is late: log and acknowledge it. Treat a missing row as today."+
		when(p.isMySQL(write), " MySQL also counts 0 for an unchanged row, so read the row to tell."), "")
	p.note(when(len(write.Columns()) != 1 || p.hasAlternative(write), otherChanges))
}

// otherChanges is the note for a write that sets several columns, or saves a whole entity.
const otherChanges = "The guard skips all changes of this write. Move those that even a late message must make, such as adding an amount or setting a column that newer messages leave alone, to a statement without it."

// guardByValueRead keeps the test that the code has, and makes the write fail if its outcome may have changed.
func (p *planner) guardByValueRead(write *facts.Operation, tested string) {
	column := columnName(tested)
	blank := "<the " + column + " that was read>"
	p.changeStatement(write, "Keep today's test, and write only if "+column+" has not changed since it was read.",
		p.withCondition(write, condition{column: column, sql: "%[1]s = " + blank, document: blank}),
		"Save that value before the code assigns a new one. If it can be NULL, compare that too.")
	p.step("If "+onNoRow(write)+", read the row again, and repeat the test before any further work, up to <limit> times."+
		when(p.isMySQL(write), " MySQL also counts 0 for an unchanged row, so go on if it holds the new values."), "")
}

// showsOrder reports whether the stored value of a column may show that a message is late. It does not
// if a row goes back and forth, as a subscription does between active and cancelled.
func showsOrder(c facts.SetColumn, states []string) bool {
	alternates := func(s string) bool {
		return heuristic.StageOf(s) == heuristic.StageAlternating || s == "true" || s == "false"
	}
	mayBeUndone := func(s string) bool {
		return alternates(s) || heuristic.StageOf(s) == heuristic.StageCancelled || heuristic.StageOf(s) == heuristic.StageExpired
	}
	if !slices.ContainsFunc(states, alternates) {
		return isState(c)
	}
	return isState(c) && len(c.Values) > 0 && !slices.ContainsFunc(c.Values, mayBeUndone)
}

// beside returns op and the operations that run together with it.
func (p *planner) beside(op *facts.Operation) facts.Operations {
	return p.ops.Where(func(other *facts.Operation) bool { return other.Accompanies(op) })
}

// overwritten returns the column of write that the finding is about. It has no name if the whole row is replaced.
func (p *planner) overwritten(write *facts.Operation) facts.SetColumn {
	o := cmp.Or(p.f.Overwrite, new(finding.Overwrite))
	for _, c := range write.Columns() {
		if heuristic.NormalizeColumn(c.Name) == heuristic.NormalizeColumn(o.Column) {
			return c
		}
	}
	return facts.SetColumn{Name: o.Column}
}

func isState(c facts.SetColumn) bool { return heuristic.StateColumn.Matches(c.Name) }

// stateOf returns the state that op sets. It prefers one that is a constant.
func stateOf(op *facts.Operation) (state facts.SetColumn, ok bool) {
	for _, c := range op.Columns() {
		if isState(c) && (!ok || len(state.Values) == 0 && len(c.Values) > 0) {
			state, ok = c, true
		}
	}
	return state, ok
}

func qualified(op *facts.Operation, c facts.SetColumn) string {
	return cmp.Or(strings.Trim(op.Table+"."+c.Name, "."), "the row")
}

// definition returns what the migrations say of a column of op.
func (p *planner) definition(op *facts.Operation, column string) (def sqltext.ColumnDef, ok bool) {
	if t := facts.Of(p.pkg).Table(op.Table); t != nil {
		def, ok = t.Defs[columnName(column)]
	}
	return def, ok
}

// statesOf returns the values that the code and the schema give a column.
func (p *planner) statesOf(op *facts.Operation, c facts.SetColumn) (states []string) {
	def, _ := p.definition(op, c.Name)
	states = slices.Concat([]string{def.Literal}, def.Values, c.Values, op.OtherValues(c))
	if o := p.f.Overwrite; o != nil {
		states = append(states, o.Known...)
	}
	return distinct(states)
}

// guardByState excludes the later states, rather than listing the earlier ones. A state that the user
// forgets, and a retry of the same message, then behave as before.
func (p *planner) guardByState(write *facts.Operation, c facts.SetColumn, states []string) {
	value, text := "the new state", "For each new state, pass the states that it must never replace; omit the condition if there are none."
	if len(distinct(c.Values)) == 1 {
		states = slices.DeleteFunc(states, func(s string) bool { return s == c.Values[0] })
		value, text = literals(c.Values), "Make the write keep the states that it must never replace."
	}
	blank := "<states that come after " + value + ">"
	test := "%[1]s NOT IN (" + strings.ReplaceAll(blank, "%", "%%") + ")"
	if def, ok := p.definition(write, c.Name); !ok || !def.NotNull && def.Default == "" {
		test = "(%[1]s IS NULL OR " + test + ")"
	}
	guard := condition{column: columnName(c.Name), sql: test, document: `bson.M{"$nin": bson.A{` + blank + "}}"}
	p.changeStatement(write, text, p.withCondition(write, guard),
		statesNote(states),
		"Do not list "+value+" itself, or a state that may rightly precede it, as a failed attempt precedes a success.",
		"If a row can return to an earlier state, as by a reopening or a renewal, compare a version or the event's time instead.")
}

func statesNote(states []string) string {
	return when(len(states) > 0, "States seen in the code or the schema include "+literals(states)+".")
}

func (p *planner) guardByVersion(write *facts.Operation) {
	v, at := write.Version()
	column := p.storedVersion(v)
	if column == "" {
		column = "last_event"
		text := "The row must show which message is newest, but no version or event time was traced to this write. Pass one from the message, or have its producer add one; the time of arrival will not do."
		if v.Text != "" {
			text = "The row must show which message is newest. Pass " + v.Text + " from " + at.Func + " (" + p.place(at.Pos) + ") to the write, provided that it grows with each change of this row."
		} else if sender := p.flow.Sender(); sender.Time.String() != "" {
			text = "The row must show which message is newest. Pass " + sender.Time.String() + " to the write, which is when the event happened at " + sender.Name + "."
		}
		sqlType := "BIGINT"
		if v.Text != "" && edit.IsTime(v.Type) {
			sqlType = cmp.Or(when(p.isMySQL(write), "DATETIME(6)"), "TIMESTAMPTZ")
		}
		add := when(usesSQL(write), finding.NewColumn{Table: tableName(write), Name: column, Type: sqlType}.Add()+";")
		p.step(text, annotate(add,
			when(add != "", "First adapt any model, SELECT * or INSERT that relies on today's columns."),
			"An insert for such a message must set "+column+" too; any other leaves it empty.",
			"Share "+column+" only among messages of one producer that set the same columns.",
			sentence(v.Doubt)))
	}
	guard := condition{column, "(%[1]s IS NULL OR %[1]s <= " + versionBlank(v) + ")", `bson.M{"$not": bson.M{"$gt": ` + versionBlank(v) + "}}", versionBlank(v)}
	if column != "last_event" { // the statement sets it already
		guard.value = ""
	}
	p.changeStatement(write, "Store and compare "+column+" in one statement. If a message lacks that value, apply it as today.", p.withCondition(write, guard))
}

// storedVersion returns the column in which the write stores v today, or "".
func (p *planner) storedVersion(v facts.Version) string {
	if p.f.Overwrite == nil || v.Text == "" || p.f.Category != category.Unguarded {
		return ""
	}
	for _, column := range p.f.Overwrite.Copied {
		hasSameName := heuristic.NormalizeColumn(column) == heuristic.NormalizeColumn(heuristic.Unqualified(v.Text))
		if hasSameName || !edit.IsTime(v.Type) && heuristic.VersionColumn.Matches(column) {
			return columnName(column)
		}
	}
	return ""
}

func versionBlank(v facts.Version) string { return "<" + cmp.Or(v.Text, "the message's version") + ">" }
