// Package judge decides what the outcome of a trial means, and words its failure.
package judge

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/deliverytest/internal/plan"
	"github.com/deliverylint/deliverylint/deliverytest/internal/result"
)

// An Acceptance is a known failure that a test tolerates. At is the position of the call that says so.
type Acceptance struct{ What, Reason, At string }

const (
	// ignoredErrors names one bug that shows at each step: the handler, or its loop, acknowledges after an error.
	ignoredErrors = "ignored errors"
	// earlyAck names the doubt about a program that gives no sign of having handled a message.
	earlyAck = "early acknowledgement"
	// Placeholder stands for the reason in a suggested acceptance.
	Placeholder = "REASON"
)

// A Judge gives the verdicts of one test. Each depends on those before it.
type Judge struct {
	Question plan.Question
	Accepted []Acceptance
	// AcksEarly reports whether the program acknowledges before its work.
	AcksEarly bool

	// needed holds the acceptances that a trial has used, and told the failures whose story was printed.
	needed, told []string
	failed       []failure
}

// A failure is a trial that was reported.
type failure struct {
	*plan.Trial
	*Outcome
}

// A Verdict is what the subtest of a trial prints.
type Verdict struct {
	// Accepted has a line for each acceptance that it has used.
	Accepted []string
	// Failure is empty if it passes.
	Failure string
	// IsMisuse reports whether the test itself is at fault, so that further trials would fail alike.
	IsMisuse bool
}

// A harm is one thing that is wrong with an outcome, and the name under which it can be accepted.
type harm struct{ name, text string }

// Decide returns the verdict on a trial. pattern is the value of -run that repeats it.
func (j *Judge) Decide(t *plan.Trial, o *Outcome, pattern string) (v Verdict) {
	if o.Err != nil && o.problem() == Misuse {
		return Verdict{IsMisuse: true, Failure: fmt.Sprintf("cannot tell what happens if %s: %v.\nWhat happened:\n%s", t.When, o.Err, o.Story)}
	}
	accepts := func(name string) bool {
		i := slices.IndexFunc(j.Accepted, func(a Acceptance) bool { return a.What == name || a.What == anyFault(name) })
		if i >= 0 {
			j.needed = append(j.needed, j.Accepted[i].What)
			v.Accepted = append(v.Accepted, fmt.Sprintf("accepted %s: %s", name, j.Accepted[i].Reason))
		}
		return i >= 0
	}
	switch left := slices.DeleteFunc(j.harmsOf(t, o), func(h harm) bool { return accepts(h.name) }); {
	case len(left) == 0:
	case t.Fault.Kind != nil && accepts(t.Label()):
	case o.IsSwallowed && accepts(ignoredErrors):
	case t.Check == plan.RaceCheck && accepts(plan.RaceCheck):
	default:
		v.Failure = j.report(failure{t, o}, left, pattern)
	}
	return v
}

// problem returns the kind of o.Err. Any other error is the test's.
func (o *Outcome) problem() ProblemKind {
	if p := new(Problem); errors.As(o.Err, &p) {
		return p.Kind
	}
	return Misuse
}

func (o *Outcome) isInconclusive() bool { return o.problem() == TimedOut || o.problem() == Unreached }

func (j *Judge) harmsOf(t *plan.Trial, o *Outcome) (harms []harm) {
	switch {
	case o.Err != nil:
		return []harm{{t.Check + ": " + string(o.problem()), o.Err.Error()}}
	case len(o.Differences) == 0 && j.AcksEarly && t.Fault.Kind == nil:
		// After a fault, the right result shows that the work is done. Otherwise it may be what a pending duplicate will spoil.
		return []harm{{earlyAck, "the program acknowledges before its work, so that nothing shows when that is done"}}
	}
	for _, d := range o.Differences {
		if d.Kind == result.Copy { // whether copies do harm depends on their receiver, and not on the fault
			harms = append(harms, harm{d.Name, d.Text})
		} else {
			harms = append(harms, harm{t.Check + ": " + d.Name, d.Text})
		}
	}
	return harms
}

