package checkthenact

import (
	"cmp"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/query/guard"
	"github.com/deliverylint/deliverylint/internal/query/paths"
	"github.com/deliverylint/deliverylint/internal/result/category"
)

// This file holds the state machine that follows one duplicate check. The check, each effect behind
// it and the record set bits on their path or transaction, and a later step that meets a bit yields
// a candidate:
//
//	if !seen(id) { credit(); mark(id) }                        // recordOutside
//	if !seen(id) { mark(id); credit() }                        // markBefore
//	if !paid(id) { tx := begin(); addAndPay(tx); tx.Commit() } // checkOutside, unless tx is exclusive
//
// A transaction that commits both the record and the effect clears the bits (onCommit). assess.go
// decides which candidates are reported.

// The categories.
const (
	checkOutside  = category.CheckOutsideTx
	recordOutside = category.RecordOutsideTx
	markBefore    = category.MarkBeforeEffect
	volatile      = category.VolatileStore
	claimIgnored  = category.ClaimIgnored
)

// Candidates that are reported under another category, or only serve as evidence.
const (
	stateBefore = markBefore + "/state"    // a state update precedes an effect
	stateAfter  = markBefore + "/replaced" // a state update precedes another
	soleGuard   = markBefore + "/sole"     // a record or state update precedes a non-idempotent write
	released    = markBefore + "/released" // a record is deleted without an error
	racyUpdate  = checkOutside + "/update" // two deliveries can both update the state
	racyRecord  = checkOutside + "/record" // a record that would not stop a duplicate
)

// The bits of a path and of its transactions.
const (
	checking    paths.Bits = 1 << iota // the call of the check is running
	checked                            // it has returned
	attempted                          // a later call has tried to apply the message
	unguarded                          // the function of the check has returned
	bypassed                           // the current call also runs for a duplicate
	lookedUp                           // the check read its store
	claimed                            // the check wrote to its store
	passed                             // the check is complete and holds no transaction
	applied                            // a non-idempotent effect occurred
	accumulated                        // the transaction has a write that is known to be non-idempotent
	changed                            // any effect occurred
	recorded                           // a row or key was added to the store
	stateSet                           // a column that the check tests was assigned
	exclusive                          // only one of two concurrent deliveries gets through the transaction
)

// rule is the state machine that follows one duplicate check, the effects behind it
// and the record of the message.
type rule struct {
	*checker
	check *guard.Check
	// columns are those that decide the check.
	columns []string
	// distant selects the functions that the walk does not enter.
	distant func(*ir.Func) bool
	// hiddenTx is set if the store was used through a handle that may be a
	// transaction which the walk does not see.
	hiddenTx bool
	// recordsInParam is set if the store was written through a parameter that may be a pool or a
	// transaction, and worksElsewhere if an effect has another handle.
	recordsInParam, worksElsewhere bool
	// unclassified explains why a write behind the check may not be idempotent.
	unclassified verdict.Reason
	// callerRepeats holds the results of repeatsForCaller, and byCaller the writes that it has decided.
	callerRepeats memo.Map[*ir.Node, repeatingCallers]
	byCaller      map[*ir.Node]bool
}

// Options implements [paths.Rule].
func (r *rule) Options() paths.Options {
	return paths.Options{Control: true, KeyAccesses: true, Watch: r.check.Func, Ignore: r.distant, Caller: r.passingCall, May: attempted | lookedUp | changed | applied | accumulated, Names: map[paths.Bits]string{
		lookedUp: "a lookup", claimed: "a claim", passed: "a delivery that is new", applied: "an effect", changed: "a change",
		recorded: "a record of the delivery", stateSet: "a state update", exclusive: "a lock or claim",
	}}
}

