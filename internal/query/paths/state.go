package paths

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
)

// Bits is a set of typestate flags whose meaning a rule defines.
type Bits uint32

const allBits = ^Bits(0)

// Tx is a transaction that is open on a path. Local bits were set in this
// function or its callees, Inherited ones before it was entered.
type Tx struct {
	id               int
	Local, Inherited Bits
	// nested is the id of the transaction that this one is a savepoint of, plus
	// one; 0 for none.
	nested int
	// Outer reports whether the transaction was begun by a caller of the root function.
	Outer bool
	// implicit reports whether the transaction has no handle of its own, as with a
	// BEGIN statement.
	implicit bool
	// inNewSession reports whether its function has also started its session, which no older value can hold.
	inNewSession bool
	// onConn reports whether it was begun on a single connection, whose own statements join it.
	onConn bool
	// mayNest reports whether it was begun on a handle that may be another open transaction.
	mayNest bool
	// unit is set if the generated package dbtx has begun it.
	unit unitState
	// keptIn holds the fields to which a setter has assigned it, and mayBeKeptIn those to
	// which one has assigned an unknown handle.
	keptIn, mayBeKeptIn fieldSet
	// begun identifies the calls from this function to the Begin. It is set only in the walk
	// of [Transactions], and is 0 if a caller began the transaction.
	begun digest
}

// Has reports whether any of the bits is set.
func (t *Tx) Has(b Bits) bool { return (t.Local|t.Inherited)&b != 0 }

type scopedBit struct {
	tx  int32 // id, -1 for the path itself
	bit Bits
}

// State is the abstract state of one path through a function. Local bits were set
// in the function or its callees, and Inherited bits before it was entered.
type State struct {
	Local, Inherited Bits
	Txs              []Tx
	outcomes         outcomes
	defers           uint64
	vals             []nodeVals
	loops            []loop
	// failed reports whether the path follows the error branch of a call.
	failed bool
	// expected reports whether the code tested for that specific error.
	expected bool
	// appends reports whether the current loop iteration has appended to a slice or
	// map.
	appends bool
	sweep   uint32 // see statePool
	witness witnesses
}

// loop holds the bits set before an enclosing loop and those set by its earlier
// iterations. Iterations handle different items, so their effects are not paired.
type loop struct {
	head            int
	before, earlier Bits
	txs             []txLoop // shared by the copies of a state; see ownLoops
}

// txLoop is the loop state of one transaction.
type txLoop struct {
	id              int
	before, earlier Bits
}

type nodeVals struct {
	node int
	of   []value
}

// local returns the local bits of the transaction at index tx, or of the path if tx
// is negative.
func (s *State) local(tx int) Bits {
	if tx >= 0 {
		return s.Txs[tx].Local
	}
	return s.Local
}

// inherits is like [State.local] but reports whether a caller set one of the bits.
func (act *activation) inherits(s *State, tx int, b Bits) bool {
	if tx >= 0 {
		return s.Txs[tx].Inherited&b != 0
	}
	act.used |= b
	return s.Inherited&b != 0
}

func (s *State) clone() *State { return new(State).assign(s) }

// assign makes s a copy of t, reusing its memory, and returns s.
func (s *State) assign(t *State) *State {
	s.Local, s.Inherited, s.defers = t.Local, t.Inherited, t.defers
	s.failed, s.expected, s.appends = t.failed, t.expected, t.appends
	overwrite(&s.Txs, t.Txs)
	overwrite(&s.outcomes, t.outcomes)
	overwrite(&s.vals, t.vals)
	overwrite(&s.loops, t.loops)
	overwrite(&s.witness, t.witness)
	return s
}

// overwrite makes *to a copy of from. The lists of a state are so short that a loop beats the built-in copy.
func overwrite[S ~[]E, E any](to *S, from S) {
	if cap(*to) < len(from) {
		*to = slices.Clone(from)
		return
	}
	*to = (*to)[:len(from)]
	for i := range *to {
		(*to)[i] = from[i]
	}
}

// set sets a bit of the path (tx -1) or of the transaction at an index.
// The bits in sets have a witness for each site, so theirs need no fallback from another.
func (s *State) set(tx int, b Bits, w *lazyWitness, latest, sets Bits) {
	id, have := -1, &s.Local
	if tx >= 0 {
		id, have = s.Txs[tx].id, &s.Txs[tx].Local
	}
	for bit := Bits(1); bit != 0 && bit <= b; bit <<= 1 {
		if b&bit == 0 {
			continue
		}
		switch k := (scopedBit{int32(id), bit}); {
		case *have&bit == 0: // discard the witness of an earlier iteration
			s.witness.drop(func(other scopedBit) bool { return other == k })
			s.witness.put(k, w, latest)
		case bit&latest&sets != 0:
			s.witness.replace(k, w)
		default:
			s.witness.put(k, w, latest)
		}
	}
	*have |= b
}

