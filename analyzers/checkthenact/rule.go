package checkthenact

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/engine"
	"github.com/deliverylint/deliverylint/internal/guard"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/lower"
	"github.com/deliverylint/deliverylint/internal/paths"
	"github.com/deliverylint/deliverylint/internal/sqltext"
	"github.com/deliverylint/deliverylint/internal/store"
	"github.com/deliverylint/deliverylint/internal/valueflow"
)

// The categories.
const (
	checkOutside  = "check-outside-tx"
	recordOutside = "record-outside-tx"
	markBefore    = "mark-before-effect"
	stateBefore   = markBefore + "/state"
	stateAfter    = markBefore + "/replaced"
	volatile      = "volatile-store"
	claimIgnored  = "claim-ignored"
)

// The bits of a path and of its transactions.
const (
	// lookedUp means that the dedupe store was read.
	lookedUp paths.Bits = 1 << iota
	// claimed means that it was written during the check.
	claimed
	// passed means that a check outside any transaction found the message to be new.
	passed
	// applied means that a non-idempotent effect has occurred.
	applied
	// changed means that any effect has occurred.
	changed
	// recorded means that the message is recorded in a chain that detects a duplicate.
	recorded
	// stateSet means that it is recorded, possibly by an unconditional update.
	stateSet
)

// rule is the state machine that follows one duplicate check, the effects behind it
// and the record of the message.
type rule struct {
	p      *engine.Result
	checks *guard.Checks
	tracer *valueflow.Tracer
	check  *guard.Check
	stores []guard.Access
	// assumePool treats a stored handle of unknown kind as a pool.
	assumePool bool
}

func (c *checker) rule(g *guard.Check) rule {
	return rule{p: c.p, checks: c.checks, tracer: c.tracer, check: g, stores: slices.Concat(g.Lookups, g.Claims)}
}

// hasExternalClaim reports whether the check is a claim such as SETNX.
func (r rule) hasExternalClaim() bool { return hasExternalClaim(r.check) }

func (r rule) isDedupeStore(t *guard.Access) bool {
	return slices.ContainsFunc(r.stores, func(s guard.Access) bool { return s.SameStore(t) })
}

// onApplied handles an effect that succeeded.
func (r rule) onApplied(p *paths.Path, ev paths.Event) {
	e := ev.Effect
	t, ok := guard.TableAccess(ev.Func, ev.Node, e)
	mine := ok && r.isDedupeStore(&t)
	if mine && !r.assumePool && ev.Tx == paths.InPool && !ev.Certain && (e.Statement != nil && ev.Node.Iface != "" || e.Class == catalog.Either && r.isMiddleware()) {
		ev.Tx = paths.InParam // an injected handle may be a transaction
	}
	switch {
	case e.Kind == catalog.Read && mine:
		set(p, ev.Tx, lookedUp)
	case mine:
		r.record(p, ev.Tx, t.Op != ir.KeySet || e.Conditional)
	case e.Kind == catalog.Write && (e.IsAuxiliary() || e.Op == lower.OutboxMark || r.alsoRecords(ev)):
	case e.Kind == catalog.Write, e.Kind == catalog.OutboxWrite:
		act(p, ev.Tx, r.repeats(ev))
	case e.Kind == catalog.SideEffect:
		act(p, paths.InPool, true)
	case e.Kind == catalog.Publish:
		act(p, paths.InPool, r.hasExternalClaim())
	}
}

// onKeyAccess handles an access to a key-value store.
func (r rule) onKeyAccess(p *paths.Path, ev paths.Event) {
	t := guard.KeyValueAccess(ev.Func, ev.Node)
	if !r.isDedupeStore(&t) {
		return
	}
	switch t.Op {
	case ir.KeyGet:
		set(p, paths.InPool, lookedUp)
	case ir.KeySet, ir.KeySetIfAbsent, ir.KeyScript:
		r.record(p, paths.InPool, true)
	}
}

// onKeyAccessFailed counts a failed lookup, because a miss may be an error.
func (r rule) onKeyAccessFailed(p *paths.Path, ev paths.Event) {
	if ev.Node.KeyAccess.Op == ir.KeyGet {
		r.onKeyAccess(p, ev)
	}
}

// onFailed counts a failed read, because a missing row may be an error.
func (r rule) onFailed(p *paths.Path, ev paths.Event) {
	if ev.Effect.Kind == catalog.Read {
		r.onApplied(p, ev)
	}
}

// isMiddleware reports whether the check wraps a handler and uses an injected
// store, which may be bound to the handler's transaction.
func (r rule) isMiddleware() bool {
	return r.check.Node.Iface != "" && slices.ContainsFunc(r.check.Func.Nodes, func(n *ir.Node) bool { return n != nil && n != r.check.Node && guard.CallsWrappedHandler(n) })
}

// alsoRecords reports whether the statement of ev also writes to the dedupe store.
func (r rule) alsoRecords(ev paths.Event) bool {
	return slices.ContainsFunc(ev.Node.Effects, func(e ir.Effect) bool {
		t, ok := guard.TableAccess(ev.Func, ev.Node, &e)
		return ok && t.Op != ir.KeyGet && r.isDedupeStore(&t)
	})
}

func set(p *paths.Path, tx int, b paths.Bits) {
	if tx >= 0 {
		p.SetTx(tx, b)
	} else if tx == paths.InPool {
		p.Set(b)
	}
}