// Handle implements [paths.Rule].
func (r *rule) Handle(p *paths.Path, ev paths.Event) {
	switch ev.Kind {
	case paths.Applied:
		r.onEffect(p, ev)
	case paths.Failed:
		if ev.Effect.Kind == catalog.Read || ev.Node == r.check.Node && r.check.ClaimsByMiss() { // a missing row may be an error
			r.onEffect(p, ev)
		}
	case paths.KeyAccessed, paths.KeyAccessFailed:
		if a := guard.KeyValueAccess(ev.Func, ev.Node); r.check.Uses(&a) && (ev.Kind == paths.KeyAccessed || a.Op == ir.KeyGet) {
			r.onAccess(p, ev, &a)
		}
	case paths.Committed:
		r.onCommit(p, ev.Tx)
	case paths.BeforeCall:
		r.beforeCall(p, ev.Node)
	case paths.AfterCall:
		r.afterCall(p, ev.Node)
	case paths.Returned:
		if ev.Func == r.check.Func {
			p.Set(unguarded)
		}
	}
}

func (r *rule) onEffect(p *paths.Path, ev paths.Event) {
	if effects := guard.EffectsOf(ev.Node); len(ev.Node.Variants()) == 1 && len(effects) == 1 {
		ev.Effect = &effects[0]
	}
	e := ev.Effect
	if a, ok := guard.TableAccess(ev.Func, ev.Node, e); ok && r.check.Uses(&a) {
		r.hiddenTx = r.hiddenTx || r.mayHideTx(p, ev)
		r.onAccess(p, ev, &a)
		return
	}
	switch {
	case !p.Has(checked): // the effect precedes the check
	case e.Op == classify.OutboxMark: // the work of a relay
	case r.alsoRecords(ev): // one statement is atomic with itself
	case paths.IsWrite(e):
		if ev.Tx >= 0 && r.guards.StopsDuplicate(ev.Func, ev.Node, e) {
			p.SetTx(ev.Tx, exclusive)
		}
		// A guarded increment matters whatever its table is called.
		repeats := r.repeats(ev)
		increments := repeats && e.Op != catalog.Insert
		if increments || !e.IsAuxiliary() || e.Kind == catalog.OutboxWrite {
			if repeats && e.Kind == catalog.Write && r.alwaysRepeats(ev) {
				accumulate(p, ev.Tx)
			}
			r.worksElsewhere = r.worksElsewhere || ev.Tx != paths.InParam
			act(p, ev.Tx, repeats)
		}
	case e.Kind == catalog.SideEffect:
		act(p, paths.InPool, true)
	case e.Kind == catalog.Publish:
		act(p, paths.InPool, hasExternalClaim(r.check))
	}
}

// mayHideTx reports whether ev appears to use a pool, but its handle is injected
// and a transaction may be open.
func (r *rule) mayHideTx(p *paths.Path, ev paths.Event) bool {
	if ev.Kind != paths.Applied || ev.Tx != paths.InPool || ev.Place == paths.Outside {
		return false
	}
	g := r.check
	isMiddleware := g.Node.Iface != "" && g.Func.Any(func(n *ir.Node) bool { return n != g.Node && guard.CallsWrappedHandler(n) })
	switch {
	case r.p.Handlers.PresumedFor(g.Func.Symbol) != nil: // a broker calls it
		return ev.Node.Iface != "" && len(p.Txs) > 0
	case isMiddleware && r.p.IR.Whole && r.p.Handlers.Reaches(g.Func.Symbol): // all that runs around it is in sight
		return len(p.Txs) > 0 || r.guards.MayRunInTransaction(g.Func)
	case isMiddleware && ev.Effect.Class == catalog.Either: // other middleware may begin a transaction
		return true
	case ev.Effect.Statement == nil || ev.Node.Iface == "": // the handle is not an interface for SQL
		return false
	}
	return isMiddleware || len(p.Txs) > 0 || r.guards.MayRunInTransaction(g.Func)
}

