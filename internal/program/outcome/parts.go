package outcome

import "github.com/deliverylint/deliverylint/internal/ir/code"

// A Part selects a number in the first result of a function, such as the status of a response.
type Part struct {
	// Key selects an entry of a map. If it is "", Field is the index of a field of a struct.
	Key   string
	Field int
	// IsList reports whether the number is the length of the selected entry or field.
	IsList bool
}

// A Range holds the least and the greatest value that a number may have.
type Range struct{ Min, Max int64 }

// Within reports whether the number is certainly at least lo and at most hi.
func (r Range) Within(lo, hi int64) bool { return lo <= r.Min && r.Max <= hi }

// rangeOf returns the range of the given part of what fn has returned. Each part of a nil result is 0.
func (s *state) rangeOf(part Part, fn *function) Range {
	result := s.result
	if len(fn.Results) > 1 {
		result = s.part(result, zero) // the first of the tuple
	}
	if result.kind == pointer { // a map is a pointer too
		result = s.load(result)
	}
	key := numberOf(part.Field)
	if part.Key != "" {
		key = textOf(part.Key)
	}
	selected := s.part(result, key)
	if selected.kind == boxed { // as in a map[string]any
		selected = selected.unboxed()
	}
	n := s.refined(selected)
	if part.IsList {
		n = s.length(n, code.Ref)
	}
	if n.kind != symbol && !n.isInteger() {
		n = newSymbol(0, 0) // it has no bounds, so it may be any number
	}
	return Range{Min: n.lo, Max: n.hi}
}
