package deliverylint

import (
	"go/token"
	"slices"
)

// A Finding reports an unsafe site, or an invalid comment or baseline entry.
type Finding struct {
	// Rule and Category are, for example, "publishoutsidetx" and "after-commit".
	Rule, Category string
	Tier           Tier
	Evidence       Evidence
	// Pos and End delimit the call. Columns count bytes; offsets may be unset.
	Pos, End token.Position
	// Package is an import path, and Function a name such as (*Service).Pay.
	Package, Function string
	Message           string
	// Flow lists the steps that lead to the failure, in execution order.
	Flow []Step
	// Fixes are alternatives. If there are none, NoFix says why.
	Fixes []Fix
	NoFix *NoFix
	// FixSetting is set if a single setting gives the finding a fix, or one that needs no migration.
	FixSetting *FixSetting
	// FixHint is set if the finding gets a fix after some steps. In a large module, only its plan has them.
	FixHint *FixHint
	// FixedWith holds the fingerprints of other findings. A [Patch] includes the fix of this
	// finding only together with theirs.
	FixedWith []string
	// Plan is the manual repair. It is nil if there are fixes, and for a finding about a
	// comment or a baseline entry.
	Plan *Plan
	// Publisher is the function that sends the message and Topic its destination, as
	// the settings name them. Each is empty if it is unknown or does not apply.
	Publisher, Topic string
	// Group and Rank say which findings share a cause, and which to read first. See [Report.Groups].
	Group Group
	Rank  Rank
	// Accept lists the ways to declare the finding harmless, and is the same for all findings of a group.
	// Accept[0] removes exactly the findings of the group. Accept[1], if present, removes other groups too.
	// In a comparison, the only element is a comment for this finding alone. The list is empty for a
	// finding about a comment or the baseline.
	Accept []Acceptance
	// Consumers are the handlers in the analyzed modules that receive the message of a producer's
	// finding. The list is empty if none was found, and nil for other findings.
	Consumers []Consumer
	// Redelivery says when the message of a consumer's finding is delivered again, or is "".
	Redelivery string
	// Advice says in a few words how to repair the finding.
	Advice string
	// Suggestion is a sentence that describes the fix, or else gives the advice, with the command
	// that applies or plans it. It is empty for a finding about a comment.
	Suggestion string
	// Fingerprint identifies the finding across unrelated edits.
	Fingerprint string
	// SharesLine reports whether FILE:LINE also names another finding, which the report may omit.
	SharesLine bool
	// SameEditAs is, in a note of a comparison, the position of the finding that the same edit has caused.
	SameEditAs token.Position
}

// Name returns rule/category, as used in settings and comments.
func (f Finding) Name() string { return f.Rule + "/" + f.Category }

// FixesOf returns the fixes of f that have the given applicability.
func (f Finding) FixesOf(a Applicability) []Fix {
	return slices.DeleteFunc(slices.Clone(f.Fixes), func(fix Fix) bool { return fix.Applicability != a })
}

// A Tier is the severity of a finding.
type Tier string

// The tiers.
const (
	TierError   Tier = "error"
	TierWarning Tier = "warning"
)

// Evidence is the weakest kind of fact that a finding depends on.
type Evidence string

const (
	EvidenceProven     Evidence = "proven"          // analyzed code and known libraries
	EvidenceDeclared   Evidence = "declared"        // a comment or a setting
	EvidenceByName     Evidence = "by name"         // the name of a type or method
	EvidencePossible   Evidence = "possible callee" // a call with several targets, not all of which have the effect, or a send to a goroutine that has it
	EvidenceIncomplete Evidence = "incomplete"      // an analysis that skipped code at a limit
)

// A Step is one operation on the path to a failure.
type Step struct {
	Pos     token.Position
	Message string
	// Crash marks the step at which a crash or an error does the harm.
	Crash bool
}

// A Consumer is a handler that receives the messages of a producer's finding.
type Consumer struct {
	Function string
	Pos      token.Position
	// Effects are phrases such as "writes orders" or "sends mail".
	Effects []string
	// Possible reports whether the topics are too uncertain to show that it receives them.
	Possible bool
}

// An Acceptance is a setting or comment that removes findings by stating a fact about the service.
// It is no recommendation: only the user can tell whether the fact holds.
type Acceptance struct {
	// Condition is a clause that says the fact in words.
	Condition string
	// Text is the line to paste. The word REASON in it is for the user to replace.
	Text string
	// Places are the lines above which a comment goes. A setting has one place without
	// a line: the settings file, which need not exist yet.
	Places []token.Position
	// Findings counts the findings of the report that it removes.
	Findings int
}
