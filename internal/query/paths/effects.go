package paths

import (
	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
)

// effects interprets es in order.
func (w *Walker) effects(act *activation, s *State, n *ir.Node, es []ir.Effect) []*State {
	states := w.lists.of(s)
	for i := range es {
		var next []*State
		for _, s := range states {
			next = w.lists.concat(next, w.effect(act, s, n, &es[i]))
		}
		states = next
		if i+1 < len(es) {
			// Without merging, each statement of a script would double the states.
			states = w.mergeStates(states)
		}
	}
	return states
}

// effect interprets one catalog effect. It returns the success state and, if the
// code tests the error, the failure state.
func (w *Walker) effect(act *activation, s *State, n *ir.Node, e *ir.Effect) []*State {
	if e.SQLParam != nil && e.Statement != nil && e.Statement.Verb == sqltext.VerbUnknown {
		return w.parameterSQL(act, s, n, e)
	}
	if e.Kind == catalog.Begin && isUnitCall(n) {
		return w.beginUnit(act, s, n, e)
	}
	w.activateUnits(act, s, n, e)
	switch e.Kind {
	case catalog.Begin:
		return w.begin(act, s, n, e)
	case catalog.Commit:
		return w.commit(act, s, n, e)
	case catalog.Rollback:
		if i := w.endedTx(act, s, e); i >= 0 {
			w.emit(act, s, n, Event{Kind: RolledBack, Effect: e, Tx: i})
			s.close(i)
		}
		if key := n.ErrKey(); w.opts.ClassifyErrors && act.live.Has(key) {
			s.setOutcome(key, ir.No) // "return tx.Rollback()" hides the original error
		}
		return w.lists.of(s)
	case catalog.RunInTx:
		return w.runInTx(act, s, n, e)
	case catalog.AfterCommit:
		w.afterCommit(act, s, n, e)
		return w.lists.of(s)
	case catalog.Bind, catalog.PublishChannel:
		w.bind(act, s, n, e, func(h value) value { return h })
		if e.Func != nil && n.Entry.IsIn(catalog.PoolBorrowers) {
			return w.callWithHandle(act, s, n, e, value{kind: pool})
		}
		if e.Func != nil {
			return w.callWithHandle(act, s, n, e, w.eval(act, s, e.Handle))
		}
		return w.lists.of(s)
	case catalog.OutboxPublisher:
		w.bind(act, s, n, e, func(h value) value { return newValue(outboxPub, "", nil, []value{h.handle()}) })
		return w.splitOnError(act, s, n)
	}
	return w.dataEffect(act, s, n, e)
}

// parameterSQL interprets a statement whose text is a parameter. If the text is
// unknown, an Exec writes an unknown table and a Query has no effect.
func (w *Walker) parameterSQL(act *activation, s *State, n *ir.Node, e *ir.Effect) []*State {
	text := w.eval(act, s, e.SQLParam)
	switch {
	case text.kind == sqlText:
		es := memo.Get(&w.cache.statements, statementKey{e, text.name()}, func(statementKey) []ir.Effect {
			es := classify.EffectsOfSQL(n, e, text.name())
			for i := range es {
				w.Prog.Summary.ApplyRole(&es[i])
				w.Prog.Summary.ClassifyJobInsert(&es[i])
			}
			return es
		})
		if len(es) > 0 {
			return w.effects(act, s, n, es)
		}
	case e.Kind != catalog.Read:
		return w.dataEffect(act, s, n, e)
	}
	return w.splitOnError(act, s, n)
}

// statementKey identifies a SQL call together with the text passed to it.
type statementKey struct {
	e    *ir.Effect
	text string
}

// splitOnError returns s marked as the success of n, followed by a copy marked as
// its failure if the code tests the error.
func (w *Walker) splitOnError(act *activation, s *State, n *ir.Node) []*State {
	if !act.live.Has(n.ErrKey()) {
		return w.lists.of(s)
	}
	failed := w.pool.clone(s)
	failed.setOutcome(n.ErrKey(), ir.Yes)
	s.setOutcome(n.ErrKey(), ir.No)
	return w.lists.of(s, failed)
}

// dataEffect interprets an effect that does not begin, end or bind a transaction.
func (w *Walker) dataEffect(act *activation, s *State, n *ir.Node, e *ir.Effect) []*State {
	if e.Kind == catalog.Publish && len(n.Args) > 0 {
		if tx := w.interceptedTx(act, s, n); tx >= 0 {
			return w.applyOutcomes(act, s, n, outboxOf(e), tx, Inside)
		}
		if v, ok := w.eval(act, s, n.Args[0]).outbox(); ok {
			tx, place := s.locateHandle(v.elems()[0])
			return w.applyOutcomes(act, s, n, outboxOf(e), tx, place)
		}
	}
	tx, place := InPool, placeIf(e.Autocommit, Outside)
	switch e.Kind {
	case catalog.Write, catalog.Read, catalog.OutboxWrite:
		tx, place = w.locateStatement(act, s, n, e)
	case catalog.Ack: // a database queue may be acknowledged in a transaction
		if h := w.eval(act, s, e.Handle).handle(); h.kind == txHandle || e.Class == catalog.Tx {
			tx, place = w.locate(act, s, e)
		}
	}
	return w.applyOutcomes(act, s, n, e, tx, place)
}

func outboxOf(e *ir.Effect) *ir.Effect {
	c := *e
	c.Kind = catalog.OutboxWrite
	return &c
}

