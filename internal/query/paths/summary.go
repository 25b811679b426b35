package paths

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
)

// specialization adds the functions, types and SQL texts among values to d. The limit on
// entry states applies to each specialization separately, because a transaction
// helper is called with a different closure from every site.
func specialization(d digest, values []value) digest {
	for _, a := range values {
		if a.kind == closure || a.kind == sqlText || a.kind == record {
			d = d.string(a.name())
		}
		d = specialization(d, a.elems())
	}
	return d
}

// A summaryTable computes the summaries, which the records of their functions hold.
//
// Recursive functions are solved by iteration. A call of a summary in progress uses
// its previous value, initially one without exits. The strongly connected components
// of summaries are found as in Tarjan's algorithm, and each is walked again until
// none of the values that it used in this way grows.
type summaryTable struct {
	depth    int             // walks in progress
	unsolved []*summaryEntry // Tarjan's stack
	low      int             // the lowest index in unsolved that the current walk has used

	recursiveWalks int // counted since the outermost walk began
}

// A summaryList holds the summaries of a function with the same abstract arguments, for different entry states.
type summaryList struct {
	inputs  stateSet
	entries []*summaryEntry
}

type summaryEntry struct {
	// inherited holds the bits of input, and used those that matter: all of them until it is solved.
	inherited, used Bits

	record *funcRecord
	input  *State
	value  *funcSummary
	solved bool
	index  int // in summaryTable.unsolved, or -1
	// reused reports whether value was read since its walk began, and outdated
	// whether that walk then extended it.
	reused, outdated bool
	// known identifies the exits of all earlier values that were reused.
	known map[digest]bool
}

// isSolved reports whether there is an entry, and its value is final.
func (e *summaryEntry) isSolved() bool { return e != nil && e.solved }

// recordExits reports whether r has an exit that no earlier value of e had.
func (e *summaryEntry) recordExits(r *funcSummary) (grown bool) {
	if e.known == nil {
		e.known = map[digest]bool{}
	}
	for _, x := range r.returns {
		if key := x.state().key(0).int(int(x.err)).int(int(x.bool)).values(x.vals); !e.known[key] {
			e.known[key], grown = true, true
		}
	}
	return grown
}

// find returns an entry whose input agrees with s, except in inherited bits that the
// function does not use, or nil.
func (l *summaryList) find(s *State) *summaryEntry {
	for _, e := range l.entries {
		if (e.inherited^s.Inherited)&e.used != 0 {
			continue
		}
		if in := e.input; in.Local == s.Local && slices.Equal(in.Txs, s.Txs) && slices.Equal(in.outcomes, s.outcomes) {
			return e
		}
	}
	return nil
}

// solve returns the value of e, calling walk as often as necessary.
func (t *summaryTable) solve(e *summaryEntry, walk func() *funcSummary) *funcSummary {
	for !e.solved && e.index < 0 {
		outer, index := t.low, len(t.unsolved)
		t.unsolved, t.low = append(t.unsolved, e), index
		e.index, e.reused = index, false
		t.depth++
		r := walk()
		t.depth--
		// Recursion whose arguments keep changing forms no cycle, only a deep stack.
		t.countWalk(t.low < index || e.reused || t.depth > limit.PlainCallDepth.Max())
		r.used |= e.value.used
		e.outdated = e.reused && (e.recordExits(r) || r.used != e.value.used)
		e.value = r
		if t.low == index {
			component := t.unsolved[index:]
			solved := !slices.ContainsFunc(component, func(e *summaryEntry) bool { return e.outdated })
			for _, member := range component {
				if member.solved, member.index = solved, -1; solved {
					member.used = member.value.used
				}
			}
			t.unsolved = t.unsolved[:index]
		}
		t.low = min(t.low, outer)
	}
	if !e.solved {
		e.reused, t.low = true, min(t.low, e.index)
	}
	return e.value
}

// isUnsolved reports whether r is the provisional summary of a recursive function.
func (t *summaryTable) isUnsolved(r *funcSummary) bool {
	return slices.ContainsFunc(t.unsolved, func(e *summaryEntry) bool { return e.value == r })
}

// countWalk abandons the unsolved functions if their recursion takes too long to converge.
func (t *summaryTable) countWalk(recursive bool) {
	switch {
	case t.recursiveWalks >= limit.RecursiveWalks.Max():
		for _, e := range t.unsolved {
			e.record.isAbandoned = true
		}
		t.recursiveWalks = 0
	case t.depth >= limit.CallDepth.Max():
		t.recursiveWalks += 100 // give up sooner, since calls are already being skipped
	case recursive:
		t.recursiveWalks++
	case t.depth == 0:
		t.recursiveWalks = 0
	}
}

