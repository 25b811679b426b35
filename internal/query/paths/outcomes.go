package paths

import "github.com/deliverylint/deliverylint/internal/ir"

// An outcome is the known state of a key. States hold many, so it is smaller than an [ir.Key].
type outcome struct {
	index  int32
	kind   ir.KeyKind
	isBool bool
	out    ir.Outcome
}

func (o outcome) key() ir.Key { return ir.Key{Kind: o.kind, Bool: o.isBool, Index: int(o.index)} }

// code returns a number that identifies the key of o.
func (o outcome) code() int { return int(o.index)<<9 | int(o.kind)<<1 | ir.Btoi(o.isBool) }

// outcomes is sorted by code. It changes at nearly every step and seldom has more than two
// elements, for which plain loops are much faster than the functions of package slices.
type outcomes []outcome

func (list outcomes) of(k ir.Key) ir.Outcome {
	for _, o := range list {
		if o.key() == k {
			return o.out
		}
	}
	return ir.Unknown
}

func (list *outcomes) set(k ir.Key, out ir.Outcome) {
	if out == ir.Unknown || !k.IsTracked() {
		list.keep(func(other ir.Key) bool { return other != k })
		return
	}
	added := outcome{int32(k.Index), k.Kind, k.Bool, out}
	for i, o := range *list {
		switch {
		case o.code() == added.code():
			(*list)[i] = added
			return
		case o.code() > added.code(): // the rest moves up
			(*list)[i], added = added, o
		}
	}
	*list = append(*list, added)
}

// keep drops the outcomes whose keys do not satisfy match.
func (list *outcomes) keep(match func(ir.Key) bool) {
	n := 0
	for _, o := range *list {
		if match(o.key()) {
			(*list)[n] = o
			n++
		}
	}
	*list = (*list)[:n]
}
