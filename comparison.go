package deliverylint

import "github.com/deliverylint/deliverylint/internal/run/runner"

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
}

// An Omission says why code was left out of a comparison. Line is 0 for a whole file.
type Omission struct {
	File   string
	Line   int
	Reason string
}

func newComparison(a *runner.Account) *Comparison {
	if a == nil {
		return nil
	}
	omission := func(o runner.Omission) Omission { return Omission(o) }
	return &Comparison{a.Base, a.Compared, convert(a.Skipped, omission), convert(a.NotCompared, omission)}
}
