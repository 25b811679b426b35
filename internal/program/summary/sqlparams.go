package summary

import (
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
)

// findSQLParams finds the parameters that are executed as SQL, directly or by a
// callee.
func (p *Table) findSQLParams() {
	for changed := true; changed; {
		changed = false
		for f, n := range p.prog.Calls() {
			if p.propagateSQLParams(f, n) {
				changed = true
			}
		}
	}
}

func (p *Table) propagateSQLParams(f *ir.Func, n *ir.Node) (changed bool) {
	for i := range n.Effects {
		if t := n.Effects[i].SQLParam; t != nil {
			changed = p.markSQLValue(f, t) || changed
		}
	}
	for i, a := range n.Args {
		if a == nil || a.Kind != ir.ValueParam && a.Kind != ir.ValueFree || a.Type != classify.StringType {
			continue
		}
		for _, c := range p.calls.Resolve(n).Symbols {
			if p.sqlParams[c][i] {
				changed = p.markSQLValue(f, a) || changed
			}
		}
	}
	return changed
}

// markSQLValue marks v as executed SQL and reports whether that is new. A captured
// variable marks every parameter of the enclosing function.
func (p *Table) markSQLValue(f *ir.Func, v *ir.Value) bool {
	if v.Kind == ir.ValueParam {
		return p.markSQLParam(f.Symbol, v.Index)
	}
	outer := p.prog.Funcs[f.Parent]
	if outer == nil {
		return false
	}
	changed := false
	for i := range outer.Params {
		changed = p.markSQLParam(outer.Symbol, i) || changed
	}
	return changed
}

func (p *Table) markSQLParam(symbol string, i int) bool {
	if p.sqlParams[symbol][i] {
		return false
	}
	if p.sqlParams[symbol] == nil {
		p.sqlParams[symbol] = map[int]bool{}
	}
	p.sqlParams[symbol][i] = true
	return true
}
