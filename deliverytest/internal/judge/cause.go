package judge

import (
	"fmt"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/deliverytest/internal/fault"
	"github.com/deliverylint/deliverylint/deliverytest/internal/plan"
	"github.com/deliverylint/deliverylint/deliverytest/internal/state"
)

// This file groups the failed runs of a test by their causes.
//
// A symptom is one harm under related checks. Two symptoms have the same cause if some run shows both, unless
// their natures differ: a crash may show a loss beside what each duplicate does, and those are two bugs.
// The acceptance of a cause lists each of its harms with just the checks that have shown it.

// A symptom is a harm with the runs that show it. family names the checks that count as related.
type symptom struct {
	wrongResult
	faultGroup string
	failures   []*failure
	kinds      []*fault.Kind
}

// A cause is a group of symptoms.
type cause []*symptom

// kindOf returns the check under which the named harm of f is reported: one that its trial repeats, if that shows the harm too.
func (j *Judge) kindOf(f *failure, name string) *fault.Kind {
	for _, kind := range f.RepeatedKinds() {
		if j.isShownBy(func(k *fault.Kind) bool { return k == kind }, name) {
			return kind
		}
	}
	return f.Kind
}

// familyOf returns the same name for the checks under which one bug does the same harm.
func (j *Judge) faultGroupOf(f *failure, w wrongResult) string {
	// The loser of a race does its work again, and so shows what a redelivery does. Any other harm of a race is a bug of its own.
	kind := j.kindOf(f, w.name)
	isRedelivery := kind.IsIn(fault.Redelivery)
	hasOwnWrongResult := slices.ContainsFunc(f.wrongResults, func(w wrongResult) bool {
		return !j.isShownBy(isAnyFault, w.name)
	})
	comesFromRepeatedWork := w.Kind == state.Extra || w.Kind == state.Duplicate ||
		j.isShownBy(isPlainDuplicate, w.name) || isRedelivery && !hasOwnWrongResult
	switch {
	case w.isLastUse, w.name == earlyAck:
		return ""
	case kind.RacesHandlers && comesFromRepeatedWork, !kind.RacesHandlers && isRedelivery:
		return fault.Redelivery.String()
	}
	return kind.Name
}

func (j *Judge) isShownBy(is func(*fault.Kind) bool, name string) bool {
	return slices.ContainsFunc(j.failed, func(f *failure) bool {
		return is(f.Kind) && slices.ContainsFunc(f.wrongResults, func(w wrongResult) bool { return w.name == name })
	})
}

func isAnyFault(k *fault.Kind) bool { return k.IsIn(fault.AnyFault) }

func isPlainDuplicate(k *fault.Kind) bool { return k.IsPlainDuplicate }

// A nature tells apart the symptoms of different bugs.
type traits struct {
	isDuplicate             bool
	isLastUse               bool
	isInconclusive          bool
	isShownByPlainDuplicate bool
}

func (s *symptom) traits() traits {
	return traits{
		isDuplicate:             s.Kind == state.Duplicate,
		isLastUse:               s.isLastUse,
		isInconclusive:          s.isInconclusive(),
		isShownByPlainDuplicate: slices.ContainsFunc(s.kinds, isPlainDuplicate),
	}
}

// class returns the narrowest names for the checks that show s.
func (s *symptom) faultNames() string {
	faults := 0
	for _, kind := range s.kinds {
		if isAnyFault(kind) {
			faults++
		}
	}
	class := fault.NoClass
	switch {
	case faults > 0 && slices.ContainsFunc(s.kinds, isPlainDuplicate):
		class = fault.Redelivery
	case faults > 1:
		class = fault.AnyFault
	}
	var names []string
	if class != fault.NoClass {
		names = append(names, class.String())
	}
	for _, kind := range s.kinds {
		if class == fault.NoClass || !kind.IsIn(class) {
			names = append(names, kind.Name)
		}
	}
	return strings.Join(names, ", ")
}

// shareCause reports whether one bug explains both symptoms.
func (j *Judge) shareCause(a, b *symptom) bool {
	isSwallowed := func(s *symptom) bool {
		return !slices.ContainsFunc(s.failures, func(f *failure) bool { return !f.IsSwallowed })
	}
	// Whether half a request shows as an extra row or as a missing one depends on its step.
	isPartialRequest := func(s *symptom) bool {
		return slices.ContainsFunc(s.failures, func(f *failure) bool {
			return len(f.Want) > 1 && j.Method == plan.Requests
		})
	}
	inBoth := slices.ContainsFunc(a.failures, func(f *failure) bool { return slices.Contains(b.failures, f) })
	isSameBug := isSwallowed(a) && isSwallowed(b) || isPartialRequest(a) && isPartialRequest(b)
	return a.traits() == b.traits() && (inBoth || a.faultGroup == b.faultGroup && isSameBug)
}

