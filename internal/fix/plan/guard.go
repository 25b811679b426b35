package plan

import (
	"cmp"
	"go/token"
	"slices"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file chooses the guard that keeps a late message from overwriting a row. It prefers a version
// that the table has, then one that the message has, then an order of states. guardsteps.go words it.

// guardWrite plans the repair of a write that a late message may make.
func (p *planner) guardWrite() {
	write := p.ops.Cited().Of(facts.TableWrite | facts.KeyWrite).Last()
	if write == nil {
		return
	}
	if write.IsIndex() || write.Kind == facts.KeyWrite {
		p.refreshCopy(write)
		return
	}
	if p.f.TestedUnlocked != "" {
		p.guardByValueRead(write, p.f.TestedUnlocked)
		return
	}
	version, rivals := p.messageVersion(write), write.Rivals(p.overwritten(write).Name)
	if p.f.Category == category.ArrivalTime {
		p.storeEventTime(version)
		return
	}
	found, _ := write.Version()
	if sender, ok := facts.CoarseSender(p.f, found); ok {
		p.fetchObject(write, sender)
		return
	}
	if write.AddsToRow() && p.f.FaultyGuard == "" {
		p.guardColumn(write, version)
		return
	}
	guard, isStored := p.storedVersion(write, version, rivals)
	state, hasOrder := p.guardingState(write)
	hasVersion := version.text != "" || isStored && guard.newValue == "" // or the write stores one already
	switch {
	case hasOrder && (!hasVersion || version.isWeak):
		p.guardByState(write, state)
	case isStored:
		p.guardByVersion(write, guard, version, rivals)
	default:
		p.guardByNewColumn(write, version, rivals)
	}
	p.acknowledgeLate(write)
}

// A version is a value of the message that may order the changes of a row.
type version struct {
	text   string // as the code spells it, or "" if the message shows none
	isTime bool
	// isWeak reports whether an order of states is better evidence, and caution says why.
	isWeak  bool
	caution string
}

func (v version) blank() string { return "<" + cmp.Or(v.text, "the message's version") + ">" }

// messageVersion returns the version of the message that leads to write.
func (p *planner) messageVersion(write *facts.Operation) version {
	const tie = " counts whole seconds, so two events can tie. On a tie, fetch the current state from the sender."
	v, _ := write.Version()
	named, sent := p.f.OrderedBy, p.flow.Sender().Time.String()
	switch {
	case v.Text != "" && v.IsDeclaredTime && !edit.IsTime(v.Type):
		return version{text: v.Text, isWeak: true, caution: v.Text + tie}
	case v.Text != "":
		isNamed := named != "" && sameName(named, v.Text)
		isEventTime := edit.IsTime(v.Type) && heuristic.EventTimeField.Matches(heuristic.Unqualified(v.Text))
		doubt := when(v.Doubt != "", " ("+v.Doubt+")")
		return version{v.Text, edit.IsTime(v.Type), v.Doubt != "" && !isNamed && !isEventTime, "Check that " + v.Text + " grows with each change of a row" + doubt + "."}
	case named != "":
		return version{text: "the message's " + named, isTime: heuristic.EventTimeField.Matches(named),
			caution: "Check that the message's " + named + " grows with each change of a row."}
	case sent != "":
		return version{text: sent, isWeak: true, caution: sent + tie}
	}
	return version{}
}

// sameName reports whether two columns or fields, which may be qualified, have one name.
func sameName(a, b string) bool {
	return heuristic.NormalizeColumn(heuristic.Unqualified(a)) == heuristic.NormalizeColumn(heuristic.Unqualified(b))
}

// storedVersion returns a guard on the column in which the table keeps the version of its messages, if
// it has one. A second column beside that would let the writes that compare different ones undo each other.
func (p *planner) storedVersion(write *facts.Operation, v version, rivals []facts.Rival) (condition, bool) {
	var own, shared []string
	for _, c := range write.Columns() {
		if c.IsFromMessage() {
			own = append(own, c.Name)
		}
	}
	for _, r := range rivals {
		shared = append(shared, r.Versions...)
	}
	isVersion := func(column string) bool { return v.text != "" && sameName(column, v.text) }
	// A time such as updated_at may hold another field of the message, so it counts only if there is nothing better.
	ordersRow := func(column string) bool {
		return heuristic.RowVersionColumn.Matches(column) && (v.text == "" || !heuristic.EventTimeField.Matches(column))
	}
	candidates := slices.Concat(keep(shared, isVersion), keep(shared, ordersRow), keep(own, isVersion), keep(own, ordersRow), shared)
	if len(candidates) == 0 {
		return condition{}, false
	}
	column, value := columnName(candidates[0]), v.blank()
	if !isVersion(column) && ordersRow(column) {
		value = "<the message's " + column + ">"
	}
	isStored := slices.ContainsFunc(own, func(name string) bool { return sameName(name, column) })
	if isStored { // a message may have several fields of that name
		value = "<the new value of " + column + ">"
	}
	guard := notAbove(column, value)
	guard.allowsNull = p.mayBeNull(write, column)
	if !isStored {
		guard.newValue = value
	}
	return guard, true
}

func keep(list []string, holds func(string) bool) []string {
	return slices.DeleteFunc(slices.Clone(list), func(s string) bool { return !holds(s) })
}

// guardingState returns the state column by which write can reject a late message, if there is one.
func (p *planner) guardingState(write *facts.Operation) (facts.SetColumn, bool) {
	isOrdered := func(c facts.SetColumn) bool { return showsOrder(c, p.statesOf(write, c)) }
	if column := p.overwritten(write); isOrdered(column) {
		return column, true
	}
	// A constant state in another column may guard the whole write.
	other, ok := stateOf(write)
	return other, ok && len(other.Values) > 0 && isOrdered(other)
}

// overwritten returns the column of write that the finding is about. It has no name if the whole row is replaced.
func (p *planner) overwritten(write *facts.Operation) facts.SetColumn {
	o := cmp.Or(p.f.Overwrite, new(finding.Overwrite))
	for _, c := range write.Columns() {
		if sameName(c.Name, o.Column) {
			return c
		}
	}
	return facts.SetColumn{Name: o.Column}
}

// twinsOf returns the other writes of a column that the finding's call makes, and the repeated calls of a shared setter.
func (p *planner) twinsOf(write *facts.Operation, column string) (places []token.Position) {
	for _, r := range write.Rivals(column) {
		if slices.ContainsFunc(p.atFinding(), func(op *facts.Operation) bool { return op.IsBelow(r.Pos) }) {
			places = append(places, r.Pos)
		}
	}
	if caller, isShared := p.sharedBy(write); isShared { // the plan changes a copy, which the other calls do not get
		places = append(places, caller.Repetitions()...)
	}
	slices.SortStableFunc(places, func(a, b token.Position) int { return a.Line - b.Line })
	return places
}

// versionType returns the SQL type of a new column for v.
func (p *planner) versionType(write *facts.Operation, v version) string {
	switch {
	case !v.isTime:
		return "BIGINT"
	case p.isMySQL(write):
		return "DATETIME(6)"
	}
	return "TIMESTAMPTZ"
}
