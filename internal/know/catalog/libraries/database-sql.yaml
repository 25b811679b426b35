library: database/sql
modules: []
packages: [database/sql]
types:
  DB: {class: pool}
  Conn: {class: either}
  Tx: {class: tx}
  Stmt: {class: either}
functions:
  DB.Begin: {kind: begin}
  DB.BeginTx: {kind: begin}
  Conn.BeginTx: {kind: begin}
  Tx.Commit: {kind: commit}
  Tx.Rollback: {kind: rollback}
  DB.Conn: {kind: bind}
  Conn.Raw: {kind: ignore}

  DB.Exec: {kind: sql, sql: 0}
  DB.ExecContext: {kind: sql, sql: 1}
  DB.Query: {kind: sql, sql: 0}
  DB.QueryContext: {kind: sql, sql: 1}
  DB.QueryRow: {kind: sql, sql: 0}
  DB.QueryRowContext: {kind: sql, sql: 1}
  Conn.ExecContext: {kind: sql, sql: 1}
  Conn.QueryContext: {kind: sql, sql: 1}
  Conn.QueryRowContext: {kind: sql, sql: 1}
  Tx.Exec: {kind: sql, sql: 0}
  Tx.ExecContext: {kind: sql, sql: 1}
  Tx.Query: {kind: sql, sql: 0}
  Tx.QueryContext: {kind: sql, sql: 1}
  Tx.QueryRow: {kind: sql, sql: 0}
  Tx.QueryRowContext: {kind: sql, sql: 1}

  # A prepared statement's text is where it is prepared.
  DB.Prepare: {kind: bind, sql: 0}
  DB.PrepareContext: {kind: bind, sql: 1}
  Conn.PrepareContext: {kind: bind, sql: 1}
  Tx.Prepare: {kind: bind, sql: 0}
  Tx.PrepareContext: {kind: bind, sql: 1}
  Tx.Stmt: {kind: bind}
  Tx.StmtContext: {kind: bind}
  Stmt.Exec: {kind: write}
  Stmt.ExecContext: {kind: write}
  Stmt.Query: {kind: read}
  Stmt.QueryContext: {kind: read}
  Stmt.QueryRow: {kind: read}
  Stmt.QueryRowContext: {kind: read}
