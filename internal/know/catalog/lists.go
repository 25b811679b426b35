package catalog

import (
	_ "embed"
	"slices"
	"strings"
	"sync"
)

// A List is a set of names in lists.yaml. It states a property of whole brokers and libraries,
// or of functions that have no entry.
type List string

// Brokers.
const (
	PartitionedLogs     List = "partitioned-logs"     // keep the order of the messages of one key, even in a replay
	JobRunners          List = "job-runners"          // are the brokers and subscribers whose messages ask for work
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
)

// Web frameworks and Lambda.
const (
	PendingStatuses   List = "pending-statuses"   // set a status that a later call replaces
	FinalStatuses     List = "final-statuses"     // send their status at once, unless they are PendingStatuses
	StatusReaders     List = "status-readers"     // are named like a response, but only inspect it
	ErrorNotes        List = "error-notes"        // set no status, and leave a failure to middleware
	NotingHandlers    List = "noting-handlers"    // are the types of that middleware
	NotingRouters     List = "noting-routers"     // create a router that has none which answers such a failure
	PassiveMiddleware List = "passive-middleware" // are the packages whose middleware does not answer it
	LateUseRouters    List = "late-use-routers"   // apply the middleware of Use to earlier routes too
	StatusRouters     List = "status-routers"     // answer a nil error with 2xx, unless the result has a Status
	RPCRouters        List = "rpc-routers"        // answer a nil error with 200
	HeaderMaps        List = "header-maps"        // are the names of the maps that hold the headers of a request
	GatewayFields     List = "gateway-fields"     // mark a struct with a Body as a gateway's request to Lambda
	SyncEvents        List = "sync-events"        // are the other events of Lambda whose caller waits for the answer
	AsyncEvents       List = "async-events"       // are those for which it discards the result
	BatchEvents       List = "batch-events"       // are those for which the result may list failures
	QueueEvents       List = "queue-events"       // are the batches of which only the listed messages come again
)

// The names that the APIs of broker clients share.
const (
	BodyFields      List = "body-fields"       // expose the body of a message
	KeyFields       List = "key-fields"        // expose its ordering key
	HeaderFields    List = "header-fields"     // expose its headers
	ReceivedTypes   List = "received-types"    // are the types that hold a received message
	SourceFields    List = "source-fields"     // name the topic or exchange on which it arrived
	TopicOptions    List = "topic-options"     // are the paths of the options that are a whole destination
	OptionLists     List = "option-lists"      // hold a struct of further options for each topic
	StreamOptions   List = "stream-options"    // name the stream of a subscription; #0 is the first argument of an option
	AckPolicies     List = "ack-policies"      // make a subscription fail if its consumer has another ack policy
	TopicHolders    List = "topic-holders"     // are the fields that are or contain a destination
	TopicFirstFuncs List = "topic-first-funcs" // take a destination first, not counting a context
	TopicAdders     List = "topic-adders"      // subscribe an existing consumer to more topics
	ConsumedTopics  List = "consumed-topics"   // are the options that name what a client consumes
	ProducedTopics  List = "produced-topics"   // are the options that name where a client publishes
	QueueNamers     List = "queue-namers"      // let the broker name a queue that is declared without a name
	RouteDeclarers  List = "route-declarers"   // are the calls, as written, that declare an exchange or binding
	TaskSchedulers  List = "task-schedulers"   // make a job library publish periodically
	PeriodicJobs    List = "periodic-jobs"     // do the same for the job that their function argument returns
	GroupHandlers   List = "group-handlers"    // register one of several handlers that share a subscription
	ChangeStreams   List = "change-streams"    // are the messages that hold the changes of a table, in order for each item
	IndirectTopics  List = "indirect-topics"   // are the libraries and options that name a consumer's topics apart from its subscription call
	RecordIterators List = "record-iterators"  // go through the records of a poll, rather than another collection
	OffsetMarks     List = "offset-marks"      // acknowledge in memory; as library.Method
	OffsetSenders   List = "offset-senders"    // send those marks to the broker
	ResumeOptions   List = "resume-options"    // make a stream start at a stored position
	InertMethods    List = "inert-methods"     // neither send nor settle a message; as Method or library.Method
	QueueCommands   List = "queue-commands"    // are the methods of Redis clients that may do so without an entry
)

