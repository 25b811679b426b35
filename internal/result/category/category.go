// Package category names the categories of findings, which rules and their fixes share.
// The table in table.go gives each its severity, default, rank and advice.
package category

// The categories of assignstate.
const (
	Unguarded   = "unguarded"
	ArrivalTime = "arrival-time"
	Unvalidated = "unvalidated"
)

// The categories of checkthenact.
const (
	CheckOutsideTx   = "check-outside-tx"
	RecordOutsideTx  = "record-outside-tx"
	MarkBeforeEffect = "mark-before-effect"
	VolatileStore    = "volatile-store"
	ClaimIgnored     = "claim-ignored"
)

// The categories of earlyack.
const (
	BeforeEffect = "before-effect"
	AutoAck      = "auto-ack"
	OnFailure    = "on-failure"
	GivenUp      = "given-up"
	OutOfOrder   = "out-of-order"
	NoReclaim    = "no-reclaim"
)

// The categories of effectunkeyed.
const (
	NoIdempotencyKey = "no-idempotency-key"
	KeyPerAttempt    = "key-per-attempt"
	BeforeRecord     = "before-record"
	BeforeCommit     = "before-commit"
)

// The categories of missinginbox.
const (
	NoDedupe    = "no-dedupe"
	UnstableKey = "unstable-key"
)

// The categories of outboxrelay.
const (
	NotLocked         = "not-locked"
	LockEndsEarly     = "lock-ends-early"
	MarkBeforeConfirm = "mark-before-confirm"
	CursorGap         = "cursor-gap"
	NoRelay           = "no-relay"
	NoPrune           = "no-prune"
	ShortRetention    = "short-retention"
	NoLease           = "no-lease"
	Overtaking        = "overtaking"
)

// The categories of poisonretry.
const (
	Unbounded          = "unbounded"
	LosesPlace         = "loses-place"
	RepublishNotAtomic = "republish-not-atomic"
)

// The categories of publishoutsidetx.
const (
	AfterCommit     = "after-commit"
	DualWrite       = "dual-write"
	InsideTx        = "inside-tx"
	BeforeWrite     = "before-write"
	OutboxOutsideTx = "outbox-outside-tx"

	OutboxUncommitted  = "outbox-uncommitted"
	OutboxErrorIgnored = "outbox-error-ignored"
)

// The categories of publishunconfirmed.
const (
	DroppedError  = "dropped-error"
	LoggedError   = "logged-error"
	NoAcks        = "no-acks"
	NoConfirms    = "no-confirms"
	UnreadResults = "unread-results"
	Unawaited     = "unawaited"
	NoFlush       = "no-flush"
	PartialBatch  = "partial-batch"
	BufferFull    = "buffer-full"
	Transient     = "transient"
)

// The categories of publishunkeyed.
const (
	NoKey         = "no-key"
	PerMessageKey = "per-message-key"
	KeyIgnored    = "key-ignored"
)

// The categories of requirements.
const (
	PoolWrite      = "pool-write"
	NotWithChange  = "not-with-change"
	UnguardedWrite = "unguarded-write"
	NotIdempotent  = "not-idempotent"
	CannotVerify   = "cannot-verify"
)
