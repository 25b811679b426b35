package judge

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/fault"
	"github.com/deliverylint/deliverylint/deliverytest/internal/state"
	"github.com/deliverylint/deliverylint/deliverytest/internal/words"
)

// This file chooses the advice in the report of a failure. It guesses from names and from the kind
// of difference. A wrong guess changes only the advice: the test still fails, and the user decides.

// advice returns the last lines of the report for g, which say how to tolerate the failure and how
// to fix it.
func (j *Judge) advice(g *group) (lines []string) {
	if i := slices.IndexFunc(g.results, j.isAddedByRestart); i >= 0 {
		// Accepting this result would leave the loss in the golden file.
		source := g.results[i].Source
		return []string{
			"A mere restart sends that too. So either the service loses it without any fault, and the golden " +
				"file lacks it, or the service remembers only in memory what it has sent.",
			fmt.Sprintf("If each process sends it only once on purpose, add to Ignore: %q", source),
			"The usual fix is to find what stops the sender, such as a producer whose results nobody reads, " +
				"or to store what was sent.",
		}
	}
	if c := g.refusedKey(); c != nil {
		lines = append([]string{"In this run, " + c.String() + "."}, c.Advice(j.Method)...)
	}
	// A timeout gets no Accept: its scenario has not finished, so accepting the timeout would hide
	// any bug that the scenario could find.
	if g.problem() != TimedOut {
		lines = append(lines, "If this result is acceptable, add this before ."+string(j.Method)+":",
			fmt.Sprintf("  .Accept(%q, %q)", j.acceptance(g), Placeholder))
	}
	for _, w := range g.results {
		switch topic, isTopic := strings.CutPrefix(w.Source, state.TopicPrefix); {
		case !j.isOnlyAfterFault(w.Difference), isKey(w.Source), strings.HasPrefix(w.Source, state.CallPrefix):
			// Only a table or a topic that the fault-free run does not write can hold dead letters.
		case isTopic && slices.Contains(g.OwnTopics, topic):
			// As a dead letter, the message would be sent again, which would hide a retry that loses it.
			lines = addNew(lines, fmt.Sprintf("The service consumes that message itself. If it is a retry, add to Ignore instead: %q", w.Source))
		default:
			lines = addNew(lines, fmt.Sprintf("If the service keeps dead letters there, add to DeadLetters instead: %q", w.Source))
		}
	}
	opening := "The usual fix is to "
	if j.ignorePatterns(g) != nil {
		opening = "If this data does not matter, use the line for Ignore above. Otherwise the usual fix is to "
	}
	switch fix := j.usualFix(g); {
	case fix.Rule != "":
		lines = append(lines, opening+fix.Text+":", "  deliverylint explain "+fix.Rule)
	case fix.Text != "":
		lines = append(lines, opening+fix.Text+".")
	}
	return lines
}

// isAddedByRestart reports whether w is an extra message or HTTP call that the service also sends
// if it is merely restarted.
func (j *Judge) isAddedByRestart(w wrongResult) bool {
	return w.Kind == state.Extra && state.IsSent(w.Source) &&
		slices.ContainsFunc(j.AddedByRestart(), func(d state.Difference) bool { return d.Source == w.Source })
}

// isOnlyAfterFault reports whether d is an extra entry in a table or topic that the fault-free run
// does not write, such as a log of errors.
func (j *Judge) isOnlyAfterFault(d state.Difference) bool {
	return d.Kind == state.Extra && !j.FaultFree.Has(d.Source)
}

// isStale reports whether d looks like a cache entry in Redis that keeps an old value, because it
// was not deleted or not replaced. That is a bug, even in a cache.
func (j *Judge) isStale(d state.Difference) bool {
	isDeleted := slices.ContainsFunc(j.FaultFree, func(e state.Entry) bool { return e.Source == d.Source && e.IsRemoved })
	return isKey(d.Source) && (d.Kind == state.Extra && isDeleted || d.Kind == state.Changed && d.Excess() == 0 && !d.IsTime())
}

