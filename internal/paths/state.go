package paths

import (
	"slices"
	"sort"
	"strconv"
	"strings"

	"github.com/deliverylint/deliverylint/internal/cfg"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/limit"
)

// Bits is a set of typestate flags whose meaning a rule defines.
type Bits uint32

// Tx is a transaction that is open on a path. Local bits were set in this
// function or its callees, Inherited ones before it was entered.
type Tx struct {
	id int
	// Outer reports whether the transaction was begun by a caller of the root function.
	Outer            bool
	Local, Inherited Bits
	// nested is the id of the transaction that this one is a savepoint of, plus
	// one; 0 for none.
	nested int
	// implicit reports whether the transaction has no handle of its own, as with a
	// BEGIN statement.
	implicit bool
}

// Has reports whether any of the bits is set.
func (t *Tx) Has(b Bits) bool { return (t.Local|t.Inherited)&b != 0 }

type scopedBit struct {
	tx  int // id, -1 for the path itself
	bit Bits
}

type outcome struct {
	key ir.Key
	out ir.Outcome
}

// State is the abstract state of one path through a function. Local bits were set
// in the function or its callees, and Inherited bits before it was entered.
type State struct {
	Local, Inherited Bits
	Txs              []Tx
	outcomes         []outcome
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
	witness witnesses
}

