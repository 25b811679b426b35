package judge

import (
	"errors"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/deliverytest/internal/plan"
	"github.com/deliverylint/deliverylint/deliverytest/internal/state"
)

// This file names the wrong results of a scenario. Users store the names in their calls of
// Service.Accept, so the names must not change.

// earlyAck names the inconclusive result for a program that acknowledges before its work or not at
// all, so that the test cannot tell when a message has been handled.
const earlyAck = "early acknowledgement"

// A wrongResult is one reason for which a scenario fails: a difference in the final state, a
// request that is half done, a [Problem] such as a panic, or a doubt.
type wrongResult struct {
	// name is the text by which a test tolerates the wrong result in a call of Service.Accept, such
	// as "missing orders" or "accounts.balance too high".
	name string
	// Difference says which row, message or field of the final state is wrong, and how. For any
	// other wrong result, only its Text is set.
	state.Difference
	// isHalfDone is true for a failed request that has had only some of its effects; see
	// [Outcome.Done].
	isHalfDone bool
	// isInconclusive is true if the result leaves open whether the service has a bug, as a timeout
	// does.
	isInconclusive bool
}

// isOfChance reports whether chance decides if a scenario shows w, as it does for the order of
// concurrent publishes.
func (w wrongResult) isOfChance() bool {
	return w.Kind == state.Reordered || w.name == string(RareExit)
}

// standsAlone reports whether w has a report of its own, whichever fault has shown it.
func (w wrongResult) standsAlone() bool { return w.isOfChance() || w.name == earlyAck }

// wrongResultsOf returns everything that is wrong with the outcome o of the scenario s, including
// what the test tolerates with Service.Accept.
func (j *Judge) wrongResultsOf(s *plan.Scenario, o *Outcome) (results []wrongResult) {
	doubt := func(name, text string) wrongResult {
		return wrongResult{name: name, Difference: state.Difference{Text: text}, isInconclusive: true}
	}
	switch kind := o.problem(); {
	case o.Err != nil:
		w := doubt(string(kind), o.Err.Error())
		w.isInconclusive = kind == TimedOut || kind == Unreached
		return []wrongResult{w}
	case o.Done != nil:
		results = halfDone(o)
	case len(o.Differences) == 0 && j.AcksEarly && len(s.Faults) == 0 && s.Plainer == nil:
		// The final state may be right only because the program has not handled the duplicate yet.
		// After an injected fault, by contrast, a right final state shows that the work is done.
		results = append(results, doubt(earlyAck,
			"the program acknowledges before its work or not at all, so that nothing shows when that is done"))
	default:
		results = named(o.Differences)
	}
	for _, name := range o.SkippedDeletes {
		results = append(results, doubt("skipped "+name, name+" is never made, but it removes nothing in the "+
			"fault-free run either. Store what it should remove, in Setup or with redistest.Seed"))
	}
	return append(results, named(o.Reordered)...)
}

// named returns a wrong result for each difference. The name includes the direction of the
// difference, so that accepting a double credit does not also hide a lost credit.
func named(differences []state.Difference) (results []wrongResult) {
	for _, d := range differences {
		w := wrongResult{name: d.Name, Difference: d}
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
		results = append(results, w)
	}
	return results
}

// halfDone returns the wrong results of a failed request that has had only some of its effects. The
// first result names both sides by their tables and topics, as in "orders without publish:placed".
// A table that is on both sides is named by its difference on the second side, as in "wallets
// without wallets.cents too low". What a successful request would not do either follows as further
// results.
func halfDone(o *Outcome) []wrongResult {
	var done, undone []string
	for _, d := range o.Done {
		done = addNew(done, d.Source)
	}
	results := []wrongResult{{isHalfDone: true}}
	for _, w := range named(o.Undone) {
		switch {
		case !w.IsLacking():
			results = append(results, w)
		case w.Kind == state.Changed && slices.Contains(done, w.Source):
			undone = addNew(undone, w.name)
		default:
			undone = addNew(undone, w.Source)
		}
	}
	slices.Sort(done)
	slices.Sort(undone)
	results[0].name = strings.Join(done, " and ") + " without " + strings.Join(undone, " and ")
	return results
}

// namesOf returns the names of the results, sorted and each name once.
func namesOf(results []wrongResult) (names []string) {
	for _, w := range results {
		names = append(names, w.name)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// goBothWays reports whether one field is too high in some rows and too low in others. The names of such
// results do not tell a transfer that is made twice from one that is lost.
func goBothWays(results []wrongResult) bool {
	return slices.ContainsFunc(results, func(high wrongResult) bool {
		isOpposite := func(low wrongResult) bool { return low.Name == high.Name && low.Excess() < 0 }
		return high.Excess() > 0 && slices.ContainsFunc(results, isOpposite)
	})
}

// areOpposed reports whether two scenarios move a transfer's amount in opposite directions: their results go
// both ways, and one row is too high in one scenario and too low in the other.
func areOpposed(a, b []wrongResult) bool {
	hasOpposite := func(w wrongResult) bool {
		return slices.ContainsFunc(b, func(other wrongResult) bool {
			return other.Name == w.Name && other.Row == w.Row && other.Excess()*w.Excess() < 0
		})
	}
	return goBothWays(a) && slices.ContainsFunc(a, hasOpposite)
}

// problem returns the kind of the [Problem] in o.Err. It returns Misuse if o.Err is any other
// error.
func (o *Outcome) problem() ProblemKind {
	if p := new(Problem); errors.As(o.Err, &p) {
		return p.Kind
	}
	return Misuse
}
