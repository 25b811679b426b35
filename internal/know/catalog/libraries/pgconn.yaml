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
