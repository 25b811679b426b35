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

// The stories.
const (
	checkOutside  = "check-outside-tx"
	recordOutside = "record-outside-tx"
	markBefore    = "mark-before-effect"
	stateBefore   = markBefore + "/state"
	stateAfter    = markBefore + "/replaced"
	volatile      = "volatile-store"
	claimIgnored  = "claim-ignored"
)

// What is remembered of a path, and of its transactions.
const (
	// asked: the store was looked into; outside any transaction, or in this one.
	asked paths.Bits = 1 << iota
	// claimed: it was written to before the gate was passed.
	claimed
	// passed: the delivery is new, by what was read outside any transaction.
	passed
	// applied: the effect is durable, or is once the transaction commits, and a
	// second time it does something again.
	applied
	// changed: the same of any effect.
	changed
	// recorded: the store knows of the delivery.
	recorded
	// noted: it does by an update that would do the same a second time.
	noted
)

// rule follows one gate: the deliveries that pass it, their effects and the record
// of them.
type rule struct {
	p      *engine.Result
	d      *guard.Checks
	from   *valueflow.Tracer
	gate   *guard.Check
	stores []guard.Access
	// loose: a handle that somebody put there is no transaction.
	loose bool
}

func (c *checker) rule(g *guard.Check) rule {
	return rule{p: c.p, d: c.d, from: c.prov, gate: g, stores: slices.Concat(g.Lookups, g.Claims)}
}

// claimsOutside: SETNX and its like are for nothing but a claim.
func (r rule) claimsOutside() bool { return claimsOutside(r.gate) }

func (r rule) same(t *guard.Access) bool {
	return slices.ContainsFunc(r.stores, func(s guard.Access) bool { return s.SameStore(t) })
}

// Apply runs one effect that succeeded.
func (r rule) Apply(p *paths.Path, ev paths.Event) {
	e := ev.Effect
	t, ok := guard.TableAccess(ev.Func, ev.Node, e)
	mine := ok && r.same(&t)
	if mine && !r.loose && ev.Tx == paths.InPool && !ev.Certain && (e.Statement != nil && ev.Node.Iface != "" || e.Class == catalog.Either && r.wraps()) {
		ev.Tx = paths.InParam // a handle that somebody put there: it may be a transaction
	}
	switch {
	case e.Kind == catalog.Read && mine:
		set(p, ev.Tx, asked)
	case mine:
		r.record(p, ev.Tx, t.Op != ir.KeySet || e.Conditional)
	case e.Kind == catalog.Write && (e.IsAuxiliary() || e.Op == lower.OutboxMark || r.marks(ev)):
	case e.Kind == catalog.Write, e.Kind == catalog.OutboxWrite:
		act(p, ev.Tx, r.again(ev))
	case e.Kind == catalog.SideEffect:
		act(p, paths.InPool, true)
	case e.Kind == catalog.Publish:
		act(p, paths.InPool, r.claimsOutside())
	}
}

// Keyed runs what is done to a store that is not the database.
func (r rule) Keyed(p *paths.Path, ev paths.Event) {
	t := guard.KeyValueAccess(ev.Func, ev.Node)
	if !r.same(&t) {
		return
	}
	switch t.Op {
	case ir.KeyGet:
		set(p, paths.InPool, asked)
	case ir.KeySet, ir.KeySetIfAbsent, ir.KeyScript:
		r.record(p, paths.InPool, true)
	}
}

// Missed: that nothing is found may be an error.
func (r rule) Missed(p *paths.Path, ev paths.Event) {
	if ev.Node.KeyAccess.Op == ir.KeyGet {
		r.Keyed(p, ev)
	}
}

// Failed is the same of a table.
func (r rule) Failed(p *paths.Path, ev paths.Event) {
	if ev.Effect.Kind == catalog.Read {
		r.Apply(p, ev)
	}
}

// wraps: the function of the gate stands around others, and is given its store: both may be
// made for one delivery, with its transaction.
func (r rule) wraps() bool {
	return r.gate.Node.Iface != "" && slices.ContainsFunc(r.gate.Func.Nodes, func(n *ir.Node) bool { return n != nil && n != r.gate.Node && guard.CallsWrappedHandler(n) })
}

// marks: the statement tells the store too, at one go.
func (r rule) marks(ev paths.Event) bool {
	return slices.ContainsFunc(ev.Node.Effects, func(e ir.Effect) bool {
		t, ok := guard.TableAccess(ev.Func, ev.Node, &e)
		return ok && t.Op != ir.KeyGet && r.same(&t)
	})
}

