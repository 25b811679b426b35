package guard

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/heuristic"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/paths"
	"github.com/deliverylint/deliverylint/internal/sqltext"
	"github.com/deliverylint/deliverylint/internal/store"
	"github.com/deliverylint/deliverylint/internal/valueflow"
)

// Along is the way that some calls are, whoever calls the first of them.
func (w *Finder) Along(path []paths.Level) *paths.Way { return &paths.Way{Path: path, From: w.from} }

// Comes reports whether a function can come to a call when a column of the row that it
// reads has some value.
func (w *Finder) Comes(f *ir.Func, column, value string, to *ir.Node) bool {
	at := f.BlockOf(to)
	seen, work := make([]bool, len(f.Blocks)), []int{0}
	for len(work) > 0 {
		i := work[len(work)-1]
		work = work[:len(work)-1]
		if seen[i] {
			continue
		}
		if seen[i] = true; i == at {
			return true
		}
		b := &f.Blocks[i]
		if side := w.sideFor(f, b, column, value); side >= 0 {
			work = append(work, b.Succs[side])
		} else {
			work = append(work, b.Succs...)
		}
	}
	return false
}

// sideFor is the branch that is taken if a column has a value, -1 where the branch doesn't
// ask that.
func (w *Finder) sideFor(f *ir.Func, b *ir.Block, column, value string) int {
	if b.Fork == nil || len(b.Succs) != 2 || !slices.ContainsFunc(w.from.ReadsOf(f, b.Fork.From), func(r valueflow.Read) bool {
		return r.Field != "" && sameField(r.Field, column)
	}) {
		return -1
	}
	holds := value == "true"
	switch {
	case len(b.Fork.Consts) == 1 && b.Fork.Op == "==":
		holds = b.Fork.Consts[0] == value
	case len(b.Fork.Consts) == 1 && b.Fork.Op == "!=":
		holds = b.Fork.Consts[0] != value
	case b.Fork.Op != "" || value != "true" && value != "false":
		return -1
	}
	if holds {
		return 0
	}
	return 1
}

// TakenUp reports whether some code looks for all rows of a table that are in a state: it
// may go on with what was left in it.
func (w *Finder) TakenUp(table, column, value string) bool {
	for _, symbol := range w.prog.IR.Order {
		f := w.prog.IR.Funcs[symbol]
		if f.Test {
			continue
		}
		for _, n := range f.Nodes {
			if n != nil && n.Kind <= ir.NodeDefer && slices.ContainsFunc(n.Effects, func(e ir.Effect) bool {
				return (table == "" || e.Table == "" || plainTable(e.Table) == plainTable(table)) && w.looksFor(f, n, &e, column, value)
			}) {
				return true
			}
		}
	}
	return false
}

// looksFor: a statement's condition has the state, and no key.
func (w *Finder) looksFor(f *ir.Func, n *ir.Node, e *ir.Effect, column, value string) bool {
	compared, lineage := store.Conditions(e)
	found := false
	for _, c := range compared {
		switch {
		case heuristic.PlainName(c.Name) == "id":
			return false
		case heuristic.PlainName(c.Name) != heuristic.PlainName(column):
		case c.From == sqltext.FromLiteral:
			found = found || c.Literal == value && c.Op != "<>" && c.Op != "not in"
		default:
			found = found || slices.Contains(w.from.ConstsAt([]ir.Call{{Func: f, Node: n}}, lineage(c)), value)
		}
	}
	return found
}