// funcSummary describes the behavior of a function for one entry state.
type funcSummary struct {
	input   *State
	exits   []exit // nil once the walk is complete
	returns []exitSummary
	endings []ending // only of a root
	// skipsLatest reports whether a successful exit has none of the bits whose latest
	// witness is kept.
	skipsLatest  bool
	pendings     []pending
	observations []Observation
	used         Bits // see activation.used
	losesTx      bool // see activation.losesTx
	run          *run
}

// An ending is the part of an exit that rules can query after the walk.
type ending struct {
	local            Bits
	err              ir.Outcome
	failed, expected bool
}

func endingsOf(exits []exit) []ending {
	endings := make([]ending, len(exits))
	for i, e := range exits {
		endings[i] = ending{e.state.Local, e.err, e.failed, e.expected}
	}
	return endings
}

// exit is one abstract state in which a function returns.
type exit struct {
	state     *State
	err, bool ir.Outcome
	vals      []value // nil if none is known
	// failed reports whether the path followed the error branch of a call.
	failed bool
	// expected reports whether the code tested for that specific error, such as
	// sql.ErrNoRows.
	expected bool
	// private holds the bits that the rule hides from callers.
	private Bits
}

// An exitSummary is what callers see of an exit. It outlives the walk, unlike the exit's state.
type exitSummary struct {
	local, inherited, private Bits
	err, bool                 ir.Outcome
	witness                   witnesses
	// Most exits of a function have the same details, and share them.
	*exitDetails
}

type exitDetails struct {
	txs   []Tx
	cells outcomes // of the captured variables
	vals  []value
}

var noDetails = new(exitDetails)

// describe reports whether d holds the details of e.
func (d *exitDetails) describe(e exit) bool {
	return slices.Equal(d.txs, e.state.Txs) && slices.Equal(d.cells, e.state.outcomes) && slices.Equal(d.vals, e.vals)
}

// summarize returns the summaries of exits.
func summarize(exits ...exit) []exitSummary {
	out := make([]exitSummary, len(exits))
	details := noDetails
	var witness witnesses
	for i, e := range exits {
		s := e.state
		if !details.describe(e) {
			details = &exitDetails{slices.Clone(s.Txs), slices.Clone(s.outcomes), e.vals}
		}
		if !slices.Equal(witness, s.witness) {
			witness = slices.Clone(s.witness)
		}
		out[i] = exitSummary{s.Local, s.Inherited, e.private, e.err, e.bool, witness, details}
	}
	return out
}

// state returns the state at e, which must not be modified.
func (e *exitSummary) state() *State {
	return &State{Local: e.local, Inherited: e.inherited, Txs: e.txs, outcomes: e.cells}
}

func (e *exit) results() digest { return digest(0).int(int(e.err)).int(int(e.bool)).values(e.vals) }

// result returns the value of result i.
func (e *exit) result(i int) value {
	if i < len(e.vals) {
		return e.vals[i]
	}
	return value{}
}

// widenResult returns the result a, or an unknown value if its function returns nested
// structs of many shapes. A recursive parser would otherwise have an exit for every tree.
func (w *Walker) widenResult(act *activation, a value) value {
	if a.kind != record || a.depth() < 2 || a.holdsTx() || a.handle().known() {
		return a
	}
	if !act.record.buildsTrees && !slices.Contains(act.shapes, a.digest()) {
		act.shapes = append(act.shapes, a.digest())
		act.record.buildsTrees = w.Limits.Exceeds(limit.ResultShapes, len(act.shapes), act.f.Symbol)
	}
	if act.record.buildsTrees {
		return value{}
	}
	return a
}

// exit adds the state at return node n to r, merging it with an equal exit.
func (w *Walker) exit(act *activation, s *State, n *ir.Node, r *funcSummary, seen *stateSet) {
	if w.opts.Control {
		w.emit(act, s, n, Event{Kind: Returned, Err: s.source(n.Err)})
	}
	w.endSession(act, s, n)
	e := exit{state: s, err: s.source(n.Err), bool: w.returnedBool(act, s, n), failed: s.failed, expected: s.expected}
	e.state.failed, e.state.expected, e.state.appends = false, false, false
	e.vals = evalAll(n.Results, func(v *ir.Value) value { return w.widenResult(act, w.eval(act, s, v)) })
	s.vals, s.defers, s.loops = s.vals[:0], 0, s.loops[:0]
	w.closeLeaks(act, &e)
	if act.f.LoopBody {
		s.leaveBody(act, n)
	}
	// The function that created a closure reads its captured variables.
	s.outcomes.keep(func(k ir.Key) bool { return k.Kind == ir.KeyFree || isCarried(k) })
	switch i, grown := seen.add(s, e.results().flags(e.failed, e.expected), &w.opts); {
	case !grown:
		r.exits[i].state.witness.mergeSingles(s.witness, 0, w.opts.AllWitnesses)
		r.exits[i].state.witness.merge(s.witness, w.opts.AllWitnesses)
		w.pool.discard(s)
	case i < len(r.exits):
		w.pool.discard(r.exits[i].state)
		r.exits[i] = e
	default:
		r.exits = append(r.exits, e)
	}
}

