library: ent
modules: [entgo.io/ent]
packages: [entgo.io/ent/dialect/sql]
types:
  Driver: {class: either}
  Conn: {class: either}
  ExecQuerier: {class: either}
  Tx: {class: tx}
functions:
  NewDriver: {kind: bind, handle: 1}
  OpenDB: {kind: bind, handle: 1}
  Driver.DB: {kind: bind}
  Driver.Tx: {kind: begin}
  Driver.BeginTx: {kind: begin}
  Tx.Commit: {kind: commit}
  Tx.Rollback: {kind: rollback}
  Conn.Exec: {kind: sql, sql: 1}
  Conn.Query: {kind: sql, sql: 1}
  ExecQuerier.ExecContext: {kind: sql, sql: 1}
  ExecQuerier.QueryContext: {kind: sql, sql: 1}
