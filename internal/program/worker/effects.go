package worker

import (
	"iter"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// Query is an effect with the calls that lead to it.
type Query struct {
	Path   []ir.Call
	Effect *ir.Effect // shared, so it must not be modified
	// Library is the library call. It lies below Path if a caller supplies the SQL text.
	Library *ir.Node
}

// Leaf returns the last call of the path.
func (q Query) Leaf() ir.Call { return q.Path[len(q.Path)-1] }

// Tables returns the identities that the table of q may have.
func (q Query) Tables() []ir.TableID {
	if table := SQLTable(q.Effect); table != "" {
		return []ir.TableID{ir.TableNamed(table)}
	}
	return q.Effect.TableIDs()
}

// SeemsToShareTable reports whether q and other use one table, by its name or else by a guess.
func (q Query) SeemsToShareTable(other Query) bool {
	return ir.CompareTables(q.Tables(), other.Tables()) >= ir.LikelySame
}

// queriesAt returns the effects of the last call of path, with any SQL text or
// filter that its callers supply.
func (set *Set) queriesAt(path []ir.Call) []Query {
	var out []Query
	effects := set.EffectsOf(path[len(path)-1])
	if v, _ := ir.VariantOn(path); v != nil && len(effects) > 0 && effects[0].SQLParam == nil {
		effects = v.Effects
	}
	library := path[len(path)-1].Node
	for i := range effects {
		text, level := set.values.SQLText(path, &effects[i])
		if level < 0 {
			out = append(out, Query{path, memo.Get(&set.labelled, &effects[i], set.withRole), library})
			continue
		}
		bound := effects[i]
		bound.Data = ir.Operands{Params: path[level].Node.SQLArgs()}
		resolved := classify.EffectsOfSQL(library, &bound, text)
		for j := range resolved {
			set.summary.ApplyRole(&resolved[j])
			out = append(out, Query{path[:level+1], &resolved[j], library})
		}
	}
	return out
}

// withRole returns a copy of e that is labelled with the role of its table.
func (set *Set) withRole(e *ir.Effect) *ir.Effect {
	e = new(*e)
	set.summary.ApplyRole(e)
	return e
}

// EffectsUnder yields the effects of the given calls of f, and of their callees and
// callbacks to any depth, nearest first. It enters each call once, and only so many that
// a search from every function stays linear in the module.
func (set *Set) EffectsUnder(f *ir.Func, nodes ...*ir.Node) iter.Seq[Query] {
	return func(yield func(Query) bool) {
		var queue [][]ir.Call
		entered, callees := map[*ir.Node]bool{}, 0
		push := func(above []ir.Call, f *ir.Func, nodes []*ir.Node) {
			for _, n := range nodes {
				if n == nil || !n.IsCall() {
					continue
				}
				if len(set.EffectsOf(ir.Call{Func: f, Node: n})) == 0 && (entered[n] || len(set.Callees(n)) == 0) {
					continue // it leads to nothing new
				}
				queue = append(queue, slices.Concat(above, []ir.Call{{Func: f, Node: n}}))
			}
		}
		for push(nil, f, nodes); len(queue) > 0; queue = queue[1:] {
			path := queue[0]
			for _, q := range set.queriesAt(path) {
				if !yield(q) {
					return
				}
			}
			if n := path[len(path)-1].Node; !entered[n] && len(entered) < limit.EffectSearch.Max() && callees < limit.EffectSearchCallees.Max() {
				entered[n], callees = true, callees+len(set.Callees(n))
				for _, g := range set.Callees(n) {
					push(path, g, memo.Get(&set.effectCalls, g, set.findEffectCalls))
				}
			}
		}
	}
}

// findEffectCalls returns the calls of f that have an effect, or a callee with one.
func (set *Set) findEffectCalls(f *ir.Func) (calls []*ir.Node) {
	for n := range f.Calls() {
		if len(set.EffectsOf(ir.Call{Func: f, Node: n})) > 0 || len(set.Callees(n)) > 0 {
			calls = append(calls, n)
		}
	}
	return calls
}

// Callees returns the functions with effects that n calls or passes as closures.
func (set *Set) Callees(n *ir.Node) []*ir.Func { return memo.Get(&set.calleeLists, n, set.findCallees) }

func (set *Set) findCallees(n *ir.Node) []*ir.Func {
	if n == nil || !n.IsCall() || n.Entry != nil && n.Entry.Kind == catalog.Handler {
		return nil
	}
	var symbols []string
	if d := n.Dynamic; d == nil || d.Kind != ir.ValueParam && d.Kind != ir.ValueFree {
		symbols = slices.Clone(set.calls.Resolve(n).Symbols)
	}
	for _, arg := range n.Args {
		if arg.IsFunc() {
			symbols = append(symbols, arg.Name)
		}
	}
	symbols = append(symbols, set.calls.Edges().Tasks[n]...)
	symbols = slices.DeleteFunc(symbols, func(s string) bool { return !set.summary.IsRelevant(s) })
	return slices.Clip(set.prog.Lookup(symbols...))
}

// Reaches returns a test for calls that have an effect of one of the kinds.
func (set *Set) Reaches(kinds ir.Kinds) func(*ir.Node) bool {
	return func(n *ir.Node) bool {
		if n == nil || !n.IsCall() {
			return false
		}
		callee := set.calls.Resolve(n)
		isClient := n.Iface != "" && callee.Entry != nil && callee.Entry.Kind == catalog.Publish // behind an interface of the module
		if isClient && len(n.Effects) == 0 && kinds.Has(ir.Publishes) {
			return true
		}
		return n.HasEffect(func(e *ir.Effect) bool { return ir.KindOf(e)&kinds != 0 }) || set.summary.AnyReaches(callee.Symbols, kinds)
	}
}
