package outcome

import (
	"cmp"
	"math"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/code"
)

// This file keeps the number of paths bounded. Paths that know the same are always joined. The
// others stay apart, so that a flag keeps its relation to an error, until there are too many.

// A choice is one side of a branch whose condition was not known.
type choice struct {
	branch *code.Instr
	cond   hash
	side   bool
	// told reports whether the condition was computed from the outcome.
	told bool
}

func (c choice) opposite() choice {
	c.side = !c.side
	return c
}

// merge joins the states that are at the same instruction of a. It reuses the list.
func (a *activation) merge(states []*state) []*state {
	if len(states) < 2 {
		return states
	}
	// The sides of an inner branch must meet before those of the branch around it.
	slices.SortStableFunc(states, func(s, t *state) int { return len(t.choices) - len(s.choices) })
	out := states[:0]
	for _, s := range states {
		out = a.add(out, s)
	}
	return out
}

// add joins s to one of the states if that loses nothing or there is no room, and otherwise appends it.
func (a *activation) add(states []*state, s *state) []*state {
	nearest, least, rivals := -1, math.MaxInt, 0
	isHurried := a.isHurried(s)
	for i, t := range states {
		if !a.mayJoin(s, t) {
			continue
		}
		rivals++
		d := distance(s, t)
		if d == 0 && !isHurried {
			if j := newJoin(t, s, trial); j.lost == 0 {
				states[i] = j.out
				return states
			}
		}
		if d < least {
			nearest, least = i, d
		}
	}
	room := limit.OutcomeStates.Max()
	switch {
	case isHurried && least < nilDistance:
		room = 1
	case isHurried, !s.struck: // the latter differ only in how they get to the subject
		room = 2
	case s.run.row != nil: // each way to reject a message may have a result of its own
		room *= 3
	}
	if rivals < room {
		return append(states, s)
	}
	states[nearest] = newJoin(states[nearest], s, forced).out
	return states
}

// isHurried reports whether the evaluation has gone on for so long that it gives up precision in order to
// end. Code that acts on an outcome is nearly always close to it.
func (a *activation) isHurried(s *state) bool {
	if !s.struck {
		return a.run.steps-a.firstStep > limit.OutcomeHelperSteps.Max()
	}
	return a.run.steps-a.run.struckAt > a.run.effort*limit.OutcomeExactSteps.Max()
}

// nilDistance is the distance between a value that is nil or false and one that may not be.
const nilDistance = 4

// distance estimates from the registers alone how much a join of s and t loses.
func distance(s, t *state) (d int) {
	var compare func(x, y *value)
	compare = func(x, y *value) {
		switch {
		case x == nil || y == nil || x.id == y.id:
		case x.kind == record && y.kind == record && len(x.elems) == len(y.elems):
			for i := range x.elems {
				compare(x.elems[i], y.elems[i])
			}
		case x.kind == record || y.kind == record:
		case !s.struck:
			d += ir.Btoi(x.kind != y.kind && (x.kind == pointer || y.kind == pointer))
		case s.refined(x).isSet() != t.refined(y).isSet():
			d += nilDistance
		case x.kind == symbol || y.kind == symbol:
		case x.kind != y.kind, x.kind <= pointer, x.name != y.name:
			d++
		}
	}
	compare(s.result, t.result)
	for f, g := s.frame, t.frame; f != g; f, g = f.caller, g.caller {
		for i, v := range f.regs {
			if v != g.regs[i] {
				compare(v, g.regs[i])
			}
		}
	}
	return d
}

// mayJoin reports whether s and t are in the same phase and have deferred the same calls.
func (a *activation) mayJoin(s, t *state) bool {
	if s.phase != t.phase || (s.race == nil) != (t.race == nil) || (s.panic == nil) != (t.panic == nil) {
		return false
	}
	for f, g := s.frame, t.frame; f != g; f, g, a = f.caller, g.caller, a.parent {
		for _, at := range a.defers {
			if (f.regs[a.register[at]] == nil) != (g.regs[a.register[at]] == nil) {
				return false
			}
		}
	}
	return true
}

