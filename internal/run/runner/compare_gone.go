package runner

import (
	"cmp"
	"go/token"
	"maps"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/compare/changes"
	"github.com/deliverylint/deliverylint/internal/compare/match"
	"github.com/deliverylint/deliverylint/internal/compare/protection"
	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/finding"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

// This file says what became of the findings that only the compared revision has. The answer is the
// finding's fate: repaired, removed, suppressed or not proven.
//
// Package match proposes a fate from the verdicts of the two revisions. This file corrects it with
// what verdicts do not show: the settings, the files that were loaded, dead code, and the flows of
// package protection. compare_doubts.go has the checks that a repair must pass.

// A Gone is a finding that only the compared revision has.
type Gone struct {
	Finding finding.Finding
	match.Fate
}

// addGone sets res.Gone to the findings of the base that res lacks, those that need attention first.
func (res *Result) addGone(cfg Config, c *comparison, pairs match.Pairing) {
	base := c.base
	sites, unread := base.comparableSites(), res.newlyUnread(base)
	for i, f := range base.Findings {
		fate, isGone := pairs.Fate(i)
		if !isGone || f.Rule == finding.DirectiveRule {
			continue
		}
		fate = res.correctFate(c, &f, &sites[i], fate)
		if fate.Code == verdict.Unreachable && len(c.baseProblems) > 0 { // such a base cannot tell dead code
			if !slices.Contains(c.required, f.Fingerprint) {
				continue
			}
			fate.Evidence = "no program runs the code"
		}
		mayHide := func(pos token.Position) bool { return Problem{File: pos.Filename}.mayAffect(cfg, f.Pos.Filename) }
		isSettled := fate.Status == match.Removed || fate.Status == match.Repaired
		switch hider := slices.IndexFunc(unread, mayHide); {
		case isSettled && hider >= 0: // the function may hold the code, or be its caller
			fate = match.Fate{Status: match.NotProven, Evidence: "it is no longer found, but a function that uses C or does not compile may hide it", Pos: unread[hider]}
		case fate.Status != match.Repaired:
		case f.Rule == rulename.EarlyAck:
			fate = res.weighRetry(c, &f, fate)
		case fate.Code == verdict.OutboxInTx && protection.LeavesRelayToImporter(res.facts.Flows, fate.Pos):
			fate.Evidence += "; no main package of the module starts the relay, so the program that imports it must"
		}
		if finding.IsWithheld(f) && fate.Status != match.Repaired && !slices.Contains(c.required, f.Fingerprint) {
			continue // nobody was asked to repair it
		}
		res.Gone = append(res.Gone, Gone{Finding: f, Fate: fate})
	}
	slices.SortStableFunc(res.Gone, func(a, b Gone) int { return cmp.Compare(a.Status, b.Status) })
}

// newlyUnread returns the functions without a readable body that the change has edited, or may have broken.
// A change can do so without adding an error, as by using the result of code that was broken already.
func (res *Result) newlyUnread(base *revision) (list []token.Position) {
	for _, file := range slices.Sorted(maps.Keys(res.facts.Broken)) {
		for _, lines := range res.facts.Broken[file] {
			inner := changes.Place{From: lines.From + 1, To: lines.To - 1} // Removed includes the neighboring lines
			wasBroken := slices.ContainsFunc(base.facts.Broken[base.Lines.Origin(file)], func(old changes.Place) bool {
				return base.Lines.Renumber(file, old.From) == lines.From
			})
			if !wasBroken || base.Lines.Added(file, inner) || base.Lines.Removed(file, inner) {
				list = append(list, token.Position{Filename: file, Line: lines.From, Column: 1})
			}
		}
	}
	return list
}

// correctFate returns the fate of f, the finding of the base at site, given the fate that package match proposes.
func (res *Result) correctFate(c *comparison, f *finding.Finding, site *verdict.Result, fate match.Fate) match.Fate {
	base := c.base
	// home is the function that had the finding. The code may have moved from there to fate.Function.
	home := match.Function(f.Package, f.Function)
	homeIsLive := res.facts.Functions[home].IsLive
	moved := *f
	moved.Pos = base.renumber(f.Pos)
	switch {
	case res.turnsOff(&moved):
		return match.Fate{Status: match.Suppressed, Evidence: "the settings turn off the rule or exclude the file"}
	case fate.Status == match.Removed && res.leftUnloaded(moved.Pos.Filename):
		return match.Fate{Status: match.NotProven, Evidence: "its file is no longer analyzed"}
	case fate.Code == verdict.Unreachable && homeIsLive && site.Kind == verdict.Publish:
		// The publish has moved into dead code, such as a relay that nothing starts.
		return match.Fate{Status: match.NotProven, Evidence: "the write remains, but no program sends its event"}
	case fate.Status == match.Repaired:
		if why := res.doubtRepair(base, site, fate); why != "" {
			fate.Status, fate.Evidence = match.NotProven, why
		}
	case fate.Status == match.NotProven:
		if !homeIsLive && res.hasDeadFunction(cmp.Or(fate.Function, home)) {
			return match.SwitchedOff
		}
		if f.Rule == rulename.EarlyAck && c.retriesNow(f, fate) {
			fate.Status, fate.Evidence = match.Repaired, "a failure of the work now leaves the message with its sender"
			fate.Pos = base.renumber(site.Site) // instead of the unrelated step that was in doubt
			if !fate.Pos.IsValid() {            // the repair has changed that line
				fate.Pos = token.Position{}
			}
		}
	}
	return fate
}

// leftUnloaded reports whether a file that should be linted was not loaded.
func (res *Result) leftUnloaded(file string) bool {
	return exists(file) && res.facts.Files[file] == notLoaded && res.Account.omits(file)
}

// hasDeadFunction reports whether the named function exists, but no program runs it.
func (res *Result) hasDeadFunction(name string) bool {
	function, ok := res.facts.Functions[name]
	return ok && !function.IsLive
}

// retriesNow reports whether the work that the earlyack finding f could lose is now retried, although
// the verdict on the acknowledgement is not safe. That verdict covers all steps of the handler:
//
//	if err := save(m); err != nil { return err } // f was here, and is repaired
//	_ = notify(m)                                // leaves the verdict unknown
func (c *comparison) retriesNow(f *finding.Finding, fate match.Fate) bool {
	switch {
	case !isAboutOtherStep(fate):
		return false
	case f.Category == category.OnFailure:
		return c.change.RetriesFailure(f.Pos, c.base.droppedErrors())
	}
	// The acknowledgement came too early. Now the only doubt is about a dropped error.
	dropsError := fate.Code == verdict.AuxiliaryName || fate.Code == verdict.ErrorIgnored
	return dropsError && c.change.RetriesAllWork(fate.Function)
}

// isAboutOtherStep reports whether the reason why an earlyack finding is not proven repaired may
// concern another step of its handler. See retriesNow for an example.
func isAboutOtherStep(fate match.Fate) bool {
	switch fate.Code {
	case verdict.OptionalStep, verdict.ErrorIgnored, verdict.AuxiliaryName, verdict.NotificationName:
		return true // the error of some step is dropped, perhaps on purpose
	case verdict.CalleeUnresolved, verdict.LibraryUnresolved, verdict.ActionUnresolved:
		return true // some step could not be read
	}
	return !fate.Pos.IsValid() // no place in the new code is to blame
}

// droppedErrors returns the calls that are reported because their failure is acknowledged.
func (r *revision) droppedErrors() (calls []token.Position) {
	for _, f := range r.Findings {
		if f.Category == category.OnFailure {
			calls = append(calls, f.Pos)
		}
	}
	return calls
}
