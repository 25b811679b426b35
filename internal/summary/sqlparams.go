package summary

import (
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/lower"
)

// textKinds are what the texts among a call's arguments do, if they are run.
func textKinds(n *ir.Node) ir.Kinds {
	k := ir.Kinds(0)
	for _, a := range n.Args {
		if a == nil || a.Kind != ir.ValueText {
			continue
		}
		for _, e := range lower.Given(n, &ir.Effect{}, a.Name) {
			k |= ir.KindOf(&e)
		}
	}
	return k
}

// markTexts finds the parameters whose text is run, here or in a callee.
func (p *Table) markTexts() {
	for changed := true; changed; {
		changed = false
		for _, s := range p.prog.Order {
			f := p.prog.Funcs[s]
			for _, n := range f.Nodes {
				if n != nil && n.Kind <= ir.NodeDefer && p.passesText(f, n) {
					changed = true
				}
			}
		}
	}
}

func (p *Table) passesText(f *ir.Func, n *ir.Node) (changed bool) {
	for i := range n.Effects {
		if t := n.Effects[i].Text; t != nil {
			changed = p.takesText(f, t) || changed
		}
	}
	for i, a := range n.Args {
		if a == nil || a.Kind != ir.ValueParam && a.Kind != ir.ValueFree || a.Type != lower.TextType {
			continue
		}
		for _, c := range p.calls.Resolve(n).Symbols {
			if p.sqlParams[c][i] {
				changed = p.takesText(f, a) || changed
			}
		}
	}
	return changed
}

// takesText notes a parameter. What a literal captures may be any parameter of
// the function that it is in.
func (p *Table) takesText(f *ir.Func, v *ir.Value) bool {
	if v.Kind == ir.ValueParam {
		return p.noteText(f.Symbol, v.Index)
	}
	outer := p.prog.Funcs[f.Parent]
	if outer == nil {
		return false
	}
	changed := false
	for i := range outer.Params {
		changed = p.noteText(outer.Symbol, i) || changed
	}
	return changed
}

func (p *Table) noteText(symbol string, i int) bool {
	if p.sqlParams[symbol][i] {
		return false
	}
	if p.sqlParams[symbol] == nil {
		p.sqlParams[symbol] = map[int]bool{}
	}
	p.sqlParams[symbol][i] = true
	return true
}
