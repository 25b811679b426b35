package deliverylint

import (
	"go/token"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
)

// This file defines the repairs of findings: a [Fix] edits the code, a [Plan] lists manual steps,
// and a [Patch] combines fixes that were verified together.

// A Fix is a change that resolves a finding. Fixes of different findings may
// conflict; set Config.Fix to combine and verify them.
type Fix struct {
	Message       string
	Edits         []Edit
	Applicability Applicability
	// Assumptions must be checked before an unsafe fix is applied.
	Assumptions []string
	// Creates names the new files and package directories that the edits need. Only a
	// [Patch] has their contents.
	Creates []string
	Preview Preview
}

// A Preview shows a reader what a fix changes.
type Preview struct {
	// Diff is a unified diff of the existing files, by their base names.
	Diff string
	// Added and Removed count lines, and Files the files, including those of generated Go code.
	Added, Removed, Files int
	// NeedsMigration reports whether the fix also changes the schema.
	NeedsMigration bool
}

// Applicability says whether a fix may be applied without review.
type Applicability string

const (
	ApplicabilitySafe   Applicability = "safe"   // its preconditions are proved or declared
	ApplicabilityUnsafe Applicability = "unsafe" // correct only if its assumptions hold
)

// An Edit replaces the bytes [Start, End) of a file.
type Edit struct {
	File       string
	Start, End int
	NewText    string
}

// NoFix says why a finding has no fix, and what to do next.
type NoFix struct {
	Reason, Next string
}

// A FixSetting is a line of settings that would give a finding a fix, as a trial run has shown.
// It states a fact about the service, and only the user can tell whether that fact holds.
type FixSetting struct {
	// Condition is the clause that must be true for Text to be right, and Risk says what happens otherwise.
	Condition, Risk string
	// Text is the line to add to the settings in File, which need not exist yet.
	Text, File string
}

// A FixHint lists the scaffolds and settings that would give a finding a fix, as a trial run has shown.
type FixHint struct {
	Steps []PlanStep
	// SettingsFile is the file that the steps call .deliverylint.yml. It need not exist yet.
	SettingsFile string
	// MovesFinding is always false, since no step changes the finding's line or fingerprint.
	MovesFinding bool
}

// A Plan says how to repair a finding by hand.
type Plan struct {
	// Steps give the places of the finding, then what a repair must achieve, then an example: for the
	// libraries in use if there is one, and otherwise a general one. The last step checks the repair.
	Steps []PlanStep
	// Cautions are sentences about what the steps could break in this code.
	Cautions []string
	// Automatic holds the steps that lead to a fix and apply it, as an alternative. It may be empty.
	Automatic []PlanStep
	// Command checks the result when run in the module's directory, and Expect describes
	// its output after a correct repair. One of the steps has the command too.
	Command, Expect string
}

// A PlanStep is one step of a plan.
type PlanStep struct {
	// Pos is valid if the step describes a place in the code.
	Pos token.Position
	// Text may have further lines, which form a list.
	Text string
	// Code is a shell command, an entry of the settings, a statement or a piece of Go, or "".
	Code string
}

// A Patch is a set of fixes that compile together, resolve their findings and
// cause no new ones.
type Patch struct {
	// Fixed are the findings whose fixes are included, each with only the fix that was chosen.
	Fixed []Finding
	// Unproven lists those of Fixed that a comparison would not call [GoneRepaired].
	Unproven []UnprovenFix
	Dropped  []DroppedFix
	// Hidden are the findings that were not fixed and may still apply, but are not
	// reported for the patched code. Their positions refer to Old.
	Hidden []Finding
	// Old and New hold the contents of the changed files by name. Old lacks the new files.
	Old, New map[string][]byte
	// Steps are sentences that say what remains to be done, such as applying a migration.
	Steps []string
	// Unstarted names the functions that start the relays which the patch adds, if nothing calls them.
	// Until something does, the patched code stores its messages and sends none.
	Unstarted []string
	// After is the report on the patched code. It is nil if files change and
	// Config.NewFrom is set, since git must see them: call Write, then Run again.
	After *Report
}

// An UnprovenFix is a finding whose fix is in a patch, but is not known to make its operation safe.
type UnprovenFix struct {
	Finding Finding
	Reason  string
}

// A DroppedFix is a finding whose fix could not be included in a patch.
type DroppedFix struct {
	Finding Finding
	Reason  string
}

// Write changes all files of the patch or none. It fails if one of them was
// modified after the analysis. It catches termination signals while it runs.
func (p *Patch) Write() error {
	return (&edit.Plan{Old: p.Old, New: p.New}).Write()
}
