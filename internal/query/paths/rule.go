package paths

import "github.com/deliverylint/deliverylint/internal/ir"

// A Rule is a state machine over the events of a path. Callee summaries are
// memoized, so any state that affects the walk must be kept in the path's bits.
type Rule interface {
	// Options configures the walk. It is called once.
	Options() Options
	// Handle updates p for one event.
	Handle(p *Path, ev Event)
}

// Options controls which events a rule receives and how its bits propagate.
// Every field is optional.
type Options struct {
	// Control enables the Entered, Returned, Responded and NextDelivery events.
	Control bool
	// Handoffs enables the events from Sent to CallbackFailed.
	// A goroutine is then never walked in place.
	Handoffs bool
	// KeyAccesses enables the KeyAccessed and KeyAccessFailed events.
	KeyAccesses bool
	// AtCaller places the site of an effect in a helper's goroutine at each call of
	// the helper.
	AtCaller bool
	// Watch is the function whose calls produce BeforeCall and AfterCall events.
	Watch *ir.Func
	// IsRoot restricts the functions from which WalkAll starts.
	IsRoot func(*ir.Func) bool
	// Ignore selects callees that are treated as having no effect.
	Ignore func(*ir.Func) bool
	// Dispatches selects the handler callbacks whose possible callees are walked too, such
	// as the entries of a registry. It requires Handoffs.
	Dispatches func(ir.Call) bool

	// ClassifyErrors treats an error as expected if the code matches its text or
	// code, or is shutting down; by default only sentinels are. It
	// also extends error paths to deferred calls and to discarded errors.
	ClassifyErrors bool

	// NotInherited bits are hidden from callees, which reduces the number of
	// entry states to summarize.
	NotInherited Bits
	// May and Must bits need not keep paths apart. Where there are many states, those
	// that differ only in such bits are joined. The result has a May bit if one of
	// them has it, and a Must bit if all of them do.
	May, Must Bits
	// Durable bits record a durable effect. A callee that sets one ends the
	// caller's error path.
	Durable Bits
	// LatestWitness bits keep their most recent witness instead of the first.
	LatestWitness Bits
	// AllWitnesses bits keep the witnesses of all merged paths, for ReportEach.
	AllWitnesses Bits
	// PerIteration bits are discarded at the end of a loop iteration.
	PerIteration Bits
	// ClearOnSuccess bits are cleared when the call that set them turns out to
	// have returned no error.
	ClearOnSuccess Bits
	// ClearOnRetry bits are cleared when a loop ends because a later attempt of
	// the call that set them succeeded.
	ClearOnRetry Bits
	// HookTx bits are set on the implicit transaction of an ORM hook method. If
	// there are none, hooks are walked without a transaction.
	HookTx Bits

	// Private returns the bits of f that its callers do not see. local holds the
	// bits set on one path of f, and always reports whether every successful
	// path sets a LatestWitness bit.
	Private func(f *ir.Func, local Bits, always bool) Bits
	// ErrorReport bits are private to a callee that runs on an error path.
	ErrorReport Bits
	// Absorb reports whether a function with the given bits accounts for a
	// pending pair, which is then not passed on to its callers.
	Absorb func(category string, local Bits) bool
	// Categorize, if set, returns the category of a pair that a function completes after it was
	// entered outside any transaction.
	Categorize func(Candidate) string
	// Refine, if set, returns the candidate to record for a completed pair, or false for none.
	Refine func(Candidate) (Candidate, bool)
	// Rank orders the candidates of one site and category; the highest is kept.
	Rank func(*Candidate) int
	// Caller, if set, keeps a candidate for each of its results, rather than one for a site and category.
	Caller func(*Candidate) ir.Call

	// IsSite reports whether an observation stays at a call instead of moving up
	// to the callers of its function. Rules that call Path.Observe must set it.
	IsSite func(ir.Call) bool

	// Names describes the bits in a Trace.
	Names map[Bits]string
}

// An EventKind identifies what happened on a path.
type EventKind uint8

// The event kinds. Those after RolledBack must be enabled in Options.
const (
	Applied    EventKind = iota // Effect succeeded
	Failed                      // Effect failed, and the code tests the error
	Committed                   // transaction Tx commits
	RolledBack                  // transaction Tx is rolled back

	Entered      // the walk starts at the root function Func
	Returned     // Func returns with outcome Err
	Responded    // Node responds to a request
	NextDelivery // a receive loop of Broker starts its next iteration

	Sent             // Node puts a value in a shared channel or list
	Spawned          // Node starts a goroutine with the effects in Reach
	Dequeued         // Node receives a delivery from a channel
	Waited           // Node waits for another goroutine
	CallbackReturned // an unresolved handler callback succeeded
	CallbackFailed   // an unresolved handler callback returned an error

	KeyAccessed     // Node.KeyAccess succeeded
	KeyAccessFailed // Node.KeyAccess returned an error, possibly a cache miss

	BeforeCall // Node is about to run
	AfterCall  // Node has run; sent once for each resulting state
)

// An Event is one step of a path, at Node in Func.
type Event struct {
	Kind EventKind
	Func *ir.Func
	Node *ir.Node
	// Async reports whether the event is in a goroutine that the path started.
	Async bool

	// Effect is set for Applied, Failed, Committed and RolledBack.
	Effect *ir.Effect
	// Tx is the index in State.Txs of the effect's transaction, or InPool or
	// InParam. It is InPool for events without an effect.
	Tx int
	// Place says whether Tx is proven, for Applied and Failed. If it is Undecided, Tx is a guess.
	Place Place

	Err    ir.Outcome // for Returned
	Broker string     // for NextDelivery; empty if unknown
	Reach  ir.Kinds   // for Spawned
}

// Values of Event.Tx that are not the index of a transaction.
const (
	// InPool means that an effect runs outside any transaction.
	InPool = -1
	// InParam means that an effect uses a parameter of the root function, so only
	// callers know whether it is in a transaction.
	InParam = -2
)
