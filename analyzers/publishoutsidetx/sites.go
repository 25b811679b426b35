package publishoutsidetx

import (
	"cmp"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file gives verdicts to the publishes that are not part of a candidate. The walk has given
// each a reason, such as no-prior-write or outbox-in-tx, but it has limits and disregards some
// writes. So confirm searches for what would contradict that reason, and a doubt replaces it.

// isSite reports whether a call that publishes is a site. It is not if its function
// merely wraps the publisher, in which case each caller has its own site.
func (c *checker) isSite(at ir.Call) bool {
	return !at.Node.CallsParameter() && !c.isWrapper(at.Func)
}

// isObservedSite is like isSite, but also looks through a helper that only stores an outbox row, in a
// transaction that it may join. Whether that holds the change is up to each caller.
func (c *checker) isObservedSite(at ir.Call) bool {
	f := at.Func
	isGivenWork := func(caller ir.Call) bool { return f.Parent == "" && runsClosure(caller.Node) }
	switch {
	case !c.isSite(at):
		return false
	case c.prog.IsWiredOutbox(f.Package): // the calls of its wrappers are sites of their own
		return true
	case !c.rows.Within(f), c.otherEffects.Within(f): // it is no helper that only stores a row
		return true
	case c.prog.IsEntry(f): // no caller could take its place
		return true
	case alwaysBegins(at): // the transaction is its own
		return true
	}
	return slices.ContainsFunc(c.prog.Calls.Edges().Callers[f], isGivenWork)
}

// alwaysBegins reports whether the function of a call begins a transaction on every path to it.
func alwaysBegins(at ir.Call) bool {
	return slices.ContainsFunc(at.Func.CallSites(), func(begin ir.Call) bool {
		return check.HasEffect(catalog.Begin)(begin) && cfg.GraphOf(at.Func).AlwaysPrecedes(begin.Node, at.Node)
	})
}

// hasOtherEffect reports whether a call reads, changes or publishes something.
func hasOtherEffect(at ir.Call) bool {
	return at.Node.HasEffect(func(e *ir.Effect) bool { return ir.KindOf(e)&(ir.Writes|ir.Reads|ir.Publishes) != 0 })
}

func (c *checker) isWrapper(f *ir.Func) bool {
	if f.Synthetic || !c.prog.IR.Own[f.Package] || c.prog.IR.Generated[f.Pos.File] {
		return true // the user cannot edit it
	}
	usesDatabase := c.prog.Summary.Reach(f.Symbol)&(ir.Writes|ir.Reads|ir.Transacts) != 0
	return !usesDatabase && !c.pass.Prog.IsEntry(f)
}

func (c *checker) addObservedSites() {
	type key struct{ site, leaf *ir.Node }
	paired, hasOutbox := map[key]bool{}, map[key]bool{}
	all := slices.DeleteFunc(c.walker.Observations(), c.isUnusedFallback)
	for _, o := range all {
		k := key{o.Node(), o.Leaf()}
		paired[k] = c.pass.Covers(o.Node()) || c.pass.Covers(o.ReportedFrame().Node)
		hasOutbox[k] = hasOutbox[k] || o.Reason.Code == verdict.Relay || o.Reason.Code == verdict.OutboxWakeUp
	}
	for _, o := range all {
		// The walk from the site's own function misses an outbox in its callers.
		if k := (key{o.Node(), o.Leaf()}); paired[k] || hasOutbox[k] && o.Reason.Code == verdict.NoPriorWrite {
			c.pass.Cover(o.Path)
		} else {
			c.pass.Add(check.Site{Kind: verdict.Publish, At: o.ReportedFrame(), Calls: o.Path, IdleRelay: c.idleRelay(o)}, cmp.Or(c.declaredDelivery(o.Path), c.confirm(o)))
		}
	}
}

// An observation is a publish at which the walk found no loss, with its reason. The cases
// on it are the reasons to doubt the walk.
type observation struct {
	paths.Observation
	*checker
}

// confirm returns the reason of o, unless the walk may have missed something that
// contradicts it.
func (c *checker) confirm(o paths.Observation) verdict.Reason {
	if o.Effect.ByName {
		return verdict.EffectByName.With(o.Leaf().Text).At(o.Leaf().Pos.Start())
	}
	doubt := verdict.FirstCase(observation{o, c},
		outboxOnlyByName, commitUnseen, skippedCommit, changeAfterCommit, brokenRelay, partialCommit,
		wakeUpWithoutOutbox, secondMessage, earlyEvent, relayThatWrites, missedWrite, writeAfterPublish, writeBesideGoroutine, writeInOtherTask, logAfterPublish)
	if doubt.IsValid() {
		return cmp.Or(c.pass.LimitBefore(o.Path), doubt)
	}
	// The searches have no limits, so one in a caller cannot hide an earlier write.
	if f := o.Path[0].Func; c.prog.Summary.Reach(f.Symbol).Has(ir.Writes) {
		return cmp.Or(c.pass.LimitWithin(f), o.Reason)
	}
	return o.Reason
}

// addUnanalyzedSites records the calls that may publish but that the walk did not reach
// or did not understand.
func (c *checker) addUnanalyzedSites() {
	for at := range c.pass.Nodes() {
		if !at.Node.IsCall() || c.pass.Covers(at.Node) {
			continue
		}
		if why := c.pass.Unwired(at); why.IsValid() && c.publishes(at.Node) {
			c.pass.Add(check.Site{Kind: verdict.Publish, At: at}, why)
			continue
		}
		var why verdict.Reason
		if c.prog.Summary.AnyReaches(c.prog.Calls.Omitted(at.Func, at.Node), ir.Publishes|ir.WritesOutbox) {
			why = c.pass.OmittedCallees(at)
		}
		if why.IsValid() {
			c.pass.Limits.Record(limit.Implementations, at.Func.Symbol)
		}
		why = cmp.Or(why, c.pass.Unread(at.Node, heuristic.LibraryPublish, verdict.UnreadPublish), c.skippedPublish(at))
		if why.IsValid() {
			c.pass.Add(check.Site{Kind: verdict.Call, At: at}, why)
		} else if isUnconfirmedNotify(at.Node) {
			c.pass.Add(check.Site{Kind: verdict.Publish, At: at}, cmp.Or(c.declaredDelivery([]ir.Call{at}), verdict.BestEffort.Reason()))
		}
	}
	c.pass.AddUnvisited(verdict.Publish, catalog.Publish)
}

// skippedPublish returns a reason if at would be a site, had the walk followed it.
func (c *checker) skippedPublish(at ir.Call) verdict.Reason {
	if heuristic.LibraryPublish.Matches(at.Node.Text) {
		if why := c.pass.Unresolved(at); why.IsValid() {
			return why
		}
	}
	for _, f := range c.pass.Callees(at.Node) {
		if c.prog.Summary.Reach(f.Symbol).Has(ir.Publishes) && c.isWrapper(f) && c.isSite(at) && c.prog.Calls.MayCall(at.Func, at.Node, f.Symbol) {
			return cmp.Or(c.pass.LimitWithin(f), c.pass.LimitBefore([]ir.Call{at}))
		}
	}
	return verdict.Reason{}
}

// isUnconfirmedNotify reports whether the catalog lists n as a publish, but lowering
// took it for a reply or hint that may be lost.
func isUnconfirmedNotify(n *ir.Node) bool {
	return n.Entry != nil && n.Entry.Kind == catalog.Publish && n.HasEffect(func(e *ir.Effect) bool { return e.Kind == catalog.Notify })
}
