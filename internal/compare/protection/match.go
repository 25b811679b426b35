package protection

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
)

// A matching pairs the elements of two revisions by index. An element without a partner has -1.
type matching struct{ forward, backward []int }

func newMatching(old, now int) matching {
	return matching{slices.Repeat([]int{-1}, old), slices.Repeat([]int{-1}, now)}
}

// pair matches the remaining elements that have equal keys, in order. Unless they are
// interchangeable, it leaves those whose number has changed.
func (m matching) pair(oldKey, newKey func(int) string, interchangeable bool) {
	group := func(partners []int, key func(int) string) map[string][]int {
		groups := map[string][]int{}
		for i, partner := range partners {
			if partner < 0 {
				k := key(i)
				groups[k] = append(groups[k], i)
			}
		}
		return groups
	}
	candidates := group(m.backward, newKey)
	for key, old := range group(m.forward, oldKey) {
		if now := candidates[key]; interchangeable || len(old) == len(now) {
			for i := range min(len(old), len(now)) {
				m.forward[old[i]], m.backward[now[i]] = now[i], old[i]
			}
		}
	}
}

// An aspect describes a part of a step, to compare it across revisions.
type aspect func(f *Flow, s *Step) string

func operation(_ *Flow, s *Step) string { return s.Verb + " " + s.Table }
func target(_ *Flow, s *Step) string    { return s.Target }
func columns(_ *Flow, s *Step) string   { return strings.Join(s.Sets, ",") }
func constants(_ *Flow, s *Step) string { return strings.Join(s.Consts, ",") }

func functions(f *Flow, s *Step) string {
	var names []string
	for _, i := range s.Path {
		names = append(names, f.Calls[i].Function)
	}
	return strings.Join(slices.Compact(names), " ")
}

// protections describes all facts of s, so that intact steps match each other in any order.
func protections(f *Flow, s *Step) string {
	var facts []string
	for _, i := range s.Partners {
		facts = append(facts, f.Steps[i].String())
	}
	for _, g := range s.Guards {
		facts = append(facts, fmt.Sprint(g.Column, g.Requires, g.Literal, g.Operand))
	}
	for _, q := range s.Sequels {
		facts = append(facts, fmt.Sprint(q.Name, q.OnFailure, q.OnDuplicate, q.Earlier))
	}
	return fmt.Sprint(s.Statement, s.CountDropped, s.Report, s.Assigned, sorted(facts))
}

// meaning describes what s admits, what its keys are made of and what ends its context,
// so that steps which differ only in that may change places.
func meaning(_ *Flow, s *Step) string {
	facts := []string{fmt.Sprint(s.Identity.Fields, s.Identity.Consts, s.Partition.Fields, s.MessageID.Kind, s.FollowUp.Context)}
	for _, a := range s.Admissions {
		admitted := slices.DeleteFunc(slices.Clone(a.States), func(answer StateAnswer) bool { return answer.Match == a.Other })
		facts = append(facts, fmt.Sprint(a.Column, admitted, a.Other, a.Older))
	}
	return strings.Join(facts, " ")
}

func (f *Flow) describe(step int, aspects ...aspect) string {
	key := operation(f, &f.Steps[step])
	for _, a := range aspects {
		key += "\n" + a(f, &f.Steps[step])
	}
	return key
}

// matchSteps pairs the steps of two flows, the most similar ones first.
func matchSteps(old, now *Flow) matching {
	m := newMatching(len(old.Steps), len(now.Steps))
	by := func(interchangeable bool, aspects ...aspect) {
		m.pair(func(i int) string { return old.describe(i, aspects...) }, func(i int) string { return now.describe(i, aspects...) }, interchangeable)
	}
	// A step that has become like its neighbors must not take the partner of one of them.
	inPlace := func(f *Flow) func(int) string {
		return func(i int) string {
			return fmt.Sprint(i, f.describe(i, target, columns, protections, meaning, constants, functions))
		}
	}
	m.pair(inPlace(old), inPlace(now), true)
	by(true, target, columns, protections, meaning, constants, functions)
	by(true, target, columns, protections, meaning)
	by(true, target, columns, protections, constants, functions)
	by(true, target, columns, protections)
	by(false, target, columns, constants, functions)
	by(false, target, columns, functions)
	by(false, target, columns)
	by(false, target, functions)
	by(false, functions)
	// The table was renamed.
	withoutTable := func(f *Flow) func(int) string {
		return func(i int) string {
			if s := &f.Steps[i]; len(s.Sets) > 0 {
				return s.Verb + "\n" + columns(f, s) + "\n" + functions(f, s)
			}
			return f.describe(i, functions)
		}
	}
	m.pair(withoutTable(old), withoutTable(now), false)
	return m
}

// A Change holds the flows of two revisions. It pairs them once for all questions, since that is costly.
type Change struct {
	old, now []Flow
	flows    func() matching
	dropped  func() map[*Step]bool // see stillDropped
}

// NewChange returns the change from old to now, which must not be modified afterwards.
func NewChange(old, now []Flow) *Change {
	ch := &Change{old: old, now: now, flows: sync.OnceValue(func() matching { return matchFlows(old, now) })}
	ch.dropped = sync.OnceValue(ch.stillDropped)
	return ch
}

// matchFlows pairs the flows of two revisions.
func matchFlows(old, now []Flow) matching {
	m := newMatching(len(old), len(now))
	by := func(interchangeable bool, key func(*Flow) string) {
		m.pair(func(i int) string { return key(&old[i]) }, func(i int) string { return key(&now[i]) }, interchangeable)
	}
	by(true, func(f *Flow) string { return f.Entry + f.summary(columns, protections) })
	by(true, func(f *Flow) string { return f.summary(columns, protections) })
	by(false, func(f *Flow) string { return f.Entry + f.summary(columns) })
	by(false, func(f *Flow) string { return f.Entry })
	by(false, func(f *Flow) string { return f.summary(columns, target) })
	// The entry point has a new name, and also other steps. An update that no other such flow has identifies it.
	was, is := unpairedByUpdate(old, m.forward, now), unpairedByUpdate(now, m.backward, old)
	for _, update := range slices.Sorted(maps.Keys(was)) {
		if i, j := was[update], is[update]; len(i) == 1 && len(j) == 1 && m.forward[i[0]] < 0 && m.backward[j[0]] < 0 {
			m.forward[i[0]], m.backward[j[0]] = j[0], i[0]
		}
	}
	return m
}

// unpairedByUpdate groups the flows that have no partner, and are no part of the others, by their updates.
func unpairedByUpdate(flows []Flow, partners []int, others []Flow) map[string][]int {
	groups := map[string][]int{}
	for i, f := range flows {
		if partners[i] >= 0 || slices.ContainsFunc(others, func(g Flow) bool { return f.isPartOf(&g) }) {
			continue
		}
		for step, s := range f.Steps {
			if s.Role == change && len(s.Sets) > 0 {
				update := f.describe(step, target, columns)
				groups[update] = append(groups[update], i)
			}
		}
	}
	return groups
}

// summary describes the steps of f, regardless of their order.
func (f *Flow) summary(aspects ...aspect) string {
	var steps []string
	for i := range f.Steps {
		steps = append(steps, f.describe(i, aspects...))
	}
	slices.Sort(steps)
	return strings.Join(steps, "\n")
}

// isPartOf reports whether f starts in a function that g calls. It then lacks the protections
// of its former callers, although it is no longer reached without them.
func (f *Flow) isPartOf(g *Flow) bool {
	return len(f.Calls) > 0 && f.Entry != g.Entry && slices.ContainsFunc(g.Calls, f.Calls[0].sharesFunc)
}
