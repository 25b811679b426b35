package outcome

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/ir/code"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// A loop around the subject either retries it, or goes through a batch of items such as rows or
// messages. The baseline tells which: only the loop over a batch calls the subject again after
// a success.
//
// In a retry, the subject has the same outcome again. In a batch, the evaluator follows one more
// item, for which the subject succeeds. That shows an error which the next item overwrites, and a
// test such as failed == len(rows). The values of the two items are tagged, so that a call can be
// attributed to one of them even after the loop:
//
//	for _, r := range rows { if send(r) == nil { sent = append(sent, r.ID) } }
//	mark(sent) // never for the row that failed
//
// A retry may repeat a call that has returned no error, as after a negative confirmation. A round that
// keeps an error for the next is therefore no success (keepsError). Without that sign, a path that ends
// the loop because the later call has succeeded is in doubt (mayEndRetry).
//
// Any loop is unrolled while constants decide its test, and otherwise runs to a fixpoint.

// A loop identifies a loop by its head and the call of its function.
type loop struct {
	site *site
	head int
}

func (s *state) isAtOtherItem() bool { return s.batch.site != nil }

// loopLevel returns the index of the innermost loop around a block in frame.turns, or -1.
func (fn *function) loopLevel(index int) int {
	return min(len(fn.Blocks[index].Loops), len(frame{}.turns)) - 1
}

// crossLoops accounts for the loops that an edge repeats or leaves. It reports whether s goes on.
func (a *activation) crossLoops(s *state, from, to int) bool {
	f, level := s.frame, a.loopLevel(to)
	clear(f.turns[level+1:])
	s.erred = s.erred || a.run.isBaseline() && !s.isAtOtherItem() && a.keepsError(s, from, to)
	if s.batch.site == a.site && !cfg.InLoop(a.Func, to, s.batch.head) {
		if !a.run.isBaseline() && a.mayEndRetry(s, from) {
			s.doubt(&a.instrs[s.frame.route])
		}
		s.batch = loop{}
	}
	if !cfg.InLoop(a.Func, from, to) {
		if cfg.InLoop(a.Func, to, to) {
			f.turns[level], f.counted = 0, f.counted&^(1<<level)
			delete(a.heads, to)
		}
		return true
	}
	if a.isAroundSubject(s, to) && !s.isAtOtherItem() {
		a.run.repeats[Branch{a.Func, to}] = true
	}
	switch this := (loop{a.site, to}); {
	case s.stopped && (s.batch == this || a.receivesIn(to)): // the baseline has nothing more to learn
		return false
	case a.run.Watch == nil && a.isAroundSubject(s, to) && a.receivesIn(to): // the rest is about other messages
		a.run.end(s, Ending{How: Returns})
		return false
	case s.passed && !s.struck && a.receivesIn(to): // the message had no second part
		return false
	case s.batch == this && a.isPastBatch(s):
		return false
	case s.batch == this:
		s.items = 2
	case !s.isAtOtherItem() && a.isAroundSubject(s, to) && (a.receivesIn(to) || a.isBatch(s, this)):
		s.batch, s.items = this, 1
	}
	last := uint8(limit.OutcomeTurns.Max())
	isUnrolled := f.counted&(1<<level) != 0 || (s.struck || s.passed) && int(f.turns[level]) < 2+ir.Btoi(s.passed)
	if s.struck && a.isHurried(s) && !a.isAroundSubject(s, to) {
		isUnrolled = false
	}
	if f.turns[level] = min(f.turns[level]+1, last); !isUnrolled {
		f.turns[level] = last
	}
	return true
}

// keepsError reports whether an edge in a loop around the subject gives a variable an error that this round has made or named:
//
//	if !confirmed { last = errors.New("refused"); continue }
func (a *activation) keepsError(s *state, from, to int) bool {
	head := cfg.InnermostLoop(a.Func, to)
	if head < 0 || !a.isAroundSubject(s, head) || a.instrs[a.blocks[to].start].Op != code.Phi {
		return false
	}
	for i, operand := range a.phiOperands(from, to) {
		isNew := operand < a.size && a.instrs[operand].Op != code.Phi && cfg.InLoop(a.Func, a.blockAt(operand), head)
		if isNew && a.instrs[a.blocks[to].start+i].Class() == code.Error && a.get(s, operand).isSet() == yes {
			return true
		}
	}
	return false
}

