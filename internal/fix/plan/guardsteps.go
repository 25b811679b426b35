package plan

import (
	"cmp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file words the guards that guard.go chooses.

// refreshCopy is for a cache or a search index, whose writes take no condition on a column.
func (p *planner) refreshCopy(write *facts.Operation) {
	p.summary = "store the entity's current state from its owner, and not the state in the message"
	p.stepAt(write.At.Pos, "Take only the entity's ID from the message, load its current state, and store that here. "+
		"Handle the messages of one entity one at a time.", quote(write.Statement))
	p.step("If the load fails, have the message delivered again. If the consumer cannot ask for that, store the state in the message, as today.", "")
	p.caution("If you cannot load it, store " + p.messageVersion(write).blank() + " with the value, " +
		"and compare it in the same operation, as an external version or a script does.")
}

// fetchObject is for a sender whose events show no order.
func (p *planner) fetchObject(write *facts.Operation, sender catalog.Sender) {
	p.summary = "fetch the object from " + sender.Name + ", and store its current state"
	p.stepAt(write.At.Pos, "Take only the object's ID from the event, fetch the object from "+sender.Name+", and store its current state. "+
		"Do not compare "+sender.Time.String()+": it has whole seconds, so two events may share it.", quote(write.Statement))
	p.step("Lock the row before the fetch and until the commit, so that an older answer cannot be stored last. "+
		"If the fetch fails, fail the delivery.", "")
}

// guardByValueRead keeps the test that the code has, and makes the write fail if its outcome may have changed.
func (p *planner) guardByValueRead(write *facts.Operation, tested string) {
	column := columnName(tested)
	p.summary = "write only if " + column + " has not changed since it was tested"
	p.changeStatement(write, "Keep today's test, and add this condition. Save the value that was read before the code assigns a new one.",
		p.withCondition(write, equalTo(column, "<the "+column+" that was read>")))
	p.step("If "+onNoRow(write)+", read the row again, and repeat the test before any further work, up to <limit> times.", "")
	p.caution(when(p.isMySQL(write), mySQLCountsChanges))
}

const mySQLCountsChanges = "MySQL also counts 0 for a row that has the new values already, so read the row to tell."

// guardByState excludes the later states, rather than listing the earlier ones. A state that the user
// forgets, and a retry of the same message, then behave as before.
func (p *planner) guardByState(write *facts.Operation, c facts.SetColumn) {
	column, states := columnName(c.Name), p.statesOf(write, c)
	p.summary = "add a condition on " + column + " to the write, so that it never replaces a later state"
	value, text := "the new state", "Add a condition that protects the later states. Their list depends on the new state, so write one statement for each new state."
	if len(distinct(c.Values)) == 1 {
		states = slices.DeleteFunc(states, func(s string) bool { return s == c.Values[0] })
		value, text = literals(c.Values), "Add a condition that protects the later states."
	}
	guard := noneOf(column, "<states that "+value+" must not replace>")
	guard.allowsNull = p.mayBeNull(write, c.Name)
	p.addGuard(write, text+knownStates(states), guard)
	p.guardOthers(write, c.Name)
	p.caution("Do not list a state that the new one may follow, such as a failure before a successful retry. " +
		"If none is left, accept the finding. If a row can return to an earlier state, it needs a version from the producer instead.")
}

// guardByVersion adds the comparison of a version to write.
func (p *planner) guardByVersion(write *facts.Operation, guard condition, v version, rivals []facts.Rival) {
	p.summary = "compare " + cmp.Or(v.text, "the message's version") + " with the column " + guard.column + " in the write, and skip an older message"
	p.addGuard(write, either(guard.newValue != "", "Pass the message's version or time down, and let the statement store and compare it:",
		"Let the statement compare the value that it stores in "+guard.column+":"), guard)
	p.caution(strings.TrimSpace(v.caution + " Make sure first that each producer sets the version or time, since a message without one would be skipped."))

	lacksColumn := func(r facts.Rival) bool {
		return !slices.ContainsFunc(r.Versions, func(column string) bool { return sameName(column, guard.column) })
	}
	if others := slices.DeleteFunc(slices.Clone(rivals), func(r facts.Rival) bool { return !lacksColumn(r) }); len(others) > 0 {
		places := enumerate(slicex.Map(others, func(r facts.Rival) string { return p.place(r.Pos) }))
		p.step("Other messages set "+columnName(p.overwritten(write).Name)+" at "+places+". Store and compare "+guard.column+
			" there too, provided that their values come from the same clock or counter.", "")
	}
}

// versionColumn is the name of a new column for the version of the last message.
const versionColumn = "last_event"

// addVersionColumn adds the step that creates [versionColumn].
func (p *planner) addVersionColumn(write *facts.Operation, v version) {
	text := "In a migration, add a column for " + v.text + "."
	if v.text == "" {
		text = "Choose a field of the message that grows with each change, or have its producer add one; " +
			"the time of arrival will not do. Add a column of its type."
	}
	added := finding.NewColumn{Table: tableName(write), Name: versionColumn, Type: p.versionType(write, v)}
	p.step(text+" Adapt any model or SELECT * of the table.", when(usesSQL(write), added.Add()+";"))
	p.caution(when(write.Upserts(), "The inserted row must get "+versionColumn+" too."))
}

// guardByNewColumn adds a column for the message's version, and compares that.
func (p *planner) guardByNewColumn(write *facts.Operation, v version, rivals []facts.Rival) {
	p.addVersionColumn(write, v)
	guard := notAbove(versionColumn, v.blank())
	guard.newValue = v.blank()
	p.guardByVersion(write, guard, v, rivals)
	p.summary = "store " + cmp.Or(v.text, "the message's version or time") + " in the row, and let the write skip an older message"
}

// guardColumn is for a write that also counts each message. A condition on the whole write would lose the count of a late one.
func (p *planner) guardColumn(write *facts.Operation, v version) {
	const why = "This write also increments a column, which a late message must still do. "
	c := p.overwritten(write)
	column := cmp.Or(columnName(c.Name), "<the column>")
	stored := when(write.Upserts(), tableName(write)+".")
	p.summary = "keep a late message from replacing " + column + ", and let it still make its other changes"
	if def, _ := p.definition(write, c.Name); (c.OrdersRow() || def.Zoned) && !p.hasAlternative(write) {
		p.changeStatement(write, why+"Keep the greater value of "+column+":",
			when(usesSQL(write), column+" = GREATEST("+stored+column+", <the new value>)"))
		p.caution("This assumes that a newer message always has a greater " + column + "." + when(p.isMySQL(write), " In MySQL, GREATEST is NULL if the stored value is."))
		return
	}
	p.addVersionColumn(write, v)
	keep := func(column, value string) string {
		return column + " = CASE WHEN " + stored + versionColumn + " > " + v.blank() + " THEN " + stored + column + " ELSE " + value + " END"
	}
	p.changeStatement(write, why+"Set "+column+", and any other value that the message replaces, only if the message is not older.",
		when(usesSQL(write), keep(column, "<the new value>")+",\n"+keep(versionColumn, v.blank())))
	p.guardOthers(write, c.Name)
	p.caution(v.caution, "If "+column+" follows from the incremented column, as \"sold out\" does from a stock, accept the finding instead.")
}

// guardOthers adds a step for the other writes of a column that the check takes for parts of the finding.
func (p *planner) guardOthers(write *facts.Operation, column string) {
	if places := p.twinsOf(write, column); len(places) > 0 {
		p.step("A late message may also reach these writes. Guard each that sets "+columnName(column)+" in the same way, for its own value:",
			comment(p.placeList("At", places)))
	}
}

// storeEventTime is for a write that stores the clock in a column by which the code orders events.
func (p *planner) storeEventTime(v version) {
	source := "the time at which the event happened, from its message,"
	if v.isTime {
		source = v.text
	}
	p.stepAt(p.f.Pos, "Store and compare "+source+" here in place of the current time.", "")
	p.caution("Existing rows hold times of arrival, beside which the events that are still waiting look late. "+
		"Deploy this when no messages wait, or use a new column.", "For a message without a time, use the current time as today.")
}

// addGuard adds the step that gives write a condition, in place of a faulty one if it has that.
func (p *planner) addGuard(write *facts.Operation, text string, guard condition) {
	if faulty := p.f.FaultyGuard; faulty != "" {
		p.changeStatement(write, "Replace today's test of "+columnName(faulty)+" by this one, which nothing may bypass.", guard.sql("")+guard.assignmentNote())
	} else {
		p.changeStatement(write, text, p.withCondition(write, guard))
	}
}

// acknowledgeLate says what to do with a message that the guard rejects, if the code may notice it.
func (p *planner) acknowledgeLate(write *facts.Operation) {
	later := p.workAfter(write)
	if write.InLoop() { // one late item does not make the whole message late
		later = later.Where((*facts.Operation).InLoop)
	}
	if write.CountsRows() || len(later) > 0 {
		p.step("If "+onNoRow(write)+" although the row exists, the message is late: return no error"+
			when(len(later) > 0, ". Skip any work that depends on the new state, which may include "+p.citeAll(later...))+".", "")
		p.caution(when(p.isMySQL(write), mySQLCountsChanges))
	}
	if counters := later.Of(facts.TableWrite).Where((*facts.Operation).AddsToRow); len(counters) > 0 {
		p.caution("If each message must count, whatever its order, let a late one still run " + p.citeAll(counters...) + ".")
	}
	if p.f.FaultyGuard != "" { // today's guard skips the same columns
		return
	}
	var others []string
	for _, c := range write.Columns() {
		isChanged := p.f.Overwrite == nil || slices.Contains(p.f.Overwrite.Sets, c.Name) // an upsert also lists its key
		if isChanged && !sameName(c.Name, p.overwritten(write).Name) && !c.OrdersRow() && !heuristic.PrimaryKeyColumn.Matches(columnName(c.Name)) {
			others = append(others, columnName(c.Name))
		}
	}
	if len(others) > 0 || p.hasAlternative(write) || write.Accumulates() {
		p.caution("The guard also skips the change of " + cmp.Or(enumerate(others), "any other column") +
			". If a late message must still make it, move it to a statement without the guard; the check cannot confirm that form.")
	}
}
