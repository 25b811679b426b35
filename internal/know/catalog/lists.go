package catalog

import (
	_ "embed"
	"slices"
	"strings"
	"sync"
)

// A List is a set of names in lists.yaml. It states a property of whole brokers and libraries,
// or of functions that have no entry.
//
// A name matches only in the form that its list takes. That is a bare name, as of a broker, library,
// type, field or method, unless the comment of the list ends with one of these:
//
//	(package)   database/sql        an import path
//	(qualified) sync.Map.Load       an import path, any type, and a name
//	(func)      (*sync.Mutex).Lock  a function as SSA prints it
//	(origin)    slices.Clone        the same without type arguments
//	(library)   sarama.MarkMessage  a library of the catalog, and a function or method
//	(text)      ch.QueueBind        a callee as it is written in the source
//
// SSA prints type arguments, so a generic item of a (func) list needs an open end: "slices.Clone[...".
type List string

// Brokers.
const (
	PartitionedLogs     List = "partitioned-logs"     // keep the order of the messages of one key, even in a replay
	JobRunners          List = "job-runners"          // are the brokers and subscribers whose messages ask for work (bare or func)
	WorkflowEngines     List = "workflow-engines"     // run activities in the order of a workflow
	OffsetBrokers       List = "offset-brokers"       // have no acknowledgement but the commit of an offset
	SessionBrokers      List = "session-brokers"      // pass the messages of any subscription to the handlers of the client
	RetryFlagBrokers    List = "retry-flag-brokers"   // drop a failed message unless its handler also returns true
	MemoryBrokers       List = "memory-brokers"       // are stores that end with the process
	ExchangeBrokers     List = "exchange-brokers"     // route by exchange and key to queues that are bound elsewhere
	SubscriptionBrokers List = "subscription-brokers" // have consumers that name a subscription instead of its topic
	topicFeeds          List = "topic-feeds"          // holds "a>b" if a topic of broker a can feed the queues of b
	PortableBrokers     List = "portable-brokers"     // run on top of any broker
	StoreBrokers        List = "store-brokers"        // are a part of a database, so their package is no sign of a broker
	EmbeddedBrokers     List = "embedded-brokers"     // are servers that a program starts, and then reaches only through a client (package)
)

// Web frameworks and Lambda.
const (
	PendingStatuses      List = "pending-statuses"      // set a status that a later call replaces (func)
	FinalStatuses        List = "final-statuses"        // send their status at once, unless they are PendingStatuses (func)
	StatusReaders        List = "status-readers"        // are named like a response, but only inspect it (func)
	ErrorNotes           List = "error-notes"           // set no status, and leave a failure to middleware (func)
	NotingHandlers       List = "noting-handlers"       // are the types of that middleware (qualified)
	NotingRouters        List = "noting-routers"        // create a router that has none which answers such a failure (func)
	PassiveMiddleware    List = "passive-middleware"    // are the packages whose middleware does not answer it (package)
	LateUseRouters       List = "late-use-routers"      // apply the middleware of Use to earlier routes too (qualified)
	StatusRouters        List = "status-routers"        // answer a nil error with 2xx, unless the result has a Status (func)
	RPCRouters           List = "rpc-routers"           // answer a nil error with 200 (func)
	HeaderMaps           List = "header-maps"           // are the names of the maps that hold the headers of a request
	reflectingFrameworks List = "reflecting-frameworks" // look methods up by reflection (package)
	requestFrameworks    List = "request-frameworks"    // pass it as their Request (package)
	contextFrameworks    List = "context-frameworks"    // pass a request as their Context (package)
	controllerFrameworks List = "controller-frameworks" // create a Controller for each request (package)
	GatewayFields        List = "gateway-fields"        // mark a struct with a Body as a gateway's request to Lambda
	gatewayRequests      List = "gateway-requests"      // are Lambda's own types for such a request
	LambdaEvents         List = "lambda-events"         // declare the events and responses of Lambda (package)
	SyncEvents           List = "sync-events"           // are the other events of Lambda whose caller waits for the answer
	AsyncEvents          List = "async-events"          // are those for which it discards the result
	BatchEvents          List = "batch-events"          // are those for which the result may list failures
	QueueEvents          List = "queue-events"          // are the batches of which only the listed messages come again
)

