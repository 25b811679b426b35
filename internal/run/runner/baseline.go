package runner

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/compare/match"
	"github.com/deliverylint/deliverylint/internal/result/finding"
	"github.com/deliverylint/deliverylint/internal/run/baseline"
)

// UpdateBaseline returns old, the baseline in the named file, without its stale entries, and their number.
// Unless onlyPrune is set, it also records the present findings.
func (res *Result) UpdateBaseline(cfg Config, file string, old *baseline.File, onlyPrune bool) (_ *baseline.File, gone int) {
	config, found := res.baselineConfig(cfg, file), res.ForBaseline()
	subjects := res.subjects()
	old = res.followMoves(old, subjects, func(e baseline.Entry) bool { return res.reportsOn(e, config) })
	res.warn(res.ambiguousEntries(old, subjects)...)
	_, met := old.Split(found)
	stale := old.Stale(met, func(e baseline.Entry) bool { return res.covers(e, config) })
	next := old.Without(stale)
	if onlyPrune {
		return next, len(stale)
	}
	next = next.With(found)
	_, met = next.Split(found)
	byFingerprint := indexByFingerprint(found)
	for i, e := range next.Entries {
		if met[e.Fingerprint] {
			next.Entries[i].Config = config
		}
		if at, ok := byFingerprint[e.Fingerprint]; ok {
			next.Entries[i].Subject = subjects.of(found[at])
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
func (res *Result) followMoves(known *baseline.File, subjects *subjectIndex, isSeen func(baseline.Entry) bool) *baseline.File {
	matcher := baseline.NewMatcher(known)
	// An entry does not say what its code does, but its fingerprint shows the call.
	hasSameCall := func(e baseline.Entry, f finding.Finding) bool {
		f.Package, f.Function = e.Package, e.Function
		return !res.inventory.Has(match.Function(e.Package, e.Function)) && matcher.Matches(e, &f)
	}
	isMoved := func(e baseline.Entry, f finding.Finding) bool { return e.Function == f.Function && hasSameCall(e, f) }
	isRenamed := func(e baseline.Entry, f finding.Finding) bool { return e.Package == f.Package && hasSameCall(e, f) }

	file := res.followOrder(known, subjects, isSeen)
	for _, fits := range []refactoring{isInSameFunction, res.isExtracted, isMoved, isRenamed} {
		res.follow(file, isSeen, func(e baseline.Entry, f finding.Finding) bool {
			return f.Name() == e.Rule && fits(e, f) && subjects.allow(e, f)
		})
	}
	// An entry may name another category than the finding of its call has now.
	res.follow(file, isSeen, func(e baseline.Entry, f finding.Finding) bool {
		_, f.Category, _ = strings.Cut(e.Rule, "/")
		return e.Function == f.Function && matcher.Matches(e, &f) && subjects.allow(e, f)
	})
	return file
}

// followOrder returns a copy of a baseline in which no entry has the fingerprint of another finding than its own.
// Equal calls in a function are numbered in source order, so one that is added, moved or deleted changes the numbers of others.
func (res *Result) followOrder(known *baseline.File, subjects *subjectIndex, isSeen func(baseline.Entry) bool) *baseline.File {
	file, found := known.Clone(), res.ForBaseline()
	byFingerprint := indexByFingerprint(found)
	for i, e := range file.Entries {
		if at, ok := byFingerprint[e.Fingerprint]; ok && isSeen(e) && !subjects.allow(e, found[at]) {
			file.Entries[i].Fingerprint = found[at].Identity().Fingerprint(-1 - i) // no finding has this one
		}
	}
	res.follow(file, isSeen, func(e baseline.Entry, f finding.Finding) bool {
		return f.Name() == e.Rule && isInSameFunction(e, f) && e.Call != "" && e.Call == subjects.of(f).Call && subjects.allow(e, f)
	})
	return file
}

func indexByFingerprint(list []finding.Finding) map[string]int {
	index := map[string]int{}
	for i, f := range list {
		index[f.Fingerprint] = i
	}
	return index
}

// ambiguousEntries returns a warning for each finding that has no entry, but may be the one that the entry of an equal call was written for.
func (res *Result) ambiguousEntries(known *baseline.File, subjects *subjectIndex) (warnings []string) {
	found := res.ForBaseline()
	byFingerprint := indexByFingerprint(found)
	left, _ := known.Split(found)
	for _, f := range slices.DeleteFunc(left, finding.IsWithheld) {
		i := slices.IndexFunc(known.Entries, func(e baseline.Entry) bool {
			at, ok := byFingerprint[e.Fingerprint]
			return ok && found[at].Identity() == f.Identity() && found[at].InHelper == nil && subjects.allow(e, f)
		})
		if i >= 0 {
			e := known.Entries[i]
			warnings = append(warnings, fmt.Sprintf("%s:%d: this entry does not tell the calls on lines %d and %d of %s apart, so either may be the new one",
				known.Name, e.Line, found[byFingerprint[e.Fingerprint]].Pos.Line, f.Pos.Line, f.Function))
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
// A baseline may list such a call, and its entry must not fail a run.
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
