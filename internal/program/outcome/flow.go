package outcome

import (
	"go/token"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/ir/code"
)

// This file moves sets of states through the control flow of one call. All states that get to
// an instruction execute it together, so the work grows with the code and not with its paths.

// An activation is one call of a function, by any number of states.
type activation struct {
	*function
	placement
	run    *run
	parent *activation
	// site is the call that has started it, and deferred reports whether that is a defer statement.
	site     *site
	deferred bool
	// isCallback reports whether a library has made the call.
	isCallback bool
	depth      int
	// firstStep is the number of steps that the run had taken before it.
	firstStep int

	pending []arrival
	// heads holds, for each loop, the states that cover its iterations so far.
	heads map[int][]*state
	exits []*state
	// hasStruck reports whether some state has called the subject in this activation.
	hasStruck bool
}

// An arrival holds the states that wait at a block. Those that repeat a loop wait for all of its body.
type arrival struct {
	block, rank int
	repeats     bool
	states      []*state
}

// execute runs the function for states that have a frame for it, and returns those at its end.
func (a *activation) execute(states []*state) []*state {
	a.pending, a.firstStep = take(&a.run.arena.arrivals, 4)[:0], a.run.steps
	a.pending = append(a.pending, arrival{states: states})
	for len(a.pending) > 0 && !a.run.isExhausted() {
		slices.SortStableFunc(a.pending, func(x, y arrival) int { return x.rank - y.rank })
		next := a.pending[0]
		a.pending = slices.Delete(a.pending, 0, 1)
		states := next.states
		if preds := a.Blocks[next.block].Preds; len(preds) > 1 || len(preds) == 1 && a.leavesLoop(preds[0]) {
			states = a.merge(states)
		}
		if next.repeats && a.hasStruck { // the other iterations have passed the subject by
			states = onlyStruck(states)
		}
		if next.repeats {
			states = a.widen(next.block, states)
		}
		a.runBlock(next.block, states)
	}
	if a.hasStruck {
		a.exits = onlyStruck(a.exits)
	}
	for _, s := range a.exits {
		clear(s.frame.regs)
		if s.batch.site == a.site {
			s.batch = loop{}
		}
	}
	return a.merge(a.exits)
}

func onlyStruck(states []*state) []*state {
	return slices.DeleteFunc(states, func(s *state) bool { return !s.struck })
}

func (a *activation) runBlock(index int, states []*state) {
	b := &a.blocks[index]
	if a.isOnPath && index == a.home && a.run.Path[a.level].Node.Kind == ir.NodeReturn {
		a.startAtReturn(states)
	}
	for at := b.start; at < b.end && len(states) > 0; at++ {
		in := &a.instrs[at]
		if in.Op == code.Phi || in.Op == code.Nothing {
			continue
		}
		a.run.steps += len(states)
		switch in.Op {
		case code.Call, code.Go:
			states = a.unwind(a.call(at, states))
			for _, s := range states {
				s.frame.regs[a.register[at]], s.result = s.result, nil
			}
			if len(states) > 2*limit.OutcomeStates.Max() {
				states = a.merge(states)
			}
		case code.RunDefers:
			states = a.unwind(a.runDefers(states))
		case code.Send, code.Receive, code.Select:
			states = a.communicate(at, states)
		case code.If, code.Return, code.Panic, code.Exit:
			for _, s := range states {
				a.leave(index, at, s)
			}
			return
		default:
			for _, s := range states {
				s.frame.regs[a.register[at]] = a.evaluate(at, s)
			}
			states = a.unwind(states)
		}
	}
	for _, s := range states {
		if len(b.succs) > 0 {
			a.jump(s, index, b.succs[0])
		}
	}
}

// get returns the value of an operand.
func (a *activation) get(s *state, operand int) *value {
	switch {
	case operand >= a.size:
		return a.consts[operand-a.size]
	case a.register[operand] < 0, s.frame.regs[a.register[operand]] == nil: // its instruction was removed from the SSA form
		return newSymbol(s.fresh(operand), 0)
	}
	return s.refined(s.frame.regs[a.register[operand]])
}

func (a *activation) getAll(s *state, operands []int) []*value {
	values := take(&a.run.arena.lists, len(operands))
	for i, operand := range operands {
		values[i] = a.get(s, operand)
	}
	return values
}

