package protection

import (
	"fmt"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

// This file finds the conditions and keys that a write has lost.

// compareConditions reports a condition that is gone, reversed or weakened.
func (c *comparison) compareConditions(was, is *Step) {
	for _, k := range was.Conditions {
		w, orders := c.weakeningOfCondition(k, was, is), directionOf(k.Op).orders()
		l := Loss{
			Rule:   rulename.CheckThenAct,
			Before: fmt.Sprintf("%s had the condition %s", is, k), After: w.String(), Harm: harmOverwrites,
			Clue: k.Column, NeedsClue: true,
		}
		if orders {
			l.Rule = rulename.AssignState
		}
		switch w {
		case intact:
			continue
		case reversed:
			l.After = "it has " + is.conditionLike(k, -directionOf(k.Op)).String()
		case dropped: // without a key, the condition only chose the rows of a sweep
			l.IsNote = was.Verb != verbInsert && len(was.Compared) == len(was.Conditions) && !was.sets(k.Column)
		case bypassed: // a state or deadline often gains an exception, such as an expired lease
			isVersion := orders && heuristic.VersionColumn.Matches(k.Column) && was.isStable(k.Column)
			l.IsNote = !isVersion && is.conditionLike(k, directionOf(k.Op)).Bypass != sqltext.AnyChange
		case admitsEqual:
			l.Rule, l.Harm = rulename.CheckThenAct, harmRepeated
		case widened: // that is also how a legal transition is added
			l.IsNote = true
		}
		c.report(is, l)
	}
}

func (c *comparison) weakeningOfCondition(k Condition, was, is *Step) weakening {
	same, opposite := is.conditionLike(k, directionOf(k.Op)), is.conditionLike(k, -directionOf(k.Op))
	switch {
	case slices.Equal(was.Conditions, is.Conditions):
		return intact
	case same == nil && opposite != nil && !slices.Contains(was.Conditions, *opposite):
		return reversed
	case same != nil && same.Bypass > was.conditionLike(k, directionOf(k.Op)).Bypass:
		return bypassed
	case c.replacesCondition(was, is):
		return intact
	case same == nil && !is.compares(k):
		return dropped
	case same == nil && is.onlyExcludesNewValue(k) && !was.onlyExcludesNewValue(k):
		return onlyEqual
	case was.stopsDuplicate() && admitsNewValue(k, was, is):
		return admitsEqual
	case len(addedStates(k, was, is)) > 0:
		return widened
	}
	return intact
}

// admitsNewValue reports whether k has changed so that a row still passes it after the write.
func admitsNewValue(k Condition, was, is *Step) bool {
	if left := is.conditionsOn(k.Column); k.Op == "<" && len(left) == 1 {
		return left[0].Op == "<=" && heuristic.VersionColumn.Matches(k.Column) && is.isStable(k.Column)
	}
	return slices.ContainsFunc(addedStates(k, was, is), func(state string) bool { return is.stores(k.Column, state) })
}

// addedStates returns the constants that the list of k has come to admit, if it rejects no further one.
func addedStates(k Condition, was, is *Step) []string {
	short, long := was.states(k), is.states(k)
	if directionOf(k.Op) == -equal {
		short, long = long, short
	}
	if !shrinks(long, short) {
		return nil
	}
	return slices.DeleteFunc(long, func(state string) bool { return slices.Contains(short, state) })
}

// states returns the constants of the list that k is part of, or nil if s also compares the column in another way.
func (s *Step) states(k Condition) (list []string) {
	for _, other := range s.conditionsOn(k.Column) {
		if d := directionOf(other.Op); other.Literal == "" || d.orders() || d != directionOf(k.Op) {
			return nil
		}
		list = append(list, strings.Split(other.Literal, ",")...)
	}
	return sorted(list)
}

// conditionsOn returns the conditions of s on a column, except tests for null.
func (s *Step) conditionsOn(column string) []Condition {
	return slices.DeleteFunc(slices.Clone(s.Conditions), func(k Condition) bool {
		return normalize(k.Column) != normalize(column) || k.Literal == "null"
	})
}

// conditionLike returns the condition of s that has the operands of k and direction d, or nil.
func (s *Step) conditionLike(k Condition, d direction) *Condition {
	for i, other := range s.Conditions {
		if normalize(other.Column) == normalize(k.Column) && other.Literal == k.Literal && directionOf(other.Op) == d {
			return &s.Conditions[i]
		}
	}
	return nil
}

// onlyExcludesNewValue reports whether all that s has in place of k is a <> with the value that it stores.
func (s *Step) onlyExcludesNewValue(k Condition) bool {
	left := s.conditionsOn(k.Column)
	if len(left) != 1 || directionOf(left[0].Op) != -equal {
		return false
	}
	switch k.Literal {
	case "":
		return directionOf(k.Op).orders()
	case "null", "true", "false", "0", "1": // a flag has no third value
		return false
	}
	return s.stores(k.Column, left[0].Literal)
}

// stores reports whether the statement of s assigns a constant to a column.
func (s *Step) stores(column, literal string) bool {
	return literal != "" && slices.Contains(s.Sets, column+"="+literal)
}

// compares reports whether s still compares the column of k in some way.
func (s *Step) compares(k Condition) bool { return slices.Contains(s.Compared, normalize(k.Column)) }

// replacesCondition reports whether a write has a new protection in place of a condition.
func (c *comparison) replacesCondition(was, is *Step) bool {
	locked := c.now.Isolated || slices.ContainsFunc(c.now.Steps, func(s Step) bool { return s.Locks })
	switch {
	case gainsCondition(was, is), c.gainsExclusion(), c.gainsClaim(), gainsGuard(was, is) && locked:
		return true
	case is.Verb == verbInsert: // it no longer overwrites
		return is.Conflict == sqltext.ConflictNothing || is.Conflict == sqltext.ConflictNone
	}
	return len(is.Compared) == 0 && len(was.Compared) > len(was.Conditions) // even the key is out of sight
}

// compareConflict reports an insert that has lost its conflict clause.
func (c *comparison) compareConflict(was, is *Step) {
	l := Loss{Rule: rulename.MissingInbox, Before: fmt.Sprintf("%s had a conflict clause", is), Clue: "conflict", NeedsClue: true}
	switch {
	case was.Conflict == is.Conflict, was.Conflict == sqltext.ConflictNone && was.Role != inbox:
		return
	case gainsCondition(was, is), gainsGuard(was, is), c.gainsClaim():
		return
	case is.Conflict == sqltext.ConflictNone && (was.ExpectsError || !is.ExpectsError):
		l.After, l.Harm = "it has none", "a duplicate fails or adds a second row"
	case is.Conflict == sqltext.ConflictNone, is.Conflict == sqltext.ConflictNothing:
		return
	case was.Conflict == sqltext.ConflictNothing, was.Conflict == sqltext.ConflictNone:
		l.Before, l.After, l.Harm = fmt.Sprintf("%s kept an existing row", is), "it overwrites it", harmRepeated
		l.IsNote = !was.isClaim()
	default: // one way of overwriting has replaced another
		return
	}
	c.report(is, l)
}

// reliesOnKey reports whether a unique key is what keeps the insert s from being repeated.
func (s *Step) reliesOnKey() bool {
	return s.Role == inbox || s.Conflict != sqltext.ConflictNone || s.Handled || s.ExpectsError
}

// compareInputs reports a condition or key whose value now comes from the clock or a generator.
func (c *comparison) compareInputs(was, is *Step) {
	for _, in := range is.Inputs {
		if !was.isStable(in.Column) || !in.From.Has(ir.FromNondeterministic) {
			continue
		}
		orders := slices.ContainsFunc(is.Conditions, func(k Condition) bool { return k.Column == in.Column })
		switch {
		case orders && heuristic.VersionColumn.Matches(in.Column), orders && is.Handled:
			c.report(is, Loss{
				Rule:   rulename.AssignState,
				Before: fmt.Sprintf("%s compared %s with a given value", is, in.Column), After: "it uses the time of arrival",
				Harm: harmNewest,
			})
		case !orders && was.reliesOnKey() && !c.gainsClaim() && !is.hasKeyWithout(in.Column):
			c.report(is, Loss{
				Rule:   rulename.MissingInbox,
				Before: fmt.Sprintf("%s had the same %s in each attempt", is, in.Column), After: "that value is generated",
				Harm: harmRepeated, IsNote: !was.isClaim() && (!was.Handled || in.From.Has(ir.FromMessage)),
			})
		}
	}
}

// isStable reports whether s has a value for the column, which is the same in each attempt.
func (s *Step) isStable(column string) bool {
	var from ir.Sources
	for _, in := range s.Inputs {
		if in.Column == column {
			from |= in.From
		}
	}
	return from != 0 && !from.Has(ir.FromNondeterministic)
}

func (s *Step) hasKeyWithout(column string) bool {
	return slices.ContainsFunc(s.Keys, func(key []string) bool { return !slices.Contains(key, column) })
}

// compareKeys reports an insert whose table has lost the unique key that it relied on.
func (c *comparison) compareKeys(was, is *Step) {
	if !was.KeysKnown || !is.KeysKnown || !was.reliesOnKey() || c.gainsClaim() {
		return
	}
	for _, key := range was.Keys {
		replaces := func(other []string) bool {
			isNew := !slices.ContainsFunc(was.Keys, func(k []string) bool { return slices.Equal(k, other) })
			isSurrogate := len(other) == 1 && heuristic.PrimaryKeyColumn.Matches(other[0])
			return isNew || !isSurrogate
		}
		if slices.ContainsFunc(is.Declared, func(k []string) bool { return slices.Equal(k, key) }) || slices.ContainsFunc(is.Keys, replaces) {
			continue
		}
		// Outside a handler, the primary key that is left may be all that the insert needs.
		keepsKey := len(is.Keys) > 0 && !slices.ContainsFunc(key, is.sets)
		c.report(is, Loss{
			Rule:   rulename.MissingInbox,
			Before: fmt.Sprintf("%s relied on the unique key (%s)", is, strings.Join(key, ", ")), After: "the table lacks it",
			Harm: "a duplicate is not detected", Table: is.Target,
			Remedy: fmt.Sprintf("restore the unique key on %s (%s)", is.Target, strings.Join(key, ", ")),
			IsNote: !was.Handled && (keepsKey || !was.appliesOnce() && is.Conflict == sqltext.ConflictNone),
		})
	}
}
