package check

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/crash"
	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check/impact"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/query/paths"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// Findings returns the reported findings in source order. A finding is an error only
// if no step rests on a name, on a merely possible callee, or on a limit.
func (p *Pass) Findings() []finding.Finding {
	skipped, entries := p.NewSearch(p.skippedCallee, p.OmittedCallees), p.newEntryFinder()
	var out []finding.Finding
	for r := range crash.Each(p.reports, func(d decision) string { return d.site.At.Func.Symbol }) {
		f, s := *r.finding, r.site
		f.Chains, f.AckStyle = p.Chains(s), p.ackStyle(s)
		p.addCallers(&f, s)
		f.EntryPoints = entries.entryPoints(&f, s)
		impact.Assess(p.Prog, &f, s.code())
		f.Statements, f.Touched = impact.Statements(p.Prog, p.violations[f.Pos]...)
		calls := s.frames()
		switch {
		case f.Evidence == finding.ByName:
		case p.restsOnPossibleCallee(calls):
			f.Evidence = finding.Possible
		case skipped.Within(calls[0].Func).IsValid(), p.crashes.near(s).IsValid():
			f.Evidence = finding.Incomplete
		}
		if f.Evidence != finding.Proven && f.Evidence != finding.Declared {
			f.Tier = finding.Warning
		}
		out = append(out, f)
	}
	finding.Sort(out)
	return out
}

// restsOnPossibleCallee reports whether one of the calls may instead run a function
// that cannot have the effect to which the call leads. calls is a sequence of call
// paths, each of which ends in an effect. A dispatcher runs all of its handlers in
// turn, and a callback is determined by its caller, so neither is in doubt.
func (p *Pass) restsOnPossibleCallee(calls []ir.Call) bool {
	var effect ir.Kinds
	for i, at := range slices.Backward(calls) {
		n := at.Node
		if len(n.Effects) > 0 {
			effect = ir.KindOf(&n.Effects[0])
			continue
		}
		leadsToEffect := effect != 0 && i+1 < len(calls) && n.IsCall()
		if !leadsToEffect || n.CallsParameter() || p.Prog.IsEntry(calls[i+1].Func) {
			continue
		}
		callees := p.Prog.Calls.PossibleCallees(at.Func, n)
		if slices.Contains(callees, calls[i+1].Func.Symbol) && slices.ContainsFunc(callees, func(symbol string) bool {
			g := p.Prog.IR.Funcs[symbol]
			return g != nil && g != calls[i+1].Func && paths.SameService(at.Func.Package, g.Package) && p.Prog.Summary.Reach(symbol)&effect == 0
		}) {
			return true
		}
	}
	return false
}

// skippedCallee returns a reason if the walk treated a call of f as having no effect.
// The other limits of the walk drop paths, which does not weaken a path that was found.
func (p *Pass) skippedCallee(f *ir.Func) verdict.Reason {
	if p.Prog.IR.Limits.Skipped(f.Symbol) {
		return p.limitIn(f)
	}
	for _, l := range []limit.Limit{limit.CallDepth, limit.RecursiveWalks, limit.FunctionContexts, limit.DeferredCalls, limit.LargeCallees} {
		if p.hasEffects(f) && p.Limits.Has(l, f.Symbol) {
			return p.reached(l, f)
		}
	}
	return verdict.Reason{}
}
