library: goqu
modules: [github.com/doug-martin/goqu/v9]
packages: [github.com/doug-martin/goqu/v9]
types:
  Database: {class: pool}
  TxDatabase: {class: tx}
  SQLDatabase: {class: pool}
  SQLTx: {class: tx}
functions:
  New: {kind: bind, handle: 1}
  NewTx: {kind: bind, handle: 1}
  DialectWrapper.DB: {kind: bind, handle: 0}
  Database.Begin: {kind: begin}
  Database.BeginTx: {kind: begin}
  Database.WithTx: {kind: run-in-tx, func: 0, tx-param: 0}
  SQLDatabase.Begin: {kind: begin}
  SQLDatabase.BeginTx: {kind: begin}
  TxDatabase.Commit: {kind: commit}
  TxDatabase.Rollback: {kind: rollback}
  # Commits or rolls back the transaction it is called on.
  TxDatabase.Wrap: {kind: run-in-tx, func: 0}
  SQLTx.Commit: {kind: commit}
  SQLTx.Rollback: {kind: rollback}

  Database.Exec: {kind: sql, sql: 0}
  Database.ExecContext: {kind: sql, sql: 1}
  Database.Query: {kind: sql, sql: 0}
  Database.QueryContext: {kind: sql, sql: 1}
  Database.QueryRow: {kind: sql, sql: 0}
  Database.QueryRowContext: {kind: sql, sql: 1}
  Database.ScanStruct: {kind: sql, sql: 1}
  Database.ScanStructContext: {kind: sql, sql: 2}
  Database.ScanStructs: {kind: sql, sql: 1}
  Database.ScanStructsContext: {kind: sql, sql: 2}
  Database.ScanVal: {kind: sql, sql: 1}
  Database.ScanValContext: {kind: sql, sql: 2}
  Database.ScanVals: {kind: sql, sql: 1}
  Database.ScanValsContext: {kind: sql, sql: 2}
  Database.Prepare: {kind: bind, sql: 0}
  Database.PrepareContext: {kind: bind, sql: 1}
  TxDatabase.Exec: {kind: sql, sql: 0}
  TxDatabase.ExecContext: {kind: sql, sql: 1}
  TxDatabase.Query: {kind: sql, sql: 0}
  TxDatabase.QueryContext: {kind: sql, sql: 1}
  TxDatabase.QueryRow: {kind: sql, sql: 0}
  TxDatabase.QueryRowContext: {kind: sql, sql: 1}
  TxDatabase.ScanStruct: {kind: sql, sql: 1}
  TxDatabase.ScanStructContext: {kind: sql, sql: 2}
  TxDatabase.ScanStructs: {kind: sql, sql: 1}
  TxDatabase.ScanStructsContext: {kind: sql, sql: 2}
  TxDatabase.ScanVal: {kind: sql, sql: 1}
  TxDatabase.ScanValContext: {kind: sql, sql: 2}
  TxDatabase.ScanVals: {kind: sql, sql: 1}
  TxDatabase.ScanValsContext: {kind: sql, sql: 2}
  TxDatabase.Prepare: {kind: bind, sql: 0}
  TxDatabase.PrepareContext: {kind: bind, sql: 1}

  From: {kind: bind, handle: none, entity: 0}
  Select: {kind: bind, handle: none}
  Insert: {kind: bind, handle: none, op: insert, entity: 0}
  Update: {kind: bind, handle: none, op: update, entity: 0}
  Delete: {kind: bind, handle: none, op: delete, entity: 0}
  DialectWrapper.From: {kind: bind, handle: none, entity: 0}
  DialectWrapper.Select: {kind: bind, handle: none}
  DialectWrapper.Insert: {kind: bind, handle: none, op: insert, entity: 0}
  DialectWrapper.Update: {kind: bind, handle: none, op: update, entity: 0}
  DialectWrapper.Delete: {kind: bind, handle: none, op: delete, entity: 0}
  Database.From: {kind: bind, entity: 0}
  Database.Select: {kind: bind}
  Database.Insert: {kind: bind, op: insert, entity: 0}
  Database.Update: {kind: bind, op: update, entity: 0}
  Database.Delete: {kind: bind, op: delete, entity: 0}
  Database.Truncate: {kind: bind, op: delete, entity: 0}
  TxDatabase.From: {kind: bind, entity: 0}
  TxDatabase.Select: {kind: bind}
  TxDatabase.Insert: {kind: bind, op: insert, entity: 0}
  TxDatabase.Update: {kind: bind, op: update, entity: 0}
  TxDatabase.Delete: {kind: bind, op: delete, entity: 0}
  TxDatabase.Truncate: {kind: bind, op: delete, entity: 0}

  InsertDataset.*: {kind: bind}
  InsertDataset.Into: {kind: bind, op: insert, entity: 0}
  InsertDataset.OnConflict: {kind: bind, clause: conflict, text: 0}
  UpdateDataset.*: {kind: bind}
  UpdateDataset.Table: {kind: bind, op: update, entity: 0}
  UpdateDataset.Set: {kind: bind, clause: set, text: 0}
  UpdateDataset.Where: {kind: bind, clause: where, text: 0}
  DeleteDataset.*: {kind: bind}
  DeleteDataset.From: {kind: bind, op: delete, entity: 0}
  DeleteDataset.Where: {kind: bind, clause: where, text: 0}
  TruncateDataset.*: {kind: bind}
  SelectDataset.*: {kind: bind}
  SelectDataset.From: {kind: bind, entity: 0}
  SelectDataset.Where: {kind: bind, clause: where, text: 0}
  SelectDataset.ForUpdate: {kind: bind, clause: lock, text: 0}
  SelectDataset.Insert: {kind: bind, op: insert}
  SelectDataset.Update: {kind: bind, op: update}
  SelectDataset.Delete: {kind: bind, op: delete}
  SelectDataset.Truncate: {kind: bind, op: delete}
  SelectDataset.Count: {kind: read}
  SelectDataset.CountContext: {kind: read}
  SelectDataset.Pluck: {kind: read}
  SelectDataset.PluckContext: {kind: read}
  SelectDataset.ScanStruct: {kind: read}
  SelectDataset.ScanStructContext: {kind: read}
  SelectDataset.ScanStructs: {kind: read}
  SelectDataset.ScanStructsContext: {kind: read}
  SelectDataset.ScanVal: {kind: read}
  SelectDataset.ScanValContext: {kind: read}
  SelectDataset.ScanVals: {kind: read}
  SelectDataset.ScanValsContext: {kind: read}