// The names that the APIs of broker clients share.
const (
	BodyFields      List = "body-fields"       // expose the body of a message
	KeyFields       List = "key-fields"        // expose its ordering key
	HeaderFields    List = "header-fields"     // expose its headers
	ReceivedTypes   List = "received-types"    // are the types that hold a received message (qualified)
	SourceFields    List = "source-fields"     // name the topic or exchange on which it arrived
	TopicOptions    List = "topic-options"     // are the paths of the options that are a whole destination
	TopicParams     List = "topic-params"      // are the names, in lower case, of the parameters that are a destination
	OptionLists     List = "option-lists"      // hold a struct of further options for each topic
	StreamOptions   List = "stream-options"    // name the stream of a subscription; #0 is the first argument of an option
	AckPolicies     List = "ack-policies"      // make a subscription fail if its consumer has another ack policy
	TopicHolders    List = "topic-holders"     // are the fields that are or contain a destination
	TopicFirstFuncs List = "topic-first-funcs" // take a destination first, not counting a context
	TopicAdders     List = "topic-adders"      // subscribe an existing consumer to more topics
	ConsumedTopics  List = "consumed-topics"   // are the options that name what a client consumes
	ProducedTopics  List = "produced-topics"   // are the options that name where a client publishes
	QueueNamers     List = "queue-namers"      // let the broker name a queue that is declared without a name
	RouteDeclarers  List = "route-declarers"   // are the calls, as written, that declare an exchange or binding (text)
	TaskSchedulers  List = "task-schedulers"   // make a job library publish periodically (func)
	PeriodicJobs    List = "periodic-jobs"     // do the same for the job that their function argument returns (func)
	GroupHandlers   List = "group-handlers"    // register one of several handlers that share a subscription (func)
	ChangeStreams   List = "change-streams"    // are the messages that hold the changes of a table, in order for each item
	IndirectTopics  List = "indirect-topics"   // are the libraries and options that name a consumer's topics apart from its subscription call
	RecordIterators List = "record-iterators"  // go through the records of a poll, rather than another collection (func)
	OffsetMarks     List = "offset-marks"      // acknowledge in memory (library)
	OffsetSenders   List = "offset-senders"    // send those marks to the broker (library)
	ResumeOptions   List = "resume-options"    // make a stream start at a stored position
	LifetimeOptions List = "lifetime-options"  // show that the author has decided how long an AMQP message lasts
	InertMethods    List = "inert-methods"     // neither send nor settle a message (bare or library)
	InertTypes      List = "inert-types"       // have the names of a producer or consumer, or of its methods, but need no entries (qualified)
	QueueCommands   List = "queue-commands"    // are the methods of Redis clients that may do so without an entry
	ListTakers      List = "list-takers"       // are those that take an element from a list
)

// Job queues that give each job a new ID.
const (
	JobIDs           List = "job-ids"            // are the fields and functions that yield the ID of the running job (qualified)
	jobQueues        List = "job-queues"         // are the packages in which every publish adds a job (package)
	jobEnqueuers     List = "job-enqueuers"      // are the methods that do so in others (qualified)
	UniqueJobOptions List = "unique-job-options" // make a queue reject a duplicate
	JobConstructors  List = "job-constructors"   // take the kind of a job first and its options last (qualified)
	TypedJobs        List = "typed-jobs"         // are generic types whose type argument is the kind of the job (qualified)
	JobHolders       List = "job-holders"        // are the types that hold a job that is to be enqueued (qualified)
	DatabaseQueues   List = "database-queues"    // are the brokers that keep their jobs in the service's own database
)

