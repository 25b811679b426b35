package earlyack

import (
	"fmt"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/engine"
	"github.com/deliverylint/deliverylint/internal/guard"
	"github.com/deliverylint/deliverylint/internal/handlers"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/lower"
	"github.com/deliverylint/deliverylint/internal/paths"
	"github.com/deliverylint/deliverylint/internal/store"
	"github.com/deliverylint/deliverylint/internal/valueflow"
	"github.com/deliverylint/deliverylint/internal/verdict"
)

// The stories.
const (
	beforeEffect = "before-effect"
	autoAck      = "auto-ack"
	onFailure    = "on-failure"
	givenUp      = "given-up"
	outOfOrder   = "out-of-order"
	// madeUp is no finding: it says that a failure is no end of the delivery.
	madeUp = "made-up"
	// worked is none: it says that there was an effect before an ack, and before which.
	worked = "worked"
)

// What is remembered of a path, which is that of one delivery.
const (
	// received: the delivery was read in this function.
	received paths.Bits = 1 << iota
	// acked: it was acked.
	acked
	// applied: something durable came of it.
	applied
	// failed: an effect failed, and nothing has made up for it.
	failed
	// swallowed: a function that met the failure returned as if it had not.
	swallowed
	// refused: the delivery was given back, or put elsewhere.
	refused
	// auto: a library has acked the delivery.
	auto
	// stored: the delivery is kept in a row, and whoever looks at that goes on.
	stored
	// handed: the delivery was left to a goroutine or a channel, and nobody has
	// waited for it.
	handed
	// spawned: the same for a goroutine, which may ack it itself.
	spawned
	// kept: the same for a list in memory.
	kept
)

// left: the delivery is with others in the process.
const left = handed | spawned | kept

// What is remembered of a transaction that is open.
const (
	// written: it has a write in it.
	written paths.Bits = 1 << (16 + iota)
	// settled: the delivery is acked if it commits.
	settled
)

// rule is the state machine that follows one delivery.
type rule struct {
	pass *check.Pass
	p    *engine.Result
	from *valueflow.Tracer
	d    *guard.Checks
	ways *guard.Finder
	// early are the receives whose deliveries are acked by then.
	early map[*ir.Node]bool
	// skipped holds the effects that the walk disregards because of their names.
	skipped map[*ir.Node]verdict.Reason
}

func newRule(pass *check.Pass) rule {
	p := pass.Prog
	early := map[*ir.Node]bool{}
	for _, h := range p.Handlers.AllRoots() {
		if h.AcksEarly && h.Ack == ir.AckAuto && h.Receive != nil {
			early[h.Receive] = true
		}
	}
	return rule{
		pass: pass, p: p, from: valueflow.NewTracer(p.Values), d: guard.NewChecks(p.Program), ways: guard.NewFinder(p.Program),
		early: early, skipped: map[*ir.Node]verdict.Reason{},
	}
}

// isSite reports whether a call that acknowledges is a site, rather than part of a
// wrapper around the library.
func (r rule) isSite(at paths.Frame) bool {
	f := at.Func
	return !f.Synthetic && r.p.IR.Own[f.Package] && (r.pass.IsEntry(f) || r.p.Summary.Reach(f.Symbol).Has(ir.Writes))
}

// skip records that the effect of ev is disregarded as auxiliary. That cannot hide a
// loss if it precedes the ack and is part of a transaction or claims the message.
func (r rule) skip(p *paths.Path, ev paths.Event) {
	standalone := ev.Tx == paths.InPool && !guard.IsClaimingInsert(ev.Effect)
	if why := store.AuxiliaryReason(ev.Effect); !why.IsSafe() && (standalone || p.Has(acked|auto)) {
		r.skipped[ev.Node] = why
	}
}

