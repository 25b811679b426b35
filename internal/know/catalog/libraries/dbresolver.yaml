library: dbresolver
modules: [github.com/bxcodec/dbresolver/v2, github.com/bxcodec/dbresolver]
packages: [github.com/bxcodec/dbresolver/v2, github.com/bxcodec/dbresolver]
types:
  DB: {class: pool}
  Tx: {class: tx, only: [github.com/bxcodec/dbresolver/v2]}
  Stmt: {class: either}
functions:
  DB.Begin: {kind: begin}
  DB.BeginTx: {kind: begin}
  DB.Exec: {kind: sql, sql: 0}
  DB.ExecContext: {kind: sql, sql: 1}
  DB.Query: {kind: sql, sql: 0}
  DB.QueryContext: {kind: sql, sql: 1}
  DB.QueryRow: {kind: sql, sql: 0}
  DB.QueryRowContext: {kind: sql, sql: 1}
  DB.Prepare: {kind: bind, sql: 0}
  DB.PrepareContext: {kind: bind, sql: 1}
  Tx.Commit: {kind: commit, only: [github.com/bxcodec/dbresolver/v2]}
  Tx.Rollback: {kind: rollback, only: [github.com/bxcodec/dbresolver/v2]}
  Tx.Exec: {kind: sql, sql: 0, only: [github.com/bxcodec/dbresolver/v2]}
  Tx.ExecContext: {kind: sql, sql: 1, only: [github.com/bxcodec/dbresolver/v2]}
  Tx.Query: {kind: sql, sql: 0, only: [github.com/bxcodec/dbresolver/v2]}
  Tx.QueryContext: {kind: sql, sql: 1, only: [github.com/bxcodec/dbresolver/v2]}
  Tx.QueryRow: {kind: sql, sql: 0, only: [github.com/bxcodec/dbresolver/v2]}
  Tx.QueryRowContext: {kind: sql, sql: 1, only: [github.com/bxcodec/dbresolver/v2]}
  Tx.Prepare: {kind: bind, sql: 0, only: [github.com/bxcodec/dbresolver/v2]}
  Tx.PrepareContext: {kind: bind, sql: 1, only: [github.com/bxcodec/dbresolver/v2]}
  Stmt.Exec: {kind: write}
  Stmt.ExecContext: {kind: write}
  Stmt.Query: {kind: read}
  Stmt.QueryContext: {kind: read}
  Stmt.QueryRow: {kind: read}
  Stmt.QueryRowContext: {kind: read}