// Stores. A library is named as in its catalog file.
const (
	conflictDetectors     List = "conflict-detectors"     // abort one of two transactions that update what both have read
	abortingDrivers       List = "aborting-drivers"       // are for PostgreSQL, where a failed statement aborts the transaction
	PostgresDrivers       List = "postgres-drivers"       // are the packages that connect database/sql or an ORM to PostgreSQL (package)
	OtherSQLDrivers       List = "other-sql-drivers"      // are those for the servers whose transactions outlast a failed statement (package)
	Connections           List = "connections"            // are the names of the types whose statements join the transaction begun on them
	ContextTransactions   List = "context-transactions"   // run a statement in the transaction of its context, unless its builder has one (package)
	InertStoreMethods     List = "inert-store-methods"    // change no stored data, although they can fail or take a context
	SerializableLibraries List = "serializable-libraries" // start only serializable transactions
	ReplacingLibraries    List = "replacing-libraries"    // are for stores in which INSERT replaces the row
	RowCopiers            List = "row-copiers"            // load rows in bulk, given a table, columns and rows (library)
	CopyRenderers         List = "copy-renderers"         // return a COPY statement for the table and columns that they take last (func)
	SQLRenderers          List = "sql-renderers"          // return the text and operands of a query builder
	SortMethods           List = "sort-methods"           // give a query, or its options, an order
	QueryExtenders        List = "query-extenders"        // are the methods that may add any clause to a query
	NullableValues        List = "nullable-values"        // are the fields that hold the value of a type such as sql.NullTime
	OrMethods             List = "or-methods"             // join a condition to a query with OR
	NegatingMethods       List = "negating-methods"       // add the negation of a condition to a query
	SquirrelDataMethods   List = "squirrel-data-methods"  // only add assignments or rows
	PreparedStatements    List = "prepared-statements"    // are the names of the drivers' types
	StatementTypes        List = "statement-types"        // hold a whole statement, which may be of any kind (qualified)
	LockingClauses        List = "locking-clauses"        // are the types of clause that stand for FOR UPDATE
	GormHooks             List = "gorm-hooks"             // receive the transaction of a write
	BunHooks              List = "bun-hooks"              // may change the row of any write
	HookOperands          List = "hook-operands"          // are the names of the types that bun passes to the hooks around a write
	GormObservers         List = "gorm-observers"         // are the plugins that only trace or measure statements (package)
	DocumentKeys          List = "document-keys"          // are the names under which a document holds its key
	DocumentPairFields    List = "document-pair-fields"   // belong to a MongoDB key-value pair, not to its document
	ExcludingOperators    List = "excluding-operators"    // are the MongoDB operators that exclude values by order or inequality
	NegatingOperators     List = "negating-operators"     // are those that negate a test
	ExpressionTypes       List = "expression-types"       // hold SQL rather than data (qualified)
	ExpressionMethods     List = "expression-methods"     // let a type of the module render SQL
	ExpressionFuncs       List = "expression-funcs"       // make an expression of a text and its arguments
	MutableBuilders       List = "mutable-builders"       // are the libraries whose builders change in place
	ColumnSetters         List = "column-setters"         // take a column, and then the SQL of its value (library)
	ClauseTakers          List = "clause-takers"          // take clauses or assignments as values (library)
	EntityLoaders         List = "entity-loaders"         // load their entity, although they are no reads (library)
	RowInitializers       List = "row-initializers"       // fill their entity from the query if there is no row (library)
	ForcingSaves          List = "forcing-saves"          // ignore their condition, unless columns are selected (qualified)
	DocumentReferences    List = "document-references"    // are the keys of what their methods store (qualified)
	KeyedEntries          List = "keyed-entries"          // hold a value with its key, in the field Key (qualified)
	KeyAllocators         List = "key-allocators"         // return a key that no stored value has (qualified)
	ColumnQualifiers      List = "column-qualifiers"      // put the name of the table before a column (func)
	QueryOptions          List = "query-options"          // may precede the arguments of a statement
	NameBinders           List = "name-binders"           // resolve named placeholders before a statement runs (library)
	AddingOperators       List = "adding-operators"       // are the MongoDB updates that compute from the old value
	AddingExpressions     List = "adding-expressions"     // do so in a pipeline
	ChoosingExpressions   List = "choosing-expressions"   // let a pipeline keep the old value
	SettlingOperators     List = "settling-operators"     // are the MongoDB updates that can be repeated
	FieldTransforms       List = "field-transforms"       // merge a value into a field of a Firestore document
	AttributeNumbers      List = "attribute-numbers"      // are the types, fields and methods that make a number in DynamoDB
	ExpressionBuilders    List = "expression-builders"    // build the expressions of such a request (package)
	RequestPartHolders    List = "request-part-holders"   // are the types that wrap one part of a request to DynamoDB
	WritingCommands       List = "writing-commands"       // make a MongoDB command or aggregation write
	WritingBuilders       List = "writing-builders"       // are the types of query that write within a WITH clause
	SavepointSetters      List = "savepoint-setters"      // may set a savepoint, although they begin no transaction (library)
	TxPropagators         List = "tx-propagators"         // take options that decide in which transaction their callback runs, if in any (library)
	RowScanners           List = "row-scanners"           // are the methods that fail if their statement returns no row
	BatchQueuers          List = "batch-queuers"          // add a statement to a batch, which runs when it is sent (library)
	BatchSenders          List = "batch-senders"          // send such a batch, whose results are then read one by one (library)
	BatchBeginners        List = "batch-beginners"        // make a batch begin a transaction that outlasts it (library)
	BufferedWrites        List = "buffered-writes"        // return while the write is only in memory (qualified)
	PanickingWrites       List = "panicking-writes"       // panic if they fail (library)
	BoolClaims            List = "bool-claims"            // are the methods that claim a key, and whose reply holds a bool
	CountingAdds          List = "counting-adds"          // are the methods that add to a set, and answer with the number of new members
	ListPushes            List = "list-pushes"            // are the methods that add to a list of Redis (text)
	ListTrims             List = "list-trims"             // are those that cut it to a length (text)
	ListPops              List = "list-pops"              // are those that take an entry from it (text)
	IfAbsentCalls         List = "if-absent-calls"        // are the claims, as written, that answer false if their key exists (text)
	SessionScopes         List = "session-scopes"         // run a callback in a new session (library)
	TableSetters          List = "table-setters"          // replace the table of the model (library)
	RowReturners          List = "row-returners"          // are the writes that return the stored document (library)
	PoolOpeners           List = "pool-openers"           // open a pool of an SQL database (func)
	PoolBorrowers         List = "pool-borrowers"         // run a callback outside any transaction (library)
	SessionStarters       List = "session-starters"       // return a new session (library)
	AtomicPipelines       List = "atomic-pipelines"       // wrap Redis commands in MULTI/EXEC
	ReplyTypes            List = "reply-types"            // hold the reply to a Redis command
	MemberFields          List = "member-fields"          // hold the member of a sorted set
	GoMigrations          List = "go-migrations"          // take the up and down functions of a migration last (origin)
	CommandSenders        List = "command-senders"        // are the methods of Redis clients that take a command as an argument
)

