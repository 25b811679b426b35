package heuristic

// This file holds the rules about code whose other half is not in the module: interfaces
// without an implementation, and functions without a caller.

// The signs of a handler.
var (
	EventType = define(Rule{
		ID: "event-type", Subject: Type, Label: "an event",
		match:    patterns{lastWord("event evt message msg delivery envelope paid sent made sold withdrawn"), suffix("ed").unless(lastWord("feed seed speed embed"))},
		examples: "OrderEvent PaymentSucceeded InvoicePaid events", counterexamples: "Order NewsFeed EventStore",
	})
	EventVariable = define(Rule{
		ID: "event-variable", Subject: Variable, Label: "an event",
		match:    patterns{exact("e ev evt event events m msg msgs message messages delivery deliveries")},
		examples: "evt", counterexamples: "req cmd",
	})
	PayloadVariable = define(Rule{
		ID: "payload-variable", Subject: Variable, Label: "an encoded event",
		match:    patterns{exact("msg message event payload body raw data")},
		examples: "payload", counterexamples: "image",
	})
	ReactionFunc = define(Rule{
		ID: "reaction-func", Subject: Function, Label: "a function that reacts to its argument",
		match:    patterns{firstWord("on when handle process consume receive apply project"), lastWord("handler consumer subscriber listener worker")},
		examples: "OnPaid applyCredit NewCreditHandler", counterexamples: "Deposit Online",
	})
	RequestType = define(Rule{
		ID: "request-type", Subject: Type, Label: "an argument that no broker delivers",
		match:    patterns{lastWord("request req query input params args options config form")},
		examples: "TransferRequest", counterexamples: "Reading",
	})
	ConsumerType = define(Rule{
		ID: "consumer-type", Subject: Type, Label: "a type whose methods handle events",
		match:    patterns{lastWord("handler consumer subscriber listener worker processor projector projection")},
		examples: "BillingConsumer", counterexamples: "OrderService",
	})
)

// The roles of an interface, by its name or that of its variable.
var (
	BrokerRole = define(Rule{
		ID: "broker-role", Subject: Type, Label: "a broker",
		match:    patterns{lastWord("queue broker bus producer publisher consumer subscriber subscription pubsub mq kafka nats sqs topic stream")},
		examples: "EventBus", counterexamples: "QueueStore",
	})
	DatabaseRole = define(Rule{
		ID: "database-role", Subject: Type, Label: "a database",
		match:    patterns{lastWord("db tx txn transaction uow unitofwork ledger table inventory queries readmodel")},
		examples: "AccountDB UnitOfWork", counterexamples: "Feedback",
	})
	TxRole = define(Rule{
		ID: "tx-role", Subject: Type, Label: "an open transaction",
		match:    patterns{suffix("Tx Txn Transaction"), exact("tx")},
		examples: "AccountTx", counterexamples: "TxManager Transactions DBTX",
	})
	CollectionRole = define(Rule{
		ID: "collection-role", Subject: Type, Label: "a collection of entities",
		match:    patterns{suffix("s").and(longName).unless(suffix("ss us"))},
		examples: "Accounts", counterexamples: "Progress Status s",
	})
	RemoteRole = define(Rule{
		ID: "remote-role", Subject: Type, Label: "another service",
		match:    patterns{lastWord("mailer emailer sender sms notifier gateway provider psp carrier api client")},
		examples: "PaymentGateway", counterexamples: "ClientStore",
	})
	SupportRole = define(Rule{
		ID: "support-role", Subject: Type, Label: "something that holds no business state",
		match:    patterns{lastWord("log logger metric stats gauge histogram meter tracer span clock limiter lock locker header option setting config hook")},
		examples: "Metrics", counterexamples: "Ledger",
	})
	InboxRole = define(Rule{
		ID: "inbox-role", Subject: Type, Label: "a record of processed messages",
		match:    patterns{word("inbox dedup* idempot* processed seen handled duplicate messageid eventid recordmessage claimmessage claimevent").unless(word("last"))},
		examples: "Deduper MarkProcessed", counterexamples: "SetLastSeen",
	})
	RelayMethod = define(Rule{
		ID: "relay-method", Subject: Function, Label: "a step of an outbox relay",
		match:    patterns{word("undispatched unpublished unsent markdispatched markpublished marksent")},
		examples: "FetchUnsent MarkSent", counterexamples: "MarkPaid",
	})
)

