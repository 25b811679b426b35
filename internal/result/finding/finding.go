// Package finding holds what a rule reports: one message that tells the crash
// story, the steps that lead to it, and the change that mends it.
package finding

import (
	"cmp"
	"go/token"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/phrase"
	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// Tier says how sure a finding is meant to be.
type Tier string

// The tiers. A run at tier warning shows both.
const (
	Error   Tier = "error"
	Warning Tier = "warning"
)

// Evidence says what a finding rests on.
type Evidence string

// The kinds of evidence, strongest first.
const (
	// Proven: every call on the way is in the catalog or in code that was read.
	Proven Evidence = "proven"
	// Declared: a directive or the configuration said so.
	Declared Evidence = "declared"
	// ByName: only the name of a type or method says so.
	ByName Evidence = "by name"
	// Possible means that a call has several callees, not all of which have the effect, or
	// that the effect is one of those of a channel's receiver.
	Possible Evidence = "possible callee"
	// Incomplete means that code that could make the site correct was skipped at a limit.
	Incomplete Evidence = "incomplete"
)

// Step is one line of the story, in execution order.
type Step struct {
	// Pos is the place; Line and Column are 1-based, Column counts bytes.
	Pos     token.Position
	Message string
	// Crash marks the step at which a crash or failure does the harm.
	Crash bool
}

// Overwrite is a write of a state that replaces whatever the row holds.
type Overwrite struct {
	// Calls lead from the one that is given the statement down to the library's.
	Calls []token.Position
	// Table and Column name what is overwritten. Table is "" if it is unknown.
	Table, Column string
	// Sets lists the columns that are written, other than from the clock. Copied lists
	// those that every handler takes from its message.
	Sets, Copied []string
	// Shared reports whether code that handles no message runs the write too.
	Shared bool
	// Values are the constants that are stored there, by whoever runs the statement; Open
	// says that a message may bring others. Known are those that the code stores in the
	// column anywhere, the same among them.
	Values, Known []string
	Open          bool
	// Optimistic says of an entity that is loaded and stored that it is stored only if nobody
	// has changed it in between.
	Optimistic bool
}

// HoldsStates reports whether the column appears to hold the stages of a life cycle. A few
// constant values do not show that, since those of a plan or a role recur.
func (o *Overwrite) HoldsStates() bool {
	return heuristic.StateColumn.Matches(heuristic.Unqualified(o.Column))
}

// A DuplicateCheck describes a check that is not atomic with the effect it guards.
type DuplicateCheck struct {
	Effect token.Position
	// StoredEffect reports whether the effect is a write to a database, and MarksFirst
	// whether the record precedes it.
	StoredEffect, MarksFirst bool
	// UnseenEffect reports whether the effect is a call whose code was not read, such as that of a function parameter.
	UnseenEffect bool
	// OnlyPublishes reports whether all the work after an early record is to publish.
	OnlyPublishes bool
	Record        RecordKind
	// Table is set if the check only tests whether a row with its key exists there.
	Table string
}

// IsOutsideDatabase reports whether the effect is known to be one that no transaction can cover.
func (c *DuplicateCheck) IsOutsideDatabase() bool { return !c.StoredEffect && !c.UnseenEffect }

// A RecordKind says how code notes that it has handled a message.
type RecordKind uint8

// The kinds of record.
const (
	Row        RecordKind = iota // a row or a flag in a database
	Status                       // a state that the handler or another message replaces
	Outcome                      // a state in which the handler leaves the row
	CacheEntry                   // a key in memory or in a key-value store
	// BrokenClaim is a claim in a table that fails one of its obligations.
	BrokenClaim
	// StoredMessage is the status of a row that a handler has stored for a worker.
	StoredMessage
)

// An Option is a setting of a library and the value that a fix gives it.
type Option struct {
	// Package is the library's import path, which the expression Value refers to as pkg.
	Package, Name, Value string
	// Default reports whether the code does not set the option.
	Default bool
	// Obstacle is a clause that says why the new value alone would not help, or "".
	Obstacle string
}

// A Change is a write that an event follows and may describe.
type Change struct {
	// Call is the call in the function of the finding that leads to Statement.
	Call, Statement token.Position
	// Table is "" if it is unknown.
	Table string
}

// A Helper names a function that several handlers may call. Line is that of the fault in it, or 0
// if that is the function as a whole.
type Helper struct {
	Package, Function string
	Line              int
}

// A ServiceCall is a call by which a service enters shared code.
type ServiceCall struct {
	Service string
	Pos     token.Position
}

// An Announcement describes the message of a publishoutsidetx finding, and the change that it announces.
type Announcement struct {
	// Publisher is the function that sends the message and Topic its destination, as
	// the settings name them. Each is empty if it is unknown or does not apply.
	Publisher, Topic string
	// Changes lists the writes that the message follows, except incidental ones. An outbox row must commit with each.
	Changes []Change
	// LeavesPending reports whether the change that the message announces leaves its row waiting.
	LeavesPending bool
	// IsDatabaseJob reports whether the message is a job in a queue that the service's own database holds.
	IsDatabaseJob bool
	// Store is the catalog library that writes or commits the change, if known, and StorePackage its import path.
	Store, StorePackage string
}

// A Repetition describes the write of a missinginbox finding.
type Repetition struct {
	// Retried reports whether a retry loop, rather than a redelivery, repeats the write.
	Retried bool
	// Repeats is the table.column that a second delivery changes again, or "".
	Repeats string
	// AddsRow reports whether a second delivery inserts another row.
	AddsRow bool
	// AddsAmount reports whether that delivery certainly adds an amount from the message again, rather than a count or a row.
	AddsAmount bool
}

// A LateWrite describes the write of an assignstate finding.
type LateWrite struct {
	// Overwrite is what a fix has to know of a write and no place of the code tells; nil
	// where there is nothing.
	Overwrite *Overwrite
	// InMemory reports whether the state that a late message overwrites is in memory.
	InMemory bool
	// Upserts reports whether the write that a late message repeats also creates its row.
	Upserts bool
	// HeedsOrder reports whether the write would be safe if its topics were declared ordered.
	HeedsOrder bool
	// OrderedBy is the version or time of the message that the finding names, or "".
	OrderedBy string
}

// Finding is one reported place.
type Finding struct {
	// Rule is the analyzer's name, Category its story (after-commit).
	Rule, Category string
	// FormerCategory is the category that released versions give the finding, if that is another. Its
	// fingerprint, and the comments and settings that name that category, still hold.
	FormerCategory string
	Tier           Tier
	Evidence       Evidence
	Doubt          Doubt
	// Presumed says which handler or store is known only by its shape, or is "". A fix assumes it.
	Presumed string
	// Pos and End delimit the call that the finding points at.
	Pos, End token.Position
	// Package is the import path, Function the function within it, written
	// (*Service).Pay; Callee is the symbol called at Pos, for the fingerprint.
	Package, Function, Callee string
	Message                   string
	Flow                      []Step
	// Lead holds the steps of a caller that a report shows before Flow. They are no part of the fault.
	Lead  []Step
	Fixes []Fix
	// NoFix explains why Fixes is empty.
	NoFix *NoFix
	// Plan is the repair by hand.
	Plan *Plan
	// Test is the example of a test that shows the fault, or "".
	Test TestName
	// FixRoute is set if a dry run has shown how to get a fix.
	FixRoute *FixRoute
	// FixSetting is set if a dry run has shown that one setting gives the finding a fix.
	FixSetting *FixSetting
	// FixHint is set if the finding gets a fix after some steps. In a large module, only its plan has them.
	FixHint *FixHint
	// FixedWith holds the fingerprints of the findings without whose fixes that of this one is wrong.
	FixedWith []string
	// Chains are the call chains that lead to the effects of the finding.
	Chains [][]Call

	// Each of these belongs to one rule, and is zero in the findings of the others.
	Announcement
	Repetition
	LateWrite

	// Check describes the duplicate check that the finding is about, or is nil.
	Check *DuplicateCheck
	// UnlockedInTx reports whether a relay selects, publishes and marks its rows in one
	// transaction, so that a row lock would suffice.
	UnlockedInTx bool
	// PlanOnly reports whether the finding rests on an answer, and lacks the steps that a fix needs.
	PlanOnly bool
	// IsUncommitted reports whether a comparison has shown that HEAD lacks the finding.
	IsUncommitted bool
	// Undecodable reports whether the message is retried because it cannot be decoded.
	Undecodable bool
	// SameEditAs is, in a note, the position of the finding that the same edit has caused.
	SameEditAs token.Position
	// Remedy is the repair of a finding whose cause is not at one of its calls, or "".
	Remedy string
	// Sender describes who calls the webhook that the finding is in. It is nil outside webhooks.
	Sender *catalog.Sender
	// Option is the setting that the finding is about, if a fix can change it.
	Option *Option
	// InnerPublisher is the innermost function of the module that sends or stores the message, or "".
	InnerPublisher string
	// Mark is the call with which the relay of the finding marks its row, or is zero.
	Mark Call
	// BrokerClient is the import path of the client that sends the message, or that receives the one
	// which is acknowledged too early. It is "" if that is unknown.
	BrokerClient string
	// IsOnRedisStream reports whether that client's call is one for a stream of Redis, such as XAdd.
	IsOnRedisStream bool
	// OnRequest reports whether the finding is shown only if the user has turned on its category
	// or rule by name.
	OnRequest bool
	// Optional reports whether its whole category is off by default.
	Optional bool
	// Suggestion keeps the result of Suggest for a driver, which is not given all fixes.
	Suggestion string
	// InHelper locates the same violation in a shared helper, such as one that starts a goroutine
	// or runs a transaction, or is nil. A comment or baseline entry for it covers every caller.
	InHelper *Finding
	// IsNumberedLast reports whether stored baselines lack the finding, so that it must not take the number of another; see [Fingerprint].
	IsNumberedLast bool
	// Alike holds the other places that the finding stands for. A comment at any of them accepts it.
	Alike []Finding
	// Cause is the helper in which the fault lies, if there is one. The command reports the
	// findings of one category and cause as one.
	Cause Helper
	// ServiceCalls lead to the finding if it is in shared code, nearest first.
	ServiceCalls []ServiceCall
	// EntryPoints are the handlers and endpoints that depend on the faulty code.
	EntryPoints []EntryPoint
	// Callers are steps at the other calls that lead to the same fault. They follow Flow in a report.
	Callers []Step
	// Through lists the packages on the faulty call chains, if the rule has judged each chain.
	Through []string
	// InGeneratedOutbox reports whether the finding is in a file that the scaffold command replaces,
	// where a comment would not last.
	InGeneratedOutbox bool
	// IsIdleComment reports whether the finding is that an ignore comment silences nothing.
	IsIdleComment bool
	Group         Group
	Rank          Rank
	// Statements are those that each remove the finding, narrowest first. Touched are
	// others that may change it.
	Statements, Touched []Statement
	// Comment is where an ignore comment for the finding goes. It is zero if that is unknown.
	Comment CommentPlace
	// Folded holds the other findings with the same Cause, if the report shows this one for all.
	Folded []Finding
	// Accept holds the line that accepts the findings of the group, and may add one that
	// accepts other groups too. [Decide] sets it.
	Accept []Acceptance
	// Route is where the message of a producer's finding goes, or nil. Consumers receive it there.
	Route     *Route
	Consumers []Consumer
	// AckStyle says how the message of a consumer's finding is acknowledged.
	AckStyle AckStyle
	// Redelivery says when the message of a consumer's finding is delivered again, or is "".
	Redelivery string
	// Fingerprint identifies the finding across edits elsewhere in the file.
	Fingerprint string
	// SharesLine reports whether another finding of the run is on the same line.
	SharesLine bool
}

// Name is rule and category as users write it: publishoutsidetx/after-commit.
func (f *Finding) Name() string { return f.Rule + "/" + f.Category }

// Services returns the sorted names of the services that run the shared code of f.
func (f *Finding) Services() []string {
	names := slicex.Map(f.ServiceCalls, func(c ServiceCall) string { return c.Service })
	slices.Sort(names)
	return slices.Compact(names)
}

// FormerName is like Name, with the former category if there is one.
func (f *Finding) FormerName() string { return f.Rule + "/" + cmp.Or(f.FormerCategory, f.Category) }

// DirectiveRule and DirectiveCategory name the findings about ignore comments
// themselves.
const (
	DirectiveRule     = "deliverylint"
	DirectiveCategory = "directive"
	DirectiveName     = DirectiveRule + "/" + DirectiveCategory
)

// SizeCategory names the note that a change has taken a module across the limit of its size.
const (
	SizeCategory = "size"
	SizeName     = DirectiveRule + "/" + SizeCategory
)

// BaselineCategory names the findings about entries of a baseline that nothing is
// found of any more.
const (
	BaselineCategory = "baseline"
	BaselineName     = DirectiveRule + "/" + BaselineCategory
)

// AffectsClause returns the end of a message that names the services of f, or "" if it has none.
func (f *Finding) AffectsClause() string {
	if len(f.ServiceCalls) == 0 {
		return ""
	}
	return " (affects " + phrase.Abbreviate(f.Services()) + ")"
}
