package earlyack

import (
	"fmt"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/query/paths"
	"github.com/deliverylint/deliverylint/internal/query/settlement"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file handles a shared consumer that lets each subscription decide what follows a failure:
//
//	source.Each(handle, Options{Failed: func(err error) error { log.Print(err); return nil }})
//
// Seen alone, the consumer acknowledges a failed message on some paths only. The failure is therefore
// evaluated again from the call that passes the handler, where the options are known.

// reportDroppingOptions reports the handlers whose errors are lost because of their subscription's options.
func (c *checker) reportDroppingOptions() {
	for symbol := range c.p.Handlers.AllDispatched() {
		f := c.p.IR.Funcs[symbol]
		if f == nil || f.ErrResult < 0 || c.reported[f] {
			continue
		}
		work, ok := c.firstWork(f)
		if !ok {
			continue
		}
		path := c.guards.FromRoot([]ir.Call{work})
		if len(path) < 2 || c.reported[path[0].Func] {
			continue
		}
		// The subject is the consumer's call of the handler, without the wrapper of a method value.
		given := len(path) - 1
		if path[given-1].Func.Synthetic && given > 1 {
			given--
		}
		dispatch := path[:given]
		if shared := c.settlementOf(paths.Witness{Path: dispatch}); shared.Lost == outcome.Never || shared.IsLoss() {
			continue // no option matters
		}
		for _, setup := range c.subscriptionsOf(path[given].Func, dispatch[0].Func) {
			s := c.messages.Evaluate(settlement.Scenario{Setup: setup, Path: dispatch, Outcome: outcome.Fails})
			if s.IsLoss() && len(s.At) > 0 {
				c.reportDropped(work, setup[0], s.At[len(s.At)-1])
			}
		}
	}
}

// subscriptionsOf returns the paths from the calls that pass a handler to the consumer root.
func (c *checker) subscriptionsOf(handler, root *ir.Func) (setups [][]ir.Call) {
	owner, inner := root, []ir.Call(nil)
	if parent := c.p.IR.Funcs[root.Parent]; parent != nil { // the consumer is a callback of a library
		calls := parent.CallSites()
		i := slices.IndexFunc(calls, func(at ir.Call) bool { return at.Node.UsesClosure(root.Symbol) })
		if i < 0 {
			return nil
		}
		owner, inner = parent, calls[i:i+1]
	}
	isHandler := func(v *ir.Value) bool { return v.IsFunc() && v.Name == handler.Symbol }
	for _, at := range c.p.Calls.Edges().Callers[owner] {
		if slices.ContainsFunc(at.Node.Args, func(arg *ir.Value) bool { return arg.Contains(isHandler) }) {
			setups = append(setups, append([]ir.Call{at}, inner...))
		}
	}
	return setups
}

// reportDropped reports work, whose failure leads to ack under the options of the call subscribe.
func (c *checker) reportDropped(work, subscribe, ack ir.Call) {
	handler := work.Func
	if c.isTrigger(handler) || c.declaredLoss(handler).IsValid() || !c.mayFail(work) || !c.p.Outcomes.PropagatesOutage(handler, work.Node) {
		return
	}
	site := check.Site{Kind: verdict.Ack, At: work, Calls: []ir.Call{work}}
	options := fmt.Sprintf("the options of %s (%s)", subscribe.Node.Text, check.Place(handler, subscribe.Node.Pos))
	f := check.NewFinding(work, Name, onFailure, fmt.Sprintf("%s may fail, and with %s the consumer still acks: the message is lost", work.Node.Text, options))
	f.Remedy = "change " + options + " so that a failed message is redelivered; a hook for errors must return them"
	f.Flow = []finding.Step{
		check.Step(subscribe.Node, "decides what follows a failure"),
		check.Step(work.Node, "fails"),
		check.Crash(ack.Node.Pos, "the message is acked although its work is not done"),
	}
	c.pass.Report(site, f)
	c.hasCandidate[handler], c.reported[handler] = true, true
}
