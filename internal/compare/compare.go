// Package compare judges a change. Given the results of two revisions, it says which findings are new,
// which protections are removed, and which findings remain or are gone. For a pass, it says what to review.
//
// Package match pairs the sites of the revisions, package protection compares their flows, and
// package repair says what became of a finding that is gone.
package compare

import (
	"cmp"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/compare/analyzed"
	"github.com/deliverylint/deliverylint/internal/compare/changes"
	"github.com/deliverylint/deliverylint/internal/compare/match"
	"github.com/deliverylint/deliverylint/internal/compare/protection"
	"github.com/deliverylint/deliverylint/internal/compare/repair"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// A Comparison holds the analyzed revisions.
type Comparison struct {
	repair.Change
	// During a merge, Merged is the other parent. Fork is the parents' merge base, if they have one.
	Merged, Fork *analyzed.Commit
	// Losses are those from Base to the work tree, and MergedLosses those from Fork to Merged.
	Losses, MergedLosses []protection.Loss
	// Edited holds the changed lines, except those that mend an error of the base.
	Edited *changes.Changes
	// IsBroken reports whether only the work tree has code that could not be analyzed.
	IsBroken, TimedOut, ErrorsOnly bool
	// ChangesOnlySQL reports whether no Go code has changed, nor any settings.
	ChangesOnlySQL bool

	// BaseMayLack reports whether the base may have bugs in a file that its analysis could not see.
	// NowMayLack reports whether code that only the work tree cannot analyze may protect a file.
	BaseMayLack, NowMayLack func(file string) bool
	// ApplySettings sets the tier of a removal, and reports whether the run is to report it.
	ApplySettings func(*finding.Finding) bool
}

// A Result is the judgment of a change.
type Result struct {
	// Findings are those that the change adds. Notes do not fail the run.
	Findings, Notes []finding.Finding
	// Unchanged counts the other findings of the work tree.
	Unchanged int
	Gone      []repair.Gone
	Remaining []Remaining
	// Unrepaired holds those of the required fingerprints whose findings are not shown to be repaired.
	Unrepaired []string
	// Sites are those of the work tree. Those that were unknown before the change are suppressed.
	Sites []verdict.Result
	// Suspended holds the functions whose comments and baseline entries are idle only for now; see suspended.go.
	Suspended map[string]bool
	Warnings  []string

	c        *Comparison
	removals []removal // those that are reported, accepted, or described by a new finding
	// losses and hidden are the results of withSiteLosses for the base.
	losses []protection.Loss
	hidden []finding.Finding
}

// Judge returns the judgment of the change.
func (c *Comparison) Judge() *Result {
	res := &Result{c: c}
	res.losses, res.hidden = withSiteLosses(c.Base, c.Losses, c.Pairs)
	if !c.IsBroken && !c.TimedOut { // otherwise a finding may be missing for that reason alone
		res.Gone = c.Gone(newDiffReader(c.Base.Revision).acceptsAt)
	}
	callers := make([][]newCall, len(c.Now.Findings))
	for i := range callers {
		callers[i] = c.newCalls(i)
	}
	res.addRemaining(callers)
	res.Unrepaired = res.unrepaired(c.Required)

	isMerged := c.mergedFindings()
	var added, accepted []finding.Finding
	newCalls := map[string][]newCall{} // by fingerprint
	for i, f := range c.Now.Findings {
		calls, hasAcceptedCall := c.openCalls(&f, callers[i])
		newCalls[f.Fingerprint] = calls
		switch p := c.provenanceOf(i, len(calls) > 0, hasAcceptedCall, isMerged); p {
		case newCode, newCaller:
			added = append(added, f)
		case lostProtection:
			f.Doubt.Withheld, f.NoFix = finding.NotWithheld, new(finding.NoFixWhileWithheld)
			added = append(added, f)
		case acceptedCaller:
			accepted = append(accepted, f)
		case inBase, inMergedBranch, leftByServices, behindLimit, unseenInBase: // the change is not to blame
		case behindTimeout, sameCalls, sameUncheckedWrite, sameFailure, sameWrite:
			f.Message += " (" + noteOn[p] + ")"
			res.Notes = append(res.Notes, f)
		}
	}
	res.Unchanged = len(c.Now.Findings) - len(added)
	shown, withheld := finding.Partition(added)
	res.Findings = shown // a withheld finding must not stand for a removal
	res.addRemovals(accepted)
	res.addNewDoubts()
	res.Findings = append(res.Findings, withheld...)
	res.keepSuspendedComments()
	res.moveToCalls(newCalls)
	res.suppressOldDoubts()
	return res
}

// MayPredate reports whether the finding i of the work tree is in unchanged code that a limit cut at the base.
// Where a limit falls depends on the order of the packages, so even a renamed folder can move it.
func (c *Comparison) MayPredate(i int) bool {
	f, pairs := &c.Now.Findings[i], c.Pairs
	switch {
	case pairs.Origin(i) >= 0, pairs.WasSafe(i), Touches(c.Base.Lines, f):
		return false
	case pairs.WasCut(i):
		return true
	}
	// A dropped error is a site only if it is found, so the base may have no site here.
	return slices.Contains(c.Base.Cuts, analyzed.Cut{Rule: f.Rule, Function: match.Function(f.Package, f.Function)})
}

// suppressOldDoubts suppresses the unknown sites that were unknown before the change.
func (res *Result) suppressOldDoubts() {
	res.Sites = slices.Clone(res.c.Now.Sites)
	for was, is := range res.c.Pairs.All {
		if was == nil || was.Verdict != verdict.Unknown || is.Verdict != verdict.Unknown {
			continue
		}
		if i, ok := slices.BinarySearchFunc(res.Sites, *is, verdict.Compare); ok {
			res.Sites[i].Suppressed = true
		}
	}
}

// mergedFindings returns a function that reports whether finding i of the work tree comes with the branch
// that is being merged. A finding of the merge base does not: if HEAD lacks it, HEAD has repaired it.
func (c *Comparison) mergedFindings() func(i int) bool {
	if c.Merged == nil {
		return func(int) bool { return false }
	}
	toNow := c.Merged.PairWith(c.Now)
	fromFork, fromHead := cmp.Or(c.Fork, c.Base).PairWith(c.Merged.Tree), c.Base.PairWith(c.Merged.Tree)
	return func(i int) bool {
		origin := toNow.Origin(i)
		return origin >= 0 && fromFork.Origin(origin) < 0 && fromHead.Origin(origin) < 0
	}
}