// isKey reports whether source names keys in Redis, and not an SQL table.
func isKey(source string) bool { return strings.HasPrefix(source, state.KeyPrefix) }

// ignorePatterns returns the quoted patterns for Service.Ignore that would end the failure g, if
// everything that differs in g looks like bookkeeping. Otherwise it returns nil.
func (j *Judge) ignorePatterns(g *group) []string {
	var differences []state.Difference
	for _, w := range g.results {
		differences = append(differences, w.Difference)
	}
	if slices.ContainsFunc(differences, j.isStale) {
		return nil
	}
	if g.Done == nil && g.family != "" && g.Err == nil {
		// The test lets time pass only while something differs. So if only bookkeeping differed at
		// some moment, ignoring it also ends what the passing of time has added, such as a cleanup.
		for _, differences := range append(slices.Clip(g.BeforeShifts), differences) {
			if patterns := j.bookkeeping(differences, g.Outcome); patterns != nil {
				return patterns
			}
		}
	}
	if !g.results[0].isHalfDone {
		return nil
	}
	// A half-done request becomes atomic if either of its sides is left out.
	if patterns := j.bookkeeping(g.Done, g.Outcome); patterns != nil {
		return patterns
	}
	return j.bookkeeping(g.Undone, g.Outcome)
}

// bookkeeping returns the quoted patterns for Service.Ignore that cover the differences, or nil
// unless each difference looks like a record of attempts, a lock, a cache, a counter or a log.
// o is the outcome that has the differences.
func (j *Judge) bookkeeping(differences []state.Difference, o *Outcome) (patterns []string) {
	isMainStore := !slices.ContainsFunc(j.FaultFree.Sources(), func(source string) bool {
		return state.IsTable(source) && !isKey(source)
	})
	isNamed := func(d state.Difference) bool {
		column, _, _ := strings.Cut(d.Field, ".")
		return state.IsTable(d.Source) && words.Bookkeeping.MatchString(column)
	}
	for _, d := range differences {
		// A time or a higher number beside a count of attempts mostly belongs to the next attempt. So
		// does a time that a relay's fault has moved by about a day or less.
		isBesideAttempts := slices.ContainsFunc(differences, func(other state.Difference) bool {
			return other.Source == d.Source && isNamed(other)
		})
		isBackoff := isBesideAttempts && (d.IsTime() || o.IsInRelay && d.Excess() > 0) ||
			o.IsInRelay && state.IsTable(d.Source) && d.Lateness() != 0 && d.Lateness().Abs() < 26*time.Hour
		// A row that was not missing before the test let time pass has been deleted by a cleanup.
		isCleanedUp := d.Kind == state.Missing && o.BeforeShifts != nil &&
			!slices.ContainsFunc(o.BeforeShifts[0], func(before state.Difference) bool { return before.Name == d.Name })
		switch {
		case isKey(d.Source) && !isMainStore,
			state.IsTable(d.Source) && (j.isOnlyAfterFault(d) || isCleanedUp || words.Bookkeeping.MatchString(d.Source)):
			patterns = append(patterns, strconv.Quote(d.Source))
		case d.IsOfReplacedCall(): // ignoring its header would hide each lost call for a tenant
			return nil
		case isNamed(d), isBackoff, d.IsHeader():
			patterns = append(patterns, strconv.Quote(d.Pattern()))
		default:
			return nil
		}
	}
	return patterns
}

