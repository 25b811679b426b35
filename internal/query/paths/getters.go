package paths

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// resolveHandleGetter simplifies the summary of a function that returns the
// context's transaction or else the pool. If some exit returns an unknown handle, the pool results
// become unknown too, so that the caller's state decides.
//
// The walk does not take the branch for a missing transaction if there is one. So if exits of both kinds
// remain, a further condition chooses between them. They become one, whose transaction is only a guess:
//
//	if tx, ok := ctx.Value(key).(*sql.Tx); ok && s.joins { return tx }; return s.db
func resolveHandleGetter(f *ir.Func, r *funcSummary) {
	for i, v := range f.Returns {
		if v.Class != catalog.Either && v.Class != catalog.Tx && v.Class != catalog.Pool && v.Kind != ir.ValueChoice {
			continue
		}
		tx, pooled, open := false, false, false
		for _, e := range r.exits {
			if e.err == ir.Yes {
				continue
			}
			switch e.result(i).handle().kind {
			case txHandle:
				tx = true
			case pool, assumedPool:
				pooled = true
			case unknown:
				open = open || e.result(i).from != older
			}
		}
		if pooled && tx {
			doubtTxResults(r, i)
		}
		if pooled && (tx || open) {
			discardPoolResults(r, i, tx)
		}
		if tx {
			forgetOlderResults(r, i)
		}
	}
}

// doubtTxResults makes the transaction in result i a guess.
func doubtTxResults(r *funcSummary, i int) {
	for j := range r.exits {
		if e := &r.exits[j]; e.result(i).hasTx() {
			e.vals = slices.Clone(e.vals)
			e.vals[i] = e.vals[i].asGuess()
		}
	}
}

// forgetOlderResults makes result i unknown where only its age shows that it holds no transaction.
// Nothing shows that such a fallback is ever taken:
//
//	if q, ok := querier.(*Queries); ok { return q.WithTx(tx) }; return querier
func forgetOlderResults(r *funcSummary, i int) {
	for j := range r.exits {
		if e := &r.exits[j]; !e.result(i).known() && e.result(i).from == older {
			e.vals = slices.Clone(e.vals)
			e.vals[i] = value{}
		}
	}
}

// discardPoolResults removes the exits whose result i is the pool if tx is set, and
// otherwise makes that result unknown.
func discardPoolResults(r *funcSummary, i int, tx bool) {
	kept := r.exits[:0:0]
	for _, e := range r.exits {
		if e.result(i).isPool() {
			if tx {
				continue
			}
			e.vals = slices.Clone(e.vals)
			e.vals[i] = value{}
		}
		kept = append(kept, e)
	}
	r.exits = kept
}

// evalReturns evaluates the results of a callee without effects, which may still
// return a handle.
func (w *Walker) evalReturns(s *State, n *ir.Node, t target, args []value) []*State {
	w.callee = activation{f: t.f, params: args, free: t.free, entryTxs: len(s.Txs)}
	empty := w.pool.clone(&State{Txs: s.Txs})
	vals := evalAll(t.f.Returns, func(v *ir.Value) value { return w.eval(&w.callee, empty, v) })
	w.pool.discard(empty)
	s = w.pool.clone(s) // other callees of n start from s too
	s.setVals(n.ID, vals)
	return w.lists.of(s)
}

// isGetter reports whether f, which has no effects, must be walked because its results come
// from other calls. Evaluating its return statements would not show them.
func (w *Walker) isGetter(f *ir.Func, args []value) bool {
	switch {
	case slices.ContainsFunc(args, value.hasTx) && slices.ContainsFunc(f.Returns, wrapsCall):
		// As in &Store{Queries: New(tx)}. Without a transaction it is an ordinary constructor,
		// and walking all of those would only multiply the states.
		return true
	case w.opts.Ignore != nil && w.opts.Ignore(f):
		return false
	}
	return slices.ContainsFunc(f.Returns, returnsCall) // as in q.WithTx(tx)
}

