package outcome

import (
	"cmp"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/ir/code"
)

// A state is what is known on one path.
type state struct {
	phase
	run   *run
	frame *frame
	// heap holds the contents of objects, and facts what branches have shown about symbols.
	heap, facts memory
	// choices lists the branches after the subject that could have gone either way.
	choices []choice
	// result is the value of the call that has just returned, and panic that of a panic in progress.
	result, panic *value
	// race is set while nothing has waited for the goroutine that called the subject.
	race *race
}

// A phase holds the parts of a state that are never joined.
type phase struct {
	marks Marks
	// struck reports whether the subject has been called.
	struck bool
	// passed reports whether it has succeeded before that; see atSecondCall.
	passed bool
	// unwinding reports whether the last call has panicked.
	unwinding bool
	// aborted reports whether the next commit fails.
	aborted bool
	// cancelled reports whether the code has cancelled a context that is not known.
	cancelled bool
	// isShutDown reports whether every context has ended.
	isShutDown bool
	// batch is the loop that has moved on to another item, and items counts how often.
	batch loop
	items uint8
	// These are set only in the baseline: a function has returned an error or a loop has kept one, and the watcher is done.
	erred, stopped bool
}

// A race holds the heap before and after a goroutine.
type race struct{ before, after memory }

// A frame holds the variables of one call. Only the innermost frame of a state may be modified.
type frame struct {
	caller *frame
	regs   []*value
	seed   hash
	// turns counts the iterations of the enclosing loops, outermost first.
	turns [4]uint8
	// counted has a bit for each of them whose last test was decided.
	counted uint8
	// mayEnd reports whether a loop could have ended at its test.
	mayEnd bool
	// route is the index of the call that has led to the subject, or 0.
	route int
}

func (s *state) clone() *state {
	s.run.steps += len(s.frame.regs) / 64
	t := takeCopy(&s.run.arena.states, *s)
	t.frame = s.run.arena.cloneFrame(s.frame)
	return t
}

// fresh returns a name for what the instruction at creates in this call and iteration.
func (s *state) fresh(at int) hash {
	t := s.frame.turns
	return s.frame.seed.at(at).at(int(t[0]) | int(t[1])<<8 | int(t[2])<<16 | int(t[3])<<24)
}

// A memory is an array whose copies share their unchanged pages.
type memory []*page

type page [16]*value

var emptyPage page

func (m memory) page(i int) *page {
	if i >= len(m) {
		return nil
	}
	return m[i]
}

func (m memory) get(slot int) *value {
	if p := m.page(slot / len(page{})); p != nil {
		return p[slot%len(p)]
	}
	return nil
}

func (m memory) with(a *arena, slot int, v *value) memory {
	if v != nil && m.get(slot) == v {
		return m
	}
	p := &take(&a.pages, 1)[0]
	i := slot / len(p)
	*p = *cmp.Or(m.page(i), &emptyPage)
	out := takePadded(&a.memories, max(len(m), i+1), m...)
	p[slot%len(p)], out[i] = v, p
	return out
}

// combine returns m with the result of merge in each slot in which other differs.
func (m memory) combine(a *arena, other memory, merge func(slot int, x, y *value) *value) memory {
	out := takePadded(&a.memories, max(len(m), len(other)), m...)
	for i, own := range out {
		theirs := other.page(i)
		if own == theirs {
			continue
		}
		p := *cmp.Or(own, &emptyPage)
		for k, y := range cmp.Or(theirs, &emptyPage) {
			if p[k] != y {
				p[k] = merge(i*len(p)+k, p[k], y)
			}
		}
		switch {
		case own != nil && p == *own:
		case theirs != nil && p == *theirs, theirs == nil && p == emptyPage:
			out[i] = theirs
		default:
			out[i] = takeCopy(&a.pages, p)
		}
	}
	return out
}

func (s *state) fact(name hash) *value { return s.facts.get(s.run.arena.symbols.find(name)) }

func (s *state) learn(name hash, v *value) {
	s.facts = s.facts.with(s.run.arena, s.run.arena.symbols.add(name), v)
}

