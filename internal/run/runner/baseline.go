package runner

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/compare/match"
	"github.com/deliverylint/deliverylint/internal/result/finding"
	"github.com/deliverylint/deliverylint/internal/run/baseline"
)

// UpdateBaseline returns old, the baseline in the named file, without its stale entries, and their number.
// Unless onlyPrune is set, it also records the present findings.
func (res *Result) UpdateBaseline(cfg Config, file string, old *baseline.File, onlyPrune bool) (_ *baseline.File, gone int) {
	config, found := res.baselineConfig(cfg, file), res.ForBaseline()
	old, warnings := res.followMoves(old, func(e baseline.Entry) bool { return res.reportsOn(e, config) })
	res.warn(warnings...)
	_, met := old.Split(found)
	stale := old.Stale(met, func(e baseline.Entry) bool { return res.covers(e, config) })
	next := old.Without(stale)
	if onlyPrune {
		return next, len(stale)
	}
	next = next.With(found)
	_, met = next.Split(found)
	for i, e := range next.Entries {
		if met[e.Fingerprint] {
			next.Entries[i].Config = config
		}
	}
	return next, len(stale)
}

// KeptForMissingConfig returns the entries of known, the baseline in the named file, that would be
// stale but for their -config file, which does not exist. It may have been renamed, or be written only in CI.
func (res *Result) KeptForMissingConfig(cfg Config, file string, known *baseline.File) []baseline.Entry {
	_, met := known.Split(res.ForBaseline())
	return known.Stale(met, func(e baseline.Entry) bool {
		config := filepath.FromSlash(e.Config)
		if !filepath.IsAbs(config) {
			config = filepath.Join(filepath.Dir(cfg.Abs(file)), config)
		}
		return e.Config != "" && !exists(config) && res.covers(e, e.Config)
	})
}

// followMoves returns a copy of a baseline in which the entries of refactored code have their
// present categories, functions and fingerprints. It changes only those for which isSeen holds.
func (res *Result) followMoves(known *baseline.File, isSeen func(baseline.Entry) bool) (_ *baseline.File, warnings []string) {
	matcher := baseline.NewMatcher(known)
	// An entry does not say what its code does, but its fingerprint shows the call.
	hasSameCall := func(e baseline.Entry, f finding.Finding) bool {
		f.Package, f.Function = e.Package, e.Function
		return !res.inventory.Has(match.Function(e.Package, e.Function)) && matcher.Matches(e, &f)
	}
	isMoved := func(e baseline.Entry, f finding.Finding) bool { return e.Function == f.Function && hasSameCall(e, f) }
	isRenamed := func(e baseline.Entry, f finding.Finding) bool { return e.Package == f.Package && hasSameCall(e, f) }

	file := known.Clone()
	warnings = res.renumber(file, isSeen)
	for _, fits := range []refactoring{isInSameFunction, res.isExtracted, isMoved, isRenamed} {
		res.follow(file, isSeen, func(e baseline.Entry, f finding.Finding) bool { return f.Name() == e.Rule && fits(e, f) })
	}
	// Another release may give the finding of a call another category.
	res.follow(file, isSeen, func(e baseline.Entry, f finding.Finding) bool {
		_, f.Category, _ = strings.Cut(e.Rule, "/")
		return e.Function == f.Function && matcher.Matches(e, &f)
	})
	return file, warnings
}

