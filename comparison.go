package deliverylint

import (
	"cmp"
	"go/token"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/compare"
	"github.com/deliverylint/deliverylint/internal/compare/protection"
	"github.com/deliverylint/deliverylint/internal/compare/repair"
	"github.com/deliverylint/deliverylint/internal/result/obligation"
	"github.com/deliverylint/deliverylint/internal/run/runner"
)

// A Comparison accounts for the Go and SQL files that have changed since Config.Compare.
// Each is in one of its lists, which are sorted by file.
type Comparison struct {
	// Base is the full hash of the compared commit, or "" if there is no earlier commit.
	Base string
	// Compared lists the files that were analyzed in both revisions, as far as these have them.
	Compared []string
	// Skipped lists the files that are never linted, such as tests and excluded paths.
	Skipped []Omission
	// NotCompared lists the code in which a break may have gone unnoticed. It includes
	// unchanged code that the change has made unreadable.
	NotCompared []Omission
	// Coverage is nil unless the compared files have an edit of a write, a publish or a handler.
	Coverage *Coverage
}

// A Coverage says what a comparison leaves to a reviewer. It does not show that any protection still works.
type Coverage struct {
	// Edited lists the edited functions with delivery code. The first is the one whose edit is most likely to matter.
	Edited []EditedFunction
	// Protections lists those with a step in an edited function, sorted by kind and name. It leaves out
	// one that only a name suggests, or that an old finding contradicts.
	Protections []Protection
	// Missing lists those of them that are no longer found, unless a repair explains that.
	Missing []MissingProtection
	// NotChecked lists the edited functions that could hold a further bug, sorted by position.
	NotChecked []UncheckedFunction
	// Gaps lists the major gaps of their modules that the base has too. [Report.Gaps] has the new ones.
	Gaps []Gap
}

// An EditedFunction is a function or variable that takes part in a write, a publish or a handler.
type EditedFunction struct {
	Function string
	Pos      token.Position
	// InBase reports whether Pos is in the base, because only that has delivery code there.
	InBase bool
}

// A MissingProtection is one that the base shows by its behavior, and the present code does not.
type MissingProtection struct {
	// Name is that of the [Protection]. Message is a sentence that says where it is no longer found.
	Name, Message string
	// Pos is its position in the base.
	Pos token.Position
}

// A Protection is code that keeps a message from being lost, applied twice or applied late.
type Protection struct {
	// Name is a noun phrase such as "an inbox on payments". Its wording may change.
	Name  string
	State ProtectionState
}

// A ProtectionState says what a change has done to a [Protection].
type ProtectionState string

const (
	ProtectionRemains   ProtectionState = "remains"    // it is still found, which does not prove that it works
	ProtectionAdded     ProtectionState = "added"      // only the present code shows it
	ProtectionNotProven ProtectionState = "not-proven" // the base shows it, and it is gone or has a new fault
)

// An UncheckedFunction is an edited function on the path of some unknown sites.
type UncheckedFunction struct {
	Function string
	Pos      token.Position
	// Sites includes those that the base has too.
	Sites []Site
}

// An Omission says why code was left out of a comparison. Line is 0 for a whole file.
type Omission struct {
	File   string
	Line   int
	Reason string
}

func (c converter) comparison(a *runner.Account) *Comparison {
	if a == nil {
		return nil
	}
	omission := func(o runner.Omission) Omission { return Omission(o) }
	return &Comparison{a.Base, a.Compared, convert(a.Skipped, omission), convert(a.NotCompared, omission), c.coverage(a)}
}

func (c converter) coverage(a *runner.Account) *Coverage {
	if a.Coverage == nil {
		return nil
	}
	return &Coverage{
		Edited: convert(a.Coverage.Edited, func(f compare.EditedFunction) EditedFunction {
			return EditedFunction{f.Name, f.Pos, f.InBase}
		}),
		Missing: missingProtections(a.Coverage.Protections),
		Protections: convert(a.Coverage.Protections, func(p protection.Touched) Protection {
			return Protection{p.Name, ProtectionState(p.State.String())}
		}),
		NotChecked: convert(a.Coverage.NotChecked, func(f compare.UncheckedFunction) UncheckedFunction {
			return UncheckedFunction{f.Name, f.Pos, convert(f.Sites, newSite)}
		}),
		Gaps: convert(a.OldGaps, c.gap),
	}
}

