package check

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/query/paths"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file names the callers of faulty code that several handlers share.

// BlameShared records that the fault of f, a finding at a call into shared code, is at the call inner.
// A comment there then holds for all callers, and the report has one entry for them.
func BlameShared(f *finding.Finding, inner ir.Call) {
	f.Cause = finding.Helper{Package: inner.Func.Package, Function: inner.Func.Name, Line: inner.Node.Pos.Line}
	if inner.Node.Pos.Start() != f.Pos {
		f.InHelper = new(NewFinding(inner, f.Rule, f.Category, ""))
		f.InHelper.FormerCategory = f.FormerCategory
	}
}

// BlameSharedWrite is [BlameShared] for a finding that [paths.Chain.Site] has moved out of another module.
func BlameSharedWrite(f *finding.Finding, chain *paths.Chain, level int) {
	if at, inner := chain.Site(level), chain.StoreCall(level); at != inner && at.Node.Pos.Start() == f.Pos {
		BlameShared(f, inner)
	}
}

// addCallers sets Callers and Through of f, the finding at the write s. Its own steps show only the
// first faulty call chain, which need not be the one that does harm:
//
//	move(id, "collected") // reported
//	move(id, "quoted")    // another caller
//
// Each of the other chains gets a step at its last call before it joins that one.
func (p *Pass) addCallers(f *finding.Finding, s Site) {
	if s.Kind != verdict.Write {
		return
	}
	shown := callsAbove(s.At, s.Calls)
	for _, v := range p.violations[f.Pos] {
		for _, at := range v.Site.Calls {
			if !slices.Contains(f.Through, at.Func.Package) {
				f.Through = append(f.Through, at.Func.Package)
			}
		}
		for _, at := range slices.Backward(callsAbove(v.Site.At, v.Site.Calls)) {
			if slices.Contains(shown, at) || at.Node.Pos.Line == 0 {
				continue
			}
			if step := Step(at.Node, "leads to the same write"); p.Prog.IR.Own[at.Func.Package] && !slices.Contains(f.Callers, step) {
				f.Callers = append(f.Callers, step)
			}
			break
		}
	}
}

// callsAbove returns the calls of a chain that lead to the function of at.
func callsAbove(at ir.Call, chain []ir.Call) []ir.Call {
	return chain[:max(slices.IndexFunc(chain, func(c ir.Call) bool { return c.Func == at.Func }), 0)]
}
