package protection

import (
	"crypto/sha256"
	"fmt"
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
)

// This file spares the evaluation of the flows that a change cannot affect. They take their outcomes
// from another revision. The result is that of a full extraction, so it can be the next base.

// A Digest identifies all that the outcomes of a flow's steps depend on.
type Digest [sha256.Size]byte

// digest describes the code that the flow may run, and its steps. A changed table, topic or
// setting shows in the roles, statements and transactions of those.
func (b *builder) digest() Digest {
	h := sha256.New()
	for _, o := range slices.Concat(b.steps, b.ends) {
		fmt.Fprintln(h, o.Role, o.Verb, o.Target, o.Sets, o.Auxiliary, o.Partners, o.unit)
		if o.appliesOnce() {
			given, isCertain := duplicateOutcome(o)
			fmt.Fprintln(h, given, isCertain)
		}
		for _, c := range o.path {
			fmt.Fprintln(h, c.Func.Symbol, c.Node.ID, c.Node.ResultsIgnored)
		}
	}
	b.inputs.Describe(h, b.entered...)
	return Digest(h.Sum(nil))
}

// setOutcomes records what depends on the outcome of each step.
func (b *builder) setOutcomes() {
	b.flow.Digest = b.digest()
	known := b.known[b.flow.Digest]
	for i, o := range b.steps {
		if known == nil {
			b.setSequels(o)
		} else {
			o.Outcomes = known.Steps[i].Outcomes
			o.Sequels = slices.Clone(o.Sequels)
		}
		b.placeSequels(o)
	}
}

// placeSequels sets the positions of the sequels of o, which differ between revisions.
func (b *builder) placeSequels(o *occurrence) {
	for i, q := range o.Sequels {
		if q.Fork != nil {
			f := o.path[q.Fork.Depth-1].Func
			o.Sequels[i].At = b.place(f, f.Node(q.Fork.Node).Pos)
		}
	}
}

// A Fork names the call at which the path of a sequel leaves that of its step.
type Fork struct {
	// Depth counts the functions of the path down to the one with the call, and Node is the ID of the call.
	Depth, Node int
}

// forkOf returns the fork from o to next, or nil if they have none.
func forkOf(o, next *occurrence) *Fork {
	level, forks := ir.CommonPrefix(o.path, next.path)
	if !forks {
		return nil
	}
	return &Fork{level + 1, next.path[level].Node.ID}
}
