package guard

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file searches the code above a handler, such as a dispatcher or a decorator.

// A middleware holds the calls by which other handlers lead to a function, nearest first.
type middleware struct {
	calls []ir.Call
	// truncated is valid if there are more calls, any of which may be guarded.
	truncated verdict.Reason
}

// middlewareOf returns the calls above f. In a module whose handlers all reach each other
// these would be most of its calls, so only the nearest are taken.
func (cd *code) middlewareOf(f *ir.Func) middleware {
	return memo.Get(&cd.middleware, f, func(f *ir.Func) (m middleware) {
		for call := range cd.transitiveCallers(f, cd.HandlerCallers) {
			if len(m.calls) == limit.MiddlewareCalls.Max() {
				m.truncated = verdict.Reached(limit.MiddlewareCalls, f.Name)
				break
			}
			m.calls = append(m.calls, call)
		}
		return m
	})
}

// A middlewareQuery holds all that the guards above a handler depend on, so that the
// writes of one handler can share a search.
type middlewareQuery struct {
	handler                    *ir.Func
	table                      ir.TableID
	autocommit, atomic, locked bool
}

// guardsInMiddleware returns the duplicate guards above the handler of q.
func (q *duplicateQuery) guardsInMiddleware() []Evidence {
	handler := q.chain.Path[0].Func
	above := q.fd.middlewareOf(handler)
	if len(above.calls) == 0 {
		return nil
	}
	key := middlewareQuery{handler, q.table, q.autocommit, q.atomic(), q.locked()}
	return memo.Get(&q.fd.middlewareGuards, key, func(middlewareQuery) (all []Evidence) {
		q := new(*q)
		q.floor = 0 // other queries share the answer
		untilProven := func(found Evidence) bool {
			all = append(all, found)
			return found.Strength != Proven
		}
		for _, call := range above.calls {
			if !q.searchFrame([]ir.Call{call}, untilProven) {
				return all
			}
			if len(q.fd.checks.In(call.Func)) == 0 {
				continue
			}
			outer := *q // middleware keeps its own record of the message
			outer.changes = q.fd.footprintOf(call.Func)
			if !outer.changes.isTruncated() && !outer.searchFrame([]ir.Call{call}, untilProven) {
				return all
			}
		}
		if above.truncated.IsValid() {
			all = append(all, suspected(above.truncated))
		}
		return all
	})
}

// callbackPaths returns the ways in which the helper that at calls runs closure, which it is
// given. A call chain omits those frames, but a guard may be among them:
//
//	once(id, func(tx *sql.Tx) error { return credit(tx) })
func (cd *code) callbackPaths(at ir.Call, closure *ir.Func) (found [][]ir.Call) {
	if closure.Parent != at.Func.Symbol || at.Node.Entry != nil {
		return nil
	}
	// A helper may hand the closure on, or call it within one of its own.
	passesFunc := func(v *ir.Value) bool { return v != nil && (v.Kind == ir.ValueClosure || v.Kind == ir.ValueParam) }
	seen := map[*ir.Func]bool{closure: true}
	var visit func(path []ir.Call)
	visit = func(path []ir.Call) {
		last := path[len(path)-1]
		for _, g := range cd.Callees(last.Func, last.Node) {
			if seen[g] || g.Parent == "" && !cd.prog.Summary.Reach(g.Symbol).Has(ir.CallsParam) && len(g.Closures) == 0 {
				continue
			}
			seen[g] = true
			for n := range g.Calls() {
				next := append(slices.Clip(path), ir.Call{Func: g, Node: n})
				if n.CallsParameter() && slices.Contains(cd.Callees(g, n), closure) {
					found = append(found, next[1:])
				} else if !n.CallsParameter() && slices.ContainsFunc(n.Args, passesFunc) {
					visit(next)
				}
			}
		}
	}
	visit([]ir.Call{at})
	return found
}

// guardedPaths returns each prefix of the path of chain, and after it the paths through the
// helper that runs the next function as a callback.
func (cd *code) guardedPaths(chain *paths.Chain) (all [][]ir.Call) {
	for i, at := range chain.Path {
		upper := slices.Clip(chain.Path[:i+1])
		all = append(all, upper)
		if i+1 == len(chain.Path) {
			break
		}
		for _, inner := range cd.callbackPaths(at, chain.Path[i+1].Func) {
			for j := range inner {
				all = append(all, append(upper, inner[:j+1]...))
			}
		}
	}
	return all
}

// withMiddleware returns the guardedPaths of chain, and then a path for each call above its handler.
func (cd *code) withMiddleware(chain *paths.Chain) [][]ir.Call {
	return slices.AppendSeq(cd.guardedPaths(chain), slices.Chunk(cd.middlewareOf(chain.Path[0].Func).calls, 1))
}
