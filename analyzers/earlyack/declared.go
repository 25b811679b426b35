package earlyack

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/directive"
	"github.com/deliverylint/deliverylint/internal/program/summary"
	"github.com/deliverylint/deliverylint/internal/query/paths"
	"github.com/deliverylint/deliverylint/internal/query/settlement"
)

// This file holds the losses that the user has accepted.

// declaredLoss applies if the settings allow all messages that reach f to be lost:
//
//	topics: {positions: {delivery: best-effort, reason: sent every second}}
//
// It also applies if f is declared as notify, or as periodic, so that its next run does the work.
// The case implements these declarations, and the user vouches for each.
func (r rule) declaredLoss(f *ir.Func) verdict.Reason {
	switch declared := r.p.IR.Outermost(f); {
	case declared.Expendable != "":
		return verdict.DeclaredDelivery.With(declared.Expendable)
	case summary.Annotation(declared, directive.Periodic) != nil:
		return verdict.DeclaredDelivery.With(f.Name + " is periodic")
	}
	if intent := r.p.HandlerIntent(f.Symbol); intent.ToleratesLoss() {
		return verdict.DeclaredDelivery.With(intent.Reason)
	}
	return verdict.Reason{}
}

// declaredOn returns the declaredLoss of the first function on the paths that has one.
func (r rule) declaredOn(paths ...[]ir.Call) verdict.Reason {
	for _, at := range slices.Concat(paths...) {
		if why := verdict.FirstCase(at.Func, r.declaredLoss); why.IsValid() {
			return why
		}
	}
	return verdict.Reason{}
}

// acceptedCandidate is like acceptedLoss for a candidate of the walk.
func (r rule) acceptedCandidate(s *paths.Candidate) verdict.Reason {
	if isFailureLoss(s) {
		return r.acceptedLoss(s.First.Path, s.ReportedFrame(), []ir.Call{s.ReportedFrame()})
	}
	return r.acceptedLoss(slices.Concat(s.First.Path, s.Second.Path), s.ReportedFrame(), s.Func.CallSites())
}

// acceptedCall is like acceptedLoss for a call of a handler, and the functions that it calls directly.
func (r rule) acceptedCall(at ir.Call) verdict.Reason {
	path := []ir.Call{at}
	for _, f := range r.pass.Callees(at.Node) {
		path = append(path, f.CallSites()...)
	}
	return r.acceptedLoss(path, at, []ir.Call{at})
}

// acceptedLoss returns a reason if a function with a declaredLoss lies between the handler at the start
// of path and the work that is lost. That work is done by the calls in lost, and site is the call to report.
//
// A path is only one of the ways, so the declared functions must cut all of them. They may be above
// the site, or below it:
//
//	func consume(m *Msg) { kinds[m.Kind].run(m); m.Ack() } // a periodic job drops an error in a helper
//	func consume(m *Msg) { _ = refresh(m); m.Ack() }       // refresh is periodic
func (r rule) acceptedLoss(path []ir.Call, site ir.Call, lost []ir.Call) verdict.Reason {
	why := r.declaredOn(path)
	if !why.IsValid() {
		return why
	}
	isDeclared := func(at ir.Call) bool { return r.declaredLoss(at.Func).IsValid() }
	below := func(at ir.Call) (calls []ir.Call) {
		callees := r.pass.Callees(at.Node)
		if slices.Contains(path, at) { // it may call a handler that it was given
			callees = slices.Concat(callees, r.p.IR.Lookup(r.p.Calls.PossibleCallees(at.Func, at.Node)...))
		}
		for _, f := range callees {
			if !r.declaredLoss(f).IsValid() {
				calls = append(calls, f.CallSites()...)
			}
		}
		return calls
	}
	handler := path[0]
	inSiteFunc := func(at ir.Call) bool { return at.Func == site.Func }
	switch depth := slices.Index(path, site) + 1; {
	case isDeclared(handler), isDeclared(site):
	case slices.ContainsFunc(path[:depth], isDeclared) && !cfg.Reaches(inSiteFunc, below, handler.Func.CallSites()...):
		// No other way leads to the site.
	case slices.ContainsFunc(path[depth:], isDeclared) && !cfg.Reaches(settlement.RequestedEffect, below, lost...):
		// It has no other work.
	default:
		return verdict.Reason{}
	}
	return why
}