// The methods of those roles.
var (
	MembershipVerb = define(Rule{
		ID: "membership-verb", Subject: Function, Label: "a test for a key",
		match:    patterns{firstWord("contains has exists seen is was already processed handled check"), lastWord("contains has exists")},
		examples: "AlreadyProcessed InboxContains", counterexamples: "MarkSeen",
	})
	RecordVerb = define(Rule{
		ID: "record-verb", Subject: Function, Label: "a call that records a key or event",
		match:    patterns{anyWord("add insert mark record remember claim save put set store create append enqueue stage write try reserve acquire register first")},
		examples: "CheckAndMark InboxAdd", counterexamples: "Prune",
	})
	AppendVerb = define(Rule{
		ID: "append-verb", Subject: Function, Label: "a call that adds a row",
		match:    patterns{firstWord("insert create append record remember claim post")},
		examples: "AppendEntry", counterexamples: "MarkPaid",
	})
	TopicParam = define(Rule{
		ID: "topic-param", Subject: Variable, Label: "the destination of a message",
		match:    patterns{word("topic queue exchange routingkey eventtype")},
		examples: "queueURL", counterexamples: "subject",
	})
	DeltaVerb = define(Rule{
		ID: "delta-verb", Subject: Function, Label: "an addition to a stored amount",
		match: patterns{firstWord(`add credit debit deposit withdraw increment decrement incr decr increase decrease adjust
			subtract deduct reserve restock award grant top`), word("delta applycredit")},
		examples: "AddBalance TopUp", counterexamples: "SetBalance",
	})
	AssignVerb = define(Rule{
		ID: "assign-verb", Subject: Function, Label: "an assignment to a stored field",
		match:    patterns{firstWord("set update save put upsert write store change rename")},
		examples: "SetStatus", counterexamples: "Settle",
	})
	GuardedWrite = define(Rule{
		ID: "guarded-write", Subject: Function, Label: "a write that has a condition or a key for duplicates",
		match:    patterns{word("if unless when once newer compare cas versioned idempot* dedup* expected from prev* old eventid messageid msgid ref reference")},
		examples: "SaveIfNewer idempotencyKey", counterexamples: "Save amount",
	})
	SendVerb = define(Rule{
		ID: "send-verb", Subject: Function, Label: "a call that sends something",
		match:    patterns{firstWord("send push notify deliver announce raise forward")},
		examples: "SendReceipt", counterexamples: "Sender",
	})
	ChargeVerb = define(Rule{
		ID: "charge-verb", Subject: Function, Label: "a request that has a new effect each time",
		match:    patterns{firstWord("charge refund capture pay payout transfer ship book issue create")},
		examples: "CreateShipment", counterexamples: "Payload",
	})
	SettleVerb = define(Rule{
		ID: "settle-verb", Subject: Function, Label: "a call that declares a message done",
		match:    patterns{firstWord("ack acknowledge commit done complete finish"), exact("Delete DeleteMessage MarkDone MarkDelivered")},
		examples: "CommitOffset Acknowledge", counterexamples: "Nack DeleteQueue",
	})
	QuantityParam = define(Rule{
		ID: "quantity-param", Subject: Variable, Label: "the size of a change",
		match:    patterns{word("amount qty quantity points count units days by n")},
		examples: "amountCents", counterexamples: "price level",
	})
	LockingRead = define(Rule{
		ID: "locking-read", Subject: Function, Label: "a read that locks its rows",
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
