package outcome

import (
	"math"
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
)

// This file defines the values of the evaluator. A value is a tree: its leaves are constants, and
// symbols for what is not known. Each node has an id, a hash of the way in which it was computed, so that
// two trees are compared in one step, even if they belong to different runs. operators.go computes
// with values, and objects.go reads and replaces their parts.

// A kind is the form of a value. The comments name the fields and accessors that apply to it.
//
// The order matters: the kinds up to number may be integers, and equal sorts its operands by kind.
type kind uint8

const (
	symbol    kind = iota // not known, apart from nonzero and, for an integer, lo and hi
	zeroValue             // nil, false, 0, "" or a struct of those
	number                // integer(), which is 1 for true
	text                  // name
	pointer               // to the part keys of the object root
	record                // a struct, array or tuple with elems at keys, and otherwise the parts of rest
	table                 // the same for the contents of a map
	queue                 // the contents of a channel: elems, with the capacity rest; it may be closed
	slice                 // sliceArray(), sliceLength() and sliceOffset(); it may be full
	closure               // the function name with the bindings elems
	boxed                 // unboxed() as an interface with the dynamic type name; it may be unread
	sentinel              // the error in the variable name, with the message elems[0] if it is a plain one
	wrapper               // an error with the message name, made from elems; it may be unread
	fault                 // the error of the subject, with its cause
	detail                // the message, code or another property of describedError()
	reply                 // any other result of the subject, or its field name; it reports an outcome
	context               // derived from parentContext(), with a key and a value, or cancelled through the object root
	canceller             // cancels the context with the given root
	done                  // the Done channel of parentContext()
)

// A trait is a property that values of some kinds have. No value has more than one.
type trait uint8

const (
	// closed marks a queue whose channel is closed.
	closed trait = iota + 1
	// full marks a slice without spare capacity, so that an append copies it.
	full
	// unread marks a value with code that was not read: a wrapper that a library has made, or a boxed
	// value that may have further methods.
	unread
	// mayBeTrue and mayBeFalse mark a symbol that compares an assumed state with a part of the message.
	// Some message differs from that state, and so gives the comparison this value.
	mayBeTrue
	mayBeFalse
	// timed marks a context that has a timeout.
	timed
	// detached marks a symbol for a context that is not known to have a parent, such as context.Background().
	detached
)

// traitIf returns t if a value has it, and otherwise none.
func traitIf(has bool, t trait) trait {
	if has {
		return t
	}
	return 0
}

// Tags say what a value was computed from.
type tags uint8

const (
	told      tags = 1 << iota // the outcome of the subject
	ownItem                    // the item of a batch for which the subject was called
	otherItem                  // a later item
	inRow                      // the row that the subject has found, if the run assumes one of its columns
	reloaded                   // what a store or service has answered to data of ownItem, which may be that item again

	anyItem = ownItem | otherItem
)

// A value is immutable. Two values with the same id are equal.
type value struct {
	id   hash
	kind kind
	tags tags

	nonzero bool // a symbol that is known to differ from the zero value
	joined  bool // a symbol that stands for the values of several paths

	trait   trait
	cause   cause   // of a fault
	outcome Outcome // of a reply

	// lo and hi are the inclusive bounds of an integer. They are equal for a constant.
	lo, hi int64

	root        hash
	name        string
	keys, elems []*value
	rest        *value
}

// integer returns the constant v, for which isInteger holds.
func (v *value) integer() int64 { return v.lo }

// The parts of a slice, in the order in which sliceOf stores them.
func (v *value) sliceArray() *value  { return v.elems[0] }
func (v *value) sliceLength() *value { return v.elems[1] }
func (v *value) sliceOffset() *value { return v.elems[2] }

// unboxed returns the dynamic value of the interface v.
func (v *value) unboxed() *value { return v.elems[0] }

// describedError returns the error of which v is a detail.
func (v *value) describedError() *value { return v.elems[0] }

// parentContext returns the context from which v is derived, or whose Done channel it is.
func (v *value) parentContext() *value { return v.elems[0] }

// variant returns the number that tells v from other values of its kind with the same parts. A kind uses
// at most one of the fields that it adds.
func (v *value) variant() int64 {
	return v.lo + int64(v.cause) + int64(v.outcome) + int64(ir.Btoi(v.trait != 0))
}

// A hash identifies a computation. It does not depend on the run, so a run can compare its values
// with those of the baseline.
type hash uint64

// mix returns a hash of h followed by x. at and named do the same for a number and a string.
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

// identify computes the id of v. The tags do not count: they say where a value came from, not what it is.
func (v *value) identify() {
	v.id = v.root.at(int(v.kind)).mix(hash(v.variant())).named(v.name)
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

	// smallNumbers are shared, since they are the keys of all fields and most indices.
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

// symbolOf returns a value of which nothing is known. If it is an integer, it may be any.
func symbolOf(id hash, t tags) value {
	return value{id: id, tags: t, lo: math.MinInt64, hi: math.MaxInt64}
}

// derive returns the symbol for the result of the operation id.
func derive(id hash, operands ...*value) *value { return newSymbol(derivation(id, operands)) }

// derivation returns the id and the tags of the result of the operation id.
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

// sliceOf returns the slice array[offset:offset+length]. isFull says that it has no spare capacity.
func (s *state) sliceOf(array, offset, length *value, isFull bool) *value {
	a := s.run.arena
	return a.value(value{kind: slice, trait: traitIf(isFull, full), elems: takePadded(&a.lists, 3, array, length, offset)})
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

// hasBounds reports whether lo and hi apply to v.
func (v *value) hasBounds() bool { return v.kind <= number }
