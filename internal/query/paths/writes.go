package paths

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/ir"
)

// A Write is a statement as one call path runs it. The path starts at an entry point, or in a
// function that no entry point reaches.
type Write struct {
	Path   []ir.Call
	Effect *ir.Effect
	// Place and Tx give its transaction. Tx is zero if that comes from above the path.
	Place Place
	Tx    TxID
	// Opener and Holder are the indices in Path of the outermost and innermost functions that have
	// an open transaction at hand. They are -1 if none is open in this goroutine.
	Opener, Holder int
	// Joins says whether the write is part of that transaction. Unlike Place, it is Outside
	// for a second transaction that was begun on the pool.
	Joins Place
}

// A stepWrite is one way in which a node writes.
type stepWrite struct {
	effect *ir.Effect
	at     placement
	joins  Place
	open   int // the number of open transactions
}

// addWrite records the write ev, whose placement is at.
func (st *step) addWrite(s *State, ev Event, at placement) {
	w := stepWrite{ev.Effect, at, at.place, len(s.Txs)}
	if at.place == Inside && at != s.placementIn(0) {
		w.joins = Outside
	}
	isKnown := slices.ContainsFunc(st.writes, func(old stepWrite) bool {
		isSame := old.effect.Statement == w.effect.Statement && old.effect.TableID() == w.effect.TableID()
		old.effect = w.effect // the walk copies some effects
		return isSame && old == w
	})
	if !isKnown {
		st.writes = append(st.writes, w)
	}
}

// Writes returns every write of the program on each of its call paths. It records in log
// where some were left out.
func (t *Transactions) Writes(log *limit.Log) []Write {
	for _, hit := range t.limits.Hits() {
		log.Record(hit.Limit, hit.Func)
	}
	l := &writeLister{log: log}
	for _, root := range t.roots {
		l.entered = map[callEdge]int{}
		l.list(root, nil, nil, -1)
	}
	return l.found
}

type writeLister struct {
	log     *limit.Log
	entered map[callEdge]int // below the current root
	found   []Write
}

// list adds the writes of r, which is reached through path and the corresponding calls.
func (l *writeLister) list(r *run, path []ir.Call, calls []runCall, holder int) {
	inherited := 0
	if len(calls) > 0 {
		inherited = len(calls[len(calls)-1].open)
	}
	holderAt := func(n *ir.Node, open int) int {
		switch {
		case open == 0, n.Kind == ir.NodeGo, holder < 0 && inherited > 0:
			return -1
		case inherited == 0, r.isGivenTx && inherited == 1:
			return len(path)
		}
		return holder
	}
	for n := range r.f.All() {
		at := r.steps[n]
		if at == nil {
			continue
		}
		here := append(slices.Clip(path), ir.Call{Func: r.f, Node: n})
		for _, w := range at.writes {
			for _, call := range slices.Backward(calls) {
				w.at = call.lift(placements{w.at})[0]
			}
			held := holderAt(n, w.open)
			opener := held
			for opener > 0 && len(calls[opener-1].open) > 0 {
				opener--
			}
			l.found = append(l.found, Write{here, w.effect, w.at.place, w.at.tx, opener, held, w.joins})
		}
		for _, call := range at.calls {
			isRecursive := slices.ContainsFunc(calls, func(c runCall) bool { return c.callee == call.callee })
			if isRecursive || len(call.callee.writes) == 0 {
				continue
			}
			edge := callEdge{call: n, callee: call.callee.f}
			if l.entered[edge]++; !l.log.Exceeds(limit.CallChains, l.entered[edge], edge.callee.Symbol) {
				l.list(call.callee, here, append(calls, call), holderAt(n, len(call.open)))
			}
		}
	}
}
