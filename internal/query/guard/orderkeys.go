package guard

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
)

// OrderColumns holds the columns and fields whose order matters to the program.
type OrderColumns struct{ compared, increasing columnSet }

// Has reports whether the program compares the column of table by order.
// A field of that name whose table is not known does not count, since
// many tables have a column such as cancelled_at.
func (o OrderColumns) Has(table ir.TableID, column string) bool {
	return o.compared.has(table, column)
}

// Increases reports whether some write keeps the greater of the old and new values
// of column.
func (o OrderColumns) Increases(table ir.TableID, column string) bool {
	return o.increasing.has(table, column)
}

// A columnSet holds the tables of each normalized column name.
type columnSet map[string]ir.TableSet

func (s columnSet) has(table ir.TableID, column string) bool {
	return s[heuristic.NormalizeColumn(column)].Has(table)
}

func (s columnSet) add(table ir.TableID, column string) {
	if column = heuristic.NormalizeColumn(column); column != "" {
		tables := s[column]
		tables.Add(table)
		s[column] = tables
	}
}

// comparedReads returns the columns that are the operands of a comparison of times. If it
// depends on more columns than it has operands, as on a whole row, the field that it
// selects identifies the column, provided that the other operand is neither a second
// column nor the clock.
func (fd *writeFinder) comparedReads(f *ir.Func, p *ir.Predicate) []valueflow.Read {
	const operands = 2
	reads := fd.tracer.ReadsOf(f, p.From)
	if countColumns(reads) <= operands {
		return reads
	}
	selected := slices.DeleteFunc(slices.Clone(reads), func(r valueflow.Read) bool {
		// A path is a field of another column, which the operand only depends on.
		return strings.Contains(r.Field, ".") || !slices.ContainsFunc(p.From.Refs, func(ref ir.LineageRef) bool {
			return ref.Kind != ir.RefRead && catalog.SameName(ref.Field, r.Field)
		})
	})
	if countColumns(selected) > 1 || p.From.Sources.Has(ir.FromNondeterministic) {
		return nil
	}
	return selected
}

func countColumns(reads []valueflow.Read) int {
	columns := map[string]bool{}
	for _, r := range reads {
		columns[r.Field] = true
	}
	return len(columns)
}

// ComparedColumns returns the columns that a statement or branch compares by order,
// such as with < or time.Time.Before, in the store of package home. A comparison with the
// clock does not count: it takes the age of a cache entry or lease, which starts at the write.
func (fd *writeFinder) ComparedColumns(home string) OrderColumns {
	out := OrderColumns{compared: columnSet{}, increasing: columnSet{}}
	for f := range fd.prog.IR.All() {
		if !fd.SharesStore(home, f.Package) {
			continue
		}
		for i := range f.Blocks {
			if branch := f.Blocks[i].DataTest(); branch != nil && branch.ComparesTimes && !branch.From.Flatten().Sources.Has(ir.FromNondeterministic) {
				for _, r := range fd.comparedReads(f, branch) {
					out.compared.add(r.KnownTable(), r.Field)
				}
			}
		}
		for n := range f.Calls() {
			for i := range n.Effects {
				fd.addOrderComparisons(f, &n.Effects[i], out)
			}
		}
	}
	return out
}

func (fd *writeFinder) addOrderComparisons(f *ir.Func, e *ir.Effect, out OrderColumns) {
	if e.Statement == nil {
		return
	}
	for _, c := range slices.Concat(e.Statement.Set, e.Statement.ConflictSet) {
		if c.From == sqltext.FromExpr && (c.Ref == "greatest" || c.Ref == "max") {
			out.increasing.add(e.KnownTable(), c.Name)
		}
	}
	for _, c := range e.Statement.Compared {
		switch c.Op {
		case "<", ">", "<=", ">=":
			if fd.measuresAge(f, e, c) && !storesCompared(e.Statement, c) {
				continue
			}
			for _, t := range append([]string{e.Statement.Table}, e.Statement.Tables...) {
				out.compared.add(ir.TableNamed(t), c.Name)
			}
		}
	}
}

// measuresAge reports whether the comparison c of e is with the current time, or with an
// expression such as now() - $1.
func (fd *writeFinder) measuresAge(f *ir.Func, e *ir.Effect, c sqltext.Column) bool {
	switch c.From {
	case sqltext.FromNow, sqltext.FromExpr:
		return true
	case sqltext.FromParam:
		from := fd.tracer.Of(f, e.LineageOf(c))
		return from.Has(ir.FromNondeterministic) && !from.Has(ir.FromMessage)
	}
	return false
}

// storesCompared reports whether s stores the parameter that it compares the column with. That is
// a guard against older values, even if the value is the current time:
//
//	UPDATE meters SET at = $1 WHERE at < $1
func storesCompared(s *sqltext.Statement, compared sqltext.Column) bool {
	compared.Op = ""
	return compared.From == sqltext.FromParam && slices.Contains(s.Set, compared)
}
