package recovery

import "github.com/deliverylint/deliverylint/internal/ir"

// A callTree holds queries whose paths start in one function, by the calls on those paths.
//
// The order of two queries depends only on the two calls at which their paths part. So one query
// stands for all below a call, and a comparison with thousands costs only as much as the calls along one path.
type callTree struct {
	first    Query // the first that has passed through this call
	children map[ir.Call]*callTree
	// in holds the children by their function, since paths that part at a dynamic call have no order.
	in map[*ir.Func][]*callTree
}

func newCallTree(queries []Query) *callTree {
	root := new(callTree)
	for _, q := range queries {
		t := root
		for _, call := range q.Path {
			if t.children == nil {
				t.children, t.in = map[ir.Call]*callTree{}, map[*ir.Func][]*callTree{}
			}
			if t.children[call] == nil {
				t.children[call] = &callTree{first: q}
				t.in[call.Func] = append(t.in[call.Func], t.children[call])
			}
			t = t.children[call]
		}
	}
	return root
}

// anyBeside reports whether match holds for a query of t whose path parts from that of q within a
// function. Its result must depend only on the calls at which they part.
func (t *callTree) anyBeside(q Query, match func(Query) bool) bool {
	for _, call := range q.Path {
		next := t.children[call]
		for _, child := range t.in[call.Func] {
			if child != next && match(child.first) {
				return true
			}
		}
		if t = next; t == nil {
			break
		}
	}
	return false
}