// applyOutcomes notifies the rule of both the failure and the success of e and
// returns the resulting states.
func (w *Walker) applyOutcomes(act *activation, s *State, n *ir.Node, e *ir.Effect, tx int, place Place) []*State {
	states := w.splitOnError(act, s, n)
	if len(states) > 1 {
		w.emit(act, states[1], n, Event{Kind: Failed, Effect: e, Tx: tx, Place: place})
	}
	w.emit(act, states[0], n, Event{Kind: Applied, Effect: e, Tx: tx, Place: place})
	return states
}

// begin opens a transaction; on a transaction it makes a savepoint, whose commit
// makes nothing durable.
func (w *Walker) begin(act *activation, s *State, n *ir.Node, e *ir.Effect) []*State {
	states := w.splitOnError(act, s, n)
	ok := states[0]
	i := w.beginTx(act, ok, n, e)
	ok.Txs[i].implicit = e.Result < 0
	if e.Result >= 0 {
		vals := make([]value, e.Result+1)
		vals[e.Result] = value{kind: txHandle, tx: ok.Txs[i].id}
		ok.setVals(n.ID, vals)
	} else if h := e.Handle; h != nil && h.Class == catalog.Either && h.Kind == ir.ValueCall && h.Result == 0 {
		ok.setVals(h.Index, []value{{kind: txHandle, tx: ok.Txs[i].id}}) // the session is now the handle
		start := act.f.Node(h.Index)
		ok.Txs[i].inNewSession = start != nil && start.Entry.IsIn(catalog.SessionStarters)
	}
	return states
}

// endedTx returns the index of the transaction that the commit or rollback e ends.
// On a pool, that is the latest transaction if it has no handle of its own, as with
// a BEGIN statement.
func (w *Walker) endedTx(act *activation, s *State, e *ir.Effect) int {
	i, _ := w.locate(act, s, e)
	if i == InPool && len(s.Txs) > 0 && s.Txs[len(s.Txs)-1].implicit {
		return len(s.Txs) - 1
	}
	return i
}

func (w *Walker) commit(act *activation, s *State, n *ir.Node, e *ir.Effect) []*State {
	i := w.endedTx(act, s, e)
	if i < 0 {
		states := w.splitOnError(act, s, n)
		if h := w.eval(act, s, e.Handle); h.kind == txHandle && h.from != ofUnit {
			return states[len(states)-1:] // the transaction has ended, so this fails
		}
		return states
	}
	states := w.splitOnError(act, s, n)
	if len(states) > 1 {
		w.emit(act, states[1], n, Event{Kind: Failed, Effect: e, Tx: i})
	}
	w.commitAt(act, states[0], n, e, i)
	for _, s := range states {
		s.close(i)
	}
	return states
}

// commitAt commits transaction i. Committing a savepoint only moves its bits to the
// enclosing transaction.
func (w *Walker) commitAt(act *activation, s *State, n *ir.Node, e *ir.Effect, i int) {
	t := s.Txs[i]
	if j := s.txIndex(t.nested - 1); t.nested > 0 && j >= 0 {
		s.Txs[j].Local |= t.Local
		for _, x := range s.witness {
			k := x.scopedBit
			if int(k.tx) == t.id {
				k.tx = int32(s.Txs[j].id)
				s.witness.put(k, x.lazyWitness, 0)
			}
		}
		return
	}
	w.emit(act, s, n, Event{Kind: Committed, Effect: e, Tx: i})
}

// callWithHandle calls the function argument of e with the handle h.
func (w *Walker) callWithHandle(act *activation, s *State, n *ir.Node, e *ir.Effect, h value) []*State {
	ts := w.funcTargets(w.eval(act, s, e.Func))
	if len(ts) == 0 {
		ts = w.symbolTargets(w.Prog.Calls.DirectFuncs(e.Func, act.f.Symbol))
	}
	if e.TxParam < 0 && !h.hasTx() { // as in mongo.WithSession
		h = value{kind: session}
		if n.Entry.IsIn(catalog.SessionScopes) {
			h.from = older // than any transaction of its own
		}
	}
	var out []*State
	for _, t := range ts {
		if !w.relevant(t.f) {
			continue
		}
		if e.Func.Kind == ir.ValueClosure {
			t.cells = e.Func.Of
		}
		args := make([]value, len(t.f.Params))
		for _, i := range []int{e.TxParam, e.CtxParam} {
			if i >= 0 && i < len(args) {
				args[i] = h
			}
		}
		out = append(out, w.invoke(act, s, n, t, args)...)
	}
	if len(out) == 0 {
		return w.lists.of(s)
	}
	return w.mergeStates(out)
}

func (w *Walker) bind(act *activation, s *State, n *ir.Node, e *ir.Effect, wrap func(value) value) {
	h := w.eval(act, s, e.Handle)
	if !h.known() && e.Kind == catalog.OutboxPublisher && e.Class == catalog.Tx {
		i, _ := w.locate(act, s, e)
		h = value{kind: txHandle, tx: s.Txs[i].id}
	}
	if !n.Recv && e.Handle != nil && e.Handle.Type == "Session" && !h.hasTx() { // as in mongo.NewSessionContext
		h = value{kind: session}
	}
	vals := make([]value, max(e.Result, 0)+1)
	if h.known() {
		vals[len(vals)-1] = wrap(h)
	}
	s.setVals(n.ID, vals)
}
