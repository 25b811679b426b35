# What is true of a library as a whole, by the name in its catalog files. traits.go defines the keys.

# SQL drivers, ORMs and query builders.
database/sql: {sql: true, driver: sql, no-row: RowsAffected() is 0}
sqlx: {sql: true, driver: sqlx, no-row: RowsAffected() is 0}
pgx: {sql: true, driver: pgx, no-row: RowsAffected() is 0}
gorm: {sql: true, driver: gorm, no-row: RowsAffected is 0, struct-tag: gorm}
gorm-gen: {sql: true, driver: gorm, no-row: RowsAffected is 0, struct-tag: gorm}
bun: {sql: true, driver: bun, no-row: RowsAffected() is 0, struct-tag: bun}
bob: {sql: true}
dbresolver: {sql: true}
ent: {sql: true}
go-jet: {sql: true}
go-pg: {sql: true, struct-tag: pg}
go-sqlbuilder: {sql: true}
go-zero: {sql: true}
goqu: {sql: true}
gorp: {sql: true}
pop: {sql: true}
scany: {sql: true}
sqlboiler: {sql: true}
sqlboiler-models: {struct-tag: boil}
squirrel: {sql: true}
upper-db: {sql: true}
xorm: {sql: true, struct-tag: xorm}

# Other stores.
mongo-driver:
  no-row: MatchedCount is 0
  recipe: MongoDB
  transaction: A standalone MongoDB refuses transactions, so make it a replica set first. One member is enough, if clients connect with directConnection=true.
  struct-tag: bson
dynamodb guregu-dynamo ddb:
  no-row: the error is a ConditionalCheckFailedException
  recipe: DynamoDB
  transaction: In DynamoDB, a transaction is one call of TransactWriteItems, with at most 100 items.
go-redis:
  transaction: In Redis, use one script. It has no rollback, so make all tests before the first write.

# Brokers.
amqp091: {confirm: "persistent delivery and a channel of its own in confirm mode"}
kafka-go: {confirm: a Writer with RequireAll and without Async}
sarama: {confirm: a SyncProducer with WaitForAll}
nats.go: {confirm: "JetStream, and a stream that holds the subject"}
