package recovery

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// rowSources returns the multi-row reads that supply rows to the given calls of f.
func (p *Index) rowSources(f *ir.Func, nodes []*ir.Node) []Query {
	var reads []Query
	// The search extends only the paths that it has accepted, so their last calls decide.
	for q := range p.effectsAlong(f, nodes, func(path []ir.Call) bool { return p.suppliesRows(path[max(len(path)-2, 1):]) }) {
		if readsManyRows(q.Library, q.Effect) {
			reads = append(reads, q)
		}
	}
	return reads
}

// suppliesRows reports whether the caller of the first function of path gets the rows that
// the last call reads. Each function in between must hand them back or be a mere wrapper.
// One that publishes works on the rows itself.
func (p *Index) suppliesRows(path []ir.Call) bool {
	for i, c := range path {
		if p.prog.Summary.Reach(c.Func.Symbol).Has(ir.Publishes) || i+1 < len(path) && !p.passesRows(c) {
			return false
		}
	}
	return true
}

// passesRows reports whether the caller of the function of c gets the rows that c reads.
func (p *Index) passesRows(c ir.Call) bool {
	return p.rowPassers.Get(c, func(c ir.Call) bool { return p.isWrapper(c) || handsBack(c) })
}

// runsOnce reports whether no call of path is in a loop or starts a goroutine, so that a
// loop around the first function is the one that repeats the last call.
func runsOnce(path []ir.Call) bool {
	return !slices.ContainsFunc(path, func(c ir.Call) bool { return c.Node.InLoop || c.Node.Kind == ir.NodeGo })
}

// handsBack reports whether the output of c leaves its function in a result, or through a
// parameter or captured variable.
func handsBack(c ir.Call) bool {
	isOutput := func(r ir.LineageRef) bool {
		if r.Kind == ir.RefCapture {
			return paths.UsesClosure(c.Node, c.Func.Closures[r.Index].Symbol)
		}
		return r.Index == c.Node.ID && (r.Kind == ir.RefCall || r.Kind == ir.RefMutation)
	}
	for i, o := range slices.Concat(c.Func.ResultLineage, c.Func.ParamWrites, c.Func.FreeWrites) {
		isError := i == c.Func.ErrResult && i < len(c.Func.ResultLineage)
		if o != nil && !isError && slices.ContainsFunc(o.Flatten().Refs, isOutput) {
			return true
		}
	}
	return false
}

// marks reports whether nodes mark the rows that reads select from table. An update inside
// another operation is more likely part of the work than a record that the work is done. It
// counts only if it is the sole write, or changes which rows are selected.
func (p *Index) marks(r *Relay, nodes []*ir.Node, table string, reads []Query, isMark func(*ir.Effect) bool) bool {
	isOperation := func(c ir.Call) bool { return !p.prog.Summary.Reach(c.Func.Symbol).Has(ir.Publishes) && !p.isWrapper(c) }
	marked, writes := false, 0
	for q := range p.effectsOf(r.Func, nodes...) {
		writes += ir.Btoi(ir.KindOf(q.Effect) == ir.Writes)
		if isMark(q.Effect) && slices.Contains(q.Effect.TableNames(), table) {
			if marked = true; !slices.ContainsFunc(q.Path[:len(q.Path)-1], isOperation) || changesFilter(q.Effect, reads) {
				return true
			}
		}
	}
	return marked && writes == 1
}

// changesFilter reports whether write deletes rows, or sets a column that one of reads tests.
func changesFilter(write *ir.Effect, reads []Query) bool {
	set, _ := write.Columns()
	return write.Op == catalog.Delete || slices.ContainsFunc(reads, func(r Query) bool {
		tested, _ := store.Conditions(r.Effect)
		return slices.ContainsFunc(tested, func(c sqltext.Column) bool {
			return slices.ContainsFunc(set, func(name string) bool { return store.SameColumn(name, c.Name) })
		})
	})
}

// isWrapper reports whether c is the only call of its function that has an effect.
func (p *Index) isWrapper(c ir.Call) bool {
	hasEffects := p.reaches(ir.Reads | ir.Writes | ir.WritesOutbox | ir.Publishes | ir.CallsExternal)
	return !c.Func.Any(func(n *ir.Node) bool { return n != c.Node && hasEffects(n) })
}
