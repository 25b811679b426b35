package recovery

import "github.com/deliverylint/deliverylint/internal/ir"

// A callTree holds queries whose paths start in one function, by the calls on those paths.
//
// The order of two queries depends only on the two calls at which their paths part. So one query
// stands for all below a call, and a comparison with thousands costs only as much as the calls along one path.
type callTree struct {
	// queries are those whose paths begin with the same depth calls.
	queries []Query
	depth   int
	// children holds them by their next call, once split has run. in lists the children by the function
	// of that call, since paths that enter different callees have no order.
	children map[ir.Call]*callTree
	in       map[*ir.Func][]*callTree
}

// split fills in the children of t, unless it has them. Most branches of a tree are never entered.
func (t *callTree) split() {
	if t.children != nil {
		return
	}
	t.children, t.in = map[ir.Call]*callTree{}, map[*ir.Func][]*callTree{}
	for _, q := range t.queries {
		if len(q.Path) == t.depth {
			continue
		}
		call := q.Path[t.depth]
		child := t.children[call]
		if child == nil {
			child = &callTree{depth: t.depth + 1}
			t.children[call], t.in[call.Func] = child, append(t.in[call.Func], child)
		}
		child.queries = append(child.queries, q)
	}
}

// anyBeside reports whether match holds for a query of t whose path parts from that of q within a
// function. Its result must depend only on the calls at which they part.
func (t *callTree) anyBeside(q Query, match func(Query) bool) bool {
	for _, call := range q.Path {
		t.split()
		next := t.children[call]
		for _, child := range t.in[call.Func] {
			if child != next && match(child.queries[0]) {
				return true
			}
		}
		if t = next; t == nil {
			break
		}
	}
	return false
}