// onAccess handles an access to the store of the check.
func (r *rule) onAccess(p *paths.Path, ev paths.Event, a *guard.Access) {
	switch {
	case ev.Tx == paths.InParam:
		r.recordsInParam = r.recordsInParam || a.Op != ir.KeyGet
	case a.Op == ir.KeyGet && ev.Tx >= 0:
		p.SetTx(ev.Tx, lookedUp)
		isSerializable := a.IsIsolated() || r.usesSQLite()
		if !p.Has(checking) || isSerializable { // a second lookup is a check of its own
			p.SetTx(ev.Tx, exclusive)
		}
	case a.Op == ir.KeyGet:
		p.Set(lookedUp)
	case a.Op == ir.KeyDelete && !(p.Has(checking) && r.check.ClaimsByDelete()):
		p.Mark(released, recorded)
	case p.Has(checking) && ev.Tx >= 0:
		p.SetTx(ev.Tx, recorded|exclusive)
	case p.Has(checking):
		p.Set(claimed)
	case p.Has(checked):
		r.onWrite(p, ev, a)
	case ev.Tx >= 0:
		p.SetTx(ev.Tx, exclusive) // an earlier write locks the row
	}
}

// onWrite handles a write to the store after the check. It records the message if
// it can change the result of the check, and is an ordinary effect otherwise.
func (r *rule) onWrite(p *paths.Path, ev paths.Event, a *guard.Access) {
	var bit paths.Bits
	switch {
	case a.External || a.Inserts() && r.check.Form != ir.TestsState:
		bit = recorded
	case r.check.FailsOnConflict() && !a.Inserts(): // no update frees the key
		act(p, ev.Tx, r.repeats(ev))
		return
	case !testsOnlyKey(r.check) && (len(r.columns) == 0 || mayAssign(a.Effect, r.columns)):
		bit = stateSet
	default:
		if !a.Inserts() && r.repeats(ev) {
			act(p, ev.Tx, true)
		}
		return
	}
	racy := !a.External && !a.IsExclusive(r.columns)
	if racy {
		p.Pair(racyRecord, -1, checked, false)
	}
	isGuarded := !p.Has(bypassed) // otherwise no outcome of the check skips the write
	increments := bit == stateSet && isGuarded && !a.Inserts() && r.repeats(ev)
	switch {
	case ev.Tx >= 0:
		if !racy {
			bit |= exclusive
		}
		if increments {
			bit |= applied | changed
		}
		p.SetTx(ev.Tx, bit)
	case p.Has(passed):
		if racy && !p.Has(applied|recorded|stateSet) {
			pairRace(p, increments)
		}
		p.Pair(recordOutside, -1, applied, false)
		p.Pair(stateAfter, -1, stateSet, true)
		p.Set(bit)
	}
}

// testsOnlyKey reports whether g only tries to insert a key, so that no update changes its outcome.
func testsOnlyKey(g *guard.Check) bool {
	if len(g.Lookups) > 0 || len(g.Claims) != 1 || g.Form == ir.TestsState || !g.Claims[0].Inserts() {
		return false
	}
	s := g.Claims[0].Effect.Statement
	return s == nil || len(s.ConflictCompared) == 0
}

// mayAssign reports whether e may assign one of the columns.
func mayAssign(e *ir.Effect, columns []string) bool {
	assigned, complete := e.Columns()
	// The fields of a request or an update document are not columns.
	isPlainUpdate := e.Op == catalog.Update && !e.Data.InRequest && len(e.Data.Operators) == 0
	complete = complete && (e.Statement != nil || isPlainUpdate)
	return !complete || len(assigned) == 0 || slices.ContainsFunc(assigned, func(c string) bool { return hasColumn(columns, c) })
}

func hasColumn(columns []string, column string) bool {
	return slices.ContainsFunc(columns, func(c string) bool { return store.SameColumn(column, c) })
}

// act handles an effect of the message.
func act(p *paths.Path, tx int, repeats bool) {
	switch {
	case p.Has(unguarded | bypassed): // a duplicate has this effect too
	case tx >= 0 && repeats:
		p.SetTx(tx, applied|changed)
	case tx >= 0:
		p.SetTx(tx, changed)
	case tx == paths.InPool && p.Has(passed):
		pairWithMark(p)
		if repeats {
			p.Set(applied)
		}
	}
}

// accumulate handles a write that is known to be non-idempotent.
func accumulate(p *paths.Path, tx int) {
	switch {
	case p.Has(unguarded | bypassed):
	case tx >= 0:
		p.SetTx(tx, accumulated)
	case tx == paths.InPool && p.Has(passed):
		p.Pair(soleGuard, -1, recorded, true)
		p.Pair(soleGuard, -1, stateSet, true)
	}
}

