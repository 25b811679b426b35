package protection

import (
	"go/token"
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/query/paths"
	"github.com/deliverylint/deliverylint/internal/query/recovery"
	"github.com/deliverylint/deliverylint/internal/query/settlement"
)

// A Flow holds the effects below one entry point. It can be stored in the cache.
type Flow struct {
	// Entry is the symbol of the declared function in which the flow starts.
	Entry string
	// Programs lists the main packages whose programs have that function.
	Programs []string
	// IsUncalled reports whether no program is known to call that function, although it may implement an interface.
	IsUncalled bool
	// Calls holds the calls that the paths of the steps refer to.
	Calls []Call
	// Steps are in execution order.
	Steps []Step
	// DedupeKeys are the keys by which it may recognize a duplicate.
	DedupeKeys []DedupeKey
	// Unread counts the calls whose callee is not known, and which may hide steps.
	Unread int
	// Omitted names the shared functions whose steps only another flow has; see shared.go.
	Omitted []Call
	// Isolated reports whether a transaction may run above read committed.
	Isolated bool
	// Topics lists those of a handler, if all are known.
	Topics []string
	// Limit is set if the broker appears to stop delivering the messages of a handler.
	Limit *DeliveryLimit
	// Declarations holds those of a whole program. Such a flow has nothing else.
	Declarations []Declaration
	// HasUnlinkedRelay reports whether the module has a relay, and none of its main packages imports one.
	HasUnlinkedRelay bool
	// Abandoned holds the lines of an entry point that has too many steps to relate. The flow then lists none.
	Abandoned ir.Position
}

// A DeliveryLimit is an option that limits how often a broker delivers a message.
type DeliveryLimit struct {
	At  Call
	Max int
	// Discards reports whether the option is known to apply, and nothing appears to keep a message that fails.
	Discards bool
}

// A Call is a place in a declared function.
type Call struct {
	Package, Function string
	Pos               ir.Position
	// Editable reports whether the place is in hand-written code of a target package.
	Editable bool
}

// IsOnLine reports whether c starts on the line of pos.
func (c Call) IsOnLine(pos token.Position) bool {
	return c.Pos.File == pos.Filename && c.Pos.Line == pos.Line
}

// sharesFunc reports whether two places, of any revisions, are in the same function.
func (c Call) sharesFunc(d Call) bool { return c.Package == d.Package && c.Function == d.Function }

// A Role is the part that a step plays in delivery.
type Role uint8

// The roles. Those from ack on occur only in a [Sequel].
const (
	change  Role = iota // any other write
	outbox              // stores an event or job
	inbox               // records a message
	mark                // updates or deletes a row that a relay sends
	read                // reads rows, and may lock them
	publish             // sends a message
	work                // calls another service, a script or an unknown handler
	reject              // asks for a redelivery

	ack     // acknowledges the message, also by returning nil from a handler
	commit  // commits a transaction
	success // returns nil from an entry point that is no handler
)

func (r Role) writes() bool { return r <= mark }

// isEffect reports whether a step with role r changes something outside the process.
func (r Role) isEffect() bool { return r.writes() || r == publish || r == work }

// A Step is one effect, as reached through one call path.
type Step struct {
	Role Role
	// Verb is the operation, such as "update". Table is empty unless the code spells it out;
	// Target then holds the entity or topic, if that is known.
	Verb, Table, Target string
	// Label is Target as the program or its migrations spell it, if that differs. Only messages use it.
	Label string
	// Guessed reports whether Target is only the type of a filter or map, which no message may show.
	Guessed bool
	// Sets and Consts tell similar steps apart. They list the assigned columns, and the
	// constant arguments on the path.
	Sets, Consts []string
	// Path holds indices in Flow.Calls, outermost first.
	Path []int
	// Starters counts the calls at the start of Path that only start a consumer, a relay or the program.
	Starters int
	// Handled reports whether a handler runs the step, and Auxiliary whether it writes a log or cache.
	Handled, Auxiliary bool
	// Dead reports whether no program of the module reaches the step.
	Dead bool
	// IsSent reports, for an outbox row, whether more than the name of its table shows that it is sent.
	IsSent bool
	// Requeues reports whether the step is a call that asks for another delivery.
	Requeues bool
	// Marks says which rows the write of a relay completes.
	Marks recovery.Completion
	// Storage is that of its table, if that holds messages or the work of a handler.
	Storage sqltext.Storage

	// Place and Tx identify the transaction. Partners are the steps that may run in it with this one.
	Place    paths.Place
	Tx       int
	Partners []int

	Statement
	// For a handler's write, Columns lists those of its table, if they are known. RejectsNull lists the
	// columns without a default in which a null fails its condition.
	Columns, RejectsNull []string
	// Guards are the tests of stored data that decide whether the step runs. Branches counts
	// those and the other such tests that may be about stored data.
	Guards   []Guard
	Branches int
	// Deepest counts the tests at the depth where the search for guards ends.
	Deepest int
	// Assigned lists the fields that are set before a step whose guards include an inequality.
	Assigned []string

	// Admissions says for which stored states and versions a handler's step takes effect. DependsOn lists the normalized
	// columns, and the tables of whole rows, on which the tests before it depend.
	Admissions []Admission
	DependsOn  []string
	// Poll is set for the query of a relay. For one of its updates, Returns says whether the row is selected again.
	Poll    *Poll
	Returns ir.Outcome
	Overlap overlap
	// Commutes reports whether it is a change whose result is the same in any order of the messages.
	Commutes bool
	Copies   Copies
	// Collides says which earlier row may keep that of an outbox from being stored.
	Collides collision
	KeyFacts
	FollowUp FollowUp

	// Names lists the constants that may name the event of a publish or outbox write. Filters
	// describes the branches that may leave out that event although its change is stored.
	Names, Filters []string
	// Makers holds the functions beside its path that compute that event, or a key of the step.
	Makers []Call

	Outcomes
	RepairFlaws
	Hazards
	PublishFaults

	index *guardIndex `cache:"-"` // built on first use
}

