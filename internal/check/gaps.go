package check

import (
	"cmp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check/explain"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// This file finds the gaps in the analysis: limits, unresolved calls and libraries
// that were not read.

func (p *Pass) reached(l limit.Limit, f *ir.Func) verdict.Reason {
	return verdict.Reached(l, explain.Title(p.Prog.Program, f)).At(f.Pos.Start())
}

// limitIn returns a reason if code of f was skipped that could affect a site.
func (p *Pass) limitIn(f *ir.Func) verdict.Reason {
	if !p.hasEffects(f) && !p.Prog.IR.Limits.Skipped(f.Symbol) {
		return verdict.Reason{}
	}
	return p.limitOf(f, limit.SkipsCode)
}

// hasEffects reports whether f does more than read and call external services.
func (p *Pass) hasEffects(f *ir.Func) bool {
	const effects = ir.Writes | ir.Publishes | ir.WritesOutbox | ir.Transacts | ir.Receives | ir.CallsParam
	return p.Prog.Summary.Reach(f.Symbol)&effects != 0
}

// limitOf returns a reason if a limit with the given impact was reached in f.
func (p *Pass) limitOf(f *ir.Func, impact limit.Impact) verdict.Reason {
	for _, log := range []*limit.Log{&p.Limits, p.Prog.IR.Limits} {
		if l, ok := log.Find(f.Symbol, impact); ok {
			return p.reached(l, f)
		}
	}
	return verdict.Reason{}
}

// lostValues returns a reason if value flow is incomplete in one of the functions.
func (p *Pass) lostValues(calls []ir.Call) verdict.Reason {
	return first(calls, func(c ir.Call) verdict.Reason { return p.limitOf(c.Func, limit.LosesValues) })
}

// LimitBefore returns a reason if a limit was reached on the way to the last call of
// path. Like LimitWithin, it must not be called before the rule's last walk.
func (p *Pass) LimitBefore(path []ir.Call) verdict.Reason { return p.limited.Before(path) }

// LimitWithin returns a reason if a limit was reached in f or its callees.
func (p *Pass) LimitWithin(f *ir.Func) verdict.Reason { return p.limited.Within(f) }

// OmittedCallees returns a reason if a call has too many callees to follow and one
// of them writes or publishes. A parameter is resolved by the walk instead.
func (p *Pass) OmittedCallees(at ir.Call) verdict.Reason {
	n := at.Node
	if len(n.Effects) > 0 || n.CallsParameter() || !p.Prog.Summary.AnyReaches(p.Prog.Calls.Omitted(at.Func, n), ir.Writes|ir.Publishes|ir.WritesOutbox) {
		return verdict.Reason{}
	}
	return verdict.Reached(limit.Implementations, n.Text)
}

// Unresolved returns a reason if a call that can fail goes through one of the
// module's interfaces, or through a function value, and has no known target.
func (p *Pass) Unresolved(at ir.Call) verdict.Reason {
	n, graph := at.Node, p.Prog.Calls
	isFallibleDynamicCall := n.IsCall() && n.ErrResult && n.Static == "" && !n.IsBuiltin()
	if !isFallibleDynamicCall || hasMeaning(n) || !p.Prog.IR.Own[at.Func.Package] || len(graph.PossibleCallees(at.Func, n)) > 0 {
		return verdict.Reason{}
	}
	method := n.Iface + "." + n.Method
	switch {
	case n.Iface != "" && (graph.IsOpen(method) || graph.LibraryMethod(method) != nil):
	case p.callsInertLibrary(n):
	case n.Iface == "" && n.Dynamic == nil:
	case n.Iface == "" && n.Dynamic.Kind == ir.ValueCall && len(n.ArgLineage) == 0: // a cleanup function, typically
	case n.CallsParameter() && p.HasCaller(p.Prog.IR.Outermost(at.Func)):
	default:
		return verdict.CalleeUnresolved.With(n.Text)
	}
	return verdict.Reason{}
}

// callsInertLibrary reports whether the indirect call n leads to library functions that
// would not be suspected of an effect if they were called directly.
func (p *Pass) callsInertLibrary(n *ir.Node) bool {
	names := p.Prog.Calls.UnreadImplementations(n.Iface + "." + n.Method)
	if v := n.Dynamic; v != nil && v.Kind == ir.ValueGlobal && p.Prog.IR.Whole {
		if symbol, err := catalog.ParseSymbol(v.Name); err == nil && !p.Prog.IR.Own[symbol.Package] {
			names = []string{v.Name}
		}
	}
	return len(names) > 0 && !heuristic.LibraryWrite.Find(names...).OK() && !heuristic.LibraryPublish.Find(names...).OK() && !heuristic.RemoteCommand.Find(names...).OK()
}

// hasMeaning reports whether the catalog, an annotation or a name defines what n does.
func hasMeaning(n *ir.Node) bool {
	return n.Entry != nil || len(n.Annotations()) > 0 ||
		n.HasEffect(func(e *ir.Effect) bool { return e.Kind != catalog.SideEffect || !e.ByName })
}

// Unread returns a reason with the given code if n calls a library that is neither
// in the catalog nor analyzed, and rule matches the symbol of the callee.
func (p *Pass) Unread(n *ir.Node, rule *heuristic.Rule, code verdict.Code) verdict.Reason {
	isConstructor := !n.Recv && n.DataResult && !n.ErrResult
	if !n.IsCall() || hasMeaning(n) || n.MediatorRequest() != "" || isConstructor {
		return verdict.Reason{}
	}
	name := n.Static
	if n.Iface != "" {
		name = "(" + n.Iface + ")." + n.Method
	}
	if open, end := strings.Index(name, "["), strings.LastIndex(name, "]"); open >= 0 && end > open {
		name = name[:open] + name[end+1:] // type arguments
	}
	if !rule.Matches(name) {
		return verdict.Reason{}
	}
	symbol, err := catalog.ParseSymbol(name)
	t := p.Prog.Calls.Resolve(n)
	isResolved := len(t.Symbols) > 0 || t.Entry != nil
	if err != nil || isResolved || p.Prog.IR.Own[symbol.Package] || catalog.HasStdlibForm(symbol.Package) {
		return verdict.Reason{}
	}
	if code != verdict.UnreadPublish && p.Prog.IR.Catalog.HasPackage(symbol.Package) {
		return verdict.Reason{} // the catalog lists the call that executes it
	}
	r := rule.Find(name).Reason(code)
	r.Symbol = name
	return r
}

// UnknownWrite returns a reason if a call may write without the analysis seeing it.
func (p *Pass) UnknownWrite(at ir.Call) verdict.Reason {
	n := at.Node
	if n.HasEffect(func(e *ir.Effect) bool { return e.IsUnreadQuery() && e.SQLParam == nil }) {
		return verdict.SQLUnresolved.With(n.Text)
	}
	if p.Prog.IR.Broken[n.Static] && !hasMeaning(n) {
		why := verdict.CalleeUnresolved.With(n.Text + ", which has type errors")
		why.Symbol = n.Static
		return why
	}
	if why := p.UnwalkedFunc(at); why.IsValid() || !n.ErrResult {
		return why
	}
	return cmp.Or(p.Unresolved(at), p.Unread(n, heuristic.LibraryWrite, verdict.UnreadWrite), p.UnreadLibrary(n))
}

// CallbackMayWrite reports whether the callback n writes, itself or through the function
// values that it wraps.
func (p *Pass) CallbackMayWrite(f *ir.Func, n *ir.Node) bool {
	writes := func(symbol string) bool { return p.Prog.Summary.Reach(symbol)&(ir.Writes|ir.WritesOutbox) != 0 }
	return cfg.Reaches(writes, func(symbol string) (wrapped []string) {
		for _, call := range p.Prog.IR.Funcs[symbol].CallSites() {
			if call.Node.CallsFuncValue() {
				wrapped = append(wrapped, p.Prog.Calls.PossibleCallees(call.Func, call.Node)...)
			}
		}
		return wrapped
	}, p.Prog.Calls.PossibleCallees(f, n)...)
}

// WrapsWrite reports whether a call runs a stored function or an adapter that writes only
// through a function that it wraps, as middleware does. The walk may not know which one.
func (p *Pass) WrapsWrite(at ir.Call) bool {
	n := at.Node
	isAdapter := func(symbol string) bool { return len(p.Prog.Calls.IndirectFuncsIn(ir.ParamKey(symbol, 0))) > 0 }
	if n.Static != "" || n.CallsParameter() {
		return false
	}
	if n.Dynamic == nil && !slices.ContainsFunc(p.Prog.Calls.Resolve(n).Symbols, isAdapter) {
		return false
	}
	writesDirectly := p.Prog.Summary.AnyReaches(p.Prog.Calls.PossibleCallees(at.Func, n), ir.Writes|ir.WritesOutbox)
	return !writesDirectly && p.CallbackMayWrite(at.Func, n)
}

// AddUnvisited records every call with an effect of the given kind that no site
// covers yet.
func (p *Pass) AddUnvisited(kind verdict.Kind, effect catalog.Kind) {
	for at := range p.Nodes() {
		if at.Node.HasEffect(func(e *ir.Effect) bool { return e.Kind == effect }) && !p.Covers(at.Node) && !p.Prog.Handlers.IsDeadCode(at.Func) {
			p.Add(Site{Kind: kind, At: at}, cmp.Or(p.LimitBefore([]ir.Call{at}), verdict.NotVisited.Reason()))
		}
	}
}

// SetsDurableKey reports whether n writes to a key-value store outside the process.
// The rules treat such a store as a cache, but it may hold the only copy of the data.
func SetsDurableKey(n *ir.Node) bool {
	return n.KeyAccess != nil && !n.KeyAccess.Memory && n.KeyAccess.Op == ir.KeySet
}
