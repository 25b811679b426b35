# DB and Conn inherit nearly everything from an unexported type, baseDB.
library: go-pg
modules: [github.com/go-pg/pg, github.com/go-pg/pg/v9, github.com/go-pg/pg/v10]
packages: [github.com/go-pg/pg, github.com/go-pg/pg/v9, github.com/go-pg/pg/v10]
types:
  DB: {class: pool}
  baseDB: {class: either}
  Conn: {class: either}
  Tx: {class: tx}
  Stmt: {class: either}
functions:
  DB.Conn: {kind: bind}
  DB.WithContext: {kind: bind}
  DB.WithParam: {kind: bind}
  DB.WithTimeout: {kind: bind}
  Conn.WithContext: {kind: bind}
  Conn.WithParam: {kind: bind}
  Conn.WithTimeout: {kind: bind}
  baseDB.Begin: {kind: begin}
  baseDB.BeginContext: {kind: begin, only: [github.com/go-pg/pg/v10]}
  # A transaction's own Begin returns the same transaction.
  Tx.Begin: {kind: bind}
  Tx.Commit: {kind: commit}
  Tx.CommitContext: {kind: commit, only: [github.com/go-pg/pg/v10]}
  Tx.Rollback: {kind: rollback}
  Tx.RollbackContext: {kind: rollback, only: [github.com/go-pg/pg/v10]}
  # Close rolls back what is not committed.
  Tx.Close: {kind: rollback, only: [github.com/go-pg/pg/v10]}
  Tx.CloseContext: {kind: rollback, only: [github.com/go-pg/pg/v10]}
  baseDB.RunInTransaction: {kind: run-in-tx, func: 1, tx-param: 0, only: [github.com/go-pg/pg/v10]}
  Tx.RunInTransaction: {kind: run-in-tx, func: 1, tx-param: 0, only: [github.com/go-pg/pg/v10]}

  baseDB.Model: {kind: bind, entity: 0}
  baseDB.ModelContext: {kind: bind, entity: 1}
  baseDB.Exec: {kind: sql, sql: 0}
  baseDB.ExecContext: {kind: sql, sql: 1}
  baseDB.ExecOne: {kind: sql, sql: 0}
  baseDB.ExecOneContext: {kind: sql, sql: 1}
  baseDB.Query: {kind: sql, sql: 1}
  baseDB.QueryContext: {kind: sql, sql: 2}
  baseDB.QueryOne: {kind: sql, sql: 1}
  baseDB.QueryOneContext: {kind: sql, sql: 2}
  baseDB.CopyFrom: {kind: sql, sql: 1}
  baseDB.CopyTo: {kind: sql, sql: 1}
  baseDB.Prepare: {kind: bind, sql: 0}
  Tx.Model: {kind: bind, entity: 0}
  Tx.ModelContext: {kind: bind, entity: 1}
  Tx.Exec: {kind: sql, sql: 0}
  Tx.ExecContext: {kind: sql, sql: 1}
  Tx.ExecOne: {kind: sql, sql: 0}
  Tx.ExecOneContext: {kind: sql, sql: 1}
  Tx.Query: {kind: sql, sql: 1}
  Tx.QueryContext: {kind: sql, sql: 2}
  Tx.QueryOne: {kind: sql, sql: 1}
  Tx.QueryOneContext: {kind: sql, sql: 2}
  Tx.CopyFrom: {kind: sql, sql: 1}
  Tx.CopyTo: {kind: sql, sql: 1}
  Tx.Prepare: {kind: bind, sql: 0}
  Tx.Stmt: {kind: bind}
  Stmt.Exec: {kind: write}
  Stmt.ExecContext: {kind: write}
  Stmt.ExecOne: {kind: write}
  Stmt.ExecOneContext: {kind: write}
  Stmt.Query: {kind: read}
  Stmt.QueryContext: {kind: read}
  Stmt.QueryOne: {kind: read}
  Stmt.QueryOneContext: {kind: read}
