library: gorp
modules: [github.com/go-gorp/gorp/v3]
packages: [github.com/go-gorp/gorp/v3]
types:
  DbMap: {class: pool}
  SqlExecutor: {class: either}
  Transaction: {class: tx}
functions:
  DbMap.Begin: {kind: begin}
  Transaction.Commit: {kind: commit}
  Transaction.Rollback: {kind: rollback}
  Transaction.Savepoint: {kind: ignore}
  Transaction.ReleaseSavepoint: {kind: ignore}
  Transaction.RollbackToSavepoint: {kind: ignore}
  DbMap.WithContext: {kind: bind}
  DbMap.Insert: {kind: write, op: insert, entity: 0}
  DbMap.Update: {kind: write, op: update, entity: 0}
  DbMap.Delete: {kind: write, op: delete, entity: 0}
  DbMap.Get: {kind: read, entity: 0}
  DbMap.Exec: {kind: sql, sql: 0}
  DbMap.Query: {kind: sql, sql: 0}
  DbMap.QueryRow: {kind: sql, sql: 0}
  DbMap.Select: {kind: sql, sql: 1}
  DbMap.SelectOne: {kind: sql, sql: 1}
  DbMap.SelectInt: {kind: sql, sql: 0}
  DbMap.SelectNullInt: {kind: sql, sql: 0}
  DbMap.SelectFloat: {kind: sql, sql: 0}
  DbMap.SelectNullFloat: {kind: sql, sql: 0}
  DbMap.SelectStr: {kind: sql, sql: 0}
  DbMap.SelectNullStr: {kind: sql, sql: 0}
  DbMap.UpdateColumns: {kind: write, op: update, entity: 1}
  DbMap.Prepare: {kind: bind, sql: 0}
  SqlExecutor.WithContext: {kind: bind}
  SqlExecutor.Insert: {kind: write, op: insert, entity: 0}
  SqlExecutor.Update: {kind: write, op: update, entity: 0}
  SqlExecutor.Delete: {kind: write, op: delete, entity: 0}
  SqlExecutor.Get: {kind: read, entity: 0}
  SqlExecutor.Exec: {kind: sql, sql: 0}
  SqlExecutor.Query: {kind: sql, sql: 0}
  SqlExecutor.QueryRow: {kind: sql, sql: 0}
  SqlExecutor.Select: {kind: sql, sql: 1}
  SqlExecutor.SelectOne: {kind: sql, sql: 1}
  SqlExecutor.SelectInt: {kind: sql, sql: 0}
  SqlExecutor.SelectNullInt: {kind: sql, sql: 0}
  SqlExecutor.SelectFloat: {kind: sql, sql: 0}
  SqlExecutor.SelectNullFloat: {kind: sql, sql: 0}
  SqlExecutor.SelectStr: {kind: sql, sql: 0}
  SqlExecutor.SelectNullStr: {kind: sql, sql: 0}
  Transaction.WithContext: {kind: bind}
  Transaction.Insert: {kind: write, op: insert, entity: 0}
  Transaction.Update: {kind: write, op: update, entity: 0}
  Transaction.Delete: {kind: write, op: delete, entity: 0}
  Transaction.Get: {kind: read, entity: 0}
  Transaction.Exec: {kind: sql, sql: 0}
  Transaction.Query: {kind: sql, sql: 0}
  Transaction.QueryRow: {kind: sql, sql: 0}
  Transaction.Select: {kind: sql, sql: 1}
  Transaction.SelectOne: {kind: sql, sql: 1}
  Transaction.SelectInt: {kind: sql, sql: 0}
  Transaction.SelectNullInt: {kind: sql, sql: 0}
  Transaction.SelectFloat: {kind: sql, sql: 0}
  Transaction.SelectNullFloat: {kind: sql, sql: 0}
  Transaction.SelectStr: {kind: sql, sql: 0}
  Transaction.SelectNullStr: {kind: sql, sql: 0}
  Transaction.UpdateColumns: {kind: write, op: update, entity: 1}
  Transaction.Prepare: {kind: bind, sql: 0}
  SelectInt: {kind: sql, sql: 1}
  SelectNullInt: {kind: sql, sql: 1}
  SelectFloat: {kind: sql, sql: 1}
  SelectNullFloat: {kind: sql, sql: 1}
  SelectStr: {kind: sql, sql: 1}
  SelectNullStr: {kind: sql, sql: 1}
  SelectOne: {kind: sql, handle: 1, sql: 3}
