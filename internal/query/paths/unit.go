package paths

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
)

// This file interprets the generated package dbtx. Its Begin opens a transaction that an
// outbox context carries, and a wrapped pool stands for the transaction of its context.

// evalJoined returns the value of a wrapped handle.
func (w *Walker) evalJoined(act *activation, s *State, v *ir.Value) value {
	plain := *v
	plain.Unit = nil
	h := w.eval(act, s, &plain)
	switch ctx := w.eval(act, s, v.Unit); {
	case h.hasTx():
	case unitOf(s, ctx) >= 0:
		return ctx.elems()[1]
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

// unitContext returns the context that carries the unit tx. Other lookups find no
// transaction in it.
func unitContext(tx value) value {
	tx.from = ofUnit
	return outboxContext(value{}, tx)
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
