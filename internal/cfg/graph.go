package cfg

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
)

// Reaching answers which blocks of a function come after which within one round
// of its loops.
type Reaching struct {
	F     *ir.Func
	block map[*ir.Node]int
	memo  map[int][]bool
}

func NewReaching(f *ir.Func) *Reaching {
	r := &Reaching{F: f, block: map[*ir.Node]int{}, memo: map[int][]bool{}}
	for i := range f.Blocks {
		for _, id := range f.Blocks[i].Nodes {
			r.block[f.Nodes[id]] = i
		}
	}
	return r
}

func (r *Reaching) BlockOf(n *ir.Node) int { return r.block[n] }

// reaches reports whether a path leads from a block to another, itself included.
func (r *Reaching) reaches(from, to int) bool {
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
func (r *Reaching) LeadsTo(branch, side, to int) bool {
	b := &r.F.Blocks[branch]
	return !slices.Contains(b.Loops, b.Succs[side]) && r.reaches(b.Succs[side], to)
}

// Leaves is a branch that is asked for and leaves before a block, on the side on which what
// it asks about is there; nil for none.
func (r *Reaching) Leaves(at int, asks func(*ir.Fork) bool) *ir.Fork {
	for c := range r.F.Blocks {
		b := &r.F.Blocks[c]
		if b.Fork == nil || len(b.Succs) != 2 || r.IsHead(c, at) {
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
		if (b.Fork.Found == ir.SideEither || b.Fork.Found == side) && asks(b.Fork) {
			return b.Fork
		}
	}
	return nil
}

// IsHead: the block decides whether a loop that the other is in goes on.
func (r *Reaching) IsHead(head, in int) bool {
	return slices.Contains(r.F.Blocks[in].Loops, head)
}

// Together reports whether a path within one round runs both nodes.
func (r *Reaching) Together(a, b *ir.Node) bool {
	return r.reaches(r.block[a], r.block[b]) || r.reaches(r.block[b], r.block[a])
}

// Before reports whether a runs before b on some path.
func (r *Reaching) Before(a, b *ir.Node) bool {
	x, y := r.block[a], r.block[b]
	return x == y && a.ID < b.ID || x != y && r.reaches(x, y)
}
