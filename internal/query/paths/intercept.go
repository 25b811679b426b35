package paths

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// outboxContext returns a context in which lookups find handle and intercepted client
// calls find tx. The two are kept apart, because the outbox
// does not see a transaction that the program stores under a key of its own.
func outboxContext(handle, tx value) value {
	return newValue(outboxCtx, "", nil, []value{handle, tx})
}

func (a value) isOutboxContext() bool { return a.kind == outboxCtx }

// evalWithValue returns the context that v extends by one value.
func (w *Walker) evalWithValue(act *activation, s *State, v *ir.Value) value {
	parent, x := w.eval(act, s, v.Of[0]), w.eval(act, s, v.Of[1])
	h := x.handle()
	if v.Name == ir.OutboxContext && !h.known() && v.Of[1].Class == catalog.Tx && len(s.Txs) > 0 {
		h = value{kind: txHandle, tx: s.Txs[len(s.Txs)-1].id}
	}
	switch {
	case h.kind != txHandle && parent.kind == ctxOf && !isData(v.Of[1]): // x may hold the transaction unseen
		return newValue(ctxOf, "", nil, parent.elems())
	case h.kind != txHandle:
		if parent.from == older { // x need not be
			parent.from = traced
		}
		return parent
	case v.Name == ir.OutboxContext:
		return outboxContext(x, h)
	case parent.isOutboxContext():
		return outboxContext(x, parent.elems()[1])
	case parent.kind == ctxOf && parent.name() != v.Name: // several keys have a transaction
		return newValue(ctxOf, "", nil, []value{x})
	}
	return newValue(ctxOf, v.Name, nil, []value{x})
}

// lookup returns what the context a holds under key, which is "" if unknown.
func (a value) lookup(key string) value {
	if key != "" && a.name() != "" && key != a.name() {
		return value{from: older}
	}
	return a.elems()[0]
}

// derivedContext returns the transaction that the call result v inherits from a context, if any.
// A library function that takes and returns a context, such as a tracer's Start, is assumed
// to keep its values. One that returns a handle instead is the getter of a transaction manager.
func (w *Walker) derivedContext(act *activation, s *State, v *ir.Value) value {
	if len(s.Txs) == 0 || !isContext(v) && v.Class != catalog.Either {
		return value{}
	}
	n := act.f.Node(v.Index)
	if n == nil || n.Dynamic != nil || len(n.Effects)+len(w.resolve(n)) > 0 || slices.Contains(act.deriving, n) {
		return value{}
	}
	if act.deriving = append(act.deriving, n); len(act.deriving) == 1 {
		defer func() { act.deriving = act.deriving[:0] }()
	}
	switch c := w.contextOf(act, s, n); {
	case !c.hasTx() && c.kind != session:
		return value{}
	case isContext(v):
		return c
	default:
		return c.handle()
	}
}

// storedCall is the effect of an intercepted call that has none of its own.
var storedCall = &ir.Effect{Kind: catalog.OutboxWrite}

// interceptedTx returns the index of the open transaction in which the client call n
// stores its message, or -1 if n publishes it.
func (w *Walker) interceptedTx(act *activation, s *State, n *ir.Node) int {
	if n.Intercept == nil {
		return -1
	}
	c := w.eval(act, s, n.Intercept.Context)
	if !c.isOutboxContext() || c.elems()[1].kind != txHandle {
		return -1
	}
	i := s.txIndex(c.elems()[1].tx)
	if i >= 0 && s.outermost(i).isIdleUnit() {
		return -1
	}
	return i
}
