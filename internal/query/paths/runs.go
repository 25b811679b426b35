package paths

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/model"
)

// This file holds the walk behind [Transactions]. It records the transaction of every statement
// in every context, and so has the shape of the table of summaries.

// A run is the record of one function in one context.
type run struct {
	f *ir.Func
	// mayInherit reports whether a transaction may be open on entry.
	mayInherit bool
	// isGivenTx reports whether a parameter or captured variable holds one.
	isGivenTx bool
	// isInUnit reports whether a parameter is the context of a unit.
	isInUnit bool
	// isGivenFunc reports whether a parameter holds a known function, which f may pass on.
	isGivenFunc bool
	steps       map[*ir.Node]*step
	// writes holds the placements of all writes, including those of callees.
	writes placements
}

// A step is the record of one node in a run.
type step struct {
	// own holds the placements of the node's statement, or of the writes below it.
	own placements
	// commits holds the transactions that the node commits.
	commits placements
	calls   []runCall
	writes  []stepWrite
	// isOpen reports whether a transaction is open on some path.
	isOpen bool
	// sole is the only open transaction if all paths have the same one, and undecided otherwise.
	sole placement
}

// A runCall leads from a run to that of a callee.
type runCall struct {
	node   *ir.Node
	callee *run
	open   []placement // the transactions that the callee inherits
}

// A placement is a Place with its transaction, as one run sees it.
type placement struct {
	place Place
	tx    TxID
}

// placements is a set. It has several members if paths or statements differ.
type placements []placement

func (ps *placements) add(more ...placement) {
	for _, p := range more {
		if len(*ps) >= limit.ExactStates.Max() {
			p = placement{}
		}
		if !slices.Contains(*ps, p) {
			*ps = append(*ps, p)
		}
	}
}

// placementIn returns the placement of a statement in the transaction at index i. A savepoint
// is part of its parent.
func (s *State) placementIn(i int) placement {
	t := s.Txs[i]
	switch parent := s.txIndex(t.nested - 1); {
	case parent >= 0 && parent < i:
		return s.placementIn(parent)
	case t.mayNest:
		return placement{}
	case t.Outer:
		return placement{place: Inside}
	case t.begun == 0:
		return placement{Inside, TxID{inherited: t.id + 1}}
	}
	return placement{Inside, TxID{begun: t.begun}}
}

// lift translates placements of the callee to the caller.
func (c runCall) lift(inner placements) (out placements) {
	if !slices.ContainsFunc(inner, func(p placement) bool { return p.tx != TxID{} }) {
		return inner
	}
	for _, p := range inner {
		switch {
		case p.tx.begun != 0:
			p.tx.begun = p.tx.begun.int(c.node.ID)
		case p.tx.inherited > 0:
			p = c.open[p.tx.inherited-1]
		}
		out.add(p)
	}
	return out
}

func (r *run) stepAt(s *State, n *ir.Node) *step {
	var sole placement
	if len(s.Txs) == 1 {
		sole = s.placementIn(0)
	}
	at := r.steps[n]
	if at == nil {
		at = &step{sole: sole}
		r.steps[n] = at
	} else if at.sole != sole {
		at.sole = placement{}
	}
	at.isOpen = at.isOpen || len(s.Txs) > 0
	return at
}

// addCall records that n enters callee, which is nil if the walk skipped it. r may be nil.
func (r *run) addCall(s *State, n *ir.Node, callee *run) {
	if r == nil {
		return
	}
	at := r.stepAt(s, n)
	if callee == nil {
		at.own.add(placement{})
		return
	}
	call := runCall{node: n, callee: callee}
	for i := range s.Txs {
		call.open = append(call.open, s.placementIn(i))
	}
	if !slices.ContainsFunc(at.calls, func(c runCall) bool { return c.callee == callee && slices.Equal(c.open, call.open) }) {
		at.calls = append(at.calls, call)
	}
	writes := call.lift(callee.writes)
	at.own.add(writes...)
	r.writes.add(writes...)
}

// A recorder is the rule of the walk.
type recorder struct {
	runs   map[*ir.Func][]*run
	roots  []*run
	limits limit.Log
	// settled holds the functions that an earlier stage has reached. Their further contexts
	// come from code that is less likely to run, and are not added.
	settled map[*ir.Func]bool
	// escapes reports whether a transaction may have been passed to an unresolved handler.
	escapes bool
}

// Options implements [Rule].
func (*recorder) Options() Options { return Options{} }

