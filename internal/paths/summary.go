package paths

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/limit"
)

// specialization returns a key for the functions and SQL texts among args and free.
// The limit on entry states applies to each specialization separately, because a
// transaction helper is called with a different closure from every site.
func specialization(args, free []value) string {
	var b strings.Builder
	for _, a := range args {
		writeSpecialization(&b, a)
	}
	for _, a := range free {
		writeSpecialization(&b, a)
	}
	return b.String()
}

func writeSpecialization(b *strings.Builder, a value) {
	switch a.kind {
	case closure:
		b.WriteByte('|')
		b.WriteString(a.name)
		for _, x := range a.elems {
			writeSpecialization(b, x)
		}
	case sqlText:
		b.WriteByte('|')
		b.WriteString(a.name)
	case oneOf:
		b.WriteByte('|')
		b.WriteString(a.digest)
	}
}

func entryKey(f *ir.Func, s *State, params, free []value, async bool, tree string) string {
	var b strings.Builder
	b.WriteString(f.Symbol)
	b.WriteByte('|')
	b.WriteString(tree)
	if async {
		b.WriteByte('a')
	}
	b.WriteString(s.key())
	for _, a := range params {
		b.WriteByte('|')
		a.write(&b)
	}
	b.WriteByte('#')
	for _, a := range free {
		b.WriteByte('|')
		a.write(&b)
	}
	return b.String()
}

// A summaryTable memoizes function summaries and counts the walks behind them.
type summaryTable struct {
	memo    map[string]*funcSummary // by entryKey
	entries map[string]int          // entry states, by symbol and specialization
	active  map[string]int          // walks in progress, by symbol
	visited map[string]bool         // by symbol
}

func newSummaryTable() summaryTable {
	return summaryTable{memo: map[string]*funcSummary{}, entries: map[string]int{}, active: map[string]int{}, visited: map[string]bool{}}
}

// funcSummary describes the behavior of a function for one entry state.
type funcSummary struct {
	exits        []exit
	pendings     []pending
	observations []Observation
}

// exit is one abstract state in which a function returns.
type exit struct {
	state     *State
	err, bool ir.Outcome
	vals      []value
	// failed reports whether the path followed the error branch of a call.
	failed bool
	// expected reports whether the code tested for that specific error, such as
	// sql.ErrNoRows.
	expected bool
}

// exit adds the state at return node n to r, merging it with an equal exit.
func (w *Walker) exit(act *activation, s *State, n *ir.Node, r *funcSummary, seen map[string]int) {
	s = s.clone()
	if w.opts.Control {
		w.emit(act, s, n, Event{Kind: Returned, Err: s.source(n.Err)})
	}
	e := exit{state: s, err: s.source(n.Err), bool: s.source(n.Bool), failed: s.failed, expected: s.expected}
	e.state.failed, e.state.expected, e.state.appends = false, false, false
	for _, v := range n.Results {
		e.vals = append(e.vals, w.eval(act, s, v))
	}
	e.state.vals, e.state.defers, e.state.loops = nil, 0, nil
	w.closeLeaks(act, &e)
	var b strings.Builder
	e.state.outcomes = keepFree(e.state.outcomes)
	b.WriteString(e.state.key())
	b.WriteByte('0' + byte(e.err))
	b.WriteByte('0' + byte(e.bool))
	if e.failed {
		b.WriteByte('f')
	}
	if e.expected {
		b.WriteByte('e')
	}
	for _, a := range e.vals {
		a.write(&b)
	}
	if i, ok := seen[b.String()]; ok {
		r.exits[i].state.witness.merge(e.state.witness, w.opts.AllWitnesses)
		return
	}
	seen[b.String()] = len(r.exits)
	r.exits = append(r.exits, e)
}

