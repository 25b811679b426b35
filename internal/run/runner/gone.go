package runner

import (
	"go/token"
	"path/filepath"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/compare/match"
	"github.com/deliverylint/deliverylint/internal/compare/protection"
	"github.com/deliverylint/deliverylint/internal/know/migration"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file accounts for the findings that only the compared revision has.

// A Gone is a finding that only the compared revision has.
type Gone struct {
	Finding finding.Finding
	match.Fate
}

// addGone lists the findings of old that out lacks, those that need attention first.
func (out *Result) addGone(old *revision, pairs match.Pairing) {
	sites := old.comparableSites()
	for i, f := range old.Findings {
		fate, gone := pairs.Fate(i)
		function, remains := out.facts.Functions[match.Function(f.Package, f.Function)]
		switch {
		case !gone, f.Rule == finding.DirectiveRule:
			continue
		case out.turnsOff(&f):
			fate = match.Fate{Status: match.Suppressed, Evidence: "the settings turn off the rule or exclude the file"}
		case fate.Status == match.Removed && out.omits(old.Lines.Rename(f.Pos.Filename)):
			fate = match.Fate{Status: match.NotProven, Evidence: "its file is no longer analyzed"}
		case fate.Status == match.Repaired && sites[i].Kind == verdict.Publish:
			if why := out.whyOtherEvent(old, &sites[i], fate.Pos); why != "" {
				fate.Status, fate.Evidence = match.NotProven, why
			}
		case fate.Status != match.NotProven:
		case remains && !function.IsLive:
			fate = match.SwitchedOff
		case !old.mayRepair(&f): // the analysis has lost sight of a bug that nobody has touched
			out.Unchanged++
			continue
		}
		out.Gone = append(out.Gone, Gone{f, fate})
	}
	slices.SortStableFunc(out.Gone, func(a, b Gone) int { return int(a.Status) - int(b.Status) })
}

// omits reports whether a file that should be linted was not loaded.
func (out *Result) omits(file string) bool {
	return exists(file) && out.facts.Files[file] == notLoaded && out.Account.omits(file)
}

// whyOtherEvent returns the reason for which the outbox write at pos may not replace the old publish, or "".
func (out *Result) whyOtherEvent(base *revision, old *verdict.Result, pos token.Position) string {
	var tables []string
	for _, work := range old.Footprint.Work {
		if work.Object != "" {
			tables = append(tables, work.Object)
		}
	}
	if len(tables) > 0 && protection.StoresEventWithout(out.facts.Flows, pos, tables) {
		return "the event is stored in a transaction that lacks the write"
	}
	return protection.EventDifference(base.facts.Flows, out.facts.Flows, old.Site, pos)
}

// mayRepair reports whether the change since r edits a migration, or a file on the path of r's finding f.
func (r *revision) mayRepair(f *finding.Finding) bool {
	files := []string{f.Pos.Filename}
	for _, step := range f.Flow {
		files = append(files, step.Pos.Filename)
	}
	for _, call := range slices.Concat(f.Chains...) {
		files = append(files, call.Pos.Filename)
	}
	for name := range r.Files {
		if slices.Contains(files, name) || migration.IsFileName(filepath.Base(name)) {
			return true
		}
	}
	return false
}
