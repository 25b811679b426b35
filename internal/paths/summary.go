package paths

import (
	"strings"

	"github.com/deliverylint/deliverylint/internal/ir"
)

// runs names the functions and the statements among the values that a function is
// given or has captured. What a helper does that is given one is mostly what that
// one does, so each makes it another function: the transaction helper of a program
// is entered from everywhere, often with a literal around the function that counts.
func runs(args, free []av) string {
	var b strings.Builder
	for _, a := range args {
		nameRuns(&b, a)
	}
	for _, a := range free {
		nameRuns(&b, a)
	}
	return b.String()
}

func nameRuns(b *strings.Builder, a av) {
	switch a.kind {
	case closure:
		b.WriteByte('|')
		b.WriteString(a.name)
		for _, x := range a.of {
			nameRuns(b, x)
		}
	case sqlText:
		b.WriteByte('|')
		b.WriteString(a.name)
	case oneOf:
		b.WriteByte('|')
		b.WriteString(a.sum)
	}
}

func entryKey(f *ir.Func, s *State, params, free []av, async bool, tree string) string {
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

// result is what a function does for one entry state.
type result struct {
	exits    []exit
	pendings []pending
}

// exit is one way to leave a function.
type exit struct {
	state     *State
	err, bool ir.Outcome
	vals      []av
	// failed: the path took the branch of a call that returned an error.
	failed bool
	// expected: the error is one that the function knows (sql.ErrNoRows).
	expected bool
}

// exit leaves the function with a state and the outcome it returns.
func (w *Walker) exit(fr *frame, s *State, n *ir.Node, r *result, seen map[string]int) {
	s = s.clone()
	w.returned(fr, s, n, s.source(n.Err))
	e := exit{state: s, err: s.source(n.Err), bool: s.source(n.Bool), failed: s.failed, expected: s.expected}
	e.state.failed, e.state.expected, e.state.appends = false, false, false
	for _, v := range n.Results {
		e.vals = append(e.vals, w.eval(fr, s, v, evalDepth))
	}
	e.state.vals, e.state.defers, e.state.loops = nil, 0, nil
	w.closeLeaks(fr, &e)
	var b strings.Builder
	e.state.out = keepFree(e.state.out)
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
		r.exits[i].state.witness.merge(e.state.witness, w.plural)
		return
	}
	seen[b.String()] = len(r.exits)
	r.exits = append(r.exits, e)
}

