package paths

import (
	"hash/maphash"
	"math/bits"
)

// A digest identifies a state or value by a hash, as in the hash compaction of model
// checkers. Digests are compared only within one function, where the limits keep
// the probability of a collision negligible.
type digest uint64

var hashSeed = maphash.MakeSeed()

// add mixes x into d with a folded multiplication, as in wyhash.
func (d digest) add(x uint64) digest {
	hi, lo := bits.Mul64((uint64(d)+0x9e3779b97f4a7c15)^x, 0xbf58476d1ce4e5b9)
	return digest(hi ^ lo)
}

func (d digest) int(x int) digest { return d.add(uint64(x)) }

func (d digest) string(s string) digest { return d.add(maphash.String(hashSeed, s)) }

func (d digest) flags(flags ...bool) digest {
	var bits uint64
	for i, set := range flags {
		if set {
			bits |= 1 << i
		}
	}
	return d.add(bits)
}

func (d digest) values(values []value) digest {
	for i, a := range values {
		if a.isInformative() {
			d = d.int(i<<24 | int(a.from)<<16 | a.tx<<8 | int(a.kind)).add(uint64(a.digest()))
		}
	}
	return d.add(0)
}

func (d digest) bits(a, b Bits) digest { return d.add(uint64(a)<<32 | uint64(b)) }
