package assignstatefix

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/finding"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
)

// requireOrder declines a write for which the settings declare no order. It returns the
// declarations that might allow a fix, best first, each with example values for a dry run.
func requireOrder(p *fix.Package, o *finding.Overwrite) []finding.Fix {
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

	var results []finding.Fix
	if i := slices.IndexFunc(o.Copied, func(name string) bool { return heuristic.VersionColumn.Matches(name) }); i >= 0 {
		results = version(heuristic.Unqualified(o.Copied[i]), "Its value must grow with each change of the row.")
	}
	if o.HoldsStates() {
		written, later := exampleStates(o)
		results = slices.Concat(results,
			states("the states that may follow each state", "transitions: {<state>: [<next state>]}", fmt.Sprintf("transitions: {%q: [%q]}", written, later)),
			states("the final states", "final: [<state>]", fmt.Sprintf("final: [%q]", later)))
	}
	for _, name := range o.Copied {
		if len(o.Sets) > 1 && holdsTime(p.Program.Table(o.Table), name) {
			const caveat = "It must be the time at which the change happened, not a deadline or another date of the row."
			results = append(results, version(heuristic.Unqualified(name), caveat)...)
		}
	}
	return append(results, version("event_version", "It may be a new column, and nothing else may set it.")...)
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
