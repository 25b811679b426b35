package earlyack

import (
	"cmp"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/query/guard"
	"github.com/deliverylint/deliverylint/internal/query/paths"
	"github.com/deliverylint/deliverylint/internal/query/settlement"
)

// This file finds the calls whose loss the walk cannot detect. A handler that reaches one
// is unknown rather than safe.

// A call is the subject of the cases in this file.
type call struct {
	*checker
	ir.Call
}

// uncheckedEffect returns a reason if a call may have an effect whose loss the walk
// does not detect.
func (c *checker) uncheckedEffect(at ir.Call) verdict.Reason {
	if guard.IsInboxDo(at.Func) { // it discards only the errors of a duplicate
		return verdict.Reason{}
	}
	return cmp.Or(c.pass.UnlistedMethod(at.Node), verdict.FirstCase(call{c, at}, recoveredPanic, skippedCommit, unconfirmedWrite, ungatedEffect))
}

// uncheckedFunc returns a reason if f may lose a message in a way that the evaluator does not see.
func (c *checker) uncheckedFunc(f *ir.Func) verdict.Reason {
	return cmp.Or(c.awaitedWorker(f), c.loadSheddingDoubt(f))
}

// awaitedWorker returns a reason if f waits for the answer of a goroutine that it has not started.
// The evaluator does not see whether that answer tells of a failure:
//
//	pool.tasks <- t; return <-t.done
func (c *checker) awaitedWorker(f *ir.Func) verdict.Reason {
	getsReply := func(send *ir.Node) bool {
		return len(send.Sent()) > 0 && c.p.Summary.HasDurableReader(send) && f.Any(func(n *ir.Node) bool {
			return n.MayReceiveReply() && cfg.GraphOf(f).Before(send, n)
		})
	}
	for n := range f.All() {
		if c.p.IR.Own[f.Package] && getsReply(n) && !c.p.IR.Outermost(f).Any((*ir.Node).StartsGoroutine) {
			return handoffDoubt(f, n)
		}
	}
	return verdict.Reason{}
}

// recoveredPanic applies if a function with durable work returns normally after a panic:
//
//	defer func() { if v := recover(); v != nil { log.Print(v) } }()
func recoveredPanic(c call) verdict.Reason {
	if c.hidesPanic(c.Call) {
		return verdict.ErrorIgnored.With("a recovered panic")
	}
	return verdict.Reason{}
}

// unconfirmedWrite applies if the success of a call does not show that its write is stored:
//
//	_, err := bulkWriter.Set(doc, data) // only adds it to a queue
func unconfirmedWrite(c call) verdict.Reason {
	if c.Node.MayNotStore() {
		return verdict.WriteUnconfirmed.With(c.Node.Text)
	}
	return verdict.Reason{}
}

// ungatedEffect applies if the call or its callees have an effect that the walk disregards,
// and the ack does not wait for its success.
func ungatedEffect(c call) verdict.Reason {
	why := c.hiddenEffect(c.Call)
	for _, f := range c.pass.Callees(c.Node) {
		why = cmp.Or(why, c.hidden.Within(f))
	}
	// A write behind an unresolved call has no site of its own, so the handler stays unknown.
	if why.IsValid() && why.Code != verdict.CalleeUnresolved && c.gatesAck() {
		return verdict.Reason{}
	}
	return why
}

// writesKey reports whether a call may set or claim a key outside the process.
func writesKey(at ir.Call) bool {
	return check.SetsDurableKey(at.Node) || claimsKey(at.Node) || runsScript(at)
}

// runsScript reports whether a call runs a script in a key-value store.
func runsScript(at ir.Call) bool {
	return at.Node.KeyAccess != nil && at.Node.KeyAccess.Op == ir.KeyScript
}

// gatesAck reports whether the call precedes every acknowledgement in its function and
// its error is returned or requeues the message. Its effects then need not be known.
func (c call) gatesAck() bool {
	f, n := c.Func, c.Node
	mayAck := func(m *ir.Node) bool {
		if m == n || !m.IsCall() {
			return false
		}
		return m.HasEffect(acks) || c.p.Summary.AnyReaches(c.p.Calls.PossibleCallees(f, m), ir.Receives)
	}
	switch {
	case n.Kind != ir.NodeCall, !n.ErrResult:
		return false
	case c.settlementOf(paths.Witness{Path: []ir.Call{c.Call}}).Acked != outcome.Never:
		return false
	}
	return !f.Any(func(m *ir.Node) bool { return mayAck(m) && cfg.GraphOf(f).Before(m, n) })
}

// hiddenEffect returns a reason if a call may have an effect that the walk disregards.
func (c *checker) hiddenEffect(at ir.Call) verdict.Reason {
	return verdict.FirstCase(call{c, at}, skippedEffect, unknownWrite, fileWrite, unfollowedCall)
}

// skippedEffect applies if the walk saw the call but disregarded it, such as an insert into
// audit_log after the ack.
func skippedEffect(c call) verdict.Reason { return c.skipped[c.Node] }

// unknownWrite applies if the call may write, or change another service, through code that was
// not analyzed.
func unknownWrite(c call) verdict.Reason {
	return cmp.Or(c.pass.UnknownWrite(c.Call), c.pass.UnreadService(c.Node))
}

// fileWrite applies if the call creates a file in a function that works with data of the message.
// A file is no effect to the walk, but may be all that keeps the message:
//
//	m.Ack(); os.WriteFile(name, m.Data(), 0o600)
func fileWrite(c call) verdict.Reason {
	if !catalog.FileWrites.Has(c.Node.Static) || !c.p.IR.Own[c.Func.Package] {
		return verdict.Reason{}
	}
	if !c.Func.Any(func(n *ir.Node) bool { return n.IsCall() && c.messages.PassesMessage(c.Func, n) }) {
		return verdict.Reason{}
	}
	return verdict.FileWrite.With(c.Node.Text)
}

// unfollowedCall applies if a stored function may have a durable effect that the summary
// of its caller lacks:
//
//	bus.routes[kind](command)
func unfollowedCall(c call) verdict.Reason {
	f, n := c.Func, c.Node
	switch {
	case n.Dynamic == nil, n.Static != "", n.CallsParameter(): // not a stored function
	case c.p.Calls.MayBeRewrapped(n.Dynamic, f.Symbol) && c.messages.DoesWork(c.Call):
		return verdict.CalleeUnresolved.With(n.Text)
	case paths.IsHandlerCallback(c.p.Program, f, n) && c.messages.PassesMessage(f, n): // the walk treats it as an effect
	case c.p.Summary.Reach(f.Symbol)&settlement.DurableKinds != 0:
	case c.p.Summary.AnyReaches(c.p.Calls.PossibleCallees(f, n), settlement.DurableKinds):
		return verdict.CalleeUnresolved.With(n.Text)
	}
	return verdict.Reason{}
}

// claimsKey reports whether n claims a key outside the process. A handler that takes a
// failed claim for a duplicate drops the message.
func claimsKey(n *ir.Node) bool {
	return n.KeyAccess != nil && !n.KeyAccess.Memory && n.KeyAccess.Op == ir.KeySetIfAbsent
}

func rejects(e *ir.Effect) bool { return e.Kind == catalog.Nack || e.Kind == catalog.Requeue }

func acks(e *ir.Effect) bool { return e.Kind == catalog.Ack }