// A join computes a state, out, that covers both s and t.
type join struct {
	s, t, out *state
	// widen drops the bounds that have moved, so that a loop reaches a fixpoint.
	widen bool
	// cause is told if the outcome may have decided between s and t.
	cause tags
	// lost counts the values that were worth keeping, and grown reports whether out differs from s.
	lost  int
	grown bool
}

// A purpose says why two states are joined.
type purpose uint8

const (
	trial purpose = iota // the result is used only if nothing is lost
	forced
	fixpoint
)

func newJoin(s, t *state, why purpose) join {
	s.run.steps += 4 + (len(s.heap)+len(s.facts))/8
	j := join{s: s, t: t, out: takeCopy(&s.run.arena.states, *s), widen: why == fixpoint}
	if slices.ContainsFunc(s.choices, func(c choice) bool { return c.told && slices.Contains(t.choices, c.opposite()) }) {
		j.cause = told
	}
	if s.run.row != nil && s.struck && why != trial { // the joined values may allow a path that neither state does
		j.cause = told
	}
	j.out.frame = j.frames(s.frame, t.frame)
	j.out.result, j.out.panic = j.values(1, s.result, t.result), j.values(2, s.panic, t.panic)
	if why == trial && j.lost > 0 {
		return j
	}
	var live *directory
	isLive := func(root hash) bool {
		if live == nil {
			live = s.liveObjects()
		}
		return live.has(root)
	}
	j.out.heap = s.heap.combine(s.run.arena, t.heap, func(slot int, x, y *value) *value {
		switch root := s.run.arena.objects.names[slot]; {
		case why == trial && j.lost > 0: // the result will not be used
			return x
		case x == nil && !s.run.arena.allocated.has(root):
			return j.values(root, s.initial(root, 0), y)
		case y == nil && !s.run.arena.allocated.has(root):
			return j.values(root, x, s.initial(root, 0))
		case !s.run.arena.allocated.has(root):
			return j.values(root, x, y)
		case x == nil, y == nil, x.id == y.id:
			return cmp.Or(x, y)
		case why != forced && !isLive(root):
			return y
		default:
			return j.values(root, x, y)
		}
	})
	if why == trial && j.lost > 0 {
		return j
	}
	j.out.facts = s.facts.combine(s.run.arena, t.facts, func(_ int, x, y *value) *value {
		if x != nil && (y == nil || x.id != y.id || !sameBounds(x, y)) {
			j.grown = true
			return nil
		}
		return x
	})
	j.out.choices = joinChoices(s.choices, t.choices)
	return j
}

// liveObjects returns the objects that s can still refer to. The next call reuses the directory.
func (s *state) liveObjects() *directory {
	live := &s.run.arena.live
	live.reset()
	var mark func(values ...*value)
	mark = func(values ...*value) {
		for _, v := range values {
			if v == nil || v.kind <= text || live.has(v.id) {
				continue
			}
			s.run.steps++
			live.add(v.id)
			live.add(v.root)
			mark(s.heap.get(s.run.arena.objects.find(v.root)))
			mark(v.elems...)
			mark(v.keys...)
		}
	}
	mark(s.result, s.panic)
	for f := s.frame; f != nil; f = f.caller {
		mark(f.regs...)
	}
	for slot, root := range s.run.arena.objects.names {
		if v := s.heap.get(slot); v != nil && v.kind > text && !s.run.arena.allocated.has(root) {
			mark(v)
		}
	}
	return live
}

func sameBounds(x, y *value) bool { return x.lo == y.lo && x.hi == y.hi && x.nonzero == y.nonzero }

func (j *join) frames(f, g *frame) *frame {
	if f == g {
		return f
	}
	out := j.s.run.arena.cloneFrame(f)
	out.caller = j.frames(f.caller, g.caller)
	for i, v := range f.regs {
		if v != g.regs[i] {
			out.regs[i] = j.values(hash(i), v, g.regs[i])
		}
	}
	return out
}