// closeLeaks drops transactions that the function began but neither ended nor
// returned. They indicate a path that was modeled imprecisely.
func (w *Walker) closeLeaks(act *activation, e *exit) {
	if act.f.StoresTx || len(e.state.Txs) == 0 {
		return
	}
	kept := map[int]bool{}
	for _, v := range e.vals {
		v.collectTxs(kept)
	}
	for i := len(e.state.Txs) - 1; i >= 0; i-- {
		t := e.state.Txs[i]
		if t.id >= act.entryTxs && !t.Outer && !kept[t.id] {
			e.state.close(i)
			act.losesTx = act.losesTx || e.err != ir.Yes && !e.failed
		}
	}
}

// resolvePending pairs the callee's pending events with the caller's witnesses, or
// passes them further up.
func (w *Walker) resolvePending(act *activation, s *State, n *ir.Node, t target, r *funcSummary) {
	for i, p := range r.pendings {
		if p.each {
			p.second, p.lifted = w.secondAt(&r.pendings[i], ir.Call{Func: act.f, Node: n}), Witness{}
			w.resolveEach(act, s, p)
			continue
		}
		if s.onErrorPath() && !p.always {
			continue
		}
		if n.StartsGoroutine() && p.atFirst && !w.opts.Handoffs && !precedesGroupWait(act.f, n) {
			continue // the goroutine's later effects do not belong to this path
		}
		if p.atFirst && w.privateBits(t.f, 0, r)&w.opts.Durable != 0 {
			continue // the write is private to the callee
		}
		tx := p.tx
		if tx >= len(s.Txs) {
			continue
		}
		lifted := func() pending {
			second := w.secondAt(&r.pendings[i], ir.Call{Func: act.f, Node: n})
			return pending{category: p.category, tx: tx, bit: p.bit, atFirst: p.atFirst, always: p.always, isFallback: p.isFallback, second: second, bits: p.bits | s.Local}
		}
		if s.local(tx)&p.bit != 0 {
			if w.complete(act, lifted(), s.findWitness(tx, p.bit)) {
				continue
			}
			p.isFallback = true
		}
		if act.inherits(s, tx, p.bit) && (w.opts.Absorb == nil || !w.opts.Absorb(p.category, s.Local)) {
			act.addPending(lifted())
		}
	}
}

// secondAt returns the event of p, prefixed with a call of its function.
func (w *Walker) secondAt(p *pending, call ir.Call) Witness {
	if p.lifted.Node() != call.Node {
		p.lifted = p.second.calledFrom(call)
		p.lifted.isDoubtful = p.second.isDoubtful || w.isPossible(effectEdge{call, p.second.Path[0].Func, p.second.effectKind()})
	}
	return p.lifted
}

// resolveEach resolves a pending pair that was created by ReportEach.
func (w *Walker) resolveEach(act *activation, s *State, p pending) {
	p.bits |= s.Local
	if p.notOnError && s.onErrorPath() {
		return
	}
	if s.Local&p.bit != 0 {
		w.reportEach(act, s, p)
	}
	if act.inherits(s, -1, p.bit) {
		act.addPending(p)
	}
}