// closeLeaks drops transactions that the function began but neither ended nor
// returned. They indicate a path that was modeled imprecisely.
func (w *Walker) closeLeaks(act *activation, e *exit) {
	if act.f.StoresTx {
		return
	}
	kept := map[int]bool{}
	for _, v := range e.vals {
		v.collectTxs(kept)
	}
	for i := len(e.state.Txs) - 1; i >= 0; i-- {
		t := e.state.Txs[i]
		if t.id >= act.entryTxs && !t.Outer && !kept[t.id] {
			e.state.close(i)
		}
	}
}

// keepFree keeps the outcomes of captured variables: the closure's creator
// reads them.
func keepFree(out []outcome) []outcome {
	kept := out[:0:0]
	for _, o := range out {
		if o.key.Kind == 'f' {
			kept = append(kept, o)
		}
	}
	return kept
}

// resolvePending pairs the callee's pending events with the caller's witnesses, or
// passes them further up.
func (w *Walker) resolvePending(act *activation, s *State, n *ir.Node, t target, r *funcSummary) {
	for _, p := range r.pendings {
		if p.each {
			w.resolveEach(act, s, n, p)
			continue
		}
		if s.onErrorPath() {
			continue
		}
		if n.Kind == ir.NodeGo && p.atFirst && !w.opts.Handoffs {
			continue // the goroutine's later effects do not belong to this path
		}
		if p.atFirst && w.privateBits(t.f, 0, r)&w.opts.Durable != 0 {
			continue // the write is private to the callee
		}
		tx := p.tx
		local, inherited := s.Local, s.Inherited
		if tx >= 0 {
			if tx >= len(s.Txs) {
				continue
			}
			local, inherited = s.Txs[tx].Local, s.Txs[tx].Inherited
		}
		second := w.viaCall(act, n, p.second)
		switch {
		case local&p.bit != 0:
			first, _ := s.witnessOf(tx, p.bit)
			w.report(act, p.category, first, second, p.atFirst, p.bits|s.Local)
		case inherited&p.bit != 0 && (w.opts.Absorb == nil || !w.opts.Absorb(p.category, s.Local)):
			act.addPending(pending{category: p.category, tx: tx, bit: p.bit, atFirst: p.atFirst, second: second, bits: p.bits | s.Local})
		}
	}
}

// resolveEach resolves a pending pair that was created by ReportEach.
func (w *Walker) resolveEach(act *activation, s *State, n *ir.Node, p pending) {
	p.second = w.viaCall(act, n, p.second)
	p.bits |= s.Local
	if p.notOnError && s.onErrorPath() {
		return
	}
	if s.Local&p.bit != 0 {
		w.reportEach(act, s, p)
	}
	if s.Inherited&p.bit != 0 {
		act.addPending(p)
	}
}

// viaCall prefixes a callee's witness with the call n.
func (w *Walker) viaCall(act *activation, n *ir.Node, inner Witness) Witness {
	w.Limits.Exceeds(limit.WitnessFrames, len(inner.Path)+1, act.f.Symbol)
	return inner.calledFrom(Frame{act.f, n})
}