// Outcomes holds what the evaluator says about a step.
type Outcomes struct {
	// Sequels say what depends on the step's outcome. Remedies are the steps that run only if it fails.
	Sequels  []Sequel
	Remedies []int
	// AfterRefusal are the steps that may run if it takes no effect. For the change of a handler, Excluded are the
	// later steps that never run once it has taken effect, and Answers the events that a duplicate sends again as they were.
	AfterRefusal, Excluded, Answers []int
	// MarkedBy are, for a publish or external call after an insert that ignores a conflict, the updates that follow only its success.
	MarkedBy []int
	// Rejections are the requests for a redelivery that may follow its failure, and perhaps its success too.
	Rejections []int
	// FailsCommit reports whether its error is dropped, but makes the commit of its transaction fail, as in PostgreSQL.
	// AckNeedsCommit reports whether only that failing commit keeps an acknowledgement from following.
	// SendsInVain reports whether a publish or a call of another service may run before that commit.
	FailsCommit, AckNeedsCommit, SendsInVain bool
	// IsRetried reports whether its failure always leads to a response or nack that asks for another
	// delivery, or moves the message to a dead-letter queue.
	IsRetried bool
	// MayBeDeadLetter reports whether its failure sends the message to a dead-letter exchange, whatever is bound to that.
	MayBeDeadLetter bool
	// IsKept reports whether its failure leaves the message with its sender in another way: the step is
	// repeated until it succeeds, the consumer stops, or an endpoint refuses the request that it was to publish.
	IsKept bool
	// IsForwarded reports whether its failure always has the message published to another queue, before any ack.
	IsForwarded bool
	// IsDiscarded reports whether its failure always makes the handler tell the broker to give up the message.
	IsDiscarded bool
	// IsArchived reports whether the library then keeps the message, so that it can be run again by hand.
	IsArchived bool
	// InOutage says what a handler does with its message if the step meets an outage.
	InOutage outageFate
	// LosingFailure names a failure that loses the message, if only some do.
	LosingFailure string
	// AtContextEnd says the same for each of [settlement.ContextEnds].
	AtContextEnd [len(settlement.ContextEnds)]outageFate
	// Report says whether its error gets out of the handler, where the sequels do not show a prevented acknowledgement.
	Report errorReport
	// Unaware counts the calls at the start of its path that cannot learn of its failure, since the next one drops the error.
	Unaware int
	// UnclaimedWork says, for each of [claimErrors], whether the work that a claim guards runs if the claim fails.
	UnclaimedWork [len(claimErrors)]fate
	// OnSuccess says how a handler answers its message once the step has succeeded.
	OnSuccess Success
	// NoRowFails reports whether changing no row leads to an error, and CountDropped whether
	// the row count is discarded.
	NoRowFails, CountDropped bool
}

// String returns a noun phrase such as "the update of orders".
func (s *Step) String() string {
	if s.Target == "" || s.Guessed {
		return "the " + s.Verb
	}
	switch s.Verb {
	case verbInsert:
		return "the insert into " + s.Target
	case verbPublish:
		return "the publish to " + s.Target
	}
	return "the " + s.Verb + " of " + s.Target
}

// The verbs that decisions depend on. The others are only compared and shown.
const (
	verbInsert  = "insert"
	verbPublish = "publish"
	verbHandler = "handler call"
)

// appliesOnce reports whether s is written to take no effect for a duplicate or late message.
func (s *Step) appliesOnce() bool {
	return s.Role == inbox || s.Role.writes() && (s.Conflict == sqltext.ConflictNothing || len(s.Conditions) > 0)
}

// isClaim reports whether the rest of the work depends on s being the first of its kind.
func (s *Step) isClaim() bool {
	return s.Role == inbox || s.Verb == verbInsert && s.stopsDuplicate()
}

// mayClaim reports whether s is a handler's insert that may fail for a duplicate, and so undo its transaction.
func (s *Step) mayClaim() bool {
	return s.Handled && !s.Auxiliary && s.Verb == verbInsert && s.Conflict == sqltext.ConflictNone
}

// detectsDuplicate reports whether s is an insert whose conflict the code acts on.
func (s *Step) detectsDuplicate() bool {
	return s.Verb == verbInsert && (s.stopsDuplicate() || s.mayClaim() && s.ExpectsError)
}

func (s *Step) stopsDuplicate() bool {
	return slices.ContainsFunc(s.Sequels, func(q Sequel) bool { return q.Role.isEffect() && q.OnDuplicate == skipped })
}

// callsOf returns the path of s.
func (f *Flow) callsOf(s *Step) []Call {
	var calls []Call
	for _, i := range s.Path {
		calls = append(calls, f.Calls[i])
	}
	return calls
}

func sorted(list []string) []string { return slices.Compact(slices.Sorted(slices.Values(list))) }

// sameTable compares two targets. A step does not record whether its target is a name or a hint.
func sameTable(a, b string) bool { return a == b || ir.TableLike(a).IsLikely(ir.TableLike(b)) }
