package earlyack

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/check/engine"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// A Fate is what becomes of a message after a failure.
type Fate uint8

// The fates.
const (
	// Undecided covers an acknowledgement, and all that is not shown to be one of the others.
	Undecided Fate = iota
	// Kept means that the sender still has its message, or its request.
	Kept
	// Discarded means that the broker is told to give up the message, and nothing appears to keep a copy.
	Discarded
)

// AfterFailure returns a function that gives the fate of the message if the last call of a path
// fails. The function is not safe for concurrent use.
//
// A comparison needs this answer for a single step, whereas the verdict of an acknowledgement
// covers all the steps before it.
func AfterFailure(prog *engine.Result) func(path []ir.Call) Fate {
	c := newChecker(check.NewPass(Name, prog))
	return func(path []ir.Call) Fate {
		level := slices.IndexFunc(path, func(at ir.Call) bool { return prog.IsHandler(at.Func) || at.Func.Any(acceptsRequest) })
		if level < 0 || slices.ContainsFunc(path[level:], func(at ir.Call) bool { return at.Node.Kind != ir.NodeCall }) {
			return Undecided
		}
		c.messages.ResetBudget() // the answer must not depend on earlier questions
		switch {
		case c.discardsMessage(path[level:]):
			return Discarded
		case c.keepsMessage(path[level:]):
			return Kept
		}
		return Undecided
	}
}

// discardsMessage is the test for [Discarded]. Only AMQP sends a rejected message to a dead-letter queue.
func (c *checker) discardsMessage(path []ir.Call) bool {
	if !c.settlementOf(paths.Witness{Path: path}).AlwaysGivesUp {
		return false
	}
	policy := c.p.Recovery.RetryPolicy(path[0].Func)
	return policy.Broker != "amqp" || !policy.DeadLetter.IsValid()
}

func acceptsRequest(n *ir.Node) bool { return n.Response == ir.ResponseAccepted }

// keepsMessage is the test for [Kept], given a path that starts in a handler or endpoint.
func (c *checker) keepsMessage(path []ir.Call) bool {
	f := path[0].Func
	h, isHandler := c.p.Handlers.HandlerFor(f.Symbol)
	acceptsFirst := func(n *ir.Node) bool { return acceptsRequest(n) && cfg.GraphOf(f).Precedes(n, path[0].Node) }
	switch s := c.settlementOf(paths.Witness{Path: path}); {
	case s.Acked != outcome.Never, s.Lost != outcome.Never, c.messages.MayDiscard(f, s), f.Any(acceptsFirst):
		return false
	case !isHandler:
		return s.Requeued || f.ErrResult >= 0
	case c.unresolvedOption(path[0]).IsValid(), neverRedelivered(implicitAck{c, f, h}).IsValid():
		return false
	}
	return c.messages.CanBeRedelivered(f, h)
}