// Libraries without an effect on a database or broker.
const (
	ErrorConstructors  List = "error-constructors"  // return a new error (origin)
	ErrorJoiners       List = "error-joiners"       // return an error if any argument is one (origin)
	Servers            List = "servers"             // serve requests until the program ends (func)
	HTTPRequests       List = "http-requests"       // send a request and wait for its response (func)
	BlockingFuncs      List = "blocking-funcs"      // return only when their work is over, if they have no result but an error
	SetupPackages      List = "setup-packages"      // have no other function that lasts as long as a program (package)
	TimerStarts        List = "timer-starts"        // start a wait for the time (func)
	MembershipTests    List = "membership-tests"    // report whether a value is one of the given ones (func)
	LogFuncs           List = "log-funcs"           // only write a log (func)
	RowPlumbing        List = "row-plumbing"        // decode rows, build errors or wait, and pass nothing out of the process (func)
	LogEntries         List = "log-entries"         // are the entries of chaining loggers, as in log.Fatal().Msg(text) (qualified)
	FatalLevels        List = "fatal-levels"        // start an entry that ends the goroutine
	exitingLoggers     List = "exiting-loggers"     // exit or panic in the functions that start with Fatal or Panic (package)
	ExitFuncs          List = "exit-funcs"          // end the program or goroutine (qualified)
	RequestWrappers    List = "request-wrappers"    // are the names of types that hold a request and its response
	RPCOptions         List = "rpc-options"         // are the variadic parameters that mark a remote call (qualified)
	OAuthFuncs         List = "oauth-funcs"         // are part of an OAuth login (func)
	InterfaceProviders List = "interface-providers" // make a container convert a constructor's results to an interface (func)
	ContainerClones    List = "container-clones"    // return a slice, map or iterator with the elements of their arguments (func)
	ContainerCopies    List = "container-copies"    // add the elements of their second argument to the first (func)
	StartupFrameworks  List = "startup-frameworks"  // run the functions that they are given once, as the program starts (qualified)
	MustFuncs          List = "must-funcs"          // panic if the argument before their message is an error or false (origin)
	Gates              List = "gates"               // ask a limiter, semaphore, lock or breaker for permission to go on (func)
	ConcurrencyLimits  List = "concurrency-limits"  // admit as many goroutines or deliveries at once as their first argument says (func)
	CancelableContexts List = "cancelable-contexts" // derive a context that ends when the code cancels it (func)
	ContextOptions     List = "context-options"     // make an option that gives a context to a call (func)
	DerivedContexts    List = "derived-contexts"    // return a context that ends with the one that they are given (func)
	ContextIgnorers    List = "context-ignorers"    // publish even if their context has ended, at least in some versions (library)
	RequestCopiers     List = "request-copiers"     // return an HTTP request with another context (func)
	GateStates         List = "gate-states"         // only tell whether it would refuse, unless they take a function (func)
	Counters           List = "counters"            // change a number in a key-value store, as a rate limiter does (library)
	ProviderClients    List = "provider-clients"    // call other services, such as those that send webhooks (func or qualified)
	FetchMethods       List = "fetch-methods"       // are their methods that only fetch data
	MemoryCaches       List = "memory-caches"       // are packages that keep values by key in the process (package)
	CacheClaims        List = "cache-claims"        // are their methods that set a key unless it is set (qualified)
	CacheReads         List = "cache-reads"         // are those that look a key up (qualified)
	CacheWrites        List = "cache-writes"        // are those that set it (qualified)
	CacheDeletes       List = "cache-deletes"       // are those that remove it (qualified)
	PlainIterators     List = "plain-iterators"     // are packages whose iterators only go through their operands (package)
	CallGenerators     List = "call-generators"     // generate calls of the functions that they are given (package)
	StateMachines      List = "state-machines"      // validate state transitions (func)
	MetricNameParts    List = "metric-name-parts"   // are the options that form a metric's name
)

