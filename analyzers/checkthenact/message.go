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

// This file chooses the call at which a violation is reported, and writes its message and steps.

const reversedTest = "the test of %s is reversed: the first delivery skips %s, so the message is lost"

const besideClaim = "%s claims the message in a transaction that %s does not use: after a rollback it is applied twice"

const marksFirst = "%s marks the message before %s: a crash or failure in between loses it, since the redelivery is skipped"

func message(g *guard.Check, s violation, at, effect ir.Call) string {
	name, act := check.CallName(at.Node), check.Cite(effect.Node, at.Node)
	switch s.category {
	case checkOutside:
		if s.Category == racyUpdate {
			return fmt.Sprintf("%s does not lock the row until %s: two deliveries both pass and the second replaces the first", name, act)
		}
		if s.Bits&passed == 0 {
			return fmt.Sprintf("%s does not lock the row until %s: two deliveries both pass and both do the work", name, act)
		}
		return fmt.Sprintf("%s is not in the transaction of %s: two deliveries both pass and both do the work", name, act)
	case recordOutside:
		return fmt.Sprintf("%s records the message after %s: a crash in between applies it twice", name, act)
	case markBefore:
		return fmt.Sprintf(marksFirst, name, act)
	}
	if g.Lookups != nil && g.Lookups[0].Memory || g.Claims != nil && g.Claims[0].Memory {
		return fmt.Sprintf("%s checks process memory before %s: after a restart, or in a second replica, the message is applied twice", name, act)
	}
	return fmt.Sprintf("%s checks a cache outside the database of %s: a crash before the cache is set applies the message twice", name, act)
}

// steps returns the check, the work and the record of a violation in execution order. The work is the call act.
func steps(g *guard.Check, s violation, act *ir.Node) []finding.Step {
	gate := finding.Step{Pos: g.Node.Pos.Start(), Message: "the message is looked up" + inTable(checkEffect(g)) + " here"}
	var work *ir.Effect
	if w := effectOf(s.Candidate); w.ReportedFrame().Node == act {
		work = w.Effect
	}
	switch {
	case s.category == checkOutside:
		return []finding.Step{gate, raceStep(act, work)}
	case s.Category == recordOutside:
		record := check.Crash(s.Second.ReportedFrame().Node.Pos, "the message is recorded"+inTable(s.Second.Effect)+" only afterwards")
		return []finding.Step{gate, {Pos: act.Pos.Start(), Message: check.Work(work) + " here"}, record}
	}
	mark := s.First.ReportedFrame().Node
	if mark == g.Node {
		return lossSteps(mark, act, s.First.Effect, work)
	}
	return append([]finding.Step{gate}, lossSteps(mark, act, s.First.Effect, work)...)
}

// checkEffect returns the first lookup or claim of g, or nil.
func checkEffect(g *guard.Check) *ir.Effect {
	if accesses := slices.Concat(g.Lookups, g.Claims); len(accesses) > 0 {
		return accesses[0].Effect
	}
	return nil
}

// lastEffect returns the effect of the library call at the end of chain, or nil.
func lastEffect(chain *paths.Chain) *ir.Effect {
	if effects := chain.Path[len(chain.Path)-1].Node.Effects; len(effects) > 0 {
		return &effects[0]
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
func raceStep(act *ir.Node, work *ir.Effect) finding.Step {
	return check.Crash(act.Pos, check.Work(work)+" here, by each delivery that has passed the check")
}

// lossSteps describes a mark that precedes its work. The effects of the two calls may be nil.
func lossSteps(mark, act *ir.Node, record, work *ir.Effect) []finding.Step {
	return []finding.Step{
		{Pos: mark.Pos.Start(), Message: "the message is marked as handled" + inTable(record) + " here"},
		check.Crash(act.Pos, check.Work(work)+" only afterwards"),
	}
}

// claimFinding returns the finding for a candidate of claimRule.
func claimFinding(s *paths.Candidate) finding.Finding {
	at, then := s.First.ReportedFrame(), s.Second.ReportedFrame()
	n := at.Node
	text := fmt.Sprintf("%s succeeds for a duplicate too, and its row count is not checked before %s: the message is applied twice", n.Text, check.Cite(then.Node, at.Node))
	last := then.Node.Text + " does the work, even for a duplicate"
	if s.Category != claimIgnored {
		text = fmt.Sprintf("%s fails on a duplicate, but %s continues in the transaction: Postgres has aborted it, so nothing is stored", n.Text, check.Cite(then.Node, at.Node))
		last = then.Node.Text + " fails: the transaction is aborted"
	}
	return check.NewFinding(at, Name, claimIgnored, text,
		check.Step(n, "claims the message"),
		check.Crash(then.Node.Pos, last))
}
