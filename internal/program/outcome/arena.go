package outcome

import "sync"

// An arena holds what a run creates at nearly every step, and needs no longer once it has ended.
// The next run reuses the memory, which spares a fifth of all allocation in a large module.
// Nothing that outlives [run.execute] may therefore refer to a state, a frame or a value.
type arena struct {
	states     slab[state]
	frames     slab[frame]
	pages      slab[page]
	values     slab[value]
	memories   slab[*page]
	lists      slab[*value]
	stateLists slab[*state]
	arrivals   slab[arrival]
	// The arrays hide the promoted methods of these types. As type arguments, the types
	// themselves would add 200 wrappers to each package that uses an [Evaluator].
	calls       slab[[1]call]
	activations slab[[1]activation]

	// objects and symbols assign the slots of state.heap and state.facts.
	objects, symbols directory
	// allocated holds the objects that the evaluated code has created, and live the result of liveObjects.
	allocated, live directory
}

// An arenaPool holds the idle arenas of one evaluator. They still point into its program, which a
// global pool would keep in memory while the next module is analyzed.
type arenaPool struct {
	mu   sync.Mutex
	idle []*arena
}

func (p *arenaPool) get() *arena {
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(p.idle) == 0 {
		return &arena{objects: newDirectory(), symbols: newDirectory(), allocated: newDirectory(), live: newDirectory()}
	}
	a := p.idle[len(p.idle)-1]
	p.idle = p.idle[:len(p.idle)-1]
	return a
}

// put gives a to a later run.
func (p *arenaPool) put(a *arena) {
	freeAll(&a.states)
	freeAll(&a.frames)
	freeAll(&a.calls)
	freeAll(&a.activations)
	freeAll(&a.pages)
	freeAll(&a.values)
	freeAll(&a.memories)
	freeAll(&a.lists)
	freeAll(&a.stateLists)
	freeAll(&a.arrivals)
	a.objects.reset()
	a.symbols.reset()
	a.allocated.reset()
	p.mu.Lock()
	defer p.mu.Unlock()
	p.idle = append(p.idle, a)
}

// A slab allocates elements of one type from chunks. It has no methods, because each
// package that uses an [Evaluator] would compile them again.
type slab[T any] struct {
	chunks [][]T
	// The first used chunks have been handed out. The last of them is current, and is free from next on.
	used, next int
	current    []T
}

// take returns n elements that may still hold the data of an earlier run. Most are overwritten
// at once, so clearing them would be wasted.
func take[T any](s *slab[T], n int) []T {
	const chunkLen = 512
	if n > chunkLen {
		return make([]T, n)
	}
	if s.next+n > len(s.current) {
		if s.used == len(s.chunks) {
			s.chunks = append(s.chunks, make([]T, chunkLen))
		}
		s.current, s.next = s.chunks[s.used], 0
		s.used++
	}
	s.next += n
	return s.current[s.next-n : s.next : s.next]
}

// takePadded returns n elements, of which the first are those of prefix and the others are zero.
func takePadded[T any](s *slab[T], n int, prefix ...T) []T {
	list := take(s, n)
	clear(list[copy(list, prefix):])
	return list
}

// takeCopy returns a copy of x.
func takeCopy[T any](s *slab[T], x T) *T {
	p := &take(s, 1)[0]
	*p = x
	return p
}

// freeAll makes all elements free again.
func freeAll[T any](s *slab[T]) { s.used, s.next, s.current = 0, 0, nil }

func (a *arena) newCall(c call) *call {
	p := &take(&a.calls, 1)[0][0]
	*p = c
	return p
}

func (a *arena) newActivation(act activation) *activation {
	p := &take(&a.activations, 1)[0][0]
	*p = act
	return p
}

// only returns the list of the one state s.
func (a *arena) only(s *state) []*state {
	list := take(&a.stateLists, 1)
	list[0] = s
	return list
}

// symbol is like [newSymbol].
func (a *arena) symbol(id hash, t tags) *value {
	v := &take(&a.values, 1)[0]
	*v = symbolOf(id, t)
	return v
}

// value is like [newValue].
func (a *arena) value(v value) *value {
	p := takeCopy(&a.values, v)
	p.identify()
	return p
}

// derive is like the function [derive].
func (a *arena) derive(id hash, operands ...*value) *value { return a.symbol(derivation(id, operands)) }

// append returns a copy of list with v at its end.
func (a *arena) append(list []*value, v *value) []*value {
	out := take(&a.lists, len(list)+1)
	out[copy(out, list)] = v
	return out
}

func (a *arena) cloneFrame(f *frame) *frame {
	g := takeCopy(&a.frames, *f)
	g.regs = take(&a.lists, len(f.regs))
	copy(g.regs, f.regs)
	return g
}