// Job queues that give each job a new ID.
const (
	JobIDs           List = "job-ids"            // are the fields and functions that yield the ID of the running job
	jobQueues        List = "job-queues"         // are the packages in which every publish adds a job
	jobEnqueuers     List = "job-enqueuers"      // are the methods that do so in others
	UniqueJobOptions List = "unique-job-options" // make a queue reject a duplicate
	JobConstructors  List = "job-constructors"   // take the kind of a job first and its options last
	TypedJobs        List = "typed-jobs"         // are generic types whose type argument is the kind of the job
	JobHolders       List = "job-holders"        // are the types that hold a job that is to be enqueued
	DatabaseQueues   List = "database-queues"    // are the brokers that keep their jobs in the service's own database
)

// Stores. A library is named as in its catalog file.
const (
	conflictDetectors     List = "conflict-detectors"     // abort one of two transactions that update what both have read
	abortingDrivers       List = "aborting-drivers"       // are for PostgreSQL, where a failed statement aborts the transaction
	PostgresDrivers       List = "postgres-drivers"       // are the packages that connect database/sql or an ORM to PostgreSQL
	OtherSQLDrivers       List = "other-sql-drivers"      // are those for the servers whose transactions outlast a failed statement
	Connections           List = "connections"            // are the names of the types whose statements join the transaction begun on them
	SerializableLibraries List = "serializable-libraries" // start only serializable transactions
	ReplacingLibraries    List = "replacing-libraries"    // are for stores in which INSERT replaces the row
	RowCopiers            List = "row-copiers"            // load rows in bulk, given a table, columns and rows; as library.Method
	CopyRenderers         List = "copy-renderers"         // return a COPY statement for the table and columns that they take last
	SQLRenderers          List = "sql-renderers"          // return the text and operands of a query builder
	SquirrelDataMethods   List = "squirrel-data-methods"  // only add assignments or rows
	PreparedStatements    List = "prepared-statements"    // are the names of the drivers' types
	LockingClauses        List = "locking-clauses"        // are the types of clause that stand for FOR UPDATE
	GormHooks             List = "gorm-hooks"             // receive the transaction of a write
	BunHooks              List = "bun-hooks"              // may change the row of any write
	GormObservers         List = "gorm-observers"         // are the plugins that only trace or measure statements
	DocumentKeys          List = "document-keys"          // are the names under which a document holds its key
	DocumentPairFields    List = "document-pair-fields"   // belong to a MongoDB key-value pair, not to its document
	ExcludingOperators    List = "excluding-operators"    // are the MongoDB operators that exclude values by order or inequality
	NegatingOperators     List = "negating-operators"     // are those that negate a test
	ExpressionTypes       List = "expression-types"       // hold SQL rather than data
	ExpressionMethods     List = "expression-methods"     // let a type of the module render SQL
	ExpressionFuncs       List = "expression-funcs"       // make an expression of a text and its arguments
	MutableBuilders       List = "mutable-builders"       // are the libraries whose builders change in place
	ColumnSetters         List = "column-setters"         // take a column, and then the SQL of its value
	ClauseTakers          List = "clause-takers"          // take clauses or assignments as values
	EntityLoaders         List = "entity-loaders"         // load their entity, although they are no reads
	RowInitializers       List = "row-initializers"       // fill their entity from the query if there is no row
	ForcingSaves          List = "forcing-saves"          // ignore their condition, unless columns are selected
	ColumnQualifiers      List = "column-qualifiers"      // put the name of the table before a column
	QueryOptions          List = "query-options"          // may precede the arguments of a statement
	NameBinders           List = "name-binders"           // resolve named placeholders before a statement runs
	AddingOperators       List = "adding-operators"       // are the MongoDB updates that compute from the old value
	AddingExpressions     List = "adding-expressions"     // do so in a pipeline
	ChoosingExpressions   List = "choosing-expressions"   // let a pipeline keep the old value
	SettlingOperators     List = "settling-operators"     // are the MongoDB updates that can be repeated
	FieldTransforms       List = "field-transforms"       // merge a value into a field of a Firestore document
	WritingCommands       List = "writing-commands"       // make a MongoDB command or aggregation write
	WritingBuilders       List = "writing-builders"       // are the types of query that write within a WITH clause
	SavepointSetters      List = "savepoint-setters"      // may set a savepoint, although they begin no transaction
	RowScanners           List = "row-scanners"           // are the methods that fail if their statement returns no row
	BatchQueuers          List = "batch-queuers"          // add a statement to a batch, which runs when it is sent
	BatchBeginners        List = "batch-beginners"        // make a batch begin a transaction that outlasts it
	PanickingWrites       List = "panicking-writes"       // panic if they fail
	BoolClaims            List = "bool-claims"            // are the methods that claim a key, and whose reply holds a bool
	IfAbsentCalls         List = "if-absent-calls"        // are the claims, as written, that answer false if their key exists
	SessionScopes         List = "session-scopes"         // run a callback in a new session
	TableSetters          List = "table-setters"          // replace the table of the model
	RowReturners          List = "row-returners"          // are the writes that return the stored document
	PoolBorrowers         List = "pool-borrowers"         // run a callback outside any transaction
	SessionStarters       List = "session-starters"       // return a new session
	AtomicPipelines       List = "atomic-pipelines"       // wrap Redis commands in MULTI/EXEC
	ReplyTypes            List = "reply-types"            // hold the reply to a Redis command
	MemberFields          List = "member-fields"          // hold the member of a sorted set
	GoMigrations          List = "go-migrations"          // take the up and down functions of a migration last
	CommandSenders        List = "command-senders"        // are the methods of Redis clients that take a command as an argument
)

