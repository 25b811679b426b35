package paths

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// runInTx runs the function argument between a begin and a commit.
func (w *Walker) runInTx(act *activation, s *State, n *ir.Node, e *ir.Effect) []*State {
	ts := w.funcTargets(w.eval(act, s, e.Func))
	if len(ts) == 0 {
		ts = w.symbolTargets(w.Prog.Calls.DirectFuncs(e.Func, act.f.Symbol))
	}
	if len(ts) == 0 {
		return w.splitOnError(act, s, n)
	}
	if h := w.eval(act, s, e.Handle).handle(); h.kind == txHandle && s.txIndex(h.tx) >= 0 {
		return w.callWithHandle(act, s, n, e, asOptionsAllow(n, h)) // joins the open transaction
	}
	if ctx := w.contextOf(act, s, n); e.TxParam < 0 && ctx.hasTx() {
		return w.callWithHandle(act, s, n, e, asOptionsAllow(n, ctx)) // a manager joins the transaction of its context
	}
	if len(s.Txs) == 0 && !isConn(e.Handle) {
		ts = aged(ts)
	}
	failed := w.pool.clone(s)
	failed.setOutcome(n.ErrKey(), ir.Yes)
	out := w.lists.of(failed)
	for _, t := range ts {
		if e.Func.Kind == ir.ValueClosure {
			t.cells = e.Func.Of
		}
		out = append(out, w.inTx(act, w.pool.clone(s), n, e, t)...)
	}
	return w.mergeStates(out)
}

func (w *Walker) inTx(act *activation, s *State, n *ir.Node, e *ir.Effect, t target) []*State {
	i := w.beginTx(act, s, n, e)
	id := s.Txs[i].id
	h := asOptionsAllow(n, value{kind: txHandle, tx: id})
	args := make([]value, len(t.f.Params))
	if e.TxParam >= 0 && e.TxParam < len(args) {
		args[e.TxParam] = h
	}
	if e.CtxParam >= 0 && e.CtxParam < len(args) {
		args[e.CtxParam] = newValue(ctxOf, "", nil, []value{h})
	}
	var exits []*State
	if w.relevant(t.f) {
		exits = w.invoke(act, s, n, t, args)
	} else {
		exits = w.lists.of(s)
	}
	var out []*State
	for _, x := range exits {
		out = append(out, w.endTx(act, x, n, e, id)...)
	}
	return out
}

// asOptionsAllow returns what the callback of n gets for the transaction or context v. If n takes options,
// which are not read, that may as well be a second transaction or none.
func asOptionsAllow(n *ir.Node, v value) value {
	if !n.Entry.IsIn(catalog.TxPropagators) {
		return v
	}
	h := v.handle()
	h.from = guessed
	if v.isContext() {
		return newValue(ctxOf, "", nil, []value{h})
	}
	return h
}

// endTx commits the transaction if the callback may have returned nil. It always
// adds a rolled-back state, since the commit itself may fail.
func (w *Walker) endTx(act *activation, s *State, n *ir.Node, e *ir.Effect, id int) []*State {
	key := n.ErrKey()
	s.setVals(n.ID, nil)
	i := s.txIndex(id)
	if i < 0 { // the function ended it itself
		return w.lists.of(s)
	}
	var out []*State
	if got := s.outcomeOf(key); got != ir.Yes {
		done := w.pool.clone(s)
		w.emit(act, done, n, Event{Kind: Committed, Effect: e, Tx: i})
		done.close(i)
		done.setOutcome(key, ir.No)
		out = append(out, done)
	}
	failed := w.pool.clone(s)
	w.emit(act, failed, n, Event{Kind: RolledBack, Effect: e, Tx: i})
	failed.close(i)
	failed.setOutcome(key, ir.Yes)
	return append(out, failed)
}

// sessionAbort is the effect of the end of a session on its open transaction.
var sessionAbort = &ir.Effect{Kind: catalog.Rollback}

// endSession aborts the transaction that a function has started and leaves open at the return n,
// if its session ends there, as that of MongoDB's UseSession does.
func (w *Walker) endSession(act *activation, s *State, n *ir.Node) {
	last := len(s.Txs) - 1
	if last < act.entryTxs || !s.Txs[last].implicit {
		return
	}
	callers := w.Prog.Calls.Edges().Callers[act.f]
	keepsSession := func(c ir.Call) bool { return !c.Node.Entry.IsIn(catalog.SessionScopes) }
	if len(callers) > 0 && !slices.ContainsFunc(callers, keepsSession) {
		end := &ir.Node{ID: n.ID, Kind: n.Kind, Pos: n.Pos, Text: "the end of the session"}
		w.emit(act, s, end, Event{Kind: RolledBack, Effect: sessionAbort, Tx: last})
		s.close(last)
	}
}

// afterCommit walks a hook as if the transaction had just committed.
func (w *Walker) afterCommit(act *activation, s *State, n *ir.Node, e *ir.Effect) {
	s = w.pool.clone(s)
	i, _ := w.locate(act, s, e)
	if i >= 0 {
		w.emit(act, s, n, Event{Kind: Committed, Effect: e, Tx: i})
		s.close(i)
	}
	for _, t := range w.funcTargets(w.eval(act, s, e.Func)) {
		if w.relevant(t.f) {
			w.invoke(act, s, n, t, make([]value, len(t.f.Params)))
		}
	}
}

// openTx opens a transaction on s and records if that evicts the oldest one.
func (w *Walker) openTx(act *activation, s *State, outer bool) int {
	w.Limits.Exceeds(limit.OpenTransactions, len(s.Txs)+1, act.f.Symbol)
	return s.open(outer)
}

// beginTx opens the transaction that the effect e of n begins, and returns its index.
func (w *Walker) beginTx(act *activation, s *State, n *ir.Node, e *ir.Effect) int {
	on := w.eval(act, s, e.Handle).handle()
	isSavepoint := on.kind == txHandle && s.txIndex(on.tx) >= 0
	i := w.openTx(act, s, false)
	t := &s.Txs[i]
	t.onConn, t.mayNest = isConn(e.Handle), i > 0 && on.kind != pool && !isSavepoint
	if isSavepoint {
		t.nested = on.tx + 1
	}
	for _, r := range act.f.Reassigns {
		if r.Value.HoldsCall(n.ID) {
			t.keptIn |= w.setters().bits[r.Key]
		}
	}
	if act.run != nil {
		t.begun = t.begun.int(n.ID)
	}
	return i
}

func isBegin(n *ir.Node) bool {
	return n.HasEffect(func(e *ir.Effect) bool { return e.Kind == catalog.Begin || e.Kind == catalog.RunInTx })
}

func beginsTx(f *ir.Func) bool { return f.Any(isBegin) }
