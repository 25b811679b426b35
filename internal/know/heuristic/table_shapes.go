package heuristic

// This file holds the rules about code whose other half is not in the module: interfaces
// without an implementation, and functions without a caller.

// The signs of a handler.
var (
	// EventType recognizes an event.
	EventType = define("event-type", Rule{
		match:    patterns{lastWord("event evt message msg delivery envelope paid sent made sold withdrawn"), suffix("ed").unless(lastWord("feed seed speed embed"))},
		examples: "OrderEvent PaymentSucceeded InvoicePaid events", counterexamples: "Order NewsFeed EventStore",
	})
	// EventVariable recognizes an event.
	EventVariable = define("event-variable", Rule{
		match:    patterns{exact("e ev evt event events m msg msgs message messages delivery deliveries")},
		examples: "evt", counterexamples: "req cmd",
	})
	// PayloadVariable recognizes an encoded event.
	PayloadVariable = define("payload-variable", Rule{
		match:    patterns{exact("msg message event payload body raw data")},
		examples: "payload", counterexamples: "image",
	})
	// ReactionFunc recognizes a function that reacts to its argument.
	ReactionFunc = define("reaction-func", Rule{
		match:    patterns{firstWord("on when handle process consume receive apply project"), lastWord("handler consumer subscriber listener worker")},
		examples: "OnPaid applyCredit NewCreditHandler", counterexamples: "Deposit Online",
	})
	// ReplayFunc recognizes the function by which event sourcing applies the stored events, in their order.
	ReplayFunc = define("replay-func", Rule{
		match:    patterns{firstWord("apply when evolve mutate replay rehydrate")},
		examples: "Apply applyShipped When", counterexamples: "HandleEvent OnShipped",
	})
	// RequestType recognizes an argument that no broker delivers.
	RequestType = define("request-type", Rule{
		match:    patterns{lastWord("request req query input params args options config form")},
		examples: "TransferRequest", counterexamples: "Reading",
	})
	// ConsumerType recognizes a type whose methods handle events.
	ConsumerType = define("consumer-type", Rule{
		match:    patterns{lastWord("handler consumer subscriber listener worker processor projector projection")},
		examples: "BillingConsumer", counterexamples: "OrderService",
	})
)

// The roles of an interface, by its name or that of its variable.
var (
	// BrokerRole recognizes a broker.
	BrokerRole = define("broker-role", Rule{
		match:    patterns{lastWord("queue broker bus producer publisher consumer subscriber subscription pubsub mq kafka nats sqs topic stream")},
		examples: "EventBus", counterexamples: "QueueStore",
	})
	// DatabaseRole recognizes a database.
	DatabaseRole = define("database-role", Rule{
		match:    patterns{lastWord("db tx txn transaction uow unitofwork ledger table inventory queries readmodel")},
		examples: "AccountDB UnitOfWork", counterexamples: "Feedback",
	})
	// TxRole recognizes an open transaction.
	TxRole = define("tx-role", Rule{
		match:    patterns{suffix("Tx Txn Transaction"), exact("tx")},
		examples: "AccountTx", counterexamples: "TxManager Transactions DBTX",
	})
	// CollectionRole recognizes a collection of entities.
	CollectionRole = define("collection-role", Rule{
		match:    patterns{suffix("s").and(longName).unless(suffix("ss us"))},
		examples: "Accounts", counterexamples: "Progress Status s",
	})
	// RemoteRole recognizes another service.
	RemoteRole = define("remote-role", Rule{
		match:    patterns{lastWord("mailer emailer sender sms notifier gateway provider psp carrier api client")},
		examples: "PaymentGateway", counterexamples: "ClientStore",
	})
	// SupportRole recognizes something that holds no business state.
	SupportRole = define("support-role", Rule{
		match:    patterns{lastWord("log logger metric stats gauge histogram meter tracer span clock limiter lock locker header option setting config hook")},
		examples: "Metrics", counterexamples: "Ledger",
	})
	// InboxRole recognizes a record of processed messages.
	InboxRole = define("inbox-role", Rule{
		match:    patterns{word("inbox dedup* idempot* processed seen handled duplicate messageid eventid recordmessage claimmessage claimevent").unless(word("last"))},
		examples: "Deduper MarkProcessed", counterexamples: "SetLastSeen",
	})
	// RelayMethod recognizes a step of an outbox relay.
	RelayMethod = define("relay-method", Rule{
		match:    patterns{word("undispatched unpublished unsent markdispatched markpublished marksent")},
		examples: "FetchUnsent MarkSent", counterexamples: "MarkPaid",
	})
)