func set(p *paths.Path, tx int, b paths.Bits) {
	if tx >= 0 {
		p.SetTx(tx, b)
	} else if tx == paths.InPool {
		p.Set(b)
	}
}

// record: the store learns of the delivery. sure says that a second time would tell.
func (r rule) record(p *paths.Path, tx int, sure bool) {
	b := noted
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
		if p.Has(noted) {
			p.Pair(stateAfter, -1, noted, true)
		}
		p.Set(b)
	}
}

// act: the delivery has an effect.
func act(p *paths.Path, tx int, again bool) {
	switch {
	case tx >= 0 && again:
		p.SetTx(tx, applied|changed)
	case tx >= 0:
		p.SetTx(tx, changed)
	case tx == paths.InPool && p.Has(passed):
		marked(p)
		if again {
			p.Set(applied)
		}
	}
}

// marked: what comes now is durable after the mark of the delivery.
func marked(p *paths.Path) {
	if p.Has(recorded) {
		p.Pair(markBefore, -1, recorded, true)
	}
	if p.Has(noted) {
		p.Pair(stateBefore, -1, noted, true)
	}
}

// again: a second delivery would do it once more, or store a sum of what the first one
// has stored.
func (r rule) again(ev paths.Event) bool {
	if again(ev.Effect) {
		return true
	}
	found, _ := r.p.Store.RepeatOf(ev.Effect, asker{r.from, []ir.Call{{Func: ev.Func, Node: ev.Node}}})
	return found != nil && found.Kind == store.RepeatAdd
}

// asker answers what the values at a call are made from.
type asker struct {
	from *valueflow.Tracer
	at   []ir.Call
}

// Sources is what a value is made from.
func (a asker) Sources(o *ir.Lineage) ir.Sources { return a.from.At(a.at, o) }

// Sums are the sums that a value contains.
func (a asker) Sums(o *ir.Lineage) []ir.Delta { return a.from.DeltasAt(a.at, o) }

// again reports whether an effect does something again a second time: what is
// inserted without a word on conflicts, and what is counted up.
func again(e *ir.Effect) bool {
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

// Commit makes what a transaction did durable.
func (r rule) Commit(p *paths.Path, tx int) {
	t := &p.Txs[tx]
	does, knows := t.Has(changed), t.Has(recorded|noted)
	if !p.Has(passed) {
		switch {
		case t.Has(recorded) && !does:
			p.Set(passed | recorded)
		case t.Has(asked) && t.Has(applied) && !knows:
			p.Set(passed)
			p.Move(tx, applied, applied)
		}
		return
	}
	switch {
	case does && knows:
		if t.Has(applied) && !t.Has(recorded|asked) {
			p.Pair(checkOutside, -1, passed, true)
		}
		p.Clear(passed | applied | recorded | noted)
	case knows:
		if p.Has(applied) {
			p.Pair(recordOutside, -1, applied, false)
		}
		if t.Has(recorded) {
			p.Set(recorded)
		}
		p.Move(tx, noted, noted)
	case does:
		marked(p)
		if t.Has(applied) {
			p.Move(tx, applied, applied)
		}
	}
}

// Before forgets what was asked before the gate.
func (r rule) Before(p *paths.Path, n *ir.Node) {
	if n == r.gate.Node {
		p.Clear(asked | claimed | passed | applied | recorded | noted)
	} else if p.Has(passed) && (r.gate.Form == ir.TestsSuccess || r.gate.Form == ir.TestsErrorKind) {
		p.MarkRecovered() // that nothing was found is no failure
	}
}

// After passes the gate; a function that the caller gives is what it wants to have
// done.
func (r rule) After(p *paths.Path, n *ir.Node) {
	switch {
	case n == r.gate.Node && p.Local&asked != 0:
		p.Clear(asked)
		p.Set(passed)
	case n == r.gate.Node && p.Local&claimed != 0:
		p.Clear(claimed)
		p.Set(passed | recorded | noted)
	case n != r.gate.Node && guard.CallsNext(n) && !r.d.HasEffectfulCallee(r.gate.Func, n) && !r.d.IsEffectFreeCall(r.gate.Func, n):
		act(p, paths.InPool, true)
	}
}

// Names are the words for what is remembered.
func (rule) Names() map[paths.Bits]string {
	return map[paths.Bits]string{
		asked: "a lookup", claimed: "a claim", passed: "a delivery that is new", applied: "an effect",
		changed: "a change", recorded: "a record of the delivery", noted: "a note of the delivery",
	}
}
