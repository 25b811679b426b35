package protection

import (
	"fmt"
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

// This file finds the tests in Go that a write has lost, and versions that no longer advance.

// A weakening is what a change has done to a test or condition.
type weakening uint8

const (
	intact weakening = iota // or replaced, or not known to be weaker
	dropped
	reversed
	onlyEqual
	clocked
	bypassed
	admitsEqual
	widened
)

// String returns a clause for [Loss.After].
func (w weakening) String() string {
	return [...]string{
		dropped:     "it does not",
		reversed:    "it is reversed",
		onlyEqual:   "only duplicates fail",
		clocked:     "it uses the clock",
		bypassed:    "an OR bypasses it",
		admitsEqual: "a duplicate passes",
		widened:     "more states pass",
	}[w]
}

// compareGuards reports a test in Go that is gone, reversed or weakened.
func (c *comparison) compareGuards(was, is *Step) {
	if was.Role != change && was.Role != work { // the other writes only keep track of messages
		return
	}
	for _, g := range was.guardIndex().distinct {
		w := c.weakeningOfGuard(g, was, is)
		if w == intact {
			continue
		}
		l := Loss{
			Rule:   rulename.CheckThenAct,
			Before: fmt.Sprintf("a test of %s guarded %s", g.subject(), is), After: w.String(),
			Harm: harmOverwrites, Former: []Call{g.At},
			IsNote: !is.requires(g, -g.Requires) && isDispensable(g, was, is),
		}
		if w != reversed && is.Deepest > was.Deepest { // the test may have moved below the helpers that are searched
			l.After, l.IsNote = "that is not verified", true
		}
		switch {
		case g.Column == "":
			l.Rule, l.Harm = rulename.MissingInbox, harmRepeated
		case w == clocked:
			l.Rule, l.Harm = rulename.AssignState, harmNewest
		case heuristic.VersionColumn.Matches(g.Column), g.Requires.orders():
			l.Rule = rulename.AssignState
		}
		c.report(is, l)
	}
}

// isDispensable reports whether g is a lookup that a unique key backs up, or may be a mere business rule.
func isDispensable(g Guard, was, is *Step) bool {
	switch {
	case g.Column == "":
		return len(is.Keys) > 0
	case was.Role == work: // nothing shows that it changes what g tests
		return true
	case was.Verb == verbInsert && was.Conflict == sqltext.ConflictNone: // it overwrites nothing
		return !was.Handled
	}
	return !was.Handled && !was.sets(g.Column)
}

func (c *comparison) weakeningOfGuard(g Guard, was, is *Step) weakening {
	if is.guardIndex().meanings[g.meaning()] || !was.reliesOn(g) {
		return intact
	}
	var left []Guard
	for _, h := range is.guardIndex().byColumn[g.Column] {
		if mayReplace(h, g, was) {
			left = append(left, h)
		}
	}
	switch {
	case isReversed(g, was, is):
		return reversed
	case len(left) == 0 && isMistranslated(g, was, is):
		return dropped
	case isInlined(g, was, is), c.replacesGuard(g, was, is):
		return intact
	case len(left) > 0:
		return weakeningTo(left, g, was, is)
	case is.Branches < was.Branches:
		return dropped
	}
	return intact // with as many tests, it may only be harder to trace
}

// reliesOn reports whether the loss of g is worth a report of its own.
func (s *Step) reliesOn(g Guard) bool {
	isDeadline := g.usesClock()
	mayDecideNothing := g.Requires == 0 && g.Column != ""
	helperSaysMore := g.Delegated && s.isOrderedBy(g.Column)
	return !isDeadline && !mayDecideNothing && !helperSaysMore
}

func (g Guard) usesClock() bool { return g.Operand&^ir.FromConst == ir.FromNondeterministic }

// isReversed reports whether the opposite test has taken the place of g.
func isReversed(g Guard, was, is *Step) bool {
	return !is.requires(g, g.Requires) && is.requires(g, -g.Requires) && !was.requires(g, -g.Requires)
}

// isMistranslated reports whether the inequality g has moved into the statement as a
// condition that admits an older value.
func isMistranslated(g Guard, was, is *Step) bool {
	moved := is.conditionsOn(g.Column)
	if !g.Requires.orders() || len(moved) != 1 || len(is.Conditions) != len(was.Conditions)+1 {
		return false
	}
	d := directionOf(moved[0].Op)
	return len(was.conditionsOn(g.Column)) == 0 && (d == -g.Requires || d == -equal)
}

// isInlined reports whether g asked a helper whose comparisons remain, in its caller or under another name.
func isInlined(g Guard, was, is *Step) bool {
	return g.Delegated && is.comparisonsLike(g) >= max(1, was.comparisonsLike(g))
}

// weakeningTo compares g with the tests of the same data that are left.
func weakeningTo(left []Guard, g Guard, was, is *Step) weakening {
	hasWeakerForm := g.Column != "" && !g.Delegated && !was.rejectsOnlyEqual(g)
	mayLoopOverStates := left[0].Literal == "" && !g.Requires.orders() && !was.requires(left[0], -equal)
	switch {
	case !hasWeakerForm, mayLoopOverStates:
		return intact
	case g.Requires.orders() && all(left, Guard.usesClock):
		return clocked
	case all(left, is.rejectsOnlyEqual) && is.Branches <= was.Branches:
		return onlyEqual
	}
	return intact
}

func all(guards []Guard, match func(Guard) bool) bool {
	return !slices.ContainsFunc(guards, func(g Guard) bool { return !match(g) })
}

// rejectsOnlyEqual reports whether g excludes nothing but a variable, or the state that s stores.
func (s *Step) rejectsOnlyEqual(g Guard) bool {
	return g.excludesOne() && (g.Literal == "" || slices.Contains(s.Consts, g.Literal) || slices.Contains(s.Sets, g.Field+"="+g.Literal))
}

// mayReplace reports whether h, a test of the same data, may do what g did for the old step was.
func mayReplace(h, g Guard, was *Step) bool {
	switch {
	case g.Column == "", h.Literal == g.Literal && h.Requires == g.Requires:
		return true
	case h.Delegated && !g.Delegated: // the tests in its helper say more
		return false
	case !was.requires(h, h.Requires): // it is new
		return true
	case h.Requires == 0, g.Requires.orders():
		return false
	}
	return g.excludesOne() || !h.excludesOne()
}

// excludesOne reports whether g lets all values but one pass.
func (g Guard) excludesOne() bool { return g.Requires == -equal && !g.Delegated }

// replacesGuard reports whether a write has another protection for the purpose of g.
func (c *comparison) replacesGuard(g Guard, was, is *Step) bool {
	switch {
	case gainsGuard(was, is), gainsCondition(was, is), c.gainsClaim():
		return true
	case is.Conflict != was.Conflict, is.ExpectsError && !was.ExpectsError:
		return true
	case g.Column == "":
		return c.remaining((*Step).stopsDuplicate) != nil
	}
	return slices.ContainsFunc(is.Conditions, func(k Condition) bool {
		isOptimisticLock := k.Op == "=" && g.Requires.orders() && slices.Contains(was.Conditions, k)
		return normalize(k.Column) == g.Column && !isOptimisticLock && !k.Partial
	})
}

// compareVersions reports a write that no longer stores the version of its message.
func (c *comparison) compareVersions(was, is *Step) {
	lose := func(column, after string) {
		c.report(is, Loss{Rule: rulename.AssignState, Before: fmt.Sprintf("%s advanced %s", is, column), After: after, Harm: harmNewest})
	}
	for _, v := range was.Versions {
		ordersRows := is.isOrderedBy(v.Column) || !heuristic.WriteTimeColumn.Matches(v.Column)
		storesIt := func(s *Step) bool { return s.sets(v.Column) }
		switch now := is.version(v.Column); {
		case v.From.Has(ir.FromNondeterministic):
		case v.From.Has(ir.FromMessage) && now&^ir.FromConst == ir.FromNondeterministic && ordersRows:
			lose(v.Column, "it stores the time of arrival")
		case now == 0 && is.isOrderedBy(v.Column) && shrinks(was.Sets, is.Sets) && !c.gains(storesIt):
			lose(v.Column, "it does not")
		}
	}
	for _, g := range is.guardIndex().distinct {
		field := g.Column
		isDropped := slices.Contains(was.Assigned, field) && !slices.Contains(is.Assigned, field) && shrinks(was.Assigned, is.Assigned)
		isWrittenBack := is.version(field) == 0 || is.version(field).Has(ir.FromStored)
		if g.Requires == -greater && isDropped && isWrittenBack {
			lose(g.Field, "it does not")
		}
	}
}

// shrinks reports whether now is a part of old, and not empty.
func shrinks(old, now []string) bool {
	return len(now) > 0 && len(now) < len(old) && !slices.ContainsFunc(now, func(s string) bool { return !slices.Contains(old, s) })
}

// version returns the sources of what s stores in a column, or 0.
func (s *Step) version(column string) ir.Sources {
	if i := slices.IndexFunc(s.Versions, func(v Input) bool { return normalize(v.Column) == normalize(column) }); i >= 0 {
		return s.Versions[i].From
	}
	return 0
}

// isOrderedBy reports whether s requires a column to be less than a variable.
func (s *Step) isOrderedBy(column string) bool {
	return s.requires(Guard{Column: normalize(column)}, -greater) || s.conditionLike(Condition{Column: column}, -greater) != nil
}