// Apply runs one effect that succeeded.
func (r rule) Apply(p *paths.Path, ev paths.Event) {
	switch ev.Effect.Kind {
	case catalog.Receive:
		p.Reset()
		p.MarkRecovered()
		p.Set(received)
		if h, _ := r.p.Handlers.Root(ev.Func.Symbol); r.early[ev.Node] || h.AcksEarly && h.Ack == ir.AckAuto {
			p.Set(auto)
		}
	case catalog.Ack:
		ack(p, ev)
	case catalog.Nack, catalog.Requeue:
		if ev.Effect.Drops && !p.ErrorExpected() {
			p.ReportEach(givenUp, failed, true)
			p.ReportEach(onFailure, swallowed, false)
		}
		p.Clear(failed | swallowed)
		p.Set(refused)
	case catalog.Write, catalog.OutboxWrite, catalog.Publish, catalog.SideEffect:
		r.effect(p, ev)
	}
}

// ack settles the delivery. After a failure for which nothing has made up, it
// loses the message.
func ack(p *paths.Path, ev paths.Event) {
	p.Observe(verdict.AckAfterEffects.Reason()) // unless a candidate covers the site
	p.Mark(fmt.Sprintf("%s at %s:%d", worked, ev.Node.Pos.File, ev.Node.Pos.Line), applied)
	if ev.Async && ev.Effect.Broker == "kafka" {
		p.Pair(outOfOrder, -1, spawned, false)
	}
	switch {
	case p.Has(refused | applied):
	case p.ErrorExpected():
		p.Observe(verdict.ExpectedError.Reason())
	case p.Has(swallowed):
		p.ReportEach(onFailure, swallowed, false)
	case p.Has(failed):
		p.ReportEach(onFailure, failed, true)
	case p.Has(kept):
		p.ReportEach(beforeEffect, kept, false)
	case p.Has(handed):
		p.Pair(beforeEffect, -1, handed, false)
	case p.Has(spawned) && !ev.Async:
		p.Pair(beforeEffect, -1, spawned, false)
	}
	p.Clear(failed | swallowed | left)
	switch {
	case ev.Tx >= 0:
		p.SetTx(ev.Tx, settled)
	case ev.Tx == paths.InPool:
		p.Set(acked)
	}
}

func (r rule) effect(p *paths.Path, ev paths.Event) {
	insert := ev.Effect.Kind == catalog.OutboxWrite || ev.Effect.Kind == catalog.Write && (ev.Effect.Op == catalog.Insert || ev.Effect.Op == catalog.Upsert)
	if insert && ev.Tx < 0 && !p.Has(acked|auto) {
		p.Set(stored)
	}
	if lower.IsExpendable(ev.Effect) {
		r.skip(p, ev)
		return
	}
	if ev.Node.ErrIgnored && ev.Node.ErrResult && ev.Node.Kind == ir.NodeCall {
		p.Note(verdict.ErrorIgnored.Reason())
		return
	}
	if ev.Tx >= 0 && ev.Effect.Kind != catalog.Publish {
		p.SetTx(ev.Tx, written)
		return
	}
	if ev.Effect.Kind != catalog.Publish || ev.Effect.Confirm != "none" {
		r.lasts(p)
	}
	applies(p)
}

// lasts: what happens now is lost if the process ends after an ack before it.
func (r rule) lasts(p *paths.Path) {
	switch {
	case p.Has(stored) && p.Has(acked):
		p.Note(verdict.StoredBeforeAck.Reason())
	default:
		p.Pair(beforeEffect, -1, acked, true)
		p.Pair(autoAck, -1, auto, true)
	}
}

func applies(p *paths.Path) {
	p.ReportEach(madeUp, failed, true)
	p.ReportEachOnSuccess(madeUp, swallowed) // what answers another failure makes up for none that was hidden
	p.Clear(failed | swallowed)
	p.Set(applied)
}

// Failed remembers an effect that did not come about.
func (r rule) Failed(p *paths.Path, ev paths.Event) {
	switch ev.Effect.Kind {
	case catalog.Write, catalog.OutboxWrite, catalog.Publish, catalog.SideEffect, catalog.Read:
		if !lower.IsExpendable(ev.Effect) {
			fail(p)
		}
	case catalog.Commit:
		if ev.Tx >= 0 && p.Txs[ev.Tx].Has(written) {
			fail(p)
		}
	}
}

