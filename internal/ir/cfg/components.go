package cfg

import (
	"iter"

	"github.com/deliverylint/deliverylint/internal/ir"
)

// Components numbers the strongly connected components of a call graph, starting at 1. Two
// functions have the same number if each leads to the other. It uses Tarjan's algorithm.
func Components(funcs iter.Seq[*ir.Func], callees func(*ir.Func) []*ir.Func) map[*ir.Func]int {
	var (
		component = map[*ir.Func]int{}
		count     int
		// open holds the visited functions whose component is not complete, and index their positions in it.
		open  []*ir.Func
		index = map[*ir.Func]int{}
	)
	// visit returns the lowest position in open to which f leads.
	var visit func(f *ir.Func) int
	visit = func(f *ir.Func) int {
		own := len(open)
		low := own
		open, index[f] = append(open, f), own
		for _, callee := range callees(f) {
			if i, isOpen := index[callee]; isOpen {
				low = min(low, i)
			} else if component[callee] == 0 {
				low = min(low, visit(callee))
			}
		}
		if low == own {
			count++
			for _, member := range open[own:] {
				component[member] = count
				delete(index, member)
			}
			open = open[:own]
		}
		return low
	}
	for f := range funcs {
		if component[f] == 0 {
			visit(f)
		}
	}
	return component
}
