package judge

import (
	"fmt"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/deliverytest/internal/fault"
	"github.com/deliverylint/deliverylint/deliverytest/internal/plan"
	"github.com/deliverylint/deliverylint/deliverytest/internal/state"
)

// This file groups the failed scenarios of a test by their causes, so that one bug gets one report,
// however many scenarios it fails. The grouping has three stages:
//
//   - Each wrong result of each failed scenario is assigned to a symptom. A symptom is one wrong
//     result, such as "missing orders", under one group of related faults.
//   - Symptoms are joined into causes. Two symptoms have the same cause mainly if some scenario
//     shows both, unless their traits differ: a crash may show a lost message beside the double
//     update that every duplicate shows, and those are two bugs.
//   - Each cause gets a report with one trace, and with a suggested Accept that lists each wrong
//     result with just the faults that have shown it.

// A symptom is one wrong result, together with all failed scenarios that show it under related
// kinds of fault.
type symptom struct {
	// wrongResult is the wrong result as the first of the symptom's failed scenarios shows it, such
	// as a missing row in the table orders.
	wrongResult
	// faultGroup is "redelivery" if the wrong result comes from handling a message twice, "" if the
	// kind of fault does not matter, and otherwise the name of the kind of fault, such as "race".
	// See [Judge.faultGroupOf].
	faultGroup string
	// failures lists the failed scenarios that show the wrong result.
	failures []*failure
	// kinds lists the kinds of fault under which the wrong result is reported, each kind once.
	kinds []*fault.Kind
}

// A cause is a group of symptoms (wrong results of failed scenarios) that one bug is taken to
// explain. Each cause gets one report.
type cause []*symptom

// kindOf returns the kind of fault under which the named wrong result of the failed scenario f is
// reported. That is f's own kind, unless a scenario of one of the kinds in
// [plan.Scenario.RepeatedKinds] has failed with the same wrong result. For example, an extra row in
// a "backlog" scenario is reported under "duplicate" if merely delivering a message twice causes
// the extra row too.
func (j *Judge) kindOf(f *failure, name string) *fault.Kind {
	for _, kind := range f.RepeatedKinds() {
		if j.isShownBy(func(k *fault.Kind) bool { return k == kind }, name) {
			return kind
		}
	}
	return f.Kind
}

// faultGroupOf returns the name of the group of faults to which the wrong result w of f is
// attributed. Equal wrong results in the same group are taken for one bug. The group is
// "redelivery" if w comes from handling a message twice, "" if the kind of fault does not matter,
// and otherwise the name of the kind of fault.
func (j *Judge) faultGroupOf(f *failure, w wrongResult) string {
	// When two handlers race, one of them may do its work again, and so cause the same wrong
	// results as a redelivered message. Such results go into the group "redelivery". Any other
	// wrong result of a race, such as a lost update, is a separate bug.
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

// isShownBy reports whether the named wrong result appears in any failed scenario whose kind of
// fault satisfies the predicate is.
func (j *Judge) isShownBy(is func(*fault.Kind) bool, name string) bool {
	return slices.ContainsFunc(j.failed, func(f *failure) bool {
		return is(f.Kind) && slices.ContainsFunc(f.wrongResults, func(w wrongResult) bool { return w.name == name })
	})
}

func isAnyFault(k *fault.Kind) bool { return k.IsIn(fault.AnyFault) }

func isPlainDuplicate(k *fault.Kind) bool { return k.IsPlainDuplicate }

// traits holds the properties of a symptom (a wrong result of some failed scenarios) that tell
// different bugs apart. Symptoms whose traits differ are never grouped into one cause.
type traits struct {
	// isDuplicate is true if the wrong result is a message or call that the service has sent more
	// than once.
	isDuplicate bool
	// isLastUse is true if the wrong result is a timestamp that seems to record only when a row was
	// last used.
	isLastUse bool
	// isInconclusive is true if the scenario's failure, such as a timeout, leaves open whether the
	// service has a bug.
	isInconclusive bool
	// isShownByPlainDuplicate is true if merely delivering a message twice causes the wrong result.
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

// faultNames returns the list of faults, such as "crash" or "redelivery, race", for the call of
// Service.Accept that a report suggests for tolerating s. The word "fault" replaces two or more
// kinds of the class [fault.AnyFault], such as "crash" and "failure". The word "redelivery" is used
// instead if s appears both under such a kind and when a message is merely delivered twice.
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

// shareCause reports whether one bug is taken to explain the two wrong results a and b. Their
// [traits], such as being a duplicate, must be equal. In addition, either one scenario has both
// wrong results, or they have the same faultGroup and the same explanation: the service has
// acknowledged a message despite an error, or a failed request has had only some of its effects.
func (j *Judge) shareCause(a, b *symptom) bool {
	isSwallowed := func(s *symptom) bool {
		return !slices.ContainsFunc(s.failures, func(f *failure) bool { return !f.IsSwallowed })
	}
	// isPartialRequest reports whether s may come from a failed request that has had only some of
	// its effects. That one bug causes an extra row or a missing row, depending on the statement or
	// call at which the fault was injected.
	isPartialRequest := func(s *symptom) bool {
		return slices.ContainsFunc(s.failures, func(f *failure) bool {
			return len(f.Want) > 1 && j.Method == plan.Requests
		})
	}
	inBoth := slices.ContainsFunc(a.failures, func(f *failure) bool { return slices.Contains(b.failures, f) })
	isSameBug := isSwallowed(a) && isSwallowed(b) || isPartialRequest(a) && isPartialRequest(b)
	return a.traits() == b.traits() && (inBoth || a.faultGroup == b.faultGroup && isSameBug)
}

// Causes groups the scenarios that have failed so far by the bug that explains them, and returns
// the text of one report for each group.
func (j *Judge) Causes() (reports []string) {
	// Make one symptom for each pair of a wrong result, such as "missing orders", and a group of
	// faults, such as "redelivery", in the order in which the pairs first appear.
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
	// Group the wrong results (symptoms) by bug: start with the first remaining symptom, and keep
	// adding each symptom that seems to come from the same bug as a symptom already added.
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

// report returns the text that describes the suspected bug c to the user: the wrong results, a
// trace, the command that repeats the scenario, and advice. The trace is from the first scenario
// that has the most wrong results of c. A scenario whose wrong results [Judge.kindOf] all
// attributes to other kinds of fault is chosen only if no earlier scenario has a wrong result of c.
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

// advice returns the lines of a report that tell the user how to tolerate the wrong results in c if
// they are intended, with a call of Service.Accept or a pattern in Service.Ignore. It returns nil
// if c consists only of timeouts.
func (c cause) advice() (lines []string) {
	var clauses, ignorable []string
	wrongResults := map[string][]string{}
	hasExtra := false
	for _, s := range c {
		switch name := fmt.Sprintf("%q", s.Pattern()); {
		case s.name == string(TimedOut):
			// Never suggest tolerating a timeout with Service.Accept: the scenario has not
			// finished, so that would hide any bug that the scenario could find.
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
		// The suggested call of Accept names no fault, since "early acknowledgement" alone
		// tolerates that result under every kind of fault.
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
