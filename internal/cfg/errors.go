package cfg

import (
	"maps"
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
)

// tellsBudget bounds the blocks that are looked at after one failure.
const tellsBudget = 200

// PropagatesError reports whether a function returns an error wherever a call in it has
// returned one.
func PropagatesError(f *ir.Func, n *ir.Node) bool {
	from := f.BlockOf(n)
	if from < 0 || n.Kind != ir.NodeCall || !n.ErrResult || f.ErrResult < 0 {
		return false
	}
	t := teller{f: f, call: n, budget: tellsBudget, seen: map[int][]failing{}}
	return t.block(from, slices.Index(f.Blocks[from].Nodes, n.ID)+1, failing{{Kind: 'c', Index: n.ID}: true})
}

// failing are the values that are known to be the error.
type failing map[ir.Key]bool

type teller struct {
	f      *ir.Func
	call   *ir.Node
	budget int
	seen   map[int][]failing
}

// block follows a failure from a node of a block on.
func (t *teller) block(i, node int, known failing) bool {
	if t.budget--; t.budget < 0 {
		return false
	}
	b := &t.f.Blocks[i]
	for _, id := range b.Nodes[node:] {
		n := t.f.Nodes[id]
		switch {
		case n == t.call:
			return false // another try
		case n.Kind == ir.NodeReturn:
			return known.is(n.Err)
		case n.Kind == ir.NodeStore:
			known.assign(n.Key, known.is(n.Err))
		}
	}
	for s := range b.Succs {
		if t.takes(b, s, known) && !t.enter(i, b.Succs[s], maps.Clone(known)) {
			return false
		}
	}
	return true
}

// takes: what is known doesn't rule a branch out.
func (t *teller) takes(b *ir.Block, succ int, known failing) bool {
	c := b.Cond
	if c == nil || len(b.Succs) != 2 || c.Value != nil || !known[c.Key] {
		return true
	}
	want := c.OnTrue
	if succ == 1 {
		want = c.OnFalse
	}
	return want != ir.No
}

func (t *teller) enter(from, to int, known failing) bool {
	b := &t.f.Blocks[to]
	if p := slices.Index(b.Preds, from); p >= 0 {
		are := make([]bool, len(b.Phis))
		for i, phi := range b.Phis {
			are[i] = p < len(phi.From) && known.is(phi.From[p])
		}
		for i, phi := range b.Phis {
			known.assign(phi.Key, are[i])
		}
	}
	if slices.ContainsFunc(t.seen[to], func(k failing) bool { return maps.Equal(k, known) }) {
		return true
	}
	t.seen[to] = append(t.seen[to], maps.Clone(known))
	return t.block(to, 0, known)
}

// is: a value is an error for certain.
func (k failing) is(s ir.OutcomeSource) bool { return s.Const == ir.Yes || k[s.Key] }

func (k failing) assign(key ir.Key, is bool) {
	if is && key.Kind != 0 {
		k[key] = true
	} else {
		delete(k, key)
	}
}

// MustSucceed reports whether a function can't return, but with an error, before a call in
// it has succeeded.
func MustSucceed(f *ir.Func, n *ir.Node) bool { return !skips(f, n) && PropagatesError(f, n) }

// skips reports whether a function can return, and not with an error that it makes
// there, without having come by a call in it.
func skips(f *ir.Func, n *ir.Node) bool {
	at := f.BlockOf(n)
	if at < 0 || len(f.Blocks) == 0 {
		return true
	}
	seen, work := map[int]bool{at: true, 0: true}, []int{0}
	for len(work) > 0 && at != 0 {
		b := &f.Blocks[work[0]]
		work = work[1:]
		if returnsNil(f, b) {
			return true
		}
		for _, s := range b.Succs {
			if !seen[s] {
				seen[s] = true
				work = append(work, s)
			}
		}
	}
	return false
}

