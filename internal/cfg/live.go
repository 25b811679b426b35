package cfg

import (
	"honnef.co/go/tools/analysis/dfa/dense"

	"github.com/deliverylint/deliverylint/internal/ir"
)

// A KeySet is an immutable set of outcome keys. The zero value is empty.
type KeySet struct {
	index map[ir.Key]int
	bits  bitset
}

// Has reports whether k is in s.
func (s KeySet) Has(k ir.Key) bool {
	i, ok := s.index[k]
	return ok && s.bits.has(i)
}

// Liveness returns, for each block of f, the keys that it or a later block may
// read. Assignments do not end a live range. The captured variables that f uses
// are live everywhere, because the enclosing function reads them afterwards.
func Liveness(f *ir.Func) []KeySet {
	index := map[ir.Key]int{}
	uses := make([]bitset, len(f.Blocks))
	reversed := make(digraph, len(f.Blocks))
	var captured bitset
	for i := range f.Blocks {
		for _, succ := range f.Blocks[i].Succs {
			reversed[succ] = append(reversed[succ], i)
		}
		eachUse(f, &f.Blocks[i], func(k ir.Key) {
			if k == (ir.Key{}) {
				return
			}
			if _, ok := index[k]; !ok {
				index[k] = len(index)
			}
			uses[i] = uses[i].with(index[k])
			if k.Kind == 'f' {
				captured = captured.with(index[k])
			}
		})
	}
	liveOut := dense.Forward[unionLattice](reversed, nil, func(block, _ int, out bitset) bitset { return out.union(uses[block]) })
	live := make([]KeySet, len(f.Blocks))
	for i := range live {
		live[i] = KeySet{index, liveOut.In(i).union(uses[i]).union(captured)}
	}
	return live
}

// eachUse calls use for the keys that b reads and the captured variables that it
// assigns. It may pass the zero Key.
func eachUse(f *ir.Func, b *ir.Block, use func(ir.Key)) {
	if b.Cond != nil {
		use(b.Cond.Key)
	}
	if b.ConstTest != nil {
		use(b.ConstTest.Key)
	}
	for _, phi := range b.Phis {
		for _, source := range phi.From {
			use(source.Key)
		}
	}
	for _, id := range b.Nodes {
		n := f.Nodes[id]
		use(n.Err.Key)
		use(n.Bool.Key)
		if n.Kind == ir.NodeStore && n.Key.Kind == 'f' {
			use(n.Key)
		}
		eachCapture(n.Dynamic, use)
		for _, arg := range n.Args {
			eachCapture(arg, use)
		}
	}
}

// eachCapture calls use for the variables that v captures, if it is a closure.
func eachCapture(v *ir.Value, use func(ir.Key)) {
	if v == nil || v.Kind != ir.ValueClosure {
		return
	}
	for _, x := range v.Of {
		k := ir.Key{Index: x.Index}
		switch x.Kind {
		case ir.ValueCell:
			k.Kind = 'm'
		case ir.ValueFree:
			k.Kind = 'f'
		default:
			continue
		}
		use(k)
		k.Bool = true
		use(k)
	}
}