// applyExit returns the caller's state after exit e of the callee.
func (w *Walker) applyExit(act *activation, s *State, n *ir.Node, cells []*ir.Value, r *funcSummary, e *exitSummary) *State {
	out := w.pool.clone(s)
	kept := e.private
	if s.onErrorPath() {
		kept |= w.opts.ErrorReport
	}
	cleared := r.input.Inherited &^ e.inherited
	out.Local, out.Inherited = s.Local&^cleared, s.Inherited&^cleared
	if w.opts.ClassifyErrors && n.ErrIgnored && e.err == ir.Yes { // the failure is unhandled
		out.failed, out.expected = true, false
	}
	out.dropStaleWitnesses(w.opts.AllWitnesses)
	out.Local |= e.local &^ kept
	if e.local&^kept&w.opts.Durable != 0 {
		out.failed = false
	}
	w.importWitnesses(out, act, n, -1, -1, e, s.Local, kept)
	var back renaming
	for i, tx := range s.Txs {
		j := indexOfTx(e.txs, i)
		k := out.txIndex(tx.id)
		if j < 0 {
			out.close(k)
			continue
		}
		in := &e.txs[j]
		lost := r.input.Txs[i].Inherited &^ in.Inherited
		out.Txs[k].Local, out.Txs[k].Inherited = tx.Local&^lost|in.Local&^kept, tx.Inherited&^lost
		out.Txs[k].keptIn, out.Txs[k].mayBeKeptIn = in.keptIn, in.mayBeKeptIn
		out.Txs[k].unit = in.unit
		back.set(i, tx.id)
		w.importWitnesses(out, act, n, tx.id, i, e, tx.Local, kept)
	}
	for i := range e.txs {
		in := &e.txs[i]
		if in.id < len(s.Txs) {
			continue
		}
		k := w.openTx(act, out, in.Outer)
		begun := *in
		begun.id, begun.nested = out.Txs[k].id, 0
		if act.run != nil && !in.Outer {
			if w.summaries.isUnsolved(r) { // each round of a recursion would add a call, and it would never converge
				begun.begun = 0
			}
			begun.begun = begun.begun.int(n.ID)
		}
		out.Txs[k] = begun
		if parent, ok := back.get(in.nested - 1); ok {
			out.Txs[k].nested = parent + 1
		}
		back.set(in.id, out.Txs[k].id)
		w.importWitnesses(out, act, n, out.Txs[k].id, in.id, e, 0, 0)
	}
	if act.live.Has(cfg.ResultsKey(n.ID)) {
		out.setVals(n.ID, renameAll(e.vals, back))
	}
	out.setOutcome(n.ErrKey(), e.err)
	out.setOutcome(n.BoolKey(), e.bool)
	returnCells(out, cells, e.cells)
	out.carryJumps(e.cells)
	return out
}

// importWitnesses copies the callee's witnesses to out, except those of the bits in
// kept. Bits that the caller already had keep their witness unless the rule asks
// for the latest.
func (w *Walker) importWitnesses(out *State, act *activation, n *ir.Node, id, innerID int, e *exitSummary, had, kept Bits) {
	var offered, merged Bits
	for _, x := range e.witness {
		if int(x.tx) == innerID {
			offered |= x.bit &^ kept
		}
	}
	if offered == 0 {
		return
	}
	if id < 0 {
		merged = offered & w.opts.AllWitnesses
	}
	var latest Bits
	if offered&had&w.opts.LatestWitness != 0 {
		latest = w.latestAt(act.f, n)
	}
	if added := offered &^ merged &^ had; added != 0 { // discard the witnesses of an earlier iteration
		out.witness.drop(func(k scopedBit) bool { return int(k.tx) == id && k.bit&added != 0 })
	}
	call := ir.Call{Func: act.f, Node: n}
	for _, x := range e.witness {
		if int(x.tx) != innerID || x.bit&offered == 0 {
			continue
		}
		k := scopedBit{int32(id), x.bit}
		switch old := out.witness.find(k); {
		case x.bit&merged != 0:
			out.witness.replace(k, old.union(w.lift(x.lazyWitness, call)))
		case old == nil, x.bit&latest != 0, old.lacksProof():
			out.witness.put(k, w.lift(x.lazyWitness, call), latest)
		}
	}
}

// returnCells carries what a closure assigned to captured variables back.
func returnCells(out *State, cells []*ir.Value, in outcomes) {
	for i, c := range cells {
		for _, isBool := range []bool{false, true} {
			o := in.of(ir.Key{Kind: ir.KeyFree, Index: i, Bool: isBool})
			out.setOutcome(c.VariableKey(isBool), o)
		}
	}
}

// privateBits returns the bits that the rule hides from the callers of f.
func (w *Walker) privateBits(f *ir.Func, local Bits, r *funcSummary) Bits {
	if w.opts.Private != nil {
		return w.opts.Private(f, local, !r.skipsLatest)
	}
	return 0
}

// summarizeExits replaces the exits of r with the smaller forms that outlive its walk.
func (w *Walker) summarizeExits(f *ir.Func, r *funcSummary) {
	for _, e := range r.exits {
		bits := e.state.Local
		for _, t := range e.state.Txs {
			bits |= t.Local
		}
		r.skipsLatest = r.skipsLatest || e.err != ir.Yes && !e.failed && bits&w.opts.LatestWitness == 0
	}
	r.returns, r.exits = summarize(w.exitsForCallers(f, r)...), nil
}
