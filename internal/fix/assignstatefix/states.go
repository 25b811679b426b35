package assignstatefix

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/fix/rewrite"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file guards a write by the declared final states and transitions:
//
//	UPDATE payments SET status = 'failed' WHERE id = $1 AND status NOT IN ('paid', 'refunded')
//
// A guard lists the states to keep rather than those to replace, so that a state which the
// settings omit blocks nothing.

const stateMessage = "leave a row alone that is in a later state"

// A rule lists the stored states that a new one must not replace. The value "" stands for any other new state.
type rule struct {
	value string
	kept  []string
}

// isConstant reports whether all messages make w store the same state.
func (w *write) isConstant() bool { return !w.Open && len(w.Values) == 1 }

// plainState matches values that need no escaping in SQL, Go or a format string.
var plainState = regexp.MustCompile(`^[\pL\pN_ ./-]+$`)

// rules returns what the declared states demand of w. A rule for any state comes last.
func (w *write) rules() (rules []rule, err error) {
	if w.isConstant() {
		rules = []rule{{kept: w.column.Protected(w.Values[0])}}
	} else {
		for _, value := range w.column.States() {
			if w.Open || slices.Contains(w.Values, value) {
				rules = append(rules, rule{value, w.column.Protected(value)})
			}
		}
		rules = append(rules, rule{kept: w.column.Final})
	}
	if rules = slices.DeleteFunc(rules, func(r rule) bool { return len(r.kept) == 0 }); len(rules) == 0 {
		return nil, errors.New("no known order of the states of " + w.Column + " rules out this write")
	}
	for _, state := range slices.Concat(w.column.States(), w.column.Final) {
		if !plainState.MatchString(state) {
			return nil, fmt.Errorf("the declared state %q would need escaping", state)
		}
		if !w.ColumnOf(w.Column).Accepts(state) {
			return nil, fmt.Errorf("the schema does not allow the declared state %q in %s", state, w.Column)
		}
	}
	if other := w.OtherColumn(); other != "" && !w.isObsoleteFailure(rules) {
		return nil, errors.New("the write also sets " + other + ", which an out-of-order message may still have to store")
	}
	// Other callers are no obstacle if the guard never stops them from changing the state.
	states, ok := w.StatesOfOtherCallers()
	if !ok || slices.ContainsFunc(states, func(state string) bool { return len(w.column.Protected(state)) > 0 }) {
		return nil, errShared
	}
	return rules, w.CheckOnlyCodeSets(w.Column)
}

// isObsoleteFailure reports whether w stores a failure, and is skipped only after a success. What
// goes with a failure, such as its reason or the release of a seat, is wrong then. What goes with
// any other state, such as the amount of a payment, is still due when it comes late.
func (w *write) isObsoleteFailure(rules []rule) bool {
	isNoSuccess := func(state string) bool { return steps[heuristic.StageOf(state)] <= attempt }
	return w.isConstant() && heuristic.StageOf(w.Values[0]) == heuristic.StageFailed && !slices.ContainsFunc(rules[0].kept, isNoSuccess)
}

// leavesStatesUnordered reports whether the settings name only final states, and a late message could
// still replace another state after their guard. With final: [canceled], a late "paid" replaces "shipped".
func (w *write) leavesStatesUnordered() bool {
	if len(w.column.Transitions) > 0 {
		return false
	}
	notFinal := func(states ...[]string) []string {
		all := slices.Compact(slices.Sorted(slices.Values(slices.Concat(states...))))
		return slices.DeleteFunc(all, func(state string) bool { return slices.Contains(w.column.Final, state) })
	}
	others, areConstant := w.StatesOfOtherWrites()
	switch {
	case w.Open: // a message may bring any state
		return true
	case len(notFinal(w.Values)) == 0: // a final state may replace any that is not
		return false
	}
	return !areConstant || len(notFinal(w.Values, others, w.knownStates())) > 1
}

// guardStates guards w by the declared states, or asks for the transitions if the final states do not suffice.
func (w *write) guardStates() []finding.Fix {
	if !w.leavesStatesUnordered() {
		return w.compareStates()
	}
	reason := "the settings name only the final states of " + heuristic.Unqualified(w.Column) + ", and an out-of-order message could still replace any other state"
	return append(w.proposeStates(reason), fix.Decline(reason)...) // the dry run of a proposal may meet a greater obstacle
}