// The methods of those roles.
var (
	// MembershipVerb recognizes a test for a key.
	MembershipVerb = define("membership-verb", Rule{
		match:    patterns{firstWord("contains has exists seen is was already processed handled check"), lastWord("contains has exists")},
		examples: "AlreadyProcessed InboxContains", counterexamples: "MarkSeen",
	})
	// RecordVerb recognizes a call that records a key or event.
	RecordVerb = define("record-verb", Rule{
		match:    patterns{anyWord("add insert mark record remember claim save put set store create append enqueue stage write try reserve acquire register first")},
		examples: "CheckAndMark InboxAdd", counterexamples: "Prune",
	})
	// AppendVerb recognizes a call that adds a row.
	AppendVerb = define("append-verb", Rule{
		match:    patterns{firstWord("insert create append record remember claim post")},
		examples: "AppendEntry", counterexamples: "MarkPaid",
	})
	// TopicParam recognizes the destination of a message.
	TopicParam = define("topic-param", Rule{
		match:    patterns{word("topic queue exchange routingkey eventtype")},
		examples: "queueURL", counterexamples: "subject",
	})
	// DeltaVerb recognizes an addition to a stored amount.
	DeltaVerb = define("delta-verb", Rule{
		match: patterns{firstWord(`add credit debit deposit withdraw increment decrement incr decr increase decrease adjust
			subtract deduct reserve restock award grant top`), word("delta applycredit")},
		examples: "AddBalance TopUp", counterexamples: "SetBalance",
	})
	// AssignVerb recognizes an assignment to a stored field.
	AssignVerb = define("assign-verb", Rule{
		match:    patterns{firstWord("set update save put upsert write store change rename")},
		examples: "SetStatus", counterexamples: "Settle",
	})
	// GuardedWrite recognizes a write that has a condition or a key for duplicates.
	GuardedWrite = define("guarded-write", Rule{
		match:    patterns{word("if unless when once newer compare cas versioned idempot* dedup* expected from prev* old eventid messageid msgid ref reference")},
		examples: "SaveIfNewer idempotencyKey", counterexamples: "Save amount",
	})
	// SendVerb recognizes a call that sends something.
	SendVerb = define("send-verb", Rule{
		match:    patterns{firstWord("send push notify deliver announce raise forward")},
		examples: "SendReceipt", counterexamples: "Sender",
	})
	// ChargeVerb recognizes a request that has a new effect each time.
	ChargeVerb = define("charge-verb", Rule{
		match:    patterns{firstWord("charge refund capture pay payout transfer ship book issue create")},
		examples: "CreateShipment", counterexamples: "Payload",
	})
	// SettleVerb recognizes a call that declares a message done.
	SettleVerb = define("settle-verb", Rule{
		match:    patterns{firstWord("ack acknowledge commit done complete finish"), exact("Delete DeleteMessage MarkDone MarkDelivered")},
		examples: "CommitOffset Acknowledge", counterexamples: "Nack DeleteQueue",
	})
	// QuantityParam recognizes the size of a change.
	QuantityParam = define("quantity-param", Rule{
		match:    patterns{word("amount qty quantity points count units days by n")},
		examples: "amountCents", counterexamples: "price level",
	})
	// LockingRead recognizes a read that locks its rows.
	LockingRead = define("locking-read", Rule{
		match:    patterns{word("forupdate lock locked claim")},
		examples: "GetForUpdate", counterexamples: "Get",
	})
)

// The exact names of members that show the role of a type.
var (
	// RollbackMethods undo a transaction.
	RollbackMethods = []string{"Rollback", "Abort"}
	// StreamReaders take the next message, like a [ReceiveFunc].
	StreamReaders = []string{"Recv"}
	// AckMembers and TopicMembers belong to a message that is received or sent, and
	// StoredMessageMembers to one in an outbox.
	AckMembers           = []string{"Ack"}
	TopicMembers         = []string{"Topic"}
	StoredMessageMembers = []string{"Topic", "Payload"}
)
