package report

import (
	"fmt"
	"go/token"
	"slices"

	"github.com/deliverylint/deliverylint"
	"github.com/deliverylint/deliverylint/internal/base/phrase"
	"github.com/deliverylint/deliverylint/internal/base/relpath"
	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
)

// This file counts what a report does not show, so that a summary of "no findings" is not mistaken for
// clean code. A place is a position in the source, at which each rule may have a site. It is open if
// one of those sites has the verdict unknown, or if the code there could not be read at all.

// An OpenKind says why a place is open. If several kinds apply, the lowest counts.
type OpenKind uint8

// The kinds of open place. The first two are "not checked".
const (
	ForUser         OpenKind = iota // the result depends on the user's intent
	NotUnderstood                   // the code could not be read
	InFinding                       // a finding shows the place already
	InWithheld                      // a withheld finding is about it
	Unreached                       // it would be a finding if a main function reached it
	OnRequest                       // it would be a finding if the settings asked for its category
	AssumedHarmless                 // it is taken to do no harm, without proof

	openKinds // the number of kinds
)

// OpenPlaces holds the number of places of each kind.
type OpenPlaces [openKinds]int

// NotChecked counts the places that could hold a further bug.
func (p OpenPlaces) NotChecked() int { return p[ForUser] + p[NotUnderstood] }

// Uncounted counts the places that a summary leaves out, since they are neither "not checked" nor withheld.
func (p OpenPlaces) Uncounted() int {
	return p[InFinding] + p[Unreached] + p[OnRequest] + p[AssumedHarmless]
}

// CountOpenPlaces counts the open places of r. Suppressed sites do not count.
func CountOpenPlaces(r *deliverylint.Report) (counts OpenPlaces) {
	kinds := map[token.Position]OpenKind{}
	add := func(pos token.Position, kind OpenKind) {
		if known, ok := kinds[pos]; !ok || kind < known {
			kinds[pos] = kind
		}
	}
	shown := shownPlaces(r)
	for _, s := range r.Sites {
		if s.Verdict != deliverylint.VerdictUnknown || s.Suppressed {
			continue
		}
		kind := openKindOf(s, shown, r.Unreached)
		if kind == AssumedHarmless && r.Comparison != nil { // the change may have broken what made it so
			kind = NotUnderstood
		}
		add(s.Pos, kind)
	}
	for _, s := range r.Sites {
		if isWithheld(s) { // as for a finding that is shown, the doubts of other rules add nothing
			kinds[s.Pos] = InWithheld
		}
	}
	for _, g := range r.Gaps {
		if g.Sites == 0 { // no site stands for this gap, as when a handler was not found
			add(g.Pos, NotUnderstood)
		}
	}
	for _, kind := range kinds {
		counts[kind]++
	}
	return counts
}

// countedSites returns the unknown sites of r that a summary counts: as not checked, or as a withheld finding.
func countedSites(r *deliverylint.Report) []deliverylint.Site {
	shown, withheld := shownPlaces(r), map[token.Position]bool{}
	for _, s := range r.Sites {
		withheld[s.Pos] = withheld[s.Pos] || isWithheld(s)
	}
	isCounted := func(s deliverylint.Site) bool {
		if withheld[s.Pos] {
			return isWithheld(s)
		}
		return s.Verdict == deliverylint.VerdictUnknown && openKindOf(s, shown, r.Unreached) <= NotUnderstood
	}
	return slices.DeleteFunc(slices.Clone(r.Sites), func(s deliverylint.Site) bool { return !isCounted(s) })
}

// isWithheld reports whether s is unknown because its finding is withheld.
func isWithheld(s deliverylint.Site) bool {
	code := string(s.Reasons[0].Code)
	return code == verdict.UnconfirmedGuess.String() || code == verdict.PossibleCallee.String()
}

// openKindOf classifies the unknown site s, given the places that findings show and that no main reaches.
func openKindOf(s deliverylint.Site, shown map[token.Position]bool, unreached []token.Position) OpenKind {
	switch {
	case s.Reasons[0].Code == deliverylint.ReasonCode(verdict.CategoryOff.String()):
		return OnRequest
	case shown[s.Pos]:
		return InFinding
	case slices.Contains(unreached, s.Pos):
		return Unreached
	case s.Triage == deliverylint.TriageAssumed:
		return AssumedHarmless
	case s.Triage == deliverylint.TriageQuestion:
		return ForUser
	}
	return NotUnderstood
}

// shownPlaces returns the calls that the findings of r are about.
func shownPlaces(r *deliverylint.Report) map[token.Position]bool {
	shown := map[token.Position]bool{}
	for _, f := range r.Findings {
		for _, step := range f.Flow {
			shown[step.Pos] = true
		}
	}
	for _, s := range r.Sites {
		isReported := s.Verdict == deliverylint.VerdictUnsafe && !s.Suppressed
		if isReported && s.Kind == deliverylint.SiteDuplicateCheck {
			for _, pos := range s.Calls { // the work that a faulty check guards may lie in a helper
				shown[pos] = true
			}
		}
	}
	return shown
}

// Withheld returns the clauses of a summary about the findings and files that r leaves out.
// Each starts with a semicolon, as in "; 2 warnings hidden by -tier".
func Withheld(r *deliverylint.Report, paths relpath.Paths) (text string) {
	if r.Withheld > 0 {
		text += "; " + DescribeWithheld(r)
	}
	if r.BelowTier > 0 {
		text += "; " + phrase.Count(r.BelowTier, "warning") + " hidden by -tier"
	}
	if n := len(r.Unreached); n > 0 {
		fileAndLine := textWriter{opts: Options{Paths: paths}}.line
		places := slices.Compact(slicex.Map(r.Unreached, fileAndLine))
		text += fmt.Sprintf("; %s in code that no main reaches (%s)", phrase.Count(n, "finding"), phrase.Abbreviate(places))
	}
	if n := len(r.Unbuilt); n > 0 {
		files := slicex.Map(r.Unbuilt, func(f deliverylint.UnbuiltFile) string {
			return paths.Show(f.File) + " needs " + f.Constraint
		})
		text += fmt.Sprintf("; %s behind build tags not read (%s)",
			phrase.Count(n, "file"), Printable(phrase.Abbreviate(files)))
	}
	return text
}

// DescribeWithheld counts the doubtful findings that r withholds, and says why and how to see them.
func DescribeWithheld(r *deliverylint.Report) string {
	return CountWithheld(r.Withheld, r.WithheldEntries, r.WithheldCause == deliverylint.WithheldBySize) + " (see -doubtful show)"
}

// CountWithheld says how many findings are withheld, and why. It starts with the number of their
// entries if that is lower, since it is the number of decisions that they need.
func CountWithheld(findings, entries int, isBySize bool) string {
	text := phrase.Count(findings, "low-confidence finding") + " hidden"
	if 0 < entries && entries < findings {
		text = CountEntries(entries) + " with " + text
	}
	if isBySize {
		return text + ", since the module is large"
	}
	return text + " on request"
}

// CountEntries returns n with the noun for the entries of a report.
func CountEntries(n int) string {
	if n == 1 {
		return "1 group"
	}
	return fmt.Sprintf("%d groups", n)
}
