package category

import "github.com/deliverylint/deliverylint/internal/result/rulename"

// A Row says how the findings of one category are reported.
type Row struct {
	Name string
	// MayBeError reports whether a finding can be an error rather than a warning; see docs/about/compatibility.md.
	MayBeError bool
	// Optional reports whether the category is off by default.
	Optional bool
	// HasFix reports whether a fix exists for some of its findings. The tests of the fixes check that no other category gets one.
	HasFix bool
	Rank   Rank
	// Advice is the usual repair, in a few words.
	Advice string
}

// A Rank is what its category alone says about the harm of a finding. Package impact gives each a weight.
type Rank uint8

// The ranks.
const (
	Ordinary      Rank = iota
	OftenHarmless      // maintainers act on it less often
	FaultyCheck        // the code has a duplicate check, which is itself at fault
	WholeClient        // an option of a client puts all of its messages at risk
)

// OfRule returns the categories of a rule. The caller must not change them.
func OfRule(rule string) []Row { return rows[rule] }

// Of returns the row of a category, or the zero Row if no rule has it.
func Of(name string) Row {
	for _, ofRule := range rows {
		for _, row := range ofRule {
			if row.Name == name {
				return row
			}
		}
	}
	return Row{}
}

// ClaimInTx is the advice to add an inbox.
const ClaimInTx = "store the message's ID in an inbox table in the same transaction as the work, and skip duplicates"

// Other advice that several categories share.
const (
	useOutbox   = "store the event in an outbox table in the same transaction as the write, and publish it from there"
	recordInTx  = "record the message in the transaction of its work, and skip the work if the record was already there"
	checkResult = "wait for the broker's result, and fail or retry if it is an error"
	keyByEntity = "give all messages of one entity the same key, and partition by it"
	stableKey   = "pass an idempotency key that comes from the message"
)

