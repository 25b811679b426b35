package store

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/heuristic"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/sqltext"
	"github.com/deliverylint/deliverylint/internal/valueflow"
)

// Remade is the column of an inserted row's key that is made anew within the calls
// of a path, "" for none. A key that callers may give counts only if nobody is
// known to give one.
func (p *Model) Remade(a *valueflow.Provenance, path []ir.Call, e *ir.Effect) string {
	s := e.Statement
	if e.Kind != catalog.Write || s == nil || s.Verb != sqltext.VerbInsert || s.Partial || len(s.Tables) > 1 || bookkeeping(e) {
		return ""
	}
	column := ""
	for _, c := range s.Set {
		if heuristic.IsKey(c.Name) && remade(a, path, e.LineageOf(c)) {
			column = c.Name
		}
	}
	if column == "" || p.meets(e, column) {
		return ""
	}
	return column
}

func remade(a *valueflow.Provenance, path []ir.Call, o *ir.Lineage) bool {
	within := a.Within(path, o) &^ ir.FromConst
	if within == ir.FromFresh {
		return true
	}
	if o == nil || !o.Bits.Has(ir.FromFresh) {
		return false
	}
	given := o.Clone()
	given.Bits &^= ir.FromFresh
	return within == ir.FromFresh|ir.FromElsewhere && a.At(path, given)&^(ir.FromConst|ir.FromElsewhere) == 0
}

// meets: the second row has another unique key that is the same, or the conflict is
// on other columns.
func (p *Model) meets(e *ir.Effect, column string) bool {
	keys := [][]string{}
	if len(e.Statement.ConflictColumns) > 0 {
		keys = append(keys, e.Statement.ConflictColumns)
	}
	if t := p.Schema().Table(e.Statement.Table); t != nil {
		keys = append(keys, t.Keys...)
	}
	return slices.ContainsFunc(keys, func(key []string) bool { return !slices.Contains(key, column) })
}