// MustCall reports whether a function returns without an error only after a call in it was made.
func MustCall(f *ir.Func, n *ir.Node) bool {
	g := NewGraph(f)
	at := g.BlockOf(n)
	if at < 0 {
		return false
	}
	seen, work := map[int]bool{at: true, 0: true}, []int{0}
	for len(work) > 0 && at != 0 {
		b := &f.Blocks[work[0]]
		if returnsNil(f, b) {
			return false
		}
		for side, s := range b.Succs {
			if !seen[s] && !(side == g.ErrorSuccessor(work[0]) && givesUp(f, s, b.Cond.Key)) {
				seen[s] = true
				work = append(work, s)
			}
		}
		work = work[1:]
	}
	return true
}

func returnsNil(f *ir.Func, b *ir.Block) bool {
	return slices.ContainsFunc(b.Nodes, func(id int) bool {
		return f.Nodes[id].Kind == ir.NodeReturn && f.Nodes[id].Err.Const != ir.Yes
	})
}

// givesUp: the block returns the error that a branch has asked for.
func givesUp(f *ir.Func, block int, failed ir.Key) bool {
	return slices.ContainsFunc(f.Blocks[block].Nodes, func(id int) bool {
		return f.Nodes[id].Kind == ir.NodeReturn && f.Nodes[id].Err.Key == failed
	})
}

// ContinuesAfterError reports whether a function calls others after a call in it has failed, and
// the same ones after it has succeeded. Another round of a loop is no going on.
func ContinuesAfterError(f *ir.Func, n *ir.Node) bool {
	key := ir.Key{Kind: 'c', Index: n.ID}
	at := f.BlockOf(n)
	if at < 0 {
		return false
	}
	for _, b := range f.Blocks {
		c := b.Cond
		if c == nil || c.Key != key || len(b.Succs) != 2 || c.OnTrue == ir.Unknown || c.OnFalse == ir.Unknown {
			continue
		}
		failed, went := b.Succs[0], b.Succs[1]
		if c.OnTrue == ir.No {
			failed, went = went, failed
		}
		stop := f.Blocks[at].Loops
		after, well := Ahead(f, failed, stop), Ahead(f, went, stop)
		return both(f, after, well)
	}
	return false
}

// both: some call is ahead on both branches.
func both(f *ir.Func, one, other map[int]bool) bool {
	for i := range f.Blocks {
		if one[i] && other[i] && slices.ContainsFunc(f.Blocks[i].Nodes, func(id int) bool { return f.Nodes[id].Kind == ir.NodeCall }) {
			return true
		}
	}
	return false
}

// Ahead are the blocks that can be reached from one, it included, but for some.
func Ahead(f *ir.Func, from int, but []int) map[int]bool {
	out, work := map[int]bool{}, []int{from}
	for len(work) > 0 {
		i := work[0]
		work = work[1:]
		if !out[i] && !slices.Contains(but, i) {
			out[i] = true
			work = append(work, f.Blocks[i].Succs...)
		}
	}
	return out
}

// ErrorBlocks returns the blocks in which f continues after n fails, or the block
// of n if the error is not tested.
func ErrorBlocks(f *ir.Func, n *ir.Node) []int {
	var out []int
	for i := range f.Blocks {
		for _, a := range f.Blocks[i].CallTests {
			if a.Node != n.ID && !f.Nodes[a.Node].IsCalledOnResult(n.ID) || len(f.Blocks[i].Succs) != 2 {
				continue
			}
			switch a.Kind {
			case ir.TestsSuccess:
				out = append(out, f.Blocks[i].Succs[ir.Btoi(a.OnTrue)])
			case ir.TestsErrorKind:
				out = append(out, i)
			}
		}
	}
	if len(out) == 0 {
		out = append(out, f.BlockOf(n))
	}
	return out
}

// ErrorSuccessor is the side of a branch on which a call has failed, -1 for branches that ask
// something else.
func (r *Graph) ErrorSuccessor(block int) int {
	b := &r.F.Blocks[block]
	if b.Cond == nil || len(b.Succs) != 2 || b.Cond.Key.Kind == 0 || b.Cond.Key.Bool || b.Cond.Kind || b.Cond.Text {
		return -1
	}
	switch {
	case b.Cond.OnTrue == ir.Yes:
		return 0
	case b.Cond.OnFalse == ir.Yes:
		return 1
	}
	return -1
}
