package protection

import (
	"fmt"
	"go/token"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// This file names the tables, keys and columns that a repair rests on. No analysis of the service can show that
// a table exists, or that the sender fills in a key or a version and gives it the meaning that the consumer assumes.

// OutboxesAt returns the tables in which the calls at the places store an event.
func OutboxesAt(flows []Flow, places []token.Position) (tables []string) {
	for _, pos := range places {
		for _, l := range stepsAt(flows, pos) {
			if l.step.Role == outbox && l.step.Table != "" {
				tables = append(tables, l.step.Table)
			}
		}
	}
	return sorted(tables)
}

// KeysAt returns a noun phrase for each key by which the writes at the places recognize a duplicate.
func KeysAt(flows []Flow, places []token.Position) (list []string) {
	for _, pos := range places {
		for _, s := range protectorsAt(flows, pos) {
			if key := s.describeKey(); key != "" && s.Handled && (s.isClaim() || !s.Auxiliary) {
				list = append(list, key)
			}
		}
	}
	return sorted(list)
}

// describeKey names the key on which a repeated s conflicts, or returns "" if s has none.
func (s *Step) describeKey() string {
	columns := sorted(slices.Concat(s.Keys...))
	fields := sorted(slicex.Map(s.Identity.Fields, nameOf))
	key := strings.Join(columns, ", ")
	if len(columns) > 1 {
		key = "(" + key + ")"
	}
	switch {
	case s.Role != inbox && s.Verb != verbInsert, s.Role == outbox:
		return ""
	case len(columns) > 0 && len(fields) > 0:
		return fmt.Sprintf("the key %s of %s (from %s)", key, s.Target, strings.Join(fields, ", "))
	case len(columns) > 0:
		return fmt.Sprintf("the key %s of %s", key, s.Target)
	case len(fields) > 0:
		return fmt.Sprintf("the key of %s (from %s)", s, strings.Join(fields, ", "))
	case s.isClaim():
		return "the key of " + s.String()
	}
	return ""
}

// GuardColumnsAt returns the columns by whose version or state the writes at the places reject a message.
func GuardColumnsAt(flows []Flow, places []token.Position) (versions, states []string) {
	add := func(column string, requires direction) {
		switch {
		case column == "":
		case requires.orders():
			versions = append(versions, column)
		case heuristic.StateColumn.Matches(column):
			states = append(states, column)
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
	return sorted(versions), sorted(states)
}

// KeepsSchema reports whether the statements of now name only tables, columns and unique keys that those of old show to exist.
func KeepsSchema(old, now []Flow) bool {
	known := map[schemaName]bool{}
	for _, l := range find(old, (*Step).usesTable) {
		for _, name := range l.step.schemaNames() {
			known[name] = true
		}
	}
	return !slices.ContainsFunc(find(now, (*Step).usesTable), func(l located) bool {
		return l.step.Target == "" && l.step.Role != read || slices.ContainsFunc(l.step.schemaNames(), func(name schemaName) bool { return !known[name] })
	})
}

// A schemaName is a table, or one of its columns or unique keys.
type schemaName struct{ table, column, key string }

func (s *Step) usesTable() bool { return s.Role.writes() || s.Role == read }

// schemaNames returns what s needs of its table, and what the migrations declare about that.
func (s *Step) schemaNames() []schemaName {
	names := []schemaName{{table: s.Target}}
	tested := slicex.Map(s.Guards, func(g Guard) string { return g.Field })
	for _, text := range slices.Concat(s.Sets, s.Compared, s.Columns, tested) {
		column, _, _ := strings.Cut(text, "=")
		names = append(names, schemaName{table: s.Target, column: heuristic.NormalizeColumn(column)})
	}
	for _, key := range slices.Concat(s.Keys, s.Declared) {
		names = append(names, schemaName{table: s.Target, key: strings.Join(sorted(slices.Clone(key)), ",")})
	}
	return names
}

// TakesNoLock reports whether the flows through the places are known, and none of their statements locks rows.
func TakesNoLock(flows []Flow, places []token.Position) (isKnown bool) {
	for _, pos := range places {
		for _, l := range stepsAt(flows, pos) {
			if slices.ContainsFunc(l.flow.Steps, func(s Step) bool { return s.Locks }) {
				return false
			}
			isKnown = true
		}
	}
	return isKnown
}