// Libraries without an effect on a database or broker.
const (
	ErrorConstructors  List = "error-constructors"  // return a new error
	ErrorJoiners       List = "error-joiners"       // return an error if any argument is one
	Servers            List = "servers"             // serve requests until the program ends
	TimerStarts        List = "timer-starts"        // start a wait for the time
	MembershipTests    List = "membership-tests"    // report whether a value is one of the given ones
	LogFuncs           List = "log-funcs"           // only write a log
	LogEntries         List = "log-entries"         // are the entries of chaining loggers, as in log.Fatal().Msg(text)
	FatalLevels        List = "fatal-levels"        // start an entry that ends the goroutine
	ExitFuncs          List = "exit-funcs"          // end the program or goroutine
	RequestWrappers    List = "request-wrappers"    // are the names of types that hold a request and its response
	RPCOptions         List = "rpc-options"         // are the variadic parameters that mark a remote call
	OAuthFuncs         List = "oauth-funcs"         // are part of an OAuth login
	InterfaceProviders List = "interface-providers" // make a container convert a constructor's results to an interface
	ContainerClones    List = "container-clones"    // return a slice, map or iterator with the elements of their arguments
	ContainerCopies    List = "container-copies"    // add the elements of their second argument to the first
	StartupFrameworks  List = "startup-frameworks"  // run the functions that they are given once, as the program starts; as package.Name
	MustFuncs          List = "must-funcs"          // panic if the argument before their message is an error or false
	Gates              List = "gates"               // ask a limiter, semaphore, lock or breaker for permission to go on
	GateStates         List = "gate-states"         // only tell whether it would refuse, unless they take a function
	ProviderClients    List = "provider-clients"    // call other services, such as those that send webhooks
	FetchMethods       List = "fetch-methods"       // are their methods that only fetch data
	MemoryCaches       List = "memory-caches"       // are packages that keep values by key in the process
	CacheClaims        List = "cache-claims"        // are their methods that set a key unless it is set
	CacheReads         List = "cache-reads"         // are those that look a key up
	CacheWrites        List = "cache-writes"        // are those that set it
	CacheDeletes       List = "cache-deletes"       // are those that remove it
	PlainIterators     List = "plain-iterators"     // are packages whose iterators only go through their operands
	CallGenerators     List = "call-generators"     // generate calls of the functions that they are given
	StateMachines      List = "state-machines"      // validate state transitions
	MetricNameParts    List = "metric-name-parts"   // are the options that form a metric's name
)

