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

// This file names the wrong results of a scenario, and matches those names against the arguments of
// Service.Accept, by which a test tolerates known failures. Users store the names in their tests,
// so the names must not change.

const (
	// ignoredErrors is the argument of Service.Accept that tolerates every scenario in which the
	// service acknowledges a message although a statement or call has returned an error. That
	// single bug would otherwise need an Accept for each statement.
	ignoredErrors = "ignored errors"
	// earlyAck names the inconclusive result for a program that acknowledges before its work or not
	// at all, so that the test cannot tell when a message has been handled.
	earlyAck = "early acknowledgement"
)

// A wrongResult is one reason for which a scenario fails: a difference in the final state, a
// [Problem] such as a panic, or an early acknowledgement.
type wrongResult struct {
	// name is the text by which a test tolerates the wrong result in a call of Service.Accept, such
	// as "missing orders" or "accounts.balance too high".
	name string
	// text describes the wrong result in a report.
	text string
	// Difference says which row, message or field of the final state is wrong, and how. It is zero
	// for an error such as a panic, and for an early acknowledgement.
	state.Difference
	// isLastUse is true if the difference is in a timestamp that seems to record only when a row
	// was last used, such as last_seen_at. The scenario still fails, but the report suggests
	// leaving the column out with Service.Ignore.
	isLastUse bool
}

// wrongResultsOf returns everything that is wrong with the outcome o of the scenario s, including
// what the test tolerates with Service.Accept.
func (j *Judge) wrongResultsOf(s *plan.Scenario, o *Outcome) (wrongResults []wrongResult) {
	switch {
	case o.Err != nil:
		return []wrongResult{{name: string(o.problem()), text: o.Err.Error()}}
	case len(o.Differences) == 0 && j.AcksEarly && len(s.Faults) == 0:
		// Report the scenario as inconclusive. The program acknowledges before its work, so the
		// final state may be right only because the program has not handled the duplicate message
		// yet. After an injected fault, by contrast, a right final state shows that the work is
		// done.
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
		// The name includes the direction of the difference, so that accepting a double credit does
		// not also hide a lost credit.
		switch {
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

// problem returns the kind of the [Problem] in o.Err. It returns Misuse if o.Err is any other
// error.
func (o *Outcome) problem() ProblemKind {
	if p := new(Problem); errors.As(o.Err, &p) {
		return p.Kind
	}
	return Misuse
}

// isInconclusive reports whether w leaves open if the service has a bug. That is so for an early
// acknowledgement, a timeout, and a fault that could not be injected.
func (w wrongResult) isInconclusive() bool {
	return w.name == earlyAck || w.name == string(TimedOut) || w.name == string(Unreached)
}

// covers reports whether what, the first argument of a call of Service.Accept, tolerates the wrong
// result w under the given kind of fault. The grammar of what is:
//
//	what   = clause { "; " clause }
//	clause = fault { ", " fault } ": " result { ", " result }
//
// An example is "crash, race: missing orders; redelivery: accounts.balance too high". A fault is
// the name of a kind or of a class of faults. A result without a direction, such as
// "accounts.balance", covers both "too high" and "too low". A duplicate, such as
// "copies of orders", and "early acknowledgement" may also stand alone, and then apply to every
// fault.
//
// The name of a result may itself contain a separator, so each list is also tried unsplit.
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

// coversScenario reports whether what, the first argument of a call of Service.Accept, tolerates
// the whole scenario s, whatever its wrong results are. These forms do:
//
//   - "ignored errors", if the service has acknowledged its message after an error;
//   - a kind of fault alone, such as "race", if the kind has [fault.Kind.IsAcceptedByName];
//   - "fault" and an operation, such as "fault at COMMIT", if s injects a crash, an error or
//     another fault of the class [fault.AnyFault] at that operation;
//   - the scenario's label, such as "crash at COMMIT".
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