// leave executes the instruction that ends a block.
func (a *activation) leave(index, at int, s *state) {
	switch in := &a.instrs[at]; in.Op {
	case code.If:
		a.branch(index, in, s)
	case code.Exit:
		// Goexit runs the deferred calls, and other goroutines go on.
		a.run.lost = a.run.lost || in.Name == "Goexit" && s.struck
		a.run.end(s, Ending{How: Exits})
	case code.Panic:
		s.startPanic(at)
		if len(in.Args) > 0 {
			s.panic = a.get(s, in.Args[0])
		}
		a.unwind([]*state{s})
	case code.Return:
		results := a.getAll(s, in.Args)
		s.result = s.resultOf(results)
		if a.run.isBaseline() && s.struck && a.isOnPath && a.ErrResult >= 0 {
			s.erred = s.erred || results[a.ErrResult].isSet() == yes
		}
		if a.notify(at, s, results, false) {
			a.exits = append(a.exits, s)
		}
	}
}

func (s *state) startPanic(at int) {
	s.unwinding, s.panic = true, unreadError(s.fresh(at))
}

func (a *activation) branch(index int, in *code.Instr, s *state) {
	succs, cond := a.blocks[index].succs, a.get(s, in.Args[0])
	holds, bit := cond.isSet(), a.countedLoop(index)
	s.meet(test{branch: in})
	a.run.row.meet(cond)
	if holds != maybe {
		s.frame.counted |= bit
		a.jump(s, index, succs[ir.Btoi(holds == no)])
		return
	}
	s.frame.counted &^= bit
	side := a.onlySideToSubject(s, index)
	if side < 0 && a.run.EntersLoops && s.struck {
		side = a.sideToFirstRound(s, index)
	}
	if side >= 0 {
		a.assume(s, index, in.Args[0], side == 0)
		a.jump(s, index, succs[side])
		return
	}
	endsLoop := bit != 0 || a.isLoopCondition(index)
	isRetest := a.retestsCounter(s, index)
	s.frame.mayEnd = s.frame.mayEnd || endsLoop && cond.tags&told == 0 && s.struck
	if isRetest {
		cond = a.run.arena.symbol(cond.id, told)
	}
	isChoice := !endsLoop || cond.tags&told != 0 // every loop is assumed to end
	if isChoice && !a.run.isBaseline() {
		a.run.open[in] = Branch{a.Func, index}
	}
	for side, s := range []*state{s.clone(), s} {
		if isChoice {
			s.choose(in, cond, side == 0)
		}
		a.assume(s, index, in.Args[0], side == 0)
		a.jump(s, index, succs[side])
	}
}

// A test is a branch, with its condition or with none.
type test struct {
	branch *code.Instr
	cond   hash
}

// meet adds a branch to run.tested. A path of the baseline that has returned an error, as for an HTTP
// status of 500, is no success: the tests of the error handling that follows say nothing about one.
func (s *state) meet(t test) {
	if s.struck && !s.erred {
		s.run.tested[t] = true
	}
}

// choose records that s takes a side of a branch on cond.
func (s *state) choose(branch *code.Instr, cond *value, side bool) {
	if !s.struck {
		return
	}
	if s.run.isBaseline() {
		s.meet(test{branch, cond.id})
	}
	c := choice{branch, cond.id, side, cond.tags&told != 0 && !isFreeSide(cond, side)}
	s.run.examined = s.run.examined || c.told
	if (c.told || !s.isAtOtherItem()) && !slices.Contains(s.choices, c) {
		s.choices = slices.Concat(s.choices, []choice{c})
	}
}

// doubt records that the path may not get past the instruction in.
func (s *state) doubt(in *code.Instr) {
	if c := (choice{branch: in, told: true}); !slices.Contains(s.choices, c) {
		s.choices = append(slices.Clip(s.choices), c)
	}
}

// alternatives returns n states that each take one way out of the instruction in.
func (s *state) alternatives(n int, in *code.Instr, cond *value) []*state {
	states := take(&s.run.arena.stateLists, n)[:0]
	for i := range n - 1 {
		t, takesThis := s.clone(), s.run.arena.derive(hash(i), cond)
		t.choose(in, takesThis, true)
		s.choose(in, takesThis, false)
		states = append(states, t)
	}
	return append(states, s)
}

// assume records what follows if the condition that an instruction computes has the given value at
// the end of a block.
func (a *activation) assume(s *state, index, at int, holds bool) {
	if cond := a.get(s, at); cond.kind == symbol {
		s.learn(cond.id, boolOf(holds))
	}
	in := &a.instrs[at]
	if slices.ContainsFunc(in.Args, func(arg int) bool { return !a.isAvailable(arg, index) }) {
		return
	}
	if in.Op == code.Not {
		a.assume(s, index, in.Args[0], !holds)
	}
	if in.Op != code.Binary {
		return
	}
	x, y := a.get(s, in.Args[0]), a.get(s, in.Args[1])
	switch op := token.Token(in.N); op {
	case token.EQL, token.NEQ:
		s.assumeEqual(x, y, holds == (op == token.EQL))
		s.assumeEqual(y, x, holds == (op == token.EQL))
	case token.LSS, token.GEQ:
		s.assumeLess(x, y, holds == (op == token.LSS))
	case token.GTR, token.LEQ:
		s.assumeLess(y, x, holds == (op == token.GTR))
	}
}

