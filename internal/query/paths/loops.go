package paths

import (
	"cmp"
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
)

// EarlierIterations returns the bits set by previous iterations of the enclosing
// loops.
func (s *State) EarlierIterations() Bits {
	b := Bits(0)
	for _, l := range s.loops {
		b |= l.earlier
	}
	return b
}

// hasEarlier reports whether an earlier iteration has set a bit.
func (l *loop) hasEarlier() bool {
	return l.earlier != 0 || slices.ContainsFunc(l.txs, func(t txLoop) bool { return t.earlier != 0 })
}

// trackTxs starts tracking transactions that were begun in the loop and are still
// open.
func (l *loop) trackTxs(txs []Tx) {
	for _, t := range txs {
		if !slices.ContainsFunc(l.txs, func(r txLoop) bool { return r.id == t.id }) {
			l.txs = append(l.txs, txLoop{id: t.id})
		}
	}
}

// dropSkippedItem clears per-witness bits at the end of an iteration that did not
// append to the list that other iterations append to. The failed item was left out
// of the batch.
func (w *Walker) dropSkippedItem(act *activation, s *State, head int) {
	if w.opts.AllWitnesses == 0 {
		return
	}
	if !s.appends && act.record.code.loops[head].appends {
		act.clear(s, s.Local&w.opts.AllWitnesses)
	}
	s.appends = false
}

// clearRetried handles leaving a retry loop because the call at node succeeded. It
// discards those of bits that only earlier attempts of that call have set.
func (s *State) clearRetried(f *ir.Func, to, node int, bits Bits) {
	for i := range s.loops {
		l := &s.loops[i]
		gone := l.earlier & bits
		if gone == 0 || slices.Contains(f.Blocks[to].Loops, l.head) {
			continue
		}
		if !slices.ContainsFunc(s.witness, func(x bitWitness) bool {
			return x.tx < 0 && x.bit&gone != 0 && (x.call.Node.ID != node || slices.ContainsFunc(x.all(), func(m *lazyWitness) bool { return m.call.Node.ID != node }))
		}) {
			s.ownLoops()[i].earlier &^= gone
		}
	}
}

// exitLoops leaves the loops that do not contain block to and restores the bits set
// by their iterations.
func (s *State) exitLoops(f *ir.Func, to int) {
	for i := len(s.loops) - 1; i >= 0; i-- {
		if l := s.loops[i]; !slices.Contains(f.Blocks[to].Loops, l.head) {
			s.Local |= l.earlier
			for _, r := range l.txs {
				if j := s.txIndex(r.id); j >= 0 {
					s.Txs[j].Local |= r.earlier
				}
			}
			s.loops = slices.Delete(s.loops, i, i+1)
		}
	}
}

// advanceLoops updates the loop state along an edge. On a back edge it sets aside
// the bits of the finished iteration, so that effects of different iterations are
// not paired.
func (s *State) advanceLoops(f *ir.Func, from, to int, perIteration Bits) {
	in, out := f.Blocks[to].Loops, f.Blocks[from].Loops
	for _, head := range in { // loops entered
		if to == head && !slices.Contains(out, head) {
			l := loop{head: head, before: s.Local}
			for _, t := range s.Txs {
				l.txs = append(l.txs, txLoop{id: t.id, before: t.Local})
			}
			s.loops = append(s.loops, l)
		}
	}
	for i := range s.loops { // back edges
		if s.loops[i].head == to && slices.Contains(out, to) {
			l := &s.ownLoops()[i]
			l.earlier |= s.Local &^ l.before &^ perIteration
			s.Local &= l.before
			l.trackTxs(s.Txs)
			for k := range l.txs {
				r := &l.txs[k]
				if j := s.txIndex(r.id); j >= 0 {
					r.earlier |= s.Txs[j].Local &^ r.before
					s.Txs[j].Local &= r.before
				}
			}
		}
	}
}

// ownLoops returns s.loops after copying their transactions, which may then be modified.
func (s *State) ownLoops() []loop {
	for i := range s.loops {
		s.loops[i].txs = slices.Clone(s.loops[i].txs)
	}
	return s.loops
}

// widen joins the states that start another iteration of the innermost loop and
// differ only in the bits of earlier iterations. Such iterations can follow each
// other, so the union of their bits is feasible. Without this, the body would be
// walked for every subset of them.
func (w *Walker) widen(act *activation, states []*State) {
	joined := make([]*State, len(states))
	for i, s := range states {
		if len(s.loops) == 0 || !s.loops[len(s.loops)-1].hasEarlier() {
			continue
		}
		first := w.pool.clone(s)
		l := &first.ownLoops()[len(s.loops)-1]
		l.earlier = 0
		for k := range l.txs {
			l.txs[k].earlier = 0
		}
		if act.iterations == nil {
			act.iterations = map[digest]*State{}
		}
		key := first.key(0)
		joined[i] = cmp.Or(act.iterations[key], first)
		joined[i].addIterations(s)
		act.iterations[key] = joined[i]
	}
	for i, all := range joined {
		if all != nil {
			states[i].addIterations(all)
		}
	}
}

// addIterations adds to s the bits of the earlier iterations of t's innermost loop.
func (s *State) addIterations(t *State) {
	l, other := &s.ownLoops()[len(s.loops)-1], t.loops[len(s.loops)-1]
	l.earlier |= other.earlier
	added := other.earlier
	for k, tx := range other.txs {
		l.txs[k].earlier |= tx.earlier
		added |= tx.earlier
	}
	s.witness.fill(t.witness, added)
}
