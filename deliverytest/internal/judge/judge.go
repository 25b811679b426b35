// Package judge decides whether the outcome of a scenario passes or fails, taking the test's calls
// of Service.Accept, which tolerate known failures, into account. It groups the failed scenarios of
// a test, and writes their reports.
//
// Two scenarios share a report only if they have exactly the same wrong results, and their faults
// are of the same family; see [Judge.familyOf]. The call of Service.Accept that a report suggests
// names those results as one set. A name such as "attempts" may choose the advice in a report, but
// never its verdict.
//
// In this package, "program" means the service of an end-to-end test, which runs as a separate
// process.
package judge

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/deliverytest/internal/fault"
	"github.com/deliverylint/deliverylint/deliverytest/internal/plan"
	"github.com/deliverylint/deliverylint/deliverytest/internal/state"
)

// This file decides whether each scenario passes, and groups the scenarios that have failed.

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
	// FaultFree is the final state of the fault-free run.
	FaultFree state.Snapshot
	// Locate returns the position in the service's source, such as "orders.go:42", of the statement
	// or publish with the given text, or "" if the position is unknown. Locate may be nil.
	Locate func(text string) string
	// Repeat runs each of the given scenarios once more, and returns their outcomes in the same
	// order. A scenario may occur several times.
	Repeat func([]*plan.Scenario) []*Outcome
	// AddedByRestart returns the messages and HTTP calls that the service sends if it is merely
	// restarted between the test's messages, and that the fault-free run lacks.
	AddedByRestart func() []state.Difference

	// judged counts the scenarios that have been judged so far.
	judged int
	// used holds each call of Service.Accept that has tolerated a failure of some scenario, so that
	// unneeded calls can be reported.
	used []Acceptance
	// tolerated describes the differences in final states that [Tolerance] has found harmless by
	// itself, such as a relay's duplicate with the same ID, each with its reason.
	tolerated []string
	// skipped holds the names of the scenarios that have shown nothing wrong, but have not reached
	// their fault.
	skipped []string
	// failed holds the failures so far, in the order in which their scenarios were judged.
	failed []*failure
}

// A failure is a run of a scenario that has ended with wrong results which the test does not
// tolerate with Service.Accept. A result that stands alone, such as a wrong order, is a failure by
// itself.
type failure struct {
	// Scenario says which messages the failed run has delivered, and which faults it has injected.
	*plan.Scenario
	// Outcome holds the differences or the error, and the trace, of the run that has failed.
	*Outcome
	// results lists the wrong results, such as a missing row. It is never empty.
	results []wrongResult
	// tries holds the outcomes of all runs of the scenario so far, including the failed run.
	tries []*Outcome
	// pattern is the value for go test's -run flag that repeats only this scenario.
	pattern string
}

// A Status says how a scenario has ended.
type Status int

const (
	// Passed means that the scenario has met its fault, and has no wrong result that the test does
	// not tolerate.
	Passed Status = iota
	// Skipped means that the scenario has shown nothing wrong, but has not reached its fault.
	Skipped
	// Failed means that the scenario has a wrong result, which [Judge.Reports] describes.
	Failed
	// Aborted means that the test's setup or its machine has ended the scenario, so that further
	// scenarios would fail in the same way.
	Aborted
)

// A Verdict says whether a scenario passes, and holds the text that the scenario's subtest prints.
type Verdict struct {
	// Status says whether the scenario has passed.
	Status Status
	// Text says why the scenario was skipped or aborted, or which calls of Service.Accept have let
	// it pass. It is empty for a failure.
	Text string
}

