package publishoutsidetx

import (
	"cmp"
	"go/token"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/program/summary"
)

// This file holds the reasons to doubt the code no-prior-write, which the walk gives to a publish if it
// has found no write that the message could describe. Such a write may still be in code that the walk
// could not follow, in another goroutine, or after the publish.
//
// Each function that takes an observation is a case of [checker.confirm]. If the case applies, it
// returns a reason that replaces the walk's. Otherwise it returns the zero Reason. The cases search the
// call graph with o.writes, which applies possibleWrite, and o.callerTxs, which applies callerTransaction.

// missedWrite applies if the walk saw no earlier write, but one may hide in an unknown
// caller, an unresolved call or a step that the walk disregards.
func missedWrite(o observation) verdict.Reason {
	if o.Reason.Code != verdict.NoPriorWrite {
		return verdict.Reason{}
	}
	doubt := cmp.Or(
		o.callerTxs.Before(o.Path),
		o.writes.Before(o.Path),
		o.unresolvedCaller(o.Path[0].Func),
		o.unfollowedBus(o.Path))
	// In a transaction, later writes count too, since they can be rolled back after the message is sent.
	// If the publish is in a closure, they may be in an enclosing function.
	for f := o.Path[0].Func; o.InTx && f != nil && !doubt.IsValid(); f = o.prog.IR.Funcs[f.Parent] {
		doubt = o.writes.Within(f)
	}
	if doubt.Code == verdict.UnrelatedWrite && o.OnErrorPath { // the message reports a failure, not the write
		return verdict.ErrorPath.Reason()
	}
	return doubt
}

// writeAfterPublish applies if a request publishes and then writes:
//
//	app := load(id); publish(app); setStatus(id, "deploying")
//
// The walk takes that write for the mark of a relay, but a relay does not wait for a request.
func writeAfterPublish(o observation) verdict.Reason {
	at := o.Path[0]
	isRequest := func(p ir.Param) bool { return p.Request }
	if o.Reason.Code != verdict.NoPriorWrite || !slices.ContainsFunc(at.Func.Params, isRequest) {
		return verdict.Reason{}
	}
	g := cfg.GraphOf(at.Func)
	for n := range at.Func.Calls() {
		if g.Precedes(at.Node, n) && summary.CallReaches(o.prog.Summary, n, ir.Writes) {
			if why := o.writes.At(ir.Call{Func: at.Func, Node: n}); why.IsValid() {
				return why
			}
		}
	}
	return verdict.Reason{}
}

// writeBesideGoroutine applies if a goroutine publishes once, while the function that starts it goes on to write:
//
//	go func() { publish(deleted(id)) }(); return repo.Delete(id)
//
// The walk does not return from a goroutine to its parent, so it has not paired them. A goroutine
// that publishes in a loop is a worker, whose messages are not about what follows its start.
func writeBesideGoroutine(o observation) verdict.Reason {
	repeats := func(at ir.Call) bool { return at.Node.InLoop && !at.Node.StartsGoroutine() }
	isWorker := slices.ContainsFunc(o.Path, repeats)
	if o.Reason.Code != verdict.NoPriorWrite || isWorker {
		return verdict.Reason{}
	}
	calls := slices.Concat(o.Path, o.prog.Calls.Edges().Callers[o.Path[0].Func])
	starts := slices.DeleteFunc(calls, func(at ir.Call) bool { return !at.Node.StartsGoroutine() })
	for start, n := range o.siblingWrites(starts) {
		if cfg.GraphOf(start.Func).Precedes(start.Node, n) {
			if why := o.writes.At(ir.Call{Func: start.Func, Node: n}); why.IsValid() {
				return why
			}
		}
	}
	return verdict.Reason{}
}

