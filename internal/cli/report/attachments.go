package report

import (
	"bytes"
	"maps"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint"
	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/compare/changes"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/result/finding"
	"github.com/deliverylint/deliverylint/internal/run/runner"
)

// This file decides which fixes the formats for code review carry. A reviewer accepts a fix with
// one click, and half of a fix can be worse than the bug, so a fix is attached whole or not at all.

// Suggestions holds what -unsafe-fixes adds to the formats for code review.
type Suggestions struct {
	// Trials holds the dry runs of the findings that [NeedsTrial] selects, by fingerprint.
	Trials map[string]runner.Trial
	// Diff holds the lines under review, or is nil if they are not known.
	Diff *changes.Changes
}

// CarriesFixes reports whether a format uses [Suggestions].
func CarriesFixes(format string) bool { return format == "sarif" || format == "rdjson" }

// NeedsTrial reports whether the fix of f can be attached if it passes a dry run.
func NeedsTrial(f *deliverylint.Finding) bool {
	fix := preferredFix(f)
	return fix != nil && needBeyondEdits(fix) == ""
}

// needBeyondEdits returns a clause that says what fix needs apart from edits of existing files, or "".
func needBeyondEdits(fix *deliverylint.Fix) string {
	switch {
	case len(fix.Creates) > 0:
		return "it needs new files"
	case fix.Preview.NeedsMigration:
		return "it needs a migration"
	}
	return ""
}

// An attachment is the message of a finding, with the fixes that go with it.
type attachment struct {
	message string
	fixes   []deliverylint.Fix
}

// attach returns what a format carries for f. whyUnfit returns a clause that says why the format
// cannot carry the edits of a fix together, or "".
func (o Options) attach(f *deliverylint.Finding, whyUnfit func(deliverylint.Fix) string) attachment {
	if o.Suggestions == nil || len(f.Fixes) == 0 {
		isPartial := func(fix deliverylint.Fix) bool { return needBeyondEdits(&fix) != "" || whyUnfit(fix) != "" }
		return attachment{withSuggestion(f), slices.DeleteFunc(f.FixesOf(deliverylint.ApplicabilitySafe), isPartial)}
	}
	trial := o.Suggestions.Trials[f.Fingerprint]
	if trial.Failure != "" {
		failure := "\n\nThe automatic fix has failed a dry run: " + Printable(trial.Failure) + "."
		return attachment{message: finding.WithSuggestion(f.Message, trial.Suggestion) + failure}
	}
	fix, obstacle := triedFix(*preferredFix(f), trial.Patch)
	if obstacle == "" {
		obstacle = whyUnfit(fix)
	}
	message := withSuggestion(f) + warningOf(fix) + cautionsOf(trial.Patch)
	if obstacle != "" {
		return attachment{message: message + "\n\nThe fix is not attached, because " + obstacle + ". The command above applies it."}
	}
	fix.Message += warningOf(fix) // an editor may show a fix without its finding
	return attachment{message, []deliverylint.Fix{fix}}
}

// triedFix returns fix with the edits of its dry run, one for each file, or else an obstacle to attaching it.
// The dry run has also formatted the code, updated mocks, and added the fixes that fix needs.
func triedFix(fix deliverylint.Fix, patch *edit.Plan) (_ deliverylint.Fix, obstacle string) {
	if need := needBeyondEdits(&fix); need != "" {
		return fix, need
	}
	if patch == nil {
		return fix, "its dry run has not finished"
	}
	fix.Edits, fix.Assumptions = nil, nil
	for _, f := range patch.Fixed {
		if f.Fixes[0].Applicability == finding.Unsafe {
			fix.Applicability = deliverylint.ApplicabilityUnsafe
		}
		for _, assumption := range f.Fixes[0].Assumptions {
			fix.Assumptions = slicex.AppendNew(fix.Assumptions, assumption)
		}
	}
	for _, file := range slices.Sorted(maps.Keys(patch.New)) {
		switch old := patch.Old[file]; {
		case len(old) == 0:
			return fix, "it needs new files"
		case !bytes.Equal(old, patch.New[file]):
			fix.Edits = append(fix.Edits, replacedLines(file, old, patch.New[file]))
		}
	}
	if len(patch.Steps)+len(patch.Unstarted) > 0 {
		return fix, "it leaves steps for you to finish"
	}
	return fix, ""
}

// replacedLines returns the edit that turns old into now, from the first line that differs to the last.
// A review comment needs a line to stand on, so an insertion or a deletion also covers a neighboring line.
// The edit leaves out the last line break.
func replacedLines(file string, old, now []byte) deliverylint.Edit {
	was, is := slices.Collect(bytes.Lines(old)), slices.Collect(bytes.Lines(now))
	mostShared := min(len(was), len(is)) - 1
	above, below := 0, 0
	for above < mostShared && bytes.Equal(was[above], is[above]) {
		above++
	}
	for above+below < mostShared && bytes.Equal(was[len(was)-1-below], is[len(is)-1-below]) {
		below++
	}
	join := func(lines [][]byte) string {
		return strings.TrimSuffix(strings.TrimSuffix(string(bytes.Join(lines, nil)), "\n"), "\r")
	}
	start := len(bytes.Join(was[:above], nil))
	return deliverylint.Edit{File: file, Start: start, End: start + len(join(was[above:len(was)-below])), NewText: join(is[above : len(is)-below])}
}

// warningOf returns a paragraph that lists the assumptions of an unsafe fix, or "" for a safe one.
func warningOf(fix deliverylint.Fix) string {
	const warning = "\n\nThis fix is unsafe: review it before you apply it."
	switch {
	case fix.Applicability == deliverylint.ApplicabilitySafe:
		return ""
	case len(fix.Assumptions) == 0:
		return warning
	}
	return warning + " It assumes that:\n- " + strings.Join(slicex.Map(fix.Assumptions, Printable), "\n- ")
}

// cautionsOf returns a paragraph for each warning that -fix would print about patch, which may be nil.
func cautionsOf(patch *edit.Plan) (text string) {
	if patch == nil {
		return ""
	}
	for _, u := range patch.Unproven {
		text += "\n\nThe fix for " + u.Finding.Name() + " is not verified: " + Printable(u.Why) + "."
	}
	for _, f := range patch.Hidden {
		text += "\n\nThe fix hides " + f.Name() + " in " + Printable(f.Function) + " without fixing it, so check that by hand."
	}
	return text
}