// compareStates prefers a condition in the statement, which is atomic, to a test in Go code.
func (w *write) compareStates() []finding.Fix {
	if w.isField() {
		return w.returnIfLater()
	}
	fixes := w.addStateCondition()
	if fix.Offered(fixes) != nil || w.call == nil {
		return fixes
	}
	caller := *w
	if caller.RowWrite = w.Through(w.call); caller.RowWrite == nil {
		return fixes
	}
	return firstOffered(fixes, caller.returnIfLater())
}

func (w *write) addStateCondition() []finding.Fix {
	rules, err := w.rules()
	if err != nil {
		return fix.Declined(err)
	}
	isUniform := rules[0].value == "" // the kept states do not depend on the new one
	if rewrite.IsMongoUpdate(w.Site) && isUniform {
		return w.guardDocument(rules[0].kept)
	}
	u, err := w.update()
	query, isSQL := u.(*rewrite.SQL)
	switch {
	case err != nil:
	case w.CountsRows():
		// PostgreSQL counts a row whose value stays, but MySQL does not.
		canKeep := isUniform && isSQL && query.IsNumbered()
		if !canKeep || query.KeepWhere(w.Column, w.Column+sqlTest(" = ", " IN ", rules[0].kept)) != nil {
			err = errCounted
		}
	case isUniform:
		err = u.AndWhere(w.Column, func(stored string) string { return w.condition(w.Column, stored, isNoneOf(stored, rules[0].kept)) })
	default:
		err = w.addCases(u, rules)
	}
	if err != nil {
		return fix.Declined(err)
	}
	return w.offerUpdate(w.Site.Change(), u, stateMessage, w.stateAssumptions()...)
}

func (w *write) stateAssumptions() []string {
	if other := w.OtherColumn(); other != "" {
		return []string{"a failure that arrives after a success need not store " + other}
	}
	return nil
}

// addCases adds a condition with a line for each new state:
//
//	CASE $2
//		WHEN 'open' THEN status NOT IN ('paid', 'used')
//		WHEN 'paid' THEN status <> 'used'
//		ELSE TRUE END
func (w *write) addCases(u rewrite.Update, rules []rule) error {
	value, err := u.NewValue(w.Column)
	if t := u.Stored(w.Column).Type; err == nil && (t == nil || !ssax.IsString(t)) && !strings.HasPrefix(value, "$") {
		err = errors.New("the new value of " + w.Column + " is not a string")
	}
	return cmp.Or(err, u.AndWhere(w.Column, func(stored string) string {
		cases, otherwise := "CASE "+value, "TRUE"
		for _, r := range rules {
			if r.value == "" {
				otherwise = isNoneOf(stored, r.kept)
			} else {
				cases += "\nWHEN " + sqlValue(r.value) + " THEN " + isNoneOf(stored, r.kept)
			}
		}
		cases += "\nELSE " + otherwise + " END"
		if value == "?" || w.ColumnOf(w.Column).Type == "text" {
			return w.condition(w.Column, stored, cases)
		}
		return w.condition(w.Column, stored, stored+" = "+value, cases) // gives the parameter the column's type in PostgreSQL
	}))
}

func isNoneOf(stored string, states []string) string {
	return stored + sqlTest(" <> ", " NOT IN ", states)
}

// sqlTest returns a comparison with one state or with several, without its left side.
func sqlTest(one, several string, states []string) string {
	if len(states) == 1 {
		return one + sqlValue(states[0])
	}
	return several + "(" + strings.Join(slicex.Map(states, sqlValue), ", ") + ")"
}

// sqlValue quotes a number too, since databases convert it to the type of the column.
func sqlValue(state string) string {
	if state == "true" || state == "false" {
		return state
	}
	return "'" + state + "'"
}

// guardDocument adds the condition to the filter of a MongoDB update.
func (w *write) guardDocument(kept []string) []finding.Fix {
	if w.CountsRows() {
		return fix.Declined(errCounted)
	}
	values := slicex.Map(kept, func(state string) string {
		if _, err := strconv.Atoi(state); err == nil || sqlValue(state) == state {
			return state
		}
		return strconv.Quote(state)
	})
	e := w.Site.Edits()
	if err := cmp.Or(w.CheckAlone(nil), rewrite.ExcludeFromFilter(e, w.Site, w.Column, values)); err != nil {
		return fix.Declined(err)
	}
	return w.offer(e, stateMessage, w.stateAssumptions()...)
}
