package assignstatefix

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file proposes settings. No edit rests on one until the user has declared it.

const droppedChanges = "if that is wrong, newer messages are skipped without an error"

// proposeColumn proposes to keep the version, which comes from source, in a column.
func (w *write) proposeColumn(reason, column, source string) []finding.Fix {
	value := "{version: " + column + "}"
	return fix.Propose(reason, fix.Proposal{Value: value, Likely: true, Fact: finding.Fact{
		What:      "the column for " + source + " as the row's version",
		Condition: source + " grows with each change of a row" + strings.TrimSuffix(" of "+w.Table, " of ") + ", and " + noOtherWriter(column),
		Section:   "tables", Key: cmp.Or(w.Table, catalog.AnyTable), Value: "{version: <column>}",
		Candidates: []string{column}, Cost: droppedChanges,
	}})
}

// proposeField proposes the first of the fields as the version or time of its message.
func proposeField(versions []facts.Version) []finding.Fix {
	v := versions[0]
	fact := finding.Fact{What: "the field that orders the changes of a row", Section: "messages", Key: v.Message, Value: "{version: <field>}", Cost: droppedChanges}
	fact.Condition = v.Name() + " grows with each change of a row"
	if edit.IsTime(v.Type) {
		fact.What, fact.Value = "the field that holds the time of the event", "{time: <field>}"
		fact.Condition = v.Name() + " is the time at which the event happened"
	}
	for _, other := range versions {
		if other.Message == v.Message {
			fact.Candidates = append(fact.Candidates, other.Path)
		}
	}
	proposal := fix.Proposal{Fact: fact, Value: strings.Replace(fact.Value, "<field>", v.Path, 1), Likely: true}
	return fix.Propose(doubtAbout(v), proposal)
}

func doubtAbout(v facts.Version) string {
	return "the fix cannot show that " + v.Name() + " orders the messages: " + v.Doubt
}

// proposeOrder returns the settings that might order the messages for w, which show no version.
func (w *write) proposeOrder() (results []finding.Fix) {
	reason := w.whyNoVersion("")
	for _, name := range w.Copied {
		if name = heuristic.Unqualified(name); heuristic.RowVersionColumn.Matches(name) && !catalog.SameName(name, w.Column) {
			results = append(results, w.proposeColumn(reason, name, "the message's "+name)...)
		}
	}
	if results = append(results, w.proposeStates(reason)...); results == nil {
		return fix.Decline(reason)
	}
	return results
}

// proposeStates returns the usual order of the column's states, and then a form to fill in.
func (w *write) proposeStates(reason string) (results []finding.Fix) {
	if !w.HoldsStates() && !w.column.HasStates() {
		return nil
	}
	known := w.knownStates()
	alternates := func(state string) bool { return heuristic.StageOf(state) == heuristic.StageAlternating }
	if slicex.Count(known, alternates) > 1 {
		return nil
	}
	propose := func(shown, tried string) {
		entry := func(setting string) string {
			return "{columns: {" + heuristic.Unqualified(w.Column) + ": {" + setting + "}}}"
		}
		fact := finding.Fact{
			What: "the states that may follow each state", Section: "tables", Key: cmp.Or(w.Table, catalog.AnyTable), Value: entry(shown),
			Condition: heuristic.Unqualified(w.Column) + " changes only in the ways listed below",
			Caveat:    "A change that you leave out is skipped without an error.",
			Cost:      "any other change between these states, such as a reversal, is skipped without an error",
		}
		if shown != tried {
			fact.Candidates = known
		}
		results = append(results, fix.Propose(reason, fix.Proposal{Fact: fact, Value: entry(tried), Likely: shown == tried})...)
	}
	if usual := usualTransitions(known); len(usual) > 0 {
		// A guard protects only the states that the setting names, so those without a usual place are left to fill in.
		complete := maps.Clone(usual)
		for _, state := range known {
			if usual[state] == nil && !slices.Contains(slices.Concat(slices.Collect(maps.Values(usual))...), state) {
				complete[state] = []string{"<next state>"}
			}
		}
		propose(transitionsSetting(complete), transitionsSetting(usual))
	}
	// The dry run needs two states. Numbers fill in, because both text and integer columns can hold them.
	examples := slices.Concat(w.Values, known, []string{"1", "2"})
	others, _ := w.StatesOfOtherCallers() // a guard must not stop those callers, so their state comes last
	earlier := examples[slices.IndexFunc(examples, func(s string) bool { return len(others) == 0 || s != others[0] })]
	candidates := slices.Concat(others, examples)
	later := candidates[slices.IndexFunc(candidates, func(s string) bool { return s != earlier })]
	propose("transitions: {<state>: [<next state>]}", fmt.Sprintf("transitions: {%q: [%q]}", earlier, later))
	return results
}

func transitionsSetting(next map[string][]string) string {
	pairs := slicex.Map(slices.Sorted(maps.Keys(next)), func(from string) string { return from + ": [" + strings.Join(next[from], ", ") + "]" })
	return "transitions: {" + strings.Join(pairs, ", ") + "}"
}

// knownStates returns the values that the schema lists for the column, or else those that the code names.
func (w *write) knownStates() []string {
	if listed := w.ColumnOf(w.Column).Values; listed != nil {
		return listed
	}
	states := slices.Concat(w.Known, w.column.Final, slices.Collect(maps.Keys(constantsOf(w.stored(w.Column).Type))))
	return slices.Compact(slices.Sorted(slices.Values(states)))
}

// attempt is the step of the states between which a row moves freely, since a failure may be tried again.
const attempt = 1

// steps numbers the stages in their usual order. A cancellation has no place in it: it can both
// precede and follow a payment.
var steps = map[heuristic.Stage]int{
	heuristic.StageWaiting: attempt, heuristic.StageRunning: attempt, heuristic.StageFailed: attempt, heuristic.StageExpired: attempt,
	heuristic.StageConfirmed: 2, heuristic.StagePaid: 2, heuristic.StageSucceeded: 2,
	heuristic.StageShipped: 3, heuristic.StageDelivered: 4, heuristic.StageCompleted: 5, heuristic.StageRefunded: 6,
}

// usualTransitions returns the order that the names of states suggest: each leads to the others of
// its step and to those of the next. It is empty unless there are two steps.
func usualTransitions(states []string) map[string][]string {
	has := func(stage heuristic.Stage) bool {
		return slices.ContainsFunc(states, func(s string) bool { return heuristic.StageOf(s) == stage })
	}
	byStep := map[int][]string{}
	for _, state := range states {
		stage := heuristic.StageOf(state)
		isAmbiguous := stage == heuristic.StageRunning && has(heuristic.StageShipped) // an order is processed after its payment
		if steps[stage] > 0 && !isAmbiguous && plainState.MatchString(state) {
			byStep[steps[stage]] = append(byStep[steps[stage]], state)
		}
	}
	if len(byStep) < 2 || has(heuristic.StageAlternating) {
		return nil
	}
	transitions, next := map[string][]string{}, []string(nil)
	for _, step := range slices.Backward(slices.Sorted(maps.Keys(byStep))) {
		for i, state := range byStep[step] {
			if to := slices.Concat(byStep[step][:i], byStep[step][i+1:], next); len(to) > 0 {
				transitions[state] = to
			}
		}
		next = byStep[step]
	}
	return transitions
}
