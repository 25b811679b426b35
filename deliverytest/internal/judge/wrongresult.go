package judge

import (
	"errors"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/deliverytest/internal/fault"
	"github.com/deliverylint/deliverylint/deliverytest/internal/plan"
	"github.com/deliverylint/deliverylint/deliverytest/internal/state"
	"github.com/deliverylint/deliverylint/deliverytest/internal/words"
)

// This file names what is wrong with an outcome. Users store these names in their acceptances.

const (
	// ignoredErrors names one bug that shows at each step: the handler, or its loop, acknowledges after an error.
	ignoredErrors = "ignored errors"
	// earlyAck names the doubt about a program that gives no sign of having handled a message.
	earlyAck = "early acknowledgement"
)

// A wrongResult is one thing that is wrong with an outcome. Unless it is a problem or a doubt, it is a difference.
type wrongResult struct {
	name string
	text string
	state.Difference
	// isLastUse is set if it seems to be about a time that only records when a row was used. That changes the advice, and not the verdict.
	isLastUse bool
}

func (j *Judge) wrongResultsOf(s *plan.Scenario, o *Outcome) (wrongResults []wrongResult) {
	switch {
	case o.Err != nil:
		return []wrongResult{{name: string(o.problem()), text: o.Err.Error()}}
	case len(o.Differences) == 0 && j.AcksEarly && len(s.Faults) == 0:
		// After a fault, the right result shows that the work is done. Otherwise it may be what a pending duplicate will spoil.
		return []wrongResult{{
			name: earlyAck,
			text: "the program acknowledges before its work or not at all, so that nothing shows when that is done",
		}}
	}
	for _, d := range o.Differences {
		isNonTimeInSameSource := func(other state.Difference) bool { return other.Source == d.Source && !other.IsTime() }
		isLastUse := d.IsTime() && words.LastUse.MatchString(d.Field) &&
			!slices.ContainsFunc(o.Differences, isNonTimeInSameSource)
		w := wrongResult{d.Name, d.Text, d, isLastUse}
		switch { // to accept a double credit must not hide a lost one
		case d.Excess() > 0:
			w.name += " too high"
		case d.Excess() < 0:
			w.name += " too low"
		case d.Lateness() > 0:
			w.name += " too late"
		case d.Lateness() < 0:
			w.name += " too early"
		}
		if !slices.ContainsFunc(wrongResults, func(other wrongResult) bool { return other.text == w.text }) {
			wrongResults = append(wrongResults, w)
		}
	}
	return wrongResults
}

// problem returns the kind of o.Err. Any other error is the test's.
func (o *Outcome) problem() ProblemKind {
	if p := new(Problem); errors.As(o.Err, &p) {
		return p.Kind
	}
	return Misuse
}

// isDoubt reports whether h shows no harm, but leaves it open.
func (w wrongResult) isInconclusive() bool {
	return w.name == earlyAck || w.name == string(TimedOut) || w.name == string(Unreached)
}

// covers reports whether an acceptance names h in a run of the given check.
//
// Its form is "CHECK, CHECK: HARM, HARM; CHECK: HARM". Copies and the early acknowledgement may also stand alone, for each check.
func covers(what string, kind *fault.Kind, w wrongResult) bool {
	if what == w.name && (w.Kind == state.Duplicate || w.name == earlyAck) {
		return true
	}
	namesResult := func(name string) bool { return name != "" && (name == w.name || name == w.Name) }
	return slices.ContainsFunc(append(strings.Split(what, "; "), what), func(clause string) bool {
		faultNames, wrongResults, _ := strings.Cut(clause, ": ")
		return slices.ContainsFunc(strings.Split(faultNames, ", "), kind.IsNamed) &&
			slices.ContainsFunc(append(strings.Split(wrongResults, ", "), wrongResults), namesResult)
	})
}

// coversRun reports whether an acceptance names a whole run, whatever its harms: by its step, or by a kind of bug.
func coversScenario(what string, s *plan.Scenario, o *Outcome) bool {
	switch {
	case what == ignoredErrors:
		return o.IsSwallowed
	case what == s.Kind.Name && s.Kind.IsAcceptedByName:
		return true
	case what == fault.AnyFault.String()+s.Place():
		return s.Kind.IsIn(fault.AnyFault)
	}
	return len(s.Faults) > 0 && what == s.Label()
}
