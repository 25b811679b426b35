package judge

import (
	"fmt"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/deliverytest/internal/plan"
	"github.com/deliverylint/deliverylint/deliverytest/internal/state"
)

// This file formats the failures of a test. Nothing here decides whether a scenario passes.

// tracedReports is the number of reports that show their trace. Each later report gives the command
// that shows its trace.
const tracedReports = 5

// Reports returns the texts that describe the failures so far, in the order in which to print them:
// the patterns for Service.Ignore that would end some failures, one line for each failure, and then
// a report for each failure. It first repeats the scenarios that the reports show.
func (j *Judge) Reports() (texts []string) {
	groups := j.groups()
	j.repeat(groups)
	// The failures that Ignore would end come last, so that the likely bugs get the traces.
	var bugs, ignorable []*group
	var patterns []string
	for _, g := range groups {
		if own := j.ignorePatterns(g); own != nil {
			ignorable = append(ignorable, g)
			patterns = addNew(patterns, own...)
		} else {
			bugs = append(bugs, g)
		}
	}
	if ignorable != nil {
		slices.Sort(patterns)
		texts = append(texts, fmt.Sprintf("If this data does not matter, like a count of attempts, add to Ignore: %s\n"+
			"That line removes %s from the list below.", strings.Join(patterns, ", "), count(len(ignorable), "failure")))
	}
	groups = append(bugs, ignorable...)
	for i, g := range groups {
		texts = append(texts, fmt.Sprintf("Failure %d of %d: %s", i+1, len(groups), g.summary()))
	}
	for i, g := range groups {
		texts = append(texts, fmt.Sprintf("Failure %d: %s", i+1, j.report(g, i < tracedReports)))
	}
	return texts
}

// FirstFailure describes the first failure that [Judge.Decide] has found in one line. It returns "" if
// there is none.
func (j *Judge) FirstFailure() string {
	if len(j.failed) == 0 {
		return ""
	}
	return j.failed[0].summary()
}

// Preview describes in one line the failure that [Judge.Decide] would find in o, an outcome of the scenario
// s. It returns "" if there is none, or if the test's setup has ended the run. It remembers nothing.
func (j *Judge) Preview(s *plan.Scenario, o *Outcome) string {
	if o.Err != nil && o.problem() == Misuse {
		return ""
	}
	results, _ := j.unaccepted(s, o)
	if len(results) == 0 {
		return ""
	}
	return (&failure{Scenario: s, Outcome: o, results: results}).summary()
}

// explainMisuse returns the text for a scenario that the test's setup or its machine has ended.
func (j *Judge) explainMisuse(s *plan.Scenario, o *Outcome) string {
	text := fmt.Sprintf("cannot tell what happens if %s: %v", s.When, o.Err)
	if trace := o.Trace.Located(j.Locate); trace != "" {
		text += ".\nWhat happened:\n" + trace
	}
	return text
}

// count returns a number with its noun, such as "1 failure" or "3 failures".
func count(n int, noun string) string {
	if n != 1 {
		noun += "s"
	}
	return fmt.Sprintf("%d %s", n, noun)
}

// summary describes f in one line, by its scenario and its first wrong result.
func (f *failure) summary() string {
	w := f.results[0]
	text, _, _ := strings.Cut(w.Text, "\n")
	if w.isHalfDone {
		text = "the request is not atomic: " + f.lacking()[0].Text
	}
	text = state.Shorten(text, 160)
	if others := len(namesOf(f.results)) - 1; others > 0 {
		text += fmt.Sprintf(" (and %d more)", others)
	}
	if c := f.refusedKey(); c != nil {
		text += ", after " + c.API + " has refused an idempotency key"
	}
	switch {
	case w.name == string(RareExit):
		return "sometimes, without any fault, " + text
	case w.isInconclusive:
		return "cannot tell what happens if " + f.When + ": " + text
	}
	return "if " + f.When + ", " + text
}

// lacking returns the effects that the half-done request of f lacks.
func (f *failure) lacking() []state.Difference {
	return slices.DeleteFunc(slices.Clone(f.Undone), func(d state.Difference) bool { return !d.IsLacking() })
}

