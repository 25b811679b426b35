package checkthenact

import (
	"fmt"
	"slices"

	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/query/guard"
	"github.com/deliverylint/deliverylint/internal/query/paths"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file holds the text of findings: the one-line message, and the steps that are printed below it.
// check.go defines the terms check, effect, record and claim. A mark is a record that precedes its effect.

// The formats of messages. The first operand is the call that is reported, and the second the effect.
const (
	// Two concurrent deliveries both pass the check.
	unlockedUpdate = "%s does not lock the row until %s: two deliveries both pass and the second replaces the first"
	unlockedCheck  = "%s does not lock the row until %s: two deliveries both pass and both do the work"
	separateCheck  = "%s is not in the transaction of %s: two deliveries both pass and both do the work"

	// The effect commits before the record.
	recordsLast  = "%s records the message after %s: a crash in between applies it twice"
	recordsApart = "%s records the message outside the transaction of %s: a failure in between applies it twice"
	besideClaim  = "%s claims the message in a transaction that %s does not use: after a rollback it is applied twice"

	// The record can exist without the effect.
	marksFirst = "%s marks the message before %s: " +
		"a crash or failure in between loses it, since the redelivery is skipped"
	marksMemoryFirst = "%s checks process memory that is marked before %s: " +
		"after a failure the redelivery is skipped, so the message is lost"
	alwaysConflicts    = "%s claims a key that the pending row already has, so %s is always skipped: the message is lost"
	commitsBeforeRetry = "%s is committed on a path that skips %s and asks for a retry: the retry is skipped and the message is lost"
	recordsFailure     = "%s records the message even if %s fails: the redelivery is skipped and the message is lost"

	// The status of a stored message is wrong. In the last two, the second operand is the table.
	hidesRowFirst   = "%s hides the stored message from its worker before %s: after a crash in between, it is never applied"
	hidesWaitingRow = "%s changes the status in %s for a duplicate: if the original is still waiting, it is never applied"
	reopensRow      = "%s resets the status in %s for a duplicate: a finished message is applied twice"

	// The record is outside the database.
	checksMemory = "%s checks process memory before %s: " +
		"after a restart, or in a second replica, the message is applied twice"
	checksCache = "%s checks a cache outside the database of %s: " +
		"a crash before the cache is set applies the message twice"

	// The result of a claim is ignored or misread.
	reversedTest    = "the test of %s is reversed: the first delivery skips %s, so the message is lost"
	ignoredOutcome  = "the outcome of %s does not keep a duplicate from %s: the message is applied twice"
	ignoredRowCount = "%s succeeds for a duplicate too, and its row count is not checked before %s: " +
		"the message is applied twice"
	ignoredAbort = "%s fails on a duplicate, but %s continues in the transaction: " +
		"Postgres has aborted it, so nothing is stored"
)

// formatMessage fills in one of the formats above.
func formatMessage(format string, reported, effect ir.Call) string {
	return fmt.Sprintf(format, check.CallName(reported.Node), check.Cite(effect.Node, reported.Node))
}

// message returns the message for the violation v of the check g.
func message(g *guard.Check, v violation, reported, effect ir.Call) string {
	return formatMessage(formatOf(g, v), reported, effect)
}

// formatOf selects the format of that message.
func formatOf(g *guard.Check, v violation) string {
	switch v.reportedAs {
	case checkOutside:
		return raceFormat(v.Candidate)
	case recordOutside:
		return recordsLast
	case markBefore:
		return marksFirst
	}
	// The remaining category is volatile.
	inMemory := func(accesses []guard.Access) bool { return len(accesses) > 0 && accesses[0].Memory }
	if inMemory(g.Lookups) || inMemory(g.Claims) {
		return checksMemory
	}
	return checksCache
}

// raceFormat selects the format for a check that two concurrent deliveries can both pass.
func raceFormat(race *paths.Candidate) string {
	switch {
	case race.Category == racyUpdate:
		return unlockedUpdate
	case race.Bits&passed == 0: // the check is in a transaction, but takes no lock
		return unlockedCheck
	}
	return separateCheck
}

// steps returns the check, the work and the record of v in execution order. work is the call to show
// as the work, which may be another call than the effect of v; see [report.citeWrite].
func steps(g *guard.Check, v violation, work *ir.Node) []finding.Step {
	lookup := finding.Step{
		Pos:     g.Node.Pos.Start(),
		Message: "the message is looked up" + inTable(checkEffect(g)) + " here",
	}
	var workEffect *ir.Effect
	if w := effectOf(v.Candidate); w.ReportedFrame().Node == work {
		workEffect = w.Effect
	}
	if v.reportedAs == checkOutside {
		return []finding.Step{lookup, raceStep(work, workEffect)}
	}
	// The candidate's own category gives the order of events, even if v is reported as volatile.
	if v.Category == recordOutside {
		record := v.Second.ReportedFrame().Node
		return []finding.Step{
			lookup,
			{Pos: work.Pos.Start(), Message: check.Work(workEffect) + " here"},
			check.Crash(record.Pos, "the message is recorded"+inTable(v.Second.Effect)+" only afterwards"),
		}
	}
	mark := v.First.ReportedFrame().Node
	loss := lossSteps(mark, work, v.First.Effect, workEffect)
	if mark == g.Node { // a claim is both the lookup and the mark
		return loss
	}
	return append([]finding.Step{lookup}, loss...)
}

// checkEffect returns the first lookup or claim of g, or nil.
func checkEffect(g *guard.Check) *ir.Effect {
	if accesses := slices.Concat(g.Lookups, g.Claims); len(accesses) > 0 {
		return accesses[0].Effect
	}
	return nil
}

// inTable returns a phrase such as " in inbox", or "" if e is nil or its table is unknown.
func inTable(e *ir.Effect) string {
	if e == nil || e.Shown(e.Table) == "" {
		return ""
	}
	return " in " + e.Shown(e.Table)
}

// raceStep describes a call that two deliveries both reach. Its effect may be nil.
func raceStep(work *ir.Node, effect *ir.Effect) finding.Step {
	return check.Crash(work.Pos, check.Work(effect)+" here, by each delivery that has passed the check")
}

// lossSteps describes a mark that precedes its work. The effects of the two calls may be nil.
func lossSteps(mark, work *ir.Node, markEffect, workEffect *ir.Effect) []finding.Step {
	return []finding.Step{
		{Pos: mark.Pos.Start(), Message: "the message is marked as handled" + inTable(markEffect) + " here"},
		check.Crash(work.Pos, check.Work(workEffect)+" only afterwards"),
	}
}

// claimFinding returns the finding for a candidate of [claimRule]: a claim, and work that follows it
// even for a duplicate.
func claimFinding(s *paths.Candidate) finding.Finding {
	claim, work := s.First.ReportedFrame(), s.Second.ReportedFrame()
	format, consequence := ignoredRowCount, "does the work, even for a duplicate"
	if s.Category != claimIgnored { // the duplicate has aborted the transaction
		format, consequence = ignoredAbort, "fails: the transaction is aborted"
	}
	text := fmt.Sprintf(format, claim.Node.Text, check.Cite(work.Node, claim.Node))
	return check.NewFinding(claim, Name, claimIgnored, text,
		check.Step(claim.Node, "claims the message"),
		check.Crash(work.Node.Pos, work.Node.Text+" "+consequence))
}
