package deliverylint

import (
	"slices"

	"github.com/deliverylint/deliverylint/analyzers"
	"github.com/deliverylint/deliverylint/internal/base/hint"
	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/plan"
	"github.com/deliverylint/deliverylint/internal/result/finding"
	"github.com/deliverylint/deliverylint/internal/run/runner"
)

// This file copies internal results into the public types, so that the internal
// ones can change without breaking the API.

// A converter copies the results that hold commands, and prints those for its run.
type converter struct {
	cfg   runner.Config
	flags hint.Flags
}

func (c converter) report(r *runner.Result) Report {
	return Report{
		Findings: convert(r.Findings, c.finding),
		Notes:    convert(r.Notes, c.finding),
		Gone:     convert(r.Gone, newGone),
		Sites:    convert(r.Sites, newSite),
		Gaps:     convert(r.Gaps, c.gap),
		Errors:   convert(r.Problems, func(p runner.Problem) Error { return Error(p) }),
		Warnings: r.Warnings, TurnedOff: r.TurnedOff,
		Packages: r.Packages, Publishes: r.Publishes, Handlers: r.Handlers,
		Baselined: r.Baselined, Unchanged: r.Unchanged, BelowTier: r.BelowTier, Unnamed: r.Unnamed,
		Withheld: len(r.Withheld), WithheldEntries: r.WithheldEntries, WithheldCause: withheldCause(r),
		Unreached: r.Unreached, Unvalidated: r.Unvalidated, UnseenRelays: r.UnseenRelays,
		Unbuilt:   convert(r.Unbuilt, func(f runner.UnbuiltFile) UnbuiltFile { return UnbuiltFile(f) }),
		Remaining: convert(r.Remaining, newRemaining), Unrepaired: r.Unrepaired, Checklists: newChecklists(r.Gone),
		Comparison: c.comparison(r.Account), Stats: newStats(r.Stats),
	}
}

func withheldCause(r *runner.Result) WithheldCause {
	switch {
	case len(r.Withheld) == 0:
		return ""
	case r.WithholdsBySize():
		return WithheldBySize
	}
	return WithheldOnRequest
}

func (c converter) finding(f finding.Finding) Finding {
	c.flags.Patterns = c.cfg.PatternsFor(f.Package, f.Pos.Filename)
	return Finding{
		Rule: f.Rule, Category: f.Category, Tier: Tier(f.Tier), Evidence: Evidence(f.Evidence),
		Pos: f.Pos, End: f.End, Package: f.Package, Function: f.Function, Message: f.Message,
		Flow:  convert(slices.Concat(f.Lead, f.Flow), func(s finding.Step) Step { return Step{Pos: s.Pos, Message: s.Message, Crash: s.Crash} }),
		Fixes: convert(f.Fixes, newFix), NoFix: c.noFix(&f), Fingerprint: f.Fingerprint,
		Publisher: f.Publisher, Topic: f.Topic, Plan: c.plan(&f),
		Group:     Group{ID: f.Group.ID(), Kind: GroupKind(f.Group.Kind), Subject: f.Group.Subject},
		Rank:      Rank{Priority: Priority(f.Rank.Priority()), Score: f.Rank.Score, Reasons: f.Rank.Reasons, Precedence: int(f.Rank.Precedence)},
		Accept:    convert(f.Accept, func(a finding.Acceptance) Acceptance { return Acceptance{a.Condition, a.Line, a.Places, a.Findings} }),
		Consumers: newConsumers(&f), Redelivery: f.Redelivery, Advice: f.Advice(), Suggestion: c.flags.Render(f.Suggest()),
		FixSetting: (*FixSetting)(f.FixSetting), FixHint: c.fixHint(f.FixHint), FixedWith: f.FixedWith, SharesLine: f.SharesLine,
		SameEditAs: f.SameEditAs,
	}
}

func newConsumers(f *finding.Finding) []Consumer {
	if f.Route == nil {
		return nil
	}
	list := []Consumer{}
	for _, c := range f.Consumers {
		list = append(list, Consumer{Function: c.Function, Pos: c.Pos, Effects: c.Effects, Possible: c.Possible})
	}
	return list
}

func (c converter) noFix(f *finding.Finding) *NoFix {
	if f.NoFix == nil {
		return nil
	}
	return &NoFix{Reason: c.cfg.ShowPlaces(f.NoFix.Reason, f.Pos.Filename), Next: c.flags.Render(f.NoFix.Next)}
}

