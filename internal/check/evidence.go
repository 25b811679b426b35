package check

import (
	"github.com/deliverylint/deliverylint/internal/base/crash"
	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check/impact"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// Findings returns the findings in source order, including those that are withheld. A finding is an error only
// if no step rests on a name, on a merely possible callee, or on a limit.
func (p *Pass) Findings() []finding.Finding {
	skipped, entries := p.NewSearch(p.skippedCallee, p.OmittedCallees), p.newEntryFinder()
	var out []finding.Finding
	for r := range crash.Each(p.reports, func(d decision) string { return d.site.At.Func.Symbol }) {
		f, s := *r.finding, r.site
		f.Chains, f.AckStyle = p.Chains(s), p.ackStyle(s)
		p.addBrokerClient(&f, s)
		p.addCallers(&f, s)
		f.EntryPoints = entries.entryPoints(&f, s)
		impact.Assess(p.Prog, &f, s.code())
		f.Statements, f.Touched = impact.Statements(p.Prog, p.violations[f.Pos]...)
		calls := s.frames()
		switch _, isPossible := p.possibleCall(calls); {
		case f.Evidence == finding.ByName:
		case isPossible:
			f.Evidence = finding.Possible
		case skipped.Within(calls[0].Func).IsValid(), p.crashes.near(s).IsValid():
			f.Evidence = finding.Incomplete
		}
		if f.Evidence != finding.Proven && f.Evidence != finding.Declared {
			f.Tier = finding.Warning
		}
		if f.IsDoubtful() {
			f.Doubt.Withheld = p.Prog.Withholding()
		}
		out = append(out, f)
	}
	finding.Sort(out)
	return out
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
