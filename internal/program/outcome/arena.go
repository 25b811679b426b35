package outcome

import "sync"

// An arena holds what a run creates at nearly every step, and needs no longer once it has ended.
// The next run reuses the memory, which spares a fifth of all allocation in a large module.
// Nothing that outlives [run.execute] may therefore refer to a state, a frame or a value.
type arena struct {
	states   slab[state]
	frames   slab[frame]
	calls    slab[call]
	pages    slab[page]
	values   slab[value]
	memories slab[*page]
	lists    slab[*value]

	objects, symbols directory
	// allocated holds the objects that the evaluated code has created.
	allocated map[hash]bool
}

var arenas = sync.Pool{New: func() any {
	return &arena{objects: newDirectory(), symbols: newDirectory(), allocated: map[hash]bool{}}
}}

// release gives a to a later run.
func (a *arena) release() {
	a.states.reset()
	a.frames.reset()
	a.calls.reset()
	a.pages.reset()
	a.values.reset()
	a.memories.reset()
	a.lists.reset()
	a.objects.reset()
	a.symbols.reset()
	clear(a.allocated)
	arenas.Put(a)
}

// A slab allocates elements of one type from chunks.
type slab[T any] struct {
	// The first used chunks have been handed out, except for free.
	chunks [][]T
	used   int
	free   []T
}

// make returns n zero elements.
func (s *slab[T]) make(n int) []T {
	const chunkLen = 512
	if n > chunkLen {
		return make([]T, n)
	}
	if n > len(s.free) {
		if s.used == len(s.chunks) {
			s.chunks = append(s.chunks, make([]T, chunkLen))
		}
		s.free = s.chunks[s.used]
		s.used++
	}
	list := s.free[:n:n]
	s.free = s.free[n:]
	return list
}

// new returns a copy of x.
func (s *slab[T]) new(x T) *T {
	p := &s.make(1)[0]
	*p = x
	return p
}

// reset makes all elements free again.
func (s *slab[T]) reset() {
	for i, chunk := range s.chunks[:s.used] {
		if i == s.used-1 {
			chunk = chunk[:len(chunk)-len(s.free)]
		}
		clear(chunk)
	}
	s.used, s.free = 0, nil
}

// symbol is like [newSymbol].
func (a *arena) symbol(id hash, t tags) *value { return a.values.new(symbolOf(id, t)) }

// value is like [newValue].
func (a *arena) value(v value) *value {
	p := a.values.new(v)
	p.identify()
	return p
}

// derive is like the function [derive].
func (a *arena) derive(id hash, operands ...*value) *value { return a.symbol(derivation(id, operands)) }

// append returns a copy of list with v at its end.
func (a *arena) append(list []*value, v *value) []*value {
	out := a.lists.make(len(list) + 1)
	out[copy(out, list)] = v
	return out
}

func (a *arena) cloneFrame(f *frame) *frame {
	g := a.frames.new(*f)
	g.regs = a.lists.make(len(f.regs))
	copy(g.regs, f.regs)
	return g
}