// How libraries report and pass on the outcome of a call.
const (
	ConflictErrors   List = "conflict-errors"    // are the names, codes and texts, in lower case, of a violated key or condition
	ContentionErrors List = "contention-errors"  // are those of a clash with another transaction, which a retry overcomes
	MissingRowErrors List = "missing-row-errors" // are those of a row that was not found
	OutageErrors     List = "outage-errors"      // are those of a passing failure
	UnsentErrorTests List = "unsent-error-tests" // are true only for an error that precedes the sending of any data (func)
	ServerErrors     List = "server-errors"      // are the types, and the methods of interfaces, of any error that a client returns (bare or qualified)
	ErrorFuncs       List = "error-funcs"        // are the functions of package errors and its replacements (func)
	RPCStatusFuncs   List = "rpc-status-funcs"   // return the gRPC status of an error, or its code (qualified)
	RPCRequestCodes  List = "rpc-request-codes"  // are the codes of gRPC that blame the request, which no outage has
	PermanentErrors  List = "permanent-errors"   // tell a retry that an error will not go away (qualified, without a major version)
	ErrorCodeFuncs   List = "error-code-funcs"   // return the kind of the error that they are given (qualified)
	SingleRowReaders List = "single-row-readers" // fail if there is no row (origin)
	PresenceTests    List = "presence-tests"     // report whether a read has found what their receiver stands for (func)
	LateFailers      List = "late-failers"       // may return no error, and a result that then reports a failure (origin)
	CursorErrors     List = "cursor-errors"      // return the failure of their query, and no error of their own (origin)
	CursorAdvancers  List = "cursor-advancers"   // move to the next row of a result, if they return a bool (origin)
	NextOffsetAcks   List = "next-offset-acks"   // take the offset of the next message to read (library)
	RowCounters      List = "row-counters"       // store a number of rows through their last argument (origin)
	PartialRollbacks List = "partial-rollbacks"  // return to a savepoint, after which the transaction goes on (origin)
	BatchPolls       List = "batch-polls"        // return many records, and the next call starts after the last of them (library)
	Pipelines        List = "pipelines"          // are the interfaces whose methods only queue a command (qualified)
	PipelineRunners  List = "pipeline-runners"   // send the queued commands and return their error (qualified)
	ResultHolders    List = "result-holders"     // return the place in which the next statement leaves its row count (origin)
	ReplyFields      List = "reply-fields"       // are the fields of a result that tell its outcome, and hold no column
	UnrelatedAnswers List = "unrelated-answers"  // are the bools and numbers of a result that do not tell its outcome
	PositionFields   List = "position-fields"    // are the parts that differ if the same message is published again
	AttemptFields    List = "attempt-fields"     // are the parts of an envelope that differ in a redelivery
	DeliveryReports  List = "delivery-reports"   // are the types in which a channel tells that a publish was refused (qualified)
	SuccessReports   List = "success-reports"    // are those that it yields only for an accepted one (qualified)
	PureFuncs        List = "pure-funcs"         // do not change their arguments (origin)
	RequeuingClosers List = "requeuing-closers"  // return the unacknowledged messages to their queue (func)
	ConsumerResets   List = "consumer-resets"    // make a consumer read a message again (text)
	Repliers         List = "repliers"           // answer the sender of a request (func)
)

