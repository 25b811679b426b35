# Cassandra has no transactions: a query or a batch is durable on return. A CAS form applies only if its IF holds.
library: gocql
modules: [github.com/gocql/gocql, github.com/apache/cassandra-gocql-driver/v2]
packages: [github.com/gocql/gocql, github.com/apache/cassandra-gocql-driver/v2]
types:
  Session: {class: pool}
functions:
  Session.Query: {kind: bind, sql: 0}
  Session.Bind: {kind: bind, sql: 0}
  Session.NewBatch: {kind: bind}
  Session.ExecuteBatch: {kind: write, entity: 0, autocommit: true}
  Session.ExecuteBatchCAS: {kind: write, op: conditional, entity: 0, autocommit: true}
  Session.MapExecuteBatchCAS: {kind: write, op: conditional, entity: 0, autocommit: true}
  Batch.*: {kind: bind}
  Batch.Query: {kind: bind, result: none, sql: 0}
  Batch.Bind: {kind: bind, result: none, sql: 0}
  Query.*: {kind: bind}
  Query.Exec: {kind: write, autocommit: true}
  Query.ScanCAS: {kind: write, op: conditional, autocommit: true}
  Query.MapScanCAS: {kind: write, op: conditional, autocommit: true}
  Query.Iter: {kind: read}
  Query.Scan: {kind: read}
  Query.MapScan: {kind: read}