func missingProtections(touched []protection.Touched) (list []MissingProtection) {
	for _, p := range touched {
		if p.Missing == nil {
			continue
		}
		message := p.Name + " is no longer found"
		if p.Missing.Runner != "" {
			message += " in the code that " + p.Missing.Runner + " runs"
		}
		list = append(list, MissingProtection{p.Name, message, p.Missing.At.Pos.Start()})
	}
	return list
}

// A GoneFinding says what became of a finding that only the revision Config.Compare has.
type GoneFinding struct {
	// Rule, Category, Pos, Function, Message and Fingerprint are those of the [Finding] in that revision.
	Rule, Category                 string
	Pos                            token.Position
	Function, Message, Fingerprint string

	Status GoneStatus
	// Reason is the evidence for the status. Site is its position in the present code, if it has one.
	Reason string
	Site   token.Position
	// Obligation is what the code has yet to show. It is set only for [GoneNotProven].
	Obligation string
	// Next says what the user can do about it, and is also set only for [GoneNotProven].
	Next string
}

// Name returns rule/category.
func (g GoneFinding) Name() string { return g.Rule + "/" + g.Category }

// A GoneStatus says why a finding is no longer reported.
type GoneStatus string

const (
	GoneRepaired   GoneStatus = "repaired"   // the code shows that the operation is safe
	GoneRemoved    GoneStatus = "removed"    // the operation was deleted
	GoneSuppressed GoneStatus = "suppressed" // a comment, setting or answer hides it
	GoneNotProven  GoneStatus = "not-proven" // the operation remains, and is not known to be safe
)

func newGone(g repair.Gone) GoneFinding {
	f := g.Finding
	out := GoneFinding{
		Rule: f.Rule, Category: f.Category, Pos: f.Pos, Function: f.Function, Message: f.Message, Fingerprint: f.Fingerprint,
		Status: GoneStatus(g.Status.String()), Reason: g.Evidence, Site: g.Pos, Next: g.Next,
	}
	if g.Status == repair.NotProven {
		out.Obligation = strings.Join(obligation.Of(f.Rule), "; ")
	}
	return out
}

// A Checklist says what the status [GoneRepaired] does not cover, for one kind of repair.
type Checklist struct {
	// Repair names the kind, such as "outbox". Like the sentences, it may be reworded in any release.
	Repair string
	// Fingerprints are those of the repaired findings.
	Fingerprints []string
	// Items are the clauses that the user must make sure of, and Test is an experiment that the old code fails.
	Items []string
	Test  string
}

// newChecklists returns one list for each kind of repair that was confirmed.
func newChecklists(gone []repair.Gone) (lists []Checklist) {
	repaired := slices.DeleteFunc(slices.Clone(gone), func(g repair.Gone) bool { return g.Status != repair.Repaired })
	slices.SortStableFunc(repaired, func(a, b repair.Gone) int { return cmp.Compare(a.Kind, b.Kind) })
	for _, alike := range slicex.Group(repaired, func(g repair.Gone) obligation.Kind { return g.Kind }) {
		facts := alike[0].Facts
		var fingerprints []string
		for _, g := range alike {
			facts, fingerprints = facts.Join(g.Facts), append(fingerprints, g.Finding.Fingerprint)
		}
		kind := alike[0].Kind
		list := kind.Unchecked(facts)
		lists = append(lists, Checklist{Repair: kind.String(), Fingerprints: fingerprints, Items: list.Items, Test: list.Test})
	}
	return lists
}

// A RemainingFinding is a finding of the revision Config.Compare that the present code has too.
type RemainingFinding struct {
	// Fingerprint is that of the [Finding] in that revision. The other fields describe the present one.
	Fingerprint       string
	Rule, Category    string
	Pos               token.Position
	Function, Message string
	// Obligation is what the code has yet to show.
	Obligation string
	// Edited reports whether the change edits the finding's own steps, and not only the code around them.
	Edited bool
}

// Name returns rule/category.
func (r RemainingFinding) Name() string { return r.Rule + "/" + r.Category }

func newRemaining(r compare.Remaining) RemainingFinding {
	return RemainingFinding{
		Fingerprint: r.Fingerprint, Rule: r.Rule, Category: r.Category, Pos: r.Pos, Function: r.Function, Message: r.Message,
		Obligation: obligation.Unmet(r.Rule, r.Category), Edited: r.IsEdited,
	}
}