// record handles a write to the dedupe store. sure reports whether it detects a
// duplicate.
func (r rule) record(p *paths.Path, tx int, sure bool) {
	b := stateSet
	if sure {
		b |= recorded
	}
	switch {
	case tx >= 0:
		p.SetTx(tx, b)
	case tx == paths.InParam:
	case !p.Has(passed):
		p.Set(claimed)
	default:
		if p.Has(applied) {
			p.Pair(recordOutside, -1, applied, false)
		}
		if p.Has(stateSet) {
			p.Pair(stateAfter, -1, stateSet, true)
		}
		p.Set(b)
	}
}

// act handles an effect of the message.
func act(p *paths.Path, tx int, again bool) {
	switch {
	case tx >= 0 && again:
		p.SetTx(tx, applied|changed)
	case tx >= 0:
		p.SetTx(tx, changed)
	case tx == paths.InPool && p.Has(passed):
		pairWithMark(p)
		if again {
			p.Set(applied)
		}
	}
}

// pairWithMark pairs a durable effect with an earlier record of the message.
func pairWithMark(p *paths.Path) {
	if p.Has(recorded) {
		p.Pair(markBefore, -1, recorded, true)
	}
	if p.Has(stateSet) {
		p.Pair(stateBefore, -1, stateSet, true)
	}
}

// repeats reports whether a redelivery applies the effect again, including a sum
// computed in Go.
func (r rule) repeats(ev paths.Event) bool {
	if isNonIdempotent(ev.Effect) {
		return true
	}
	found, _ := r.p.Store.RepeatOf(ev.Effect, callResolver{r.tracer, []ir.Call{{Func: ev.Func, Node: ev.Node}}})
	return found != nil && found.Kind == store.RepeatAdd
}

// callResolver traces the values at a call.
type callResolver struct {
	from *valueflow.Tracer
	at   []ir.Call
}

// Sources implements [store.Resolver].
func (a callResolver) Sources(o *ir.Lineage) ir.Sources { return a.from.At(a.at, o) }

// Sums implements [store.Resolver].
func (a callResolver) Sums(o *ir.Lineage) []ir.Delta { return a.from.DeltasAt(a.at, o) }

// isNonIdempotent reports whether e is a plain insert or an increment.
func isNonIdempotent(e *ir.Effect) bool {
	s := e.Statement
	if s == nil {
		return e.Op == catalog.Insert || e.Kind == catalog.OutboxWrite
	}
	delta := func(c sqltext.Column) bool { return c.From == sqltext.FromDelta }
	switch s.Verb {
	case sqltext.VerbInsert:
		return s.Conflict == sqltext.ConflictNone || slices.ContainsFunc(s.ConflictSet, delta)
	case sqltext.VerbUpdate:
		return slices.ContainsFunc(s.Set, delta) && !e.Conditional
	}
	return false
}

// onCommit makes the effects of a transaction durable.
func (r rule) onCommit(p *paths.Path, tx int) {
	t := &p.Txs[tx]
	does, knows := t.Has(changed), t.Has(recorded|stateSet)
	if !p.Has(passed) {
		switch {
		case t.Has(recorded) && !does:
			p.Set(passed | recorded)
		case t.Has(lookedUp) && t.Has(applied) && !knows:
			p.Set(passed)
			p.Move(tx, applied, applied)
		}
		return
	}
	switch {
	case does && knows:
		if t.Has(applied) && !t.Has(recorded|lookedUp) {
			p.Pair(checkOutside, -1, passed, true)
		}
		p.Clear(passed | applied | recorded | stateSet)
	case knows:
		if p.Has(applied) {
			p.Pair(recordOutside, -1, applied, false)
		}
		if t.Has(recorded) {
			p.Set(recorded)
		}
		p.Move(tx, stateSet, stateSet)
	case does:
		pairWithMark(p)
		if t.Has(applied) {
			p.Move(tx, applied, applied)
		}
	}
}

// beforeCall resets the state at the check.
func (r rule) beforeCall(p *paths.Path, n *ir.Node) {
	if n == r.check.Node {
		p.Clear(lookedUp | claimed | passed | applied | recorded | stateSet)
	} else if p.Has(passed) && (r.check.Form == ir.TestsSuccess || r.check.Form == ir.TestsErrorKind) {
		p.MarkRecovered() // a missing record is not a failure
	}
}

// afterCall passes the check, and treats a call of the next handler as an effect.
func (r rule) afterCall(p *paths.Path, n *ir.Node) {
	switch {
	case n == r.check.Node && p.Local&lookedUp != 0:
		p.Clear(lookedUp)
		p.Set(passed)
	case n == r.check.Node && p.Local&claimed != 0:
		p.Clear(claimed)
		p.Set(passed | recorded | stateSet)
	case n != r.check.Node && guard.CallsNext(n) && !r.checks.HasEffectfulCallee(r.check.Func, n) && !r.checks.IsEffectFreeCall(r.check.Func, n):
		act(p, paths.InPool, true)
	}
}

// bitNames describes the bits in a trace.
func (rule) bitNames() map[paths.Bits]string {
	return map[paths.Bits]string{
		lookedUp: "a lookup", claimed: "a claim", passed: "a delivery that is new", applied: "an effect",
		changed: "a change", recorded: "a record of the delivery", stateSet: "a state update",
	}
}