// refined returns v with what the path has shown about it.
func (s *state) refined(v *value) *value {
	if v.kind == symbol {
		if known := s.fact(v.id); known != nil {
			return known
		}
	}
	return v
}

// alloc returns a pointer to a new object.
func (s *state) alloc(root hash, contents *value) *value {
	s.run.arena.allocated.add(root)
	s.heap = s.heap.with(s.run.arena, s.run.arena.objects.add(root), contents)
	return s.run.arena.value(value{kind: pointer, root: root})
}

// stored returns what the evaluated code has put in an object, or nil.
func (s *state) stored(root hash) *value {
	slot := s.run.arena.objects.find(root)
	if s.race != nil && s.race.before.get(slot) != s.race.after.get(slot) {
		return newSymbol(root.named("race"), told|s.itemsWrittenTo(slot)) // the goroutine may not have written it yet
	}
	return s.heap.get(slot)
}

// itemsWrittenTo returns the items whose data an object holds once the race is over.
func (s *state) itemsWrittenTo(slot int) tags {
	race, contents := s.race, s.heap.get(slot)
	if contents == nil || contents.kind != slice && contents.kind != table { // the fields of a struct are unrelated
		return 0
	}
	s.race = nil
	defer func() { s.race = race }()
	return s.summarize(0, contents).tags & anyItem
}

// initial returns the contents of an object that the evaluated code has not changed.
func (s *state) initial(root hash, t tags) *value {
	return s.run.arena.symbol(root.named("*"), t&(told|inRow|reloaded))
}

func (s *state) load(p *value) *value {
	if p == zero || p.kind == detail || p.kind == reply {
		return p
	}
	root, path := p.object()
	v := s.stored(root)
	if v == nil {
		return s.refined(s.initialPart(root, path, p.tags))
	}
	for _, key := range path {
		v = s.part(v, key)
	}
	return s.refined(v.ofItem(p.tags))
}

// initialPart returns a part of the initial contents of an object, as loaded through a pointer
// with the tags t. It is the most frequent load, so it builds one symbol rather than one for each key.
func (s *state) initialPart(root hash, path []*value, t tags) *value {
	v := s.initial(root, t)
	for _, key := range path { // as in arena.lookup
		v.id, v.tags = hash(0).mix(v.id).mix(key.id), v.tags|key.tags
	}
	if item := t & anyItem; item != 0 {
		v.tags = v.tags&^anyItem | item
	}
	return v
}

func (s *state) store(p, v *value) {
	root, path := p.object()
	slot := s.run.arena.objects.add(root)
	old := s.heap.get(slot)
	if old == nil {
		old = s.initial(root, p.tags)
	}
	s.heap = s.heap.with(s.run.arena, slot, s.run.arena.with(old, record, path, v))
}

// element returns a pointer to an element of a slice or array.
func (s *state) element(list, index *value) *value {
	p := s.run.arena.address(list, index)
	if tagged := s.fact(p.id); tagged != nil { // see activation.take
		return tagged
	}
	return p
}

// elements returns the elements of a slice that are known, and whether it has no others.
func (s *state) elements(list *value) (elems []*value, all bool) {
	if n := s.length(list, code.Ref); n.isInteger() && int(n.integer()) <= limit.OutcomeTurns.Max() {
		for i := range n.integer() {
			elems = append(elems, s.load(s.element(list, numberOf(i))))
		}
		return elems, true
	}
	return slices.Clip(s.load(list).elems), false
}

// length returns len(v) for a value of the given class.
func (s *state) length(v *value, class code.Class) *value {
	if class == code.Map || class == code.Chan {
		v = s.load(v)
	}
	switch {
	case v == zero, v.kind == reply && v.outcome == NoRow:
		return zero
	case v.kind == text:
		return numberOf(len(v.name))
	case v.kind == slice:
		return s.refined(v.sliceLength())
	case v.kind == queue, v.kind == table && v.rest == zero:
		return numberOf(len(v.elems))
	}
	n := s.run.arena.derive(hash(0).named("len"), v)
	n.lo = 0
	if v.kind == table && len(v.keys) > 0 || class == code.String && v.isSet() == yes {
		n.lo = 1
	}
	return s.refined(n)
}

