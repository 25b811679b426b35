package recovery

import (
	"strings"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// This file finds the calls during which a program does its work, as opposed to setting up or shutting down.

// An activity holds sets of nodes, from the strongest evidence of work to the weakest.
// A call belongs to a set if one of the nodes that it runs does.
type activity struct {
	// blocks holds those that serve requests or messages until the program ends.
	blocks map[*ir.Node]bool
	// serves also holds those that begin to do so in the background.
	serves map[*ir.Node]bool
	// stores holds those that store an event in a generated outbox.
	stores map[*ir.Node]bool
	// waits holds those of blocks and stores, and all others that are seen to wait for something.
	waits map[*ir.Node]bool
	// mayWait also holds those that run code which was not read.
	mayWait map[*ir.Node]bool
}

func (ix *Index) findActivity() *activity {
	var blocking, serving, storing, waiting, unread []ir.Call
	for _, g := range ix.generated() {
		storing = append(storing, g.stores...)
	}
	for f, n := range ix.prog.IR.Nodes() {
		switch c := (ir.Call{Func: f, Node: n}); {
		case ix.prog.IsInGeneratedOutbox(f): // the waits of a relay are not those of its program
		case n.Kind == ir.NodeDefer:
		case catalog.Servers.Has(n.Static) && n.Kind == ir.NodeCall, n.Delivery && n.InLoop:
			blocking = append(blocking, c)
		case catalog.Servers.Has(n.Static), n.Entry != nil && n.Entry.Kind == catalog.Handler:
			serving, unread = append(serving, c), append(unread, c)
		case n.MayWait(), n.WaitsOnTimer, ix.callsBlockingFunc(n), neverReturns(f):
			waiting = append(waiting, c)
		case ix.callsUnreadCode(n):
			unread = append(unread, c)
		}
	}
	runsAtAll := func(caller ir.Call, _ *ir.Func) bool { return caller.Node.Kind != ir.NodeDefer }
	waiting = append(append(waiting, blocking...), storing...)
	return &activity{
		blocks:  ix.leadingTo(blocking, ix.runsNow),
		serves:  ix.leadingTo(append(serving, blocking...), runsAtAll),
		stores:  ix.leadingTo(storing, ix.runsNow),
		waits:   ix.leadingTo(waiting, ix.runsNow),
		mayWait: ix.leadingTo(append(unread, waiting...), ix.runsNow),
	}
}

// leadingTo returns the given nodes, and the calls that lead to one through the edges that satisfy follows.
func (ix *Index) leadingTo(targets []ir.Call, follows func(caller ir.Call, callee *ir.Func) bool) map[*ir.Node]bool {
	climbed, leading := map[*ir.Func]bool{}, map[*ir.Node]bool{}
	callers := func(c ir.Call) (above []ir.Call) {
		if climbed[c.Func] {
			return nil
		}
		climbed[c.Func] = true
		for _, caller := range ix.Graph().Callers[c.Func] {
			if follows(caller, c.Func) {
				above = append(above, caller)
			}
		}
		return above
	}
	for c := range cfg.Reachable(callers, targets...) {
		leading[c.Node] = true
	}
	return leading
}

// runsNow reports whether callee has ended when the call returns, rather than being started or registered by it.
func (ix *Index) runsNow(call ir.Call, callee *ir.Func) bool {
	n := call.Node
	switch static := ix.prog.IR.Funcs[n.Static]; {
	case n.Kind != ir.NodeCall, n.StartsGoroutine():
		return false
	case n.Static == callee.Symbol, n.Callback().InPlace(), ix.prog.Calls.MayCall(call.Func, n, callee.Symbol):
		return true
	case static != nil: // a helper that calls the function which it is given, such as the outbox's Do
		return static.Any(func(inner *ir.Node) bool { return inner.Kind == ir.NodeCall && inner.CallsParameter() })
	}
	return n.HasEffect(func(e *ir.Effect) bool { return e.Kind == catalog.RunInTx })
}

// callsBlockingFunc reports whether n calls a function of a library that is named like one which lasts, such as Run.
func (ix *Index) callsBlockingFunc(n *ir.Node) bool {
	name := n.Method
	if name == "" {
		name = n.Static[strings.LastIndexByte(n.Static, '.')+1:]
	}
	return n.Kind == ir.NodeCall && !n.DataResult && catalog.BlockingFuncs.Has(name) && ix.callsUnreadCode(n)
}

// callsUnreadCode reports whether n waits for a function without a body that may do more than compute or log.
func (ix *Index) callsUnreadCode(n *ir.Node) bool {
	if n.Kind != ir.NodeCall || n.IsBuiltin() || catalog.LogFuncs.Has(n.Static) {
		return false
	}
	callee, err := catalog.ParseSymbol(n.Static)
	if err == nil && catalog.IsInertStdlib(callee.Package) {
		return false
	}
	return ix.prog.IR.Funcs[n.Static] == nil && len(ix.calleesOf(n)) == 0
}

// neverReturns reports whether f ends only with its program, as after select {}.
func neverReturns(f *ir.Func) bool {
	return !f.Any(func(n *ir.Node) bool { return n.Kind == ir.NodeReturn })
}
