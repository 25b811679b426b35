package guard

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/cfg"
	"github.com/deliverylint/deliverylint/internal/heuristic"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/paths"
	"github.com/deliverylint/deliverylint/internal/sqltext"
	"github.com/deliverylint/deliverylint/internal/store"
	"github.com/deliverylint/deliverylint/internal/valueflow"
)

// FromFrames returns the chain for path without a handler, so that any caller of
// its first function is considered.
func (fd *Finder) FromFrames(path []paths.Frame) *paths.Chain {
	return &paths.Chain{Path: path, Tracer: fd.tracer}
}

// TestedColumns returns the columns whose values decide g: those that its branch
// reads, and those that its statements compare with a constant.
func (fd *Finder) TestedColumns(g *Check) []string {
	var columns []string
	if b := g.Func.Blocks[g.Block].Branch; b != nil && g.Form != ir.TestsSuccess && g.Form != ir.TestsErrorKind {
		for _, r := range fd.conditions.ReadsOf(g.Func, b.From) {
			if r.Field != "" {
				columns = append(columns, lastElement(r.Field))
			}
		}
	}
	for _, a := range slices.Concat(g.Lookups, g.Claims) {
		if a.Effect == nil {
			continue
		}
		compared, operand := store.Conditions(a.Effect)
		for _, c := range compared {
			if fd.tracer.Of(a.Func, operand(c)) == ir.FromConst {
				columns = append(columns, c.Name)
			}
		}
	}
	return columns
}

// SkipsInState reports whether the work behind g is unreachable when column has the
// given value in the row that it reads.
func (fd *Finder) SkipsInState(g *Check, column, value string) bool {
	f := g.Func
	work := f.Blocks[g.Block].Succs[1-g.Skip]
	return !cfg.Reaches(func(b int) bool { return b == work }, func(i int) []int {
		b := &f.Blocks[i]
		if side := fd.successorInState(f, b, column, value); side >= 0 {
			return b.Succs[side : side+1]
		}
		return b.Succs
	}, 0)
}

// successorInState returns the index of the successor of b taken when column has
// the given value, or -1 if b does not test it.
func (fd *Finder) successorInState(f *ir.Func, b *ir.Block, column, value string) int {
	if b.Branch == nil || len(b.Succs) != 2 || !slices.ContainsFunc(fd.tracer.ReadsOf(f, b.Branch.From), func(r valueflow.Read) bool {
		return r.Field != "" && sameField(r.Field, column)
	}) {
		return -1
	}
	holds := value == "true"
	switch {
	case len(b.Branch.Consts) == 1 && b.Branch.Op == "==":
		holds = b.Branch.Consts[0] == value
	case len(b.Branch.Consts) == 1 && b.Branch.Op == "!=":
		holds = b.Branch.Consts[0] != value
	case b.Branch.Op != "" || value != "true" && value != "false":
		return -1
	}
	if holds {
		return 0
	}
	return 1
}

// IsStateScanned reports whether some statement selects all rows of table whose
// column has the given value, and so may resume unfinished work.
func (fd *Finder) IsStateScanned(table, column, value string) bool {
	for _, symbol := range fd.prog.IR.Order {
		f := fd.prog.IR.Funcs[symbol]
		if f.Test {
			continue
		}
		for _, n := range f.Nodes {
			if n != nil && n.Kind <= ir.NodeDefer && slices.ContainsFunc(n.Effects, func(e ir.Effect) bool {
				return (table == "" || e.Table == "" || normalizeTable(e.Table) == normalizeTable(table)) && fd.scansState(f, n, &e, column, value)
			}) {
				return true
			}
		}
	}
	return false
}

// scansState reports whether the condition of e matches the state and has no ID.
func (fd *Finder) scansState(f *ir.Func, n *ir.Node, e *ir.Effect, column, value string) bool {
	compared, lineage := store.Conditions(e)
	found := false
	for _, c := range compared {
		switch {
		case heuristic.PrimaryKeyColumn.Matches(c.Name):
			return false
		case heuristic.NormalizeColumn(c.Name) != heuristic.NormalizeColumn(column):
		case c.From == sqltext.FromLiteral:
			found = found || c.Literal == value && c.Op != "<>" && c.Op != "not in"
		default:
			found = found || slices.Contains(fd.tracer.ConstsAt([]ir.Call{{Func: f, Node: n}}, lineage(c)), value)
		}
	}
	return found
}
