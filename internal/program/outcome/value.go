package outcome

import (
	"go/token"
	"math"
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
)

// A kind is the form of a value. The comments name the fields that it uses.
type kind uint8

const (
	symbol    kind = iota // not known, apart from nonzero and, for an integer, lo and hi
	zeroValue             // nil, false, 0, "" or a struct of those
	number                // lo, which is 1 for true
	text                  // name
	pointer               // to the part keys of the object root
	record                // a struct, array or tuple with elems at keys, and otherwise the parts of rest
	table                 // the same for the contents of a map
	queue                 // the contents of a channel: elems, with the capacity rest; lo is 1 if it is closed
	slice                 // of the array elems[0], with a length and an offset; lo is 1 if it cannot grow in place
	closure               // the function name with the bindings elems
	boxed                 // elems[0] as an interface with the dynamic type name; lo is N of code.Box
	sentinel              // the error in the variable name, with the message elems[0] if it is a plain one
	wrapper               // an error with the message name, made from elems; lo is 1 if that is all that is known
	fault                 // the error of the subject; lo is its cause
	detail                // the message, code or another property of the error elems[0]
	reply                 // any other result of the subject, or its field name; lo is the Outcome
	context               // derived from elems[0], with a key and a value, or cancelled through the object root
	canceller             // cancels the context with the given root
	done                  // the Done channel of the context elems[0]
)

// Tags say what a value was computed from.
type tags uint8

const (
	told      tags = 1 << iota // the outcome of the subject
	ownItem                    // the item of a batch for which the subject was called
	otherItem                  // a later item

	anyItem = ownItem | otherItem
)

// A value is immutable. Two values with the same id are equal.
type value struct {
	id          hash
	kind        kind
	tags        tags
	nonzero     bool
	joined      bool // a symbol that stands for the values of several paths
	lo, hi      int64
	root        hash
	name        string
	keys, elems []*value
	rest        *value
}

// A hash identifies a computation. It does not depend on the run, so a run can compare its values
// with those of the baseline.
type hash uint64

func (h hash) mix(x hash) hash {
	h = (h ^ h>>29 + 0x632be59bd9b4e019) * 0x9e3779b97f4a7c15
	h = (h ^ x) * 0xbf58476d1ce4e5b9
	return h ^ h>>32
}

func (h hash) at(i int) hash { return h.mix(hash(i)) }

func (h hash) named(s string) hash {
	for i := range len(s) {
		h = (h ^ hash(s[i])) * 1099511628211
	}
	return h.at(len(s))
}

// newValue returns v with its id.
func newValue(v value) *value {
	v.identify()
	return &v
}

func (v *value) identify() {
	v.id = v.root.at(int(v.kind)).mix(hash(v.lo)).named(v.name)
	for _, key := range v.keys {
		v.id = v.id.mix(key.id)
	}
	for _, elem := range v.elems {
		v.id = v.id.mix(elem.id)
	}
	if v.rest != nil {
		v.id = v.id.mix(v.rest.id)
	}
}

var (
	zero = newValue(value{kind: zeroValue})
	one  = numberOf(1)

	smallNumbers = func() (numbers [64]*value) {
		for i := range numbers {
			numbers[i] = newValue(value{kind: number, lo: int64(i), hi: int64(i)})
		}
		numbers[0] = zero
		return numbers
	}()
)

func numberOf[T int | int64](n T) *value {
	if n >= 0 && int(n) < len(smallNumbers) {
		return smallNumbers[n]
	}
	return newValue(value{kind: number, lo: int64(n), hi: int64(n)})
}

func boolOf(b bool) *value {
	if b {
		return one
	}
	return zero
}

func textOf(s string) *value {
	if s == "" {
		return zero
	}
	return newValue(value{kind: text, name: s})
}

func newSymbol(id hash, t tags) *value { return new(symbolOf(id, t)) }

func symbolOf(id hash, t tags) value {
	return value{id: id, tags: t, lo: math.MinInt64, hi: math.MaxInt64}
}

// derive returns the symbol for the result of the operation id.
func derive(id hash, operands ...*value) *value { return newSymbol(derivation(id, operands)) }

func derivation(id hash, operands []*value) (hash, tags) {
	var t tags
	for _, v := range operands {
		id, t = id.mix(v.id), t|v.tags
	}
	return id, t
}

func tuple(elems ...*value) *value { return newValue(tupleOf(elems)) }

func tupleOf(elems []*value) value {
	keys := slices.Clip(smallNumbers[:min(len(elems), len(smallNumbers))])
	for len(keys) < len(elems) {
		keys = append(keys, numberOf(len(keys)))
	}
	return value{kind: record, keys: keys, elems: elems, rest: zero}
}

// resultOf returns the value of a call with the given results.
func (s *state) resultOf(results []*value) *value {
	if len(results) == 1 {
		return results[0]
	}
	return s.run.arena.value(tupleOf(results))
}

func (s *state) sliceOf(array, offset, length *value, isFull bool) *value {
	a := s.run.arena
	return a.value(value{kind: slice, lo: int64(ir.Btoi(isFull)), elems: a.lists.make(3, array, length, offset)})
}