// The standard library, and general-purpose libraries that extend it.
const (
	MemoryQueues       List = "memory-queues"       // keep a value for other code to take (func)
	ReflectiveCalls    List = "reflective-calls"    // call the function that their receiver holds (func)
	ValueReflectors    List = "value-reflectors"    // return the reflection of their argument (qualified)
	JSONEncoders       List = "json-encoders"       // write their second operand to a stream (func)
	CryptoFuncs        List = "crypto-funcs"        // belong to the crypto packages (func)
	SecretComparers    List = "secret-comparers"    // compare two values in constant time (func)
	HMACFuncs          List = "hmac-funcs"          // start the computation of a signature (func)
	RandomReaders      List = "random-readers"      // are the variables that yield random bytes (qualified)
	RepeatingSources   List = "repeating-sources"   // have times and random numbers that may repeat (package)
	FormattingPackages List = "formatting-packages" // print all of their operands (package)
	printingPackages   List = "printing-packages"   // at most log, or build a text or an error, except in Fprint (package)
	InMemoryPackages   List = "in-memory-packages"  // at most compute, wait or log (package)
	ProcessLocks       List = "process-locks"       // do not exclude other processes (func)
	NetworkProbes      List = "network-probes"      // return what another host answers, or a connection to it (func)
	ResolverMethods    List = "resolver-methods"    // query the DNS, also through an interface for net.Resolver
	FileWrites         List = "file-writes"         // create or replace a file (func)
	SocketWrites       List = "socket-writes"       // send data on a network connection (func or qualified)
	SortFuncs          List = "sort-funcs"          // sort a list (origin)
	TimeRounders       List = "time-rounders"       // are the methods of package time that lower the precision
	SumFuncs           List = "sum-funcs"           // add up their arguments, or the elements of a list (origin)
	ProductFuncs       List = "product-funcs"       // multiply or divide their receiver by their argument (origin)
	FoldFuncs          List = "fold-funcs"          // take a list, a function that combines a value with an element, and the first value (origin)
	ExtremumFuncs      List = "extremum-funcs"      // return the greatest or least of their arguments, or of a list (func)
	DurationFuncs      List = "duration-funcs"      // compute a time or number from the duration that they take last (func)
	ConnectingPackages List = "connecting-packages" // reach the network or a SQL database (package)
	connectionTypes    List = "connection-types"    // are their types that are a connection, or make one
	CommonStdRoots     List = "common-std-roots"    // are the packages whose interface calls are not resolved
	inertStdPackages   List = "inert-std-packages"  // only compute values or log; a root includes the packages below it (package)
)