// pairWithMark pairs a durable effect with an earlier record of the message.
func pairWithMark(p *paths.Path) {
	p.Pair(markBefore, -1, recorded, true)
	p.Pair(stateBefore, -1, stateSet, true)
}

// pairRace pairs the check with a change that two deliveries can both make.
func pairRace(p *paths.Path, repeats bool) {
	if repeats {
		p.Pair(checkOutside, -1, checked, true)
	} else {
		p.Pair(racyUpdate, -1, checked, true)
	}
}

// onCommit makes the effects of a transaction durable.
func (r *rule) onCommit(p *paths.Path, tx int) {
	t := &p.Txs[tx]
	records := t.Has(recorded | stateSet)
	switch {
	case !p.Has(checking | checked): // the commit precedes the check
		return
	case !p.Has(passed) && !t.Has(lookedUp|recorded): // the check is neither passed nor part of this transaction
		return
	}
	if records && !t.Has(exclusive) && !p.Has(recorded|stateSet) {
		pairRace(p, t.Has(applied))
	}
	if records && t.Has(changed) {
		if t.Has(stateSet) { // the effect and the final state follow an intermediate one
			p.Pair(stateBefore, -1, stateSet, true)
		}
		p.Clear(passed | applied | recorded | stateSet)
		return
	}
	p.Set(passed)
	switch {
	case records:
		p.Pair(recordOutside, -1, applied, false)
		if t.Has(recorded) {
			p.Set(recorded)
		}
		p.Move(tx, stateSet, stateSet)
	case t.Has(changed):
		pairWithMark(p)
		if !t.Has(exclusive) || t.Has(lookedUp) { // a claim stops a redelivery; a lock does not
			p.Move(tx, applied, applied)
			if t.Has(accumulated) {
				accumulate(p, paths.InPool)
			}
		}
	}
}

// beforeCall resets the state at the check.
func (r *rule) beforeCall(p *paths.Path, n *ir.Node) {
	if r.check.Continues {
		if p.Clear(bypassed); !r.guards.Guards(r.check, n) {
			p.Set(bypassed)
		}
	}
	if n == r.check.Node {
		p.Clear(^paths.Bits(0))
		p.Set(checking)
	} else if p.Has(checked) && !p.Has(attempted) && (r.check.Form == ir.TestsSuccess || r.check.Form == ir.TestsErrorKind) {
		p.MarkRecovered() // a missing record is not a failure
	}
}

// afterCall completes the check, and treats a call of the next handler as an effect.
func (r *rule) afterCall(p *paths.Path, n *ir.Node) {
	if f := r.check.Func; n != r.check.Node {
		if p.Has(recorded) && (guard.CallsNext(n) || r.checks.HasEffectfulCallee(f, n) || n.HasEffect(paths.IsWrite)) {
			p.Set(attempted)
		}
		if r.callsUnseenHandler(f, n) || len(p.Txs) == 0 && !p.Has(applied) && r.wrapsRepeatedWrite(f, n) {
			act(p, paths.InPool, true)
		} else if r.dispatchesWork(f, n) {
			r.unclassified = cmp.Or(r.unclassified, verdict.CheckPurpose.With("the handlers behind "+n.Text+" may not be idempotent"))
		}
		return
	}
	switch {
	case p.Has(claimed):
		p.Set(passed | recorded | stateSet)
	case p.Has(lookedUp):
		p.Set(passed)
	}
	p.Clear(checking | lookedUp | claimed)
	p.Set(checked)
}

// callsUnseenHandler reports whether n calls the next handler, whose effects the walk does not see.
func (c *checker) callsUnseenHandler(f *ir.Func, n *ir.Node) bool {
	return guard.CallsNext(n) && !c.checks.HasEffectfulCallee(f, n) && !c.checks.IsEffectFreeCall(f, n)
}