// mayEndRetry reports whether a block leaves the loop of s.batch as a retry does once an attempt has succeeded.
// That is in the middle of the round, or anywhere if the loop tests a flag, which its last round may have set.
// A loop that takes elements from a list is a batch, whatever flag it tests:
//
//	for range 3 { if resp, err := client.Do(req); err == nil && resp.StatusCode == 200 { return nil } }
//	for i := 0; i < 3 && !sent; i++ { ... }
func (a *activation) mayEndRetry(s *state, from int) bool {
	head := s.batch.head
	if a.receivesIn(head) {
		return false
	}
	isFlag := func(at int) bool {
		in := &a.instrs[at]
		return in.Op == code.Phi && a.blockAt(at) == head && in.Class() == code.Bool
	}
	for index := range a.blocks {
		if a.leavesLoopBy(index, isFlag) && !a.takesElements(head) {
			return true
		}
	}
	return a.countedLoop(from) == 0 && cfg.GraphOf(a.Func).Dominates(a.blockAt(s.frame.route), from)
}

// takesElements reports whether the loop with the given head iterates over a map, or indexes a list by a variable.
func (fn *function) takesElements(head int) bool {
	for at, in := range fn.instrs {
		isIndexed := (in.Op == code.Index || in.Op == code.IndexAddr) && fn.instrs[in.Args[1]].Op != code.Number
		if (isIndexed || in.Op == code.Next) && at < fn.size && cfg.InLoop(fn.Func, fn.blockAt(at), head) {
			return true
		}
	}
	return false
}

// retestsCounter reports whether a block tests the counter of a retry after another block has done so.
// Bounds do not show that the first test decides the second, as it does here:
//
//	for i := 0; i < n; i++ { ...; if i == n-1 { return err } }
func (a *activation) retestsCounter(s *state, index int) bool {
	head := cfg.InnermostLoop(a.Func, index)
	switch {
	case a.countedLoop(index) == 0, !a.isAroundSubject(s, head), s.isAtOtherItem():
		return false
	case !s.frame.mayEnd && int(s.frame.turns[a.loopLevel(index)]) < limit.OutcomeTurns.Max(): // it is the first test
		return false
	}
	for other := range a.blocks {
		if other != index && cfg.InnermostLoop(a.Func, other) == head && a.countedLoop(other) != 0 {
			return true
		}
	}
	return false
}

func (a *activation) isAroundSubject(s *state, head int) bool {
	return s.frame.route != 0 && cfg.InLoop(a.Func, a.blockAt(s.frame.route), head)
}

// receivesIn reports whether each iteration of a loop takes new messages from a broker.
func (a *activation) receivesIn(head int) bool {
	return a.Any(func(n *ir.Node) bool {
		receives := n.InLoop && (n.Delivery || a.run.does(n, catalog.Receive))
		return receives && cfg.InLoop(a.Func, cfg.GraphOf(a.Func).BlockOf(n), head)
	})
}

// forgetEarlierMessages makes unknown the counters and flags that a receive loop carries from one
// message to the next, since the one that fails need not be the first.
func (a *activation) forgetEarlierMessages(s *state, head int) {
	for at := a.blocks[head].start; a.instrs[at].Op == code.Phi && a.receivesIn(head); at++ {
		if class := a.instrs[at].Class(); class == code.Int || class == code.Bool {
			s.frame.regs[a.register[at]] = newSymbol(s.fresh(at), 0)
		}
	}
}

// isPastBatch reports whether s has begun a third item, although it could have left the loop.
func (a *activation) isPastBatch(s *state) bool {
	return s.batch.site == a.site && s.items == 2 && s.frame.counted&(1<<a.loopLevel(s.batch.head)) == 0
}

func (a *activation) isBatch(s *state, l loop) bool {
	switch r := a.run; {
	case r.isBaseline(), r.baseline().batches[l]:
		return true
	case r.baseline().lost: // it may be a retry, in which the subject does not succeed
		s.doubt(&a.instrs[s.frame.route])
		return true
	}
	return false
}

// widen returns the states with which the loop at head must run again.
func (a *activation) widen(head int, states []*state) (out []*state) {
	if a.heads == nil {
		a.heads = map[int][]*state{}
	}
	for _, s := range states {
		i := slices.IndexFunc(a.heads[head], func(t *state) bool { return a.mayJoin(s, t) })
		switch {
		case int(s.frame.turns[a.loopLevel(head)]) < limit.OutcomeTurns.Max():
			out = append(out, s)
		case i < 0:
			a.heads[head], out = append(a.heads[head], s.clone()), append(out, s)
		default:
			if j := newJoin(a.heads[head][i], s, fixpoint); j.grown {
				a.heads[head][i], out = j.out.clone(), append(out, j.out)
			} else if a.isAroundSubject(s, head) && !s.isAtOtherItem() && !s.frame.mayEnd { // it retries forever
				a.run.end(s, Ending{How: Exits})
			}
		}
	}
	return out
}

// leavesLoop reports whether the branch of a block can leave the innermost loop around it.
func (fn *function) leavesLoop(index int) bool {
	head := cfg.InnermostLoop(fn.Func, index)
	return head >= 0 && slices.ContainsFunc(fn.blocks[index].succs, func(to int) bool { return !cfg.InLoop(fn.Func, to, head) })
}

