library: pgx
modules: [github.com/jackc/pgx/v5, github.com/jackc/pgconn]
packages: [github.com/jackc/pgx/v5/pgconn, github.com/jackc/pgconn]
types:
  PgConn: {class: either}
functions:
  PgConn.Exec: {kind: sql, sql: 1}
  PgConn.ExecParams: {kind: sql, sql: 1}
  PgConn.ExecPrepared: {kind: write}
  PgConn.ExecBatch: {kind: write}
  PgConn.CopyFrom: {kind: sql, sql: 2}
  PgConn.CopyTo: {kind: sql, sql: 2}
  PgConn.WaitForNotification: {kind: ignore}
  # A pipeline only buffers its statements; their errors come with the results.
  Pipeline.SendQueryParams: {kind: sql, handle: none, sql: 0, only: [github.com/jackc/pgx/v5/pgconn]}
  Pipeline.SendQueryPrepared: {kind: write, handle: none, only: [github.com/jackc/pgx/v5/pgconn]}
  Pipeline.SendQueryStatement: {kind: write, handle: none, only: [github.com/jackc/pgx/v5/pgconn]}
