package earlyack

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/summary"
	"github.com/deliverylint/deliverylint/internal/query/paths"
	"github.com/deliverylint/deliverylint/internal/query/settlement"
)

// This file holds the exemptions for a handoff: a step that passes the message to a goroutine, channel or
// buffer, so that its work may still be pending when the message is acknowledged:
//
//	go save(m); m.Ack()
//
// In each candidate s to which one applies, s.First leads to the handoff and s.Second to the ack.
// An exemption returns the zero Reason if it does not apply.

// ackedByFlush applies if the code that empties a buffer acknowledges its messages:
//
//	b.pending = append(b.pending, m); b.flush() // flush stores b.pending and acks
//
// The site is then unknown, because the walk does not know which messages the flush stored.
func ackedByFlush(s candidate) verdict.Reason {
	if buffer := s.First.Leaf(); buffer.Kind == ir.NodeBuffer && acksWhileFlushing(buffer, s.Second) {
		return optionalStep(buffer, check.CallName(s.Second.Node())+" flushes the buffer, and acknowledges the message")
	}
	return verdict.Reason{}
}

// acksWhileFlushing reports whether ack is in a callee that reads the given buffer or
// is passed its messages. The message has then left the buffer.
func acksWhileFlushing(buffer *ir.Node, ack paths.Witness) bool {
	reads := func(f *ir.Func) bool { return slices.Contains(f.BuffersRead, summary.ChannelKey(buffer.Args[0])) }
	holdsMessages := func(p ir.Param) bool { return p.HoldsMessages }
	for i := 1; i < len(ack.Path); i++ {
		caller, callee := ack.Path[i-1].Func, ack.Path[i].Func
		isPassedBuffer := reads(caller) && slices.ContainsFunc(callee.Params, holdsMessages)
		if reads(callee) || isPassedBuffer {
			return true
		}
	}
	return false
}

// awaitedInLoop applies if a later loop may wait for the goroutine, before any ack of its function:
//
//	go save(); go ship(); for range 2 { if err := <-results; err != nil { return err } }
//
// The walk does not count iterations, so the candidate comes from a path that skips the loop.
func awaitedInLoop(s candidate) verdict.Reason {
	spawn := s.First.Path[len(s.First.Path)-1]
	f, g := spawn.Func, cfg.GraphOf(spawn.Func)
	awaits := func(wait *ir.Node) bool {
		inOtherLoop := wait.InLoop && !cfg.InLoop(f, f.BlockOf(spawn.Node), cfg.InnermostLoop(f, f.BlockOf(wait)))
		if !inOtherLoop || !wait.MayAwaitTask() || !g.Before(spawn.Node, wait) {
			return false
		}
		return !f.Any(func(ack *ir.Node) bool { return ack.HasEffect(acks) && g.Before(ack, wait) })
	}
	if spawn.Node.StartsGoroutine() && f.Any(awaits) {
		return optionalGoroutine(s.First, "a loop may wait for %s")
	}
	return verdict.Reason{}
}

// readOnlyGoroutine applies if the goroutine that takes the message only reads:
//
//	go show(load(m.ID)); m.Ack()
//
// Nothing durable is likely to be lost, unless it has an effect outside the catalog.
func readOnlyGoroutine(s candidate) verdict.Reason {
	const relevant = ir.Reads | settlement.DurableKinds | ir.CallsParam | ir.AccessesDurableKeys
	var reach ir.Kinds
	for _, f := range s.pass.Callees(s.First.Leaf()) {
		reach |= s.p.Summary.Reach(f.Symbol)
	}
	if s.First.Leaf().StartsGoroutine() && reach&relevant == ir.Reads {
		return optionalGoroutine(s.First, "%s only reads")
	}
	return verdict.Reason{}
}

