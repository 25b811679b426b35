package valueflow

import (
	"slices"
	"strconv"
	"strings"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/lower"
)

// Constant is the value of a setting, looked up where it is kept: "" where nobody, or
// not everybody, sets it to the same constant.
func (p *Graph) Constant(value string) string {
	key, ok := strings.CutPrefix(value, lower.Placed)
	if !ok {
		return value
	}
	var all []string
	for _, k := range p.prog.Kept[key] {
		if k.Value.Kind == ir.ValueConst {
			all = append(all, k.Value.Name)
		}
	}
	if symbol, at, ok := strings.Cut(key, "#"); ok {
		index, _ := strconv.Atoi(at)
		all = p.constantsGiven(symbol, index)
	}
	slices.Sort(all)
	if all = slices.Compact(all); len(all) != 1 {
		return ""
	}
	return all[0]
}

// constantsGiven are the constants that callers give a parameter; "" for what is none.
func (p *Graph) constantsGiven(symbol string, index int) []string {
	var out []string
	for _, c := range p.calls.Callers(symbol) {
		f := p.prog.Funcs[c]
		if f == nil || f.Test {
			continue
		}
		for _, n := range f.Nodes {
			if n == nil || n.Kind > ir.NodeDefer || n.Entry != nil || index >= len(n.Args) || !p.calls.Runs(f, n, symbol) {
				continue
			}
			name := ""
			if v := n.Args[index]; v != nil && v.Kind == ir.ValueConst {
				name = v.Name
			}
			out = append(out, name)
		}
	}
	return out
}
