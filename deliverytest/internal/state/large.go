package state

import (
	"slices"
	"strings"
)

// This file spares the runs the work of comparing large values field by field.
//
// A large array or object of small parts stays folded: its JSON is one literal. If two results are equal with such literals,
// and nothing in those is masked, they are equal. In any other case they are unfolded, so that no verdict depends on a size.

// large is the least size of a large literal.
const large = 4096

func isFolded(literal string) bool {
	return len(literal) >= large && (literal[0] == '{' || literal[0] == '[')
}

// unfoldedIf returns r with the fields of each folded literal whose name is selected.
func (r Row) unfoldedIf(is func(name string) bool) Row {
	all := make(Row, len(r))
	for name, literal := range r {
		if isFolded(literal) && is(name) {
			all.add(name, []byte(literal), rowForm{})
		} else {
			all[name] = literal
		}
	}
	return all
}

func (r Row) unfolded() Row { return r.unfoldedIf(func(string) bool { return true }) }

func (r Snapshot) unfoldedIf(is func(source, name string) bool) Snapshot {
	r = slices.Clone(r)
	for i, e := range r {
		r[i].Row = e.Row.unfoldedIf(func(name string) bool { return is(e.Source, name) })
	}
	return r
}

func (r Snapshot) unfolded() Snapshot { return r.unfoldedIf(func(_, _ string) bool { return true }) }

// Exposed returns r with each field that one of the patterns may select. [Result.Without] does not see those in a folded literal.
func (r Snapshot) Exposed(patterns []string) Snapshot {
	return r.unfoldedIf(func(source, name string) bool {
		below := source + "." + name + "."
		return slices.ContainsFunc(patterns, func(pattern string) bool {
			at := strings.IndexAny(pattern, `*?[\`)
			return strings.HasPrefix(pattern, below) || at >= 0 && (strings.HasPrefix(below, pattern[:at]) || strings.HasPrefix(pattern[:at], below))
		})
	})
}

// isInert reports whether a literal of e is large, and has nothing that is masked. The caller holds m.mu.
func (m *Placeholders) isInert(e Entry, name string) bool {
	literal := e.Row[name]
	if len(literal) < large {
		return false
	}
	w := word{e.Source + "." + name, literal}
	if _, isKnown := m.inert.Load(w); isKnown {
		return true
	}
	isInert := true
	for field, literal := range (Row{name: literal}).unfolded() {
		field = e.Source + "." + field
		isInert = isInert && m.isStable(field, literal) && !slices.ContainsFunc(m.partsOf(field, literal, e.Clock), func(p part) bool { return p.kind >= reading })
	}
	if isInert { // any other may be new in each run
		m.inert.Store(w, true)
	}
	return isInert
}

// agreeFolded reports whether two results have folded literals, and agree with those as they are.
func (m *Placeholders) agreeFolded(want, got Snapshot, agree func(want, got Snapshot) bool) bool {
	m.mu.RLock()
	hasFolded, isInert := false, true
	for _, e := range slices.Concat(want, got) {
		for name, literal := range e.Row {
			if isFolded(literal) {
				hasFolded, isInert = true, isInert && m.isInert(e, name)
			}
		}
	}
	m.mu.RUnlock()
	return hasFolded && isInert && agree(want, got)
}
