package heuristic

// This file holds the rules about the APIs of libraries that the catalog does not list.

// SupportLibrary recognizes a library that may use the network, but keeps no business state.
var SupportLibrary = define("support-library", Rule{
	match: patterns{
		word(`log logger logging logr logrus klog glog slog zap zerolog otel* opentelemetry opentracing opencensus trace tracer
			tracing prometheus metric statsd datadog newrelic apm sentry bugsnag rollbar pprof json* yaml toml xml protobuf
			msgpack bson avro codec encoding uuid error validator validation jwt jose oidc template cache* gocache memcache*
			gomemcache viper koanf cobra websocket gin echo fiber chi mux graphql gqlgen i18n`),
		prefix("golang.org/x/ google.golang.org/grpc"),
	},
	examples: "go.uber.org/zap github.com/getsentry/sentry-go", counterexamples: "example.com/catalog example.com/technology/client",
})

// StoreLibrary recognizes the client of a database.
var StoreLibrary = define("store-library", Rule{
	match: patterns{
		word(`orm dbx arangodb rethinkdb couchdb influxdb surrealdb mgo mongo* aerospike bigtable etcd`),
		word(searchEngines),
	},
	examples: "github.com/arangodb/go-driver example.com/client/orm", counterexamples: "example.com/platform",
})

// The signs that an unlisted library keeps the caller's data.
var (
	// StoragePath recognizes a library that keeps data.
	StoragePath = define("storage-path", Rule{
		match:    patterns{word("db database datastore store storage sql kv table"), substring("db/ db- db. sql"), suffix("db")},
		examples: "example.com/spicedb/client example.com/sdk/storage", counterexamples: "example.com/feedback example.com/restore",
	})
	// StorageVerb recognizes a call that stores data.
	StorageVerb = define("storage-verb", Rule{
		match:    patterns{firstWord("insert upsert write store save persist index ingest append mutate increment incr"), exact("Put Set")},
		examples: "WriteRelationships Put", counterexamples: "CreateMessage SetTopic",
	})
	// StoredUnit recognizes the unit in which a store keeps data.
	StoredUnit = define("stored-unit", Rule{
		match:    patterns{word("document doc record row entity entities item point vector tuple")},
		examples: "AddEntity RowsInsertCall", counterexamples: "CreateEndpoint Docker",
	})
	// AddVerb recognizes a call that adds something.
	AddVerb = define("add-verb", Rule{
		match:    patterns{firstWord("add set batch bulk")},
		examples: "AddEntity", counterexamples: "Address",
	})
)

// CommandName recognizes a call that makes another service do something.
var CommandName = define("command-name", Rule{
	match:    patterns{anyWord("send post put upload create add update patch edit modify delete remove trigger")},
	examples: "ChannelMessageSend VolumeCreate", counterexamples: "GuildMembers ContainerInspect",
})

const searchEngines = "elastic elasticsearch opensearch* meilisearch typesense algolia*"

// SearchLibrary recognizes the client of a search index.
var SearchLibrary = define("search-library", Rule{
	match:    patterns{word(searchEngines)},
	examples: "example.com/opensearch-go/opensearchutil", counterexamples: "example.com/research",
})

// StoreHandle recognizes a type through which a library accesses a database.
var StoreHandle = define("store-handle", Rule{
	match:    patterns{exact("DB Database Collection Table Tx Txn KV")},
	examples: "Collection", counterexamples: "CollectionService",
})

// TransactionType recognizes a transaction.
var TransactionType = define("transaction-type", Rule{
	match:    patterns{word("tx txn transaction*")},
	examples: "TX TxOrmer Transactional", counterexamples: "Session",
})

// ClientType recognizes an interface to another service.
var ClientType = define("client-type", Rule{
	match:    patterns{lastWord("client conn connection session api service")},
	examples: "MultiClient", counterexamples: "ClientOption",
})

// StatementParam recognizes a parameter that holds a statement.
var StatementParam = define("statement-param", Rule{
	match:    patterns{word("sql query stmt statement cql")},
	examples: "rawSql query", counterexamples: "table",
})

// The verbs of a store client.
var (
	// InsertVerb recognizes an insert.
	InsertVerb = define("insert-verb", Rule{
		match:    patterns{firstWord("insert create"), exact("Add")},
		examples: "CreateDocument", counterexamples: "AddHook",
	})
	// UpsertVerb recognizes an insert that tolerates an existing row.
	UpsertVerb = define("upsert-verb", Rule{
		match:    patterns{firstWord("upsert"), anyWord("insert create").and(anyWord("or ignore if"))},
		examples: "InsertOrUpdate ReadOrCreate InsertIgnore", counterexamples: "InsertOrder",
	})
	// SaveVerb recognizes a write that replaces a record.
	SaveVerb = define("save-verb", Rule{
		match:    patterns{firstWord("save put replace"), exact("Set Store")},
		examples: "ReplaceDocument", counterexamples: "SetLogger",
	})
	// UpdateVerb recognizes an update.
	UpdateVerb = define("update-verb", Rule{
		match:    patterns{firstWord("update patch")},
		examples: "UpdateAll", counterexamples: "Updated",
	})
	// IncrementVerb recognizes an addition to a stored number.
	IncrementVerb = define("increment-verb", Rule{
		match:    patterns{firstWord("increment decrement incr decr")},
		examples: "IncrBy", counterexamples: "Decrypt",
	})
	// DeleteVerb recognizes a delete.
	DeleteVerb = define("delete-verb", Rule{
		match:    patterns{firstWord("delete remove del")},
		examples: "RemoveDocument", counterexamples: "Delay",
	})
	// ExecuteVerb recognizes a call that runs a query.
	ExecuteVerb = define("execute-verb", Rule{
		match:    patterns{firstWord("run exec execute do")},
		examples: "RunWrite ExecContext", counterexamples: "Document",
	})
	// ReadVerb recognizes a call that only reads.
	ReadVerb = define("read-verb", Rule{
		match: patterns{
			firstWord(`get find read select query scan load fetch list count one all first last search value has is lookup
				describe head stat info retrieve download watch sum avg min max`).unless(mutatingWord),
			lastWord("exist exists"),
		},
		examples: "ReadDocument DocumentExists", counterexamples: "FindAndModify Getaway",
	})
)

