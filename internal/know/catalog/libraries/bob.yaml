library: bob
modules: [github.com/stephenafamo/bob]
packages: [github.com/stephenafamo/bob]
types:
  DB: {class: pool}
  Conn: {class: either}
  Executor: {class: either}
  Tx: {class: tx}
  Transaction: {class: tx}
  Transactor: {class: either}
functions:
  NewDB: {kind: bind}
  NewConn: {kind: bind}
  NewTx: {kind: bind}
  DB.Begin: {kind: begin}
  DB.BeginTx: {kind: begin}
  Conn.Begin: {kind: begin}
  Conn.BeginTx: {kind: begin}
  Transactor.Begin: {kind: begin}
  DB.RunInTx: {kind: run-in-tx, func: 2, tx-param: 1}
  Tx.Commit: {kind: commit}
  Tx.Rollback: {kind: rollback}
  Transaction.Commit: {kind: commit}
  Transaction.Rollback: {kind: rollback}
  DB.QueryContext: {kind: sql, sql: 1}
  Conn.QueryContext: {kind: sql, sql: 1}
  Tx.QueryContext: {kind: sql, sql: 1}
  Executor.ExecContext: {kind: sql, sql: 1}
  Tx.StmtContext: {kind: bind}
  Exec: {kind: write, handle: 1, entity: 2}
  BaseQuery.Exec: {kind: write, handle: 1}
  BoundQuery.Exec: {kind: write, handle: 1}
  # These also run a write that returns rows; the type of the query tells.
  One: {kind: read, handle: 1, entity: 2}
  All: {kind: read, handle: 1, entity: 2}
  Allx: {kind: read, handle: 1, entity: 2}
  Cursor: {kind: read, handle: 1, entity: 2}
