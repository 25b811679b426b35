package paths

import "hash/maphash"

// A digest identifies a state or value by a hash, as in the hash compaction of model
// checkers. Digests are compared only within one function, where the limits keep
// the probability of a collision negligible.
type digest uint64

var stringSeed = maphash.MakeSeed()

// add mixes x into d with the finalizer of SplitMix64.
func (d digest) add(x uint64) digest {
	d = (d + 0x9e3779b97f4a7c15) ^ digest(x)
	d = (d ^ d>>30) * 0xbf58476d1ce4e5b9
	d = (d ^ d>>27) * 0x94d049bb133111eb
	return d ^ d>>31
}

func (d digest) int(x int) digest { return d.add(uint64(x)) }

func (d digest) string(s string) digest { return d.add(maphash.String(stringSeed, s)) }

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
	for i := range values {
		if a := &values[i]; a.isInformative() {
			d = d.int(i<<24 | int(a.from)<<16 | a.tx<<8 | int(a.kind)).add(uint64(a.digest))
		}
	}
	return d.add(0)
}

func (d digest) bits(a, b Bits) digest { return d.add(uint64(a)).add(uint64(b)) }
