// Package judge decides whether the outcome of a scenario passes or fails, taking the test's calls
// of Service.Accept, which tolerate known failures, into account. It groups the failures of a test
// by their causes, and writes their reports.
//
// In this package, "program" means the service of an end-to-end test, which runs as a separate
// process.
package judge

import (
	"fmt"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/deliverytest/internal/fault"
	"github.com/deliverylint/deliverylint/deliverytest/internal/plan"
)

// This file decides whether each scenario passes, and keeps what the reports at the end of a test
// need.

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

// Placeholder stands for the reason in the call of Service.Accept that a report suggests for
// tolerating a failure. The user must replace it with a real reason.
const Placeholder = "REASON"

// A Judge decides which scenarios of one test pass, and remembers the failed scenarios for the
// final reports.
type Judge struct {
	// Method is the method of Service that the test has called, such as Messages or Requests.
	Method plan.Method
	// Accepted lists the known failures that the test tolerates through calls of Accept.
	Accepted []Acceptance
	// AcksEarly is true if the program acknowledges a message before it has finished the work, or
	// not at all.
	AcksEarly bool
	// Locate returns the position in the service's source, such as "orders.go:42", of the statement
	// or publish with the given text, or "" if the position is unknown. Locate may be nil.
	Locate func(text string) string

	// used holds the first argument of each call of Service.Accept that has tolerated a failure of
	// some scenario, so that unneeded calls can be reported.
	used []string
	// tolerated describes the differences in final states that [Tolerance] has found harmless by
	// itself, such as a relay's duplicate with the same ID, each with its reason.
	tolerated []string
	// withoutFault holds the names of the scenarios that ran without their fault, because the
	// service never made the statement or call at which the fault was to be injected.
	withoutFault []string
	// failed holds the scenarios that have failed so far, in the order in which they were judged.
	failed []*failure
	// hidden holds the wrong results of the scenarios that a call of Service.Accept tolerates
	// whatever their result is, as Accept("crash at COMMIT", reason) does.
	hidden []hiddenResult
}

// A hiddenResult is a wrong result of a scenario that the test tolerates as a whole, as with
// Accept("crash at COMMIT", reason). That call of Accept also tolerates the same wrong result in
// each later scenario that lists the first scenario's kind of fault in
// [plan.Scenario.RepeatedKinds]. For example, a restart can cause the same wrong results as a
// crash.
type hiddenResult struct {
	// what is the first argument of the call of Service.Accept that tolerates the scenario, such as
	// "crash at COMMIT".
	what string
	// kind is the kind of fault, such as a crash, of the scenario whose failure the test tolerates.
	kind *fault.Kind
	// wrongResult is the name of the wrong result, such as "missing orders".
	wrongResult string
}

// A failure is a scenario that has ended with wrong results which the test does not tolerate with
// Service.Accept.
type failure struct {
	// Scenario says which messages the failed run has delivered, and which faults it has injected.
	*plan.Scenario
	// Outcome holds the differences or the error, and the trace, of the run that has failed.
	*Outcome
	// wrongResults lists the scenario's wrong results, such as a missing row, that the test does
	// not tolerate with Service.Accept.
	wrongResults []wrongResult
	// pattern is the value for go test's -run flag that repeats only this scenario.
	pattern string
}

// A Verdict says whether a scenario passes, and holds the text that the scenario's subtest prints.
type Verdict struct {
	// Accepted has a line to log for each call of Service.Accept that has tolerated a wrong result
	// of the scenario.
	Accepted []string
	// Failure briefly describes what went wrong, and is empty if the scenario passes. The full
	// report with the trace comes from [Judge.Causes].
	Failure string
	// IsMisuse is true if the failure comes from the test's setup or its machine rather than from
	// the service, so that further scenarios would fail in the same way.
	IsMisuse bool
}

