package state

import (
	"slices"
	"strings"
)

// This file spares the runs the work of comparing large values field by field.
//
// A large array or object of small parts stays folded: its JSON is one literal. If two results are equal with such literals,
// and nothing in those is masked, they are equal. In any other case they are unfolded, so that no verdict depends on a size.

// foldSize is the least size of a large literal.
const foldSize = 4096

func isFolded(literal string) bool {
	return len(literal) >= foldSize && (literal[0] == '{' || literal[0] == '[')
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

func (snap Snapshot) unfoldedIf(is func(source, name string) bool) Snapshot {
	snap = slices.Clone(snap)
	for i, e := range snap {
		snap[i].Row = e.Row.unfoldedIf(func(name string) bool { return is(e.Source, name) })
	}
	return snap
}

func (snap Snapshot) unfolded() Snapshot {
	return snap.unfoldedIf(func(_, _ string) bool { return true })
}

// Exposed returns r with each field that one of the patterns may select. [Result.Without] does not see those in a folded literal.
func (snap Snapshot) Exposed(patterns []string) Snapshot {
	return snap.unfoldedIf(func(source, name string) bool {
		below := source + "." + name + "."
		return slices.ContainsFunc(patterns, func(pattern string) bool {
			at := strings.IndexAny(pattern, `*?[\`)
			return strings.HasPrefix(pattern, below) ||
				at >= 0 && (strings.HasPrefix(below, pattern[:at]) || strings.HasPrefix(pattern[:at], below))
		})
	})
}

// isConstant reports whether a literal of e is large, and has nothing that is masked. The caller holds m.mu.
func (ph *Placeholders) isConstant(e Entry, name string) bool {
	literal := e.Row[name]
	if len(literal) < foldSize {
		return false
	}
	w := fieldText{e.Source + "." + name, literal}
	if _, isKnown := ph.constants.Load(w); isKnown {
		return true
	}
	isConstant := true
	for field, literal := range (Row{name: literal}).unfolded() {
		field = e.Source + "." + field
		isConstant = isConstant && ph.isStable(field, literal) &&
			!slices.ContainsFunc(ph.partsOf(field, literal, e.Clock), func(p part) bool { return p.kind >= clockTime })
	}
	if isConstant { // any other may be new in each run
		ph.constants.Store(w, true)
	}
	return isConstant
}

// agreeFolded reports whether two results have folded literals, and agree with those as they are.
func (ph *Placeholders) agreeFolded(want, got Snapshot, agree func(want, got Snapshot) bool) bool {
	ph.mu.RLock()
	hasFolded := false
	isConstant := true
	for _, e := range slices.Concat(want, got) {
		for name, literal := range e.Row {
			if isFolded(literal) {
				hasFolded = true
				isConstant = isConstant && ph.isConstant(e, name)
			}
		}
	}
	ph.mu.RUnlock()
	return hasFolded && isConstant && agree(want, got)
}
