package check

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file finds the functions that are passed to a library, and that the path walker does not enter.
// The rules miss their writes and publishes, so a verdict that depends on them must be unknown.
//
// The task of a call is the function argument that the library is known, or guessed, to run.
// A [catalog.Callback] says when and how.

// UnwalkedFunc returns a reason if a call gives a library a function that may write or publish, and
// that the walker does not enter. Otherwise it returns the zero Reason.
//
//	flush := sync.OnceFunc(func() { save(o) }) // it runs later
//	saga.New(saga.Step{Apply: reserve})        // the library is not known
//	g.Go(plugins.Task(o))                      // the function is not known
func (p *Pass) UnwalkedFunc(at ir.Call) verdict.Reason {
	n := at.Node
	switch callback := n.Callback(); {
	case n.Static == "" && n.Iface == "": // it calls a function value, not a library
	case !p.isOpaque(n): // the catalog or the callee's body says what it does
	case registersEntryPoint(n): // the function is analyzed on its own
	case callback.Stored: // the function is walked at the calls that run it
	case p.runsUnknownTask(at), p.hasUnwalkedArg(at):
		return verdict.CalleeUnresolved.With("a function that is passed to " + n.Text)
	}
	return verdict.Reason{}
}

// registersEntryPoint reports whether the functions that are passed to n run independently of its caller.
func registersEntryPoint(n *ir.Node) bool {
	return n.Route() != nil || // an HTTP handler
		n.Subscription() != nil || // a message handler
		n.Callback().Recurs() || // a periodic job
		n.Callback().Runs == catalog.OnDemand // a constructor for dependency injection
}

// runsUnknownTask reports whether a call runs a task that is likely to do work, and that cannot be
// resolved to any function.
func (p *Pass) runsUnknownTask(at ir.Call) bool {
	isUnresolved := func(task *ir.Value) bool {
		if task.IsFunc() {
			return false
		}
		possible := p.Prog.Calls.PossibleFuncs(task, at.Func.Symbol)
		supplied := p.Prog.Calls.SuppliedFuncs(task, at.Func)
		return len(possible) == 0 && len(supplied) == 0
	}
	return isForWork(at.Node.Callback()) && slices.ContainsFunc(at.Node.Tasks(), isUnresolved)
}

// isForWork reports whether a library function exists to run its caller's work, as a worker pool or a retry does.
func isForWork(callback *ir.Callback) bool {
	switch {
	case callback.ByName: // the description is only a guess
		return false
	case callback.Skips == catalog.SkipsSometimes: // the caller cannot rely on the task
		return false
	case callback.Runs == catalog.ForEach: // the task is usually a predicate or a conversion
		return false
	}
	return callback.Runs == catalog.Concurrently || callback.Result == catalog.ToCaller
}

// hasUnwalkedArg reports whether an argument of a call holds a function that writes or publishes, and
// that is walked neither as the task of the call nor as an entry point.
// If the function runs later, a read counts too.
func (p *Pass) hasUnwalkedArg(at ir.Call) bool {
	n, args := at.Node, at.Node.Args
	if n.Recv && len(args) > 0 {
		args = args[1:] // skip the receiver
	}
	isEntryPoint := func(f *ir.Func) bool {
		return slices.ContainsFunc(p.Prog.IR.Lookup(p.Prog.Handlers.UnwrapMethodValue(f.Symbol)...), p.Prog.IsEntry)
	}
	kinds := ir.Writes | ir.WritesOutbox | ir.Publishes
	if n.Callback().Runs == catalog.Later { // as with iter.Pull, a failed read turns up at another call
		kinds |= ir.Reads
	}
	for _, arg := range args {
		for _, f := range p.Prog.IR.Lookup(p.funcsIn(arg, at.Func)...) {
			if p.Prog.Summary.Reach(f.Symbol)&kinds == 0 {
				continue
			}
			isTask := slices.Contains(n.Tasks(), arg) && paths.RunsAsTask(n, f)
			if !isTask && !isEntryPoint(f) {
				return true
			}
		}
	}
	return false
}

// funcsIn returns the symbols of the functions that f has put in arg, including the fields of a struct literal.
func (p *Pass) funcsIn(arg *ir.Value, f *ir.Func) (funcs []string) {
	v := arg.Unwrap()
	hasParts := v != nil && (v.Kind == ir.ValueStruct || v.Kind == ir.ValueChoice)
	if !hasParts {
		return p.Prog.Calls.SuppliedFuncs(v, f)
	}
	for _, part := range v.Of {
		funcs = append(funcs, p.funcsIn(part, f)...)
	}
	return funcs
}