// clear clears b on the path, whether local or inherited.
func (act *activation) clear(s *State, b Bits) {
	act.used |= b
	s.Local &^= b
	s.Inherited &^= b
	s.witness.drop(func(k scopedBit) bool { return k.tx < 0 && k.bit&b != 0 })
}

// ClearLocal clears b where it was set by this function or its callees.
func (s *State) ClearLocal(b Bits) {
	s.Local &^= b
	s.witness.drop(func(k scopedBit) bool { return k.tx < 0 && k.bit&b&^s.Inherited != 0 })
}

// dropStaleWitnesses drops the witnesses of those of bits that are no longer set.
func (s *State) dropStaleWitnesses(bits Bits) {
	if gone := bits &^ (s.Local | s.Inherited | s.EarlierIterations()); gone != 0 {
		s.witness.drop(func(k scopedBit) bool { return k.tx < 0 && k.bit&gone != 0 })
	}
}

// clearOnSuccess removes the call at node as a witness of bits because it
// succeeded, and clears the bits that have no other witness.
func (s *State) clearOnSuccess(node int, bits Bits) {
	for bit := Bits(1); bit != 0 && bit <= bits; bit <<= 1 {
		if s.Local&bits&bit == 0 {
			continue
		}
		all := s.witness.all(bit)
		if len(all) > 0 && !slices.ContainsFunc(all, func(x *lazyWitness) bool { return x.call.Node.ID == node }) {
			continue
		}
		var others *lazyWitness
		for _, x := range all {
			if x.call.Node.ID != node {
				others = others.union(x)
			}
		}
		if others != nil {
			s.witness.replace(scopedBit{-1, bit}, others)
		} else {
			s.Local &^= bit
			s.witness.drop(func(k scopedBit) bool { return k == scopedBit{-1, bit} })
		}
	}
}

// onErrorPath reports whether the path follows a failed call with no durable effect
// since. Errors that the code tests for, such as sql.ErrNoRows, do not count.
func (s *State) onErrorPath() bool { return s.failed && !s.expected }

// resetPath clears the path's bits but not those of its transactions.
func (s *State) resetPath() {
	s.Local, s.Inherited = 0, 0
	s.witness.drop(func(k scopedBit) bool { return k.tx < 0 })
	for i := range s.ownLoops() {
		s.loops[i].before, s.loops[i].earlier = 0, 0
	}
}

// resetAll clears the bits and witnesses of the path and of all its transactions.
func (s *State) resetAll() {
	s.resetPath()
	for i := range s.Txs {
		s.Txs[i].Local, s.Txs[i].Inherited = 0, 0
	}
	s.witness.drop(func(scopedBit) bool { return true })
	for i := range s.ownLoops() {
		for k := range s.loops[i].txs {
			s.loops[i].txs[k].before, s.loops[i].txs[k].earlier = 0, 0
		}
	}
}

// findWitness returns the witness of a bit of the path (tx -1) or of the transaction at an index, or nil.
func (s *State) findWitness(tx int, b Bits) *lazyWitness {
	id := -1
	if tx >= 0 {
		id = s.Txs[tx].id
	}
	return s.witness.find(scopedBit{int32(id), b})
}

func (s *State) witnessOf(tx int, b Bits) (Witness, bool) {
	if l := s.findWitness(tx, b); l != nil {
		return l.get(), true
	}
	return Witness{}, false
}

func (s *State) txIndex(id int) int { return indexOfTx(s.Txs, id) }

func indexOfTx(txs []Tx, id int) int {
	for i := range txs {
		if txs[i].id == id {
			return i
		}
	}
	return -1
}

// innermost returns the latest open transaction, as a guess for an unknown handle.
func (s *State) innermost() value {
	return value{kind: txHandle, from: guessed, tx: s.Txs[len(s.Txs)-1].id}
}

// calleeEntry returns a state with the transactions of s as a callee sees them, without their
// bits, and their new IDs.
func (w *Walker) calleeEntry(s *State) (entry *State, ids renaming) {
	entry = w.pool.clone(&State{Txs: s.Txs})
	for i := range entry.Txs {
		t := &entry.Txs[i]
		ids.set(t.id, i)
		t.id, t.nested = i, s.txIndex(t.nested-1)+1
		t.Local, t.Inherited, t.begun = 0, 0, 0
	}
	return entry, ids
}

// open adds a transaction and returns its index. The oldest is forgotten when
// too many are open, which happens only on paths that leak them.
func (s *State) open(outer bool) int {
	if len(s.Txs) >= limit.OpenTransactions.Max() {
		s.close(0)
	}
	id := 0
	for s.txIndex(id) >= 0 {
		id++
	}
	s.forgetClosedTxs()
	s.Txs = append(s.Txs, Tx{id: id, Outer: outer})
	return len(s.Txs) - 1
}

// forgetClosedTxs makes the handles of closed transactions unknown, so that their
// IDs can be reused.
func (s *State) forgetClosedTxs() {
	var ids renaming
	for _, t := range s.Txs {
		ids.set(t.id, t.id)
	}
	for _, v := range slices.Clone(s.vals) {
		s.setVals(v.node, renameAll(v.of, ids))
	}
}