// applyExit returns the caller's state after exit e of the callee.
func (w *Walker) applyExit(act *activation, s *State, n *ir.Node, t target, r *funcSummary, e *exit) *State {
	out := s.clone()
	kept := w.privateBits(t.f, e.state.Local, r)
	if s.onErrorPath() {
		kept |= w.opts.ErrorReport
	}
	out.Local = s.Local & (e.state.Inherited | w.opts.NotInherited)
	out.Inherited = s.Inherited & (e.state.Inherited | w.opts.NotInherited)
	if w.opts.ClassifyErrors && n.ErrIgnored && e.err == ir.Yes { // the failure is unhandled
		out.failed, out.expected = true, false
	}
	out.dropStaleWitnesses(w.opts.AllWitnesses)
	out.Local |= e.state.Local &^ kept
	if w.opts.ErrorReported != nil && s.onErrorPath() && e.state.Local&w.opts.ErrorReport != 0 {
		out.Local |= w.opts.ErrorReported(s.Local)
	}
	if e.state.Local&^kept&w.opts.Durable != 0 {
		out.failed = false
	}
	w.importWitnesses(out, act, n, -1, -1, e.state, s.Local, kept)
	back := map[int]int{}
	for i, tx := range s.Txs {
		j := e.state.txIndex(i)
		k := out.txIndex(tx.id)
		if j < 0 {
			out.close(k)
			continue
		}
		in := e.state.Txs[j]
		out.Txs[k].Local = tx.Local&in.Inherited | in.Local&^kept
		out.Txs[k].Inherited = tx.Inherited & in.Inherited
		back[i] = tx.id
		w.importWitnesses(out, act, n, tx.id, i, e.state, tx.Local, kept)
	}
	for _, in := range e.state.Txs {
		if in.id < len(s.Txs) {
			continue
		}
		k := w.openTx(act, out, in.Outer)
		out.Txs[k].Local, out.Txs[k].implicit = in.Local, in.implicit
		if parent, ok := back[in.nested-1]; ok {
			out.Txs[k].nested = parent + 1
		}
		back[in.id] = out.Txs[k].id
		w.importWitnesses(out, act, n, out.Txs[k].id, in.id, e.state, 0, 0)
	}
	vals := make([]value, len(e.vals))
	for i, a := range e.vals {
		vals[i] = a.rename(back)
	}
	out.setVals(n.ID, vals)
	out.setOutcome(ir.Key{Kind: 'c', Index: n.ID}, e.err)
	out.setOutcome(ir.Key{Kind: 'c', Index: n.ID, Bool: true}, e.bool)
	returnCells(out, t.cells, e.state)
	return out
}

// importWitnesses copies the callee's witnesses to out, except those of the bits in
// kept. Bits that the caller already had keep their witness unless the rule asks
// for the latest.
func (w *Walker) importWitnesses(out *State, act *activation, n *ir.Node, id, innerID int, in *State, had, kept Bits) {
	latest := w.latestAt(act.f, n)
	for _, x := range in.witness {
		k, inner := x.scopedBit, x.Witness
		if k.tx != innerID || k.bit&kept != 0 {
			continue
		}
		k.tx = id
		if k.tx < 0 && k.bit&w.opts.AllWitnesses != 0 {
			out.witness.merge(witnesses{{k, w.viaCall(act, n, inner)}}, w.opts.AllWitnesses)
			continue
		}
		if k.bit&had&^latest == 0 {
			out.witness.drop(func(old scopedBit) bool { return old == k })
		}
		out.witness.put(k, w.viaCall(act, n, inner), latest)
	}
}

// returnCells carries what a closure assigned to captured variables back.
func returnCells(out *State, cells []*ir.Value, in *State) {
	for i, c := range cells {
		kind := byte('m')
		if c.Kind == ir.ValueFree {
			kind = 'f'
		} else if c.Kind != ir.ValueCell {
			continue
		}
		for _, isBool := range []bool{false, true} {
			o := in.outcomeOf(ir.Key{Kind: 'f', Index: i, Bool: isBool})
			out.setOutcome(ir.Key{Kind: kind, Index: c.Index, Bool: isBool}, o)
		}
	}
}

// privateBits returns the bits that the rule hides from the callers of f.
func (w *Walker) privateBits(f *ir.Func, local Bits, r *funcSummary) Bits {
	if w.opts.Private != nil {
		return w.opts.Private(f, local, w.alwaysSetsLatest(r))
	}
	return 0
}

// alwaysSetsLatest reports whether every successful exit of r has one of the bits
// whose latest witness is kept.
func (w *Walker) alwaysSetsLatest(r *funcSummary) bool {
	return !slices.ContainsFunc(r.exits, func(e exit) bool {
		bits := e.state.Local
		for _, t := range e.state.Txs {
			bits |= t.Local
		}
		return e.err != ir.Yes && !e.failed && bits&w.opts.LatestWitness == 0
	})
}