// rows holds the categories of each rule. No two have the same name.
var rows = map[string][]Row{
	rulename.AssignState: {
		{Name: Unguarded, HasFix: true, Advice: "add a condition to the write: the message is newer than the row, or the row is in an expected state"},
		{Name: ArrivalTime, Rank: OftenHarmless, Advice: "store the time that the message carries"},
		{Name: Unvalidated, Optional: true, Rank: OftenHarmless, Advice: "if an older message can arrive later, add a condition to the write that compares a version, a time or the state"},
	},
	rulename.CheckThenAct: {
		{Name: CheckOutsideTx, HasFix: true, Advice: recordInTx},
		{Name: RecordOutsideTx, HasFix: true, Rank: OftenHarmless, Advice: recordInTx},
		{Name: MarkBeforeEffect, HasFix: true, Rank: FaultyCheck, Advice: recordInTx},
		{Name: VolatileStore, HasFix: true, Rank: OftenHarmless, Advice: ClaimInTx},
		{Name: ClaimIgnored, HasFix: true, Rank: FaultyCheck, Advice: "insert the row under a unique key that a duplicate repeats, and skip the work if no row was inserted"},
	},
	rulename.EarlyAck: {
		{Name: BeforeEffect, Rank: OftenHarmless, Advice: "make the work idempotent, and acknowledge the message only after it"},
		{Name: AutoAck, MayBeError: true, Rank: WholeClient, Advice: "make the work idempotent, turn automatic acknowledgement off, and acknowledge after the work"},
		{Name: OnFailure, MayBeError: true, HasFix: true, Advice: "make the work idempotent, and retry or keep a message that has failed"},
		{Name: GivenUp, Rank: OftenHarmless, Advice: "keep the failed message in a dead-letter queue"},
		{Name: OutOfOrder, Rank: OftenHarmless, Advice: "commit an offset only when all earlier messages are done"},
		{Name: NoReclaim, Optional: true, Advice: "claim idle entries with XAutoClaim"},
	},
	rulename.EffectUnkeyed: {
		{Name: NoIdempotencyKey, Optional: true, HasFix: true, Advice: stableKey},
		{Name: KeyPerAttempt, Optional: true, Advice: stableKey},
		{Name: BeforeRecord, Optional: true, HasFix: true, Advice: stableKey},
		{Name: BeforeCommit, Optional: true, HasFix: true, Advice: "store the call in an outbox, and make it from there"},
	},
	rulename.MissingInbox: {
		{Name: NoDedupe, MayBeError: true, HasFix: true, Advice: ClaimInTx},
		{Name: UnstableKey, HasFix: true, Rank: OftenHarmless, Advice: "derive the key from the message, so that it is the same in every attempt"},
	},
	rulename.OutboxRelay: {
		{Name: NotLocked, Optional: true, HasFix: true, Advice: "lock the rows with FOR UPDATE SKIP LOCKED until they are marked"},
		{Name: LockEndsEarly, Advice: "select, send and mark the rows in one transaction, or claim them with a lease before it ends"},
		{Name: MarkBeforeConfirm, Advice: "mark a row as done only after its message is confirmed, or its work has succeeded"},
		{Name: CursorGap, Optional: true, Advice: "mark each row that was sent, instead of keeping a cursor"},
		{Name: NoRelay, Advice: "start a relay that publishes the rows"},
		{Name: NoPrune, Optional: true, Advice: "delete old rows in a periodic job"},
		{Name: ShortRetention, Optional: true, Advice: "keep the rows for longer than the broker keeps messages"},
		{Name: NoLease, Optional: true, Advice: "store the time of the claim, and take a job again once its claim is old"},
		{Name: Overtaking, Optional: true, Advice: "after a failed publish, end the batch or skip the later rows of that key"},
	},
	rulename.PoisonRetry: {
		{Name: Unbounded, Optional: true, HasFix: true, Advice: "limit the attempts, and then move the message to a dead-letter queue"},
		{Name: LosesPlace, Optional: true, Advice: "retry the message in place, or hold back the later ones of its key"},
		{Name: RepublishNotAtomic, Optional: true, Advice: "acknowledge the original only after the broker has confirmed the copy"},
	},
	rulename.PublishOutsideTx: {
		{Name: AfterCommit, HasFix: true, Advice: useOutbox},
		{Name: DualWrite, HasFix: true, Advice: useOutbox},
		{Name: InsideTx, HasFix: true, Advice: useOutbox},
		{Name: BeforeWrite, Optional: true, Advice: useOutbox},
		{Name: OutboxOutsideTx, HasFix: true, Advice: "write the outbox row and the change in one transaction"},
		{Name: OutboxUncommitted, Advice: "commit the transaction"},
		{Name: OutboxErrorIgnored, Advice: "return the error, so that the transaction is rolled back"},
	},
	rulename.PublishUnconfirmed: {
		{Name: DroppedError, Optional: true, Advice: checkResult},
		{Name: LoggedError, Optional: true, Advice: checkResult},
		{Name: NoAcks, MayBeError: true, HasFix: true, Rank: WholeClient, Advice: "make the producer wait for the broker's acknowledgement"},
		{Name: NoConfirms, Optional: true, Advice: "turn publisher confirms on, and wait for them"},
		{Name: UnreadResults, Optional: true, Advice: checkResult},
		{Name: Unawaited, Optional: true, Advice: checkResult},
		{Name: NoFlush, Optional: true, Advice: "flush the producer before the program exits"},
		{Name: PartialBatch, Optional: true, Advice: "check the result of each message in the batch"},
		{Name: BufferFull, Optional: true, Advice: "block or fail when the buffer is full"},
		{Name: Transient, Optional: true, HasFix: true, Advice: "set the DeliveryMode of the message to Persistent"},
	},
	rulename.PublishUnkeyed: {
		{Name: NoKey, Optional: true, Advice: keyByEntity},
		{Name: PerMessageKey, Optional: true, Advice: keyByEntity},
		{Name: KeyIgnored, Optional: true, HasFix: true, Advice: keyByEntity},
	},
	rulename.Requirements: {
		{Name: PoolWrite, MayBeError: true, Advice: "write through the open transaction, or after it has ended"},
		{Name: NotWithChange, MayBeError: true, Advice: "write the change and its record in one transaction"},
		{Name: UnguardedWrite, MayBeError: true, Advice: "compare the column in the condition of the write, or test it under the row's lock"},
		{Name: NotIdempotent, MayBeError: true, Advice: ClaimInTx + ", or declare the handler with `//deliverylint:idempotent REASON`"},
		{Name: CannotVerify},
	},
}
