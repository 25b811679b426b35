package store

import (
	"reflect"
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
)

// This file finds a sum in one branch of a CASE, which a redelivery would add again:
//
//	SET stock = CASE WHEN stock >= $2 THEN stock - $2 ELSE 0 END
//
// The tests may be a guard against duplicates. So the sum counts only if each value that they read is
// shown to let a redelivery take the same branch.

// branchRepeat returns a Repeat if the assignment c of s is such a CASE, and otherwise nil.
func branchRepeat(e *ir.Effect, s *sqltext.Statement, c sqltext.Column, values Resolver) *Repeat {
	i := slices.IndexFunc(s.Branchings, func(b sqltext.Branching) bool { return b.Name == c.Name })
	if i < 0 {
		return nil
	}
	if e.Statement == nil { // the clauses of a builder number their placeholders separately
		return nil
	}
	b := caseAssignment{Branching: s.Branchings[i], e: e, values: values}
	for _, result := range b.Results {
		var sum *Repeat
		switch result.From {
		case sqltext.FromDelta:
			sum = addition(e, result, values)
		case sqltext.FromParam:
			sum = sumRepeat(e, result, values)
		}
		mayStop := func(input sqltext.Column) bool { return b.mayStopRepeat(input, result) }
		if sum != nil && !slices.ContainsFunc(b.Inputs, mayStop) {
			return sum
		}
	}
	return nil
}

// A caseAssignment is the assignment of a CASE in the statement of e.
type caseAssignment struct {
	sqltext.Branching
	e      *ir.Effect
	values Resolver
}

// mayStopRepeat reports whether an input of the tests may keep a redelivery from the branch with the sum.
func (b caseAssignment) mayStopRepeat(input, sum sqltext.Column) bool {
	if input.From == sqltext.FromColumnRef {
		column := heuristic.Unqualified(input.Ref)
		return !b.onlyBounds(column) && !b.holdsLastMessage(column)
	}
	// Treat the operand as a value for the assigned column, so that sumRepeat looks for a sum of that column.
	operand := input
	operand.Name = b.Name
	switch from := b.sources(operand); {
	case from.IsOnlyMessage(): // it is the same in each delivery
		return false
	case from == ir.FromConst:
		// A constant may turn the branch off. Go code would not compute a sum for a branch that it turns off.
		return sum.From != sqltext.FromParam
	}
	// Any other value may differ in a redelivery. If it is a sum itself, the test only bounds it:
	// WHEN $2 >= 0 THEN $2.
	return sumRepeat(b.e, operand, b.values) == nil
}

// valueOf returns the Go value behind c, which is a placeholder or refers to the row that an upsert proposes.
func (b caseAssignment) valueOf(c sqltext.Column) *ir.Lineage {
	return proposed(b.e, Comparison{Column: c, Value: b.e.LineageOf(c)}).Value
}

func (b caseAssignment) sources(c sqltext.Column) ir.Sources { return b.values.Sources(b.valueOf(c)) }

// onlyBounds reports whether column is the total itself, and the tests only keep it within a range:
//
//	stock = CASE WHEN stock >= $2 THEN stock - $2 ELSE stock END
func (b caseAssignment) onlyBounds(column string) bool {
	if column != b.Name || heuristic.VersionColumn.Matches(column) { // a test of a version is a guard
		return false
	}
	return b.comparesOnlyBy(column, "<", "<=", ">", ">=", "is", "is not")
}

// holdsLastMessage reports whether column only remembers the latest message. The
// deliveries A, B, A then add A twice:
//
//	points = CASE WHEN last_event = $2 THEN points ELSE points + 1 END, last_event = $2
func (b caseAssignment) holdsLastMessage(column string) bool {
	stored, isAssigned := newValue(b.e, column)
	hasOtherOperand := func(test sqltext.Column) bool {
		if test.Name != column {
			return false
		}
		return test.Offset != 0 || !reflect.DeepEqual(b.valueOf(test), b.valueOf(stored.Column))
	}
	switch {
	case !isAssigned:
		return false
	case isComputed(stored.Column), stored.AddsParams: // it may accumulate earlier messages
		return false
	case !b.sources(stored.Column).IsOnlyMessage(): // it is not known what the column holds
		return false
	case heuristic.StateColumn.Matches(column), heuristic.PeriodColumn.Matches(column): // it counts changes or days
		return false
	case slices.ContainsFunc(b.Compared, hasOtherOperand): // the message may name the version that it replaces
		return false
	}
	return b.comparesOnlyBy(column, "=", "<>")
}

// comparesOnlyBy reports whether the tests compare column, and use no other operators for that.
func (b caseAssignment) comparesOnlyBy(column string, operators ...string) (found bool) {
	for _, c := range b.Compared {
		if c.Name != column {
			continue
		}
		if !slices.Contains(operators, c.Op) {
			return false
		}
		found = true
	}
	return found
}
