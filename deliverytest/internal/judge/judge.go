// Package judge decides what the outcome of a trial means, and words the failures of a test by their causes.
package judge

import (
	"fmt"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/deliverytest/internal/fault"
	"github.com/deliverylint/deliverylint/deliverytest/internal/plan"
)

// An Acceptance is a known failure that a test tolerates. At is the position of the call that says so.
type Acceptance struct {
	What   string
	Reason string
	At     string
}

// Placeholder stands for the reason in a suggested acceptance.
const Placeholder = "REASON"

// A Judge gives the verdicts of one test.
type Judge struct {
	Method   plan.Method
	Accepted []Acceptance
	// AcksEarly reports whether the program acknowledges before its work.
	AcksEarly bool
	// Locate, if set, returns the source line of the step with the given text, or "".
	Locate func(text string) string

	// needed holds the acceptances that a trial has used, and excused what [Allowance] has let pass.
	used      []string
	tolerated []string
	// faultless holds the names of the trials that have lacked their step.
	withoutFault []string
	failed       []*failure
	hidden       []hiddenResult
}

// A hiddenResult is one that a check has shown in a run which an acceptance names as a whole.
type hiddenResult struct {
	what        string
	kind        *fault.Kind
	wrongResult string
}

// A failure is a run with harms that nothing accepts. pattern is the value of -run that repeats it.
type failure struct {
	*plan.Scenario
	*Outcome
	wrongResults []wrongResult
	pattern      string
}

// A Verdict is what the subtest of a trial prints.
type Verdict struct {
	// Accepted has a line for each acceptance that it has used.
	Accepted []string
	// Failure is empty if it passes. The story is left to [Judge.Causes].
	Failure string
	// IsMisuse reports whether the test itself is at fault, so that further trials would fail alike.
	IsMisuse bool
}

// Decide returns the verdict on a trial. pattern is the value of -run that repeats it.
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

// describe returns a sentence about the harms of a trial, with a line for each up to a limit.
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

// Notes returns lines about the differences that needed no acceptance, and about the runs that have met no fault.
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

// Unneeded returns an error for each acceptance that no trial has used.
func (j *Judge) Unneeded() (errs []error) {
	for _, a := range j.Accepted {
		if !slices.Contains(j.used, a.What) {
			err := fmt.Errorf("no scenario of %s needs Accept(%q) at %s; remove it", j.Method, a.What, a.At)
			errs = append(errs, err)
		}
	}
	return errs
}

// addNew appends those of the elements that list lacks.
func addNew[T comparable](list []T, elements ...T) []T {
	for _, e := range elements {
		if !slices.Contains(list, e) {
			list = append(list, e)
		}
	}
	return list
}
