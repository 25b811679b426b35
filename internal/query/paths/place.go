package paths

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
)

// A Place is the answer to "does this statement run in a transaction?".
type Place uint8

// The places.
const (
	Undecided Place = iota // the handle was not traced, or differs between paths
	Inside                 // the handle derives from the Begin of an open transaction
	Outside                // the handle belongs to no open transaction
)

// locate returns the transaction of e, as in Event.Tx, and how certain that is. A handle of
// transaction type whose Begin was not seen opens an outer transaction.
func (w *Walker) locate(act *activation, s *State, e *ir.Effect) (int, Place) {
	if e.Autocommit {
		return InPool, Outside
	}
	a := w.eval(act, s, e.Handle)
	h, last := a.handle(), len(s.Txs)-1
	onlyOuterTx := last == 0 && s.Txs[0].Outer
	switch {
	case a.kind == nilHandle && a.from != older:
		return InPool, Undecided
	case h.kind == txHandle && e.Class == catalog.Tx && onlyOuterTx && s.Txs[0].id == h.tx:
		return 0, Inside // its type rules out the pool, and the path began no other
	case h.kind == txHandle, h.kind == param:
		return s.locateHandle(h)
	case e.Class == catalog.Tx && (last < 0 || last == 0 && s.Txs[0].isIdleUnit()): // such a unit has begun none
		return w.openTx(act, s, true), Inside
	case e.Class == catalog.Tx, h.kind == session && last >= 0: // it is in some transaction
		return last, placeIf(last == 0, Inside)
	case h.kind == session && h.from == older: // it has started none
		return InPool, Outside
	case last >= 0 && s.Txs[last].onConn && mayBeConn(e.Handle):
		return last, Undecided
	case h.kind == pool, a.from == older && (isContext(e.Handle) || e.Handle.AdmitsTx()):
		return InPool, Outside
	case h.kind == assumedPool:
		return InPool, placeIf(w.alwaysHoldsPool(act.f, e.Handle), Outside)
	case last >= 0:
		isQueued := e.Statement != nil && e.Class == "" // in a batch, whose call to send it is located too
		isGenerated := e.Annotated && !w.Prog.IR.Whole  // from an analysis of the whole module
		return last, placeIf(e.Handle == nil && !e.Incomplete || isGenerated || isQueued, Inside)
	}
	return InPool, Undecided
}

func placeIf(certain bool, p Place) Place {
	if certain {
		return p
	}
	return Undecided
}

// locateHandle is like locate for the handle h.
func (s *State) locateHandle(h value) (int, Place) {
	switch i := s.txIndex(h.tx); {
	case h.kind == txHandle && i >= 0:
		return i, placeIf(h.from != guessed, Inside)
	case h.isPool():
		return InPool, placeIf(h.kind == pool, Outside)
	case !h.known() && len(s.Txs) > 0:
		return len(s.Txs) - 1, Undecided
	}
	return InParam, Undecided // or a closed transaction, in which the statement fails
}

// locateStatement is like locate, but also considers the context that the call n passes.
func (w *Walker) locateStatement(act *activation, s *State, n *ir.Node, e *ir.Effect) (int, Place) {
	tx, place := w.locate(act, s, e)
	if tx >= 0 || len(s.Txs) == 0 {
		return tx, place
	}
	if unit := w.routedTx(act, s, n); unit >= 0 {
		return unit, Inside
	}
	if n.Iface != "" && len(w.resolve(n)) > 0 && w.contextOf(act, s, n).hasTx() {
		return tx, Undecided // the module's own implementation may look in the context
	}
	return tx, place
}

// contextOf returns the value of the first context that n passes.
func (w *Walker) contextOf(act *activation, s *State, n *ir.Node) value {
	if i := slices.IndexFunc(n.Args, isContext); i >= 0 {
		return w.eval(act, s, n.Args[i])
	}
	return value{}
}

// isConn reports whether v is a single connection, such as a pgx.Conn or sql.Conn.
func isConn(v *ir.Value) bool { return v != nil && catalog.Connections.Has(v.Type) }

func mayBeConn(v *ir.Value) bool { return isConn(v) || v.AdmitsTx() }

// alwaysHoldsPool reports whether v is a field to which the module assigns only pools, although
// its type also admits a transaction.
func (w *Walker) alwaysHoldsPool(f *ir.Func, v *ir.Value) bool {
	return w.Prog.IR.Whole && v.FieldKey() != "" && memo.Get(&w.cache.poolFields, v, func(v *ir.Value) bool {
		stored := w.Prog.Values.DefinitionsIn(f, v, valueflow.Search{Everywhere: true})
		return len(stored) > 0 && !slices.ContainsFunc(stored, func(d valueflow.Definition) bool { return d.Class != catalog.Pool })
	})
}