// inspect calls visit for v and for the values that it holds or refers to.
func (s *state) inspect(v *value, visit func(*value)) {
	budget := limit.OutcomeValues.Max()
	var walk func(v *value)
	walk = func(v *value) {
		if budget--; budget < 0 {
			return
		}
		visit(v)
		parts := v.elems
		switch v.kind {
		case symbol, pointer:
			if root, _ := v.object(); s.stored(root) != nil {
				walk(s.load(v))
			}
		case slice:
			var all bool
			if parts, all = s.elements(v); !all {
				parts = []*value{v.sliceArray()}
			}
		case table:
			parts = slices.Concat(v.keys, v.elems, []*value{v.rest})
		case record:
			walk(v.rest)
		case context: // it says nothing about the data of a call
			return
		}
		for _, part := range parts {
			walk(part)
		}
	}
	walk(v)
	s.run.steps += (limit.OutcomeValues.Max() - budget) / 8
}

// digest returns a symbol that depends on everything that the values hold or refer to.
func (s *state) digest(id hash, values ...*value) *value {
	sum := s.summarize(id, values...)
	return s.run.arena.symbol(sum.id, sum.tags)
}

// A checksum holds the name and tags of a digest.
type checksum struct {
	id   hash
	tags tags
}

// summarize is like digest, but allocates nothing.
func (s *state) summarize(id hash, values ...*value) checksum {
	var t tags
	for _, v := range values {
		s.inspect(v, func(v *value) {
			t |= v.tags
			// The address of a temporary, such as the list of a variadic call, is not part of the data.
			if root, _ := v.object(); !s.run.arena.allocated.has(root) {
				id = id.mix(v.id)
			} else {
				id = id.at(int(v.kind))
			}
		})
	}
	return checksum{id, t}
}

// forget replaces what v refers to by symbols, because code that was not evaluated may change it.
// why is the digest of that call.
func (s *state) forget(v, why *value) {
	for _, p := range s.changeableThrough(v) {
		s.store(p, s.run.arena.derive(0, why, p))
	}
}

// forgetKeepingItems is like forget for the argument of a call to a store or service. A row that is saved or
// read again is still the same item. Another variable does not become a part of it by being in the same request.
func (s *state) forgetKeepingItems(v, why *value) {
	targets := s.changeableThrough(v)
	items := make([]tags, len(targets))
	for i, p := range targets {
		items[i] = s.summarize(0, p).tags
	}
	for i, p := range targets {
		s.store(p, s.run.arena.derive(0, why.ofItem(items[i]), p))
	}
}

// changeableThrough returns the addresses that code can write to if it is given v.
func (s *state) changeableThrough(v *value) (targets []*value) {
	if v.isConstant() {
		return nil
	}
	readOnly := map[hash]bool{}
	s.inspect(v, func(p *value) {
		switch {
		case p.kind == closure:
			for i, binding := range p.elems {
				readOnly[binding.id] = s.run.onlyReads(p.name, i)
			}
		case p.kind == pointer && !readOnly[p.id], p == v && p.kind == symbol && s.struck:
			targets = append(targets, p)
		}
	})
	return targets
}

// forgetElements is like forget for the array of a slice, which a call such as sort.Slice changes.
func (s *state) forgetElements(v, why *value) {
	if v.kind == boxed {
		v = v.unboxed()
	}
	if v.kind == slice {
		s.store(v, s.digest(why.id, v))
	}
}

// outputs returns a digest of the result of the first function, and of what it has left in its caller's memory.
func (s *state) outputs() hash {
	id := s.summarize(0, s.result).id
	for slot, root := range s.run.arena.objects.names {
		if v := s.heap.get(slot); v != nil && !s.run.arena.allocated.has(root) {
			id += s.summarize(root, v).id // the order of the slots depends on the run
		}
	}
	return id
}