// renumber migrates the entries that release 0.13 wrote for a large module. Findings with one identity are
// numbered in source order, and that release did not count the withheld guesses among them. Its entries
// have only the first numbers, and leave a later finding that it reported without one.
//
// Only [baseline.WithheldReason] shows that a later release wrote an entry. If the user replaces that reason,
// the entry may move to an equal call in the same function, with a warning. A YAML comment is the safe place for a reason.
func (res *Result) renumber(file *baseline.File, isSeen func(baseline.Entry) bool) (warnings []string) {
	entryOf := func(f finding.Finding) int {
		return slices.IndexFunc(file.Entries, func(e baseline.Entry) bool {
			return e.Fingerprint == f.Fingerprint && isSeen(e) && e.Reason != baseline.WithheldReason
		})
	}
	hasEntry := func(f finding.Finding) bool { return entryOf(f) >= 0 }
	for _, all := range slicex.Group(res.Findings, func(f finding.Finding) finding.Identity { return f.Identity() }) {
		counted := slices.DeleteFunc(slices.Clone(all), func(f finding.Finding) bool { return f.IsWithheldGuess() })
		first, rest := all[:len(counted)], all[len(counted):]
		if len(rest) == 0 || slices.ContainsFunc(rest, hasEntry) || slicex.Count(first, hasEntry) <= slicex.Count(counted, hasEntry) {
			continue
		}
		for i, entry := range slicex.Map(first, entryOf) {
			if entry < 0 || file.Entries[entry].Fingerprint == counted[i].Fingerprint {
				continue
			}
			file.Entries[entry].Fingerprint = counted[i].Fingerprint
			// A later release may have written it for the guess instead, if the user has replaced its reason.
			warnings = append(warnings, fmt.Sprintf("%s:%d: this entry is taken for one of release 0.13, and now stands for the finding on line %d of %s",
				file.Name, file.Entries[entry].Line, counted[i].Pos.Line, counted[i].Function))
		}
	}
	return warnings
}

// A refactoring reports whether it can have turned the finding of e into f.
type refactoring func(e baseline.Entry, f finding.Finding) bool

// isInSameFunction holds if the call is spelled differently, or is in another closure.
func isInSameFunction(e baseline.Entry, f finding.Finding) bool {
	return match.Function(e.Package, e.Function) == match.Function(f.Package, f.Function)
}

func (res *Result) isExtracted(e baseline.Entry, f finding.Finding) bool {
	i, ok := slices.BinarySearchFunc(res.Sites, verdict.Result{Rule: f.Rule, Site: f.Pos}, verdict.Compare)
	return ok && slices.Contains(res.Sites[i].Footprint.Callers, match.Function(e.Package, e.Function))
}

// follow gives the stale entries of file to the unlisted findings that fit them. If more
// findings than entries fit, one of them is a new copy, and none gets an entry.
func (res *Result) follow(file *baseline.File, isSeen func(baseline.Entry) bool, fits refactoring) {
	left, met := file.Split(res.ForBaseline())
	stale := file.Stale(met, isSeen)
	for i, e := range stale {
		var fitting []int
		for at, f := range left {
			if fits(e, f) {
				fitting = append(fitting, at)
			}
		}
		if len(fitting) == 0 {
			continue
		}
		f := left[fitting[0]]
		rivals := slices.DeleteFunc(slices.Clone(stale[i:]), func(other baseline.Entry) bool { return !fits(other, f) })
		if len(fitting) <= len(rivals) {
			entry := &file.Entries[slices.Index(file.Entries, e)]
			entry.Rule, entry.Package, entry.Function, entry.Fingerprint = f.Name(), f.Package, f.Function, f.Fingerprint
			left = slices.Delete(left, fitting[0], fitting[0]+1)
		}
	}
}

// isSideStep reports whether the call of e still drops its error, but is a question rather than a finding.
// Earlier releases reported such calls, and their entries must not fail a run.
func (res *Result) isSideStep(e baseline.Entry, matcher *baseline.Matcher) bool {
	_, category, _ := strings.Cut(e.Rule, "/")
	return slices.ContainsFunc(res.Sites, func(s verdict.Result) bool {
		if s.Function != e.Function || !slices.ContainsFunc(s.Reasons, func(r verdict.Reason) bool { return r.Code == verdict.ErrorIgnored }) {
			return false
		}
		f := finding.Finding{Rule: s.Rule, Category: category, Package: s.Package, Function: s.Function, Callee: s.Callee}
		return matcher.Matches(e, &f)
	})
}
