package deliverylint

import (
	"fmt"
	"go/token"
	"time"
)

// A Report is the result of [Run]. It is plain data that holds no syntax or type
// information and survives a round trip through encoding/json. File names are
// absolute. Apart from Stats.Phases, the same input gives the same report.
type Report struct {
	// Findings are sorted by position.
	Findings []Finding
	// Comparison is nil unless Config.Compare is set.
	Comparison *Comparison
	// Notes are the changes since Config.Compare that deserve a look, but should not fail a build.
	Notes []Finding
	// Gone says what became of the findings that only Config.Compare has.
	Gone []GoneFinding
	// Checklists say what was not checked about those of Gone that are repaired.
	Checklists []Checklist
	// Remaining lists the findings of Config.Compare that survive an edit of their code, or
	// that Config.RequireRepaired names. Unchanged includes them.
	Remaining []RemainingFinding
	// Unrepaired holds the fingerprints of the findings that Config.RequireRepaired names,
	// except those with the status [GoneRepaired], and those about a publish that such a repair has replaced.
	// After a timeout it may hold the names as they were given.
	Unrepaired []string
	// Sites holds the verdict of each rule on each site, sorted by position.
	Sites []Site
	// Gaps say what could not be read, once for each cause.
	Gaps []Gap
	// Errors lists the code that could not be analyzed.
	Errors []Error
	// Warnings describe skipped input and other reasons why findings or fixes
	// may be missing.
	Warnings []string
	// TurnedOff lists the rules and rule/category names that the settings would run, but that
	// Config.Enable or Config.Disable leave out.
	TurnedOff []string
	// Packages is the number of packages reported on. Publishes and Handlers are
	// the numbers recognized in them.
	Packages, Publishes, Handlers int
	// Baselined counts the findings omitted because of Config.Baseline.
	Baselined int
	// Unchanged counts the findings omitted because of Config.NewFrom or Config.Compare.
	Unchanged int
	// BelowTier counts the findings omitted because of Config.ErrorsOnly.
	BelowTier int
	// Unnamed counts the findings omitted because Config.Patterns names other findings.
	Unnamed int
	// Withheld counts the doubtful findings that no other filter has omitted; see [Doubtful]. In a comparison
	// they are among Notes. WithheldCause is "" if there are none.
	Withheld      int
	WithheldCause WithheldCause
	// WithheldEntries counts the groups that those findings would be in; see [Report.Groups].
	WithheldEntries int
	// Unreached holds the places that would be findings if a main function reached them.
	Unreached []token.Position
	// Unvalidated counts the writes that the optional category assignstate/unvalidated would report.
	Unvalidated int
	// UnseenRelays lists the outbox tables whose relay was neither found nor declared.
	UnseenRelays []string
	// Unbuilt lists the files that other build tags would add to the patterns.
	Unbuilt []UnbuiltFile
	// Patch is nil if Config.Fix is [FixNone].
	Patch *Patch
	Stats Stats
}

// A WithheldCause says why doubtful findings are withheld.
type WithheldCause string

// The causes.
const (
	WithheldBySize    WithheldCause = "large-module" // a module is large, and nothing else decides
	WithheldOnRequest WithheldCause = "requested"    // the settings or Config.Doubtful say so
)

// An UnbuiltFile is a Go file that was not read. Constraint is the expression of its //go:build line,
// or "cgo" if it has none and imports "C".
type UnbuiltFile struct{ File, Constraint string }

// An Error describes code that could not be analyzed. File, Line and Column are
// zero where they are unknown.
type Error struct {
	File         string
	Line, Column int
	Message      string
	// Missing is the module or package whose absence causes the error, or "".
	Missing string
}

func (e Error) Error() string {
	if e.File == "" {
		return e.Message
	}
	return fmt.Sprintf("%s: %s", token.Position{Filename: e.File, Line: e.Line, Column: e.Column}, e.Message)
}

// Stats describes the work of a run.
type Stats struct {
	// Packages and Functions count those that reach a known library.
	Packages, Functions int
	// SkippedPackages and SkippedFunctions count the others.
	SkippedPackages, SkippedFunctions int
	// Limits are the limits of the analysis that were reached.
	Limits []Limit
	Phases []Phase
	// Sizes has an entry for each module that was analyzed.
	Sizes []ModuleSize
}

// A ModuleSize is the number of handwritten lines that are linted with a module.
type ModuleSize struct {
	Module  string
	Lines   int
	IsLarge bool
}

// A Limit is a bound of the analysis, with the functions in which it was reached.
type Limit struct {
	Name string
	Max  int
	// SkipsCode reports whether paths beyond the limit are left unchecked.
	SkipsCode bool
	Functions []string
}

// A Phase is a part of a run.
type Phase struct {
	Name string
	// Took is its wall-clock time.
	Took time.Duration
	// CPU is the time that the whole process and its subprocesses used meanwhile.
	// It is measured only on Unix.
	CPU time.Duration
}
