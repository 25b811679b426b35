# The lists that lists.go declares and explains. "..." at either end of a name matches any text.

# Brokers.
partitioned-logs: [mongodb, kafka, kinesis, eventhubs]
offset-brokers: [kafka]
job-runners: [river, gue, que, neoq, goqite, faktory, machinery, taskq, cloudtasks, "...hibiken/asynq...",
  "...gocraft/work..."]
workflow-engines: [temporal, cadence]
session-brokers: [mqtt, cadence]
retry-flag-brokers: [dapr]
memory-brokers: [memory]
exchange-brokers: [amqp]
subscription-brokers: [pubsub, servicebus]
topic-feeds: ["sns>sqs"]
portable-brokers: [watermill, gocloud, go-micro, dapr, cloudevents, outbox]
store-brokers: [mongodb]
embedded-brokers: [github.com/nats-io/nats-server/v2/server]

# The names that the APIs of broker clients share.
record-iterators: ["...kgo.Fetches).EachRecord", "...kgo.Fetches).EachPartition", "...kgo.Fetches).EachTopic", "...kgo.Fetches).RecordsAll",
  "...kgo.FetchTopic).Each...", "...kgo.FetchPartition).EachRecord", "...kgo.FetchTopicPartition).EachRecord"]
offset-marks: [sarama.MarkMessage, sarama.MarkOffset, confluent-kafka-go.Store...]
offset-senders: [sarama.Commit, confluent-kafka-go.Commit]
resume-options: [SetResumeAfter, SetStartAfter, SetStartAtOperationTime]
lifetime-options: [DeliveryMode, Expiration, x-message-ttl, x-expires,
  ReplyTo] # a request is of use only while its sender waits for the reply
# A method without parameters and without an error is a getter, and need not be listed.
inert-methods: [
  # The life of a client. What a close does to unsettled messages follows from their not being settled.
  Close..., AsyncClose, Start, StartConsuming, StartCron, StartHTTPServer, Run, RunHandlers, Stop..., GracefulStop, Shutdown, Drain,
  Init, Connect..., AwaitConnection, Authenticate, "...Disconnect...", "...Reconnect", Ping, CheckHealth, CleanupPublisher,
  # What it subscribes to, and how fast it reads.
  "...Subscribe", SubscribeTopics, SubscribeConfig, SubscribeInitialize..., "...Unsubscribe...", amqp091.Cancel, "...Assign", "...Unassign",
  Unassign, AddConsume..., RemoveConsumePartitions, LeaveGroup..., "...Rebalance", Pause..., Resume..., Suspend, Qos, Flow, ChangeMaxInFlight,
  IssueCredit, DrainCredit, Renew..., Checkin, RecordActivityHeartbeat...,
  # Queries.
  Get..., List..., Describe..., Count..., Query..., Peek..., Check..., Exists, "...Info", Metadata, Stats..., Config, OptValue..., Len, RTT,
  Err, "...Error", Buffered, "...Pending", PendingLimits, Delivered, Dropped, QueuedMsgs, StatusChanged, Assignment, Subscription, Committed, Position,
  OffsetsForTimes, OffsetFetch, CurrentOffset, ReadLag, ReadPartitions, ReadFirstOffset, ReadLastOffset, ReadOffset..., Brokers, Controller, ApiVersions,
  PartitionLeader, JobGet..., JobList..., XInfo..., XRange..., XRevRange...,
  # Options, hooks and topology.
  Set..., With..., New..., Create..., Update..., Register..., Tag..., Use, Middleware, Notify..., Confirm, AddHook, AddPlugin, "...Decorators",
  AddHandlersToRouter, AddBroker, AddPermission, AddStream, Exchange..., QueueBind, QueueUnbind, QueueDeclare..., QueueInspect, QueueGet..., QueueList...,
  JetStream, KeyValue, ObjectStore, Stream, StreamName..., ConsumerNames, ReadBatch..., XGroupCreate..., ForceMetadataRefresh,
  # The contents of a message.
  "...Marshal...", Unmarshal..., Struct, Equal..., Copy..., As, ErrorAs, Arg..., AppendFormat, WriteTo, EachRecord, goka.Join, goka.Lookup]
inert-types: [
  # They make a consumer, hold messages, or read stored events.
  "...sarama.Consumer", "...sarama.MessageBlock", "...azure-service-bus-go.MessageBatch", "...db.ReadStream",
  # The library calls them.
  "...rmq/v5.Consumer", "...rmq/v5.BatchConsumer", "...pulsar.NackBackoffPolicy", "...client.EventReceiver", "...eventhorizon.EventHandler...", "...river.JobInsertMiddleware...",
  # They serve tests.
  "....Mock...", "....Test...", "...worker.WorkflowReplayer", "...pubsubpb.Subscriber_StreamingPullServer"]
