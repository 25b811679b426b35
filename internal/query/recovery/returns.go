package recovery

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
)

// Returns says whether the row that the write m leaves is sent again, by the relay or after other code has released it.
func (s *Steps) Returns(m Statement) ir.Outcome {
	maySelect := func(read Statement) bool {
		t := s.Transition(read, m)
		return t == StillSelected || t == Leased
	}
	switch {
	case m.Deletes():
		return ir.Unknown // the row may have moved to another table
	case !s.parks(m) && slices.ContainsFunc(s.Reads, maySelect):
		return ir.Yes
	case !s.parks(m):
		return ir.Unknown
	case slices.ContainsFunc(s.reclaimers(m, true), s.releases):
		return ir.Yes
	case s.mayBeRevived(m):
		return ir.Unknown
	}
	return ir.No
}