// isLoopCondition reports whether the branch of a block is that of a for statement.
func (fn *function) isLoopCondition(index int) bool {
	return cfg.InLoop(fn.Func, index, index) && fn.leavesLoop(index)
}

// countedLoop returns the bit of frame.counted if a block ends its loop depending on a counter or
// an iterator, and otherwise 0.
func (fn *function) countedLoop(index int) uint8 {
	head := cfg.InnermostLoop(fn.Func, index)
	if !fn.leavesLoopBy(index, func(at int) bool { return fn.isLoopVariable(at, head) }) {
		return 0
	}
	return 1 << fn.loopLevel(index)
}

// sideToFirstRound returns the side of a block's branch that starts a counted loop, or -1 if the branch does not decide that.
func (a *activation) sideToFirstRound(s *state, index int) int {
	succs := a.blocks[index].succs
	if a.isLoopCondition(index) && a.countedLoop(index) != 0 && s.frame.turns[a.loopLevel(index)] == 0 {
		return slices.IndexFunc(succs, func(to int) bool { return cfg.InLoop(a.Func, to, index) })
	}
	// A range over an integer has its test at the end of each round, and a copy of it before the loop.
	head := succs[0]
	endsRound := func(from int) bool {
		return cfg.InLoop(a.Func, from, head) && slices.Equal(a.blocks[from].succs, succs)
	}
	if !cfg.InLoop(a.Func, index, head) && slices.ContainsFunc(a.Blocks[head].Preds, endsRound) {
		return 0
	}
	return -1
}

// isLoopVariable reports whether the instruction at is a number or a pointer that changes from one round
// of a loop to the next, or tells whether a range has another element.
func (fn *function) isLoopVariable(at, head int) bool {
	switch in := &fn.instrs[at]; in.Op {
	case code.Phi:
		return fn.blockAt(at) == head && (in.Class() == code.Int || in.Class() == code.Ref)
	case code.Field:
		return in.N == 0 && fn.instrs[in.Args[0]].Op == code.Next
	}
	return false
}

// leavesLoopBy reports whether a block can leave its loop depending on an instruction that satisfies match.
func (fn *function) leavesLoopBy(index int, match func(at int) bool) bool {
	var depends func(at int) bool
	depends = func(at int) bool {
		switch in := &fn.instrs[at]; in.Op {
		case code.Binary, code.Load, code.Copy, code.If:
			return slices.ContainsFunc(in.Args, depends)
		}
		return match(at)
	}
	return fn.leavesLoop(index) && depends(fn.blocks[index].end-1)
}

// CountsRounds reports whether each round of the loop with the given head tests a counter or an
// iterator, which ends the loop when it runs out.
func (e *Evaluator) CountsRounds(f *ir.Func, head int) bool {
	if f.Code.Packed == "" {
		return false
	}
	fn := memo.Get(&e.functions, f, e.unpack)
	runsOut := func(at int) bool {
		if in := &fn.instrs[at]; in.Op == code.Call {
			return catalog.CursorAdvancers.Has(in.Name)
		}
		return fn.isLoopVariable(at, head) && !fn.mayStall(at, head)
	}
	return !cfg.Repeats(f, head, func(block, _ int) bool {
		return cfg.InnermostLoop(f, block) != head || !fn.leavesLoopBy(block, runsOut)
	})
}

// mayStall reports whether the loop variable at is a number that a round may keep or reset, such as a
// count of consecutive failures.
func (fn *function) mayStall(at, head int) bool {
	in := &fn.instrs[at]
	if in.Class() != code.Int {
		return false
	}
	for i, from := range fn.Blocks[head].Preds {
		if cfg.InLoop(fn.Func, from, head) && fn.instrs[in.Args[i]].Op != code.Binary {
			return true
		}
	}
	return false
}

// itemAt returns the item that the instruction at may take from a batch, or 0. A call counts only
// in the innermost loop, since one in an outer loop is more likely to fetch the whole batch.
func (a *activation) itemAt(s *state, at int) tags {
	head := cfg.InnermostLoop(a.Func, a.blockAt(at))
	switch isCall := a.instrs[at].Op == code.Call; {
	case s.batch == loop{a.site, head}:
		return otherItem
	case head < 0, s.struck:
		return 0
	case !a.isOnPath:
		return ownItem * tags(ir.Btoi(a.leadsOn && !isCall))
	case isCall:
		return ownItem * tags(ir.Btoi(cfg.InnermostLoop(a.Func, a.home) == head))
	}
	return ownItem * tags(ir.Btoi(cfg.InLoop(a.Func, a.home, head)))
}

// take returns a pointer to an element of list, and remembers which item it is for later loops.
func (a *activation) take(s *state, at int, list, index *value) *value {
	p := s.element(list, index)
	if item := a.itemAt(s, at); item != 0 && p.kind == pointer && s.fact(p.id) == nil {
		p = p.ofItem(item)
		s.learn(p.id, p)
	}
	return p
}
