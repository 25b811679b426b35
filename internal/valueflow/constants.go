package valueflow

import (
	"slices"
	"strconv"
	"strings"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/lower"
)

// ResolveSetting returns the constant value of a setting, following a reference to
// its location. It returns "" unless exactly one constant is assigned there.
func (p *Graph) ResolveSetting(value string) string {
	key, ok := strings.CutPrefix(value, lower.SettingRefPrefix)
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
		all = p.constantArgs(symbol, index)
	}
	slices.Sort(all)
	if all = slices.Compact(all); len(all) != 1 {
		return ""
	}
	return all[0]
}

// constantArgs returns the constant that each caller passes for a parameter, with
// "" for a non-constant argument.
func (p *Graph) constantArgs(symbol string, index int) []string {
	var out []string
	for _, c := range p.calls.Callers(symbol) {
		f := p.prog.Funcs[c]
		if f == nil || f.Test {
			continue
		}
		for _, n := range f.Nodes {
			if n == nil || n.Kind > ir.NodeDefer || n.Entry != nil || index >= len(n.Args) || !p.calls.MayCall(f, n, symbol) {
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