func (s *state) assumeEqual(x, y *value, holds bool) {
	switch {
	case x.kind != symbol:
	case holds && y.isConstant():
		s.learn(x.id, y)
	case !holds && y.isInteger() && x.lo == y.integer():
		s.bound(x, x.lo+1, x.hi)
	case !holds && y == zero, holds && y.isSet() == yes:
		set := takeCopy(&s.run.arena.values, *x)
		set.nonzero = true
		s.learn(x.id, set)
	}
}

func (s *state) assumeLess(x, y *value, holds bool) {
	gap := int64(ir.Btoi(holds))
	if !holds {
		x, y = y, x
	}
	switch {
	case x.kind == symbol && y.isInteger():
		s.bound(x, x.lo, min(x.hi, y.integer()-gap))
	case y.kind == symbol && x.isInteger():
		s.bound(y, max(y.lo, x.integer()+gap), y.hi)
	}
}

func (s *state) bound(x *value, lo, hi int64) {
	bounded := takeCopy(&s.run.arena.values, *x)
	if bounded.lo, bounded.hi = lo, hi; lo == hi {
		bounded = numberOf(lo)
	}
	s.learn(x.id, bounded)
}

// jump moves s along an edge.
func (a *activation) jump(s *state, from, to int) {
	b, repeats := &a.blocks[to], cfg.InLoop(a.Func, from, to)
	if a.parent == nil && slices.ContainsFunc(a.run.avoidedBatches, func(head int) bool { return a.leavesBatch(head, from, to) }) {
		return
	}
	if !s.struck && !a.mayLeadToSubject(to) || !a.crossLoops(s, from, to) {
		return
	}
	if a.instrs[b.start].Op == code.Phi {
		for i, v := range a.getAll(s, a.phiOperands(from, to)) {
			s.frame.regs[a.register[b.start+i]] = v
		}
	}
	if !s.struck && !repeats && a.isOnPath && cfg.InLoop(a.Func, a.home, to) {
		a.forgetEarlierMessages(s, to)
	}
	for i, v := range s.frame.regs {
		if v != nil && b.kept.Bit(i) == 0 {
			s.frame.regs[i] = nil
		}
	}
	a.schedule(s, to, repeats)
}

func (a *activation) schedule(s *state, index int, repeats bool) {
	for i := range a.pending {
		if p := &a.pending[i]; p.block == index && p.repeats == repeats {
			p.states = append(p.states, s)
			return
		}
	}
	const gap = len(frame{}.turns) + 1
	rank := gap * a.blocks[index].rank
	if repeats { // of two loops that end in the same block, the inner one goes first
		rank = gap*(a.blocks[index].last+1) - 1 - a.loopLevel(index)
	}
	a.pending = append(a.pending, arrival{index, rank, repeats, a.run.arena.only(s)})
}

// runDefers makes the deferred calls, the last one first.
func (a *activation) runDefers(states []*state) []*state {
	for _, at := range slices.Backward(a.defers) {
		var callers, others []*state
		for _, s := range states {
			if s.frame.regs[a.register[at]] != nil && !s.unwinding {
				callers = append(callers, s)
			} else {
				others = append(others, s)
			}
		}
		states = append(others, a.call(at, callers)...)
	}
	for _, s := range states {
		s.result = nil
	}
	return states
}

// unwind ends the function for the states that have panicked, and returns the others.
func (a *activation) unwind(states []*state) []*state {
	if !slices.ContainsFunc(states, func(s *state) bool { return s.unwinding }) {
		return states
	}
	var panicked []*state
	states = slices.DeleteFunc(states, func(s *state) bool {
		if s.unwinding && s.struck {
			panicked = append(panicked, s)
		}
		return s.unwinding
	})
	if len(panicked) == 0 {
		return states
	}
	for _, s := range panicked {
		s.unwinding = false
	}
	for _, s := range a.unwind(a.runDefers(panicked)) {
		if s.unwinding = s.panic != nil; !s.unwinding && a.Code.Recover != 0 {
			a.schedule(s, a.Code.Recover, false)
		} else {
			s.result = zero
			a.exits = append(a.exits, s)
		}
	}
	return states
}