// writeInOtherTask applies if one call runs several tasks, of which one publishes and another writes:
//
//	all(func() error { return save(o) }, func() error { return publish(o) })
//	for _, step := range []func(Order) error{save, publish} { step(o) }
//
// The walk takes them for alternatives, so it has not paired them.
func writeInOtherTask(o observation) verdict.Reason {
	if o.Reason.Code != verdict.NoPriorWrite {
		return verdict.Reason{}
	}
	callers := o.prog.Calls.Edges().Callers
	wrappers := func(at ir.Call) []ir.Call { // such as that of the method value s.publish
		return slices.DeleteFunc(slices.Clone(callers[at.Func]), func(c ir.Call) bool { return !c.Func.Synthetic })
	}
	for at := range cfg.Reachable(wrappers, o.Path...) {
		for _, start := range callers[at.Func] {
			for _, task := range o.prog.IR.Lookup(o.tasksRunBy(start)...) {
				if why := o.writes.Within(task); task != at.Func && why.IsValid() {
					return why
				}
			}
		}
	}
	return verdict.Reason{}
}

// tasksRunBy returns the functions of which a call may run several for the same input.
func (c *checker) tasksRunBy(at ir.Call) []string {
	n := at.Node
	callsValuesInLoop := n.InLoop && n.Static == "" && n.Dynamic != nil
	dispatchesMessages := c.prog.Summary.Reach(at.Func.Symbol).Has(ir.Receives) // each round has another one
	if callsValuesInLoop && !dispatchesMessages && !n.Callback().RunsTask() {
		return c.prog.Calls.PossibleCallees(at.Func, n)
	}
	return c.prog.Calls.TasksOf(at.Func, n)
}

// logAfterPublish applies if the function goes on to store the same data, and only a name suggests that
// the table holds no state:
//
//	publish(lot); db.Exec("INSERT INTO lot_logs ...", lot)
func logAfterPublish(o observation) verdict.Reason {
	if o.Reason.Code != verdict.NoPriorWrite {
		return verdict.Reason{}
	}
	for at, n := range o.siblingWrites(o.Path[:1]) {
		if !cfg.GraphOf(at.Func).Precedes(at.Node, n) || !at.Node.SharesOrigin(n) {
			continue
		}
		for q := range o.prog.Recovery.EffectsUnder(at.Func, n) {
			if isNamedLikeLog(q.Effect) {
				return store.AuxiliaryReason(q.Effect).At(n.Pos.Start())
			}
		}
	}
	return verdict.Reason{}
}

// possibleWrite returns a reason if a call may write. The reason explains why the
// walk would not pair that write with a later publish.
//
// Deleting a Redis key does not count. So it is called safe to delete a list before its items are pushed elsewhere.
func (c *checker) possibleWrite(at ir.Call) verdict.Reason {
	n := at.Node
	for i := range n.Effects {
		switch e := &n.Effects[i]; {
		case e.IsUnreadQuery() && e.SQLParam == nil:
			return verdict.SQLUnresolved.With(n.Text)
		case e.Kind != catalog.Write:
		case e.Op == classify.OutboxMark && (e.Outbox || c.prog.Recovery.HasRelay(e)): // the work of a relay
		case store.AuxiliaryReason(e).IsSafe(): // the settings say that it holds no state
		default:
			return cmp.Or(store.AuxiliaryReason(e), verdict.UnrelatedWrite.With(n.Text))
		}
	}
	if check.SetsDurableKey(n) {
		return verdict.UnrelatedWrite.With(n.Text)
	}
	if c.pass.WrapsWrite(at) {
		return verdict.CalleeUnresolved.With(n.Text)
	}
	return c.pass.UnknownWrite(at)
}

// callerTransaction returns a reason if f takes a parameter that may be a transaction, or the query
// of an ORM's hook, and the code that supplies it was not analyzed.
func (c *checker) callerTransaction(f *ir.Func) verdict.Reason {
	for i, p := range f.Params {
		isReceiver := f.Method && i == 0
		mayBeTx := p.Class == catalog.Tx || (p.Class == catalog.Either && !isReceiver)
		if (mayBeTx || catalog.HookOperands.Has(p.Type)) && !f.Synthetic && (!c.pass.HasCaller(f) || c.isLeftToLibrary(f)) {
			return verdict.CallerTransaction.With("parameter " + p.Name + " of " + f.Name).At(f.Pos.Start())
		}
	}
	return verdict.Reason{}
}