// fail: nothing has come of the delivery, and now an effect of it fails.
func fail(p *paths.Path) {
	if !p.Has(applied | acked) {
		p.Set(failed)
	}
}

// Sent: what was acked, or is acked by itself, is lost with the process while it
// waits in a channel or a list.
func (r rule) Sent(p *paths.Path, f *ir.Func, n *ir.Node) {
	reads := r.p.Summary.HasDurableReader(n)
	if n.Kind == ir.NodeBuffer && (!reads || r.from.Of(f, n.BufferOwner).Has(ir.FromMessage)) || !r.delivers(f, n) {
		return
	}
	p.Pair(beforeEffect, -1, acked, true)
	p.Pair(autoAck, -1, auto, false)
	switch {
	case reads && n.Kind == ir.NodeBuffer:
		p.Set(kept)
	case reads:
		p.Set(handed)
	}
}

// Took: what happened before was another delivery's, or none's. The library may have
// acked what a channel holds.
func (r rule) Took(p *paths.Path, f *ir.Func) {
	p.MarkRecovered()
	p.Clear(failed | swallowed | acked | applied | stored | left)
	if h, _ := r.p.Handlers.Root(f.Symbol); h.AcksEarly && h.Ack == ir.AckAuto && h.ModeCall.Node != nil && !p.Has(auto) {
		p.SetAt(auto, paths.Frame(h.ModeCall))
	}
}

// Spawned: a goroutine has effects that nobody waits for.
func (r rule) Spawned(p *paths.Path, f *ir.Func, n *ir.Node, kinds ir.Kinds) {
	if !r.delivers(f, n) || kinds&(ir.Writes|ir.Publishes|ir.WritesOutbox|ir.CallsExternal) == 0 && guard.UpdatesCache(r.p.Program, f, n) {
		return
	}
	if kinds&(ir.Writes|ir.Publishes|ir.WritesOutbox) != 0 {
		p.Pair(beforeEffect, -1, acked, true)
	}
	p.Set(spawned)
}

// Entered: a library that calls a handler may have acked what it gives it.
func (r rule) Entered(p *paths.Path, f *ir.Func) {
	if h, ok := r.p.Handlers.Root(f.Symbol); ok && h.AcksEarly && h.Ack == ir.AckAuto && h.Receive == nil && h.Discovery != handlers.ByLoop {
		p.Set(auto)
	}
}

// Waited: what was handed on may be done.
func (rule) Waited(p *paths.Path) { p.Clear(left) }

// Called: a function that is given by others and can fail has an effect, whatever
// it is.
func (r rule) Called(p *paths.Path, f *ir.Func, n *ir.Node, failed bool) {
	switch {
	case !n.ErrResult || !r.delivers(f, n):
	case failed:
		fail(p)
	default:
		p.Pair(autoAck, -1, auto, true)
		applies(p)
	}
}

// delivers: the delivery is among what a node is given.
func (r rule) delivers(f *ir.Func, n *ir.Node) bool {
	return r.from.OfArgs(f, n).Has(ir.FromMessage)
}

// Commit makes writes durable.
func (r rule) Commit(p *paths.Path, tx int) {
	if p.Txs[tx].Has(written) {
		r.lasts(p)
		applies(p)
	}
	if p.Txs[tx].Has(settled) {
		p.Move(tx, settled, acked)
	}
}

// Rollback undoes what the delivery has done.
func (rule) Rollback(p *paths.Path, _ int) { p.Clear(applied) }

// Names are the words for what is remembered.
func (rule) Names() map[paths.Bits]string {
	return map[paths.Bits]string{
		received:  "a delivery",
		acked:     "an ack",
		applied:   "an effect",
		failed:    "an effect that failed",
		swallowed: "a failure that was not returned",
		refused:   "a delivery that was given back",
		auto:      "an ack by the library",
		handed:    "a delivery that was left to others",
		spawned:   "a delivery that was left to a goroutine",
		kept:      "a delivery that is in memory",
		stored:    "a stored row",
		written:   "a write",
		settled:   "an ack",
	}
}
