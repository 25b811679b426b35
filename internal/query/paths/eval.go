package paths

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// activation is the walk of one function from one entry state.
type activation struct {
	f      *ir.Func
	record *funcRecord
	params []value
	free   []value
	root   bool
	async  bool
	// excluded lists the edges that the arguments or the wiring rule out.
	excluded []cfg.Edge
	flags    []ir.Argument // see variant.flags
	// entryTxs counts the transactions that were open at entry.
	entryTxs int
	// tree is the internal tree that the root of the path is in.
	tree string
	// live holds the keys that the rest of the function may read.
	live cfg.KeySet
	// here is the call path of the latest event, which the states at its node share.
	here     []ir.Call
	pendings []pending
	// done holds the library calls that have a candidate, and pendSeen the keys of pendings.
	// The values say whether one of those is proven.
	done     map[*ir.Node]bool
	pendSeen map[pendingKey]bool

	// resolved is the latest call whose declared targets were looked up, and callees holds them.
	resolved *ir.Node
	callees  []target
	// indirect is the storage for the target of a function value, of which there is usually one.
	indirect [1]target

	// used holds the inherited bits of the path that the walk has read or cleared.
	used Bits

	// account is shared by all walks of this specialization.
	account *account

	observations localObservations
	// iterations holds the joined states of each loop; see widen.
	iterations map[digest]*State
	// shapes holds the digests of the nested structs returned so far; see widenResult.
	shapes []digest
	// deriving holds the calls that the current derivedContext query has visited.
	deriving []*ir.Node
	// losesTx reports whether the walk has lost sight of a transaction that may still be open.
	losesTx bool
	// run is nil except in the walk of [Transactions].
	run *run
}

type pendingKey struct {
	category   string
	tx         int
	bit        Bits
	node       *ir.Node
	isFallback bool
}

// addPending keeps the first pair with the key of p, and a proven one as the fallback of a doubtful one.
func (act *activation) addPending(p pending) {
	k := pendingKey{p.category, p.tx, p.bit, p.second.Node(), p.isFallback}
	switch isProven, isSeen := act.pendSeen[k]; {
	case isProven, p.second.isDoubtful && (isSeen || p.isFallback):
	case isSeen:
		p.isFallback = true
		act.addPending(p)
	default:
		if act.pendSeen == nil {
			act.pendSeen = map[pendingKey]bool{}
		}
		act.pendSeen[k] = !p.second.isDoubtful
		act.pendings = append(act.pendings, p)
	}
}

// markReported records that the effect of c has a candidate in this function, so
// that callers do not report it again.
func (act *activation) markReported(c *Candidate) {
	if act.done == nil {
		act.done = map[*ir.Node]bool{}
	}
	act.done[c.leaf()] = act.done[c.leaf()] || !c.IsDoubtful()
}

// unresolved returns the pending pairs that a caller may complete.
func (act *activation) unresolved() []pending {
	var out []pending
	for _, p := range act.pendings {
		switch isProven, isDone := act.done[p.second.Leaf()]; {
		case p.atFirst, !isDone:
			out = append(out, p)
		case !isProven && !p.second.isDoubtful:
			p.isFallback = true
			out = append(out, p)
		}
	}
	return out
}

// bounded limits the nesting of a, which keeps the set of abstract values finite. A value
// that nests another of its kind comes from recursion, and is cut sooner.
func (w *Walker) bounded(act *activation, a value) value {
	bound := limit.PathValueDepth
	if a.depth() > limit.RecursiveValueDepth.Max() && a.nests(a.name()) {
		bound = limit.RecursiveValueDepth
	}
	if w.Limits.Exceeds(bound, a.depth(), act.f.Symbol) {
		return a.trim(bound.Max())
	}
	return a
}

// eval returns the abstract value of v in state s.
func (w *Walker) eval(act *activation, s *State, v *ir.Value) value {
	if v == nil {
		return value{}
	}
	if v.Unit != nil {
		return w.evalJoined(act, s, v)
	}
	if v.Kind == ir.ValueChoice {
		return w.evalOnce(act, s, v)
	}
	return w.withAge(act, s, v, w.evalKind(act, s, v))
}

// nestedChoices holds the results for the choices inside the one that is being evaluated. Each of
// these statements doubles the paths through the expression for ctx, but adds only two values:
//
//	if id != "" { ctx = context.WithValue(ctx, idKey, id) }
type nestedChoices struct {
	depth  int
	values map[*ir.Value]value
	ages   map[*ir.Value]bool
}

// evalOnce is eval for a choice. The state does not change until the outermost one is done.
func (w *Walker) evalOnce(act *activation, s *State, v *ir.Value) value {
	nested := &w.nested
	if a, ok := nested.values[v]; ok {
		return a
	}
	if nested.depth++; nested.depth == 2 && nested.values == nil { // most choices contain none
		nested.values, nested.ages = map[*ir.Value]value{}, map[*ir.Value]bool{}
	}
	a := w.withAge(act, s, v, w.evalKind(act, s, v))
	if nested.depth--; nested.depth == 0 {
		*nested = nestedChoices{}
	} else {
		nested.values[v] = a
	}
	return a
}

