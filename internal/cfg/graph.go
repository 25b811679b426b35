package cfg

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
)

// Graph answers reachability queries within one iteration of a function's loops.
type Graph struct {
	F     *ir.Func
	block map[*ir.Node]int
	memo  map[int][]bool
}

func NewGraph(f *ir.Func) *Graph {
	r := &Graph{F: f, block: map[*ir.Node]int{}, memo: map[int][]bool{}}
	for i := range f.Blocks {
		for _, id := range f.Blocks[i].Nodes {
			r.block[f.Nodes[id]] = i
		}
	}
	return r
}

func (r *Graph) BlockOf(n *ir.Node) int { return r.block[n] }

// reaches reports whether a path leads from a block to another, itself included.
func (r *Graph) reaches(from, to int) bool {
	seen := r.memo[from]
	if seen == nil {
		seen = make([]bool, len(r.F.Blocks))
		work := []int{from}
		for len(work) > 0 {
			b := work[len(work)-1]
			work = work[:len(work)-1]
			if seen[b] {
				continue
			}
			seen[b] = true
			for _, s := range r.F.Blocks[b].Succs {
				if !slices.Contains(r.F.Blocks[b].Loops, s) { // the next round
					work = append(work, s)
				}
			}
		}
		r.memo[from] = seen
	}
	return seen[to]
}

// LeadsTo reports whether a side of a branch leads to a block within the round.
func (r *Graph) LeadsTo(branch, side, to int) bool {
	b := &r.F.Blocks[branch]
	return !slices.Contains(b.Loops, b.Succs[side]) && r.reaches(b.Succs[side], to)
}

// SkippingBranch is a branch that is asked for and leaves before a block, on the side on which what
// it asks about is there; nil for none.
func (r *Graph) SkippingBranch(at int, asks func(*ir.Branch) bool) *ir.Branch {
	for c := range r.F.Blocks {
		b := &r.F.Blocks[c]
		if b.Branch == nil || len(b.Succs) != 2 || r.IsLoopHead(c, at) {
			continue
		}
		yes, no := r.LeadsTo(c, 0, at), r.LeadsTo(c, 1, at)
		if yes == no {
			continue
		}
		side := ir.SideTrue
		if yes {
			side = ir.SideFalse
		}
		if (b.Branch.Found == ir.SideEither || b.Branch.Found == side) && asks(b.Branch) {
			return b.Branch
		}
	}
	return nil
}

// IsLoopHead: the block decides whether a loop that the other is in goes on.
func (r *Graph) IsLoopHead(head, in int) bool {
	return slices.Contains(r.F.Blocks[in].Loops, head)
}

// OnSamePath reports whether a path within one round runs both nodes.
func (r *Graph) OnSamePath(a, b *ir.Node) bool {
	return r.reaches(r.block[a], r.block[b]) || r.reaches(r.block[b], r.block[a])
}

// Before reports whether a runs before b on some path.
func (r *Graph) Before(a, b *ir.Node) bool {
	x, y := r.block[a], r.block[b]
	return x == y && a.ID < b.ID || x != y && r.reaches(x, y)
}
