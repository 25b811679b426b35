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

// rangeOf returns the values of a part of what fn has returned. That of a nil result is 0.
func (s *state) rangeOf(part Part, fn *function) Range {
	v, key := s.result, numberOf(part.Field)
	if len(fn.Results) > 1 {
		v = s.part(v, zero)
	}
	if v.kind == pointer { // or a map
		v = s.load(v)
	}
	if part.Key != "" {
		key = textOf(part.Key)
	}
	if v = s.part(v, key); v.kind == boxed {
		v = v.elems[0]
	}
	if v = s.refined(v); part.IsList {
		v = s.length(v, code.Ref)
	}
	if v.kind != symbol && !v.isInteger() {
		v = newSymbol(0, 0)
	}
	return Range{v.lo, v.hi}
}