// evalKind is like eval, but does not determine the age of v itself.
func (w *Walker) evalKind(act *activation, s *State, v *ir.Value) value {
	if tx := w.keptTx(act, s, v); tx.known() {
		return tx
	}
	switch v.Kind {
	case ir.ValueParam:
		if v.Index >= 0 && v.Index < len(act.params) {
			return orClass(act.params[v.Index], v.Class, false)
		}
	case ir.ValueFree:
		if v.Index >= 0 && v.Index < len(act.free) {
			return orClass(act.free[v.Index], v.Class, true)
		}
	case ir.ValueCall:
		if c := w.derivedContext(act, s, v); c.known() {
			return c
		}
		return orClass(s.val(v.Index, v.Result), v.Class, false)
	case ir.ValueField:
		return w.evalField(act, s, v)
	case ir.ValueGlobal:
		return orClass(value{}, v.Class, true)
	case ir.ValueNil:
		switch v.Class {
		case catalog.Tx, catalog.Either, catalog.Pool:
			return value{kind: nilHandle}
		}
	case ir.ValueSQL:
		return w.valueOf(v, sqlText, nil)
	case ir.ValueFunc:
		return w.valueOf(v, closure, nil)
	case ir.ValueClosure:
		return w.evalClosure(act, s, v)
	case ir.ValueChoice:
		return w.evalChoice(act, s, v)
	case ir.ValueStruct:
		return w.evalStruct(act, s, v)
	case ir.ValueCell:
		return w.eval(act, s, v.Of[0])
	case ir.ValueCtxValue:
		if c := w.eval(act, s, v.Of[0]); c.isContext() {
			return c.lookup(v.Name)
		} else if !c.isInformative() && v.Class == catalog.Tx && len(s.Txs) > 0 {
			return s.innermost()
		}
	case ir.ValueWithValue:
		return w.evalWithValue(act, s, v)
	}
	return value{}
}

// evalAll applies eval to each of list. It returns nil if no result is known.
func evalAll(list []*ir.Value, eval func(*ir.Value) value) []value {
	var out []value
	for i, v := range list {
		if a := eval(v); a.isInformative() {
			if out == nil {
				out = make([]value, len(list))
			}
			out[i] = a
		}
	}
	return out
}

// orClass returns a if it is known, and otherwise the value implied by the type
// class c. A stored handle that may be either a pool or a transaction is assumed to
// be a pool, because transactions are rarely stored.
func orClass(a value, c catalog.Class, kept bool) value {
	if a.known() {
		return a
	}
	if c == catalog.Pool {
		a.kind = pool
	}
	if c == catalog.Either && kept {
		a.kind = assumedPool
	}
	return a
}

func (w *Walker) evalField(act *activation, s *State, v *ir.Value) value {
	if v.Name == "<-" {
		if got := w.received(act, v.Of[0]); got.known() {
			return got
		}
	}
	base := w.eval(act, s, v.Of[0])
	switch base.kind {
	case record:
		if v.Name == "[]" { // a slice is represented by its elements
			return base
		}
		if i := slices.Index(base.names(), v.Name); i >= 0 {
			return base.elems()[i]
		}
	case txHandle: // type Txn struct{ *sql.Tx }
		if v.Class == catalog.Tx || v.Class == catalog.Either || v.Name == "[]" || base.from == ofUnit {
			return base
		}
	case outboxPub:
		return base
	case oneOf, closure:
		if v.Name == "[]" {
			return base
		}
	case pool, assumedPool:
		if v.Class != catalog.Tx && v.Class != "" {
			return base
		}
	case ctxOf, outboxCtx:
		if v.Class != "" || v.Name == "Context" {
			return base.elems()[0]
		}
	}
	return orClass(value{}, v.Class, true)
}

func (w *Walker) evalClosure(act *activation, s *State, v *ir.Value) value {
	defer w.stack.cut(len(w.stack))
	captured := w.stack.push(len(v.Of))
	for i, x := range v.Of {
		switch a := w.eval(act, s, x); {
		case !a.isInformative():
		case a.kind == assumedPool, a.kind == pool && len(s.Txs) == 0:
			// It bypasses no transaction, and omitting it lets more summaries be shared.
		default:
			captured[i] = a
		}
	}
	if !slices.ContainsFunc(captured, value.isInformative) {
		captured = nil
	}
	return w.bounded(act, w.valueOf(v, closure, captured))
}

// valueOf returns the function or text that v names, with a copy of the given elements. Most
// states give it the same ones, and share a value.
func (w *Walker) valueOf(v *ir.Value, kind valueKind, elems []value) value {
	a := w.latestValues[v]
	if !a.known() || !slices.Equal(a.elems(), elems) {
		a = newValue(kind, v.Name, nil, slices.Clone(elems))
		w.latestValues[v] = a
	}
	return a
}

func (w *Walker) evalStruct(act *activation, s *State, v *ir.Value) value {
	names, of := w.optionFields(act, v.Owner)
	var olderNames []string
	var olderValues []value
	for i, n := range v.Names {
		switch a := w.eval(act, s, v.Of[i]); {
		case a.known() && !a.isPool():
			names, of = append(names, n), append(of, a)
		case a.isPool() && len(v.Names)+len(of) == 1 && v.Of[i].Class == catalog.Either:
			return a // a wrapper of one handle, such as sqlc's Queries
		case a.from == older && v.Of[i].Kind == ir.ValueStruct:
			olderNames, olderValues = append(olderNames, n), append(olderValues, a)
		}
	}
	if slices.ContainsFunc(of, value.hasTx) { // the age of the struct no longer tells that of these fields
		names, of = append(names, olderNames...), append(of, olderValues...)
	}
	if len(of) == 0 {
		return orClass(value{}, v.Class, true)
	}
	if len(of) == 1 && of[0].kind == outboxPub {
		return of[0] // a decorated outbox publisher is still an outbox publisher
	}
	return w.bounded(act, newValue(record, v.Owner, names, of))
}