// Causes returns a report for each cause of the failures so far.
func (j *Judge) Causes() (reports []string) {
	var symptoms []*symptom
	for _, f := range j.failed {
		for _, w := range f.wrongResults {
			faultGroup := j.faultGroupOf(f, w)
			i := slices.IndexFunc(symptoms, func(s *symptom) bool {
				return s.name == w.name && s.faultGroup == faultGroup
			})
			if i < 0 {
				i = len(symptoms)
				symptoms = append(symptoms, &symptom{wrongResult: w, faultGroup: faultGroup})
			}
			symptoms[i].failures = addNew(symptoms[i].failures, f)
			symptoms[i].kinds = addNew(symptoms[i].kinds, j.kindOf(f, w.name))
		}
	}
	for len(symptoms) > 0 {
		c := cause{symptoms[0]}
		rest := symptoms[1:]
		for i := 0; i < len(c); i++ {
			rest = slices.DeleteFunc(rest, func(s *symptom) bool {
				isShared := j.shareCause(c[i], s)
				if isShared {
					c = append(c, s)
				}
				return isShared
			})
		}
		reports = append(reports, j.report(c))
		symptoms = rest
	}
	return reports
}

// report tells the story of the first run that shows most of c.
func (j *Judge) report(c cause) string {
	var shown *failure
	var wrongResults []wrongResult
	scenarioCount := 0
	for _, f := range j.failed {
		own := slices.DeleteFunc(slices.Clone(f.wrongResults), func(w wrongResult) bool {
			return !slices.ContainsFunc(c, func(s *symptom) bool {
				return s.name == w.name && slices.Contains(s.failures, f)
			})
		})
		isRepetition := !slices.ContainsFunc(own, func(w wrongResult) bool { return j.kindOf(f, w.name) == f.Kind })
		if len(own) > 0 {
			scenarioCount++
		}
		if len(own) > len(wrongResults) && (!isRepetition || shown == nil) {
			shown = f
			wrongResults = own
		}
	}
	lines := []string{describe(shown.Scenario, wrongResults, 10)}
	if len(shown.Want) > 1 && j.Method == plan.Requests && shown.Err == nil && wrongResults[0].Kind != state.Duplicate {
		lines = append(lines, "The request is not atomic: it has only some of its effects.")
	}
	if shown.IsStranded {
		lines = append(lines, "The relay has left a row unfinished. If a slower loop frees it, raise Timeout.")
	}
	trace := strings.TrimSuffix(shown.Trace.Located(j.Locate), "\n")
	lines = append(lines, "What happened (each letter is a process):", trace)
	if scenarioCount > 1 {
		lines = append(lines, fmt.Sprintf("This cause fails %d scenarios.", scenarioCount))
	}
	lines = append(lines, fmt.Sprintf("To repeat this scenario: go test -run '%s'", shown.pattern))
	return strings.Join(append(lines, c.advice()...), "\n")
}

// advice says how a test can tolerate c.
func (c cause) advice() (lines []string) {
	var clauses, ignorable []string
	wrongResults := map[string][]string{}
	hasExtra := false
	for _, s := range c {
		switch name := fmt.Sprintf("%q", s.Pattern()); {
		case s.name == string(TimedOut): // to accept that would hide whatever the run would have shown
			continue
		case s.isLastUse, s.IsHeader(), state.IsAttempts(s.Source, s.Field):
			ignorable = addNew(ignorable, name)
		}
		faultList := s.faultNames()
		clauses = addNew(clauses, faultList)
		wrongResults[faultList] = append(wrongResults[faultList], s.name)
		first := s.failures[0]
		if s.Kind == state.Extra && len(first.Faults) > 0 && !slices.Concat(first.Want...).Writes(s.Source, "") {
			hasExtra = true
		}
	}
	for i, faultList := range clauses {
		clauses[i] += ": " + strings.Join(wrongResults[faultList], ", ")
	}
	what := strings.Join(clauses, "; ")
	switch {
	case what == "":
		return nil
	case c[0].isLastUse:
		return []string{"If that only records a time of last use, add to Ignore: " + strings.Join(ignorable, ", ")}
	case c[0].name == earlyAck:
		what = earlyAck
	}
	lines = []string{fmt.Sprintf("If this is intended: .Accept(%q, %q)", what, Placeholder)}
	switch {
	case len(ignorable) > 0:
		return append(lines, "If it only describes an attempt, add to Ignore instead: "+strings.Join(ignorable, ", "))
	case hasExtra:
		return append(lines, "If what is extra is a dead letter or a log, list it in DeadLetters or Ignore.")
	}
	return lines
}
