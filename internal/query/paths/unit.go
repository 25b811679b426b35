package paths

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// This file interprets the generated package dbtx. Its Begin opens a transaction that an
// outbox context carries, and a wrapped pool stands for the transaction of its context.
//
// A unit is no part of a transaction that the program has begun itself. A statement that finds such
// a transaction, for example in its context, stays in it. The unit may then never run a statement,
// and until it does, a wrapped client sends its messages directly.

// A unitState says whether a transaction is a unit, and whether that has run a statement.
type unitState uint8

const (
	noUnit unitState = iota
	idleUnit
	activeUnit
)

func (t Tx) isUnit() bool     { return t.unit != noUnit }
func (t Tx) isIdleUnit() bool { return t.unit == idleUnit }

func isUnitCall(n *ir.Node) bool { return n.Entry != nil && n.Entry.Library == ir.UnitLibrary }

// beginUnit interprets a call of Begin, which returns a context and the unit.
func (w *Walker) beginUnit(act *activation, s *State, n *ir.Node, e *ir.Effect) []*State {
	parent := w.eval(act, s, e.Handle)
	besideUnit := slices.ContainsFunc(s.Txs, Tx.isUnit)
	var own value // what the program's own lookups find in the context
	switch {
	case parent.isContext():
		own = parent.elems()[0]
	case parent.hasTx():
		own = parent
	case !parent.isInformative() && len(s.Txs) > 0 && !besideUnit:
		own = s.innermost()
	}

	i := w.beginTx(act, s, n, e)
	t := &s.Txs[i]
	t.unit, t.nested, t.mayNest = idleUnit, 0, besideUnit
	if act.f.Any(runsFirstStatement) {
		t.unit = activeUnit
	}
	ctx := outboxContext(own, value{kind: txHandle, tx: t.id, from: ofUnit})
	switch outer := unitOf(s, parent); {
	case outer >= 0:
		t.nested, t.mayNest = s.Txs[outer].id+1, false
	case parent.isOutboxContext() && parent.elems()[1].known() && !parent.carriesUnit():
		ctx = parent // the outbox prefers the transaction of its WithTx
	}
	s.setVals(n.ID, []value{ctx, {kind: txHandle, tx: t.id}})
	return w.lists.of(s)
}

// runsFirstStatement reports whether n calls dbtx.Open, as Do of a generated inbox does for its claim.
func runsFirstStatement(n *ir.Node) bool { return isUnitCall(n) && n.Entry.Symbol.Name == "Open" }

// activateUnits marks the units in which the effect e of n may run.
func (w *Walker) activateUnits(act *activation, s *State, n *ir.Node, e *ir.Effect) {
	if !slices.ContainsFunc(s.Txs, Tx.isIdleUnit) {
		return
	}
	switch e.Kind {
	case catalog.Begin, catalog.RunInTx, catalog.Read, catalog.Write, catalog.OutboxWrite:
	default:
		return
	}
	tx, place := w.locateStatement(act, s, n, e)
	for i := range s.Txs {
		switch t := &s.Txs[i]; {
		case !t.isIdleUnit():
		case place == Inside && s.outermost(tx) != s.outermost(i): // it runs in another transaction
		case place == Outside && !IsWrite(e):
		default: // this includes a write on a pool that is not wrapped, which is reported as apart from the row
			t.unit = activeUnit
		}
	}
}

// missesUnit reports whether f is a callback from a function that begins a unit, while s has only
// other transactions. That happens when a transaction helper is walked without its callers, and
// would show the messages of f as sent. The walk of the function around f covers it instead.
func (w *Walker) missesUnit(s *State, f *ir.Func) bool {
	if f.Parent == "" || len(s.Txs) == 0 || slices.ContainsFunc(s.Txs, Tx.isUnit) {
		return false
	}
	for outer := w.Prog.IR.Funcs[f.Parent]; outer != nil; outer = w.Prog.IR.Funcs[outer.Parent] {
		if outer.Any(func(n *ir.Node) bool { return beginsUnit(n) || w.callsDo(n) }) {
			return true
		}
	}
	return false
}