func (s *State) close(tx int) {
	id := s.Txs[tx].id
	s.Txs = slices.Delete(s.Txs, tx, tx+1)
	s.witness.drop(func(k scopedBit) bool { return int(k.tx) == id })
}

func (s *State) outcomeOf(k ir.Key) ir.Outcome { return s.outcomes.of(k) }

func (s *State) setOutcome(k ir.Key, o ir.Outcome) { s.outcomes.set(k, o) }

// dropDead drops the outcomes and call results that are not live.
func (s *State) dropDead(live cfg.KeySet) {
	s.outcomes.keep(func(k ir.Key) bool { return isCarried(k) || live.Has(k) })
	if len(s.vals) > 0 {
		s.vals = slices.DeleteFunc(s.vals, func(v nodeVals) bool { return !live.Has(cfg.ResultsKey(v.node)) })
	}
}

func (s *State) val(node, result int) value {
	for _, v := range s.vals {
		if v.node == node && result < len(v.of) {
			return v.of[result]
		}
	}
	return value{}
}

func (s *State) setVals(node int, of []value) {
	i := 0
	for i < len(s.vals) && s.vals[i].node < node {
		i++
	}
	switch isSet := i < len(s.vals) && s.vals[i].node == node; {
	case !slices.ContainsFunc(of, value.isInformative):
		if isSet {
			s.vals = slices.Delete(s.vals, i, i+1)
		}
	case isSet:
		s.vals[i].of = of
	default:
		s.vals = slices.Insert(s.vals, i, nodeVals{node, of})
	}
}

// key returns the digest of s without its witnesses and the ignored bits. It is computed for
// each state at each step, so small fields share a word.
func (s *State) key(ignored Bits) digest {
	d := digest(0).bits(s.Local&^ignored, s.Inherited&^ignored).add(s.defers)
	d = d.int(len(s.vals)<<16 | len(s.loops)<<8 | len(s.Txs)<<3 | ir.Btoi(s.failed)<<2 | ir.Btoi(s.expected)<<1 | ir.Btoi(s.appends))
	for i := range s.Txs {
		t := &s.Txs[i]
		flags := ir.Btoi(t.Outer)<<4 | ir.Btoi(t.implicit)<<3 | ir.Btoi(t.inNewSession)<<2 | ir.Btoi(t.onConn)<<1 | ir.Btoi(t.mayNest)
		d = d.int(t.id<<24|t.nested<<16|int(t.unit)<<8|flags).bits(t.Local&^ignored, t.Inherited&^ignored)
		d = d.add(uint64(t.keptIn)<<32 | uint64(t.mayBeKeptIn)).add(uint64(t.begun))
	}
	for i := range s.loops {
		l := &s.loops[i]
		d = d.int(l.head<<8|len(l.txs)).bits(l.before&^ignored, l.earlier&^ignored)
		for _, t := range l.txs {
			d = d.int(t.id).bits(t.before&^ignored, t.earlier&^ignored)
		}
	}
	for _, v := range s.vals {
		d = d.int(v.node).values(v.of)
	}
	for _, o := range s.outcomes {
		d = d.int(o.code()<<2 | int(o.out))
	}
	return d
}

// assumeMatch records the comparison with a constant implied by successor succ of
// b. It returns false if an earlier comparison of the same value contradicts it.
// Comparisons are forgotten on back edges.
func (s *State) assumeMatch(b *ir.Block, succ int) bool {
	if slices.Contains(b.Loops, b.Succs[succ]) {
		s.outcomes.keep(func(k ir.Key) bool { return k.Kind != ir.KeyCase })
	}
	if b.If == nil || len(b.If.Excludes) == 0 || succ != b.If.CaseSide {
		return true
	}
	if s.outcomeOf(b.If.Case) == ir.No {
		return false
	}
	for _, k := range b.If.Excludes {
		s.setOutcome(k, ir.No)
	}
	return true
}

func (s *State) source(src ir.OutcomeSource) ir.Outcome {
	if src.Const != ir.Unknown {
		return src.Const
	}
	outcome := s.outcomeOf(src.Key)
	switch {
	case src.Negated && outcome == ir.Yes:
		return ir.No
	case src.Negated && outcome == ir.No:
		return ir.Yes
	}
	return outcome
}

// assignPhis performs the phi assignments of b, in parallel, for the edge from pred.
func (s *State) assignPhis(b *ir.Block, pred int) {
	if len(b.Phis) == 0 {
		return
	}
	edge := slices.Index(b.Preds, pred)
	if edge < 0 {
		return
	}
	outcomes := make([]ir.Outcome, len(b.Phis))
	for i, phi := range b.Phis {
		outcomes[i] = s.source(phi.From[edge])
	}
	for i, phi := range b.Phis {
		s.setOutcome(phi.Key, outcomes[i])
	}
}
