package memo

// A Search memoizes a depth-first search for a non-zero value in a graph that may
// have cycles, so that it needs no depth limit. Its zero value is ready for use. It
// is not safe for concurrent use.
type Search[K, V comparable] struct {
	results map[K]V
	// open lists the nodes that are in progress, or have found nothing but lead to one
	// that is. It is the stack of Tarjan's algorithm; index holds their positions.
	open  []K
	index map[K]int
	low   int
}

// Visit returns the result of search for a node. search visits the successors of the
// node, and must return a non-zero value if one of them does.
func Visit[K, V comparable](s *Search[K, V], node K, search func() V) V {
	var none V
	if result, ok := s.results[node]; ok {
		return result
	}
	if i, ok := s.index[node]; ok {
		s.low = min(s.low, i)
		return none
	}
	if s.results == nil {
		s.results, s.index = map[K]V{}, map[K]int{}
	}
	outer, i := s.low, len(s.open)
	s.open, s.index[node], s.low = append(s.open, node), i, i
	result := search()
	if result != none || s.low == i {
		for _, member := range s.open[i:] { // each of them leads to node
			s.results[member] = result
			delete(s.index, member)
		}
		s.open = s.open[:i]
	}
	s.low = min(s.low, outer)
	return result
}
