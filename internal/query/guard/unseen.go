package guard

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
)

// This file finds the code that an imported dispatcher runs around a handler, and that the analysis of
// one package does not see. Often only package main supplies it:
//
//	if first, _ := inbox.Claim(ctx, tx, id); !first { return nil }
//	return handle(ctx, tx, m)

// unseenMiddleware recognizes code above the handler that may be a guard. Nothing else is known of it.
func (q *duplicateQuery) unseenMiddleware() Evidence {
	return suspected(q.fd.UnseenGuard(q.chain.Path))
}

// UnseenGuard returns a reason if code that was not seen may keep a delivery from the first function
// of path that belongs to the package under analysis.
func (cd *code) UnseenGuard(path []ir.Call) verdict.Reason {
	own := slices.IndexFunc(path, func(at ir.Call) bool { return cd.prog.IR.Own[at.Func.Package] })
	if cd.prog.IR.Whole || own < 0 {
		return verdict.Reason{}
	}
	return memo.Get(&cd.unseenGuards, path[own].Func, func(handler *ir.Func) verdict.Reason {
		for _, at := range cd.importedCallsAbove(handler) {
			if why := verdict.FirstCase(at, cd.rewrappedHandler, cd.unseenRunner, cd.unseenTest); why.IsValid() {
				return why
			}
		}
		return verdict.Reason{}
	})
}

// UnseenRecovery returns a reason if code that was not seen may retry or keep a message for which handler fails:
//
//	if err := handle(ctx, m); err != nil { err = deadLetters.Park(ctx, m) }
func (cd *code) UnseenRecovery(handler *ir.Func) verdict.Reason {
	if cd.prog.IR.Whole {
		return verdict.Reason{}
	}
	for _, at := range cd.importedCallsAbove(handler) {
		if why := verdict.FirstCase(at, cd.rewrappedHandler); why.IsValid() {
			return why
		}
		for n := range at.Func.Calls() {
			if n.ErrResult && cd.asksUnseenCode(at.Func, n) && cfg.HandlesErrorOf(at, n) {
				return atCall(verdict.CalleeUnresolved, n)
			}
		}
	}
	return verdict.Reason{}
}

// importedCallsAbove returns the calls of other packages that lead to f, with those in the helpers that run their closures.
func (cd *code) importedCallsAbove(f *ir.Func) []ir.Call {
	var calls []ir.Call
	for _, at := range cd.middlewareOf(f).calls {
		calls = append(calls, at)
		for _, closure := range cd.Callees(at.Func, at.Node) {
			calls = append(calls, slices.Concat(cd.callbackPaths(at, closure)...)...)
		}
	}
	return slices.DeleteFunc(calls, func(at ir.Call) bool { return cd.prog.IR.Own[at.Func.Package] })
}

// rewrappedHandler applies if the call may run a wrapper in place of a handler that was registered earlier.
// A loop that is given its handler gets the wrappers from the same caller, and most of those only log.
func (cd *code) rewrappedHandler(at ir.Call) verdict.Reason {
	isParam := func(v *ir.Value) bool { return v != nil && v.Kind == ir.ValueParam }
	if v := at.Node.Dynamic.Unwrap(); v != nil && v.Kind == ir.ValueChoice && slices.ContainsFunc(v.Of, isParam) {
		return verdict.Reason{}
	}
	if !cd.prog.Calls.MayBeRewrapped(at.Node.Dynamic, at.Func.Symbol) {
		return verdict.Reason{}
	}
	return atCall(verdict.CalleeUnresolved, at.Node)
}

// unseenRunner applies if it is left to unseen code to run the handler:
//
//	inbox.Once(ctx, id, func() error { return handle(ctx, m) })
func (cd *code) unseenRunner(at ir.Call) verdict.Reason {
	if !cd.asksUnseenCode(at.Func, at.Node) {
		return verdict.Reason{}
	}
	return atCall(verdict.CalleeUnresolved, at.Node)
}

// unseenTest applies if the call depends on an unseen claim, or on a helper that makes one.
func (cd *code) unseenTest(at ir.Call) verdict.Reason {
	asks := func(f *ir.Func) bool { return f.Any(func(n *ir.Node) bool { return cd.mayClaimUnseen(f, n) }) }
	callees := func(f *ir.Func) (all []*ir.Func) {
		for n := range f.Calls() {
			all = append(all, cd.Callees(f, n)...)
		}
		return all
	}
	for _, d := range cfg.GraphOf(at.Func).Decisions(at.Node) {
		if d.If == nil {
			continue
		}
		tested := cfg.Sources(at.Func, d.If.Key)
		for _, t := range d.CallTests() {
			tested = append(tested, at.Func.Node(t.Node))
		}
		for _, n := range tested {
			if n == nil || n == at.Node || !n.IsCall() { // facts omit the calls that do not matter
				continue
			}
			if cd.mayClaimUnseen(at.Func, n) || cfg.Reaches(asks, callees, cd.Callees(at.Func, n)...) {
				return atCall(verdict.CalleeUnresolved, n)
			}
		}
	}
	return verdict.Reason{}
}

// mayClaimUnseen reports whether n gives unseen code what it needs to reach a store: a transaction or a context.
// A codec, a validator or a filter seldom takes one.
func (cd *code) mayClaimUnseen(f *ir.Func, n *ir.Node) bool {
	reachesStore := func(v *ir.Value) bool { return v.AdmitsTx() || v != nil && v.Type == "Context" }
	return cd.asksUnseenCode(f, n) && slices.ContainsFunc(n.Args[ir.Btoi(n.Recv):], reachesStore)
}

// asksUnseenCode reports whether n is an unresolved call that may answer a question about a message.
func (cd *code) asksUnseenCode(f *ir.Func, n *ir.Node) bool {
	isData := func(v *ir.Value) bool { return v == nil || v.Type != "Context" }
	switch {
	case !n.IsCall(), n.Static != "", n.IsBuiltin(), n.Entry != nil && !n.Entry.ByName: // the callee is known
		return false
	case !n.ErrResult && !n.BoolResult && !n.DataResult: // a logger or a metric
		return false
	case !slices.ContainsFunc(n.Args[ir.Btoi(n.Recv):], isData): // as in ctx.Err() and limiter.Wait(ctx)
		return false
	case n.HasEffect(func(e *ir.Effect) bool { return ir.KindOf(e)&(ir.Receives|ir.Transacts) != 0 }):
		return false
	}
	return len(cd.prog.Calls.PossibleCallees(f, n)) == 0 && cd.prog.Calls.Resolve(n).Entry == nil
}
