library: gue-adapter
modules: [github.com/vgarvardt/gue/v5]
packages: [github.com/vgarvardt/gue/v5/adapter]
types:
  Tx: {class: tx}
  ConnPool: {class: pool}
  Conn: {class: pool}
functions:
  ConnPool.Begin: {kind: begin}
  Conn.Begin: {kind: begin}
  Tx.Commit: {kind: commit}
  Tx.Rollback: {kind: rollback}
  Queryable.Exec: {kind: sql, sql: 1}
  Queryable.Query: {kind: sql, sql: 1}
  Queryable.QueryRow: {kind: sql, sql: 1}