// Decide says whether the scenario s passes, given the outcomes of its runs. The scenario passes if
// the test's calls of Service.Accept tolerate each wrong result of each run. Otherwise Decide
// remembers the failure for [Judge.Reports]. pattern is the value for go test's -run flag that
// repeats the scenario.
func (j *Judge) Decide(s *plan.Scenario, outcomes []*Outcome, pattern string) Verdict {
	j.judged++
	if len(outcomes) == 0 {
		return Verdict{Passed, s.WhyNoRun}
	}
	failedBefore := len(j.failed)
	fail := func(o *Outcome, results ...wrongResult) {
		tries := slices.DeleteFunc(slices.Clone(outcomes), func(other *Outcome) bool { return other.Variant != o.Variant })
		j.failed = append(j.failed, &failure{cmp.Or(o.Variant, s), o, results, tries, pattern})
	}
	var accepted []string
	for _, o := range outcomes {
		if o.Err != nil && o.problem() == Misuse {
			return Verdict{Aborted, j.explainMisuse(cmp.Or(o.Variant, s), o)}
		}
		j.tolerated = addNew(j.tolerated, o.Tolerated...)
		results, used := j.unaccepted(cmp.Or(o.Variant, s), o)
		j.used = addNew(j.used, used...)
		for _, c := range o.KeyConflicts {
			if i := slices.IndexFunc(j.Accepted, c.IsCoveredBy); i >= 0 {
				j.used = addNew(j.used, j.Accepted[i])
			}
		}
		for _, a := range used {
			accepted = addNew(accepted, fmt.Sprintf("accepted %s: %s", a.What, a.Reason))
		}
		if set := slices.DeleteFunc(slices.Clone(results), wrongResult.standsAlone); len(set) > 0 {
			fail(o, set...)
		}
		for _, w := range results {
			if w.standsAlone() {
				fail(o, w)
			}
		}
	}
	switch {
	case len(j.failed) > failedBefore:
		return Verdict{Status: Failed}
	case !slices.ContainsFunc(outcomes, func(o *Outcome) bool { return !o.LacksOperation }):
		j.skipped = append(j.skipped, s.Name())
		return Verdict{Skipped, "the service does not make the operation at which the fault was to be injected"}
	}
	return Verdict{Passed, strings.Join(accepted, "\n")}
}

// A group holds the failures that share one report. They have the same wrong results, and their
// faults are of the same family.
type group struct {
	// failure is the failure that the report shows.
	*failure
	// family is the family of the group's faults; see [Judge.familyOf].
	family string
	// members holds all failures of the group, in the order in which they were judged.
	members []*failure
}

// admits reports whether f has the wrong results of g. A lost transfer and a doubled one differ, although their names do not.
func (g *group) admits(f *failure) bool {
	isOpposed := func(member *failure) bool {
		return areOpposed(member.results, f.results)
	}
	return slices.Equal(namesOf(g.results), namesOf(f.results)) && !slices.ContainsFunc(g.members, isOpposed)
}

// familyOf returns the family of faults to which the failure f belongs:
//
//   - "redelivery", if f's fault delivers a message again, and a plain duplicate has the same wrong
//     results. A missing inbox thus gets one report, and not one for each kind of fault.
//   - "fault", for any other crash or error.
//   - "", for a result that stands alone.
//   - The family or else the name of f's kind of fault, such as "race", in any other case.
func (j *Judge) familyOf(f *failure) string {
	isAlikeDuplicate := func(other *failure) bool {
		return other.Kind.IsPlainDuplicate && slices.Equal(namesOf(other.results), namesOf(f.results))
	}
	isOpposedDuplicate := func(other *failure) bool {
		return isAlikeDuplicate(other) && areOpposed(other.results, f.results)
	}
	switch {
	case f.results[0].standsAlone():
		return ""
	case f.Kind.IsIn(fault.AnyFault) && slices.ContainsFunc(j.failed, isOpposedDuplicate): // the transfer is lost, not doubled
		return fault.AnyFault.String()
	case f.Kind.IsIn(fault.Redelivery) && slices.ContainsFunc(j.failed, isAlikeDuplicate):
		return fault.Redelivery.String()
	case f.Kind.IsIn(fault.AnyFault):
		return fault.AnyFault.String()
	}
	return cmp.Or(f.Kind.Family, f.Kind.Name)
}

