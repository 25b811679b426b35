package publishoutsidetx

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/program/summary"
)

// This file decides whether a failure within a task causes a redelivery. A task is a function whose error
// does not come back as the result of the call that runs it: a goroutine, the body of a range over
// a function, or a callback whose library keeps the error for later:
//
//	g.Go(func() error { return publish(o) })
//	if err := g.Wait(); err != nil { log.Print(err) }
//
// The path walker cannot follow such an error, so package outcome evaluates the code around the task.

// lossInTask returns whether the message is given up although the later effect of s has failed. inTask is
// false if there is no task between the handler and that effect; hidesFailedEffect then has the answer.
func (s candidate) lossInTask() (loss outcome.Answer, inTask bool) {
	search := taskSearch{checker: s.checker}
	search.ascend(errorRoute{calls: s.Second.Path, hasOpenTask: slices.ContainsFunc(s.Second.Path, s.leavesTask)})
	return search.loss, search.foundTask
}

// A taskSearch climbs from a failing call to the handlers that reach it. Once it has passed a task, it
// evaluates the first function that could return the task's error, or else the outermost one.
//
// It follows every route, because two routes through the same caller may treat the error differently.
type taskSearch struct {
	*checker
	routes    int            // how many it has followed
	loss      outcome.Answer // the worst result of any evaluation
	foundTask bool
}

// An errorRoute is a call path along which an error travels upwards.
type errorRoute struct {
	calls       []ir.Call // from the function that the search has reached to the failing call
	hasOpenTask bool      // the route has a task that no evaluation has covered yet
}

// ascend evaluates route if that is due, and continues with the callers of its first function.
func (t *taskSearch) ascend(route errorRoute) {
	top := route.calls[0]
	switch {
	case t.loss == outcome.Always: // no route can be worse
		return
	case !route.hasOpenTask && !cfg.Reaches(t.leavesTask, t.callersBeforeAck, top): // no task is left to evaluate
		return
	case t.routes >= limit.CallChains.Max(): // a route that is left out may lose the error
		t.loss, t.foundTask = outcome.Unknown, true
		return
	}
	t.routes++
	callers := t.callersBeforeAck(top)
	hasOpenTask := route.hasOpenTask || t.leavesTask(top)
	if hasOpenTask && (len(callers) == 0 || canReturnTaskError(route.calls)) {
		t.loss = max(t.loss, t.lossAfterFailure(route.calls))
		t.foundTask = true
		hasOpenTask = false
	}
	for _, caller := range callers {
		if !slices.Contains(route.calls, caller) { // a recursive call is followed once
			t.ascend(errorRoute{calls: slices.Concat([]ir.Call{caller}, route.calls), hasOpenTask: hasOpenTask})
		}
	}
}

// callersBeforeAck is like callersInHandler, but returns nil if at.Func acknowledges the message itself.
func (c *checker) callersBeforeAck(at ir.Call) []ir.Call {
	if c.prog.Summary.Reach(at.Func.Symbol).Has(ir.Receives) {
		return nil
	}
	return c.callersInHandler(at)
}

// canReturnTaskError reports whether the first function of path is in a position to return the error of a
// task on the path. A closure does not count, since it may leave the error in a variable of its parent.
func canReturnTaskError(path []ir.Call) bool {
	f := path[0].Func
	return f.ErrResult >= 0 && f.Parent == "" && !isDetached(path)
}

// leavesTask reports whether a call runs a task, so that an error below it does not come back as its result.
func (c *checker) leavesTask(at ir.Call) bool {
	switch callback := at.Node.Callback(); {
	case at.Node.StartsGoroutine():
		return true
	case callback.Result == catalog.ToJob: // it has the same effect as an error of the handler
		return false
	case callback.InPlace():
		seemsToReturnError := callback.ByName && at.Node.ErrResult // the library is not in the catalog
		return callback.Result != catalog.ToCaller && !seemsToReturnError
	}
	return len(c.prog.Calls.TasksOf(at.Func, at.Node)) > 0
}

// isDetached reports whether path starts a goroutine, and no function above that has a wait anywhere.
func isDetached(path []ir.Call) bool {
	waits := func(at ir.Call) bool { return at.Func.Any((*ir.Node).MayAwaitTask) }
	i := slices.IndexFunc(path, func(at ir.Call) bool { return at.Node.StartsGoroutine() })
	return i >= 0 && !slices.ContainsFunc(path[:i+1], waits)
}

// lossAfterFailure returns whether the first function of path gives up the message, so that no redelivery
// follows, if the last call fails.
func (c *checker) lossAfterFailure(path []ir.Call) outcome.Answer {
	// Follow each path until it publishes again, or acknowledges, rejects or receives a message.
	watch := func(e outcome.Event, _ outcome.Marks) (_ outcome.Marks, stop bool) {
		triesAgain := c.publishes(e.Node) && !e.ForOtherItem && e.IsReaction()
		return 0, triesAgain || summary.CallReaches(c.prog.Summary, e.Node, ir.Receives)
	}
	readsOn := func(e *ir.Effect) bool { return e.Kind == catalog.Receive && catalog.OffsetBrokers.Has(e.Broker) }
	f := path[0].Func
	after := c.prog.Outcomes.Ask(outcome.Question{Path: path, Outcome: outcome.Fails, Watch: watch})
	certain, _ := after.Ends(func(e outcome.Ending) bool {
		skipsOffset := e.How == outcome.Stops && e.At.Node.HasEffect(readsOn) // the next commit covers the message
		return c.endsDelivery(f, e) || skipsOffset
	})
	// Any other return that may lack an error makes the answer unknown.
	possible, _ := after.Ends(func(e outcome.Ending) bool {
		return e.How == outcome.Returns && e.Err != ir.Yes && !c.prog.Handlers.AcksIndividually(f)
	})
	answer := max(certain, min(possible, outcome.Unknown))
	if answer != outcome.Never && isDetached(path) { // nothing can tell the handler of the failure
		return outcome.Always
	}
	return answer
}