// usualFix returns the fix that most often ends a failure like g. It is zero if the failure does not
// show a bug, or has no usual fix.
func (j *Judge) usualFix(g *group) fault.Fix {
	var differences []state.Difference
	for _, w := range g.results {
		differences = append(differences, w.Difference)
	}
	has := func(is func(state.Difference) bool) bool {
		return slices.ContainsFunc(slices.Concat(differences, g.Done, g.Undone), is)
	}
	isSent := func(d state.Difference) bool { return state.IsSent(d.Source) }
	isCall := func(d state.Difference) bool { return strings.HasPrefix(d.Source, state.CallPrefix) }
	isRepeatedCall := func(d state.Difference) bool { return d.Kind == state.Duplicate && isCall(d) }
	onlyCopiesForPerson := !slices.ContainsFunc(differences, func(d state.Difference) bool {
		return d.Kind != state.Duplicate || !j.FaultFree.IsForPerson(d.Source)
	})
	followsFault := g.family == fault.AnyFault.String() // and not a duplicate or a race
	ackAfterWork := fault.Fix{Text: "acknowledge a message only after its work is stored", Rule: "earlyack"}
	switch w := g.results[0]; {
	case w.name == earlyAck:
		return ackAfterWork
	case g.refusedKey() != nil:
		return fault.Fix{Text: "send the same request with each attempt, and to give each other request a key of its own", Rule: "effectunkeyed"}
	case w.isInconclusive, w.name == string(RareExit):
		return fault.Fix{}
	case w.Name == state.OrderOfMessages:
		return fault.Fix{Text: "handle the messages of one key one after the other, or to skip a message that is older than the row", Rule: "assignstate"}
	case w.Kind == state.Reordered && g.Kind.OrderFix.Text != "":
		return g.Kind.OrderFix
	case w.Kind == state.Reordered:
		return fault.Fix{Text: "send the rows of one key in the order of a sequence, and to stop at the first failure", Rule: "outboxrelay"}
	case has(isRepeatedCall):
		return fault.Fix{Text: "send the same idempotency key with each attempt", Rule: "effectunkeyed"}
	case followsFault && onlyCopiesForPerson:
		return fault.Fix{Text: "accept this copy, since no code can send an email exactly once. " +
			"Keep the list of faults in that line, so that a copy without any fault still fails the test"}
	case followsFault && j.AcksEarly && !g.IsInRelay && w.IsLacking():
		return ackAfterWork // the broker has not delivered the unfinished message again
	case g.Kind.MayStall && !has(func(d state.Difference) bool { return !j.isOnlyAfterFault(d) }):
		return fault.Fix{} // the service has gone on, and has only kept a dead letter or a log
	case g.Kind.Fix.Text != "":
		return g.Kind.Fix
	case g.Err != nil:
		return fault.Fix{Text: "try again after the error, or to exit so that the service is started again"}
	case !w.isHalfDone && has(j.isOnlyAfterFault):
		return fault.Fix{Text: "keep trying after a temporary error, and not to treat that error as final"}
	case g.IsInRelay && w.Kind == state.Duplicate:
		return fault.Fix{Text: "give each message an ID, such as a field event_id, by which a consumer can skip a duplicate"}
	case g.IsInRelay && !has(isSent):
		return fault.Fix{Text: "make the worker's writes in one transaction with the mark that its row is done"}
	case g.IsInRelay:
		return fault.Fix{Text: "mark an outbox row only after its publish is confirmed, and to retry without a limit", Rule: "outboxrelay"}
	case w.isHalfDone && has(isCall):
		return fault.Fix{Text: "store the intent first, and to let a worker repeat the call with an idempotency key until its result is stored", Rule: "effectunkeyed"}
	case has(isSent) && (w.isHalfDone || !has(func(d state.Difference) bool { return !isSent(d) })):
		return fault.Fix{Text: "store what is to be sent in a transactional outbox, together with the write", Rule: "publishoutsidetx"}
	case g.IsSwallowed:
		return fault.Fix{Text: "return the error, so that the message comes again or the request fails", Rule: "earlyack"}
	case w.isHalfDone:
		return fault.Fix{Text: "make all writes of the request in one transaction"}
	}
	return fault.Fix{Text: "make all writes in one transaction with the inbox row, and to acknowledge after its commit", Rule: "missinginbox"}
}
