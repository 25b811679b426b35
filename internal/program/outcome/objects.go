package outcome

import (
	"go/token"
	"slices"
)

// This file reads and replaces the parts of structs, arrays and maps. Such a value lists only the parts
// that the evaluated code has assigned, the latest last, on top of the value that it had before:
//
//	o := load(); o.Paid = true // keys: [Paid], elems: [true], rest: the result of load

// sameKey is like equal, but knows that two items of a batch have different keys.
func sameKey(x, y *value) truth {
	if x.id != y.id && (x.tags^y.tags)&anyItem == anyItem && x.tags&anyItem != 0 && y.tags&anyItem != 0 {
		return no
	}
	return equal(x, y)
}

// lookup returns the part of v at key, and whether a map has that key.
func (a *arena) lookup(v, key *value) (*value, truth) {
	switch v.kind {
	case zeroValue:
		return zero, no
	case detail, reply: // each of its parts tells of the same outcome
		return v, maybe
	case record, table:
		// The latest assignment to the key counts. One to a key that may be the same hides all earlier ones.
		for i, k := range slices.Backward(v.keys) {
			switch sameKey(k, key) {
			case yes:
				return v.elems[i].partOf(v), yes
			case maybe:
				return a.derive(v.id, append([]*value{key}, v.elems...)...), maybe
			}
		}
		part, found := a.lookup(v.rest, key)
		return part.partOf(v), found
	}
	return a.derive(0, v, key), maybe
}

// part is like lookup for a struct, array or tuple.
func (s *state) part(v, key *value) *value {
	part, _ := s.run.arena.lookup(v, key)
	return part
}

func (v *value) indexOf(key *value) int {
	return slices.IndexFunc(v.keys, func(k *value) bool { return k.id == key.id })
}

// with returns v with x at the given path. If v has no parts yet, the result has the kind k.
func (a *arena) with(v *value, k kind, path []*value, x *value) *value {
	if len(path) == 0 {
		return x
	}
	// Values are immutable, so each record on the path is copied, with its new part appended.
	out := value{kind: k, rest: v}
	if v.kind == record || v.kind == table {
		out = v.without(path[0])
	}
	if len(path) > 1 {
		part, _ := a.lookup(v, path[0])
		x = a.with(part, record, path[1:], x)
	}
	out.keys, out.elems = a.append(out.keys, path[0]), a.append(out.elems, x)
	return a.value(out)
}

// without returns a copy of the record or table v that lacks key.
func (v *value) without(key *value) value {
	out := *v
	if i := v.indexOf(key); i >= 0 {
		out.keys, out.elems = slices.Concat(v.keys[:i], v.keys[i+1:]), slices.Concat(v.elems[:i], v.elems[i+1:])
	}
	return out
}

// object returns the object that the pointer, slice, map or channel v refers to, and the path in it.
func (v *value) object() (root hash, path []*value) {
	switch v.kind {
	case pointer:
		return v.root, v.keys
	case slice:
		return v.sliceArray().object()
	}
	return v.id, nil // an object that the evaluated code has not made is named after its pointer
}

// address returns a pointer to the part key of what v refers to.
func (a *arena) address(v, key *value) *value {
	if v.kind == detail || v.kind == reply {
		return v
	}
	if v.kind == slice && v.sliceOffset() != zero {
		key = a.binary(token.ADD, key, v.sliceOffset())
	}
	root, path := v.object()
	if len(path) == 0 && key.isSmallNumber() {
		path = slices.Clip(smallNumbers[key.integer():][:1]) // most paths are one field, and need no list of their own
	} else {
		path = a.append(path, key)
	}
	return a.value(value{kind: pointer, tags: v.tags, root: root, keys: path})
}

// isSmallNumber reports whether v is one of the shared values in smallNumbers.
func (v *value) isSmallNumber() bool {
	if !v.isInteger() {
		return false
	}
	n := v.integer()
	return n >= 0 && n < int64(len(smallNumbers)) && v == smallNumbers[n]
}