// ReadRequest recognizes a request that only reads, whichever method sends it.
var ReadRequest = define("read-request", Rule{
	match:    patterns{anyWord("get list search").and(lastWord("call request req")), exact("Get Search Count")},
	examples: "SpacesListCall GetUserRequest Search", counterexamples: "MessagesCreateCall ListService",
})

// HousekeepingVerb recognizes a library call that manages a connection or computes a value.
var HousekeepingVerb = define("housekeeping-verb", Rule{
	match: patterns{firstWord(`new open close connect dial ping init start stop shutdown wait next err error with prepare
		acquire release lock unlock try obtain marshal unmarshal encode decode encrypt decrypt parse bind render validate verify
		check eval evaluate enforce sign presign token auth authenticate login resolve health version`), word("authentication")},
	examples: "Close TryLock", counterexamples: "Apply Signal",
})

// SchemaMethod recognizes a method of a store client that concerns the schema rather than data.
var SchemaMethod = define("schema-method", Rule{
	match:    patterns{word("index indexes table database collection view graph schema bucket").unless(word("from into in"))},
	examples: "CreateGraphV2 EnsureHashIndex", counterexamples: "CreateDocument InsertIntoTable",
})

// The steps of a query builder.
var (
	// ConditionMethod recognizes the condition of a query.
	ConditionMethod = define("condition-method", Rule{
		match:    patterns{firstWord("where filter"), exact("And AndWhere Exclude")},
		examples: "WhereIn", counterexamples: "Order",
	})
	// ModelMethod recognizes the table or data of a query.
	ModelMethod = define("model-method", Rule{
		match:    patterns{exact("Model Table From Into Collection C Data Record Values QueryTable")},
		examples: "Data", counterexamples: "Limit",
	})
	// RawMethod recognizes a query that is given as text.
	RawMethod = define("raw-method", Rule{
		match:    patterns{anyWord("raw sql query")},
		examples: "NewQuery InsertBySql", counterexamples: "Having",
	})
	// ExpressionMethod recognizes an operation on a value within a query.
	ExpressionMethod = define("expression-method", Rule{
		match:    patterns{exact("Add"), lastWord("at")},
		examples: "Add InsertAt", counterexamples: "Insert",
	})
)

// WritingExecutor recognizes a call that runs a query for its changes rather than its rows.
var WritingExecutor = define("writing-executor", Rule{
	match:    patterns{anyWord("exec write")},
	examples: "RunWrite ExecContext", counterexamples: "Run",
})

// SelectBuilder recognizes a query builder that renders only SELECT statements.
var SelectBuilder = define("select-builder", Rule{
	match:    patterns{firstWord("select selector union")},
	examples: "SelectDataset", counterexamples: "UpdateBuilder",
})

// RedisLibrary recognizes a client of Redis.
var RedisLibrary = define("redis-library", Rule{
	match:    patterns{word("redis redigo rueidis valkey radix gredis")},
	except:   patterns{word("tree iradix immutable armon rate lock redislock redsync cache")},
	examples: "github.com/mediocregopher/radix/v4", counterexamples: "github.com/armon/go-radix example.com/redistribute",
})

// RunScriptMethod recognizes a method of a Redis client that runs a script.
var RunScriptMethod = define("run-script-method", Rule{
	match:    patterns{firstWord("run eval exec do")},
	examples: "EvalSha", counterexamples: "Load",
})

// TransientData recognizes a key, or the code around it, whose data is no business record.
var TransientData = define("transient-data", Rule{
	match: patterns{word(`cache* lock* unlock mutex lease session token limit* ratelimit* throttl* processed processing handled seen dedup*
		idempot* inbox metric* stat attempt retry retries heartbeat presence online offset cursor checkpoint tmp temp`)},
	examples: "processed: UserCache", counterexamples: "balance: state",
})

// The words of a query language.
var (
	// QueryWord recognizes a query that returns data.
	QueryWord = define("query-word", Rule{
		match:    patterns{anyWord("select return")},
		examples: "RETURN", counterexamples: "returned",
	})
	// ChangeWord recognizes a query that changes data.
	ChangeWord = define("change-word", Rule{
		match:    patterns{anyWord("insert create update upsert replace merge set delete remove relate call")},
		examples: "UPSERT", counterexamples: "updated_at",
	})
)
