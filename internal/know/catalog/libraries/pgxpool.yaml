library: pgx
modules: [github.com/jackc/pgx/v4, github.com/jackc/pgx/v5]
packages: [github.com/jackc/pgx/v4/pgxpool, github.com/jackc/pgx/v5/pgxpool]
types:
  Pool: {class: pool}
  Conn: {class: either}
  Tx: {class: tx}
functions:
  Pool.Acquire: {kind: bind}
  Pool.AcquireFunc: {kind: bind, func: 1, tx-param: 0}
  Pool.Begin: {kind: begin}
  Pool.BeginTx: {kind: begin}
  Conn.Conn: {kind: bind}
  Conn.Hijack: {kind: bind}
  Conn.Release: {kind: ignore}
  Conn.Begin: {kind: begin}
  Conn.BeginTx: {kind: begin}
  # A savepoint.
  Tx.Begin: {kind: begin}
  Tx.Commit: {kind: commit}
  Tx.Rollback: {kind: rollback}
  Tx.Conn: {kind: bind}

  Pool.BeginFunc: {kind: run-in-tx, func: 1, tx-param: 0, only: [github.com/jackc/pgx/v4/pgxpool]}
  Pool.BeginTxFunc: {kind: run-in-tx, func: 2, tx-param: 0, only: [github.com/jackc/pgx/v4/pgxpool]}
  Conn.BeginFunc: {kind: run-in-tx, func: 1, tx-param: 0, only: [github.com/jackc/pgx/v4/pgxpool]}
  Conn.BeginTxFunc: {kind: run-in-tx, func: 2, tx-param: 0, only: [github.com/jackc/pgx/v4/pgxpool]}
  Tx.BeginFunc: {kind: run-in-tx, func: 1, tx-param: 0, only: [github.com/jackc/pgx/v4/pgxpool]}

  Pool.Exec: {kind: sql, sql: 1}
  Pool.Query: {kind: sql, sql: 1}
  Pool.QueryRow: {kind: sql, sql: 1}
  Pool.QueryFunc: {kind: sql, sql: 1, only: [github.com/jackc/pgx/v4/pgxpool]}
  Pool.CopyFrom: {kind: write, op: insert, entity: 1}
  Pool.SendBatch: {kind: write}
  Conn.Exec: {kind: sql, sql: 1}
  Conn.Query: {kind: sql, sql: 1}
  Conn.QueryRow: {kind: sql, sql: 1}
  Conn.QueryFunc: {kind: sql, sql: 1, only: [github.com/jackc/pgx/v4/pgxpool]}
  Conn.CopyFrom: {kind: write, op: insert, entity: 1}
  Conn.SendBatch: {kind: write}
  Tx.Exec: {kind: sql, sql: 1}
  Tx.Query: {kind: sql, sql: 1}
  Tx.QueryRow: {kind: sql, sql: 1}
  Tx.QueryFunc: {kind: sql, sql: 1, only: [github.com/jackc/pgx/v4/pgxpool]}
  Tx.CopyFrom: {kind: write, op: insert, entity: 1}
  Tx.SendBatch: {kind: write}
  Tx.Prepare: {kind: ignore}
modes:
  Query:
    - {error-in-rows: true}
