library: pgx
modules: [github.com/jackc/pgx/v4, github.com/jackc/pgx/v5]
packages: [github.com/jackc/pgx/v4, github.com/jackc/pgx/v5]
types:
  Conn: {class: either}
  Tx: {class: tx}
functions:
  Conn.Begin: {kind: begin}
  Conn.BeginTx: {kind: begin}
  # A transaction's own Begin sets a savepoint; what its Commit releases is no more durable than before.
  Tx.Begin: {kind: begin}
  Tx.Commit: {kind: commit}
  Tx.Rollback: {kind: rollback}
  Tx.Conn: {kind: bind}

  # v4 has these as methods, v5 as functions.
  Conn.BeginFunc: {kind: run-in-tx, func: 1, tx-param: 0, only: [github.com/jackc/pgx/v4]}
  Conn.BeginTxFunc: {kind: run-in-tx, func: 2, tx-param: 0, only: [github.com/jackc/pgx/v4]}
  Tx.BeginFunc: {kind: run-in-tx, func: 1, tx-param: 0, only: [github.com/jackc/pgx/v4]}
  BeginFunc: {kind: run-in-tx, handle: 1, func: 2, tx-param: 0, only: [github.com/jackc/pgx/v5]}
  BeginTxFunc: {kind: run-in-tx, handle: 1, func: 3, tx-param: 0, only: [github.com/jackc/pgx/v5]}

  Conn.Exec: {kind: sql, sql: 1}
  Conn.Query: {kind: sql, sql: 1}
  Conn.QueryRow: {kind: sql, sql: 1}
  Conn.QueryFunc: {kind: sql, sql: 1, only: [github.com/jackc/pgx/v4]}
  Conn.CopyFrom: {kind: write, op: insert, entity: 1}
  Conn.SendBatch: {kind: write}
  Conn.Prepare: {kind: ignore}
  Conn.WaitForNotification: {kind: ignore}
  Conn.PgConn: {kind: bind}
  Tx.Exec: {kind: sql, sql: 1}
  Tx.Query: {kind: sql, sql: 1}
  Tx.QueryRow: {kind: sql, sql: 1}
  Tx.QueryFunc: {kind: sql, sql: 1, only: [github.com/jackc/pgx/v4]}
  Tx.CopyFrom: {kind: write, op: insert, entity: 1}
  Tx.SendBatch: {kind: write}
  Tx.Prepare: {kind: ignore}
  # A batch does nothing until it is sent; who sends it is another value.
  Batch.Queue: {kind: sql, handle: none, sql: 0}
  # The first statement of the batch begins a transaction, which Tx returns.
  Batch.BeginTx: {kind: begin, handle: none, result: none, only: [github.com/jackc/pgx/v5]}
  BatchResults.Tx: {kind: ignore, only: [github.com/jackc/pgx/v5]}
modes:
  Query:
    - {error-in-rows: true}