// headline returns the sentence with which the report of f begins.
func (f *failure) headline() string {
	switch w := f.results[0]; {
	case w.name == string(RareExit):
		return "The program sometimes exits by itself. No fault had been injected yet."
	case w.isInconclusive:
		return "The test cannot tell what happens if " + f.When + "."
	case f.Err != nil:
		return "The service does not finish its work if " + f.When + "."
	case w.isHalfDone:
		return "The request is not atomic if " + f.When + "."
	case w.Name == state.OrderOfMessages:
		return "Messages take effect in a wrong order if " + f.When + "."
	case w.Kind == state.Reordered:
		return "Consumers can get messages in a wrong order if " + f.When + "."
	case f.Kind.IsPlainDuplicate:
		return capitalized(f.Subject) + " is applied twice if the broker redelivers it."
	}
	return "The final state is wrong if " + f.When + "."
}

// differenceLines returns the lines of a report that say what is wrong in f. They show each wrong
// result that the suggested call of Service.Accept names.
func (f *failure) differenceLines() []string {
	if !f.results[0].isHalfDone {
		return linesFor(f.results, "")
	}
	return slices.Concat(
		[]string{"Done, although the request has failed (compared with no effect):"}, linesFor(named(f.Done), "  "),
		[]string{"Not done (compared with a success):"}, linesFor(named(f.lacking()), "  "),
		linesFor(f.results[1:], "Besides, "))
}

// linesFor returns the texts of the results, each after prefix. Of the results with one name, it
// shows the first three, and counts the others.
func linesFor(results []wrongResult, prefix string) (lines []string) {
	const perName = 3
	seen := map[string]int{}
	others := 0
	for _, w := range results {
		seen[w.name]++
		if seen[w.name] <= perName {
			lines = addNew(lines, prefix+w.Text)
		} else {
			others++
		}
	}
	if others > 0 {
		lines = append(lines, fmt.Sprintf("%sand %d more like these", prefix, others))
	}
	return lines
}

// report returns the text that describes the failures of g: what is wrong, the trace if hasTrace is
// true, the command that repeats the scenario, and advice.
func (j *Judge) report(g *group, hasTrace bool) string {
	lines := append([]string{g.headline()}, g.differenceLines()...)
	if shown, runs := j.frequency(g.failure); shown < runs && g.results[0].name != earlyAck {
		lines = append(lines, fmt.Sprintf("This happens only sometimes: in %d of %d tries.", shown, runs))
	}
	if g.LacksOperation && g.problem() != RareExit && g.problem() != Unreached {
		lines = append(lines, "The run did not reach its fault, so the fault is not the cause.")
	}
	if g.IsStranded {
		lines = append(lines, "The relay has left a row unfinished. If a slower loop frees it, raise Timeout.")
	}
	command := "To see the trace:"
	if hasTrace {
		lines = append(lines, "", g.Trace.Located(j.Locate))
		command = "To run only this one:"
	}
	var scenarios []string
	for _, f := range g.members {
		scenarios = addNew(scenarios, f.Name())
	}
	verb := "fail"
	if len(scenarios) == 1 {
		verb = "fails"
	}
	lines = append(lines,
		fmt.Sprintf("%d of %s %s in this way. %s", len(scenarios), count(j.judged, "scenario"), verb, command),
		fmt.Sprintf("  go test -run '%s'", g.pattern))
	return strings.Join(append(lines, j.advice(g)...), "\n")
}

// capitalized returns text, which starts with an ASCII character, with its first letter in upper
// case.
func capitalized(text string) string { return strings.ToUpper(text[:1]) + text[1:] }

// Tolerated returns a line for the test's log that lists the differences which the library has
// found harmless by itself, or "" if there are none.
func (j *Judge) Tolerated() string {
	if len(j.tolerated) == 0 {
		return ""
	}
	return "tolerated " + strings.Join(j.tolerated, "; ")
}

// Untested returns a line for the user that lists the scenarios which have not reached their fault,
// or "" if there are none.
func (j *Judge) Untested() string {
	if len(j.skipped) == 0 {
		return ""
	}
	return fmt.Sprintf("skipped %d of %s, since the service never reached the fault: %s",
		len(j.skipped), count(j.judged, "scenario"), strings.Join(j.skipped, "; "))
}
