package paths

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/ir"
)

// A stateSet holds the states that have reached one program point.
type stateSet struct {
	states []*State
	keys   []digest // of each state without its joinable bits
}

// add adds s, which it may modify, and returns its index in the set. It reports
// whether the set has grown; if so, s is the state at that index. States with
// different tags are never merged.
func (set *stateSet) add(s *State, tag digest, opts *Options) (index int, grown bool) {
	key := s.key(opts.May | opts.Must).add(uint64(tag))
	index = -1
	for i, k := range set.keys {
		if k != key {
			continue
		}
		if set.states[i].hasBitsOf(s) {
			return i, false
		}
		index = i
	}
	if index < 0 || len(set.states) < limit.ExactStates.Max() {
		set.states, set.keys = append(set.states, s), append(set.keys, key)
		return len(set.states) - 1, true
	}
	old := set.states[index]
	if s.join(old, opts); old.hasBitsOf(s) {
		return index, false
	}
	set.states[index] = s
	return index, true
}

// hasBitsOf reports whether s and t, which are in the same loops, have the same bits.
func (s *State) hasBitsOf(t *State) bool {
	return s.Local == t.Local && s.Inherited == t.Inherited && slices.Equal(s.Txs, t.Txs) &&
		slices.EqualFunc(s.loops, t.loops, func(a, b loop) bool {
			return a.before == b.before && a.earlier == b.earlier && slices.Equal(a.txs, b.txs)
		})
}

// join merges old, which differs from s only in joinable bits, into s.
func (s *State) join(old *State, opts *Options) {
	join := func(a, b Bits) Bits { return a&b | (a|b)&opts.May }
	own := append(make(witnesses, 0, 16), s.witness...)
	s.witness = append(s.witness[:0], old.witness...)
	s.witness.fill(own, opts.May)
	s.witness.mergeSingles(own, 0, opts.AllWitnesses)
	s.witness.merge(own, opts.AllWitnesses)
	s.Local, s.Inherited = join(s.Local, old.Local), join(s.Inherited, old.Inherited)
	for i, o := range old.Txs {
		t := &s.Txs[i]
		t.Local, t.Inherited = join(t.Local, o.Local), join(t.Inherited, o.Inherited)
	}
	for i := range s.ownLoops() {
		l, o := &s.loops[i], old.loops[i]
		l.before, l.earlier = join(l.before, o.before), join(l.earlier, o.earlier)
		for k, t := range l.txs {
			l.txs[k] = txLoop{t.id, join(t.before, o.txs[k].before), join(t.earlier, o.txs[k].earlier)}
		}
	}
}

// mergeStates merges equal states and combines their witnesses as the rule requests.
func (w *Walker) mergeStates(states []*State) []*State {
	return w.mergeWith(states, w.opts.LatestWitness)
}

// mergeWith is like mergeStates, but prefers a later witness only for the given bits.
func (w *Walker) mergeWith(states []*State, latest Bits) []*State {
	if len(states) < 2 {
		return states
	}
	if len(states) > limit.ExactStates.Max() {
		shareResults(states)
	}
	w.keys = slices.Grow(w.keys[:0], len(states))
	set := stateSet{states[:0], w.keys}
	for _, s := range states {
		if i, grown := set.add(s, 0, &w.opts); !grown {
			set.states[i].witness.mergeSingles(s.witness, latest, w.opts.AllWitnesses)
			set.states[i].witness.merge(s.witness, w.opts.AllWitnesses)
		}
	}
	return set.states
}

// exitsForCallers returns the exits of f that its callers can distinguish. It modifies
// r.exits.
func (w *Walker) exitsForCallers(f *ir.Func, r *funcSummary) []exit {
	var joinable Bits
	if len(r.exits) > limit.ExactStates.Max() {
		joinable = w.opts.May | w.opts.Must
	}
	out := r.exits[:0]
	index := map[digest]int{}
	for _, e := range r.exits {
		e.private = w.privateBits(f, e.state.Local, r)
		e.state.Local &^= e.private
		for i := range e.state.Txs {
			if t := &e.state.Txs[i]; t.id < len(r.input.Txs) {
				t.Local &^= e.private
			}
		}
		key := e.state.key(joinable).add(uint64(e.results())).add(uint64(e.private))
		if i, ok := index[key]; ok {
			e.state.join(out[i].state, &w.opts)
			out[i] = e
		} else {
			index[key], out = len(out), append(out, e)
		}
	}
	return out
}

// shareResults copies the results of a call to the states that have none for it, unless
// the states disagree or the results hold a transaction that is not their only open one.
// Otherwise each optional clause of a query would double the number of states.
func shareResults(states []*State) {
	results := map[int][]value{}
	for _, s := range states {
		for _, v := range s.vals {
			if old, ok := results[v.node]; !ok {
				results[v.node] = v.of
			} else if digest(0).values(old) != digest(0).values(v.of) {
				results[v.node] = nil
			}
		}
	}
	if len(results) < 3 {
		return // too few to account for the states
	}
	for node, values := range results {
		if values == nil { // the states disagree
			continue
		}
		txs := map[int]bool{}
		for _, a := range values {
			a.collectTxs(txs)
		}
		for _, s := range states {
			hasSameTx := len(txs) == 0 || len(s.Txs) == 1 && txs[s.Txs[0].id]
			madeCall := slices.ContainsFunc(s.vals, func(v nodeVals) bool { return v.node == node })
			if hasSameTx && !madeCall {
				s.setVals(node, values)
			}
		}
	}
}
