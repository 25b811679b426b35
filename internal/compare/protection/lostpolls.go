package protection

import (
	"fmt"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

// This file finds the relays that take their rows in another order, or leave some behind.

const harmNeverSent = "some events are never sent"

// pollsByTable returns the polls of each table. One that several flows have is listed once.
func pollsByTable(flows []Flow) (groups [][]located) {
	polls := find(flows, func(s *Step) bool { return s.Poll != nil && !s.Dead })
	for _, group := range slicex.Group(polls, func(l located) string { return l.step.Target }) {
		var distinct []located
		for _, same := range slicex.Group(group, located.leaf) {
			distinct = append(distinct, same[0])
		}
		groups = append(groups, distinct)
	}
	return groups
}

func (l located) leaf() Call { return l.flow.Calls[l.step.Path[len(l.step.Path)-1]] }

// changedPolls compares the polls of each outbox. They are paired by their table, since a query that
// comes to claim its rows is another kind of step.
func changedPolls(old, now []Flow) (losses []Loss) {
	before := pollsByTable(old)
	for _, polls := range pollsByTable(now) {
		i := slices.IndexFunc(before, func(group []located) bool { return group[0].step.Target == polls[0].step.Target })
		if i < 0 || len(before[i]) != len(polls) { // another query may take the remaining rows
			continue
		}
		for _, is := range polls {
			j := slices.IndexFunc(before[i], func(was located) bool { return len(polls) == 1 || was.leaf().Function == is.leaf().Function })
			if j < 0 {
				continue
			}
			for _, l := range comparePolls(before[i][j].step.Poll, is.step.Poll) {
				l.Rule, l.Subject, l.Path = rulename.OutboxRelay, is.step.String(), is.calls()
				losses = append(losses, l)
			}
		}
	}
	return losses
}

func comparePolls(was, is *Poll) (losses []Loss) {
	if after, ok := changeOfOrder(was, is); ok {
		losses = append(losses, Loss{
			Before: fmt.Sprintf("the relay sorted its rows by %s", was.Order[0]), After: after, Harm: harmReordered, Clue: "order",
			IsNote: prependsUnusedKey(was, is),
		})
	}
	for _, r := range is.Restrictions {
		if slices.Contains(was.Columns, normalize(r.Column)) && (r.Kind != cursor || was.restricts(r.Column)) {
			continue
		}
		if r.Kind != cursor && gainsColumn(was, is, r.Column) {
			continue
		}
		l := Loss{Before: "the relay selected each waiting row", Harm: harmNeverSent, Clue: r.Column, IsNote: r.Kind != cursor}
		switch r.Kind {
		case cursor, pages:
			l.After, l.Harm = "it needs a recent "+r.Column, "a row that commits or recovers late is never sent"
		default:
			l.After = "it tests " + r.Column
		}
		losses = append(losses, l)
	}
	return losses
}

// gainsColumn reports whether the change adds a column to the table of a poll.
func gainsColumn(was, is *Poll, column string) bool {
	return was.TableColumns != nil && !slices.Contains(was.TableColumns, column) && slices.Contains(is.TableColumns, column)
}

// prependsUnusedKey reports whether a poll sorts first by a new column that nothing sets yet, and then as before.
func prependsUnusedKey(was, is *Poll) bool {
	return is.IsFirstKeyUnset && gainsColumn(was, is, is.Order[0].Column) && slices.Equal(is.Order[1:], was.Order)
}

func (p *Poll) restricts(column string) bool {
	return slices.ContainsFunc(p.Restrictions, func(r Restriction) bool { return normalize(r.Column) == normalize(column) })
}

// changeOfOrder returns a clause that says how a poll has given up the order of its rows, if it has.
func changeOfOrder(was, is *Poll) (after string, ok bool) {
	switch {
	case was.Order == nil, was.Order[0].Column == "", was.Order[0].Descending:
		return "", false
	case is.Order == nil:
		return "it does not", true
	case is.Order[0].Column == was.Order[0].Column && is.Order[0].Descending:
	case is.Order[0].Column == was.Order[0].Column, was.Sequence == outOfSequence, is.Sequence != outOfSequence:
		return "", false
	}
	return fmt.Sprintf("it sorts by %s", is.Order[0]), true
}

// compareReturns reports a claim, or the record of a failure, after which the relay no longer selects the row.
func (c *comparison) compareReturns(was, is *Step) {
	if was.Returns != ir.Yes || is.Returns != ir.No || c.gains(func(s *Step) bool { return s.Returns == ir.Yes }) {
		return
	}
	l := Loss{
		Rule:   rulename.OutboxRelay,
		Before: fmt.Sprintf("the relay selected a row again after %s", is), After: "it does not", Harm: harmNeverSent,
	}
	for i := range c.now.Steps {
		if s := &c.now.Steps[i]; s.Poll != nil && s.Target == is.Target {
			l.Related = append(l.Related, c.now.callsOf(s)...)
		}
	}
	c.report(is, l)
}