list-takers: ["...LPop...", "...RPop...", "...LMPop", "...LMove..."]
queue-commands: [X..., "...LMove...", AsyncAutoPipeline...]
body-fields: [Body, Data, Payload, Value]
key-fields: [Key, OrderingKey]
header-fields: [Header, Headers, Attributes, MessageAttributes]
received-types: ["....Msg", "....RawStreamMsg", "....Message", "....ConsumerMessage", "....Record"]
source-fields: [Topic, TopicPartition, Subject, Exchange]
option-lists: [Subscriptions]
stream-options: [BindStream, "Bind#0"]
ack-policies: [AckExplicit, AckAll, AckNone]
topic-options: [Topic, TopicPartition.Topic, GroupTopics, Subject, FilterSubject, FilterSubjects, QueueUrl, TopicArn, Stream]
topic-params: [topic, topics, topicname, topicid, topicnameorid, subj, subject, queue, queuename, queueortopic, typename, channels]
topic-holders: [Topic, Topics, GroupTopic, GroupTopics, TopicPartition, TopicArn, Subject, Subjects, FilterSubject,
  FilterSubjects, QueueUrl, QueueName, Stream, Streams, StreamName, DetailType, Entries]
topic-first-funcs: [Topic, Subscription, Subscriber, OpenTopic, OpenSubscription, OpenQueue, DefaultProduceTopic,
  QueueDeclare, QueueDeclarePassive]
topic-adders: [Subscribe, SubscribeTopics, AddConsumeTopics]
consumed-topics: [ConsumeTopics]
indirect-topics: [franz-go, confluent-kafka-go, FilterSubjects]
produced-topics: [DefaultProduceTopic]
queue-namers: [QueueDeclare]
route-declarers: ["....QueueBind", "....ExchangeDeclare"]
task-schedulers: ["(*github.com/hibiken/asynq.Scheduler).Register"]
periodic-jobs: [github.com/riverqueue/river.NewPeriodicJob]
group-handlers: ["...cqrs.NewGroupEventHandler"]
change-streams: [DynamoDBEvent, DynamoDBEventRecord]

