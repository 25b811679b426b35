package recovery

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/limit"
)

// rowSources returns the multi-row reads that supply rows to the given calls of f.
func (p *Index) rowSources(f *ir.Func, nodes []*ir.Node) []Query {
	var reads []Query
	for q := range p.effectsAlong(f, nodes, func(path []ir.Call) bool { return p.suppliesRows(path[1:]) }) {
		if readsManyRows(q.Library, q.Effect) {
			reads = append(reads, q)
		}
	}
	return reads
}

// suppliesRows reports whether a loop that calls the first function of path works on
// the rows that the last call reads: the read is in a helper of the loop, or every
// function in between returns the result of its callee.
func (p *Index) suppliesRows(path []ir.Call) bool {
	return p.helpersOn(path) <= limit.LoopHelpers.Max() || !slices.ContainsFunc(path[:len(path)-1], func(c ir.Call) bool {
		return p.prog.Summary.Reach(c.Func.Symbol).Has(ir.Publishes) || !returnsResultOf(c)
	})
}

// returnsResultOf reports whether the data that the function of c returns depends on c.
func returnsResultOf(c ir.Call) bool {
	for i, o := range c.Func.ResultLineage {
		if i != c.Func.ErrResult && o.DependsOnCall(c.Node.ID) {
			return true
		}
	}
	return false
}

// marks reports whether nodes mark the rows of table. An update below several layers of
// work counts only if it is their sole write. Otherwise it is more likely part of the work
// than a record that the work is done.
func (p *Index) marks(r *Relay, nodes []*ir.Node, table string, isMark func(*ir.Effect) bool) bool {
	marked, writes := false, 0
	isNear := func(path []ir.Call) bool { return p.helpersOn(path[1:]) <= limit.LoopHelpers.Max() }
	for q := range p.effectsAlong(r.Func, nodes, func(path []ir.Call) bool { return writes < 2 || isNear(path) }) {
		writes += ir.Btoi(ir.KindOf(q.Effect) == ir.Writes)
		if isMark(q.Effect) && slices.Contains(q.Effect.TableNames(), table) {
			if marked = true; isNear(q.Path) {
				return true
			}
		}
	}
	return marked && writes == 1
}

// helpersOn counts the functions on path, except the last, that have effects besides
// their call on it. The others are only wrappers.
func (p *Index) helpersOn(path []ir.Call) int {
	count := 0
	hasEffects := p.reaches(ir.Reads | ir.Writes | ir.WritesOutbox | ir.Publishes | ir.CallsExternal)
	for _, c := range path[:max(len(path)-1, 0)] {
		count += ir.Btoi(slices.ContainsFunc(c.Func.Nodes, func(n *ir.Node) bool { return n != c.Node && hasEffects(n) }))
	}
	return count
}
