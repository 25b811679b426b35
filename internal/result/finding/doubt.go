package finding

import (
	"github.com/deliverylint/deliverylint/internal/base/hint"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
)

// A Doubt says why a finding may be withheld from the report. Its zero value stands for none.
//
// Every stage of a run sees doubtful findings as it sees others, so that they keep their fingerprints,
// and match the same baseline entries, comments and answers in a module of any size.
type Doubt struct {
	// Reason is that of the finding's site while the finding is withheld.
	Reason verdict.Reason
	// Guesses are the unconfirmed ones on which the finding rests.
	Guesses []verdict.Guess
	// Withheld is set if the report leaves the finding out.
	Withheld Withholding
}

// A Withholding says why doubtful findings are left out.
type Withholding uint8

// The causes. A finding of several modules has the lowest of theirs.
const (
	NotWithheld Withholding = iota
	OnRequest               // a setting or flag says so
	BySize                  // the module is large
)

// IsDoubtful reports whether f rests on an unconfirmed guess, or on a possible callee.
func (f *Finding) IsDoubtful() bool { return f.Doubt.Reason.IsValid() }

// IsWithheld reports whether the report leaves f out.
func IsWithheld(f Finding) bool { return f.Doubt.Withheld != NotWithheld }

// IsWithheldGuess reports whether f is withheld because of a guess. Some answers files
// do not count such a finding when they number the others.
func (f *Finding) IsWithheldGuess() bool { return IsWithheld(*f) && len(f.Doubt.Guesses) > 0 }

// Partition divides a list into the findings that are shown and those that are withheld.
func Partition(list []Finding) (shown, withheld []Finding) {
	for _, f := range list {
		if IsWithheld(f) {
			withheld = append(withheld, f)
		} else {
			shown = append(shown, f)
		}
	}
	return shown, withheld
}

// HowToShowWithheld is the advice of a driver that has no -doubtful flag.
const HowToShowWithheld = "`doubtful: show` in the settings shows them"

// NoFixWhileWithheld says why a withheld finding has no fix.
var NoFixWhileWithheld = NoFix{Reason: "no fix was looked for, because the finding has low confidence", Next: hint.Say("run again with -doubtful show")}
