# ClickHouse has no transactions: what was sent is durable. Its database/sql driver is not this interface.
library: clickhouse-go
modules: [github.com/ClickHouse/clickhouse-go/v2]
packages: [github.com/ClickHouse/clickhouse-go/v2/lib/driver]
types:
  Conn: {class: pool}
  Batch: {class: pool}
functions:
  Conn.Exec: {kind: sql, sql: 1, autocommit: true}
  Conn.AsyncInsert: {kind: sql, sql: 1, autocommit: true}
  Conn.Query: {kind: sql, sql: 1}
  Conn.QueryRow: {kind: sql, sql: 1}
  Conn.Select: {kind: sql, sql: 2}
  Conn.PrepareBatch: {kind: bind, sql: 1}
  Batch.Append: {kind: ignore}
  Batch.AppendStruct: {kind: ignore}
  Batch.Flush: {kind: write, op: insert, autocommit: true}
  Batch.Send: {kind: write, op: insert, autocommit: true}
  Batch.Abort: {kind: ignore}
