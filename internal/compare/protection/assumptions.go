package protection

import (
	"fmt"
	"go/token"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// This file describes what a repair rests on, but no analysis of the consumer can show: that
// the sender fills in a key or a version, and gives it the meaning that the consumer assumes.

// KeyAssumptions returns a clause for each key by which the writes at the places recognize a duplicate.
func KeyAssumptions(flows []Flow, places []token.Position) (list []string) {
	for _, pos := range places {
		for _, s := range protectorsAt(flows, pos) {
			if key := s.describeKey(); key != "" && s.Handled && (s.isClaim() || !s.Auxiliary) {
				list = append(list, key+" is always set, is the same in each delivery, and differs between messages")
			}
		}
	}
	return sorted(list)
}

// describeKey names the key on which a repeated s conflicts, or returns "" if s has none.
func (s *Step) describeKey() string {
	columns := sorted(slices.Concat(s.Keys...))
	fields := sorted(slicex.Map(s.Identity.Fields, nameOf))
	switch {
	case s.Role != inbox && s.Verb != verbInsert, s.Role == outbox:
		return ""
	case len(columns) > 0 && len(fields) > 0:
		return fmt.Sprintf("the key %s of %s (from %s)", strings.Join(columns, ", "), s.Target, strings.Join(fields, ", "))
	case len(columns) > 0:
		return fmt.Sprintf("the key %s of %s", strings.Join(columns, ", "), s.Target)
	case len(fields) > 0:
		return fmt.Sprintf("the key of %s (from %s)", s, strings.Join(fields, ", "))
	case s.isClaim():
		return "the key of " + s.String()
	}
	return ""
}

// OrderAssumptions returns a clause for each version or state by which the writes at the places reject a message.
func OrderAssumptions(flows []Flow, places []token.Position) (list []string) {
	add := func(column string, requires direction) {
		switch {
		case column == "":
		case requires.orders():
			list = append(list, "the sender always sets the value that is compared with "+column+", and increases it with each change")
		case heuristic.StateColumn.Matches(column):
			list = append(list, "a row never returns to an earlier "+column)
		}
	}
	for _, pos := range places {
		steps := stepsAt(flows, pos)
		if len(steps) == 0 { // the site assigns a field of an entity, which a later call saves
			steps = stepsBehind(flows, pos)
		}
		for _, s := range slices.Concat(protectorsAt(flows, pos), slicex.Map(steps, func(l located) *Step { return l.step })) {
			for _, k := range s.Conditions {
				add(k.Column, directionOf(k.Op))
			}
			for _, g := range s.Guards {
				add(g.Field, g.Requires)
			}
		}
	}
	return sorted(list)
}
