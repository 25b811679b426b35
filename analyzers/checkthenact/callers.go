package checkthenact

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file judges a write in a shared helper for the caller that supplies its text or its update:
//
//	func (s Items) Update(filter, change bson.M) error { _, err := s.c.UpdateOne(ctx, filter, change); return err }
//
//	items.Update(byID, bson.M{"$inc": ...}) // a second run adds again
//	items.Update(byID, bson.M{"$set": ...}) // a second run changes nothing
//
// The walk meets the write without its callers. It takes the write to repeat if it does so for a caller
// behind the check. The candidate that results has a call path, on which harmlessForCaller asks again.

// repeatsForCaller reports whether the write of ev, which does not repeat by itself, does so for a caller.
func (r *rule) repeatsForCaller(ev paths.Event) bool {
	if ev.Effect.Kind != catalog.Write || ev.Effect.Op == catalog.Insert || len(ev.Node.Variants()) < 2 {
		return false
	}
	callers := memo.Get(&r.callerRepeats, ev.Node, func(*ir.Node) (found repeatingCallers) {
		for _, chain := range r.guards.To(ev.Func, ev.Node) {
			if paths.OnPath(chain.Path, r.check.Func) {
				repeats := r.repeatsOn(&chain, ev.Effect)
				found.some, found.notAll = found.some || repeats, found.notAll || !repeats
			}
		}
		return found
	})
	// In a transaction, the candidate is about the commit, and no longer shows the caller.
	return callers.some && (!callers.notAll || ev.Tx == paths.InPool)
}

// A repeatingCallers says for which callers behind a check a write repeats.
type repeatingCallers struct{ some, notAll bool }

// repeatsOn reports whether a second run of chain repeats the effect e of its last call.
func (c *checker) repeatsOn(chain *paths.Chain, e *ir.Effect) bool {
	effects, _ := chain.Effects(e)
	return slices.ContainsFunc(effects, func(e ir.Effect) bool {
		repeat, _ := c.p.Store.RepeatOf(&e, chain)
		return repeat != nil
	})
}

// harmlessForCaller recognizes an effect that repeats only for other callers than that of s.
func (a *assessment) harmlessForCaller(s *paths.Candidate) verdict.Reason {
	write := s.First
	if !a.byCaller[write.Leaf()] || a.repeatsOn(a.guards.FromFrames(write.Path), write.Effect) {
		return verdict.Reason{}
	}
	return verdict.ValueUnresolved.With("what " + write.Node().Text + " writes")
}