// values joins the contents of one variable. Nil means that the path has no such variable.
func (j *join) values(variable hash, x, y *value) *value {
	if x == nil || y == nil || x.id == y.id && sameBounds(x, y) {
		return cmp.Or(x, y)
	}
	if j.s.run.steps++; j.s.run.isExhausted() { // the result will not be used
		return x
	}
	if x.id != y.id {
		if x, y = j.s.refined(x), j.t.refined(y); x.id == y.id {
			return x
		}
	}
	if v := j.parts(variable, x, y); v != nil {
		return v
	}
	v := j.s.run.arena.symbol(variable.mix(x.id+y.id), j.s.summarize(0, x).tags|j.t.summarize(0, y).tags|j.cause)
	v.joined, v.nonzero = true, x.isSet() == yes && y.isSet() == yes
	if x.hasBounds() && y.hasBounds() {
		v.lo, v.hi = min(x.lo, y.lo), max(x.hi, y.hi)
	}
	if j.widen && v.lo < x.lo {
		v.lo = math.MinInt64
	}
	if j.widen && v.hi > x.hi {
		v.hi = math.MaxInt64
	}
	switch {
	case !j.s.struck: // only the identity of variables and functions can matter later
		if x.kind == pointer || x.kind == closure || y.kind == pointer || y.kind == closure {
			j.lost++
		}
	case x.id == y.id:
	case x.kind != symbol, y.kind != symbol, x.isSet() != y.isSet(), (x.tags^y.tags)&anyItem != 0:
		j.lost++
	}
	if x.id == y.id || j.widen && x.joined {
		v.id = x.id
	}
	boundsChanged := v.lo != x.lo || v.hi != x.hi
	gainedTags := v.tags&^x.tags != 0
	if !j.grown {
		j.grown = v.id != x.id || gainedTags || boundsChanged || v.isSet() != x.isSet()
	}
	return v
}

// parts joins x and y part by part. It returns nil if their forms differ.
func (j *join) parts(variable hash, x, y *value) *value {
	if j.widen && x.joined {
		return nil
	}
	asRecord := func(v, other *value) *value {
		if other.kind == record && (v == zero || v.id == other.rest.id) {
			return takeCopy(&j.s.run.arena.values, value{kind: record, rest: v})
		}
		return v
	}
	if x, y = asRecord(x, y), asRecord(y, x); x.kind != y.kind || x.name != y.name || x.variant() != y.variant() {
		return nil
	}
	out := *x
	out.tags, out.elems = x.tags|y.tags, take(&j.s.run.arena.lists, len(x.elems))[:0]
	switch x.kind {
	case record:
		for _, key := range y.keys {
			if x.indexOf(key) < 0 {
				out.keys = append(slices.Clip(out.keys), key)
			}
		}
		if j.widen && slices.ContainsFunc(out.keys[len(x.keys):], func(key *value) bool { return !key.isConstant() }) {
			return nil
		}
		for _, key := range out.keys {
			out.elems = append(out.elems, j.values(variable.mix(key.id), j.s.part(x, key), j.s.part(y, key)))
		}
		out.rest = j.values(variable, x.rest, y.rest)
	case slice, closure, boxed, wrapper, queue:
		if len(x.elems) != len(y.elems) {
			return nil
		}
		for i, elem := range x.elems {
			out.elems = append(out.elems, j.values(variable.at(i), elem, y.elems[i]))
		}
	default:
		return nil
	}
	return j.s.run.arena.value(out)
}

// joinChoices returns choices that suffice to get here, given that either a or b does.
func joinChoices(a, b []choice) []choice {
	if weight(a) < weight(b) {
		a, b = b, a
	}
	// If one path took a side of a branch, and the other took the opposite side under no further
	// condition, that branch does not matter.
	isExtra := func(c choice) bool { return !slices.Contains(a, c) }
	extra := slices.IndexFunc(b, isExtra)
	if extra < 0 || slices.ContainsFunc(b[extra+1:], isExtra) {
		return b
	}
	i := slices.Index(a, b[extra].opposite())
	if i < 0 || weight(a[:i])+weight(a[i+1:]) > weight(b) {
		return b
	}
	return append(a[:i:i], a[i+1:]...)
}

// weight orders lists of choices by how much doubt they leave.
func weight(choices []choice) int {
	n := len(choices)
	for _, c := range choices {
		if c.told {
			n += 100
		}
	}
	return n
}