// How libraries report and pass on the outcome of a call.
const (
	ConflictErrors   List = "conflict-errors"    // are the names, codes and texts, in lower case, of a violated key or condition
	MissingRowErrors List = "missing-row-errors" // are those of a row that was not found
	OutageErrors     List = "outage-errors"      // are those of a passing failure
	ServerErrors     List = "server-errors"      // are the types, and the methods of interfaces, of any error that a client returns
	ErrorFuncs       List = "error-funcs"        // are the functions of package errors and its replacements
	SingleRowReaders List = "single-row-readers" // fail if there is no row
	LateFailers      List = "late-failers"       // may return no error, and a result that then reports a failure
	CursorErrors     List = "cursor-errors"      // return the failure of their query, and no error of their own
	NextOffsetAcks   List = "next-offset-acks"   // take the offset of the next message to read
	RowCounters      List = "row-counters"       // store a number of rows through their last argument
	PartialRollbacks List = "partial-rollbacks"  // return to a savepoint, after which the transaction goes on
	Pipelines        List = "pipelines"          // are the interfaces whose methods only queue a command
	PipelineRunners  List = "pipeline-runners"   // send the queued commands and return their error
	ResultHolders    List = "result-holders"     // return the place in which the next statement leaves its row count
	UnrelatedAnswers List = "unrelated-answers"  // are the bools and numbers of a result that do not tell its outcome
	AttemptFields    List = "attempt-fields"     // are the parts of an envelope that differ in a redelivery
	DeliveryReports  List = "delivery-reports"   // are the types in which a channel tells that a publish was refused
	SuccessReports   List = "success-reports"    // are those that it yields only for an accepted one
	PureFuncs        List = "pure-funcs"         // do not change their arguments
	RequeuingClosers List = "requeuing-closers"  // return the unacknowledged messages to their queue
	ConsumerResets   List = "consumer-resets"    // make a consumer read a message again
	Repliers         List = "repliers"           // answer the sender of a request
)

// The standard library, and general-purpose libraries that extend it.
const (
	MemoryQueues       List = "memory-queues"       // keep a value for other code to take
	ReflectiveCalls    List = "reflective-calls"    // call the function that their receiver holds
	ValueReflectors    List = "value-reflectors"    // return the reflection of their argument
	JSONEncoders       List = "json-encoders"       // write their second operand to a stream
	CryptoFuncs        List = "crypto-funcs"        // belong to the crypto packages
	SecretComparers    List = "secret-comparers"    // compare two values in constant time
	HMACFuncs          List = "hmac-funcs"          // start the computation of a signature
	RandomReaders      List = "random-readers"      // are the variables that yield random bytes
	ProcessLocks       List = "process-locks"       // do not exclude other processes
	NetworkProbes      List = "network-probes"      // return what another host answers, or a connection to it
	ResolverMethods    List = "resolver-methods"    // query the DNS, also through an interface for net.Resolver
	SocketWrites       List = "socket-writes"       // send data on a network connection
	TimeRounders       List = "time-rounders"       // are the methods of package time that lower the precision
	SumFuncs           List = "sum-funcs"           // add up their arguments, or the elements of a list
	ProductFuncs       List = "product-funcs"       // multiply or divide their receiver by their argument
	FoldFuncs          List = "fold-funcs"          // take a list, a function that combines a value with an element, and the first value
	ExtremumFuncs      List = "extremum-funcs"      // return the greatest or least of their arguments, or of a list
	DurationFuncs      List = "duration-funcs"      // compute a time or number from the duration that they take last
	ConnectingPackages List = "connecting-packages" // reach the network or a SQL database
	CommonStdRoots     List = "common-std-roots"    // are the packages whose interface calls are not resolved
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