func beginsUnit(n *ir.Node) bool { return isUnitCall(n) && isBegin(n) }

// callsDo reports whether n calls Do of a generated outbox or inbox, which runs its callback in a unit.
func (w *Walker) callsDo(n *ir.Node) bool {
	callee := w.Prog.IR.Funcs[n.Static]
	return callee != nil && callee.Name == "Do" && callee.Any(beginsUnit)
}

// outermost returns the transaction at index i or, if that is nested, the one that it commits with.
func (s *State) outermost(i int) *Tx {
	if parent := s.txIndex(s.Txs[i].nested - 1); parent >= 0 && parent < i {
		return s.outermost(parent)
	}
	return &s.Txs[i]
}

// hasUnseenTxs reports whether a handler may run in a transaction of middleware.
func (w *Walker) hasUnseenTxs() bool {
	if w.recorder != nil {
		return w.recorder.escapes
	}
	return TransactionsOf(w.Prog).Escapes()
}

// Escapes reports whether the program passes a transaction to code that the walk cannot follow, as
// middleware does that runs each request in one.
func (t *Transactions) Escapes() bool { return t.escapes }

// IsGivenTx reports whether some caller passes f a transaction that is no unit, for example in a context.
func (t *Transactions) IsGivenTx(f *ir.Func) bool {
	return slices.ContainsFunc(t.runs[f], func(r *run) bool { return r.isGivenTx && !r.isInUnit })
}

func (a value) carriesUnit() bool { return a.isOutboxContext() && a.elems()[1].from == ofUnit }

// evalJoined returns the value of a wrapped handle.
func (w *Walker) evalJoined(act *activation, s *State, v *ir.Value) value {
	plain := *v
	plain.Unit = nil
	h := w.eval(act, s, &plain)
	switch ctx := w.eval(act, s, v.Unit); {
	case h.hasTx():
	case unitOf(s, ctx) >= 0:
		unit := ctx.elems()[1]
		if v.Kind == ir.ValueCall && v.AdmitsTx() && w.hasUnseenTxs() {
			unit.from = guessed // the call may find such a transaction
		}
		return unit
	case h.from == older && !ctx.isInformative(): // the context may carry a unit
		return orClass(value{}, v.Class, true)
	}
	return h
}

// unitOf returns the index of the open unit that ctx carries, or -1.
func unitOf(s *State, ctx value) int {
	if !ctx.isOutboxContext() || ctx.elems()[1].kind != txHandle || ctx.elems()[1].from != ofUnit {
		return -1
	}
	return s.txIndex(ctx.elems()[1].tx)
}

// routedTx returns the index of the unit in which generated code runs the statement n, or
// -1. Such code joins a unit if its constructor is given a wrapped pool.
func (w *Walker) routedTx(act *activation, s *State, n *ir.Node) int {
	if len(s.Txs) == 0 || !w.Prog.IR.Generated[n.Pos.File] {
		return -1
	}
	if i, constructor := unitOf(s, w.eval(act, s, n.Arg(0))), act.f.Package+".New"; i >= 0 {
		for _, f := range w.Prog.IR.Funcs {
			if f.Any(func(m *ir.Node) bool {
				return m.Static == constructor && m.Arg(0) != nil && m.Arg(0).Unit != nil
			}) {
				return i
			}
		}
	}
	return -1
}

// isFallback reports whether n calls a method M of t only if t lacks a method MContext,
// although t has one:
//
//	if impl, ok := impl.(interface{ MContext(context.Context) }); ok { ... }
//	impl.M()
func (w *Walker) isFallback(act *activation, n *ir.Node, t target) bool {
	if n.Iface == "" || t.f == nil || len(act.params) == 0 || !act.params[0].isOutboxContext() {
		return false
	}
	return act.f.Any(func(m *ir.Node) bool {
		return m.Iface != n.Iface && slices.Contains(w.Prog.Calls.Resolve(m).Symbols, t.f.Symbol+"Context")
	})
}