// loop holds the bits set before an enclosing loop and those set by its earlier
// iterations. Iterations handle different items, so their effects are not paired.
type loop struct {
	head            int
	before, earlier Bits
	txs             []txLoop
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

// Has reports whether any of the bits is set on the path.
func (s *State) Has(b Bits) bool { return (s.Local|s.Inherited)&b != 0 }

func (s *State) clone() *State {
	c := *s
	c.Txs = append([]Tx(nil), s.Txs...)
	c.outcomes = append([]outcome(nil), s.outcomes...)
	c.vals = append([]nodeVals(nil), s.vals...)
	c.loops = append([]loop(nil), s.loops...)
	for i := range c.loops {
		c.loops[i].txs = append([]txLoop(nil), c.loops[i].txs...)
	}
	c.witness = slices.Clone(s.witness)
	return &c
}

// set sets a bit of the path (tx -1) or of the transaction at an index.
func (s *State) set(tx int, b Bits, w Witness, latest Bits) {
	id, have := -1, &s.Local
	if tx >= 0 {
		id, have = s.Txs[tx].id, &s.Txs[tx].Local
	}
	for bit := Bits(1); bit != 0 && bit <= b; bit <<= 1 {
		if b&bit == 0 {
			continue
		}
		if *have&bit == 0 { // discard the witness of an earlier iteration
			s.witness.drop(func(k scopedBit) bool { return k == scopedBit{id, bit} })
		}
		s.witness.put(scopedBit{id, bit}, w, latest)
	}
	*have |= b
}

// Clear clears b on the path, whether local or inherited.
func (s *State) Clear(b Bits) {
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
		s.witness = slices.DeleteFunc(s.witness, func(x bitWitness) bool {
			return x.scopedBit == scopedBit{-1, bit} && x.Node() != nil && x.Node().ID == node
		})
		if _, ok := s.witness.get(scopedBit{-1, bit}); !ok {
			s.Local &^= bit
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
	for i := range s.loops {
		s.loops[i].before, s.loops[i].earlier = 0, 0
	}
}

func (s *State) witnessOf(tx int, b Bits) (Witness, bool) {
	id := -1
	if tx >= 0 {
		id = s.Txs[tx].id
	}
	return s.witness.get(scopedBit{id, b})
}

func (s *State) txIndex(id int) int {
	for i := range s.Txs {
		if s.Txs[i].id == id {
			return i
		}
	}
	return -1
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
	s.dropVals(id)
	s.Txs = append(s.Txs, Tx{id: id, Outer: outer})
	return len(s.Txs) - 1
}

// dropVals forgets values that name an old transaction of the same id.
func (s *State) dropVals(id int) {
	for i, v := range s.vals {
		of := make([]value, len(v.of))
		ids := map[int]int{}
		for _, t := range s.Txs {
			ids[t.id] = t.id
		}
		delete(ids, id)
		for j, a := range v.of {
			of[j] = a.rename(ids)
		}
		s.vals[i].of = of
	}
}

func (s *State) close(tx int) {
	id := s.Txs[tx].id
	s.Txs = append(append([]Tx(nil), s.Txs[:tx]...), s.Txs[tx+1:]...)
	s.witness.drop(func(k scopedBit) bool { return k.tx == id })
}

func (s *State) outcomeOf(k ir.Key) ir.Outcome {
	for _, o := range s.outcomes {
		if o.key == k {
			return o.out
		}
	}
	return ir.Unknown
}

func (s *State) setOutcome(k ir.Key, o ir.Outcome) {
	if k.Kind == 0 {
		return
	}
	for i := range s.outcomes {
		if s.outcomes[i].key == k {
			if o == ir.Unknown {
				s.outcomes = append(s.outcomes[:i:i], s.outcomes[i+1:]...)
			} else {
				s.outcomes[i].out = o
			}
			return
		}
	}
	if o == ir.Unknown {
		return
	}
	s.outcomes = append(s.outcomes, outcome{k, o})
	sort.Slice(s.outcomes, func(i, j int) bool { return lessKey(s.outcomes[i].key, s.outcomes[j].key) })
}

// dropDead drops the outcomes of keys that are not live.
func (s *State) dropDead(live cfg.KeySet) {
	out := s.outcomes[:0:0]
	for _, o := range s.outcomes {
		if live.Has(o.key) {
			out = append(out, o)
		}
	}
	s.outcomes = out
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
	known := false
	for _, a := range of {
		known = known || a.known()
	}
	for i, v := range s.vals {
		if v.node == node {
			s.vals = append(s.vals[:i:i], s.vals[i+1:]...)
			break
		}
	}
	if !known {
		return
	}
	s.vals = append(s.vals, nodeVals{node, of})
	sort.Slice(s.vals, func(i, j int) bool { return s.vals[i].node < s.vals[j].node })
}

func lessKey(a, b ir.Key) bool {
	if a.Kind != b.Kind {
		return a.Kind < b.Kind
	}
	if a.Index != b.Index {
		return a.Index < b.Index
	}
	return !a.Bool && b.Bool
}

// key returns the canonical form of s, which excludes witnesses.
func (s *State) key() string {
	var b strings.Builder
	s.writeBits(&b)
	b.WriteString(strconv.FormatUint(s.defers, 36))
	if s.failed {
		b.WriteByte('f')
	}
	if s.expected {
		b.WriteByte('e')
	}
	if s.appends {
		b.WriteByte('a')
	}
	for _, l := range s.loops {
		for _, t := range l.txs {
			b.WriteByte('x')
			b.WriteString(strconv.Itoa(t.id))
			b.WriteByte(':')
			b.WriteString(strconv.FormatUint(uint64(t.before), 36))
			b.WriteByte(':')
			b.WriteString(strconv.FormatUint(uint64(t.earlier), 36))
		}
		b.WriteByte('l')
		b.WriteString(strconv.Itoa(l.head))
		b.WriteByte(':')
		b.WriteString(strconv.FormatUint(uint64(l.before), 36))
		b.WriteByte(':')
		b.WriteString(strconv.FormatUint(uint64(l.earlier), 36))
	}
	for _, o := range s.outcomes {
		b.WriteByte(o.key.Kind)
		b.WriteString(strconv.Itoa(o.key.Index))
		if o.key.Bool {
			b.WriteByte('b')
		}
		b.WriteByte('=')
		b.WriteByte('0' + byte(o.out))
	}
	for _, v := range s.vals {
		b.WriteByte('v')
		b.WriteString(strconv.Itoa(v.node))
		for _, a := range v.of {
			a.write(&b)
		}
	}
	return b.String()
}

func (s *State) writeBits(b *strings.Builder) {
	b.WriteString(strconv.FormatUint(uint64(s.Local), 36))
	b.WriteByte('/')
	b.WriteString(strconv.FormatUint(uint64(s.Inherited), 36))
	for _, t := range s.Txs {
		b.WriteByte('t')
		b.WriteString(strconv.Itoa(t.id))
		if t.Outer {
			b.WriteByte('o')
		}
		if t.implicit {
			b.WriteByte('b')
		}
		if t.nested > 0 {
			b.WriteByte('n')
			b.WriteString(strconv.Itoa(t.nested))
		}
		b.WriteString(strconv.FormatUint(uint64(t.Local), 36))
		b.WriteByte('/')
		b.WriteString(strconv.FormatUint(uint64(t.Inherited), 36))
	}
	b.WriteByte(';')
}

// assumeMatch records the comparison with a constant implied by successor succ of
// b. It returns false if an earlier comparison of the same value contradicts it.
// Comparisons are forgotten on back edges.
func (s *State) assumeMatch(b *ir.Block, succ int) bool {
	if slices.Contains(b.Loops, b.Succs[succ]) {
		s.outcomes = slices.DeleteFunc(slices.Clone(s.outcomes), func(o outcome) bool { return o.key.Kind == 'e' })
	}
	if b.ConstTest == nil || len(b.Succs) != 2 || succ != b.ConstTest.Side {
		return true
	}
	if s.outcomeOf(b.ConstTest.Key) == ir.No {
		return false
	}
	for _, k := range b.ConstTest.Others {
		s.setOutcome(k, ir.No)
	}
	return true
}

func (s *State) source(src ir.OutcomeSource) ir.Outcome {
	if src.Const != ir.Unknown {
		return src.Const
	}
	return s.outcomeOf(src.Key)
}

// assignPhis performs the phi assignments of b, in parallel, for the edge from pred.
func (s *State) assignPhis(b *ir.Block, pred int) {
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
