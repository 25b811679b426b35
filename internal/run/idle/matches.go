package idle

import (
	"cmp"
	"go/token"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/relpath"
	"github.com/deliverylint/deliverylint/internal/check/engine"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// Matches returns the positions of the code that a fact is about.
func Matches(p *engine.Result, fact catalog.Fact) (list []token.Position) {
	add := func(pos token.Position, matches bool) {
		if matches && pos.IsValid() && !slices.Contains(list, pos) {
			list = append(list, pos)
		}
	}
	isFunction := func(name string) bool {
		if f := p.IR.Funcs[name]; f != nil && f.Parent != "" {
			return false
		}
		return ir.SettingsSymbol(name) == fact.Function
	}
	isOnTable := func(e ir.Effect) bool {
		return slices.ContainsFunc(e.TableNames(), func(name string) bool {
			return p.IR.Catalog.SameTable(fact.Table, name) || e.Kind == catalog.Write && p.IR.Catalog.Table(e.Table).Name == fact.Table
		})
	}
	switch {
	case fact.Topic != nil:
		for _, use := range tracedTopics(p) {
			add(use.pos(), use.matches(fact))
		}
	case fact.Table != "":
		for _, n := range p.IR.Calls() {
			add(n.Pos.Start(), slices.ContainsFunc(classify.PossibleEffects(n), isOnTable))
		}
	case fact.Function.Name != "":
		for f, n := range p.IR.Calls() {
			if f.Synthetic {
				continue
			}
			add(f.Pos.Start(), (len(f.Annotations) > 0 || f.Expendable != "") && isFunction(f.Symbol))
			add(n.Pos.Start(), n.Entry != nil && n.Entry.Symbol == fact.Function || slices.ContainsFunc(calleeNames(p, f, n), isFunction))
		}
	}
	slices.SortFunc(list, func(a, b token.Position) int { return cmp.Or(relpath.Compare(a.Filename, b.Filename), a.Line-b.Line) })
	return list
}

// calleeNames returns the names of the function, method or field that n calls, and of its possible callees.
func calleeNames(p *engine.Result, f *ir.Func, n *ir.Node) []string {
	return append([]string{n.Static, "(" + n.Iface + ")." + n.Method, ir.WithoutTypeArgs(n.Dynamic.FieldKey())}, p.Calls.PossibleCallees(f, n)...)
}