// testsHandle reports whether f tests or reports the presence of a transaction.
func testsHandle(f *ir.Func) bool {
	return slices.ContainsFunc(f.Blocks, func(b ir.Block) bool { return b.If != nil && b.If.Handle.AdmitsTx() }) ||
		f.Any(func(n *ir.Node) bool { return n.Answer().Present != nil })
}

// choosesHandle reports whether the results of f depend on the presence of a transaction.
func (w *Walker) choosesHandle(f *ir.Func) bool {
	deciders := func(g *ir.Func) (out []*ir.Func) {
		for n := range g.All() {
			if call := g.CallOf(n.Bool.Key); call != nil && w.Prog.IR.Funcs[call.Static] != nil {
				out = append(out, w.Prog.IR.Funcs[call.Static])
			}
		}
		return out
	}
	return memo.Get(&w.cache.choosers, f, func(f *ir.Func) bool { return cfg.Reaches(testsHandle, deciders, f) })
}

// isTx returns whether the handle v is a transaction on this path.
func (w *Walker) isTx(act *activation, s *State, v *ir.Value) ir.Outcome {
	switch h := w.eval(act, s, v).handle(); {
	case h.kind == txHandle && h.from != guessed:
		return ir.Yes
	case h.kind == pool, len(s.Txs) == 0 && managesWithoutTx(act.f):
		return ir.No
	}
	return ir.Unknown
}

// managesWithoutTx reports whether f is prepared to find no transaction: it falls back to a pool, or
// begins one. If the path has none open, the branch of f that joins a transaction is not taken. It is
// walked from the callers that have one.
func managesWithoutTx(f *ir.Func) bool { return usesPool(f) || beginsTx(f) }

// walkWithoutTx is like walkGetter for a helper that looks for a transaction, and is to find none.
func (w *Walker) walkWithoutTx(act *activation, s *State, n *ir.Node, t target, args []value) []*State {
	defer func(old bool) { w.seesAllTxs = old }(w.seesAllTxs)
	w.seesAllTxs = true
	return w.walkGetter(act, s, n, t, args)
}

// returnedBool returns the outcome of the bool that n returns.
func (w *Walker) returnedBool(act *activation, s *State, n *ir.Node) ir.Outcome {
	switch h := n.Answer().Present; {
	case h == nil, s.source(n.Bool) != ir.Unknown:
	case w.excludes(act, s, h, ir.No):
		return ir.Yes
	case w.excludes(act, s, h, ir.Yes):
		return ir.No
	}
	return s.source(n.Bool)
}

// wrapsCall reports whether v contains a struct that holds the result of a call.
func wrapsCall(v *ir.Value) bool {
	return v.Contains(func(x *ir.Value) bool { return x.Kind == ir.ValueStruct && slices.ContainsFunc(x.Of, returnsCall) })
}

func returnsCall(v *ir.Value) bool {
	if v == nil {
		return false
	}
	return v.Kind == ir.ValueCall || v.Kind == ir.ValueChoice && slices.ContainsFunc(v.Of, returnsCall)
}

// walkGetter walks a function without effects for the values that it returns.
func (w *Walker) walkGetter(act *activation, s *State, n *ir.Node, t target, args []value) []*State {
	entry, ids := w.calleeEntry(s)
	var back renaming
	for i, tx := range s.Txs {
		back.set(i, tx.id)
	}
	r := w.walkCall(act, t, w.recordOf(t.f), entry, args, ids)
	var out []*State
	for _, e := range r.returns {
		o := w.pool.clone(s)
		o.setVals(n.ID, renameAll(e.vals, back))
		o.setOutcome(n.ErrKey(), e.err)
		o.setOutcome(n.BoolKey(), e.bool)
		out = append(out, o)
	}
	if len(out) == 0 { // it never returns, or calls itself
		return w.evalReturns(s, n, t, args)
	}
	return w.mergeStates(out)
}
