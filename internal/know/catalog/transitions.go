package catalog

import (
	"maps"
	"slices"
)

// HasStates reports whether the settings declare final states or transitions for c.
func (c Column) HasStates() bool { return len(c.Final) > 0 || len(c.Transitions) > 0 }

// States returns the states that the transitions name, sorted.
func (c Column) States() []string {
	states := slices.Collect(maps.Keys(c.Transitions))
	for _, next := range c.Transitions {
		states = append(states, next...)
	}
	slices.Sort(states)
	return slices.Compact(states)
}

// Protected returns the stored states that value must not replace: the final ones, and
// those from which no sequence of transitions leads to it. A message may skip states,
// because the messages for those states may still be on their way.
func (c Column) Protected(value string) []string {
	out, states := slices.Clone(c.Final), c.States()
	for _, from := range states {
		if slices.Contains(states, value) && !c.reaches(from, value) && !slices.Contains(out, from) {
			out = append(out, from)
		}
	}
	return slices.DeleteFunc(out, func(state string) bool { return state == value })
}

func (c Column) reaches(from, to string) bool {
	seen := []string{from}
	for i := 0; i < len(seen); i++ {
		for _, next := range c.Transitions[seen[i]] {
			if !slices.Contains(seen, next) {
				seen = append(seen, next)
			}
		}
	}
	return slices.Contains(seen, to)
}

func (p *problems) readTransitions(c *Column, section pair) {
	c.Transitions = map[string][]string{}
	for _, from := range p.mapping(section.value, section.key) {
		if isPlaceholder(from.key) {
			p.add(from.line, "transitions: replace %s by a stored value", from.key)
		}
		c.Transitions[from.key] = p.states(from)
	}
}