// Decide says whether the scenario s passes, given the differences or the error in o. The scenario
// passes if it has no wrong results, or if the test's calls of Service.Accept tolerate each wrong
// result or the whole scenario. Otherwise Decide remembers the failure for [Judge.Causes]. pattern
// is the value for go test's -run flag that repeats the scenario.
func (j *Judge) Decide(s *plan.Scenario, o *Outcome, pattern string) (v Verdict) {
	if o.Err != nil && o.problem() == Misuse {
		text := fmt.Sprintf("cannot tell what happens if %s: %v.\nWhat happened:\n%s",
			s.When, o.Err, o.Trace.Located(j.Locate))
		return Verdict{IsMisuse: true, Failure: text}
	}
	j.tolerated = addNew(j.tolerated, o.Tolerated...)
	if o.LacksOperation {
		j.withoutFault = append(j.withoutFault, s.Name())
	}
	// use returns the test's first call of Service.Accept whose first argument satisfies covers,
	// and records that the call was needed.
	use := func(covers func(what string) bool) (Acceptance, bool) {
		i := slices.IndexFunc(j.Accepted, func(a Acceptance) bool { return covers(a.What) })
		if i < 0 {
			return Acceptance{}, false
		}
		a := j.Accepted[i]
		j.used = addNew(j.used, a.What)
		v.Accepted = addNew(v.Accepted, fmt.Sprintf("accepted %s: %s", a.What, a.Reason))
		return a, true
	}
	unaccepted := slices.DeleteFunc(j.wrongResultsOf(s, o), func(w wrongResult) bool {
		_, ok := use(func(what string) bool {
			return covers(what, s.Kind, w) || slices.ContainsFunc(s.RepeatedKinds(), func(kind *fault.Kind) bool {
				return covers(what, kind, w) || slices.Contains(j.hidden, hiddenResult{what, kind, w.name})
			})
		})
		return ok
	})
	if len(unaccepted) == 0 {
		return v
	}
	a, ok := use(func(what string) bool { return coversScenario(what, s, o) })
	if ok {
		for _, w := range unaccepted {
			j.hidden = addNew(j.hidden, hiddenResult{a.What, s.Kind, w.name})
		}
		return v
	}
	j.failed = append(j.failed, &failure{s, o, unaccepted, pattern})
	v.Failure = describe(s, unaccepted, 3)
	return v
}

// describe returns a text such as "if message 1 comes twice, ..." that lists the wrong results of
// the scenario s, one on each line. Wrong results beyond the given limit are only counted.
func describe(s *plan.Scenario, wrongResults []wrongResult, limit int) string {
	text := "if " + s.When + ", " + wrongResults[0].text
	if wrongResults[0].isInconclusive() {
		text = "cannot tell what happens if " + s.When + ": " + wrongResults[0].text
	}
	for _, w := range wrongResults[1:min(limit, len(wrongResults))] {
		text += "\nand " + w.text
	}
	if len(wrongResults) > limit {
		text += fmt.Sprintf("\nand %d more", len(wrongResults)-limit)
	}
	return text
}

// Notes returns lines for the test's log. They list the differences that the library has found
// harmless by itself, and the scenarios that ran without their fault.
func (j *Judge) Notes() (notes []string) {
	if len(j.tolerated) > 0 {
		notes = append(notes, "tolerated "+strings.Join(j.tolerated, "; "))
	}
	if len(j.withoutFault) > 0 {
		notes = append(notes, "in these scenarios the service does not make the operation at which "+
			"the fault was to be injected, so they ran without it: "+strings.Join(j.withoutFault, "; "))
	}
	return notes
}

// Unneeded returns an error for each call of Service.Accept that has not tolerated a failure of any
// scenario, and that the user should therefore remove.
func (j *Judge) Unneeded() (errs []error) {
	for _, a := range j.Accepted {
		if !slices.Contains(j.used, a.What) {
			err := fmt.Errorf("no scenario of %s needs Accept(%q) at %s; remove it", j.Method, a.What, a.At)
			errs = append(errs, err)
		}
	}
	return errs
}

// addNew appends to list each of the elements that list does not contain yet, and returns the
// result.
func addNew[T comparable](list []T, elements ...T) []T {
	for _, e := range elements {
		if !slices.Contains(list, e) {
			list = append(list, e)
		}
	}
	return list
}
