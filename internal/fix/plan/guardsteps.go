package plan

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file words the guards that guard.go chooses.

// refreshCopy is for a cache or a search index, whose writes take no condition on a column.
func (p *planner) refreshCopy(write *facts.Operation) {
	version, _ := write.Version()
	p.stepAt(write.At.Pos, "If "+write.At.Callee+" stores a copy, take only the entity's ID from the message, "+
		"load its current state from its owner, and store that, or delete the copy. "+
		"Handle the messages of one entity one at a time.", quote(write.Statement))
	p.step("If no owner is in reach, store "+versionBlank(version)+" with the value instead, "+
		"and compare it in the same operation, as an external version or a script does.", "")
}

// fetchObject is for a sender whose events show no order.
func (p *planner) fetchObject(write *facts.Operation, sender catalog.Sender) {
	p.stepAt(write.At.Pos, "Take only the object's ID from the event, fetch the object from "+sender.Name+", and store its current state. "+
		"Do not compare "+sender.Time.String()+": it has whole seconds, so two events may share it.", quote(write.Statement))
	p.step("Lock the row before the fetch and until the commit, so that an older answer cannot be stored last. "+
		"If the fetch fails, fail the delivery.", "")
}

// guardByValueRead keeps the test that the code has, and makes the write fail if its outcome may have changed.
func (p *planner) guardByValueRead(write *facts.Operation, tested string) {
	column := columnName(tested)
	blank := "<the " + column + " that was read>"
	p.changeStatement(write, "Keep today's test, and write only if "+column+" has not changed since it was read.",
		p.withCondition(write, equalTo(column, blank)),
		"Save that value before the code assigns a new one. If it can be NULL, compare that too.")
	p.step("If "+onNoRow(write)+", read the row again, and repeat the test before any further work, up to <limit> times."+
		when(p.isMySQL(write), " MySQL also counts 0 for an unchanged row, so go on if it holds the new values."), "")
}

// guardByState excludes the later states, rather than listing the earlier ones. A state that the user
// forgets, and a retry of the same message, then behave as before.
func (p *planner) guardByState(write *facts.Operation, c facts.SetColumn) {
	states := p.statesOf(write, c)
	value := "the new state"
	text := "For each new state, pass the states that it must never replace; omit the condition if there are none."
	if len(distinct(c.Values)) == 1 {
		states = slices.DeleteFunc(states, func(s string) bool { return s == c.Values[0] })
		value, text = literals(c.Values), "Make the write keep the states that it must never replace."
	}
	guard := noneOf(columnName(c.Name), "<states that come after "+value+">")
	guard.allowsNull = p.mayBeNull(write, c.Name)
	p.changeStatement(write, text, p.withCondition(write, guard),
		statesNote(states),
		"Do not list "+value+" itself, or a state that may rightly precede it, as a failed attempt precedes a success.",
		"If a row can return to an earlier state, as by a reopening or a renewal, compare a version or the event's time instead.")
}

// guardByVersion adds the comparison of a version to write.
func (p *planner) guardByVersion(write *facts.Operation, guard condition) {
	p.changeStatement(write,
		"Store and compare "+guard.column+" in one statement. If a message lacks that value, apply it as today.",
		p.withCondition(write, guard))
}

// guardByNewColumn adds a column for the message's version, and compares that.
func (p *planner) guardByNewColumn(write *facts.Operation) {
	const column = "last_event"
	version, at := write.Version()
	var migration string
	if usesSQL(write) {
		added := finding.NewColumn{Table: tableName(write), Name: column, Type: p.versionType(write, version)}
		migration = annotate(added.Add()+";", "First adapt any model, SELECT * or INSERT that relies on today's columns.")
	}
	p.step(p.passVersion(version, at), migration)
	p.note("An insert for such a message must set "+column+" too; any other leaves it empty.",
		"Share "+column+" only among messages of one producer that set the same columns.",
		sentence(version.Doubt))

	guard := notAbove(column, versionBlank(version))
	guard.newValue = versionBlank(version)
	p.guardByVersion(write, guard)
}

// passVersion says where the version comes from. v is in scope at the given call, or is empty.
func (p *planner) passVersion(v facts.Version, at facts.Frame) string {
	const goal = "The row must show which message is newest"
	if v.Text != "" {
		return fmt.Sprintf("%s. Pass %s from %s (%s) to the write, provided that it grows with each change of this row.",
			goal, v.Text, at.Func, p.place(at.Pos))
	}
	if sender := p.flow.Sender(); sender.Time.String() != "" {
		return goal + ". Pass " + sender.Time.String() + " to the write, which is when the event happened at " + sender.Name + "."
	}
	return goal + ". Pass a version or an event time from the message, " +
		"or have its producer add one; the time of arrival will not do."
}

// acknowledgeLate says what to do with a message that the guard rejects.
func (p *planner) acknowledgeLate(write *facts.Operation) {
	p.step("If "+onNoRow(write)+" because of this guard, the message is late: log and acknowledge it. "+
		"Treat a missing row as today."+
		when(p.isMySQL(write), " MySQL also counts 0 for an unchanged row, so read the row to tell."), "")
	maySetOthers := len(write.Columns()) != 1 || p.hasAlternative(write)
	if maySetOthers {
		p.note("The guard skips all changes of this write. Move those that even a late message must make, " +
			"such as adding an amount or setting a column that newer messages leave alone, to a statement without it.")
	}
}

func versionBlank(v facts.Version) string { return "<" + cmp.Or(v.Text, "the message's version") + ">" }
