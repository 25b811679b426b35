package paths

import (
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/limit"
)

// runInTx runs the function argument between a begin and a commit.
func (w *Walker) runInTx(fr *activation, s *State, n *ir.Node, e *ir.Effect) []*State {
	ts := w.funcTargets(w.eval(fr, s, e.Func, evalDepth))
	if len(ts) == 0 {
		ts = w.symbolTargets(w.Prog.Calls.DirectFuncs(e.Func, fr.f.Symbol))
	}
	if len(ts) == 0 {
		return w.splitOnError(fr, s, n)
	}
	if h := w.eval(fr, s, e.Handle, evalDepth).handle(); h.kind == txHandle && s.txIndex(h.tx) >= 0 {
		return w.callWithHandle(fr, s, n, e) // joins the open transaction
	}
	failed := s.clone()
	failed.setOutcome(ir.Key{Kind: 'c', Index: n.ID}, ir.Yes)
	out := []*State{failed}
	for _, t := range ts {
		if e.Func.Kind == ir.ValueClosure {
			t.cells = e.Func.Of
		}
		out = append(out, w.inTx(fr, s.clone(), n, e, t)...)
	}
	return w.mergeStates(out)
}

func (w *Walker) inTx(fr *activation, s *State, n *ir.Node, e *ir.Effect, t target) []*State {
	i := w.openTx(fr, s, false)
	id := s.Txs[i].id
	h := value{kind: txHandle, tx: id}
	args := make([]value, len(t.f.Params))
	if e.TxParam >= 0 && e.TxParam < len(args) {
		args[e.TxParam] = h
	}
	if e.CtxParam >= 0 && e.CtxParam < len(args) {
		args[e.CtxParam] = newValue(ctxOf, "", nil, []value{h})
	}
	var exits []*State
	if w.relevant(t.f) {
		exits = w.invoke(fr, s, n, t, args)
	} else {
		exits = []*State{s}
	}
	var out []*State
	for _, x := range exits {
		out = append(out, w.endTx(fr, x, n, e, id)...)
	}
	return out
}

// endTx commits the transaction if the callback may have returned nil. It always
// adds a rolled-back state, since the commit itself may fail.
func (w *Walker) endTx(fr *activation, s *State, n *ir.Node, e *ir.Effect, id int) []*State {
	key := ir.Key{Kind: 'c', Index: n.ID}
	s.setVals(n.ID, nil)
	i := s.txIndex(id)
	if i < 0 { // the function ended it itself
		return []*State{s}
	}
	var out []*State
	if got := s.outcomeOf(key); got != ir.Yes {
		done := s.clone()
		w.emit(fr, done, n, Event{Kind: Committed, Effect: e, Tx: i})
		done.close(i)
		done.setOutcome(key, ir.No)
		out = append(out, done)
	}
	failed := s.clone()
	w.emit(fr, failed, n, Event{Kind: RolledBack, Effect: e, Tx: i})
	failed.close(i)
	failed.setOutcome(key, ir.Yes)
	return append(out, failed)
}

// afterCommit walks a hook as if the transaction had just committed.
func (w *Walker) afterCommit(fr *activation, s *State, n *ir.Node, e *ir.Effect) {
	s = s.clone()
	i := w.txOf(fr, s, e)
	if i >= 0 {
		w.emit(fr, s, n, Event{Kind: Committed, Effect: e, Tx: i})
		s.close(i)
	}
	for _, t := range w.funcTargets(w.eval(fr, s, e.Func, evalDepth)) {
		if w.relevant(t.f) {
			w.invoke(fr, s, n, t, make([]value, len(t.f.Params)))
		}
	}
}

// openTx opens a transaction on s and records if that evicts the oldest one.
func (w *Walker) openTx(fr *activation, s *State, outer bool) int {
	w.Limits.Exceeds(limit.OpenTransactions, len(s.Txs)+1, fr.f.Symbol)
	return s.open(outer)
}
