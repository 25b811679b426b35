package guard

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/heuristic"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/limit"
	"github.com/deliverylint/deliverylint/internal/sqltext"
)

// OrderColumns is a set of columns and fields that the program compares by order.
// Keys are normalized table and column names; the table is empty if unknown.
type OrderColumns map[string]bool

// Has reports whether the set contains column for table or for an unknown table.
func (o OrderColumns) Has(table, column string) bool {
	c := "." + heuristic.NormalizeColumn(column)
	return o[c] || o[normalizeTable(table)+c] || table == "" && o["*"+c]
}

// Increases reports whether some write keeps the greater of the old and new values
// of column.
func (o OrderColumns) Increases(table, column string) bool { return o[increasingKey(table, column)] }

func increasingKey(table, column string) string {
	return ">" + normalizeTable(table) + "." + heuristic.NormalizeColumn(column)
}

func (o OrderColumns) add(table, column string) {
	if c := heuristic.NormalizeColumn(column); c != "" {
		o[normalizeTable(table)+"."+c], o["*."+c] = true, true
	}
}

// ComparedColumns returns the columns that a statement or branch compares by order,
// such as with < or time.Time.Before, in the store of package home.
func (fd *Finder) ComparedColumns(home string) OrderColumns {
	out := OrderColumns{}
	for _, s := range fd.prog.IR.Order {
		f := fd.prog.IR.Funcs[s]
		if f.Test || !fd.SharesStore(home, f.Package) {
			continue
		}
		for i := range f.Blocks {
			if branch := f.Blocks[i].DataTest(); branch != nil && branch.ComparesTimes {
				reads := fd.tracer.ReadsOf(f, branch.From)
				if fd.prog.IR.Limits.Exceeds(limit.ComparedColumns, len(reads), f.Symbol) {
					continue // the operand depends on a whole row
				}
				for _, r := range reads {
					out.add(r.Table, r.Field)
				}
			}
		}
		for _, n := range f.Nodes {
			if n == nil || n.Kind > ir.NodeDefer {
				continue
			}
			for i := range n.Effects {
				addOrderComparisons(&n.Effects[i], out)
			}
		}
	}
	return out
}

func addOrderComparisons(e *ir.Effect, out OrderColumns) {
	if e.Statement == nil {
		return
	}
	for _, c := range slices.Concat(e.Statement.Set, e.Statement.ConflictSet) {
		if c.From == sqltext.FromExpr && (c.Ref == "greatest" || c.Ref == "max") {
			out[increasingKey(e.Table, c.Name)] = true
		}
	}
	for _, c := range e.Statement.Compared {
		switch c.Op {
		case "<", ">", "<=", ">=":
			for _, t := range append([]string{e.Statement.Table}, e.Statement.Tables...) {
				out.add(t, c.Name)
			}
		}
	}
}
