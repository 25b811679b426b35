package earlyack

import (
	"cmp"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/query/guard"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file finds the calls whose loss the walk cannot detect. A handler that reaches one
// is unknown rather than safe.

// A call is the subject of the cases in this file.
type call struct {
	*checker
	paths.Frame
}

// uncheckedEffect returns a reason if a call may have an effect whose loss the walk
// does not detect.
func (c *checker) uncheckedEffect(at paths.Frame) verdict.Reason {
	if guard.IsInboxDo(at.Func) { // it discards only the errors of a duplicate
		return verdict.Reason{}
	}
	return verdict.FirstCase(call{c, at}, hiddenError, recoveredPanic, skippedCommit, ungatedEffect)
}

// hiddenError applies if the error of durable work takes a route that the walk does not follow:
//
//	log.Print(save(order))
func hiddenError(c call) verdict.Reason {
	if (c.mayBeDurable() || c.collectsError()) && c.hidesError() {
		return verdict.ErrorIgnored.With(c.Node.Text)
	}
	return verdict.Reason{}
}

// recoveredPanic applies if a function with durable work returns normally after a panic:
//
//	defer func() { if v := recover(); v != nil { log.Print(v) } }()
func recoveredPanic(c call) verdict.Reason {
	if c.hidesPanic(c.Frame) {
		return verdict.ErrorIgnored.With("a recovered panic")
	}
	return verdict.Reason{}
}

// ungatedEffect applies if the call or its callees have an effect that the walk disregards,
// and the ack does not wait for its success.
func ungatedEffect(c call) verdict.Reason {
	why := c.hiddenEffect(c.Frame)
	for _, f := range c.pass.Callees(c.Node) {
		why = cmp.Or(why, c.hidden.Within(f))
	}
	// A write behind an unresolved call has no site of its own, so the handler stays unknown.
	if why.IsValid() && why.Code != verdict.CalleeUnresolved && c.gatesAck() {
		return verdict.Reason{}
	}
	return why
}

// mayBeDurable reports whether the call may change durable state, or decides whether a
// transaction does.
func (c call) mayBeDurable() bool {
	f, n := c.Func, c.Node
	isDurable := func(e *ir.Effect) bool {
		switch e.Kind {
		case catalog.Begin:
			return !n.ErrIgnored
		case catalog.Commit:
			return true
		}
		return ir.KindOf(e)&durableKinds != 0 && !store.AuxiliaryReason(e).IsSafe()
	}
	reachesDurable := func(g *ir.Func) bool {
		return c.p.Summary.Reach(g.Symbol)&durableKinds != 0 || c.keyWrites.Within(g)
	}
	switch {
	case check.SetsDurableKey(n), n.HasEffect(isDurable):
		return true
	case n.CallsParameter() && (c.passesMessage(f, n) || c.p.Summary.AnyReaches(c.p.Calls.PossibleCallees(f, n), durableKinds)):
		return true
	}
	return slices.ContainsFunc(c.pass.Callees(n), reachesDurable) || c.pass.WrapsWrite(c.Frame)
}

// writesKey reports whether a call may set or claim a key outside the process.
func writesKey(at paths.Frame) bool {
	return check.SetsDurableKey(at.Node) || claimsKey(at.Node) || runsScript(at)
}

// runsScript reports whether a call runs a script in a key-value store.
func runsScript(at paths.Frame) bool {
	return at.Node.KeyAccess != nil && at.Node.KeyAccess.Op == ir.KeyScript
}

// collectsError reports whether the call returns the error of earlier work.
func (c call) collectsError() bool {
	f, n := c.Func, c.Node
	switch {
	case !n.ErrResult:
		return false
	case c.p.Summary.Reach(f.Symbol)&durableKinds != 0 && !n.ErrIgnored && heuristic.WaitCall.Matches(n.Text):
		return true // group.Wait()
	}
	// client.SetNX(...).Result()
	return f.Any(func(m *ir.Node) bool { return claimsKey(m) && n.IsCalledOnResult(m.ID) })
}

// hidesError reports whether the function continues or returns normally after the call
// fails, without asking for a redelivery.
func (c call) hidesError() bool {
	f, n := c.Func, c.Node
	switch {
	case n.Kind != ir.NodeCall: // defer tx.Commit()
		return n.Kind == ir.NodeDefer && n.HasEffect(func(e *ir.Effect) bool { return e.Kind == catalog.Commit })
	case n.ErrIgnored:
		return true
	case !n.ErrResult && !n.BoolResult: // it cannot fail
		return false
	case cfg.PropagatesError(f, n), paths.MayFollowError(c.p.Program, c.Frame, rejects):
		return false
	case cfg.AlwaysFollowsError(f, n, sendsCopy): // the walk follows the failure of the dead letter
		return false
	case c.walker.IgnoresError(f, n), cfg.OverwritesError(f, n):
		return true
	case n.ErrEscapes && sendsError(f):
		return true // the walk does not see whether the receiver tests it
	case n.ErrEscapes, f.BoolResult >= 0, c.p.Summary.Reach(f.Symbol).Has(ir.Receives):
		return false // other code, or the absence of an ack, may answer the failure
	}
	return !cfg.MayFollowError(f, n, func(m *ir.Node) bool {
		if cfg.MayReturnError(f, m) || m.RetryResult() != "" || c.mayRefuse(m) {
			return true
		}
		return m != n && m.Kind == ir.NodeCall && c.doesWork(paths.Frame{Func: f, Node: m}) // a fallback
	})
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
	requeues := func(e *ir.Effect) bool { return rejects(e) && !e.Drops }
	switch {
	case n.Kind != ir.NodeCall:
		return false
	case !cfg.PropagatesError(f, n) && !paths.MayFollowError(c.p.Program, c.Frame, requeues):
		return false // a failure causes no redelivery
	case cfg.MayFollowError(f, n, mayAck):
		return false
	}
	return !f.Any(func(m *ir.Node) bool { return mayAck(m) && cfg.GraphOf(f).Before(m, n) })
}

// hiddenEffect returns a reason if a call may have an effect that the walk disregards.
func (c *checker) hiddenEffect(at paths.Frame) verdict.Reason {
	return verdict.FirstCase(call{c, at}, telemetryFunc, skippedEffect, unknownWrite, unfollowedCall)
}

// telemetryFunc applies if a callee has a durable effect, but the walk did not enter it
// because of its name, such as PublishMetrics.
func telemetryFunc(c call) verdict.Reason {
	for _, f := range c.pass.Callees(c.Node) {
		if m := heuristic.TelemetryName.Find(f.Name); guard.IsTelemetryFunc(f) && c.p.Summary.Reach(f.Symbol)&durableKinds != 0 {
			return m.Reason(verdict.TelemetryName)
		}
	}
	return verdict.Reason{}
}

// skippedEffect applies if the walk saw the call but disregarded it, such as an insert into
// audit_log after the ack.
func skippedEffect(c call) verdict.Reason { return c.skipped[c.Node] }

// unknownWrite applies if the call may write, or change another service, through code that was
// not analyzed.
func unknownWrite(c call) verdict.Reason {
	return cmp.Or(c.pass.UnknownWrite(c.Frame), c.pass.UnreadService(c.Node))
}

// unfollowedCall applies if a stored function may have a durable effect that the summary
// of its caller lacks:
//
//	bus.routes[kind](command)
func unfollowedCall(c call) verdict.Reason {
	f, n := c.Func, c.Node
	switch {
	case n.Dynamic == nil, n.Static != "", n.CallsParameter(): // not a stored function
	case paths.IsHandlerCallback(c.p.Program, f, n) && c.passesMessage(f, n): // the walk treats it as an effect
	case c.p.Summary.Reach(f.Symbol)&durableKinds != 0:
	case c.p.Summary.AnyReaches(c.p.Calls.PossibleCallees(f, n), durableKinds):
		return verdict.CalleeUnresolved.With(n.Text)
	}
	return verdict.Reason{}
}

// claimsKey reports whether n claims a key outside the process. A handler that takes a
// failed claim for a duplicate drops the message.
func claimsKey(n *ir.Node) bool {
	return n.KeyAccess != nil && !n.KeyAccess.Memory && n.KeyAccess.Op == ir.KeySetIfAbsent
}

// sendsError reports whether f sends an error on a channel instead of returning one.
func sendsError(f *ir.Func) bool {
	return f.ErrResult < 0 && f.Any(func(n *ir.Node) bool {
		return slices.ContainsFunc(n.Sent(), func(v *ir.Value) bool { return v.Type == "error" })
	})
}

// sendsCopy reports whether n publishes the received message and waits for the broker's answer.
func sendsCopy(n *ir.Node) bool {
	return n.Kind == ir.NodeCall && n.HasEffect(func(e *ir.Effect) bool { return e.Republishes && e.Confirm == "sync" })
}

func rejects(e *ir.Effect) bool { return e.Kind == catalog.Nack || e.Kind == catalog.Requeue }

func acks(e *ir.Effect) bool { return e.Kind == catalog.Ack }