// Handle implements [Rule].
func (*recorder) Handle(p *Path, ev Event) {
	at := placement{place: ev.Place}
	switch {
	case ev.Kind == Committed && ev.Effect.Kind != catalog.AfterCommit:
		p.act.run.stepAt(p.State, ev.Node).commits.add(p.placementIn(ev.Tx))
		return
	case ev.Kind != Applied:
		return
	case ev.Place == Inside:
		at = p.placementIn(ev.Tx)
	case ev.Effect.Statement != nil && slices.ContainsFunc(p.Txs, func(t Tx) bool { return t.implicit }):
		at = placement{} // it may share a connection with a BEGIN statement
	}
	p.act.run.stepAt(p.State, ev.Node).own.add(at)
	if IsWrite(ev.Effect) {
		p.act.run.writes.add(at)
		p.act.run.steps[ev.Node].addWrite(p.State, ev, at)
	}
}

// start returns the run for act, or nil if rec is. A recursive function continues its previous one.
func (rec *recorder) start(act *activation, previous *run, mayInherit bool) *run {
	if rec == nil || previous != nil {
		return previous
	}
	f := act.f
	r := &run{f: f, mayInherit: mayInherit, steps: map[*ir.Node]*step{}}
	r.isGivenTx = slices.ContainsFunc(act.params, value.hasTx) || slices.ContainsFunc(act.free, value.hasTx)
	r.isInUnit = slices.ContainsFunc(act.params, value.carriesUnit)
	r.isGivenFunc = slices.ContainsFunc(act.params, func(a value) bool { return a.kind == closure })
	if act.root {
		rec.roots = append(rec.roots, r)
	}
	if !rec.settled[f] {
		rec.runs[f] = append(rec.runs[f], r)
	}
	return r
}

// noteEscape records whether the unresolved call n may run a handler in a transaction, as
// middleware does. A helper that nothing calls has no callback to resolve.
func (w *Walker) noteEscape(act *activation, s *State, n *ir.Node) {
	if w.recorder == nil || len(s.Txs) == 0 {
		return
	}
	declared := act.f
	for w.Prog.IR.Funcs[declared.Parent] != nil {
		declared = w.Prog.IR.Funcs[declared.Parent]
	}
	isUnusedHelper := declared.ErrResult >= 0 && len(w.Prog.Calls.Edges().Callers[declared]) == 0
	isCallback := n.CallsFuncValue() && n.ErrResult && !isUnusedHelper
	if isCallback || runsNextHandler(n) {
		w.recorder.escapes = true
	}
}

func runsNextHandler(n *ir.Node) bool {
	isLoweredServeHTTP := n.Dynamic != nil && strings.HasSuffix(n.Text, ".ServeHTTP") // to a call of the handler
	return isLoweredServeHTTP || catalog.RunsNextHTTPHandler(n.Static, n.Iface, n.Method)
}

// recordRuns walks p from its entry points, and then from the functions that these do not reach.
// If trustsHandlers is set, a library is assumed to call a handler outside any transaction. The
// result is nil if the walk has relied on that and then finds that a transaction escapes.
func recordRuns(p *model.Program, trustsHandlers bool) *recorder {
	rec := &recorder{runs: map[*ir.Func][]*run{}, settled: map[*ir.Func]bool{}, escapes: !trustsHandlers}
	w := NewWalker(p, rec)
	w.recorder, w.Limits = rec, &rec.limits
	isMain := func(f *ir.Func) bool { return f.Name == "main" }
	isHandler := func(f *ir.Func) bool {
		_, ok := p.Handlers.HandlerFor(f.Symbol)
		return ok || p.Handlers.ServesRequest(f) || slices.ContainsFunc(f.Params, func(q ir.Param) bool { return q.Request })
	}
	order, hasTrusted := callersFirst(p), false
	walk := func(selects func(*ir.Func) bool, seesAllTxs bool) {
		for _, f := range order {
			if hasTrusted && rec.escapes {
				return
			}
			if !w.isVisited(f) && selects(f) { // its callers are out of sight
				_, isDeclared := p.Handlers.Declared(f.Symbol)
				w.seesAllTxs = seesAllTxs && p.IR.Whole && !isDeclared
				w.walkRoot(f, nil)
			}
		}
	}
	walk(isMain, true)
	hasTrusted = trustsHandlers && !rec.escapes
	walk(isHandler, hasTrusted)
	for f := range rec.runs {
		rec.settled[f] = true
	}
	walk(func(f *ir.Func) bool { return !f.Synthetic }, false)
	if hasTrusted && rec.escapes {
		return nil
	}
	return rec
}

// callersFirst returns the functions that have effects, each after its callers.
func callersFirst(p *model.Program) (order []*ir.Func) {
	seen := map[*ir.Func]bool{}
	var visit func(f *ir.Func)
	visit = func(f *ir.Func) {
		if f == nil || seen[f] {
			return
		}
		seen[f] = true
		visit(p.IR.Funcs[f.Parent])
		for _, c := range p.Calls.Edges().Callers[f] {
			visit(c.Func)
		}
		if p.Summary.IsRelevant(f.Symbol) {
			order = append(order, f)
		}
	}
	for f := range p.IR.All() {
		visit(f)
	}
	return order
}