// isLeftToLibrary reports whether f is only passed to libraries that are not known to run it at once:
//
//	db.Callback().Create().After("gorm:create").Register("announce", f)
func (c *checker) isLeftToLibrary(f *ir.Func) bool {
	return !slices.ContainsFunc(c.prog.Calls.Edges().Callers[f], func(use ir.Call) bool {
		n := use.Node
		isUnread := n.Static != "" && n.Entry == nil && c.prog.IR.Funcs[n.Static] == nil
		return !isUnread || n.Callback().RunsTask()
	})
}

// unresolvedCaller returns a reason if f is a wrapper that only its own package can
// call, and no such call was found.
func (c *checker) unresolvedCaller(f *ir.Func) verdict.Reason {
	name := f.Name[strings.LastIndexByte(f.Name, '.')+1:]
	calledFromOutside := f.Parent == "" && (token.IsExported(name) || name == "main" || name == "init")
	if !c.isWrapper(f) || c.pass.HasCaller(f) || calledFromOutside {
		return verdict.Reason{}
	}
	return verdict.CallerUnresolved.With(f.Name)
}

// unfollowedBus returns a reason if an in-process event bus may lead to the publish at the end of path.
// The code that raises the event is then not among the callers, so its writes were not seen.
func (c *checker) unfollowedBus(path []ir.Call) verdict.Reason {
	if c.prog.IsInWiredOutbox(path[0].Func) {
		return verdict.Reason{} // only its relay calls the senders in its registry
	}
	return c.busBehind(path)
}

// busBehind searches the functions of the calls, and their callers as long as they only wrap the publish.
func (c *checker) busBehind(calls []ir.Call) verdict.Reason {
	for _, at := range slices.Backward(calls) {
		isWorker := at.Func.Any(func(n *ir.Node) bool { return n.Envelope() != "" }) // it counts as a handler
		if (c.isWrapper(at.Func) || isWorker) && c.drainsUnknownChannel(at) {
			return verdict.CallerUnresolved.With(at.Func.Name)
		}
		if !c.isWrapper(at.Func) {
			continue
		}
		why := memo.Visit(&c.buses, at.Func, func() verdict.Reason {
			if c.isUnknownListener(at.Func) {
				return verdict.CallerUnresolved.With(at.Func.Name)
			}
			return c.busBehind(c.prog.Calls.Edges().Callers[at.Func])
		})
		if why.IsValid() {
			return why
		}
	}
	return verdict.Reason{}
}

// drainsUnknownChannel reports whether a call is in a loop over a channel whose sends are not sites themselves:
//
//	for e := range events { publish(e) }
func (c *checker) drainsUnknownChannel(at ir.Call) bool {
	isUnknown := func(ch *ir.Value) bool { return !c.prog.Summary.ChannelPublishes(at.Func, ch) }
	return at.Node.InLoop && at.Func.Any(func(n *ir.Node) bool {
		// A type that carries messages on one channel may carry other data on this one.
		isBrokerOrTimer := n.Delivery && n.Envelope() == "" || n.WaitsOnTimer
		return n.InLoop && !isBrokerOrTimer && slices.ContainsFunc(n.Consumed(), isUnknown)
	})
}

// isUnknownListener reports whether f takes data, and is only passed to functions that keep it for later:
//
//	bus.Subscribe(func(e Event) { publish(e) })
func (c *checker) isUnknownListener(f *ir.Func) bool {
	calls := c.prog.Calls
	runsCallbackAtOnce := func(callee *ir.Func) bool {
		return c.prog.Summary.Reach(callee.Symbol).Has(ir.CallsParam) && !callee.Any((*ir.Node).StartsGoroutine)
	}
	mayRun := func(use ir.Call) bool {
		if calls.MayCall(use.Func, use.Node, f.Symbol) {
			return true
		}
		callees := c.prog.IR.Lookup(calls.PossibleCallees(use.Func, use.Node)...)
		return len(callees) == 0 || slices.ContainsFunc(callees, runsCallbackAtOnce)
	}
	takesData := slices.ContainsFunc(f.Params, isData)
	uses := calls.Edges().Callers[f]
	return takesData && len(uses) > 0 && !slices.ContainsFunc(uses, mayRun)
}