// ofItem returns v as a part of the given item, or v itself for none.
func (v *value) ofItem(item tags) *value {
	if item &= anyItem; item == 0 || v.tags&anyItem == item || v.isConstant() {
		return v
	}
	w := *v
	w.tags = v.tags&^anyItem | item
	return &w
}

// partOf returns v as a part of whole, whose item it belongs to unless it has one of its own.
func (v *value) partOf(whole *value) *value {
	if v.tags&anyItem != 0 {
		return v
	}
	return v.ofItem(whole.tags)
}

func (v *value) isConstant() bool { return v.isInteger() || v.kind == text }

func (v *value) isInteger() bool { return v.kind == zeroValue || v.kind == number }

// A truth is the value of a condition.
type truth uint8

const (
	no truth = iota
	maybe
	yes
)

func truthOf(b bool) truth {
	if b {
		return yes
	}
	return no
}

func (t truth) not() truth { return yes - t }

// or returns t as a value, which is open if t is not known.
func (t truth) or(open *value) *value {
	if t == maybe {
		return open
	}
	return boolOf(t == yes)
}

// isSet reports whether v differs from the zero value of its type.
func (v *value) isSet() truth {
	switch v.kind {
	case zeroValue:
		return no
	case symbol:
		return max(maybe, truthOf(v.nonzero || v.lo > 0 || v.hi < 0))
	case record:
		set := min(maybe, v.rest.isSet())
		for _, elem := range v.elems {
			set = max(set, elem.isSet())
		}
		return set
	case reply:
		return maybe
	}
	return yes
}

// equal reports whether x == y.
func equal(x, y *value) truth {
	if x.kind > y.kind {
		x, y = y, x
	}
	switch {
	case x.id == y.id:
		return yes
	case x == zero:
		return y.isSet().not()
	case y == zero:
		return x.isSet().not()
	case x.kind == symbol && y.kind == number:
		return min(maybe, truthOf(x.lo <= y.lo && y.lo <= x.hi))
	case x.kind == symbol, y.kind == reply, x.kind == record:
		return maybe
	case y.kind == fault:
		return y.matches(x)
	case y.kind == detail && x.isConstant():
		return y.elems[0].hasDetail(x, isEqual)
	case y.kind == detail:
		return maybe
	case x.kind == boxed && y.kind == boxed && x.name == y.name:
		return equal(x.elems[0], y.elems[0])
	}
	return no
}

// less reports whether x < y.
func less(x, y *value) truth {
	switch {
	case x.id == y.id:
		return no
	case x.kind > number || y.kind > number:
		return maybe
	case x.hi < y.lo:
		return yes
	case x.lo >= y.hi:
		return no
	}
	return maybe
}

// binary returns x op y.
func (a *arena) binary(op token.Token, x, y *value) *value {
	open := func() *value { return a.derive(hash(op), x, y) }
	test := func(t truth) *value {
		if t == maybe {
			return open()
		}
		return boolOf(t == yes)
	}
	switch op {
	case token.EQL:
		return test(equal(x, y))
	case token.NEQ:
		return test(equal(x, y).not())
	case token.LSS:
		return test(less(x, y))
	case token.GTR:
		return test(less(y, x))
	case token.LEQ:
		return test(less(y, x).not())
	case token.GEQ:
		return test(less(x, y).not())
	}
	if x.isInteger() && y.isInteger() {
		if n, ok := arithmetic(op, x.lo, y.lo); ok {
			return numberOf(n)
		}
	}
	switch {
	case op == token.SUB && y == zero:
		return x
	case op != token.ADD:
	case x == zero:
		return y
	case y == zero:
		return x
	case x.kind == text && y.kind == text:
		return textOf(x.name + y.name)
	case x.kind == text || y.kind == text:
		sum := open()
		sum.nonzero = true
		return sum
	case x.kind == symbol && y.kind == number && x.lo >= 0: // a counter
		sum := open()
		sum.lo = x.lo + y.lo
		return sum
	}
	return open()
}

func arithmetic(op token.Token, x, y int64) (int64, bool) {
	switch {
	case op == token.ADD:
		return x + y, true
	case op == token.SUB:
		return x - y, true
	case op == token.MUL:
		return x * y, true
	case op == token.QUO && y != 0:
		return x / y, true
	case op == token.REM && y != 0:
		return x % y, true
	case op == token.AND:
		return x & y, true
	case op == token.OR:
		return x | y, true
	case op == token.XOR:
		return x ^ y, true
	case op == token.AND_NOT:
		return x &^ y, true
	case op == token.SHL && y >= 0:
		return x << y, true
	case op == token.SHR && y >= 0:
		return x >> y, true
	}
	return 0, false
}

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
	case detail, reply:
		return v, maybe
	case record, table:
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
		return v.elems[0].object()
	}
	return v.id, nil
}

// address returns a pointer to the part key of what v refers to.
func (a *arena) address(v, key *value) *value {
	if v.kind == detail || v.kind == reply {
		return v
	}
	if v.kind == slice && v.elems[2] != zero {
		key = a.binary(token.ADD, key, v.elems[2])
	}
	root, path := v.object()
	if len(path) == 0 && key.isSmallNumber() {
		path = slices.Clip(smallNumbers[key.lo : key.lo+1]) // most paths are one field, and need no list of their own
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
	return v.lo >= 0 && v.lo < int64(len(smallNumbers)) && v == smallNumbers[v.lo]
}
