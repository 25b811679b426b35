package assignstatefix

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"

	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/finding"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// requireOrder declines a write for which the settings declare no order. It returns the
// declarations that might allow a fix, best first, each with example values for a dry run.
func requireOrder(o *finding.Overwrite) []finding.Fix {
	reason := "neither a version column nor state transitions are declared for " + cmp.Or(o.Table, "the table")
	require := func(shown, example string) []finding.Fix {
		next := fmt.Sprintf("add `tables: {%s: %s}` to .deliverylint.yml", cmp.Or(o.Table, strconv.Quote(catalog.AnyTable)), shown)
		return fix.Require(reason, next, finding.Prerequisite{Settings: fmt.Sprintf("tables: {%q: %s}", cmp.Or(o.Table, catalog.AnyTable), example)})
	}
	version := func(column string) []finding.Fix {
		return require("{version: <column>}", fmt.Sprintf("{version: %q}", column))
	}
	column := heuristic.Unqualified(o.Column)
	states := func(shown, example string) []finding.Fix {
		return require("{columns: {"+column+": {"+shown+"}}}", fmt.Sprintf("{columns: {%q: {%s}}}", column, example))
	}

	var results []finding.Fix
	if i := slices.IndexFunc(o.Copied, func(name string) bool { return heuristic.VersionColumn.Matches(name) }); i >= 0 {
		results = version(heuristic.Unqualified(o.Copied[i]))
	}
	if len(o.Known) > 0 || heuristic.StateColumn.Matches(column) {
		written, later := exampleStates(o)
		results = slices.Concat(results,
			states("transitions: {<state>: [<next state>]}", fmt.Sprintf("transitions: {%q: [%q]}", written, later)),
			states("final: [<state>]", fmt.Sprintf("final: [%q]", later)))
	}
	return append(results, version("event_version")...)
}

// exampleStates returns a state that the write stores and a different one. Numbers fill in
// for unknown states, because both text and integer columns can hold them.
func exampleStates(o *finding.Overwrite) (written, later string) {
	all := slices.Concat(o.Values, o.Known, []string{"1", "2"})
	return all[0], all[slices.IndexFunc(all, func(s string) bool { return s != all[0] })]
}
