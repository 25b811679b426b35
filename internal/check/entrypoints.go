package check

import (
	"go/token"
	"slices"
	"sync"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check/engine"
	"github.com/deliverylint/deliverylint/internal/check/explain"
	"github.com/deliverylint/deliverylint/internal/check/impact"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/program/handlers"
	"github.com/deliverylint/deliverylint/internal/query/paths"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file lists the handlers and endpoints that depend on the code of a finding, so that a
// comparison can tell when a change adds one. They are either above the fault or below it:
//
//	func OnRenew(w http.ResponseWriter, r *http.Request) { saveAndPublish(r) } // calls it
//	bus.AckAndRun("scans", onScan)                                             // onScan is called by it
//
// All are listed, since each may be the former name of another. Only those that are shown to suffer
// from the fault get the calls at which they can be reported.

// An entryFinder shares its searches among the findings of a pass.
type entryFinder struct {
	*Pass
	ascents memo.Map[*ir.Func, engine.Ascent]
	// registrations returns the calls that are passed each function, by its symbol.
	registrations func() map[string][]token.Position
}

func (p *Pass) newEntryFinder() *entryFinder {
	x := &entryFinder{Pass: p}
	x.registrations = sync.OnceValue(x.findRegistrations)
	return x
}

// entryPoints returns those of f, the finding at s.
func (x *entryFinder) entryPoints(f *finding.Finding, s Site) (list []finding.EntryPoint) {
	ascent := memo.Get(&x.ascents, s.At.Func, x.Prog.Ascend)
	for _, entry := range ascent.Entries {
		e := x.describeEntry(entry)
		if path, ok := ascent.PathFrom(entry); ok && len(path) > 0 && x.suffers(f, s, ascent, path) {
			for _, at := range path {
				if x.isHandwritten(at.Func) {
					e.Calls = append(e.Calls, at.Node.Pos.Start())
				}
			}
		}
		list = append(list, e)
	}
	if s.Kind == verdict.Ack || s.Kind == verdict.DuplicateCheck {
		list = append(list, x.handlersBelow(s)...)
	}
	return list
}

func (x *entryFinder) describeEntry(f *ir.Func) finding.EntryPoint {
	return finding.EntryPoint{Name: engine.EntryName(f), Title: explain.Title(x.Prog.Program, f), Pos: f.Pos.Start()}
}

func (x *entryFinder) isHandwritten(f *ir.Func) bool {
	return !f.Synthetic && x.IsOwn(f) && !x.Prog.IR.Generated[f.Pos.File]
}

// suffers reports whether the fault of f does its harm if it is reached through path.
func (x *entryFinder) suffers(f *finding.Finding, s Site, ascent engine.Ascent, path []ir.Call) bool {
	entry, set := path[0].Func, x.Prog.Handlers
	switch {
	case !x.Prog.IsEntry(entry), set.IsDeadCode(entry):
		return false
	case s.Kind == verdict.Write: // the rule has judged each call chain
		return slices.ContainsFunc(x.violations[f.Pos], func(v impact.Violation) bool {
			return slices.ContainsFunc(v.Site.Calls, func(at ir.Call) bool { return at.Func == entry })
		})
	case slices.ContainsFunc(path, func(at ir.Call) bool { return x.mayAvoid(at, ascent) }):
		return false
	case x.mayBringTransaction(path, s.At.Func): // which may join the two halves, or hold a claim
		return false
	case s.Kind == verdict.Publish: // a redelivery may repeat the publish, unless the rule has judged only handlers
		return set.Context(entry.Symbol) != handlers.RedeliveredOnError || set.Context(s.At.Func.Symbol) == handlers.RedeliveredOnError
	case s.Kind == verdict.Ack, s.Kind == verdict.DuplicateCheck: // a fault in handling messages does not concern a request
		return x.Prog.IsHandler(entry) || !set.Reaches(s.At.Func.Symbol)
	}
	return false // a relay or a client has its fault whoever starts it
}

// mayAvoid reports whether a call on the way to the goal of ascent may never get to the fault.
func (x *entryFinder) mayAvoid(at ir.Call, ascent engine.Ascent) bool {
	isFlag := func(arg *ir.Value) bool {
		return arg != nil && arg.Kind == ir.ValueConst && (arg.Name == "true" || arg.Name == "false")
	}
	if slices.ContainsFunc(at.Node.Args, isFlag) { // save(order, false) may turn off the publish
		return true
	}
	callees := x.Prog.IR.Lookup(x.Prog.Calls.PossibleCallees(at.Func, at.Node)...)
	return len(callees) > 1 && slices.ContainsFunc(callees, func(g *ir.Func) bool { return !ascent.Has(g) })
}

// mayBringTransaction reports whether path may enter the function faulty with an open transaction.
func (x *entryFinder) mayBringTransaction(path []ir.Call, faulty *ir.Func) bool {
	// The faulty function may run a transaction of its own, and have the fault in the callback.
	for len(path) > 1 && x.Prog.IR.Outermost(path[len(path)-1].Func) == x.Prog.IR.Outermost(faulty) {
		path = path[:len(path)-1]
	}
	return paths.TransactionsOf(x.Prog.Program).MayBeOpen(path)
}

// handlersBelow returns the handlers to which the faulty code at s passes its messages.
func (x *entryFinder) handlersBelow(s Site) (list []finding.EntryPoint) {
	above, seen := callsAbove(s.At, s.Calls), map[*ir.Func]bool{}
	for _, at := range slices.Concat(s.Calls, s.Related) {
		if !at.Node.IsCall() || at.Node.Static != "" || slices.Contains(above, at) {
			continue
		}
		for _, callee := range x.Prog.Calls.PossibleCallees(at.Func, at.Node) {
			for _, h := range x.Prog.IR.Lookup(x.Prog.Handlers.UnwrapMethodValue(callee)...) {
				if seen[h] || !x.isHandwritten(h) {
					continue
				}
				e := x.describeEntry(h)
				if seen[h], e.IsBelow = true, true; x.worksFor(at, h) {
					e.Calls = append(slices.Clip(x.registrations()[h.Symbol]), e.Pos)
				}
				list = append(list, e)
			}
		}
	}
	return list
}

// worksFor reports whether h, a possible callee of dispatch, does durable work for its messages.
func (x *entryFinder) worksFor(dispatch ir.Call, h *ir.Func) bool {
	isOtherLoop := func(at ir.Call) bool { return at.Func != dispatch.Func && !at.Func.Synthetic }
	switch {
	case !x.Prog.IsHandler(h), x.Prog.Handlers.IsDeadCode(h):
		return false
	case dispatch.Node.Iface != "" && slices.ContainsFunc(x.Prog.UsesOf(h), isOtherLoop): // its type does not tell which one it is given to
		return false
	}
	return x.Prog.Summary.Reach(h.Symbol)&(ir.Writes|ir.WritesOutbox|ir.Publishes) != 0
}

func (x *entryFinder) findRegistrations() map[string][]token.Position {
	calls := map[string][]token.Position{}
	for f, n := range x.Prog.IR.Calls() {
		for _, arg := range n.Args {
			if arg = arg.Unwrap(); arg.IsFunc() && x.isHandwritten(f) {
				for _, symbol := range x.Prog.Handlers.UnwrapMethodValue(arg.Name) {
					calls[symbol] = append(calls[symbol], n.Pos.Start())
				}
			}
		}
	}
	return calls
}
