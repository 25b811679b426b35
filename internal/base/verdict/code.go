package verdict

import "strings"

// A Code is the cause of a verdict. Its name is stable across releases; its
// numeric value is not.
type Code uint8

// The codes. The table below describes them.
const (
	_ Code = iota

	// All rules.
	Finding
	FindingByName
	AnsweredBug
	AnsweredFine
	LimitReached
	CategoryOff
	Unreachable
	SeedName // unused by the rules; stored reports and answers may contain it
	NotVisited
	EffectByName
	HandlerByName
	UnconfirmedGuess
	PossibleCallee
	UnreadPublish
	UnreadWrite
	UnreadSubscribe
	CalleeUnresolved
	SQLUnresolved
	LibraryUnresolved
	EffectInferred
	DeclaredPartly
	NoHandler
	AckModeUnresolved
	AuxiliaryName
	DeclaredCache
	SearchIndex
	TelemetryName
	ErrorPath
	TriggerOnly
	FailureUnproven

	// Publishes.
	NoPriorWrite
	OutboxInTx
	OutboxWakeUp
	Relay
	Polled
	PollerUnresolved
	Swept
	Resent
	DeclaredPolled
	DeclaredDelivery
	DeclaredCDC
	Redelivered
	CallerTransaction
	HandleUnresolved
	CallerUnresolved
	OutboxName
	OutboxUnresolved
	UnrelatedWrite
	QueryName // unused by the rules; stored reports and answers may contain it
	NotificationName
	BestEffort

	// Producers.
	Confirmed
	ConfirmedLater
	NoConfirmation
	ProducerUnresolved
	ErrorUnfollowed
	LoggedAfterWrite
	StoredCopy
	FaultElsewhere
	Persistent
	Keyed
	DeclaredUnordered
	OrderingKeyUnresolved
	OrderNotNeeded

	// Acknowledgements.
	AckAfterEffects
	NoEffects
	StoredBeforeAck
	ExpectedError
	RecordFailure
	AtMostOnce
	ErrorIgnored
	WriteUnconfirmed
	OptionalStep
	FileWrite
	AckOption
	Rejected

	// Duplicates.
	Idempotent
	UniqueKey
	ConditionalWrite
	StoredStateCheck
	Claimed
	DeclaredGuard
	NotRedelivered
	AtomicCheck
	AutoAckReplay
	SchemaUnresolved
	ValueUnresolved
	ColumnsUnresolved
	ReadModifyWrite
	NoCallChain
	DuplicateEvent
	DedupeName
	GuardName
	PossibleGuard
	UnlockedGuard
	MessageIDUnset
	CheckPurpose
	RateLimitName

	// Ordering.
	NoOverwrite
	OrderedDelivery
	DeclaredOrder
	OrderAssumed
	RecreatedRow
	OnlyValue
	OwnRow
	OwnProgress
	StableValueName
	ContestedValue

	// Relays, outboxes and inboxes.
	RelayLocked
	MarkAfterPublish
	CursorBounded
	Relayed
	Pruned
	RetentionCovers
	DeclaredKept
	PossibleLock
	RelayUnresolved
	PruneUncertain
	OutsideProgram
	NeedsModule

	// External calls.
	StableKey
	RepeatableCall
	ActionUnresolved
	RepeatableName
	KeyName

	// Retries.
	DeliveryLimit
	AttemptsCounted
	DeadLettered
	ShutdownRequeue
	CopyConfirmed
	BrokerSettings
	ConditionalRetry
	AttemptsName
	DeadLetterName

	// Requirements.
	RequirementMet

	MethodUnlisted

	// Duplicates that fail.
	ConflictRequeued
	ConflictWrites

	// Generated outboxes.
	RelayNotRunning
	PublisherSkips
	EventUnstored

	numCodes
)

// Advice that several codes share.
const (
	review = "if the code is correct, suppress the finding with `//deliverylint:ignore RULE REASON`"
	rename = "change the name if it is misleading, or " + review
	notify = "if the message may be lost, add `//deliverylint:notify REASON` to the function that publishes it; otherwise use an outbox"
)

