library: pgx
modules: [github.com/jackc/pgx]
packages: [github.com/jackc/pgx]
types:
  ConnPool: {class: pool}
  Conn: {class: either}
  Tx: {class: tx}
functions:
  ConnPool.Acquire: {kind: bind}
  ConnPool.AcquireEx: {kind: bind}
  ConnPool.Begin: {kind: begin}
  ConnPool.BeginEx: {kind: begin}
  Conn.Begin: {kind: begin}
  Conn.BeginEx: {kind: begin}
  Tx.Commit: {kind: commit}
  Tx.CommitEx: {kind: commit}
  Tx.Rollback: {kind: rollback}
  Tx.RollbackEx: {kind: rollback}
  ConnPool.Exec: {kind: sql, sql: 0}
  ConnPool.ExecEx: {kind: sql, sql: 1}
  ConnPool.Query: {kind: sql, sql: 0}
  ConnPool.QueryEx: {kind: sql, sql: 1}
  ConnPool.QueryRow: {kind: sql, sql: 0}
  ConnPool.QueryRowEx: {kind: sql, sql: 1}
  ConnPool.CopyFrom: {kind: write, op: insert, entity: 0}
  ConnPool.CopyFromReader: {kind: sql, sql: 1}
  ConnPool.CopyToWriter: {kind: sql, sql: 1}
  ConnPool.BeginBatch: {kind: bind}
  Conn.Exec: {kind: sql, sql: 0}
  Conn.ExecEx: {kind: sql, sql: 1}
  Conn.Query: {kind: sql, sql: 0}
  Conn.QueryEx: {kind: sql, sql: 1}
  Conn.QueryRow: {kind: sql, sql: 0}
  Conn.QueryRowEx: {kind: sql, sql: 1}
  Conn.CopyFrom: {kind: write, op: insert, entity: 0}
  Conn.CopyFromReader: {kind: sql, sql: 1}
  Conn.CopyToWriter: {kind: sql, sql: 1}
  Conn.BeginBatch: {kind: bind}
  Tx.Exec: {kind: sql, sql: 0}
  Tx.ExecEx: {kind: sql, sql: 1}
  Tx.Query: {kind: sql, sql: 0}
  Tx.QueryEx: {kind: sql, sql: 1}
  Tx.QueryRow: {kind: sql, sql: 0}
  Tx.QueryRowEx: {kind: sql, sql: 1}
  Tx.CopyFrom: {kind: write, op: insert, entity: 0}
  Tx.CopyFromReader: {kind: sql, sql: 1}
  Tx.CopyToWriter: {kind: sql, sql: 1}
  Tx.BeginBatch: {kind: bind}
  Batch.Queue: {kind: bind, result: none, sql: 0}
  Batch.Send: {kind: write}
  Batch.ExecResults: {kind: ignore}
  Batch.QueryResults: {kind: ignore}
  Batch.QueryRowResults: {kind: ignore}
