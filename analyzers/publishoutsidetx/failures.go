package publishoutsidetx

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/program/summary"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file decides whether a handler hides a failed write or publish from its broker:
//
//	if err := publish(o); err != nil { log.Print(err) }
//	return nil
//
// The delivery then ends: the message is acknowledged or rejected for good, and the exemption in
// redelivered.go does not apply. The answers come from the bits that the walk has set (redelivery.go),
// or from evaluating the code after the failure with package outcome.
//
// In a candidate s, s.Site() is the publish and s.Other() the write or commit.

// hidesFailedEffect reports whether the delivery may end although the later effect of s has failed.
func (s candidate) hidesFailedEffect() bool {
	switch s.Category {
	case insideTx: // redeliveryRepeats decides this category alone
		return false
	case beforeWrite:
		return s.hidesFailedWrite()
	default: // afterCommit, dualWrite and outsideTx; redeliveryRepeats rejects a job that precedes its write
		return s.hidesFailedPublish()
	}
}

// hidesFailedWrite is hidesFailedEffect for a write that follows the publish.
func (s candidate) hidesFailedWrite() bool {
	return s.Other().Dropped || s.mayAckAnyFailure(s.Func) || s.mayAckByReturn(s.Func, published|writeFailed)
}

// hidesFailedPublish is hidesFailedEffect for a publish that follows the write.
func (s candidate) hidesFailedPublish() bool {
	switch {
	case s.rejectsOnFailure():
		return true
	case s.Site().Dropped: // the error of the publish is discarded
		return true
	case s.callersAlwaysSucceed():
		return true
	}
	for f := s.Func; f != nil; f = s.prog.IR.Funcs[f.Parent] {
		if s.mayAckFailedPublish(f) {
			return true
		}
	}
	return false
}

// rejectsOnFailure reports whether the function of s answers a failed publish by rejecting
// the delivery, and never by requeueing it.
func (s candidate) rejectsOnFailure() bool {
	at := s.Site().Path[0]
	if !mayLoseMessage(s.Candidate) || !s.prog.Summary.Reach(at.Func.Symbol).Has(ir.Receives) {
		return false
	}
	after := s.prog.Outcomes.FailureOf(at.Func, at.Node)
	return after.IsComplete() && !after.Causes(requeues) && after.Causes(dropsMessage)
}

// callersAlwaysSucceed reports whether the function of s has no result, and each caller goes on to
// succeed although the publish fails:
//
//	func alert(id string) { save(id); if err := publish(id); err != nil { log.Print(err) } }
func (s candidate) callersAlwaysSucceed() bool {
	site := s.Site().Path
	if len(s.Func.Results) > 0 || s.Func.Parent != "" {
		return false
	}
	mayNotice := func(caller ir.Call) bool {
		return s.lossAfterFailure(append([]ir.Call{caller}, site...)) != outcome.Always
	}
	callers := s.callersInHandler(site[0])
	return len(callers) > 0 && !slices.ContainsFunc(callers, mayNotice)
}

// mayAckFailedPublish reports whether f, which is or encloses the function of s, may
// acknowledge the message after this publish fails.
func (s candidate) mayAckFailedPublish(f *ir.Func) bool {
	if f == s.Func && s.requeuesOnFailure() { // whatever it does after another failure
		return false
	}
	if f == s.Func && s.Site().PropagatesError(s.prog.Program) {
		return s.mayAckAnyFailure(f) // any hidden error is that of another publish
	}
	return s.mayAckAnyFailure(f) || s.mayAckByReturn(f, publishFailed)
}

// mayAckAnyFailure reports whether f may acknowledge the message, or read past its offset, after a
// failed write or publish. The walk does not record which one failed, so this counts against
// every candidate in f.
func (c *checker) mayAckAnyFailure(f *ir.Func) bool {
	return c.walker.MayReturnWith(f.Symbol, ackedAfterFailure)
}

