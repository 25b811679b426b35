package recovery

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
)

// ReadInOtherFile asks that case alone. A program of enginetest has no main package, so
// in [Index.Draining] otherProgram answers first.
func ReadInOtherFile(p *Index, m Mailbox) verdict.Reason {
	return verdict.FirstCase(mailbox{p, m}, readInOtherFile)
}

// CandidateCount returns the number of functions from which relays are selected.
func (ix *Index) CandidateCount() int { return len(ix.Workers()) }

// EffectsBelow returns what the search for effects finds from all calls of f.
func (ix *Index) EffectsBelow(f *ir.Func) []Query {
	return slices.Collect(ix.EffectsUnder(f, f.Nodes...))
}

// HasBrokerCommit reports whether a call after send commits it.
func (s *Steps) HasBrokerCommit(send Query) bool {
	_, ok := s.brokerCommitAfter(send)
	return ok
}
