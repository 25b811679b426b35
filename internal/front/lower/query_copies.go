package lower

import (
	"strings"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/front/defs"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
)

// This file reads the bulk loads of PostgreSQL drivers as the inserts that they amount to.

// insertText returns an insert into table of the columns in the list of strings v.
func (ev *textEvaluator) insertText(table ir.Text, v defs.Value) ir.Text {
	columns, known := ev.joined(v, ir.ConstText(", ")).Const()
	if !known {
		return ir.ConstText("INSERT INTO ").Concat(table).Concat(ir.ConstText(" ")).Concat(ir.UnknownText())
	}
	values := "?" + strings.Repeat(", ?", strings.Count(columns, ","))
	return ir.ConstText("INSERT INTO ").Concat(table).Concat(ir.ConstText(" (" + columns + ") VALUES (" + values + ")"))
}

// copyEffects returns the effects of CopyFrom(table, columns, rows).
func (q *queryReader) copyEffects(base ir.Effect, l link) []ir.Effect {
	ev := textEvaluator{funcIndex: q.funcIndex, sql: true, memo: map[defs.Value]ir.Text{}}
	table := ev.joined(l.arg(l.entry.Entity), ir.ConstText("."))
	statements := sqltext.Parse(ev.insertText(table, l.arg(l.entry.Entity+1)).SQL()...)
	base.Data = ir.Operands{Whole: q.lineage(l.arg(l.entry.Entity + 2))}
	if base.Data.Params = q.copiedColumns(l.arg(l.entry.Entity + 2)); base.Data.Params == nil {
		base.Data.Unread = "the copied rows"
	}
	classify.Statement(&base, &statements[0], l.entry.Symbol.Name)
	return []ir.Effect{base}
}

// copiedColumns returns the value of each column in the rows of a pgx.CopyFromSource, or nil.
func (q *queryReader) copiedColumns(source defs.Value) (columns []*ir.Lineage) {
	var rows []defs.Value
	addResults := func(at defs.Value, fn *ssa.Function) {
		for ret := range ssax.Returns(fn) {
			rows = append(rows, at.With(ret.Results[0]))
		}
	}
	lineage := q.lineage
	if call, ok := source.SSA.(*ssa.Call); ok && isLibraryCall(&call.Call) && len(call.Call.Args) > 0 {
		if ssax.IsSlice(call.Call.Args[0].Type()) {
			rows = q.elementsOf(source.With(call.Call.Args[0]))
		}
		for _, callback := range q.callbacks(source, &call.Call) {
			addResults(callback, ssax.FuncOf(callback.SSA))
		}
	} else if values := ssax.DeclaredMethod(q.fn.Prog, ssax.Unbox(source.SSA).Type(), "Values"); values != nil {
		// An iterator, as sqlc generates, returns fields of the rows that it was given.
		addResults(source, values)
		lineage = func(v defs.Value) *ir.Lineage {
			if field, _ := ssax.LoadedField(ssax.Unbox(v.SSA)); field != "" {
				return q.lineage(source).Flatten().Field(field)
			}
			return q.lineage(v)
		}
	}
	for _, row := range rows {
		values, ok := q.listed(row)
		if !ok {
			return nil
		}
		for i, v := range values {
			if i == len(columns) {
				columns = append(columns, &ir.Lineage{})
			}
			columns[i].Add(lineage(v))
		}
	}
	return columns
}
