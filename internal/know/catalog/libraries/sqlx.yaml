# What sqlx.DB, Tx, Conn and Stmt inherit from database/sql stands there.
library: sqlx
modules: [github.com/jmoiron/sqlx]
packages: [github.com/jmoiron/sqlx]
types:
  DB: {class: pool}
  Conn: {class: either}
  Tx: {class: tx}
  Stmt: {class: either}
  NamedStmt: {class: either}
  Ext: {class: either}
  ExtContext: {class: either}
  Execer: {class: either}
  ExecerContext: {class: either}
  Queryer: {class: either}
  QueryerContext: {class: either}
  Preparer: {class: either}
  PreparerContext: {class: either}
functions:
  NewDb: {kind: bind}
  DB.Unsafe: {kind: bind}
  DB.Connx: {kind: bind}
  DB.Beginx: {kind: begin}
  DB.BeginTxx: {kind: begin}
  DB.MustBegin: {kind: begin}
  DB.MustBeginTx: {kind: begin}
  Conn.BeginTxx: {kind: begin}
  Tx.Unsafe: {kind: bind}

  DB.MustExec: {kind: sql, sql: 0}
  DB.MustExecContext: {kind: sql, sql: 1}
  DB.NamedExec: {kind: sql, sql: 0}
  DB.NamedExecContext: {kind: sql, sql: 1}
  DB.NamedQuery: {kind: sql, sql: 0}
  DB.NamedQueryContext: {kind: sql, sql: 1}
  DB.Queryx: {kind: sql, sql: 0}
  DB.QueryxContext: {kind: sql, sql: 1}
  DB.QueryRowx: {kind: sql, sql: 0}
  DB.QueryRowxContext: {kind: sql, sql: 1}
  DB.Get: {kind: sql, sql: 1}
  DB.GetContext: {kind: sql, sql: 2}
  DB.Select: {kind: sql, sql: 1}
  DB.SelectContext: {kind: sql, sql: 2}
  Conn.QueryxContext: {kind: sql, sql: 1}
  Conn.QueryRowxContext: {kind: sql, sql: 1}
  Conn.GetContext: {kind: sql, sql: 2}
  Conn.SelectContext: {kind: sql, sql: 2}
  Tx.MustExec: {kind: sql, sql: 0}
  Tx.MustExecContext: {kind: sql, sql: 1}
  Tx.NamedExec: {kind: sql, sql: 0}
  Tx.NamedExecContext: {kind: sql, sql: 1}
  Tx.NamedQuery: {kind: sql, sql: 0}
  Tx.Queryx: {kind: sql, sql: 0}
  Tx.QueryxContext: {kind: sql, sql: 1}
  Tx.QueryRowx: {kind: sql, sql: 0}
  Tx.QueryRowxContext: {kind: sql, sql: 1}
  Tx.Get: {kind: sql, sql: 1}
  Tx.GetContext: {kind: sql, sql: 2}
  Tx.Select: {kind: sql, sql: 1}
  Tx.SelectContext: {kind: sql, sql: 2}

  # Package functions take what they run on as an argument.
  MustExec: {kind: sql, handle: 0, sql: 1}
  MustExecContext: {kind: sql, handle: 1, sql: 2}
  NamedExec: {kind: sql, handle: 0, sql: 1}
  NamedExecContext: {kind: sql, handle: 1, sql: 2}
  NamedQuery: {kind: sql, handle: 0, sql: 1}
  NamedQueryContext: {kind: sql, handle: 1, sql: 2}
  Get: {kind: sql, handle: 0, sql: 2}
  GetContext: {kind: sql, handle: 1, sql: 3}
  Select: {kind: sql, handle: 0, sql: 2}
  SelectContext: {kind: sql, handle: 1, sql: 3}
  LoadFile: {kind: write, handle: 0}
  LoadFileContext: {kind: write, handle: 1}
  Preparex: {kind: bind, handle: 0, sql: 1}
  PreparexContext: {kind: bind, handle: 1, sql: 2}
  In: {kind: ignore}
  Named: {kind: ignore}
  BindNamed: {kind: ignore}
  DB.BindNamed: {kind: ignore}
  Tx.BindNamed: {kind: ignore}
  Rebind: {kind: ignore}
  StructScan: {kind: ignore}

  # Interfaces that a pool and a transaction both satisfy.
  Execer.Exec: {kind: sql, sql: 0}
  ExecerContext.ExecContext: {kind: sql, sql: 1}
  Queryer.Query: {kind: sql, sql: 0}
  Queryer.Queryx: {kind: sql, sql: 0}
  Queryer.QueryRowx: {kind: sql, sql: 0}
  QueryerContext.QueryContext: {kind: sql, sql: 1}
  QueryerContext.QueryxContext: {kind: sql, sql: 1}
  QueryerContext.QueryRowxContext: {kind: sql, sql: 1}
  Preparer.Prepare: {kind: bind, sql: 0}
  PreparerContext.PrepareContext: {kind: bind, sql: 1}
  Ext.Exec: {kind: sql, sql: 0}
  Ext.Query: {kind: sql, sql: 0}
  Ext.Queryx: {kind: sql, sql: 0}
  Ext.QueryRowx: {kind: sql, sql: 0}
  ExtContext.ExecContext: {kind: sql, sql: 1}
  ExtContext.QueryContext: {kind: sql, sql: 1}
  ExtContext.QueryxContext: {kind: sql, sql: 1}
  ExtContext.QueryRowxContext: {kind: sql, sql: 1}

  DB.Preparex: {kind: bind, sql: 0}
  DB.PreparexContext: {kind: bind, sql: 1}
  DB.PrepareNamed: {kind: bind, sql: 0}
  DB.PrepareNamedContext: {kind: bind, sql: 1}
  Conn.PreparexContext: {kind: bind, sql: 1}
  Tx.Preparex: {kind: bind, sql: 0}
  Tx.PreparexContext: {kind: bind, sql: 1}
  Tx.PrepareNamed: {kind: bind, sql: 0}
  Tx.PrepareNamedContext: {kind: bind, sql: 1}
  Tx.Stmtx: {kind: bind}
  Tx.StmtxContext: {kind: bind}
  Tx.NamedStmt: {kind: bind}
  Tx.NamedStmtContext: {kind: bind}
  Stmt.Unsafe: {kind: bind}
  Stmt.MustExec: {kind: write}
  Stmt.MustExecContext: {kind: write}
  Stmt.Queryx: {kind: read}
  Stmt.QueryxContext: {kind: read}
  Stmt.QueryRowx: {kind: read}
  Stmt.QueryRowxContext: {kind: read}
  Stmt.Get: {kind: read}
  Stmt.GetContext: {kind: read}
  Stmt.Select: {kind: read}
  Stmt.SelectContext: {kind: read}
  NamedStmt.Unsafe: {kind: bind}
  NamedStmt.Exec: {kind: write}
  NamedStmt.ExecContext: {kind: write}
  NamedStmt.MustExec: {kind: write}
  NamedStmt.MustExecContext: {kind: write}
  NamedStmt.Query: {kind: read}
  NamedStmt.QueryContext: {kind: read}
  NamedStmt.Queryx: {kind: read}
  NamedStmt.QueryxContext: {kind: read}
  NamedStmt.QueryRow: {kind: read}
  NamedStmt.QueryRowContext: {kind: read}
  NamedStmt.QueryRowx: {kind: read}
  NamedStmt.QueryRowxContext: {kind: read}
  NamedStmt.Get: {kind: read}
  NamedStmt.GetContext: {kind: read}
  NamedStmt.Select: {kind: read}
  NamedStmt.SelectContext: {kind: read}