// dispatchesWork reports whether n passes the delivery to the handlers of a registry, of which one writes.
func (c *checker) dispatchesWork(f *ir.Func, n *ir.Node) bool {
	writes := func(g *ir.Func) bool {
		return c.p.IsHandler(g) && c.p.Summary.Reach(g.Symbol)&(ir.Writes|ir.WritesOutbox|ir.CallsExternal) != 0
	}
	return n.CallsFuncValue() && !n.CallsParameter() && slices.ContainsFunc(c.guards.Callees(f, n), func(g *ir.Func) bool {
		return slices.ContainsFunc(c.p.IR.Lookup(c.p.Handlers.UnwrapMethodValue(g.Symbol)...), writes)
	})
}

// wrapsRepeatedWrite reports whether n calls a handler that the middleware f has captured, or takes from a
// registry, and that has no check of its own for a write that is not idempotent. The walk does not enter such a handler.
func (c *checker) wrapsRepeatedWrite(f *ir.Func, n *ir.Node) bool {
	isCaptured := f.Parent != "" && n.CallsParameter()
	if !n.ErrResult || !isCaptured && !c.dispatchesWork(f, n) {
		return false
	}
	return slices.ContainsFunc(c.guards.Callees(f, n), func(handler *ir.Func) bool {
		return c.repeating.Within(handler) && !c.deduplicating.Within(handler)
	})
}

// isRepeatedWrite reports whether a call is known to change state again for a redelivery.
func (c *checker) isRepeatedWrite(at ir.Call) bool {
	return at.Node.HasEffect(func(e *ir.Effect) bool {
		return e.Kind == catalog.Write && !e.IsAuxiliary() && c.alwaysRepeats(paths.Event{Func: at.Func, Node: at.Node, Effect: e})
	})
}

// mayStopDuplicate reports whether a call is a claim, or is in a function with a duplicate check.
func (c *checker) mayStopDuplicate(at ir.Call) bool {
	return len(c.checks.WithTentative(at.Func)) > 0 || at.Node.HasEffect(func(e *ir.Effect) bool {
		return e.Kind == catalog.Write && c.guards.StopsDuplicate(at.Func, at.Node, e)
	})
}

// repeats reports whether a redelivery may apply the write of ev again.
func (r *rule) repeats(ev paths.Event) bool {
	repeat, why := r.repeatOf(ev)
	if !why.IsSafe() {
		r.unclassified = cmp.Or(r.unclassified, why)
	}
	switch {
	case repeat != nil:
		return true
	case r.repeatsForCaller(ev):
		r.byCaller[ev.Node] = true
		return true
	case why.IsSafe(), r.check.Continues: // a doubt counts only behind a plain duplicate check
		return false
	case why.Code == verdict.AuxiliaryName && ev.Effect.Op != catalog.Insert: // such as a retry counter
		return false
	}
	return isNonIdempotent(ev.Effect)
}

// alwaysRepeats is like repeats but requires that the keys and operands are known.
func (c *checker) alwaysRepeats(ev paths.Event) bool {
	repeat, _ := c.repeatOf(ev)
	return repeat != nil
}

// An effectAt is an effect and the call that has it.
type effectAt struct {
	node   *ir.Node
	effect *ir.Effect
}

// A repetition holds the results of [store.Model.RepeatOf].
type repetition struct {
	repeat *store.Repeat
	why    verdict.Reason
}

// repeatOf says what a second run of the effect of ev does. The walks ask for each of their states.
func (c *checker) repeatOf(ev paths.Event) (*store.Repeat, verdict.Reason) {
	found := memo.Get(&c.repetitions, effectAt{ev.Node, ev.Effect}, func(effectAt) repetition {
		repeat, why := c.p.Store.RepeatOf(ev.Effect, c.guards.FromFrames([]ir.Call{{Func: ev.Func, Node: ev.Node}}))
		return repetition{repeat, why}
	})
	return found.repeat, found.why
}

// alsoRecords reports whether the statement of ev also writes to the dedupe store.
func (r *rule) alsoRecords(ev paths.Event) bool {
	return slices.ContainsFunc(ev.Node.Effects, func(e ir.Effect) bool {
		t, ok := guard.TableAccess(ev.Func, ev.Node, &e)
		return ok && t.Op != ir.KeyGet && r.check.Uses(&t)
	})
}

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
