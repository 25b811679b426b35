package outcome

import (
	"go/token"
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/code"
)

// evaluate executes an instruction that neither calls nor branches, and returns its value.
func (a *activation) evaluate(at int, s *state) *value {
	in, arena := &a.instrs[at], a.run.arena
	var x, y *value
	if len(in.Args) > 0 {
		x = a.get(s, in.Args[0])
	}
	if len(in.Args) > 1 {
		y = a.get(s, in.Args[1])
	}
	switch in.Op {
	case code.FieldAddr, code.Load, code.Store, code.MapUpdate:
		if x == zero { // a nil pointer or map
			s.startPanic(at)
			return nil
		}
	}
	if s.struck && (in.Op == code.Store || in.Op == code.MapUpdate) {
		root, _ := x.object()
		a.run.assignsOutside = a.run.assignsOutside || !arena.allocated.has(root)
	}
	if a.run.row != nil {
		if v := a.evaluateOnRow(at, s, x, y); v != nil {
			return v
		}
	}
	switch in.Op {
	case code.Copy:
		return x
	case code.Sentinel:
		if assigned := s.stored(hash(0).named(in.Name)); assigned != nil {
			return assigned
		}
		err := arena.value(value{kind: sentinel, name: in.Name, elems: a.getAll(s, in.Args)})
		a.run.namesContextError = a.run.namesContextError || s.struck && err.isContextError()
		return err
	case code.Alloc:
		return s.alloc(s.fresh(at), zero)
	case code.MakeSlice:
		return s.sliceOf(s.alloc(s.fresh(at), zero), zero, x, in.N == 1)
	case code.MakeMap:
		return s.alloc(s.fresh(at), arena.value(value{kind: table, rest: zero}))
	case code.MakeChan:
		return s.alloc(s.fresh(at), arena.value(value{kind: queue, rest: x}))
	case code.Closure:
		return arena.value(value{kind: closure, name: x.name, elems: a.getAll(s, in.Args[1:])})
	case code.Box:
		if x.isError() || x.kind == reply {
			return x
		}
		return arena.value(value{kind: boxed, tags: x.tags, name: in.Name, trait: traitIf(in.N == 1, unread), elems: arena.append(nil, x)})
	case code.Assert:
		v, ok := a.run.assert(x, in)
		if len(in.Results) == 2 {
			return tuple(v, ok)
		}
		if ok == zero && x.isError() {
			s.startPanic(at)
		}
		return v
	case code.Field:
		if x.kind == reply {
			return x.answer(in.Name, in.Class())
		}
		if x.kind == detail {
			return x.asClass(in.Class())
		}
		return s.part(x, numberOf(in.N))
	case code.FieldAddr:
		if a.run.Outcome == Rejected && x.kind == pointer && s.load(x).kind == reply { // c := <-confirms; c.Ack
			x = s.load(x)
		}
		if x.kind == reply {
			return arena.value(value{kind: reply, tags: told, outcome: x.outcome, name: in.Name})
		}
		return arena.address(x, numberOf(in.N))
	case code.Index:
		return s.part(x, y)
	case code.IndexAddr:
		if in.Args[1] >= a.size { // a constant index selects no item
			return s.element(x, y)
		}
		return a.take(s, at, x, y)
	case code.Slice:
		return s.reslice(x, a.getAll(s, in.Args[1:]), in.N == 1)
	case code.Lookup:
		return s.lookup(x, y, len(in.Results) == 2)
	case code.Load:
		if x.kind == reply {
			return x.answer(x.name, in.Class())
		}
		if x.kind == detail {
			return x.asClass(in.Class())
		}
		if list := a.errorListAt(s, in.Args[0]); list != nil {
			return list
		}
		return s.load(x)
	case code.Not:
		return arena.binary(token.EQL, x, zero)
	case code.Binary:
		return arena.binary(token.Token(in.N), x, y)
	case code.Range:
		return s.alloc(s.fresh(at), tuple(x, s.load(x), zero))
	case code.Next:
		return a.next(s, at, x)
	case code.Store:
		if n := a.Node(in.Node); n != nil && n.Kind == ir.NodeBuffer {
			a.notify(at, s, []*value{y}, false)
		}
		if s.struck && y.tags&told != 0 && a.instrs[a.baseOf(in.Args[0])].Op == code.Global {
			a.run.isInGlobal = true
		}
		s.store(x, y)
		return nil
	case code.MapUpdate:
		s.store(x, arena.with(s.load(x), table, []*value{y}, a.get(s, in.Args[2])))
		return nil
	case code.Defer:
		return a.postpone(s, at)
	}
	if len(in.Results) == 0 {
		return nil
	}
	return s.digest(hash(in.Class()), a.getAll(s, in.Args)...)
}

