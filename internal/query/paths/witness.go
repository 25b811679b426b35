package paths

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
)

// Witness records where a bit was set, as the call path from the current function
// to the library call.
type Witness struct {
	Path   []ir.Call
	Effect *ir.Effect
	// Dropped reports whether a call on the path discards its error.
	Dropped bool
	// isDoubtful reports whether it rests on a guess or on a possible callee; see doubts.go.
	isDoubtful bool
	// owner is the number of frames from the function that adopted the witness to the
	// end of the path, or 0 if none did.
	owner int
}

// Node returns the outermost call, or nil for an empty witness.
func (w Witness) Node() *ir.Node {
	if len(w.Path) == 0 {
		return nil
	}
	return w.Path[0].Node
}

// Depth returns the index of the frame to report. That is the call in the owning
// function, or the call inside a closure that the owner runs or passes on. A
// goroutine closure started further down in the same package takes precedence.
func (w Witness) Depth() int {
	if w.owner > 0 {
		return max(len(w.Path)-w.owner, 0)
	}
	return w.GoroutineDepth()
}

// closureDepth returns the index of the innermost frame that is the outermost
// function or a closure that it runs.
func (w Witness) closureDepth() int {
	depth := 0
	for i := 1; i < len(w.Path); i++ {
		if w.Path[i].Func.Parent == w.Path[depth].Func.Symbol && mayRunClosure(w.Path[depth].Node, w.Path[i].Func.Symbol) {
			depth = i
		}
	}
	return depth
}

// atCaller returns w with the call of a helper that starts a goroutine as the
// reported frame, instead of the call in that goroutine.
func (w Witness) atCaller() Witness {
	if depth := w.closureDepth(); w.GoroutineDepth() > depth+1 && w.Path[depth].Node.Pos.Line > 0 {
		w.owner = len(w.Path) - depth
	}
	return w
}

// GoroutineDepth is like Depth, but ignores which function has adopted w.
func (w Witness) GoroutineDepth() int {
	depth := w.closureDepth()
	for i := depth; i+1 < len(w.Path); i++ {
		inner := w.Path[i+1].Func
		if w.Path[i].Node.Kind == ir.NodeGo && inner.Parent != "" && inner.Package == w.Path[depth].Func.Package {
			return i + 1
		}
	}
	return depth
}

// mayRunClosure reports whether n may call the closure or pass it as an argument.
// Closures stored in the receiver do not count.
func mayRunClosure(n *ir.Node, literal string) bool {
	args := n.Args
	if n.Recv && len(args) > 0 {
		args = args[1:]
	}
	return n.Dynamic != nil || slices.ContainsFunc(args, func(v *ir.Value) bool { return mayBeClosure(v, literal) })
}

func mayBeClosure(v *ir.Value, literal string) bool {
	if v == nil {
		return false
	}
	switch {
	case v.Kind == ir.ValueClosure || v.Kind == ir.ValueFunc:
		return v.Name == literal
	case v.Kind == ir.ValueCell || v.Kind == ir.ValueUnknown || v.Kind == ir.ValueCall:
		return true // an opaque value may hold the closure
	}
	return slices.ContainsFunc(v.Of, func(x *ir.Value) bool { return mayBeClosure(x, literal) })
}

// ReportedFrame returns the call that a finding about w points at.
func (w Witness) ReportedFrame() ir.Call { return w.Path[w.Depth()] }

// ReportedAt returns w with the frame at the given depth as the one to report.
func (w Witness) ReportedAt(depth int) Witness {
	w.owner = len(w.Path) - depth
	return w
}

// Leaf returns the library call at the end of the path, or nil.
func (w Witness) Leaf() *ir.Node {
	if len(w.Path) == 0 {
		return nil
	}
	return w.Path[len(w.Path)-1].Node
}

// Async reports whether the call path includes a go statement.
func (w Witness) Async() bool {
	return slices.ContainsFunc(w.Path, func(l ir.Call) bool { return l.Node.Kind == ir.NodeGo })
}

// calledFrom returns w prefixed with the caller's frame l.
func (w Witness) calledFrom(l ir.Call) Witness {
	w.Path = append(append(make([]ir.Call, 0, len(w.Path)+1), l), w.Path...)
	w.Dropped = w.Dropped || l.Node.ErrIgnored
	return w
}

// witnesses maps bits to their witnesses. It is small enough for linear search.
type witnesses []bitWitness

type bitWitness struct {
	scopedBit
	*lazyWitness
}

func (ws witnesses) find(k scopedBit) *lazyWitness {
	for _, x := range ws {
		if x.scopedBit == k {
			return x.lazyWitness
		}
	}
	return nil
}

// put records w for k. An existing witness is replaced only if the bit is in latest.
// The one that stays may keep the other as its fallback.
func (ws *witnesses) put(k scopedBit, w *lazyWitness, latest Bits) {
	switch old := ws.find(k); {
	case old == nil:
		*ws = append(*ws, bitWitness{k, w})
	case k.bit&latest != 0:
		ws.replace(k, w.orElse(old))
	default:
		ws.replace(k, old.orElse(w))
	}
}

// replace makes w the witness of k.
func (ws *witnesses) replace(k scopedBit, w *lazyWitness) {
	for i, old := range *ws {
		if old.scopedBit == k {
			(*ws)[i].lazyWitness = w
			return
		}
	}
	*ws = append(*ws, bitWitness{k, w})
}

// mergeSingles combines the witnesses of another path to the same state, except those of the bits
// in sets. For the bits in latest, that of the later call stays.
func (ws *witnesses) mergeSingles(other witnesses, latest, sets Bits) {
	for _, old := range *ws {
		if old.bit&sets != 0 || old.bit&latest == 0 && !old.lacksProof() {
			continue
		}
		switch x := other.find(old.scopedBit); {
		case x == nil:
		case x.call.Node.ID > old.call.Node.ID:
			ws.put(old.scopedBit, x, latest)
		default:
			ws.put(old.scopedBit, x, 0)
		}
	}
}

// merge adds the witnesses of the given bits of the path from another path to the same state.
func (ws *witnesses) merge(from witnesses, bits Bits) {
	for _, x := range from {
		if x.tx < 0 && x.bit&bits != 0 {
			ws.replace(x.scopedBit, ws.find(x.scopedBit).union(x.lazyWitness))
		}
	}
}

// fill takes from other the witnesses of those of bits that have none.
func (ws *witnesses) fill(other witnesses, bits Bits) {
	for _, x := range other {
		if x.bit&bits != 0 {
			ws.put(x.scopedBit, x.lazyWitness, 0)
		}
	}
}

// all returns the witnesses of a bit of the path.
func (ws witnesses) all(bit Bits) []*lazyWitness {
	if l := ws.find(scopedBit{-1, bit}); l != nil {
		return l.all()
	}
	return nil
}

func (ws *witnesses) drop(gone func(scopedBit) bool) {
	n := 0
	for i, x := range *ws {
		if gone(x.scopedBit) {
			continue
		}
		if n < i {
			(*ws)[n] = x
		}
		n++
	}
	*ws = (*ws)[:n]
}

// syntheticPrefix returns the number of leading frames without a source position,
// such as method value wrappers.
func (w Witness) syntheticPrefix() int {
	n := slices.IndexFunc(w.Path, func(l ir.Call) bool { return l.Node.Pos.Line > 0 })
	return max(n, 0)
}
