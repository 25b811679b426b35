package paths

// A stack holds the short lists of the calls in progress. Most calls find a summary and
// return at once, so allocating their arguments and results would be much of the cost of a walk.
type stack[E value | *State] []E

// push returns a list of n zero elements, which is valid until the stack is cut below it.
func (s *stack[E]) push(n int) []E {
	start := len(*s)
	*s = append(*s, make([]E, n)...)
	return (*s)[start : start+n : start+n]
}

// of is like push, but copies the given elements.
func (s *stack[E]) of(elems ...E) []E {
	start := len(*s)
	for _, e := range elems {
		*s = append(*s, e)
	}
	return (*s)[start:len(*s):len(*s)]
}

// concat returns the elements of a and b. Unless a is empty, it copies them to a new list.
func (s *stack[E]) concat(a, b []E) []E {
	if len(a) == 0 {
		return b
	}
	start := len(*s)
	*s = append(append(*s, a...), b...)
	return (*s)[start:len(*s):len(*s)]
}

// cut releases the lists that were added since s had the given length.
func (s *stack[E]) cut(length int) { *s = (*s)[:length] }