// mayAckByReturn reports whether f may acknowledge the message by returning nil after the given failure.
func (c *checker) mayAckByReturn(f *ir.Func, failure paths.Bits) bool {
	h, isHandler := c.prog.Handlers.Root(f.Symbol)
	if (isHandler && h.Ack == ir.AckExplicit) || f.ErrResult < 0 {
		return false // an unacknowledged message is redelivered
	}
	const ignoreErrorBranches = false
	return c.walker.MaySucceedWith(f.Symbol, failure, republished, ignoreErrorBranches)
}

// requeuesOnFailure reports whether every failure of the publish of s leads to a request for a redelivery.
func (s candidate) requeuesOnFailure() bool {
	if !s.Func.Any(func(n *ir.Node) bool { return n.HasEffect(requeues) }) {
		return false
	}
	// Stop at the next delivery, or at the first call that may settle or receive a message.
	watch := func(e outcome.Event, _ outcome.Marks) (_ outcome.Marks, stop bool) {
		return 0, e.Node.Delivery || summary.CallReaches(s.prog.Summary, e.Node, ir.Receives)
	}
	after := s.prog.Outcomes.Ask(outcome.Question{Path: s.Site().Path, Outcome: outcome.Fails, Watch: watch})
	otherwise, _ := after.Ends(func(e outcome.Ending) bool {
		isRequeued := e.How == outcome.Stops && !e.At.ForOtherItem && e.At.Node.HasEffect(requeues)
		return !isRequeued
	})
	return otherwise == outcome.Never
}

// requeues reports whether e asks for a redelivery.
func requeues(e *ir.Effect) bool {
	return e.Kind == catalog.Requeue || (e.Kind == catalog.Nack && !e.Drops)
}

// dropsMessage reports whether e rejects the message for good.
func dropsMessage(e *ir.Effect) bool { return e.Drops }

// givesUpDelivery reports whether the delivery has ended before a call, or always ends after its failure.
func (c *checker) givesUpDelivery(at ir.Call) bool {
	settlesFirst := func(n *ir.Node) bool {
		settles := n.Kind == ir.NodeCall && n.HasEffect((*ir.Effect).EndsRedelivery)
		return settles && cfg.GraphOf(at.Func).AlwaysPrecedes(n, at.Node)
	}
	if at.Func.Any(settlesFirst) {
		return true
	}
	if !at.Node.ErrResult {
		return false
	}
	// Stop at the first call that may settle or receive a message. Also stop at a publish in reaction
	// to the failure: it may keep a copy, so that a later ack gives nothing up.
	watch := func(e outcome.Event, _ outcome.Marks) (_ outcome.Marks, stop bool) {
		sendsCopy := c.publishes(e.Node) && e.IsReaction()
		return 0, sendsCopy || summary.CallReaches(c.prog.Summary, e.Node, ir.Receives)
	}
	after := c.prog.Outcomes.Ask(outcome.Question{Path: []ir.Call{at}, Outcome: outcome.Fails, Watch: watch})
	answer, _ := after.Ends(func(e outcome.Ending) bool { return c.endsDelivery(at.Func, e) })
	return answer == outcome.Always
}

// endsDelivery reports whether no redelivery follows the ending e of f.
func (c *checker) endsDelivery(f *ir.Func, e outcome.Ending) bool {
	if e.How == outcome.Stops {
		return !e.At.ForOtherItem && e.At.Node.HasEffect((*ir.Effect).EndsRedelivery)
	}
	// A nil error acknowledges the message, unless f deals with the broker itself.
	returnsNil := f.ErrResult >= 0 && e.Err == ir.No
	return returnsNil && !c.prog.Summary.Reach(f.Symbol).Has(ir.Receives)
}

// callersInHandler returns the calls of at.Func that a handler reaches, or nil if the delivery starts in at.Func.
func (c *checker) callersInHandler(at ir.Call) []ir.Call {
	if _, isRoot := c.prog.Handlers.Root(at.Func.Symbol); isRoot {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(c.prog.Calls.Edges().Callers[at.Func]), func(caller ir.Call) bool {
		return !c.prog.Handlers.Reaches(caller.Func.Symbol)
	})
}
