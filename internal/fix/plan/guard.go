package plan

import (
	"cmp"
	"fmt"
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
		p.stepAt(write.At.Pos, write.At.Callee+" keeps a copy outside the database. Take only the entity's ID from the message, load its current state from its owner, and store that. "+
			"Handle the messages of one entity one at a time. If the owner is out of reach, store "+versionBlank(version)+
			" with the copy, and compare it in the same operation, as an external version or a script does. The write is:", quote(write.Statement))
		return
	}
	column := p.overwritten(write)
	states, writers := p.statesOf(write, column)
	// A message may bring states that the code does not name, so its version is the better evidence.
	prefersVersion := version.Text != "" && (!showsOrder(column, states) || len(column.Values) == 0 && version.Doubt == "")
	if other, ok := stateOf(write); ok && len(other.Values) > 0 && !showsOrder(column, states) {
		column = other // it may guard the whole write, and its writers share a version
		states, writers = p.statesOf(write, column)
	}
	p.stepOver(qualified(write, column)+" is also set here:", writers)
	if showsOrder(column, states) && !prefersVersion && p.f.Category == category.Unguarded {
		p.guardByState(write, column, states)
	} else {
		p.guardByVersion(write, column, len(writers) > 0)
	}

	text := "If " + onNoRow(write) + " although the row exists, the message is late: log and acknowledge it. Treat a missing row as today." +
		when(finishesRow(write), " If it reports a payment for a row that was given up, record it for a refund.") +
		when(p.isMySQL(write), " MySQL also counts 0 for a row that has these values already, so read the row to tell.")
	others := p.beside(write).Of(facts.Work).Where(func(op *facts.Operation) bool { return op != write && !op.IsAuxiliary() && !op.Claims() })
	if len(others) > 0 {
		text += " Of this other work, skip what follows from the rejected change, and keep what must be recorded in any case, such as a payment." +
			when(others[0].Precedes(write), " What is to be skipped but runs first today must move behind the guard, in one transaction with it.")
	}
	p.stepAt(write.At.Pos, text, listing(p.describeAll(others)))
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

// statesOf returns the values that the code and the schema give a column, and a line for each other place that sets it.
func (p *planner) statesOf(op *facts.Operation, c facts.SetColumn) (states, writers []string) {
	def, _ := p.definition(op, c.Name)
	states = slices.Concat([]string{def.Literal}, def.Values, c.Values)
	for _, w := range op.OtherWriters(c) {
		states = append(states, w.Values...)
		writers = append(writers, fmt.Sprintf("%s: %s sets %s", p.place(w.Pos), w.Func, cmp.Or(literals(w.Values), "a computed value")))
	}
	if o := p.f.Overwrite; o != nil {
		states = append(states, o.Known...)
	}
	return distinct(states), writers
}

// guardByState excludes the later states, rather than listing the earlier ones. A state that the user
// forgets, and a retry of the same message, then behave as before.
func (p *planner) guardByState(write *facts.Operation, c facts.SetColumn, states []string) {
	value, text := literals(c.Values), ""
	if len(distinct(c.Values)) == 1 {
		states = slices.DeleteFunc(states, func(s string) bool { return s == c.Values[0] })
		text = "Make the write keep the states that " + value + " must never replace." + when(len(states) > 0, " Choose them from "+literals(states)+".") +
			" If there are none, guard the other writers in this way instead."
	} else {
		value = "the new state"
		text = "For each state that this write can set, list the states that it must never replace, and pass that list to the statement. Omit the condition for an empty list. States that alternate need a stored version or event time instead." +
			when(len(states) > 0, " The code has "+literals(states)+".")
	}
	text += " Leave out " + value + " itself, so that a retry passes, and any state that may rightly precede it, such as a failure before a second attempt."
	blank := "<states that come after " + value + ">"
	test := "%[1]s NOT IN (" + strings.ReplaceAll(blank, "%", "%%") + ")"
	if def, ok := p.definition(write, c.Name); ok && !def.NotNull && def.Default == "" {
		test = "(%[1]s IS NULL OR " + test + ")"
	} else if !ok && usesSQL(write) {
		text += " If the column can be NULL, let that pass too."
	}
	guard := condition{column: columnName(c.Name), sql: test, document: `bson.M{"$nin": bson.A{` + blank + "}}"}
	p.stepAt(write.Statement.Pos, text+p.whereToEdit(write), p.withCondition(write, guard))
}

func (p *planner) guardByVersion(write *facts.Operation, c facts.SetColumn, hasOtherWriters bool) {
	v, at := write.Version()
	text := "The value of " + qualified(write, c) + " does not show which message is newer, so store that in the row. "
	if v.Text != "" {
		text += "Pass " + v.Text + " from " + at.Func + " (" + p.place(at.Pos) + ") to the write, provided that it grows with each change of this row" + when(v.Doubt != "", "; "+v.Doubt) + ". Apply a message without one as today. If two changes can have the same value, fetch the current state from the sender on a tie."
	} else {
		text += "No version or time was found in the message: decode one, have the producer add one, or fetch the current state from the sender instead. The time of arrival will not do."
	}
	text += " Any message passes while the row has none, so each insert into " + tableName(write) + " must set it too."
	text += when(hasOtherWriters, " Those of the writers above that handle messages of the same sender must store and compare it too. "+
		"The others must set it without comparing, or a redelivery undoes their change: a time to the present, in the sender's unit, and a counter to one above the sender's last.")
	column, sqlType := "last_event", "BIGINT"
	if v.Text != "" && edit.IsTime(v.Type) {
		sqlType = cmp.Or(when(p.isMySQL(write), "DATETIME(6)"), "TIMESTAMPTZ")
	}
	p.step(text, when(usesSQL(write), finding.NewColumn{Table: tableName(write), Name: column, Type: sqlType}.Add()+";"))

	guard := condition{column, "(%[1]s IS NULL OR %[1]s <= " + versionBlank(v) + ")", `bson.M{"$not": bson.M{"$gt": ` + versionBlank(v) + "}}", versionBlank(v)}
	p.stepAt(write.Statement.Pos, "Store and compare it in one statement, as an argument."+p.whereToEdit(write)+
		" A column that only this message fills needs a write without the guard. If messages about different objects share the row, as an old and a new subscription may, compare the object's ID too.", p.withCondition(write, guard))
}

func versionBlank(v facts.Version) string { return "<" + cmp.Or(v.Text, "the message's version") + ">" }
