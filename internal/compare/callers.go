package compare

import (
	"fmt"
	"go/token"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/hint"
	"github.com/deliverylint/deliverylint/internal/base/phrase"
	"github.com/deliverylint/deliverylint/internal/compare/match"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file reports the services, handlers and endpoints that a change connects to faulty code:
//
//	bus.AckAndRun(ctx, "scans", app.OnScan) // new; AckAndRun has had its finding for long
//
// The finding moves to the new call, since that is the line to annotate, and a comment at the fault
// would accept it for all callers. It keeps its fingerprint, by which commands and baselines know it.

// A newCall is an added line on which a service or an entry point comes to depend on a fault.
type newCall struct {
	caller     string
	pos        token.Position
	isAccepted bool
}

// newCalls returns those that lead to the finding i of the work tree.
func (c *Comparison) newCalls(i int) (calls []newCall) {
	r, f, pairs := c.Base, &c.Now.Findings[i], c.Pairs
	if !r.AddsCallOf(f) {
		return nil
	}
	add := func(caller string, places []token.Position, isAccepted bool) {
		at := slices.IndexFunc(places, r.Adds)
		if at >= 0 && !slices.ContainsFunc(calls, func(c newCall) bool { return slices.Contains(places, c.pos) }) {
			calls = append(calls, newCall{caller, places[at], isAccepted})
		}
	}
	isTouched := func(service string) bool { return slices.ContainsFunc(f.CallsOf(service), r.Adds) }
	services, origin := f.Services(), pairs.Origin(i)
	if origin < 0 {
		// The finding is new, as it also is if the run has left out the services that had it.
		_, isEdited := r.Files[f.Pos.Filename]
		if isEdited || slices.ContainsFunc(services, func(s string) bool { return !isTouched(s) }) {
			return nil // the calls are not its cause
		}
		for _, service := range services {
			add(service, f.CallsOf(service), false)
		}
		return calls
	}
	if former := c.servicesOf(pairs.Origins(i)); len(former) > 0 { // otherwise the code has only now become shared
		for _, service := range match.Additions(former, services, func(s string) string { return s }, isTouched) {
			add(service, f.CallsOf(service), false)
		}
	}
	for _, e := range pairs.NewEntryPoints(i, f, r.Findings, r.AddsCallFrom) {
		add(e.Title, e.Calls, e.IsAccepted)
	}
	return calls
}

// servicesOf returns the services that the old findings with the given indices affect.
func (c *Comparison) servicesOf(findings []int) (services []string) {
	for _, i := range findings {
		services = append(services, c.Base.Findings[i].Services()...)
	}
	slices.Sort(services)
	return slices.Compact(services)
}

// openCalls returns those of the new calls of f for which the change must answer. It omits the calls
// that a comment accepts, and reports whether there are any.
func (c *Comparison) openCalls(f *finding.Finding, calls []newCall) (open []newCall, hasAccepted bool) {
	for _, call := range calls {
		at := c.findingAt(*f, call.pos)
		switch {
		case c.BaseMayLack(call.pos.Filename): // the base may have had this caller
		case c.Merged != nil && !c.Merged.Adds(call.pos): // the other branch answers for it
		case call.isAccepted, c.TurnsOff(&at):
			hasAccepted = true
		default:
			open = append(open, call)
		}
	}
	return open, hasAccepted
}

// moveToCalls moves each finding to the calls that are listed under its fingerprint, if any.
func (res *Result) moveToCalls(calls map[string][]newCall) {
	c := res.c
	diff := newDiffReader(c.Base.Revision)
	for i, fault := range res.Findings {
		var places []finding.Finding
		var callers []string
		var steps []finding.Step
		for _, call := range calls[fault.Fingerprint] {
			f := c.findingAt(fault, call.pos)
			diff.read(call.pos.Filename)
			f.Comment = diff.places[call.pos.Filename][call.pos.Line]
			places, callers = append(places, f), append(callers, call.caller)
			steps = append(steps, finding.Step{Pos: call.pos, Message: "makes " + call.caller + " depend on the faulty code"})
		}
		if len(places) == 0 {
			continue
		}
		f := places[0]
		f.Message = fmt.Sprintf("the fault at %s:%d now affects %s: %s",
			c.Show(fault.Pos.Filename), fault.Pos.Line, phrase.Abbreviate(slices.Compact(callers)),
			strings.TrimSuffix(fault.Message, fault.AffectsClause()))
		isShown := func(s finding.Step) bool {
			return slices.ContainsFunc(steps, func(own finding.Step) bool { return own.Pos == s.Pos })
		}
		f.Lead, f.Flow, f.Folded = nil, slices.Concat(steps, slices.DeleteFunc(slices.Clone(f.Flow), isShown)), places[1:]
		res.Findings[i] = f
	}
}

// findingAt returns f as a finding at a call that leads to it.
func (c *Comparison) findingAt(f finding.Finding, call token.Position) finding.Finding {
	f.Pos, f.End, f.Cause = call, call, finding.Helper{}
	f.SharesLine = true // a run without -compare has no finding on this line, so commands must use the ID
	f.Fixes, f.NoFix = nil, &finding.NoFix{Reason: "the fault is in code that the change only calls", Next: hint.Say("run again without -compare")}
	start := 0
	for name, fn := range c.Now.Functions {
		if fn.Pos.Filename == call.Filename && start < fn.Pos.Line && fn.Pos.Line <= call.Line {
			f.Package, f.Function, start = strings.TrimSuffix(name, "."+fn.Name), fn.Name, fn.Pos.Line
		}
	}
	return f
}