var codes = [numCodes]struct {
	name        string
	verdict     Verdict
	basis       Basis
	description string
	advice      string
}{
	Finding:           {"finding", Unsafe, Source, "a path violates the rule", ""},
	FindingByName:     {"finding-by-name", Unsafe, Name, "a path violates the rule if a call does what its name suggests", ""},
	AnsweredBug:       {"answered-bug", Unsafe, Annotation, "an answer of the review says that the site is a bug", ""},
	AnsweredFine:      {"answered-fine", Safe, Annotation, "an answer of the review says that the site is fine", ""},
	LimitReached:      {"limit", Unknown, Limit, "the analysis stopped at a limit", "simplify the function, or summarize the call with `//deliverylint:publish` or `//deliverylint:write` on its callee"},
	CategoryOff:       {"category-off", Unknown, Annotation, "this is reported only if the settings ask for its category", "add `rules: {SYMBOL: warning}` to the settings"},
	Unreachable:       {"unreachable", Unknown, Source, "this would be reported, but no main package reaches the function", "call the function from a program of the module, or delete it"},
	SeedName:          {"seed-name", Unknown, Name, "the package name suggests seed data or fixtures", "add the package to `paths.exclude` in the settings"},
	NotVisited:        {"not-visited", Unknown, Source, "no analyzed path reaches the call", review},
	EffectByName:      {"effect-by-name", Unknown, Name, "an interface method has no implementation, so its effect is inferred from its name", "add `//deliverylint:publish`, `//deliverylint:outbox` or `//deliverylint:write` to the method"},
	HandlerByName:     {"handler-by-name", Unknown, Name, "the code appears harmless, but its function only looks like a handler", "add `//deliverylint:handler` to the function"},
	UnconfirmedGuess:  {"unconfirmed-guess", Unknown, Name, "this finding is hidden, as by default in a large module, because it rests on a name", "add `guesses: {\"SYMBOL\": confirmed}` to the settings if the guess is right"},
	PossibleCallee:    {"possible-callee", Unknown, Source, "this finding is hidden, as by default in a large module, because a call in it may run other code", "run with `-doubtful show` to see it, or " + review},
	UnreadPublish:     {"unread-publish", Unknown, Name, "a call into a library that was not read looks like a publish", "add `functions: {\"SYMBOL\": {kind: publish}}` to the settings, or `kind: ignore` if it does not publish"},
	UnreadWrite:       {"unread-write", Unknown, Name, "a call into a library that was not read looks like a write", "add `functions: {\"SYMBOL\": {sql: STATEMENT}}` to the settings, with the SQL that it amounts to, or `kind: ignore` if it does not write"},
	UnreadSubscribe:   {"unread-subscribe", Unknown, Name, "a call into a library that was not read looks like a subscription", "add `functions: {\"SYMBOL\": {kind: handler, func: N, ack: return, on-error: redeliver}}` to the settings, where N is the index of the handler argument; use `ack: auto, on-error: drop` if no message comes twice, or `kind: ignore`"},
	CalleeUnresolved:  {"callee-unresolved", Unknown, Source, "the target of a call was not found", "add `//deliverylint:publish` to the interface method or function field, or `write`, `read` or `notify` in place of `publish`"},
	SQLUnresolved:     {"sql-unresolved", Unknown, Source, "the SQL text, or the stored procedure that it calls, could not be read", "pass constant SQL text, or declare what the function does under `functions` in the settings"},
	LibraryUnresolved: {"library-unresolved", Unknown, Source, "a call into a library that may write to a store was not understood", "add `functions: {\"SYMBOL\": {sql: STATEMENT}}` to the settings, with the SQL that it amounts to, or `kind: side-effect`, or `kind: ignore` if it changes nothing"},
	DeclaredPartly:    {"declared-partly", Unknown, Annotation, "the declaration of the write does not give its table and columns", "declare the function by its statement, as in `{sql: \"UPDATE t SET n = n + $1 WHERE id = $0\"}`"},
	MethodUnlisted:    {"method-unlisted", Unknown, Catalog, "the catalog does not say whether a method of a broker's client sends or settles a message", "add `functions: {\"SYMBOL\": {kind: ignore}}` to the settings if it does neither, or else give its kind, such as `ack` or `publish`"},
	EffectInferred:    {"effect-inferred", Unknown, Name, "the write appears harmless, but its operation was inferred from the API of a library", "describe the library's function under `functions` in the settings, or " + review},
	NoHandler:         {"no-handler", Unknown, Source, "no handler was found for the messages", "add `//deliverylint:handler` to the function that processes them"},
	AckModeUnresolved: {"ack-mode-unresolved", Unknown, Source, "the handler's acknowledgement mode could not be determined", "add `//deliverylint:handler ack=return on-error=redeliver` to the function that the client calls if an error repeats a message, and `ack=auto on-error=drop` if none comes twice"},
	AuxiliaryName:     {"auxiliary-name", Unknown, Name, "a name suggests that the write is to a log, cache, counter or other auxiliary data", rename},
	DeclaredCache:     {"declared-cache", Safe, Annotation, "a comment or setting declares that the write is to a cache or log", ""},
	SearchIndex:       {"search-index", Safe, Catalog, "the write is to a search index, which holds derived data", ""},
	TelemetryName:     {"telemetry-name", Unknown, Name, "a name suggests logging, telemetry, cache invalidation or a dead letter", notify},
	ErrorPath:         {"error-path", Unknown, Source, "the call may run only after another call has failed, and such paths are not checked", review},
	TriggerOnly:       {"trigger-only", Unknown, Source, "the handler does not use its message, which is assumed only to start work that the next one would also do", review},
	FailureUnproven:   {"failure-unproven", Unknown, Source, "the code has no protection, but it is not clear that the bug can happen", review},

	NoPriorWrite:      {"no-prior-write", Safe, Source, "no database write precedes the publish", ""},
	OutboxInTx:        {"outbox-in-tx", Safe, Source, "the event or job is stored in the transaction of the change", ""},
	OutboxWakeUp:      {"outbox-wake-up", Safe, Source, "the event is already in an outbox, so the publish only wakes the relay", ""},
	Relay:             {"relay", Safe, Source, "the code relays rows that it has read or claimed", ""},
	Polled:            {"polled", Safe, Source, "a poller finds the written row and recovers a lost message", ""},
	PollerUnresolved:  {"poller-unresolved", Unknown, Source, "a poller reads the table, but may not select the written row or send the same message", review},
	Swept:             {"swept", Safe, Source, "a periodic job finds the written row and does the work that the message requests", ""},
	Resent:            {"resent", Safe, Source, "the stored row is read and published again", ""},
	DeclaredPolled:    {"declared-polled", Safe, Annotation, "a comment declares that a poller finds the written row", ""},
	DeclaredDelivery:  {"declared-delivery", Safe, Annotation, "a comment or setting declares that the message is best-effort or repaired elsewhere", ""},
	DeclaredCDC:       {"declared-cdc", Safe, Annotation, "the settings declare that change data capture publishes the write", ""},
	Redelivered:       {"redelivered", Safe, Source, "a failure causes a redelivery, which repeats the publish", ""},
	HandleUnresolved:  {"handle-unresolved", Unknown, Source, "a transaction is open, but it is not known whether the statement runs in it", "pass the transaction as an argument or in the context"},
	CallerTransaction: {"caller-transaction", Unknown, Source, "the transaction comes from a caller that was not analyzed", "analyze the function together with a caller, or give its parameter a concrete transaction or pool type"},
	CallerUnresolved:  {"caller-unresolved", Unknown, Source, "no caller of the publishing function was found", "add `//deliverylint:publish` to the function or field through which it is called, or " + review},
	OutboxName:        {"outbox-name", Unknown, Name, "a table or its columns are named like an outbox, but no relay was found for it", "add `outbox: {tables: [SYMBOL]}` to the settings"},
	OutboxUnresolved:  {"outbox-unresolved", Unknown, Source, "a call names an outbox, but is not known to store a row there together with the change", "declare the function with `{sql: STATEMENT}` under `functions` in the settings, or " + review},
	UnrelatedWrite:    {"unrelated-write", Unknown, Source, "a write and a publish are not atomic, but the message may not describe that write", notify},
	QueryName:         {"query-name", Unknown, Name, "a preceding call writes, but its name suggests a query", "add `//deliverylint:write` to the called function"},
	NotificationName:  {"notification-name", Unknown, Name, "a name suggests a notification that is optional or can be requested again", notify},
	BestEffort:        {"best-effort", Unknown, Catalog, "the broker does not persist the message, so its loss may be acceptable", notify},

	Confirmed:             {"confirmed", Safe, Source, "the publish waits for the broker, and its error is returned or handled", ""},
	ConfirmedLater:        {"confirmed-later", Unknown, Source, "the outcome of the publish goes to other code, so the caller may continue before it is known", review},
	NoConfirmation:        {"no-confirmation", Unknown, Catalog, "the protocol does not confirm that the message is stored", "declare the topic's `delivery` in the settings"},
	ProducerUnresolved:    {"producer-unresolved", Unknown, Source, "the producer or one of its options could not be determined", "create the producer with constant options, or " + review},
	ErrorUnfollowed:       {"error-unfollowed", Unknown, Source, "the handling of an error could not be determined", "return the error on every path, or " + review},
	LoggedAfterWrite:      {"logged-after-write", Unknown, Source, "a failed publish is only logged; since it follows a write, publishoutsidetx reports it if the loss matters", notify},
	StoredCopy:            {"stored-copy", Unknown, Source, "the publish error is not handled, but a stored row may make up for the message", review},
	FaultElsewhere:        {"fault-elsewhere", Unknown, Source, "the publish has a fault in a package for which findings are not reported", "analyze that package too, or " + review},
	Persistent:            {"persistent", Safe, Source, "the message is persistent, so a durable queue keeps it in a restart", ""},
	Keyed:                 {"keyed", Safe, Source, "the message has an ordering key that the producer respects", ""},
	DeclaredUnordered:     {"declared-unordered", Safe, Annotation, "the settings declare that the order of the messages does not matter", ""},
	OrderingKeyUnresolved: {"ordering-key-unresolved", Unknown, Source, "the key or partition of the message could not be traced to an entity", review},
	OrderNotNeeded:        {"order-not-needed", Unknown, Source, "the messages are not ordered, but the code does not show that they must be", "declare `ordered: true` or `ordered: false` for the topic in the settings"},

	AckAfterEffects:  {"ack-after-effects", Safe, Source, "this code acknowledges or reports success only after its effects", ""},
	NoEffects:        {"no-effects", Safe, Source, "the handler has no durable effect", ""},
	StoredBeforeAck:  {"stored-before-ack", Safe, Source, "the message is stored before it is acknowledged", ""},
	ExpectedError:    {"expected-error", Safe, Source, "the code tests for a specific error before it acknowledges", ""},
	RecordFailure:    {"record-failure", Safe, Source, "the effect is durable, and only the record of the message can fail", ""},
	AtMostOnce:       {"at-most-once", Unknown, Catalog, "the consumer does not redeliver a message whose handler fails", review},
	ErrorIgnored:     {"error-ignored", Unknown, Source, "the handler appears to go on after an effect fails, so the effect is assumed to be optional", "handle the error, or " + review},
	WriteUnconfirmed: {"write-unconfirmed", Unknown, Catalog, "a call can succeed although its write is only built, buffered or sent in a batch", "run the write and test its own result before the acknowledgement, or " + review},
	OptionalStep:     {"optional-step", Unknown, Source, "a step can fail without a redelivery, but it appears to be optional or compensated", review},
	FileWrite:        {"file-write", Unknown, Source, "the handler writes a file, and the acknowledgement is not shown to wait for that", review},
	AckOption:        {"ack-option", Unknown, Name, "a consumer option appears to select early acknowledgement", review},
	Rejected:         {"rejected", Unknown, Source, "the message is rejected, and the broker's configuration decides whether it is kept", review},

	Idempotent:        {"idempotent", Safe, Source, "repeating the write does not change the result", ""},
	UniqueKey:         {"unique-key", Safe, Source, "a repeated insert conflicts with a unique key", ""},
	ConditionalWrite:  {"conditional-write", Safe, Source, "the write is conditional on the stored version or state", ""},
	StoredStateCheck:  {"stored-state-check", Safe, Source, "a branch on stored state can skip the write", ""},
	Claimed:           {"claimed", Safe, Source, "the handler records or claims the message", ""},
	DeclaredGuard:     {"declared-guard", Safe, Annotation, "a comment or setting declares that the messages are deduplicated or ordered", ""},
	NotRedelivered:    {"not-redelivered", Safe, Catalog, "the consumer never receives a message twice", ""},
	AtomicCheck:       {"atomic-check", Safe, Source, "no path separates the deduplication check from a non-idempotent effect", ""},
	AutoAckReplay:     {"auto-ack-replay", Unknown, Catalog, "the write is not idempotent, and a consumer that acknowledges automatically may still see duplicates", review},
	SchemaUnresolved:  {"schema-unresolved", Unknown, Source, "the unique keys of the table are not known", "add the table's `CREATE TABLE` migration to the repository"},
	ValueUnresolved:   {"value-unresolved", Unknown, Source, "a key or value could not be traced to the message", review},
	ColumnsUnresolved: {"columns-unresolved", Unknown, Source, "it could not be read which columns the write sets, or how", "declare the function with `{sql: STATEMENT}` under `functions` in the settings, or " + review},
	ReadModifyWrite:   {"read-modify-write", Unknown, Source, "the new value derives from stored data, which the first delivery may have changed", "compute the value in SQL, or " + review},
	NoCallChain:       {"no-call-chain", Unknown, Source, "a handler may reach the write, but no call chain was found", "add `//deliverylint:handler` to the function that is called with the message"},
	DuplicateEvent:    {"duplicate-event", Unknown, Source, "a redelivery may add a second event to the outbox", review},
	DedupeName:        {"dedupe-name", Unknown, Name, "only a name suggests that duplicates are filtered", "declare the function that records the message as handled with `kind: dedupe` under `functions` in the settings"},
	GuardName:         {"guard-name", Unknown, Name, "only a column name suggests that a condition guards the write", review},
	PossibleGuard:     {"possible-guard", Unknown, Source, "a call or condition may reject a duplicate or out-of-order message", review},
	UnlockedGuard:     {"unlocked-guard", Unknown, Source, "the code tests the row before the write, but no transaction or lock was found that covers both", "make the write conditional, or lock the row in its transaction"},
	MessageIDUnset:    {"message-id-unset", Unknown, Source, "the handler records a message ID that the producer in this module never sets", "set the ID in the producer, or declare another under `messages` in the settings"},
	CheckPurpose:      {"check-purpose", Unknown, Source, "a lookup can skip the effect, but it may not be a deduplication check", review},
	RateLimitName:     {"rate-limit-name", Unknown, Name, "a name suggests that the check is a rate limit or replay protection", rename},

	NoOverwrite:     {"no-overwrite", Safe, Source, "the write does not replace a stored value with one that the message determines", ""},
	OrderedDelivery: {"ordered-delivery", Safe, Catalog, "the broker delivers the messages in order, and no other code sets the column", ""},
	DeclaredOrder:   {"declared-order", Safe, Annotation, "the settings declare that the topic is ordered or that the stored state is final", ""},
	OrderAssumed:    {"order-assumed", Unknown, Catalog, "the broker orders messages by key, but no publisher shows that the topic has keys", "add `topics: {\"SYMBOL\": {ordered: true, reason: ...}}` to the settings if the key identifies the row, and no later message overtakes one that is retried"},
	RecreatedRow:    {"recreated-row", Unknown, Source, "another message inserts into the table, so a late delete may remove a newer row", review},
	OnlyValue:       {"only-value", Safe, Source, "every update of the column in the program sets the same constant", ""},
	OwnRow:          {"own-row", Safe, Source, "the handler has just created the row", ""},
	OwnProgress:     {"own-progress", Unknown, Source, "the write appears to record how far the handler has got, or another service's answer", review},
	StableValueName: {"stable-value-name", Unknown, Name, "names suggest that no later message changes the value", rename},
	ContestedValue:  {"contested-value", Unknown, Source, "the write has no guard, but the code does not show that a newer value can precede it", review},

	RelayLocked:      {"relay-locked", Safe, Source, "a lock or claim keeps other instances from selecting the same rows", ""},
	MarkAfterPublish: {"mark-after-publish", Safe, Source, "the row stays pending, or its claim expires, until the publish has succeeded", ""},
	CursorBounded:    {"cursor-bounded", Safe, Source, "the reader cannot pass a row that is not yet committed", ""},
	Relayed:          {"relayed", Safe, Source, "a relay delivers the rows of the outbox", ""},
	Pruned:           {"pruned", Safe, Source, "the program deletes old rows of the table", ""},
	RetentionCovers:  {"retention-covers", Safe, Source, "the inbox keeps a record for as long as the broker keeps the message", ""},
	DeclaredKept:     {"declared-kept", Safe, Annotation, "the settings declare that the table holds a log or state", ""},
	PossibleLock:     {"possible-lock", Unknown, Source, "a lock, leader or scheduler may keep other instances out", review},
	RelayUnresolved:  {"relay-unresolved", Unknown, Source, "other code may send the message from the stored row, but it could not be shown to do so reliably", review},
	PruneUncertain:   {"prune-uncertain", Unknown, Source, "rows can be deleted, but no running code was found that deletes old ones", "call the function that prunes the table, or " + review},
	OutsideProgram:   {"outside-program", Unknown, Source, "a file of the repository may provide what the analyzed code lacks", review},
	NeedsModule:      {"needs-module", Unknown, Source, "the answer depends on packages that this driver does not see", "run the deliverylint command on the whole module"},

	RelayNotRunning: {"relay-not-running", Unknown, Source, "the event goes to a generated outbox, but no program is shown to keep sending its rows", "start the relay before the program serves, and keep it running until the program ends; if another service sends the rows, add `tables: {SYMBOL: {role: cdc, reason: ...}}` to the settings"},
	PublisherSkips:  {"publisher-skips", Unknown, Source, "a publisher of a generated outbox may report success for a message that it has not passed on", "let that function succeed only once the broker or the outbox has the message, and use no stand-in that does nothing; above a wrapped call, delete any test of the connection"},
	EventUnstored:   {"event-unstored", Unknown, Source, "the change may commit before, or without, the call that stores its event", "publish in the goroutine of the transaction, delete any test of the connection above the wrapped call, and call other services before the first write; or " + review},

	StableKey:        {"idempotency-key", Safe, Source, "the request has an idempotency key that is the same in every attempt", ""},
	RepeatableCall:   {"repeatable-call", Safe, Catalog, "repeating the call has no further effect", ""},
	ActionUnresolved: {"action-unresolved", Unknown, Source, "it is not known whether repeating the call has an effect", "declare the function with `kind: side-effect` under `functions` in the settings, and an `action`: `payment`, `message`, `create` or `idempotent`"},
	RepeatableName:   {"repeatable-name", Unknown, Name, "a name suggests that the request is harmless to repeat", rename},
	KeyName:          {"key-name", Unknown, Name, "a name suggests that the receiver can recognize a repeated request", "declare the function with `kind: side-effect` and its `key` under `functions` in the settings"},

	DeliveryLimit:    {"delivery-limit", Safe, Catalog, "the broker limits the deliveries of a message", ""},
	AttemptsCounted:  {"attempts-counted", Safe, Source, "the retry depends on the number of attempts", ""},
	DeadLettered:     {"dead-lettered", Safe, Catalog, "the broker keeps a failed message as a dead letter", ""},
	ShutdownRequeue:  {"shutdown-requeue", Safe, Source, "the message is requeued only when the consumer stops", ""},
	CopyConfirmed:    {"copy-confirmed", Safe, Source, "the message is acknowledged after the broker has confirmed its copy", ""},
	BrokerSettings:   {"broker-settings", Unknown, Source, "the result depends on broker settings that the code does not show", review},
	ConditionalRetry: {"conditional-retry", Unknown, Source, "the retry depends on a condition that may exclude permanent failures", review},
	AttemptsName:     {"attempts-name", Unknown, Name, "a name suggests that the attempts are counted", review},
	DeadLetterName:   {"dead-letter-name", Unknown, Name, "a name suggests that the message goes to a dead-letter queue", review},

	RequirementMet: {"requirement-met", Safe, Source, "the write does what the settings require", ""},

	ConflictRequeued: {"conflict-requeued", Unknown, Source, "a unique key rejects a duplicate, but the handler may take that for an outage and ask for the message again", "ignore the conflict, as with `ON CONFLICT DO NOTHING`, or acknowledge the message after that error"},
	ConflictWrites:   {"conflict-writes", Unknown, Source, "a unique key rejects a duplicate, but the handler then makes a write that may undo the first delivery", "acknowledge a duplicate without that write, or " + review},
}

