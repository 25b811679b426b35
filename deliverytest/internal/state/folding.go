package state

import (
	"maps"
	"slices"
	"strings"
)

// This file saves the work of comparing large JSON values field by field.
//
// A large array or object whose elements are small stays folded: its JSON is stored as one literal.
// If two snapshots are equal with their folded literals, and those literals hold no generated value
// such as a new ID or the current time, then the snapshots are equal. In every other case the
// literals are unfolded, that is, flattened into fields, so that whether a test passes never
// depends on the size of a value.

// foldSize is the size in bytes from which a JSON object or array may be kept as one literal,
// instead of being flattened into fields.
const foldSize = 4096

// isFolded reports whether a field's value is a large JSON object or array that has not been
// flattened.
func isFolded(literal string) bool {
	return len(literal) >= foldSize && (literal[0] == '{' || literal[0] == '[')
}

// unfoldings remembers the fields of large JSON values.
var unfoldings Memo[Row]

// unfoldedIf returns a copy of r in which each large JSON object or array is flattened into fields,
// if the function is returns true for the name of the field that holds it.
func (r Row) unfoldedIf(is func(name string) bool) Row {
	all := make(Row, len(r))
	for name, literal := range r {
		if isFolded(literal) && is(name) {
			maps.Copy(all, unfoldings.Of(name, literal, func() Row {
				fields := Row{}
				fields.add(name, []byte(literal), rowForm{})
				return fields
			}))
		} else {
			all[name] = literal
		}
	}
	return all
}

// unfolded returns a copy of r in which every large JSON object or array is flattened into fields.
func (r Row) unfolded() Row { return r.unfoldedIf(func(string) bool { return true }) }

// unfoldedIf returns a copy of snap in which each large JSON object or array is flattened into
// fields, if the function is returns true for the source and the name of the field that holds it.
func (snap Snapshot) unfoldedIf(is func(source, name string) bool) Snapshot {
	snap = slices.Clone(snap)
	for i, e := range snap {
		snap[i].Row = e.Row.unfoldedIf(func(name string) bool { return is(e.Source, name) })
	}
	return snap
}

// unfolded returns a copy of snap in which every large JSON object or array is flattened into
// fields.
func (snap Snapshot) unfolded() Snapshot {
	return snap.unfoldedIf(func(_, _ string) bool { return true })
}

// Exposed returns a copy of snap in which a large JSON value is flattened into fields if one of the
// patterns, from the test's Service.Ignore, might select a field inside it. Call Exposed before
// [Snapshot.Without], which cannot see into a value that has not been flattened.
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

// isConstant reports whether the field of e with the given name holds a value of at least
// [foldSize] bytes that contains nothing that differs between runs, such as a generated ID. Such a
// value can be compared as one string instead of field by field. The caller must hold ph.mu.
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
	if isConstant {
		// Cache only values that are the same in every run. Any other value would add a new key to
		// the cache in each run.
		ph.constants.Store(w, true)
	}
	return isConstant
}

// agreeFolded compares two snapshots without flattening their large JSON values into fields, which
// saves time. It returns true if there are such values, none of them contains anything that differs
// between runs, such as a generated ID, and agree(want, got) is true. If the result is false, the
// caller must flatten the values and compare again.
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