// The IDs by which a broker drops the copies of a message.
const (
	MessageIDPackages    List = "message-id-packages"   // are the clients that send such an ID (package)
	MessageIDHolders     List = "message-id-holders"    // are their messages, headers and options that can hold it (qualified)
	MessageIDSetters     List = "message-id-setters"    // are the functions, methods and fields that set it, as package.Name, and its headers
	SequenceChecks       List = "sequence-checks"       // are the options that refuse a copy by its place in the stream, as package.Name, and their headers
	ContentDeduplicators List = "content-deduplicators" // are the brokers that may compare the bodies of messages without it
)

// The sources of values that differ in each call. A library is named by the last element of its import path.
const (
	ClockAndRandomPackages List = "clock-and-random-packages" // are those of the standard library (package)
	ClockAndRandomFuncs    List = "clock-and-random-funcs"    // are their functions and methods that return such a value, as package.Name
	UUIDLibraries          List = "uuid-libraries"            // make UUIDs
	UUIDGenerators         List = "uuid-generators"           // are their functions that do so
	NameBasedUUIDs         List = "name-based-uuids"          // are those among them that only hash their input
	SortableIDs            List = "sortable-ids"              // are the generators whose IDs grow with the time (func)
	IDLibraries            List = "id-libraries"              // make other IDs
	IDGenerators           List = "id-generators"             // are their functions that do so, as library.Name
)

// The sources of values that differ between instances of a service, or connections to it.
const (
	InstanceFuncs     List = "instance-funcs"     // return the host or process, as package.Name
	InstanceVariables List = "instance-variables" // are the variables of the environment that name it
	PeerFuncs         List = "peer-funcs"         // return the address of a client, as package.Type.Name
	PeerHeaders       List = "peer-headers"       // hold that address, in lower case
)

//go:embed lists.yaml
var listsFile []byte

// A listItem is a text that other text may precede or follow, as marked by "...".
type listItem struct {
	text             string
	anyStart, anyEnd bool
}

// lists returns the contents of lists.yaml. A test checks that it has exactly the lists above.
var lists = sync.OnceValue(func() map[List][]listItem {
	p, all := &problems{file: "lists.yaml"}, map[List][]listItem{}
	for _, list := range p.mapping(p.parseDocument(listsFile), "the file") {
		name := List(list.key)
		for _, pattern := range p.texts(list) {
			text, anyStart := strings.CutPrefix(pattern, "...")
			text, anyEnd := strings.CutSuffix(text, "...")
			all[name] = append(all[name], listItem{text: text, anyStart: anyStart, anyEnd: anyEnd})
		}
	}
	if err := p.err(); err != nil {
		panic(err) // the file is embedded, so any test finds this
	}
	return all
})

// Has reports whether name matches an item of l.
func (l List) Has(name string) bool {
	return slices.ContainsFunc(lists()[l], func(item listItem) bool {
		switch {
		case item.anyStart && item.anyEnd:
			return strings.Contains(name, item.text)
		case item.anyStart:
			return strings.HasSuffix(name, item.text)
		case item.anyEnd:
			return strings.HasPrefix(name, item.text)
		}
		return name == item.text
	})
}
