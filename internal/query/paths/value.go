package paths

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
)

// valueKind classifies an abstract value.
type valueKind byte

const (
	unknown     valueKind = iota
	pool                  // writes outside any transaction
	assumedPool           // a stored handle whose type also admits a transaction
	param                 // a parameter of the root that may be either
	session               // a context that belongs to whichever transaction its session starts
	txHandle              // an open transaction
	closure               // a function with captured values
	record                // a struct with known fields
	ctxOf                 // a context that carries a handle
	outboxCtx             // a context that also carries the transaction of a generated outbox
	outboxPub             // a publisher that writes through a handle
	oneOf                 // one of several functions
	sqlText               // a SQL text that a function is given
	nilHandle             // no handle: nil was given where one could be
)

// A provenance relates a value to the open transactions.
type provenance byte

const (
	traced  provenance = iota // the kind says all that is known
	older                     // the value existed before they began, and holds none of them
	guessed                   // a txHandle that may also be another transaction or a pool
	ofUnit                    // a txHandle that the generated package dbtx has begun
)

// value is the abstract value of an expression on one path. Only database handles,
// functions, SQL text and the structs and contexts that hold them are tracked.
type value struct {
	kind valueKind
	from provenance
	tx   int
	// parts is nil for a simple value. The walk copies values all the time, so they are kept small.
	parts *valueParts
}

// valueParts holds the contents of a named or composite value. It is immutable.
type valueParts struct {
	// name is the function of a closure, the type of a record, the text of a sqlText,
	// or the key under which a ctxOf has its only transaction.
	name  string
	names []string
	elems []value
	// digest is a hash of name, names and elems.
	digest digest
	// holdsTx reports whether a transaction occurs among the nested values.
	holdsTx bool
	depth   int32
}

// newValue returns a named or composite value and computes its digest.
func newValue(k valueKind, name string, names []string, of []value) value {
	p := &valueParts{name: name, names: names, elems: of, digest: digest(0).string(name).values(of)}
	for _, field := range names {
		p.digest = p.digest.string(field)
	}
	for _, x := range of {
		p.holdsTx = p.holdsTx || x.hasTx()
		p.depth = max(p.depth, x.contents().depth+1)
	}
	return value{kind: k, parts: p}
}

var noParts valueParts

func (a value) contents() *valueParts {
	if a.parts == nil {
		return &noParts
	}
	return a.parts
}

func (a value) name() string    { return a.contents().name }
func (a value) names() []string { return a.contents().names }
func (a value) elems() []value  { return a.contents().elems }
func (a value) digest() digest  { return a.contents().digest }
func (a value) holdsTx() bool   { return a.contents().holdsTx }
func (a value) depth() int      { return int(a.contents().depth) }

func (a value) known() bool { return a.kind != unknown }

// isInformative reports whether the kind or the age of a is known.
func (a value) isInformative() bool { return a.known() || a.from == older }

func (a value) isPool() bool { return a.kind == pool || a.kind == assumedPool }

func (a value) isContext() bool { return a.kind == ctxOf || a.kind == outboxCtx }

// hasTx reports whether a is or contains a transaction.
func (a value) hasTx() bool { return a.kind == txHandle || a.holdsTx() }

// rename maps transaction ids; one without a mapping becomes unknown.
func (a value) rename(ids renaming) value {
	if a.kind == txHandle {
		id, ok := ids.get(a.tx)
		if !ok {
			return value{}
		}
		a.tx = id
		return a
	}
	if !a.holdsTx() {
		return a
	}
	of := make([]value, len(a.elems()))
	for i, x := range a.elems() {
		of[i] = x.rename(ids)
	}
	return newValue(a.kind, a.name(), a.names(), of)
}

// asGuess returns a with each transaction in it marked as one that may also be a pool.
func (a value) asGuess() value {
	switch {
	case a.kind == txHandle:
		a.from = guessed
	case a.holdsTx():
		return newValue(a.kind, a.name(), a.names(), slicex.Map(a.elems(), value.asGuess))
	}
	return a
}

// handle returns the most specific database handle that a is or contains.
func (a value) handle() value {
	switch a.kind {
	case txHandle, pool, assumedPool, param, session:
		return a
	case record, ctxOf, outboxCtx, outboxPub, oneOf:
		best := value{}
		for _, x := range a.elems() {
			if h := x.handle(); moreSpecific(h, best) {
				best = h
			}
		}
		return best
	}
	return value{}
}

// moreSpecific reports whether a is more informative than b. For example, a
// transaction outranks a pool.
func moreSpecific(a, b value) bool { return rank(a) > rank(b) }

func rank(a value) int {
	switch a.kind {
	case txHandle:
		return 6
	case outboxPub:
		return 5
	case ctxOf, outboxCtx, record:
		return 4
	case closure, oneOf, session:
		return 3
	case pool, assumedPool:
		return 2
	case param:
		return 1
	}
	return 0
}

// collectTxs adds the IDs of the transactions in a to out.
func (a value) collectTxs(out map[int]bool) {
	if a.kind == txHandle {
		out[a.tx] = true
	}
	if !a.holdsTx() {
		return
	}
	for _, x := range a.elems() {
		x.collectTxs(out)
	}
}

// outbox returns the outbox publisher that a is or decorates, if any.
func (a value) outbox() (value, bool) {
	switch a.kind {
	case outboxPub:
		return a, true
	case record:
		for _, x := range a.elems() {
			if o, ok := x.outbox(); ok {
				return o, true
			}
		}
	}
	return value{}, false
}

// trim returns a without the values nested more than depth levels deep.
func (a value) trim(depth int) value {
	if a.depth() <= depth {
		return a
	}
	if depth == 0 {
		switch a.kind {
		case closure:
			return newValue(closure, a.name(), nil, nil)
		case ctxOf, outboxCtx, outboxPub:
			return a
		}
		return value{}
	}
	of := make([]value, len(a.elems()))
	for i, x := range a.elems() {
		of[i] = x.trim(depth - 1)
	}
	return newValue(a.kind, a.name(), a.names(), of)
}

// nests reports whether a value with the given name occurs inside a.
func (a value) nests(name string) bool {
	return slices.ContainsFunc(a.elems(), func(x value) bool { return x.name() == name || x.nests(name) })
}
