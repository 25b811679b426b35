package defs

import (
	"slices"

	"golang.org/x/tools/go/ssa"
)

// A valueSet holds the values that a walk has visited. Most walks are short, and need no map.
// The zero value is empty.
type valueSet struct {
	first [16]ssa.Value
	count int // of first
	rest  map[ssa.Value]bool
}

// add adds v to s, and reports whether it is new.
func (s *valueSet) add(v ssa.Value) bool {
	switch {
	case slices.Contains(s.first[:s.count], v):
		return false
	case s.count < len(s.first):
		s.first[s.count] = v
		s.count++
		return true
	case s.rest == nil:
		s.rest = make(map[ssa.Value]bool, 3*len(s.first))
	}
	size := len(s.rest)
	s.rest[v] = true
	return len(s.rest) > size
}