// closeLeaks forgets transactions that the function began and neither ended nor
// handed out: some path was not understood.
func (w *Walker) closeLeaks(fr *frame, e *exit) {
	if fr.f.KeepsTx {
		return
	}
	kept := map[int]bool{}
	for _, v := range e.vals {
		v.txs(kept)
	}
	for i := len(e.state.Txs) - 1; i >= 0; i-- {
		t := e.state.Txs[i]
		if t.id >= fr.entryTxs && !t.Outer && !kept[t.id] {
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

// takePendings completes the stories of which the callee has the second half.
func (w *Walker) takePendings(fr *frame, s *State, n *ir.Node, t target, r *result) {
	for _, p := range r.pendings {
		if p.answer {
			w.takeAnswer(fr, s, n, p)
			continue
		}
		if s.astray() {
			continue
		}
		if _, hands := w.base.(HandsOver); n.Kind == ir.NodeGo && p.atFirst && !hands {
			continue // what a goroutine does later is no failure of this path
		}
		if p.atFirst && w.keeps(t.f, 0, r)&w.durable != 0 {
			continue // the write is the callee's own matter
		}
		tx := p.tx
		local, inherited := s.Local, s.Inherited
		if tx >= 0 {
			if tx >= len(s.Txs) {
				continue
			}
			local, inherited = s.Txs[tx].Local, s.Txs[tx].Inherited
		}
		second := through(fr, n, p.second)
		switch {
		case local&p.bit != 0:
			first, _ := s.find(tx, p.bit)
			w.report(fr, p.category, first, second, p.atFirst, p.bits|s.Local)
		case inherited&p.bit != 0 && !w.explained(p.category, s.Local):
			fr.pend(pending{category: p.category, tx: tx, bit: p.bit, atFirst: p.atFirst, second: second, bits: p.bits | s.Local})
		}
	}
}

// takeAnswer completes the stories of failures that the callee settles.
func (w *Walker) takeAnswer(fr *frame, s *State, n *ir.Node, p pending) {
	p.second = through(fr, n, p.second)
	p.bits |= s.Local
	if p.offBranch && s.astray() {
		return
	}
	if s.Local&p.bit != 0 {
		w.blame(fr, s, p)
	}
	if s.Inherited&p.bit != 0 {
		fr.pend(p)
	}
}

// Explainer is a rule that lets a frame answer for its second half: what the
// frame itself did explains it, and no caller's first half is told with it.
type Explainer interface {
	Explained(category string, local Bits) bool
}

func (w *Walker) explained(category string, local Bits) bool {
	r, ok := w.base.(Explainer)
	return ok && r.Explained(category, local)
}

// through is a witness of the callee as the caller sees it.
func through(fr *frame, n *ir.Node, inner Witness) Witness {
	return inner.below(Level{fr.f, n})
}

// leave is the caller's state after one exit of the callee.
func (w *Walker) leave(fr *frame, s *State, n *ir.Node, t target, r *result, e *exit) *State {
	out := s.clone()
	kept := w.keeps(t.f, e.state.Local, r)
	if s.astray() {
		kept |= w.answers
	}
	out.Local = s.Local & (e.state.Inherited | ^w.passes)
	out.Inherited = s.Inherited & (e.state.Inherited | ^w.passes)
	if w.kinds && n.Dropped && e.err == ir.Yes { // nobody answers this failure
		out.failed, out.expected = true, false
	}
	out.stale(w.plural)
	out.Local |= e.state.Local &^ kept
	if k, ok := w.base.(Keeper); ok && s.astray() && e.state.Local&w.answers != 0 {
		out.Local |= k.Answered(s.Local)
	}
	if e.state.Local&^kept&w.durable != 0 {
		out.failed = false
	}
	w.takeWitnesses(out, fr, n, -1, -1, e.state, s.Local, kept)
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
		w.takeWitnesses(out, fr, n, tx.id, i, e.state, tx.Local, kept)
	}
	for _, in := range e.state.Txs {
		if in.id < len(s.Txs) {
			continue
		}
		k := out.open(in.Outer)
		out.Txs[k].Local, out.Txs[k].bare = in.Local, in.bare
		back[in.id] = out.Txs[k].id
		w.takeWitnesses(out, fr, n, out.Txs[k].id, in.id, e.state, 0, 0)
	}
	vals := make([]av, len(e.vals))
	for i, a := range e.vals {
		vals[i] = a.rename(back)
	}
	out.setVals(n.ID, vals)
	out.setOutcome(ir.Key{Kind: 'c', A: n.ID}, e.err)
	out.setOutcome(ir.Key{Kind: 'c', A: n.ID, Bool: true}, e.bool)
	returnCells(out, t.cells, e.state)
	return out
}

// takeWitnesses takes over where the callee has set its bits, but those it keeps.
// Of bits that the caller had itself, the first place stays.
func (w *Walker) takeWitnesses(out *State, fr *frame, n *ir.Node, id, innerID int, in *State, had, kept Bits) {
	nearest := w.nearestAt(fr.f, n)
	for _, x := range in.witness {
		k, inner := x.scoped, x.Witness
		if k.tx != innerID || k.bit&kept != 0 {
			continue
		}
		k.tx = id
		if k.tx < 0 && k.bit&w.plural != 0 {
			out.witness.merge(witnesses{{k, through(fr, n, inner)}}, w.plural)
			continue
		}
		if k.bit&had&^nearest == 0 {
			out.witness.drop(func(old scoped) bool { return old == k })
		}
		out.witness.put(k, through(fr, n, inner), nearest)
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
			o := in.outcomeOf(ir.Key{Kind: 'f', A: i, Bool: isBool})
			out.setOutcome(ir.Key{Kind: kind, A: c.Index, Bool: isBool}, o)
		}
	}
}