// postpone returns the operands of a defer statement. In a loop, one of its calls stands for all.
func (a *activation) postpone(s *state, at int) *value {
	operands, earlier := a.getAll(s, a.instrs[at].Args), s.frame.regs[a.register[at]]
	switch {
	case earlier == nil:
	case operands[0].name != s.part(earlier, zero).name: // it cannot stand for another function
		a.run.lost = true
	case s.isAtOtherItem(): // keep the call for the item that failed
		return earlier
	}
	return tuple(operands...)
}

// reslice returns list[low:] or list[low:high], given those bounds.
func (s *state) reslice(list *value, bounds []*value, isFull bool) *value {
	low := bounds[0]
	switch root, _ := list.object(); {
	case list == zero, low == zero && len(bounds) == 1:
		return list
	case low != zero && s.stored(root) == nil: // nothing is known of the elements
		return derive(0, append(bounds, list)...).ofItem(list.tags)
	case len(bounds) == 1:
		bounds = append(bounds, s.length(list, code.Ref))
	}
	length := s.run.arena.binary(token.SUB, bounds[1], low)
	if list.kind == slice {
		return s.sliceOf(list.sliceArray(), s.run.arena.binary(token.ADD, list.sliceOffset(), low), length, false)
	}
	return s.sliceOf(list, low, length, isFull)
}

func (s *state) lookup(m, key *value, commaOK bool) *value {
	v, found := s.run.arena.lookup(s.load(m), key)
	if commaOK {
		return tuple(v, found.or(derive(1, v)))
	}
	return v
}

// next advances an iterator, which holds a map, its contents and a position. Two loops over one
// map are taken to visit it in the same order.
func (a *activation) next(s *state, at int, iterator *value) *value {
	position := s.run.arena.address(iterator, numberOf(2))
	m, contents, i := s.part(s.load(iterator), zero), s.part(s.load(iterator), one), s.load(position)
	s.store(position, s.run.arena.binary(token.ADD, i, one))
	item := a.take(s, at, m, i).tags
	if contents == zero || contents.kind == table && contents.rest == zero && i.isInteger() {
		if !i.isInteger() || int(i.integer()) >= len(contents.keys) {
			return zero
		}
		return tuple(one, contents.keys[i.integer()].ofItem(item), contents.elems[i.integer()].ofItem(item))
	}
	key := s.digest(i.id, contents).ofItem(item)
	return tuple(derive(1, key), key, s.part(contents, key).ofItem(item))
}

// builtin returns the result of a call of a built-in function, or nil if c is none.
func (c *call) builtin() *value {
	s, args := c.state, c.args
	switch c.in.Name {
	case "len":
		return s.length(args[0], c.class(0))
	case "append":
		c.notify(c.at, s, args[1:], false)
		return c.append(args[0], args[1])
	case "min", "max":
		if !slices.ContainsFunc(args, func(v *value) bool { return !v.isInteger() }) {
			sorted := slices.SortedFunc(slices.Values(args), func(x, y *value) int { return int(x.integer() - y.integer()) })
			if c.in.Name == "max" {
				slices.Reverse(sorted)
			}
			return sorted[0]
		}
	case "recover":
		if v := s.panic; v != nil && c.deferred {
			s.panic = nil
			return v
		}
		return zero
	case "close":
		if q := s.load(args[0]); q.kind == queue {
			s.store(args[0], newValue(value{kind: queue, trait: closed, elems: q.elems, rest: q.rest}))
		} else {
			s.store(args[0], derive(c.fresh(), q))
		}
	case "delete":
		s.delete(args[0], args[1])
	case "copy", "clear":
		s.store(args[0], s.digest(c.fresh(), args...))
	case "ssa:wrapnilchk":
		return args[0]
	case "cap", "print", "println", "ssa:deferstack":
	default:
		return nil
	}
	return derive(hash(0).named(c.in.Name), args...)
}

func (c *call) append(list, more *value) *value {
	s := c.state
	elems, all := s.elements(more)
	n, offset := s.length(list, code.Ref), zero
	switch {
	case !all:
		return s.digest(c.fresh(), list, more)
	case len(elems) == 0:
		return list
	case list == zero:
		list = s.alloc(c.fresh(), zero)
	case list.kind == slice && list.trait == full:
		list, offset = s.alloc(c.fresh(), s.load(list)), list.sliceOffset()
	case list.kind == slice && list.sliceArray().kind == pointer:
		list, offset = list.sliceArray(), list.sliceOffset()
	default:
		list = s.alloc(c.fresh(), s.digest(0, list))
	}
	for _, elem := range elems {
		s.store(s.run.arena.address(list, s.run.arena.binary(token.ADD, n, offset)), elem)
		n = s.run.arena.binary(token.ADD, n, one)
	}
	return s.sliceOf(list, offset, n, false)
}

func (s *state) delete(m, key *value) {
	contents := s.load(m)
	if _, found := s.run.arena.lookup(contents, key); found == maybe || found == yes && contents.indexOf(key) < 0 {
		s.store(m, s.digest(key.id, contents))
	} else if found == yes {
		s.store(m, newValue(contents.without(key)))
	}
}
