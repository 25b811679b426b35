package runner

import (
	"go/token"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check/gaps"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file takes the withheld findings out of a result. That is the last step: until then they are
// findings like any other, so that the size of a module decides only what is shown.

// withUnknownSites returns a copy of sites in which those that have only withheld findings are unknown.
func withUnknownSites(sites []verdict.Result, shown, withheld []finding.Finding) []verdict.Result {
	type place struct {
		rule string
		pos  token.Position
	}
	doubts := map[place]verdict.Reason{}
	for _, f := range withheld {
		doubts[place{f.Rule, f.Pos}] = f.Doubt.Reason
	}
	for _, f := range shown { // another service may have a proven way to shared code
		delete(doubts, place{f.Rule, f.Pos})
	}
	sites = slices.Clone(sites)
	for i, s := range sites {
		if why, ok := doubts[place{s.Rule, s.Site}]; ok {
			s.Verdict, s.Category, s.Reasons, s.Triage = verdict.Unknown, "", []verdict.Reason{why}, verdict.Unread
			sites[i] = s
		}
	}
	return sites
}

// withhold leaves only the findings that are shown.
func (a *Analysis) withhold() *Analysis {
	shown, withheld := finding.Partition(a.Findings)
	a.Findings, a.Sites = shown, withUnknownSites(a.Sites, shown, withheld)
	return a
}

// withhold moves the withheld findings that the filters have left to res.Withheld. In a comparison
// they are new, and so become notes.
func (res *Result) withhold(cfg Config) {
	res.Findings, res.Withheld = finding.Partition(res.Findings)
	if len(res.Withheld) == 0 {
		return
	}
	res.Sites = withUnknownSites(res.Sites, res.Findings, res.Withheld)
	if cfg.ErrorsOnly { // showing them would not add these
		res.Withheld = slices.DeleteFunc(res.Withheld, func(f finding.Finding) bool { return f.Tier != finding.Error })
	}
	res.Gaps = slices.Concat(res.Gaps, gaps.OfGuesses(res.Withheld))
	gaps.Sort(res.Gaps)
	res.Withheld = FoldHelpers(res.Withheld)
	if res.comparison == nil {
		return
	}
	for _, f := range res.Withheld {
		f.Message += " (hidden for low confidence)"
		f.Fixes, f.NoFix = nil, new(finding.NoFixWhileWithheld)
		res.Notes = append(slices.Clip(res.Notes), f)
	}
}

// countWithheldEntries returns the number of entries that would have a withheld finding, if the report
// showed all that the filters have left. all holds the findings of the whole run.
func (res *Result) countWithheldEntries(cfg Config, all []finding.Finding) int {
	if !slices.ContainsFunc(res.Findings, finding.IsWithheld) {
		return 0
	}
	shown := *res
	isBelowTier := func(f finding.Finding) bool { return cfg.ErrorsOnly && f.Tier != finding.Error }
	shown.Findings = FoldHelpers(slices.DeleteFunc(slices.Clone(res.Findings), isBelowTier))
	shown.decide(cfg, all)
	entries := map[finding.Group]bool{}
	for _, f := range shown.Findings {
		if finding.IsWithheld(f) || slices.ContainsFunc(f.Folded, finding.IsWithheld) {
			entries[f.Group] = true
		}
	}
	return len(entries)
}

// WithholdsBySize reports whether the size of a module is why some of res.Withheld are withheld.
func (res *Result) WithholdsBySize() bool {
	return slices.ContainsFunc(res.Withheld, func(f finding.Finding) bool { return f.Doubt.Withheld == finding.BySize })
}
