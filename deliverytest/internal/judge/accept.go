package judge

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/deliverytest/internal/fault"
	"github.com/deliverylint/deliverylint/deliverytest/internal/plan"
	"github.com/deliverylint/deliverylint/deliverytest/internal/state"
)

// This file says what the first argument of a call of Service.Accept covers. Users store those
// arguments in their tests, so their meaning must not change.

const (
	// Placeholder stands for the reason in the call of Service.Accept that a report suggests for
	// tolerating a failure. The user must replace it with a real reason.
	Placeholder = "REASON"
	// sometimes starts an argument of Service.Accept that may stay unused, because its failure
	// depends on chance.
	sometimes = "sometimes "
	// together joins the wrong results that an argument of Service.Accept covers only if a scenario
	// has all of them.
	together = " + "
	// ignoredErrors is the argument of Service.Accept that tolerates every scenario in which the
	// service acknowledges a message although a statement or call has returned an error.
	ignoredErrors = "ignored errors"
)

// An Acceptance is one call of Accept, with which a test tolerates a known failure.
type Acceptance struct {
	// What is the first argument of Accept, which names the tolerated failure, such as
	// "crash: missing orders".
	What string
	// Reason is the user's explanation of why the failure is tolerated.
	Reason string
	// At is the file and line of the call of Accept, such as "orders_test.go:42".
	At string
}

// covered returns the names of the wrong results of one scenario that a tolerates under the given
// kind of fault. The grammar of a.What is:
//
//	what   = [ "sometimes " ] clause { "; " clause }
//	clause = fault { ", " fault } ": " set { ", " set }
//	set    = result { " + " result }
//
// An example is "crash, failure: missing ledger + wallets.cents too low". A fault is the name of a
// kind or of a class of faults. A set is covered only if the scenario has all of its results, so
// that tolerating a lost transfer does not tolerate half of a transfer. A result without a
// direction, such as "wallets.cents", covers both "too high" and "too low". A duplicate, such as
// "copies of orders", and a result that has a report of its own need no fault.
//
// The name of a result may itself contain a separator, so each list is also tried unsplit.
func (a Acceptance) covered(kind *fault.Kind, results []wrongResult) (names []string) {
	what := strings.TrimPrefix(a.What, sometimes)
	add := func(set ...string) {
		if !slices.ContainsFunc(set, func(name string) bool { return !slices.ContainsFunc(results, isNamed(name)) }) {
			names = append(names, set...)
		}
	}
	needsNoFault := func(w wrongResult) bool {
		return state.Matches(what, w.name) && (w.Kind == state.Duplicate || w.standsAlone())
	}
	if slices.ContainsFunc(results, needsNoFault) {
		add(what)
	}
	for _, clause := range append(strings.Split(what, "; "), what) {
		faults, sets, _ := strings.Cut(clause, ": ")
		if !slices.ContainsFunc(strings.Split(faults, ", "), kind.IsNamed) {
			continue
		}
		for _, set := range append(strings.Split(sets, ", "), sets) {
			add(strings.Split(set, together)...)
			add(set)
		}
	}
	return names
}

// isNamed returns a function that reports whether a wrong result has one of the names, with or
// without its direction. A name may have [state.Hidden] in place of a secret, as a report prints it.
func isNamed(names ...string) func(wrongResult) bool {
	return func(w wrongResult) bool {
		return slices.ContainsFunc(names, func(name string) bool {
			return state.Matches(name, w.name) || w.Name != "" && state.Matches(name, w.Name)
		})
	}
}

// coversScenario reports whether a tolerates the whole scenario s, whatever its wrong results are.
// These forms do:
//
//   - "ignored errors", if the service has acknowledged its message after an error;
//   - a kind of fault alone, such as "race", if the kind has [fault.Kind.IsAcceptedByName];
//   - "fault" and an operation, such as "fault at COMMIT", if s injects a crash, an error or
//     another fault of the class [fault.AnyFault] at that operation;
//   - the scenario's label, such as "crash at COMMIT".
func (a Acceptance) coversScenario(s *plan.Scenario, o *Outcome) bool {
	what := strings.TrimPrefix(a.What, sometimes)
	switch {
	case what == ignoredErrors:
		return o.IsSwallowed
	case what == s.Kind.Name && s.Kind.IsAcceptedByName:
		return true
	case state.Matches(what, fault.AnyFault.String()+s.Place()):
		return s.Kind.IsIn(fault.AnyFault)
	}
	return len(s.Faults) > 0 && state.Matches(what, s.Label())
}

// unaccepted returns the wrong results of the outcome o that the test does not tolerate, and the
// calls of Service.Accept that tolerate the other results.
func (j *Judge) unaccepted(s *plan.Scenario, o *Outcome) (rest []wrongResult, used []Acceptance) {
	// subtract matches each call against all results, so that two calls may cover the same result.
	subtract := func(kind *fault.Kind, results []wrongResult) (rest []wrongResult, used []Acceptance) {
		rest = slices.Clone(results)
		for _, a := range j.Accepted {
			if names := a.covered(kind, results); names != nil {
				used = append(used, a)
				rest = slices.DeleteFunc(rest, isNamed(names...))
			}
		}
		return rest, used
	}
	rest, used = subtract(s.Kind, j.wrongResultsOf(s, o))
	if o.Done != nil {
		// The wide name "fault", which no report of a request suggests, also covers a half-done
		// request by its differences from the closer end, as in "fault: missing publish:placed".
		if left, wide := subtract(&fault.Kind{Class: s.Kind.Class}, named(o.Differences)); len(left) == 0 {
			used = append(used, wide...)
			rest = slices.DeleteFunc(rest, func(w wrongResult) bool { return !w.standsAlone() })
		}
	}
	if i := slices.IndexFunc(j.Accepted, func(a Acceptance) bool { return a.coversScenario(s, o) }); i >= 0 && len(rest) > 0 {
		return nil, append(used, j.Accepted[i])
	}
	return rest, used
}
