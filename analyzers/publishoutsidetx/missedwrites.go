package publishoutsidetx

import (
	"cmp"
	"go/token"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/program/summary"
)

// missedWrite applies if the walk saw no earlier write, but one may hide in an unknown
// caller, an unresolved call or a step that the walk disregards.
func missedWrite(o observation) verdict.Reason {
	if o.Reason.Code != verdict.NoPriorWrite {
		return verdict.Reason{}
	}
	doubt := cmp.Or(o.callerTxs.Before(o.Path), o.writes.Before(o.Path), o.unresolvedCaller(o.Path[0].Func), o.unfollowedBus(o.Path))
	// A later write can still be rolled back, also one beside the goroutine that publishes.
	for f := o.Path[0].Func; o.InTx && f != nil && !doubt.IsValid(); f = o.prog.IR.Funcs[f.Parent] {
		doubt = o.writes.Within(f)
	}
	if doubt.Code == verdict.UnrelatedWrite && o.OnErrorPath {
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
	if o.Reason.Code != verdict.NoPriorWrite || !slices.ContainsFunc(at.Func.Params, func(p ir.Param) bool { return p.Request }) {
		return verdict.Reason{}
	}
	g := cfg.GraphOf(at.Func)
	for n := range at.Func.Calls() {
		if g.Before(at.Node, n) && summary.CallReaches(o.prog.Summary, n, ir.Writes) {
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
	isWorker := slices.ContainsFunc(o.Path, func(at ir.Call) bool { return at.Node.InLoop && !at.Node.StartsGoroutine() })
	if o.Reason.Code != verdict.NoPriorWrite || isWorker {
		return verdict.Reason{}
	}
	starts := slices.DeleteFunc(slices.Concat(o.Path, o.prog.Calls.Edges().Callers[o.Path[0].Func]), func(at ir.Call) bool { return !at.Node.StartsGoroutine() })
	for start, n := range o.siblingWrites(starts) {
		if cfg.GraphOf(start.Func).Before(start.Node, n) {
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
//
// The walk takes them for alternatives, so it has not paired them.
func writeInOtherTask(o observation) verdict.Reason {
	if o.Reason.Code != verdict.NoPriorWrite {
		return verdict.Reason{}
	}
	for _, at := range o.Path {
		for _, start := range o.prog.Calls.Edges().Callers[at.Func] {
			for _, task := range o.prog.IR.Lookup(o.prog.Calls.TasksOf(start.Func, start.Node)...) {
				if why := o.writes.Within(task); task != at.Func && why.IsValid() {
					return why
				}
			}
		}
	}
	return verdict.Reason{}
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
		if !cfg.GraphOf(at.Func).Before(at.Node, n) || !at.Node.SharesOrigin(n) {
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

// callerTransaction returns a reason if f has no caller but takes a parameter that
// may be a transaction.
func (c *checker) callerTransaction(f *ir.Func) verdict.Reason {
	for i, p := range f.Params {
		isReceiver := f.Method && i == 0
		mayBeTx := p.Class == catalog.Tx || p.Class == catalog.Either && !isReceiver
		if mayBeTx && !f.Synthetic && !c.pass.HasCaller(f) {
			return verdict.CallerTransaction.With("parameter " + p.Name + " of " + f.Name).At(f.Pos.Start())
		}
	}
	return verdict.Reason{}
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

// unfollowedBus returns a reason if a bus in memory may lead to the publish at the end of path. The
// code that raises the event, and what that has written, is then not among the callers.
func (c *checker) unfollowedBus(path []ir.Call) verdict.Reason {
	if c.prog.IsWiredOutbox(path[0].Func.Package) {
		return verdict.Reason{} // only its relay calls the senders in its registry
	}
	calls := c.prog.Calls
	callers := func(at ir.Call) []ir.Call {
		if !c.isWrapper(at.Func) {
			return nil
		}
		return calls.Edges().Callers[at.Func]
	}
	for at := range cfg.Reachable(callers, path...) {
		if c.isWrapper(at.Func) && (c.drainsUnknownChannel(at) || c.isUnknownListener(at.Func)) {
			return verdict.CallerUnresolved.With(at.Func.Name)
		}
	}
	return verdict.Reason{}
}

// drainsUnknownChannel reports whether a call is in a loop over a channel whose sends are not judged as publishes.
func (c *checker) drainsUnknownChannel(at ir.Call) bool {
	isUnknown := func(ch *ir.Value) bool { return !c.prog.Summary.ChannelPublishes(at.Func, ch) }
	return at.Node.InLoop && at.Func.Any(func(n *ir.Node) bool {
		return n.InLoop && !n.Delivery && !n.WaitsOnTimer && slices.ContainsFunc(n.Consumed(), isUnknown)
	})
}

// isUnknownListener reports whether f takes data, and is only passed to functions of the module that keep it for later.
func (c *checker) isUnknownListener(f *ir.Func) bool {
	calls := c.prog.Calls
	runsIt := func(at ir.Call) bool {
		if calls.MayCall(at.Func, at.Node, f.Symbol) {
			return true
		}
		keepers := c.prog.IR.Lookup(calls.PossibleCallees(at.Func, at.Node)...)
		return len(keepers) == 0 || slices.ContainsFunc(keepers, func(g *ir.Func) bool {
			return c.prog.Summary.Reach(g.Symbol).Has(ir.CallsParam) && !g.Any(func(n *ir.Node) bool { return n.StartsGoroutine() })
		})
	}
	takesData := slices.ContainsFunc(f.Params, isData)
	uses := calls.Edges().Callers[f]
	return takesData && len(uses) > 0 && !slices.ContainsFunc(uses, runsIt)
}
