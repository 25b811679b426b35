package plan

import (
	"cmp"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file chooses the guard that keeps a late message from overwriting a row. guardsteps.go words it.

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
	version, _ := write.Version()
	if sender, ok := facts.CoarseSender(p.f, version); ok {
		p.fetchObject(write, sender)
		return
	}
	if state, ok := p.guardingState(write, version); ok {
		p.guardByState(write, state)
	} else if column, ok := p.storedVersion(version); ok {
		p.guardByVersion(write, notAbove(column, versionBlank(version)))
	} else {
		p.guardByNewColumn(write)
	}
	p.acknowledgeLate(write)
}

// guardingState returns the state column by which write should reject a late message. It reports false
// if there is none, or if the message's version, which may be empty, is the better evidence.
func (p *planner) guardingState(write *facts.Operation, version facts.Version) (facts.SetColumn, bool) {
	if p.f.Category != category.Unguarded {
		return facts.SetColumn{}, false
	}
	isOrdered := func(c facts.SetColumn) bool { return showsOrder(c, p.statesOf(write, c)) }
	hasVersion := version.Text != ""
	if column := p.overwritten(write); isOrdered(column) {
		// A message may bring states that the code does not name, so a reliable version is better then.
		isConstant := len(column.Values) > 0
		hasReliableVersion := hasVersion && version.Doubt == ""
		return column, isConstant || !hasReliableVersion
	}
	if hasVersion {
		return facts.SetColumn{}, false
	}
	// A constant state in another column may guard the whole write.
	other, ok := stateOf(write)
	return other, ok && len(other.Values) > 0 && isOrdered(other)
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

// storedVersion returns the column in which the write stores v today, if any. It must have the name of v:
// another copied column, such as updated_at or schema_version, may hold another field of the message.
func (p *planner) storedVersion(v facts.Version) (string, bool) {
	if p.f.Overwrite == nil || v.Text == "" || p.f.Category != category.Unguarded {
		return "", false
	}
	for _, column := range p.f.Overwrite.Copied {
		if heuristic.NormalizeColumn(column) == heuristic.NormalizeColumn(heuristic.Unqualified(v.Text)) {
			return columnName(column), true
		}
	}
	return "", false
}

// versionType returns the SQL type of a new column for v.
func (p *planner) versionType(write *facts.Operation, v facts.Version) string {
	switch {
	case v.Text == "" || !edit.IsTime(v.Type):
		return "BIGINT"
	case p.isMySQL(write):
		return "DATETIME(6)"
	}
	return "TIMESTAMPTZ"
}