// anyFault returns a name with the word "fault" in place of a crash, a failure or an outage, which often show the same bug.
func anyFault(name string) string { return faultCheck.ReplaceAllString(name, "fault") }

var faultCheck = regexp.MustCompile(`^(?:crash|failure|outage)\b`)

// Unneeded returns an error for each acceptance that no trial has used.
func (j *Judge) Unneeded() (errs []error) {
	for _, a := range j.Accepted {
		if !slices.Contains(j.needed, a.What) {
			errs = append(errs, fmt.Errorf("no run of %s needs Accept(%q) at %s; remove it", j.Question, a.What, a.At))
		}
	}
	return errs
}

// report returns the text of a failure. Only the first with the same harms gets a story.
func (j *Judge) report(f failure, harms []harm, pattern string) string {
	const maxHarms = 10
	var lines, names, general []string
	for i, h := range harms {
		switch {
		case i > maxHarms:
		case i == maxHarms:
			lines = append(lines, fmt.Sprintf("and %d more differences", len(harms)-maxHarms))
		case i > 0:
			lines = append(lines, "and "+h.text)
		case f.isInconclusive(), h.name == earlyAck:
			lines = append(lines, "cannot tell what happens if "+f.When+": "+h.text)
		default:
			lines = append(lines, "if "+f.When+", "+h.text)
		}
		if !slices.Contains(names, h.name) {
			names, general = append(names, h.name), append(general, anyFault(h.name))
		}
	}
	key := strings.Join(general, "\n")
	isNew := !slices.Contains(j.told, key)
	if isNew {
		j.told = append(j.told, key)
		if len(f.Want) > 1 && j.Question == plan.Requests {
			lines = append(lines, "The request has neither all of its effects nor none.")
		}
		if f.IsStranded {
			lines = append(lines, "The relay has left a row unfinished. If a slower loop frees it, raise Timeout.")
		}
		lines = append(lines, "What happened (each letter is a process):", strings.TrimSuffix(f.Story.String(), "\n"))
	}
	lines = append(lines, fmt.Sprintf("To repeat this run: go test -run '%s'", pattern))
	calls := ""
	for _, name := range j.suggest(f, names) {
		calls += fmt.Sprintf(".Accept(%q, %q)", name, Placeholder)
	}
	lines, j.failed = append(lines, "If this is intended: "+calls), append(j.failed, f)
	if isNew && f.Fault.Kind != nil && strings.Contains(key, ": extra ") {
		lines = append(lines, "If what is extra is a dead letter or a log, list it in DeadLetters or Ignore.")
	}
	return strings.Join(lines, "\n")
}

// suggest returns what to accept for a failure whose harms have the given names. An acceptance also
// hides later bugs, so it is the narrowest one, until earlier failures show that a wider one is needed.
func (j *Judge) suggest(f failure, names []string) []string {
	hasFailed := func(isLike func(failure) bool) bool { return slices.ContainsFunc(j.failed, isLike) }
	switch {
	case f.Fault.Kind == nil: // there is no step to name
		return names
	case f.isInconclusive(), names[0] == earlyAck: // accepting a doubt should not hide a harm at the same step
		return names
	case len(names) == 1 && strings.HasPrefix(names[0], "copies of "): // whether copies do harm does not depend on the step
		return names
	case len(names) == 1 && f.Fault.Kind.IsRace(): // a race shows the same difference at many steps
		return names
	case f.Check == plan.RaceCheck && hasFailed(func(other failure) bool { return other.Check == f.Check && other.Fault.Step != f.Fault.Step }):
		return []string{plan.RaceCheck}
	case f.IsSwallowed && hasFailed(func(other failure) bool { return other.IsSwallowed && other.Fault.Step != f.Fault.Step }):
		return []string{ignoredErrors}
	case hasFailed(func(other failure) bool {
		return other.Check != f.Check && anyFault(other.Label()) == anyFault(f.Label())
	}):
		return []string{anyFault(f.Label())}
	}
	return []string{f.Label()}
}