// Codes returns every code, in the order of declaration.
func Codes() []Code {
	all := make([]Code, 0, numCodes-1)
	for c := Code(1); c < numCodes; c++ {
		all = append(all, c)
	}
	return all
}

// Lookup returns the code with the given name. It also accepts the name of a
// limit as a report prints it, such as "limit/call-depth".
func Lookup(name string) (Code, bool) {
	if strings.HasPrefix(name, LimitReached.String()+"/") {
		return LimitReached, true
	}
	for _, c := range Codes() {
		if c.String() == name {
			return c, true
		}
	}
	return 0, false
}

// String returns the stable name of c, such as "outbox-in-tx".
func (c Code) String() string { return codes[c].name }

// Verdict returns the verdict that c implies.
func (c Code) Verdict() Verdict { return codes[c].verdict }

// Basis returns the kind of evidence behind c.
func (c Code) Basis() Basis { return codes[c].basis }

// Description returns the meaning of c as a lower-case clause.
func (c Code) Description() string { return codes[c].description }

// Remedy returns the advice for c with its placeholders RULE and SYMBOL, which
// [Reason.Advice] fills in. It is empty unless the verdict of c is unknown.
func (c Code) Remedy() string { return codes[c].advice }

// DoubtsRelay reports whether c is a doubt that the rows of an outbox are sent.
func (c Code) DoubtsRelay() bool {
	return c == RelayUnresolved || c == RelayNotRunning || c == PublisherSkips
}