# Web frameworks, as test/clients/answers executes them.
pending-statuses:
  - (*github.com/gin-gonic/gin.Context).Status
  - (github.com/gin-gonic/gin.ResponseWriter).WriteHeader
  - (*github.com/gofiber/fiber...
  - (github.com/gofiber/fiber...
final-statuses: ["(net/http.ResponseWriter)....", "(*github.com/gin-gonic/gin.Context)....", "(github.com/labstack/echo...", "(*github.com/labstack/echo..."]
status-readers: ["(github.com/gin-gonic/gin.ResponseWriter).Status"]
error-notes: ["(*github.com/gin-gonic/gin.Context).Error", "(*github.com/gin-gonic/gin.Context).Abort"]
noting-handlers: [github.com/gin-gonic/gin.HandlerFunc]
noting-routers: [github.com/gin-gonic/gin.New, github.com/gin-gonic/gin.Default]
passive-middleware: [github.com/gin-gonic/gin, github.com/gin-contrib/..., .../otelgin, github.com/swaggo/gin-swagger]
header-maps: [Header, Headers, MultiValueHeaders, header, headers]
reflecting-frameworks: [net/rpc, ".../beego...", ".../rpcx...", ".../gogf/..."]
request-frameworks: [net/http, "...go-restful..."]
context-frameworks: [".../gin...", ".../echo...", ".../iris...", ".../fiber...", ".../beego...", ".../goframe...", ".../ghttp..."]
controller-frameworks: [".../beego...", ".../revel..."]
status-routers: [github.com/danielgtaylor/huma/v2....]
rpc-routers: [connectrpc.com/connect...]

# These add their middleware as they serve a request: see Router.Match and Echo.ServeHTTP. A Group of Echo does not.
late-use-routers: [github.com/gorilla/mux.Router, github.com/labstack/echo.Echo]

# The types of github.com/aws/aws-lambda-go/events, by the way in which their service invokes a function.
gateway-fields: [QueryStringParameters, PathParameters, RawQueryString]
gateway-requests: [APIGatewayProxyRequest, APIGatewayV2HTTPRequest, APIGatewayWebsocketProxyRequest, ALBTargetGroupRequest, LambdaFunctionURLRequest]
lambda-events: ["...aws-lambda-go/events"]
sync-events: [APIGateway..., AppSync..., CognitoEventUserPools..., ...AuthorizerRequest, ClientVPNConnectionHandlerRequest, ConnectEvent, LexEvent, S3ObjectLambdaEvent]
async-events: [CloudWatchEvent, CloudwatchLogsEvent, S3Event, SNSEvent]
batch-events: [SQSEvent, KinesisEvent, DynamoDBEvent]
queue-events: [SQSEvent]

# Job queues that give each job a new ID.
job-ids:
  - github.com/riverqueue/river/rivertype.JobRow.ID
  - github.com/gocraft/work.Job.ID
  - github.com/hibiken/asynq.ResultWriter.TaskID
  - github.com/hibiken/asynq.GetTaskID
job-queues: [github.com/riverqueue/river, github.com/hibiken/asynq]
job-enqueuers: [github.com/gocraft/work.Enqueuer.Enqueue, github.com/gocraft/work.Enqueuer.EnqueueIn]
unique-job-options: [UniqueOpts, Unique, TaskID]
job-constructors: [github.com/hibiken/asynq.NewTask, github.com/hibiken/asynq.NewTaskWithHeaders]
job-holders: [github.com/hibiken/asynq.Task, github.com/riverqueue/river.InsertManyParams]
database-queues: [river, gue, que, goqite]
typed-jobs: [github.com/riverqueue/river.Job]

# Stores. A library is named as in its catalog file.
conflict-detectors: ["...mongo...", "...firestore...", "...datastore...", "...spanner...", "...bolt...", "...badger..."]
aborting-drivers: [pgx..., pgconn, go-pg]
postgres-drivers: [github.com/jackc/pgx/stdlib, github.com/jackc/pgx/v4/stdlib, github.com/jackc/pgx/v5/stdlib, github.com/lib/pq, gorm.io/driver/postgres, "...gorm/dialects/postgres", "...bun/driver/pgdriver"]
other-sql-drivers: ["...mysql...", "...sqlite...", "...libsql...", "...mssql...", "...sqlserver...", "...godror", ".../go-ora..."]
connections: [Conn]
context-transactions: [github.com/gogf/gf/database/gdb, github.com/gogf/gf/v2/database/gdb]
inert-store-methods: [
  # These render a statement without running it.
  ToSql, ToSQL, AppendQuery, Build..., MustBuild..., WriteQuery, WriteSQL, Serialize, Deserialize, GetRoutingKey,
  # The life of a client, and its options.
  Context, Disconnect, Use, Initialize, AfterInitialize, AddError, Deallocate...,
  # Queries whose names start with no verb for reading.
  SubscribeTo..., Keys, History, Status, ServerVersion, KeyspaceMetadata, StatementMetadata]
serializable-libraries: [crdb]
replacing-libraries: [gocql...]
row-copiers: [pgx.CopyFrom]
copy-renderers: [github.com/lib/pq.CopyIn, github.com/lib/pq.CopyInSchema]
sql-renderers: [ToSql, MustSql]
sort-methods: [Order, OrderBy, OrderExpr, SetSort]
query-extenders: [Scopes, Clauses, Apply, Modify, Suffix]
nullable-values: [Time, Int16, Int32, Int64, String, V]
or-methods: [Or, WhereOr]
negating-methods: [Not, Exclude]
squirrel-data-methods: [Set, SetMap, Values]
prepared-statements: [Stmt, NamedStmt]
statement-types:
  - cloud.google.com/go/spanner.Statement
  - github.com/stephenafamo/bob.Query
  - github.com/stephenafamo/bob.BaseQuery
  - github.com/stephenafamo/bob.BoundQuery
  - github.com/stephenafamo/bob/orm.ExecQuery
  - github.com/stephenafamo/bob/orm.Query
locking-clauses: [Locking]
gorm-hooks: [BeforeSave, BeforeCreate, BeforeUpdate, BeforeDelete, AfterSave, AfterCreate, AfterUpdate, AfterDelete]
bun-hooks: [BeforeAppendModel]
hook-operands: [InsertQuery, UpdateQuery, DeleteQuery, QueryEvent]
gorm-observers:
  - gorm.io/plugin/opentelemetry/tracing
  - gorm.io/plugin/prometheus
  - github.com/uptrace/opentelemetry-go-extra/otelgorm
document-keys: [_key, _id]
document-pair-fields: [Key, Value]
excluding-operators: ["$lt...", "$gt...", "$nin", "$ne"]
negating-operators: ["$ne", "$nin", "$not"]
expression-types:
  - gorm.io/gorm.DB
  - gorm.io/gorm/clause....
  - gorm.io/datatypes.JSONSetExpression
  - github.com/jinzhu/gorm.SqlExpr
  - github.com/Masterminds/squirrel....
  - github.com/uptrace/bun.SelectQuery
  - github.com/uptrace/bun.RawQuery
  - github.com/uptrace/bun/schema.QueryWithArgs
  - github.com/uptrace/bun/schema.Ident
  - github.com/uptrace/bun/schema.Name
  - github.com/uptrace/bun/schema.Safe
  - github.com/doug-martin/goqu/v9/exp.LiteralExpression
  - github.com/doug-martin/goqu/v9/exp.SQLFunctionExpression
  - github.com/doug-martin/goqu/v9/exp.CaseExpression
  - github.com/go-pg/pg/v10/orm.SafeQueryAppender
  - github.com/go-pg/pg/v10/types.Ident
  - github.com/go-pg/pg/v10/types.Safe
  - entgo.io/ent/dialect/sql.Querier
  - entgo.io/ent/dialect/sql.Predicate
expression-methods: [GormValue, ToSql, AppendQuery]
expression-funcs: [Expr, ExprP, SafeQuery, L, Literal, Raw]
mutable-builders: [bun, go-pg]
column-setters: [bun.SetColumn, bun.Value]
clause-takers: [gorm.Clauses, gorm.G, gorm.Set]
entity-loaders: [gorm.FirstOrCreate, gorm.FindInBatches, gorm.ScanRows, sqlx.StructScan]
row-initializers: [gorm.FirstOrInit]
forcing-saves: [gorm.io/gorm.DB.Save]
document-references: [cloud.google.com/go/firestore.DocumentRef]
keyed-entries: [github.com/dgraph-io/badger.Entry, github.com/dgraph-io/badger/v2.Entry, github.com/dgraph-io/badger/v3.Entry,
  github.com/dgraph-io/badger/v4.Entry]
key-allocators: [cloud.google.com/go/firestore.CollectionRef.NewDoc, cloud.google.com/go/datastore.IncompleteKey,
  google.golang.org/appengine/datastore.NewIncompleteKey, go.etcd.io/bbolt.Bucket.NextSequence]
column-qualifiers: [".../sql.Selector).C", ".../bun.UpdateQuery).FQN"]
query-options: [QueryExecMode, QuerySimpleProtocol, QueryResultFormats...]
name-binders: [sqlx.Named, sqlx.BindNamed]
adding-operators: ["$inc", "$mul", "$pop"]
adding-expressions: ["$add", "$sum", "$subtract", "$multiply", "$divide", "$concat..."]
choosing-expressions: ["$cond", "$switch", "$max", "$min"]
settling-operators:
  - "$set"
  - "$setOnInsert"
  - "$addFields"
  - "$unset"
  - "$min"
  - "$max"
  - "$currentDate"
  - "$rename"
  - "$addToSet"
  - "$pull..."
field-transforms: [ArrayUnion, ArrayRemove, FieldTransformMaximum, FieldTransformMinimum]
attribute-numbers: [AttributeValueMemberN, "N", SetN]
expression-builders: [github.com/aws/aws-sdk-go-v2/feature/dynamodb/expression, github.com/aws/aws-sdk-go/service/dynamodb/expression]
request-part-holders: [TransactWriteItem, WriteRequest]
writing-commands: [insert, update, findAndModify, bulkWrite, "$merge", "$out"]
writing-builders: [InsertQuery, UpdateQuery, MergeQuery, RawQuery]
savepoint-setters: [gorm.SavePoint, gorm.CreateInBatches]
tx-propagators: [avito-trm.DoWithSettings, ".../gdb.TransactionWithOptions"]
row-scanners: [QueryRow..., Get, GetContext, Scan, ScanContext]
batch-queuers: [pgx.Queue, pgx.SendQuery...]
batch-senders: [pgx.SendBatch, avito-trm.SendBatch]
batch-polls: [franz-go.PollFetches, franz-go.PollRecords]
batch-beginners: [pgx.BeginTx]
buffered-writes: [cloud.google.com/go/firestore.BulkWriter...., ".../sqlx.BulkInserter.Insert"]
panicking-writes: [sqlx.Must..., ent-builders.ExecX, ent-builders.SaveX]
bool-claims: [SetNX] # https://redis.io/commands/setnx
counting-adds: [SAdd, Sadd, SaddCtx] # https://redis.io/commands/sadd
list-pushes: ["...LPush", "...RPush"]
list-trims: ["...LTrim"] # https://redis.io/commands/ltrim
list-pops: ["...LPop...", "...RPop...", "...LMPop", "...LMove..."]
if-absent-calls: ["...NX"]
session-scopes: [mongo-driver.UseSession...]
table-setters: [gorm.Table, bun.ModelTableExpr]
row-returners: [mongo-driver.FindOneAnd...]
pool-openers: [database/sql.Open, database/sql.OpenDB, "...pgxpool.New", "...pgxpool.NewWithConfig", "...pgxpool.Connect", "...pgxpool.ConnectConfig",
  "...sqlx.Open", "...sqlx.MustOpen", "...sqlx.Connect", "...sqlx.ConnectContext", "...sqlx.MustConnect", gorm.io/gorm.Open]
pool-borrowers: [gorm.Connection]
session-starters: [mongo-driver.StartSession]
atomic-pipelines: [TxPipeline, TxPipelined]
reply-types: ["...Cmd", Cmder]
member-fields: [Member, Name]
go-migrations: [github.com/pressly/goose.AddMigration..., github.com/pressly/goose.AddNamedMigration...,
  github.com/pressly/goose/v3.AddMigration..., github.com/pressly/goose/v3.AddNamedMigration...]
command-senders: [Do, DoContext, DoWithTimeout, Send, Process]

# Libraries without an effect on a database or broker.
error-constructors:
  - errors.New
  - fmt.Errorf
  - github.com/pkg/errors.New
  - github.com/pkg/errors.Errorf
  - google.golang.org/grpc/status.Error
  - google.golang.org/grpc/status.Errorf
  # These run a job again later.
  - github.com/riverqueue/river.JobSnooze
  - "...gue/v4.ErrRescheduleJob..."
  - "...gue/v5.ErrRescheduleJob..."
  - "...gue/v6.ErrRescheduleJob..."
error-joiners: [errors.Join, go.uber.org/multierr.Append, go.uber.org/multierr.Combine, github.com/hashicorp/go-multierror.Append]
conflict-errors: ["...duplicat...", "...unique...", "...conflict...", "...constraint...", "...exists...", "...conditionalcheck...",
  "...transactioncanceled...", "...dup_entry...", "...23505...", "...1062...", "...11000...", "23", "19", "1555", "2067", "2601", "2627"]
contention-errors: ["...transactionconflict...", "...writeconflict..."]
missing-row-errors: ["...norows...", "...no rows...", "...notfound...", "...not found...", "...nodocuments...", "...no documents...",
  "...errnil", "redis: nil", "...isredisnil", "...cachemiss"]
outage-errors: ["...timeout...", "...timed out...", "...deadline...", "...conn...", "...deadlock...", "...unavailable...", "...temporar...",
  "...network...", "...serializ...", "...closed...", "...broken pipe...", "...noresponders", "...txdone", "...unexpectedeof",
  "40", "40001", "40p01", "08...", "53...", "55p03", "57p...", "1205", "1213"]
unsent-error-tests: [github.com/jackc/pgx/v5/pgconn.SafeToRetry, github.com/jackc/pgconn.SafeToRetry]
server-errors: ["...pgconn.PgError", "...pq.Error", "...pgdriver.Error", "...mysql.MySQLError", "...sqlite3.Error", "...sqlite.Error",
  "...mssql.Error", "...mongo.WriteException", "...mongo.BulkWriteException", "...mongo.CommandError", "...kafka.Error", "...kafka-go.Error",
  "...kafka-go.WriteErrors", "...sarama.ProducerErrors", "...amqp.Error", "...amqp091-go.Error", "*net.OpError", "*net/url.Error",
  "...SQLState...", "...ErrorCode...", "...IntegrityViolation...", "...OrigErr..."]
error-funcs: [errors...., github.com/pkg/errors...., github.com/cockroachdb/errors...., github.com/friendsofgo/errors....,
  emperror.dev/errors...., golang.org/x/xerrors....]
error-code-funcs: [google.golang.org/grpc/status.Code]
rpc-status-funcs: [google.golang.org/grpc/status.Code, google.golang.org/grpc/status.Convert, google.golang.org/grpc/status.FromError]
# InvalidArgument, NotFound, AlreadyExists, PermissionDenied, FailedPrecondition, OutOfRange, Unimplemented and Unauthenticated.
rpc-request-codes: ["3", "5", "6", "7", "9", "11", "12", "16"]
permanent-errors: [github.com/cenkalti/backoff.Permanent, github.com/avast/retry-go.Unrecoverable]
single-row-readers: ["...Row).Scan", "...Row).StructScan", "...Row).MapScan", "...canner).Scan", "....CollectOneRow", "....CollectExactlyOneRow",
  "...sqlx.DB).Get", "...sqlx.Tx).Get", "...Stmt).Get", "...sqlx.Get", "....GetContext", "...scan.Get", "...scan.ScanOne",
  "...SingleResult).Err", "...SingleResult).Decode", "...gocql.Query).Scan", "...gocql-driver/v2.Query).Scan...", "...Builder).Scan", "...Builder).ScanContext"]
presence-tests: ["(*cloud.google.com/go/firestore.DocumentSnapshot).Exists"]
late-failers: ["...).Query", "...).Queryx", "...).QueryContext", "...).QueryxContext", "...gorm.DB).Rows",
  "...mongo.Collection).Find", "...mongo.Collection).Aggregate", "(*net/http.Client)....", net/http.Post...]
cursor-errors: ["...Rows).Err", "...mongo.Cursor).Err"]
cursor-advancers: ["...).Next"]
next-offset-acks: [sarama.MarkOffset, confluent-kafka-go.CommitOffsets, confluent-kafka-go.StoreOffsets]
row-counters: ["...gorm.DB).Count"]
partial-rollbacks: ["...gorm.DB).RollbackTo"]
pipelines: ["....Pipeliner"]
pipeline-runners: ["....Pipeliner.Exec", "...Pipelined"]
result-holders: [gorm.io/gorm.WithResult]
reply-fields: [Error, RowsAffected]
unrelated-answers: [WaitTimeout, Acknowledged, DeliveryTag, Insert, Update, Delete]
position-fields: [Offset, Sequence.Stream, Sequence.Consumer, NumDelivered, DeliveryAttempt, SequenceNumber]
attempt-fields: [DeliveryTag, ConsumerTag, Redelivered, ReceiptHandle, LockToken]
delivery-reports: ["...amqp.Confirmation", "...amqp091-go.Confirmation", "...kafka.Event", "...kafka.Message", "...sarama.ProducerError"]
success-reports: ["....PubAck", "...sarama.ProducerMessage"]
must-funcs: [github.com/samber/lo.Must...]
gates: ["(*golang.org/x/time/rate.Limiter).Allow...", "(*golang.org/x/time/rate.Limiter).Wait...",
  "(*golang.org/x/sync/semaphore.Weighted)....", "(*sync.Mutex).TryLock", "(*sync.RWMutex).Try...",
  "...redsync/v4.Mutex).Lock...", "...redsync/v4.Mutex).TryLock...", "...bsm/redislock.Client).Obtain", github.com/bsm/redislock.Obtain,
  "...gobreaker.TwoStepCircuitBreaker).Allow", "...gobreaker/v2.TwoStepCircuitBreaker..."]
concurrency-limits: ["(*golang.org/x/sync/errgroup.Group).SetLimit", golang.org/x/sync/semaphore.NewWeighted,
  "...amqp.Channel).Qos", "...amqp091-go.Channel).Qos"]
cancelable-contexts: [context.WithCancel, context.WithCancelCause]
context-options: [github.com/nats-io/nats.go.Context]
derived-contexts: [context.WithCancel..., context.WithTimeout..., context.WithDeadline..., context.WithValue,
  golang.org/x/sync/errgroup.WithContext, "(go.opentelemetry.io/otel/trace.Tracer).Start",
  google.golang.org/grpc/metadata.NewOutgoingContext, google.golang.org/grpc/metadata.AppendToOutgoingContext]
context-ignorers: [amqp091.Publish..., go-rabbitmq.Publish..., gcp-pubsub.Publish]
request-copiers: ["(*net/http.Request).WithContext", "(*net/http.Request).Clone"]
gate-states: ["...gobreaker.CircuitBreaker).State", "...gobreaker/v2.CircuitBreaker...", "(*golang.org/x/time/rate.Limiter).Tokens...",
  "(*golang.org/x/time/rate.Reservation).Delay..."]
counters: [go-redis.Incr..., go-redis.Decr..., go-redis.HIncrBy..., go-redis-v7.Incr..., go-redis-v7.Decr..., go-redis-v7.HIncrBy...]
provider-clients: ["...github.com/stripe/stripe-go...", "...github.com/PaddleHQ/paddle-go-sdk...", "...github.com/plutov/paypal...",
  "...github.com/bold-commerce/go-shopify...", "...github.com/google/go-github...", "...gitlab.com/gitlab-org/api/client-go...",
  "...github.com/xanzy/go-gitlab...", net/http.Get, "(*net/http.Client).Get"]
fetch-methods: [Get..., Retrieve..., Fetch..., List...]
memory-caches: [sync, github.com/hashicorp/golang-lru..., github.com/patrickmn/go-cache, github.com/dgraph-io/ristretto, github.com/jellydator/ttlcache]
cache-claims: ["....LoadOrStore", "....CompareAndSwap", "....ContainsOrAdd", "....PeekOrAdd", "....GetOrSet", "...go-cache.cache.Add"]
cache-reads: ["....Load", "....Get", "....GetWithExpiration", "....Peek", "....Contains", "....Has"]
cache-writes: ["....Store", "....Swap", "....Set", "....SetDefault", "....SetWithTTL", "...Cache.Add", "...LRU.Add"]
cache-deletes: ["....Delete", "....LoadAndDelete", "....GetAndDelete", "....Del", "....Remove"]
pure-funcs: [strings...., bytes...., time...., "(time....", errors...., math...., encoding/json.Marshal..., encoding/json/v2.Marshal, slices.Contains..., slices.Index..., "...pq.Array"]
requeuing-closers: ["...amqp091-go.Channel).Close", "...amqp091-go.Connection).Close", "...amqp.Channel).Close", "...amqp.Connection).Close"]
consumer-resets: ["....Close", "....Seek...", "....SetOffset...", "....Pause...", "....Assign"]
repliers: ["...nats.go.Msg).Respond", "...nats.go.Msg).RespondMsg"]
servers:
  - net/http.ListenAndServe...
  - (*net/http.Server).ListenAndServe...
  - net/http.Serve
  - net/http.ServeTLS
  - (*net/http.Server).Serve...
  - (*github.com/gin-gonic/gin.Engine).Run
  - (*github.com/labstack/echo/v4.Echo).Start
  - (*github.com/gofiber/fiber/v2.App).Listen
  - (*github.com/gofiber/fiber/v3.App).Listen
  - (*google.golang.org/grpc.Server).Serve
http-requests: [net/http.Get, net/http.Head, net/http.Post..., "(*net/http.Client).Do", "(*net/http.Client).Get", "(*net/http.Client).Head",
  "(*net/http.Client).Post..."]
blocking-funcs: [Run, RunWith..., Serve..., Listen..., Consume, Receive, StartReceiver, Launch, Wait]
setup-packages: [context, net/http, os, os/signal, sync, github.com/pressly/goose..., github.com/golang-migrate/migrate..., github.com/rubenv/sql-migrate]
timer-starts: [time.NewTimer, time.NewTicker, time.Tick, time.After, time.Sleep, (*time.Timer).Reset]
membership-tests: [slices.Contains, "slices.Contains[...", strings.EqualFold]
log-funcs: [log.Print..., (*log.Logger).Print..., "...log/slog...", "...go.uber.org/zap...", "...github.com/rs/zerolog...", "...github.com/sirupsen/logrus..."]
row-plumbing: ["...database/sql.Row...", "...github.com/jackc/pgx/v5.Row...", errors.Is, errors.New, fmt.Errorf, time.Now, time.Sleep, time.Tick]
log-entries: [github.com/rs/zerolog.Event, github.com/phuslu/log.Entry]
fatal-levels: [Fatal, Panic]
exiting-loggers: [log, testing, go.uber.org/zap, github.com/sirupsen/logrus, github.com/golang/glog, k8s.io/klog, k8s.io/klog/v2,
  github.com/apex/log, github.com/charmbracelet/log, github.com/labstack/gommon/log, github.com/labstack/echo/v4,
  github.com/go-kratos/kratos/v2/log, github.com/gofiber/fiber/v2/log, github.com/gogf/gf/v2/os/glog,
  github.com/cloudwego/kitex/pkg/klog, github.com/cloudwego/hertz/pkg/common/hlog, google.golang.org/grpc/grpclog]
exit-funcs: [os.Exit, log.Panic, log.Panicf, log.Panicln, runtime.Goexit, syscall.Exit]
request-wrappers: [Context, Ctx, Request, RequestContext, RequestEvent, Controller]
rpc-options: ["...googleapi.CallOption", "...google.golang.org/grpc.CallOption"]
oauth-funcs: [golang.org/x/oauth2....]
interface-providers: [go.uber.org/dig.As, go.uber.org/fx.As]
container-clones: ["slices.Clone[...", "maps.Clone[...", "slices.Concat[...", "slices.Collect[...",
  "slices.All[...", "slices.Backward[...", "slices.Values[...", "maps.All[...", "maps.Values[..."]
container-copies: ["maps.Copy[..."]
startup-frameworks:
  - go.uber.org/fx....
  - go.uber.org/dig....
  - github.com/samber/do.Provide
  - github.com/samber/do.ProvideNamed
  - github.com/samber/do/v2.Provide
  - github.com/samber/do/v2.ProvideNamed
  - github.com/samber/do/v2.Lazy...
  - github.com/spf13/cobra....
  - github.com/urfave/cli...
call-generators: [github.com/google/wire]
state-machines: ["...looplab/fsm....", "...qmuntal/stateless...."]
metric-name-parts: [Namespace, Subsystem, Name]

# The standard library, and general-purpose libraries that extend it.
plain-iterators: [bytes, maps, reflect, slices, strings]
memory-queues: ["(*container/list.List).PushBack", "(*container/list.List).PushFront", container/heap.Push]
reflective-calls: ["(reflect.Value).Call"]
value-reflectors: [reflect.ValueOf]
json-encoders: ["(*encoding/json.Encoder).Encode", encoding/json/v2.MarshalWrite, encoding/json/v2.MarshalEncode]
crypto-funcs: [crypto/...]
secret-comparers: [crypto/hmac.Equal, crypto/subtle.ConstantTimeCompare]
hmac-funcs: [crypto/hmac.New]
random-readers: [crypto/rand.Reader]
repeating-sources: [time, math/...]
formatting-packages: [fmt]
printing-packages: [fmt, log, log/slog, errors]
in-memory-packages: [bytes, cmp, context, encoding/json, encoding/json/v2, encoding/json/jsontext, errors, fmt, log, log/slog, maps,
  slices, sort, strconv, strings, sync, sync/atomic, time, github.com/google/uuid]
process-locks: ["(*sync...."]
network-probes: [net.Lookup..., net.Dial..., "(*net.Resolver).Lookup...", "(*net.Dialer).Dial...", crypto/tls.Dial...,
  "(*crypto/tls.Dialer).Dial...", net/smtp.Dial, net/textproto.Dial]
resolver-methods: [LookupTXT, LookupMX, LookupNS, LookupCNAME, LookupSRV, LookupHost, LookupIPAddr, LookupNetIP]
file-writes: [os.WriteFile, os.Create, os.OpenFile, os.Rename, io/ioutil.WriteFile, "(*os.Root).WriteFile", "(*os.Root).Create", "(*os.Root).OpenFile"]
socket-writes: [net.Conn.Write, "(*net.conn).Write"]
sort-funcs: [sort.Slice, sort.SliceStable, sort.Sort, sort.Stable, slices.SortFunc, slices.SortStableFunc, slices.Reverse]
time-rounders: [Truncate, Round]
# The next four follow the API documentation of shopspring/decimal 1.4 and samber/lo 1.53.
sum-funcs: [github.com/shopspring/decimal.Sum, github.com/samber/lo.Sum]
product-funcs: ["(github.com/shopspring/decimal.Decimal).Mul", "(github.com/shopspring/decimal.Decimal).Div"]
fold-funcs: [github.com/samber/lo.Reduce, github.com/samber/lo.ReduceRight]
extremum-funcs: [math.Max, math.Min, "slices.Max...", "slices.Min...", github.com/shopspring/decimal.Max,
  github.com/shopspring/decimal.Min, "github.com/samber/lo.Max...", "github.com/samber/lo.Min...",
  "github.com/samber/lo.Latest...", "github.com/samber/lo.Earliest..."]
duration-funcs: ["(time.Time).Add", "(time.Duration).Seconds"]
connecting-packages: [net, net/http, database/sql, google.golang.org/grpc]
connection-types: [Conn, Dialer, Client, RoundTripper, Transport, ClientConn, ClientConnInterface]
common-std-roots: [io, fmt, context, net, sort, hash, crypto, encoding, reflect, log, os, sync, time, errors, database,
  flag, bufio, image, text, html, expvar, testing]
inert-std-packages: [bytes, cmp, context, crypto, encoding, errors, fmt, hash, html, log, maps, math, path, regexp, slices, sort,
  strconv, strings, text, time, unicode, net/mail, net/url]

# The sources of values that differ between instances of a service, or connections to it.
instance-funcs: [os.Hostname, os.Getpid, os.Getppid, net.InterfaceAddrs]
instance-variables: [HOSTNAME, POD_NAME, POD_IP, POD_UID, NODE_NAME, INSTANCE_ID]
peer-funcs: [github.com/gin-gonic/gin.Context.ClientIP, github.com/gin-gonic/gin.Context.RemoteIP, github.com/labstack/echo.Context.RealIP,
  github.com/gofiber/fiber.Ctx.IP, google.golang.org/grpc/peer.FromContext, connectrpc.com/connect.Request.Peer]
peer-headers: [x-forwarded-for, x-real-ip]

# The IDs by which a broker drops the copies of a message.
message-id-packages: [github.com/nats-io/nats.go, github.com/nats-io/nats.go/jetstream, github.com/hibiken/asynq,
  github.com/aws/aws-sdk-go-v2/service/sqs, github.com/aws/aws-sdk-go-v2/service/sns,
  github.com/aws/aws-sdk-go/service/sqs..., github.com/aws/aws-sdk-go/service/sns...,
  github.com/Azure/azure-sdk-for-go/sdk/messaging/azservicebus]
message-id-holders:
  - github.com/nats-io/nats.go.Msg
  - github.com/nats-io/nats.go.Header
  - github.com/nats-io/nats.go.PubOpt
  - github.com/nats-io/nats.go/jetstream.PublishOpt
  - github.com/hibiken/asynq.Task
  - github.com/hibiken/asynq.Option
  - github.com/aws/aws-sdk-go-v2/service/sqs.SendMessageInput
  - github.com/aws/aws-sdk-go-v2/service/sns.PublishInput
  - github.com/aws/aws-sdk-go/service/sqs.SendMessageInput
  - github.com/aws/aws-sdk-go/service/sns.PublishInput
  - github.com/Azure/azure-sdk-for-go/sdk/messaging/azservicebus.Message
message-id-setters:
  - Nats-Msg-Id
  - github.com/nats-io/nats.go.MsgId
  - github.com/nats-io/nats.go/jetstream.WithMsgID
  - github.com/hibiken/asynq.TaskID
  - github.com/aws/aws-sdk-go-v2/service/sqs.MessageDeduplicationId
  - github.com/aws/aws-sdk-go-v2/service/sns.MessageDeduplicationId
  - github.com/aws/aws-sdk-go/service/sqs.MessageDeduplicationId
  - github.com/aws/aws-sdk-go/service/sqs.SetMessageDeduplicationId
  - github.com/aws/aws-sdk-go/service/sns.MessageDeduplicationId
  - github.com/aws/aws-sdk-go/service/sns.SetMessageDeduplicationId
  - github.com/Azure/azure-sdk-for-go/sdk/messaging/azservicebus.MessageID
sequence-checks: [Nats-Expected-Last-..., github.com/nats-io/nats.go.ExpectLast..., github.com/nats-io/nats.go/jetstream.WithExpectLast...]
content-deduplicators: [sqs, sns]

# The sources of values that differ in each call.
clock-and-random-packages: [time, math/rand, math/rand/v2, crypto/rand]
clock-and-random-funcs: [time.Now, time.Since, time.Until, math/rand..., crypto/rand...]
uuid-libraries: [uuid, go.uuid, uuid.go]
uuid-generators: [New..., GenerateUUID]
name-based-uuids: ["...V3...", "...V5...", "...MD5...", "...SHA1...", "...Hash..."]
sortable-ids: ["....NewV7", "....NewV6", "...ulid...", "...ksuid...", "...rs/xid...", "...snowflake..."]
id-libraries: [ulid, xid, ksuid, shortuuid, cuid, cuid2, typeid, nanoid, snowflake, sonyflake, primitive, bson, watermill]
id-generators: [
  ulid.Make, ulid.New, ulid.MustNew, ulid.Now,
  xid.New..., xid.Generate, ksuid.New..., ksuid.Generate, shortuuid.New..., shortuuid.Generate,
  cuid.New..., cuid.Generate, cuid2.New..., cuid2.Generate, typeid.New..., typeid.Generate,
  nanoid.New, nanoid.Must, nanoid.Generate, nanoid.NextID,
  snowflake.New, snowflake.Must, snowflake.Generate, snowflake.NextID,
  sonyflake.New, sonyflake.Must, sonyflake.Generate, sonyflake.NextID,
  # An ObjectID for a given time has a counter too.
  primitive.NewObjectID..., bson.NewObjectID...,
  watermill.NewUUID, watermill.NewShortUUID, watermill.NewULID]