// groups groups the failures so far. Each group shows its first plain duplicate, or else the first
// failure of the kind of fault that comes first in [fault.Table], which starts with the plainest kinds.
func (j *Judge) groups() (groups []*group) {
	for _, f := range j.failed {
		family := j.familyOf(f)
		i := slices.IndexFunc(groups, func(g *group) bool { return g.family == family && g.admits(f) })
		if i < 0 {
			groups, i = append(groups, &group{failure: f, family: family}), len(groups)
		}
		g := groups[i]
		g.members = append(g.members, f)
		isPlainer := f.Kind.IsPlainDuplicate || slices.Index(fault.Table, f.Kind) < slices.Index(fault.Table, g.Kind)
		if isPlainer && !g.Kind.IsPlainDuplicate {
			g.failure = f
		}
	}
	return groups
}

// repeat runs the scenario that each group shows again, until the scenario has had three runs, to
// find the failures that depend on chance. A repeat never removes a failure. A result that stands
// alone and a timeout need no repeats, since these would not change the suggested Accept.
func (j *Judge) repeat(groups []*group) {
	const tries = 3
	var scenarios []*plan.Scenario
	var owners []*group
	for _, g := range groups {
		for n := len(g.tries); n < tries && g.family != "" && g.problem() != TimedOut; n++ {
			scenarios = append(scenarios, g.Scenario)
			owners = append(owners, g)
		}
	}
	for i, o := range j.Repeat(scenarios) {
		owners[i].tries = append(slices.Clip(owners[i].tries), o)
	}
}

// frequency returns in how many runs the scenario of f has had just the wrong results of f, and
// how many runs there were. A run that ended before its fault for an unrelated reason does not count.
func (j *Judge) frequency(f *failure) (shown, runs int) {
	for _, o := range f.tries {
		results, _ := j.unaccepted(f.Scenario, o)
		results = slices.DeleteFunc(results, func(w wrongResult) bool {
			return (w.standsAlone() || f.results[0].standsAlone()) && w.name != f.results[0].name
		})
		switch {
		case slices.Equal(namesOf(results), namesOf(f.results)):
			shown++
			runs++
		case o.Err == nil || o.problem() != RareExit && o.problem() != Misuse:
			runs++
		}
	}
	return shown, runs
}

// acceptance returns the first argument of the call of Service.Accept that tolerates g: its wrong
// results as one set, under the kinds of fault that have shown them. It never shortens those kinds
// to "fault", which would let a tolerated error cover a crash, nor to "redelivery" if the names do not
// tell a duplicate from a loss.
func (j *Judge) acceptance(g *group) string {
	var kinds []string
	for _, kind := range fault.Table {
		if slices.ContainsFunc(g.members, func(f *failure) bool { return f.Kind == kind }) {
			kinds = append(kinds, kind.Name)
		}
	}
	if g.family == fault.Redelivery.String() && len(kinds) > 1 && !goBothWays(g.results) {
		kinds = []string{g.family}
	}
	what := strings.Join(namesOf(g.results), together)
	if g.family != "" {
		what = strings.Join(kinds, ", ") + ": " + what
	}
	if shown, runs := j.frequency(g.failure); shown < runs && g.family != "" || g.results[0].isOfChance() {
		return sometimes + what
	}
	return what
}

// Unneeded returns an error for each call of Service.Accept that has not tolerated a failure of any
// scenario, and that the user should therefore remove. A call that starts with "sometimes" may stay
// unused.
func (j *Judge) Unneeded() (errs []error) {
	for _, a := range j.Accepted {
		if !slices.Contains(j.used, a) && !strings.HasPrefix(a.What, sometimes) {
			errs = append(errs, fmt.Errorf("no scenario of %s needs Accept(%q) at %s; remove it. "+
				"If its failure depends on chance, write %q instead", j.Method, a.What, a.At, sometimes+a.What))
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
