package publishoutsidetx

import (
	"cmp"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/crash"
	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file gives verdicts to the publishes that the walk has not paired with a write.
//
// A verdict belongs to a site: the call in the code that decides to publish, rather than the library
// call within a wrapper. The walk records each site that it passes as an observation, with a reason why
// it appears safe, such as no-prior-write or outbox-in-tx. But the walk has limits and disregards some
// writes, so confirm first searches for anything that contradicts the reason. Calls that may publish,
// but that the walk has not seen at all, get their verdict from addUnanalyzedSites.

// isSite reports whether a call that publishes is a site. It is not if its function
// merely wraps the publisher, in which case each caller has its own site.
func (c *checker) isSite(at ir.Call) bool {
	return !at.Node.CallsParameter() && !c.isWrapper(at.Func)
}

// isObservedSite is like isSite, but also treats a helper that only stores an outbox row as a wrapper:
//
//	func emit(tx *sql.Tx, e Event) error { return outbox.Add(tx, e) }
//
// Each caller of emit is a site, since only the caller shows whether tx also holds the change.
func (c *checker) isObservedSite(at ir.Call) bool {
	f := at.Func
	switch {
	case !c.isSite(at):
		return false
	case c.prog.IsInWiredOutbox(f): // the calls of its wrappers are sites of their own
		return true
	case !c.rows.Within(f), c.otherEffects.Within(f): // it is no helper that only stores a row
		return true
	case c.prog.IsEntry(f): // no caller could take its place
		return true
	case alwaysBegins(at): // the transaction is its own
		return true
	}
	// A named helper that is given a closure may make the change by running it.
	passesClosure := func(caller ir.Call) bool { return runsClosure(caller.Node) }
	return f.Parent == "" && slices.ContainsFunc(c.prog.Calls.Edges().Callers[f], passesClosure)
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

// isWrapper reports whether f only passes on the messages of its callers: it uses no database and is no
// entry point, or it is not the user's own code.
func (c *checker) isWrapper(f *ir.Func) bool {
	if f.Synthetic || !c.prog.IR.Own[f.Package] || c.prog.IR.Generated[f.Pos.File] {
		return true // the user cannot edit it
	}
	usesDatabase := c.prog.Summary.Reach(f.Symbol)&(ir.Writes|ir.Reads|ir.Transacts) != 0
	return !usesDatabase && !c.prog.IsEntry(f)
}

// addObservedSites gives a verdict to each observed publish that has none yet.
func (c *checker) addObservedSites() {
	// A publish may be observed on several paths. Gather what they show before adding any site, because
	// that changes the answers of Covers.
	type publish struct{ site, leaf *ir.Node }
	paired, hasOutbox := map[publish]bool{}, map[publish]bool{}
	all := slices.DeleteFunc(c.walker.Observations(), c.isUnusedFallback)
	for _, o := range all {
		key := publish{site: o.Node(), leaf: o.Leaf()}
		paired[key] = c.pass.Covers(o.Node()) || c.pass.Covers(o.ReportedFrame().Node)
		if o.Reason.Code == verdict.Relay || o.Reason.Code == verdict.OutboxWakeUp {
			hasOutbox[key] = true
		}
	}
	for _, o := range all {
		switch key := (publish{site: o.Node(), leaf: o.Leaf()}); {
		case paired[key]: // a candidate has given it a verdict
			c.pass.Cover(o.Path)
		case hasOutbox[key] && o.Reason.Code == verdict.NoPriorWrite: // this path misses the outbox in a caller
			c.pass.Cover(o.Path)
		default:
			site := check.Site{Kind: verdict.Publish, At: o.ReportedFrame(), Calls: o.Path, IdleRelay: c.idleRelay(o)}
			c.pass.Add(site, cmp.Or(c.declaredDelivery(o.Path), c.confirm(o)))
		}
	}
}

// An observation is a publish at which the walk found no loss, with the walk's reason.
type observation struct {
	paths.Observation
	*checker
}

// confirm returns the reason of o, unless the walk may have missed something that
// contradicts it.
func (c *checker) confirm(o paths.Observation) verdict.Reason {
	defer crash.Blame(&o.Path[0].Func.Symbol)
	if o.Effect.ByName {
		return verdict.EffectByName.With(o.Leaf().Text).At(o.Leaf().Pos.Start())
	}
	doubt := verdict.FirstCase(observation{Observation: o, checker: c},
		// An outbox or its relay may not work as it appears to (mostly outboxdoubts.go).
		outboxOnlyByName, commitUnseen, skippedCommit, changeAfterCommit, unsentRow, brokenRelay, partialCommit, alwaysRolledBack,
		wakeUpWithoutOutbox, secondMessage, earlyEvent, relayThatWrites, unknownRelay,
		// A wrapped call may not be made in its transaction (wired.go).
		skippingPublisher, detachedPublish, remoteCallInUnit,
		// The walk may have missed a write (missedwrites.go).
		missedWrite, writeAfterPublish, writeBesideGoroutine, writeInOtherTask, logAfterPublish)
	if doubt.IsValid() {
		return cmp.Or(c.pass.LimitBefore(o.Path), doubt)
	}
	// Those cases search the callers exhaustively, so only a limit that the walk hit within f still matters.
	if f := o.Path[0].Func; c.prog.Summary.Reach(f.Symbol).Has(ir.Writes) {
		return cmp.Or(c.pass.LimitWithin(f), o.Reason)
	}
	return o.Reason
}

// addUnanalyzedSites records the calls that may publish but that the walk did not reach
// or did not understand.
func (c *checker) addUnanalyzedSites() {
	for at := range c.pass.Nodes() {
		if table := at.Node.UnreadOutbox(); table != "" { // even if it is the write of another site
			c.pass.Add(check.Site{Kind: verdict.Publish, At: at}, verdict.OutboxUnresolved.With(table))
		}
		if !at.Node.IsCall() || c.pass.Covers(at.Node) {
			continue
		}
		if why := c.pass.Unwired(at); why.IsValid() && c.publishes(at.Node) {
			c.pass.Add(check.Site{Kind: verdict.Publish, At: at}, why)
			continue
		}
		mayPublish := cmp.Or(
			c.omittedPublisher(at),
			c.pass.Unread(at.Node, heuristic.LibraryPublish, verdict.UnreadPublish),
			c.skippedPublish(at))
		if mayPublish.IsValid() {
			c.pass.Add(check.Site{Kind: verdict.Call, At: at}, mayPublish)
		} else if isUnconfirmedNotify(at.Node) {
			why := cmp.Or(c.declaredDelivery([]ir.Call{at}), verdict.BestEffort.Reason())
			c.pass.Add(check.Site{Kind: verdict.Publish, At: at}, why)
		}
	}
	c.pass.AddUnvisited(verdict.Publish, catalog.Publish)
}

// omittedPublisher returns a reason if a call has too many possible callees to follow, and one of those
// left out publishes or stores an outbox row. It also records that the limit was reached.
func (c *checker) omittedPublisher(at ir.Call) verdict.Reason {
	if !c.prog.Summary.AnyReaches(c.prog.Calls.Omitted(at.Func, at.Node), ir.Publishes|ir.WritesOutbox) {
		return verdict.Reason{}
	}
	why := c.pass.OmittedCallees(at)
	if why.IsValid() {
		c.pass.Limits.Record(limit.Implementations, at.Func.Symbol)
	}
	return why
}

// skippedPublish returns a reason if at would be a site, had the walk followed it.
func (c *checker) skippedPublish(at ir.Call) verdict.Reason {
	if heuristic.LibraryPublish.Matches(at.Node.Text) {
		if why := c.pass.Unresolved(at); why.IsValid() {
			return why
		}
	}
	for _, f := range c.pass.Callees(at.Node) {
		wrapsPublish := c.prog.Summary.Reach(f.Symbol).Has(ir.Publishes) && c.isWrapper(f)
		if wrapsPublish && c.isSite(at) && c.prog.Calls.MayCall(at.Func, at.Node, f.Symbol) {
			return cmp.Or(c.pass.LimitWithin(f), c.pass.LimitBefore([]ir.Call{at}))
		}
	}
	return verdict.Reason{}
}

// isUnconfirmedNotify reports whether the catalog lists n as a publish, but lowering
// took it for a reply or hint that may be lost.
func isUnconfirmedNotify(n *ir.Node) bool {
	isListed := n.Entry != nil && n.Entry.Kind == catalog.Publish
	return isListed && n.HasEffect(func(e *ir.Effect) bool { return e.Kind == catalog.Notify })
}
