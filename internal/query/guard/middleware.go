package guard

import (
	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file searches the code above a handler, such as a dispatcher or a decorator.

// A middleware holds the calls by which other handlers lead to a function, nearest first.
type middleware struct {
	calls []paths.Frame
	// truncated is valid if there are more calls, any of which may be guarded.
	truncated verdict.Reason
}

// middlewareOf returns the calls above f. In a module whose handlers all reach each other
// these would be most of its calls, so only the nearest are taken.
func (fd *code) middlewareOf(f *ir.Func) middleware {
	return fd.middleware.Get(f, func(f *ir.Func) (m middleware) {
		for call := range fd.transitiveCallers(f, fd.HandlerCallers) {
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
	table                      string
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
	return q.fd.middlewareGuards.Get(key, func(middlewareQuery) (all []Evidence) {
		untilProven := func(found Evidence) bool {
			all = append(all, found)
			return found.Strength != Proven
		}
		for _, call := range above.calls {
			if !q.searchFrame([]paths.Frame{call}, untilProven) {
				return all
			}
		}
		if above.truncated.IsValid() {
			all = append(all, suspected(above.truncated))
		}
		return all
	})
}