// backgroundHelper applies if a helper beside the main work starts the goroutine, or if
// the goroutine does not get the message:
//
//	func place(o Order) error { go warm(o); return save(o) } // deep below the handler
//
// Such a goroutine is often optional, but nothing shows that, so the site is unknown.
func backgroundHelper(s candidate) verdict.Reason {
	spawn := s.First
	if !spawn.Leaf().StartsGoroutine() {
		return verdict.Reason{}
	}
	last := len(spawn.Path) - 1
	f := spawn.Path[last].Func
	getsMessage := takesMessage(s.p, f) ||
		s.messages.PassesMessage(f, spawn.Leaf()) ||
		slices.ContainsFunc(spawn.Path, s.passesWork)
	if getsMessage && (s.isResponsible(spawn, last) || s.addsInBackground(spawn)) {
		return verdict.Reason{}
	}
	return optionalGoroutine(s.First, "nothing waits for %s")
}

// addsInBackground reports whether the goroutine of spawn adds to a stored amount. No later
// message makes up for that, so it is not an optional step.
func (r rule) addsInBackground(spawn paths.Witness) bool {
	return r.increments.Below(spawn.Leaf())
}

// handoffBesideWork applies if a helper starts a goroutine for a delivery that also has a
// durable effect:
//
//	save(order); notify(order) // notify starts a goroutine
//
// The effect is likely the work of the message.
func handoffBesideWork(s candidate) verdict.Reason {
	spawn := s.First.Path[len(s.First.Path)-1]
	isHelper := !takesMessage(s.p, spawn.Func) && !s.p.Handlers.IsDelegate(spawn.Func.Symbol)
	if !spawn.Node.StartsGoroutine() || !isHelper || s.addsInBackground(s.First) {
		return verdict.Reason{}
	}
	besideWork := func(at ir.Call) bool { return s.hasCheckedWork(at, (*cfg.Graph).OnSamePath) }
	if slices.ContainsFunc(s.First.Path, besideWork) {
		return optionalGoroutine(s.First, "nothing waits for %s")
	}
	return verdict.Reason{}
}

// inProcessAlternative applies if the handoff is in one implementation of an interface, and
// another one publishes:
//
//	s.tasks.Enqueue(t) // a broker's client, or an executor that starts a goroutine
//
// The executor is likely for deployments without a broker, which have no acknowledgements.
func inProcessAlternative(s candidate) verdict.Reason {
	if !isHandoff(s.First) {
		return verdict.Reason{}
	}
	for i, callee := range s.First.Path[1:] {
		n := s.First.Path[i].Node
		switch {
		case n.Iface == "":
			continue
		case s.p.Handlers.IsDelegate(callee.Func.Symbol), takesMessage(s.p, callee.Func): // a handler, not an executor
			continue
		}
		publishes := func(symbol string) bool {
			return symbol != callee.Func.Symbol && s.p.Summary.Reach(symbol).Has(ir.Publishes)
		}
		impls := s.p.Calls.Resolve(n)
		hasBrokerClient := impls.Entry != nil && impls.Entry.Kind == catalog.Publish
		if hasBrokerClient || slices.ContainsFunc(impls.Symbols, publishes) {
			return optionalStep(n, "another implementation of "+n.Text+" publishes")
		}
	}
	return verdict.Reason{}
}

// isHandoff reports whether w passes the message to a goroutine, channel or list.
func isHandoff(w paths.Witness) bool { return w.Effect == nil }

// sequentialAck applies if no delivery starts the goroutine that acknowledges:
//
//	go purge(m); reader.CommitMessages(ctx, m) // in a loop that itself runs in a goroutine
//
// The commits are then in order. An ack that precedes the work is a candidate of its own.
func sequentialAck(s candidate) verdict.Reason {
	spawn := s.First.Leaf()
	isPerDelivery := func(at ir.Call) bool {
		return at.Node.InLoop || takesMessage(s.p, at.Func) || s.p.Handlers.Reaches(at.Func.Symbol)
	}
	acksInside := slices.ContainsFunc(s.Second.Path, func(at ir.Call) bool { return at.Node == spawn })
	switch {
	case spawn.Delivery: // the goroutine is itself a delivery
		return verdict.Reason{}
	case acksInside && slices.ContainsFunc(s.First.Path, isPerDelivery): // each message has a goroutine that acks
		return verdict.Reason{}
	}
	return verdict.AckAfterEffects.With("one goroutine acknowledges all messages")
}
