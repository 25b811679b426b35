package cfg

import (
	"maps"
	"slices"

	"honnef.co/go/tools/analysis/dfa/dense"

	"github.com/deliverylint/deliverylint/internal/ir"
)

// PropagatesError reports whether f returns an error on every path on which call
// n has failed. A path that repeats n does not.
func PropagatesError(f *ir.Func, n *ir.Node) bool { return propagates(f, n, errorSet.allowsEdge) }

// PropagatesOtherErrors is like [PropagatesError], but disregards the paths on which f has
// recognized a particular error, such as sql.ErrNoRows.
func PropagatesOtherErrors(f *ir.Func, n *ir.Node) bool {
	return propagates(f, n, func(s errorSet, b *ir.Block, to int) bool {
		recognizes := b.If.Is(ir.TestsErrorKind, ir.TestsErrorCode, ir.TestsErrorText) && s[b.If.Key] && b.Succs[b.If.SideWith(ir.Yes)] == to
		return !recognizes && s.allowsEdge(b, to)
	})
}

// propagates considers the paths along the edges that follows accepts.
func propagates(f *ir.Func, n *ir.Node, follows func(s errorSet, b *ir.Block, to int) bool) bool {
	home := f.BlockOf(n)
	if home < 0 || n.Kind != ir.NodeCall || !n.ErrResult || f.ErrResult < 0 {
		return false
	}
	// The analysis starts at an extra node: the rest of the block after n.
	start := len(f.Blocks)
	rest := f.Blocks[home]
	rest.Nodes = rest.Nodes[slices.Index(rest.Nodes, n.ID)+1:]
	blocks := append(slices.Clip(f.Blocks), rest)
	g := make(digraph, len(blocks))
	for i := range blocks {
		g[i] = blocks[i].Succs
	}
	entry := map[int]errorSet{start: {n.ErrKey(): true}}
	result := dense.Forward[errorLattice](g, entry, func(from, to int, in errorSet) errorSet {
		if in == nil {
			return nil
		}
		out := in.afterStores(f, &blocks[from])
		if !follows(out, &blocks[from], to) {
			return nil
		}
		if from == start {
			from = home
		}
		return out.afterPhis(&blocks[to], from)
	})
	if result.In(home) != nil {
		return false
	}
	for i := range blocks {
		in := result.In(i)
		if in != nil && slices.ContainsFunc(blocks[i].Nodes, func(id int) bool {
			return f.Nodes[id].Kind == ir.NodeReturn && !in.afterStores(f, &blocks[i]).has(f.Nodes[id].Err)
		}) {
			return false
		}
	}
	return true
}

// An errorSet holds the keys that are non-nil errors on every path to a point. A
// nil set, unlike an empty one, means that the point is unreachable.
type errorSet map[ir.Key]bool

func (s errorSet) has(source ir.OutcomeSource) bool { return source.Const == ir.Yes || s[source.Key] }

func (s errorSet) assign(key ir.Key, isError bool) {
	if isError && key.IsTracked() {
		s[key] = true
	} else {
		delete(s, key)
	}
}

// afterStores returns the set at the end of b.
func (s errorSet) afterStores(f *ir.Func, b *ir.Block) errorSet {
	out := maps.Clone(s)
	for _, id := range b.Nodes {
		if n := f.Nodes[id]; n.Kind == ir.NodeStore {
			out.assign(n.Key, out.has(n.Err))
		}
	}
	return out
}

// afterPhis returns the set on entering b from block pred.
func (s errorSet) afterPhis(b *ir.Block, pred int) errorSet {
	out := maps.Clone(s)
	if i := slices.Index(b.Preds, pred); i >= 0 {
		for _, phi := range b.Phis {
			out.assign(phi.Key, i < len(phi.From) && s.has(phi.From[i]))
		}
	}
	return out
}

// allowsEdge reports whether the condition of b can lead to block to.
func (s errorSet) allowsEdge(b *ir.Block, to int) bool {
	return b.If.SideWith(ir.No) < 0 || !s[b.If.Key] || b.Succs[b.If.SideWith(ir.Yes)] == to
}

// errorLattice merges errorSets by intersection.
type errorLattice struct{}

func (errorLattice) Ident() errorSet { return nil }

func (errorLattice) Equals(a, b errorSet) bool { return (a == nil) == (b == nil) && maps.Equal(a, b) }

func (errorLattice) Merge(a, b errorSet) errorSet {
	if a == nil {
		return b
	}
	if b == nil {
		return a
	}
	out := maps.Clone(a)
	maps.DeleteFunc(out, func(k ir.Key, _ bool) bool { return !b[k] })
	return out
}
