package repair

import (
	"cmp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/category"
	"github.com/deliverylint/deliverylint/internal/know/finding"
)

// guardWrite plans the repair of assignstate.
func (p *planner) guardWrite() {
	callers, write := p.split(p.flow(-1))
	all, o := chain(slices.Concat(callers, write)), cmp.Or(p.f.Overwrite, &finding.Overwrite{})
	p.gist = "store the version of the message, and write only if it is not older than the stored one"
	switch {
	case all.last().Op == catalog.Index:
		p.chooseVersion(all)
		p.stepf(all.last().Pos, "Send it as the external version of the document in %s (version_type=external_gte), and treat a version conflict as success.", all.last().Callee)
		return
	case p.f.Category == category.ArrivalTime:
		column := cmp.Or(o.Column, "the column")
		p.stepf(p.f.Pos, "Store the time of the event in %s instead of the current time. The producer must send it with the message.", column)
		p.addCondition(all, o, column+" is NULL or not later than that time")
	case p.ordersByState(all, o):
		p.guardState(all, o)
	default:
		p.guardVersion(all, o)
	}
	p.stepf(p.f.Pos, "A late message now changes nothing. Acknowledge it, also if the code counts the rows or gets a no-rows error, and skip the calls that announce the change or act on it, even if they come first today.")
}

// ordersByState reports whether the states of the column should guard the write, rather than a
// version. What the settings declare decides. States need no change to the producer.
func (p *planner) ordersByState(c chain, o *finding.Overwrite) bool {
	switch table := p.declaredTable(o); {
	case table.Version != "":
		return false
	case table.Column(o.Column).HasStates():
		return true
	}
	_, hasVersion := findVersion(c)
	return o.HoldsStates() && !hasVersion
}

func (p *planner) declaredTable(o *finding.Overwrite) catalog.Table {
	if pkg := p.anyPackage(); pkg != nil {
		return pkg.Program.Catalog().Table(o.Table)
	}
	return catalog.Table{}
}

// guardState plans a condition on the stored state.
func (p *planner) guardState(c chain, o *finding.Overwrite) {
	p.gist = "write a state only if the stored one may precede it"
	text := "For each state that this code stores in " + o.Column + ", decide which states may precede it."
	if !o.Open && len(o.Values) == 1 {
		text = "Decide which states of " + o.Column + " may precede " + o.Values[0] + "."
	}
	if len(o.Known) > 1 {
		text += " Among the module's states are " + strings.Join(o.Known, ", ") + "."
	}
	p.step(p.f.Pos, text+" Include every state that a lost or late message could leave there. If a state can recur, compare a version from the producer instead.", "")
	p.addCondition(c, o, o.Column+" is one of those states")
}

// guardVersion plans a column that holds the version of the last message, and a condition on it.
func (p *planner) guardVersion(c chain, o *finding.Overwrite) {
	p.chooseVersion(c)
	column := cmp.Or(p.declaredTable(o).Version, "event_version")
	p.stepf(c.last().Pos, "Store that version with the write, in a nullable column or field %s of %s that nothing else sets. Add it if it does not exist.", column, cmp.Or(o.Table, c.last().Table, "the table"))
	p.addCondition(c, o, column+" is unset or not greater than the version of the message")
}

// chooseVersion adds the steps that make the version of the message available at the last call of a chain.
func (p *planner) chooseVersion(c chain) {
	const rule = "The producer must set it, and it must grow with each change of the row."
	version, ok := findVersion(c)
	switch {
	case !ok:
		p.stepf(c[0].Pos, "Choose a version or an event time in the message, or add one. %s", rule)
	case version.declared:
		p.stepf(c[version.level].Pos, "Order the messages by their declared version, %s.", version.text)
	default:
		p.stepf(c[version.level].Pos, "Choose the version of the message; %s is a candidate. %s", version.text, rule)
	}
	p.passDown(c[version.level:], "the version")
}

// addCondition adds the step that makes the write of a chain conditional.
func (p *planner) addCondition(c chain, o *finding.Overwrite, condition string) {
	leaf := c.last()
	text := "Let " + leaf.Callee + " change a row only if " + condition + "."
	switch d := driverOf(leaf); {
	case d != nil && d.gorm:
		text += " Put the test in a Where before Updates. Do not use Save, which inserts if no row matches. In an upsert, the test belongs to the conflict clause."
	case d != nil && p.dialect().name == "mysql":
		text += " Put the test in the WHERE clause. ON DUPLICATE KEY UPDATE has none, so there each assignment needs an IF, and the tested column must come last."
	case d != nil:
		text += " Put the test in the WHERE clause of the UPDATE, or of DO UPDATE in an upsert."
	case isMongo(leaf):
		text += " Put the test in the filter. An upsert then tries to insert a late message, so it needs a unique index on the rest of the filter, and must treat the duplicate-key error as success."
	case isDynamo(leaf):
		text += " Put the test in the condition expression, and treat a failed condition as success."
	default:
		text += " The store must test and write in one atomic step."
	}
	if o.Shared {
		text += " Code that handles no message runs this write too, so change a copy that only handlers use."
	}
	if leaf.isGenerated() {
		text += " This file is generated: change the query that it comes from, and regenerate it."
	}
	p.step(leaf.Pos, text, "")
}