func (c converter) fixHint(h *finding.FixHint) *FixHint {
	if h == nil {
		return nil
	}
	return &FixHint{Steps: convert(h.Steps, c.step), SettingsFile: h.SettingsFile}
}

func (c converter) plan(f *finding.Finding) *Plan {
	p := plan.Completed(f, c.cfg.PatternsAround(f.Package, f.Pos.Filename), pageOf(f.Rule))
	if p == nil {
		return nil
	}
	inModule := c.cfg.ModuleFlags(f.Pos.Filename)
	return &Plan{
		Steps: convert(p.Steps, c.step), Cautions: p.Cautions, Automatic: convert(p.Automatic, c.step),
		Command: inModule.GoBuild() + " && " + inModule.Line(p.Command), Expect: p.Expect,
	}
}

// pageOf returns the source of a rule's page, or "" if there is no such rule.
func pageOf(rule string) string {
	for _, r := range analyzers.All() {
		if r.Name == rule {
			return r.Doc
		}
	}
	return ""
}

func (c converter) step(s finding.PlanStep) PlanStep {
	if s.Command != nil {
		s.Code = c.flags.Line(*s.Command)
	}
	return PlanStep{Pos: s.Pos, Text: s.Text, Code: s.Code}
}

func newFix(f finding.Fix) Fix {
	out := Fix{Message: f.Message, Applicability: Applicability(f.Applicability.String()), Assumptions: f.Assumptions}
	out.Preview = Preview(f.Preview)
	for _, p := range f.Packages {
		out.Creates = append(out.Creates, p.Dir)
	}
	for _, file := range f.Files {
		out.Creates = append(out.Creates, file.Name)
	}
	for _, e := range f.Edits {
		if !slices.Contains(out.Creates, e.File) {
			out.Edits = append(out.Edits, Edit{File: e.File, Start: e.Start, End: e.End, NewText: e.NewText})
		}
	}
	return out
}

func (c converter) patch(p *edit.Plan) *Patch {
	return &Patch{
		Fixed:   convert(p.Fixed, c.finding),
		Dropped: convert(p.Dropped, func(d edit.Dropped) DroppedFix { return DroppedFix{c.finding(d.Finding), d.Why} }),
		Hidden:  convert(p.Hidden, c.finding),
		Old:     p.Old, New: p.New, Steps: convert(p.Steps, c.flags.Render), Unstarted: p.Unstarted,
		Unproven: convert(p.Unproven, func(u edit.Unproven) UnprovenFix {
			return UnprovenFix{c.finding(u.Finding), u.Why}
		}),
	}
}

func newSite(s verdict.Result) Site {
	return Site{
		Rule: s.Rule, Category: s.Category, Kind: SiteKind(s.Kind.String()), Pos: s.Site, End: s.End,
		Package: s.Package, Function: s.Function, Callee: s.Callee, Calls: s.Calls,
		Verdict: Verdict(s.Verdict.String()), Triage: Triage(s.Triage.String()), Suppressed: s.Suppressed,
		Reasons: convert(s.Reasons, func(r verdict.Reason) Reason {
			return Reason{
				Code: ReasonCode(r.ID()), Basis: Basis(r.Code.Basis().String()), Pos: r.Pos,
				Message: r.Code.Description(), Detail: r.Detail, Advice: r.Advice(s.Rule),
			}
		}),
	}
}

func newStats(s runner.Stats) Stats {
	out := Stats{
		Packages: s.Packages, Functions: s.Functions, SkippedPackages: s.Skipped, SkippedFunctions: s.Read - s.Functions,
		Phases: convert(s.Phases, func(p runner.Phase) Phase { return Phase(p) }),
		Sizes:  convert(s.Sizes, func(m runner.ModuleSize) ModuleSize { return ModuleSize{m.Module, int(m.Size), m.Size.IsLarge()} }),
	}
	for _, l := range limit.All() {
		if functions := s.Reached(l); len(functions) > 0 {
			out.Limits = append(out.Limits, Limit{Name: l.String(), Max: l.Max(), SkipsCode: l.Impact() == limit.SkipsCode, Functions: functions})
		}
	}
	return out
}

func convert[From, To any](list []From, f func(From) To) []To {
	var out []To
	for _, x := range list {
		out = append(out, f(x))
	}
	return out
}
