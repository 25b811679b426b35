package cfg

import (
	"iter"
	"math/big"
	"math/bits"
	"slices"
)

// A digraph lists the successors of each node. It is the solver's input.
type digraph [][]int

func (g digraph) NumNodes() int              { return len(g) }
func (g digraph) Out(node int) iter.Seq[int] { return slices.Values(g[node]) }

// IsCompact declares to the solver that nodes are numbered from zero.
func (g digraph) IsCompact() {}

func (g digraph) Nodes() iter.Seq[int] {
	return func(yield func(int) bool) {
		for i := range g {
			if !yield(i) {
				return
			}
		}
	}
}

// A bitset is an immutable set of small integers. The zero value is empty.
type bitset []big.Word

func (s bitset) int() *big.Int { return new(big.Int).SetBits(s) }
func (s bitset) has(i int) bool {
	return i/bits.UintSize < len(s) && s[i/bits.UintSize]>>(i%bits.UintSize)&1 == 1
}
func (s bitset) with(i int) bitset     { return new(big.Int).SetBit(s.int(), i, 1).Bits() }
func (s bitset) union(t bitset) bitset { return new(big.Int).Or(s.int(), t.int()).Bits() }

// unionLattice is the semilattice of facts that hold on some path.
type unionLattice struct{}

func (unionLattice) Ident() bitset            { return nil }
func (unionLattice) Equals(a, b bitset) bool  { return slices.Equal(a, b) }
func (unionLattice) Merge(a, b bitset) bitset { return a.union(b) }
