package guard

import "github.com/deliverylint/deliverylint/internal/ir"

// A lazy is a value that is computed when it is first needed.
type lazy[T any] struct {
	value   T
	isKnown bool
}

func (l *lazy[T]) get(compute func() T) T {
	if !l.isKnown {
		l.value, l.isKnown = compute(), true
	}
	return l.value
}

// A nodeMemo holds a value for each node. The searches go through all the nodes of a function, so
// a list for each function is much faster than a map with the nodes of the whole program.
type nodeMemo[T any] struct{ byFunc map[*ir.Func][]lazy[T] }

// get returns the value for the node n of f, calling compute if there is none.
func (m *nodeMemo[T]) get(f *ir.Func, n *ir.Node, compute func() T) T {
	if f.Node(n.ID) != n { // a rule has made it up
		return compute()
	}
	values := m.byFunc[f]
	if values == nil {
		if m.byFunc == nil {
			m.byFunc = map[*ir.Func][]lazy[T]{}
		}
		values = make([]lazy[T], len(f.Nodes))
		m.byFunc[f] = values
	}
	return values[n.ID].get(compute)
}