// Reason returns a reason with code c and no detail.
func (c Code) Reason() Reason { return Reason{Code: c} }

// With returns a reason with code c and the given detail.
func (c Code) With(detail string) Reason { return Reason{Code: c, Detail: detail} }

// Advice returns the setting, annotation or change that settles a site of the
// given rule that is unknown because of r. It is empty for other verdicts.
func (r Reason) Advice(rule string) string {
	advice := codes[r.Code].advice
	if r.Code == AckModeUnresolved && r.Symbol != "" { // one entry covers all handlers of the client
		advice = subscriberAdvice
	}
	if r.Code == OrderAssumed {
		advice = orderAdvice(r.Symbol)
	}
	if r.NeedsReview {
		advice = review
	}
	if r.InGeneratedOutbox && strings.Contains(advice, "`//deliverylint:") {
		advice = generatedAdvice
	}
	return strings.NewReplacer("RULE", rule, "SYMBOL", r.Symbol).Replace(advice)
}

// Change is like [Reason.Advice], without the offer to accept the site, which repairs nothing. It may be "".
func (r Reason) Change(rule string) string {
	change, _ := strings.CutSuffix(r.Advice(rule), strings.Replace(review, "RULE", rule, 1))
	return strings.TrimSuffix(change, ", or ")
}

// TopicSeparator joins the topics in the Symbol of an [OrderAssumed] reason. Kafka allows it in no name.
const TopicSeparator = ", "

// orderAdvice returns the advice for a handler of the given topics, which are "" if one is unknown.
func orderAdvice(topics string) string {
	if topics == "" {
		return "add `//deliverylint:ignore RULE REASON` if the key identifies the row; no setting can name this topic"
	}
	const entry = `"SYMBOL": {ordered: true, reason: ...}`
	var entries []string
	for topic := range strings.SplitSeq(topics, TopicSeparator) {
		entries = append(entries, strings.Replace(entry, "SYMBOL", topic, 1))
	}
	return strings.Replace(OrderAssumed.Remedy(), entry, strings.Join(entries, ", "), 1)
}

// generatedAdvice replaces the advice to add a comment, which the scaffold command would delete.
const generatedAdvice = "this code is generated, so check the publisher that you give it, and undo your edits with `deliverylint scaffold outbox -force`"

const subscriberAdvice = "if an error repeats a message, add to the settings " +
	"`functions: {\"SYMBOL\": {kind: handler, func: N, ack: return, on-error: redeliver}}`, where N is the index of the handler argument; " +
	"if none comes twice, use `ack: auto, on-error: drop`"
