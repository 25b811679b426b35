library: go-zero
modules: [github.com/zeromicro/go-zero, github.com/tal-tech/go-zero]
packages: [github.com/zeromicro/go-zero/core/stores/sqlx, github.com/tal-tech/go-zero/core/stores/sqlx]
types:
  SqlConn: {class: either}
  Session: {class: either}
  StmtSession: {class: either}
  BulkInserter: {class: pool}
functions:
  NewSessionFromTx: {kind: bind}
  NewSqlConnFromDB: {kind: bind}
  NewSqlConnFromSession: {kind: bind}
  SqlConn.RawDB: {kind: bind}
  SqlConn.Transact: {kind: run-in-tx, func: 0, tx-param: 0}
  SqlConn.TransactCtx: {kind: run-in-tx, func: 1, tx-param: 1}
  Session.Exec: {kind: sql, sql: 0}
  Session.ExecCtx: {kind: sql, sql: 1}
  Session.Prepare: {kind: bind, sql: 0}
  Session.PrepareCtx: {kind: bind, sql: 1}
  Session.QueryRow: {kind: sql, sql: 1}
  Session.QueryRowCtx: {kind: sql, sql: 2}
  Session.QueryRowPartial: {kind: sql, sql: 1}
  Session.QueryRowPartialCtx: {kind: sql, sql: 2}
  Session.QueryRows: {kind: sql, sql: 1}
  Session.QueryRowsCtx: {kind: sql, sql: 2}
  Session.QueryRowsPartial: {kind: sql, sql: 1}
  Session.QueryRowsPartialCtx: {kind: sql, sql: 2}
  StmtSession.Exec: {kind: write}
  StmtSession.ExecCtx: {kind: write}
  StmtSession.QueryRow: {kind: read}
  StmtSession.QueryRowCtx: {kind: read}
  StmtSession.QueryRowPartial: {kind: read}
  StmtSession.QueryRowPartialCtx: {kind: read}
  StmtSession.QueryRows: {kind: read}
  StmtSession.QueryRowsCtx: {kind: read}
  StmtSession.QueryRowsPartial: {kind: read}
  StmtSession.QueryRowsPartialCtx: {kind: read}
  # Rows are written later, by a timer or by Flush.
  NewBulkInserter: {kind: bind, sql: 1}
  BulkInserter.Insert: {kind: write, op: insert, autocommit: true}
