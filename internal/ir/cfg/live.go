package cfg

import (
	"slices"

	"honnef.co/go/tools/analysis/dfa/dense"

	"github.com/deliverylint/deliverylint/internal/ir"
)

// A KeySet is a small immutable set of keys. The zero value is empty.
type KeySet []ir.Key

// Has reports whether k is in s.
func (s KeySet) Has(k ir.Key) bool { return slices.Contains(s, k) }

func (s KeySet) with(keys ...ir.Key) KeySet {
	s = slices.Clip(s)
	for _, k := range keys {
		if k.IsTracked() && !s.Has(k) {
			s = append(s, k)
		}
	}
	return s
}

func (s KeySet) without(match func(ir.Key) bool) KeySet {
	if !slices.ContainsFunc(s, match) {
		return s
	}
	return slices.DeleteFunc(slices.Clone(s), match)
}

type keyLattice struct{}

func (keyLattice) Ident() KeySet            { return nil }
func (keyLattice) Merge(a, b KeySet) KeySet { return a.with(b...) }
func (keyLattice) Equals(a, b KeySet) bool  { return len(a) == len(b) && len(a.with(b...)) == len(a) }

// ResultsKey returns the key that stands for the values that a call node returns.
func ResultsKey(node int) ir.Key { return ir.Key{Kind: ir.KeyResults, Index: node} }

// A LiveBlock lists the keys that are live on entry to a block, after its phis,
// and the nodes that are needed.
type LiveBlock struct {
	In    KeySet
	Nodes []LiveNode
}

// A LiveNode is a node with the keys that are live after it.
type LiveNode struct {
	*ir.Node
	Out KeySet
}

// Liveness computes the outcomes and call results that f may still read at each
// point. Only the nodes for which needed holds read their operands; it must be
// monotone in the live keys. The captured variables that f uses are live
// everywhere, because the enclosing function reads them afterwards.
func Liveness(f *ir.Func, needed func(LiveNode) bool) []LiveBlock {
	l := liveness{f: f, needed: needed, reads: make([]KeySet, len(f.Nodes))}
	reversed := make(digraph, len(f.Blocks))
	for i, b := range f.Blocks {
		for _, succ := range b.Succs {
			reversed[succ] = append(reversed[succ], i)
		}
		l.index(&b)
	}
	out := dense.Forward[keyLattice](reversed, nil, func(block, pred int, out KeySet) KeySet {
		return l.acrossEdge(pred, block, l.block(block, out).In)
	})
	blocks := make([]LiveBlock, len(f.Blocks))
	for i := range blocks {
		blocks[i] = l.block(i, out.In(i))
	}
	return blocks
}

type liveness struct {
	f        *ir.Func
	needed   func(LiveNode) bool
	reads    []KeySet // by node
	tested   []KeySet // by block
	deferred KeySet   // read by deferred calls
	captured KeySet
}

// index records the keys that b reads. Blocks must be indexed in order.
func (l *liveness) index(b *ir.Block) {
	var tested KeySet
	if b.If != nil {
		tested = l.keysIn(b.If.Handle).with(b.If.Key)
	}
	if b.If != nil && len(b.If.Excludes) > 0 {
		tested = tested.with(b.If.Case)
	}
	l.tested = append(l.tested, tested)
	isLocal := func(k ir.Key) bool { return k.Kind != ir.KeyFree }
	l.captured = l.captured.with(tested.without(isLocal)...)
	for _, id := range b.Nodes {
		n := l.f.Nodes[id]
		operands := slices.Concat(n.Args, n.Results, n.Sent(), []*ir.Value{n.Dynamic, n.Answer().Present})
		if n.Intercept != nil {
			operands = append(operands, n.Intercept.Context)
		}
		l.reads[id] = l.keysIn(operands...).with(n.Err.Key, n.Bool.Key)
		l.captured = l.captured.with(l.reads[id].with(n.Key).without(isLocal)...)
		if n.Kind == ir.NodeDefer && l.needed(LiveNode{Node: n}) {
			l.deferred = l.deferred.with(l.reads[id]...)
		}
	}
}

// block propagates the keys that are live after a block to its start.
func (l *liveness) block(index int, live KeySet) LiveBlock {
	var nodes []LiveNode
	live = live.with(l.tested[index]...).with(l.captured...)
	for _, id := range slices.Backward(l.f.Blocks[index].Nodes) {
		n := LiveNode{l.f.Nodes[id], live}
		live = live.without(func(k ir.Key) bool {
			isAssigned := k == n.Key && k.Kind == ir.KeyLocal
			isResult := k.Index == id && (k.Kind == ir.KeyCall || k.Kind == ir.KeyResults)
			return isAssigned || isResult
		})
		if n.Kind == ir.NodeRunDefers {
			live = live.with(l.deferred...)
		}
		if l.needed(n) {
			nodes, live = append(nodes, n), live.with(l.reads[id]...)
		}
	}
	slices.Reverse(nodes)
	return LiveBlock{live, nodes}
}

// acrossEdge propagates the keys that are live in a block to its predecessor.
func (l *liveness) acrossEdge(pred, block int, live KeySet) KeySet {
	b := &l.f.Blocks[block]
	live = live.without(func(k ir.Key) bool {
		return k.Kind == ir.KeyCase && InLoop(l.f, pred, block) || slices.ContainsFunc(b.Phis, func(phi ir.Phi) bool { return phi.Key == k })
	})
	if edge := slices.Index(b.Preds, pred); edge >= 0 {
		for _, phi := range b.Phis {
			live = live.with(phi.From[edge].Key)
		}
	}
	return live
}

// keysIn returns the call results that values contain, and the variables that the
// closures among them capture.
func (l *liveness) keysIn(values ...*ir.Value) KeySet {
	var keys KeySet
	values = slices.DeleteFunc(values, func(v *ir.Value) bool { return v == nil || v.Kind != ir.ValueCall && len(l.parts(v)) == 0 })
	if len(values) == 0 {
		return nil
	}
	for v := range Reachable(l.parts, values...) {
		switch {
		case v.Kind == ir.ValueCall:
			keys = keys.with(ResultsKey(v.Index))
		case v.Kind == ir.ValueClosure && slices.Contains(values, v):
			for _, x := range v.Of {
				keys = keys.with(x.VariableKey(false), x.VariableKey(true))
			}
		}
	}
	return keys
}

// parts returns the values that v contains. A context contains those it is derived from.
func (l *liveness) parts(v *ir.Value) []*ir.Value {
	if v.Kind == ir.ValueCall && v.Type == "Context" && l.f.Node(v.Index) != nil {
		return slices.DeleteFunc(slices.Clone(l.f.Nodes[v.Index].Args), func(arg *ir.Value) bool { return arg.Type != "Context" })
	}
	if v.Unit != nil {
		return append(slices.Clip(v.Of), v.Unit)
	}
	return v.Of
}
