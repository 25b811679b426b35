package lower

import (
	"strings"

	"github.com/deliverylint/deliverylint/internal/front/defs"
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

// copyEffects returns the effects of CopyFrom(table, columns, rows). The rows stand for
// the value of each column.
func (q *queryReader) copyEffects(base ir.Effect, l link) []ir.Effect {
	ev := textEvaluator{funcIndex: q.funcIndex, sql: true, memo: map[defs.Value]ir.Text{}}
	table := ev.joined(l.arg(l.entry.Entity), ir.ConstText("."))
	statements := sqltext.Parse(ev.insertText(table, l.arg(l.entry.Entity+1)).SQL()...)
	base.Data = ir.Operands{Whole: q.lineage(l.arg(l.entry.Entity + 2))}
	classify.Statement(&base, &statements[0], l.entry.Symbol.Name)
	return []ir.Effect{base}
}
