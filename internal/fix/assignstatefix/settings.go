package assignstatefix

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// requireOrder declines a write for which the settings declare no order. It returns the
// declarations that might allow a fix, best first, each with example values for a dry run.
// A version or time of the message comes before states, because it needs no list from the user.
func requireOrder(p *edit.Package, f *finding.Finding) []finding.Fix {
	o := f.Overwrite
	reason := "neither a version column nor state transitions are declared for " + cmp.Or(o.Table, "the table")
	table := cmp.Or(o.Table, catalog.AnyTable)
	require := func(fact finding.Fact, example string, likely bool) []finding.Fix {
		fact.Section, fact.Key = "tables", table
		return fix.Require(reason, fact.Next(), finding.Prerequisite{Fact: &fact, Settings: fmt.Sprintf("tables: {%q: %s}", table, example), Likely: likely})
	}
	version := func(column, caveat string) []finding.Fix {
		fact := finding.Fact{What: "the column that holds the version of the last message", Value: "{version: <column>}", Candidates: []string{column}, Caveat: caveat}
		return require(fact, fmt.Sprintf("{version: %q}", column), true)
	}
	column := heuristic.Unqualified(o.Column)
	states := func(what, shown, example string) []finding.Fix {
		fact := finding.Fact{
			What: what, Value: "{columns: {" + column + ": {" + shown + "}}}", Candidates: o.Known,
			Caveat: "Spell them as they are stored, and include the states that a retry or a user can lead to: after the fix, no message takes a row out of a state without successors. The code may store more than the candidates. If states alternate, as online and offline do, give the table `{version: event_version}` instead, and print this plan again.",
		}
		return require(fact, fmt.Sprintf("{columns: {%q: {%s}}}", column, example), false)
	}
	const grows = "Its value must grow with each change of the row."
	var results []finding.Fix
	if only, assumption := onlyVersionColumn(p, f); only != "" {
		results = version(only, grows)
		results[0].Requires.Assumption = assumption
	} else if i := slices.IndexFunc(o.Copied, func(name string) bool { return heuristic.VersionColumn.Matches(name) }); i >= 0 {
		results = version(heuristic.Unqualified(o.Copied[i]), grows)
	}
	if o.HoldsStates() {
		written, later := exampleStates(o)
		results = slices.Concat(results,
			states("the states that may follow each state", "transitions: {<state>: [<next state>]}", fmt.Sprintf("transitions: {%q: [%q]}", written, later)),
			states("the final states", "final: [<state>]", fmt.Sprintf("final: [%q]", later)))
	}
	for _, name := range o.Copied {
		if len(o.Sets) > 1 && holdsTime(facts.Of(p).Table(o.Table), name) {
			const caveat = "It must be the time at which the change happened, not a deadline or another date of the row."
			results = append(results, version(heuristic.Unqualified(name), caveat)...)
		}
	}
	return append(results, version("event_version", "It may be a new column, and nothing else may set it.")...)
}

// onlyVersionColumn returns the column in which an unsafe fix may keep the order of the messages,
// and what it then assumes. It returns "" if the code leaves a choice.
func onlyVersionColumn(p *edit.Package, f *finding.Finding) (column, assumption string) {
	o := f.Overwrite
	var counters, times []string
	for _, name := range o.Copied {
		switch name = heuristic.Unqualified(name); {
		case catalog.SameName(name, heuristic.Unqualified(o.Column)):
		case heuristic.ModificationTime.Matches(name) && len(writersOf(p, o.Table, name)) != 1:
			// An ORM or another statement may set it from the local clock.
		case heuristic.EventTimeField.Matches(name):
			times = append(times, name)
		case heuristic.RowVersionColumn.Matches(name):
			counters = append(counters, name)
		}
	}
	copied := counters
	if len(copied) == 0 {
		copied = times
	}
	switch len(copied) {
	case 0:
		if hasUnguardedRival(p, o) {
			return "", ""
		}
		column = columnForMessage(p, f)
		return column, "only messages set " + column
	case 1:
		return copied[0], "the " + copied[0] + " in a message grows with each change of its row"
	}
	return "", ""
}

// hasUnguardedRival reports whether handlers overwrite the column with several statements. A guard on
// a new version protects nothing unless all of them store it, which one fix cannot ensure.
func hasUnguardedRival(p *edit.Package, o *finding.Overwrite) bool {
	column := heuristic.Unqualified(o.Column)
	isGuard := func(c sqltext.Column) bool { return c.Op != "=" || catalog.SameName(c.Name, column) }
	unguarded := slices.DeleteFunc(writersOf(p, o.Table, column), func(w facts.Write) bool {
		at := p.Anywhere(w.Pos)
		isInHandler := at != nil && at.Body() != nil && facts.Of(p).RunsInHandler(p.Fset.Position(at.Body().Pos()), p.Fset.Position(at.Body().End()))
		return !isInHandler || slices.ContainsFunc(slices.Concat(w.Compared, w.ConflictCompared), isGuard)
	})
	return len(unguarded) > 1
}

// columnForMessage returns the column for a version that the message has and the write does not
// store, or "" if the message has none. It is the column named after the field, if that is unused.
func columnForMessage(p *edit.Package, f *finding.Finding) string {
	o := f.Overwrite
	s := p.At(f.Pos)
	if len(o.Calls) > 0 {
		s = callAt(p, o.Calls[0])
	}
	if s == nil || s.Body() == nil {
		return ""
	}
	var name string
	if value, declined := messageVersion(s); declined == nil {
		name = heuristic.Unqualified(value.Text)
	} else if field := facts.MessageVersion.Assumed(s, facts.MessageCandidate(s, facts.MessageVersion)); field != nil {
		name = field.Name()
	} else {
		return ""
	}
	isCounter := heuristic.RowVersionColumn.Matches(name) && !heuristic.EventTimeField.Matches(name)
	column := strings.Join(heuristic.Words(name), "_")
	// A statement that writes only a greater value uses the column for the same purpose.
	isGuard := func(c sqltext.Column) bool {
		return catalog.SameName(c.Name, column) && strings.HasPrefix(c.Op, "<") && c.Op != "<>"
	}
	isUsed := slices.ContainsFunc(writersOf(p, o.Table, column), func(w facts.Write) bool { return !slices.ContainsFunc(w.Compared, isGuard) })
	// An entity is saved whole, so the field must exist. A statement can get any column.
	isStatement := s.Call != nil && literalSetting(s, o.Column) != nil
	switch {
	case !isStatement, isCounter && !isUsed:
		return column
	case isCounter:
		return "event_version"
	}
	return "event_time"
}

// holdsTime reports whether a column of table, which may be nil, has a type for instants.
func holdsTime(table *sqltext.Table, column string) bool {
	return table != nil && slices.Contains([]string{"timestamp", "timestamptz", "datetime"}, table.Types[column])
}

// exampleStates returns a state that the write stores and a different one. Numbers fill in
// for unknown states, because both text and integer columns can hold them.
func exampleStates(o *finding.Overwrite) (written, later string) {
	all := slices.Concat(o.Values, o.Known, []string{"1", "2"})
	return all[0], all[slices.IndexFunc(all, func(s string) bool { return s != all[0] })]
}

// writersOf returns the SQL statements that set a column of existing rows.
func writersOf(p *edit.Package, table, column string) []facts.Write {
	sets := func(name string) bool { return catalog.SameName(name, column) }
	return slices.DeleteFunc(facts.Of(p).Writes(table), func(w facts.Write) bool { return !slices.ContainsFunc(updatedColumns(w.Statement), sets) })
}
