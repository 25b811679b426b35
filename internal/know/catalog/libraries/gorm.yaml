library: gorm
modules: [gorm.io/gorm]
packages: [gorm.io/gorm]
types:
  DB: {class: either}
  Association: {class: either}
  Interface: {class: either}
  CreateInterface: {class: either}
  ChainInterface: {class: either}
  ExecInterface: {class: either}
  SetUpdateOnlyInterface: {class: either}
  SetCreateOrUpdateInterface: {class: either}
  ConnPool: {class: either}
  Tx: {class: tx}
  PreparedStmtDB: {class: pool}
  PreparedStmtTX: {class: tx}
functions:
  DB.Begin: {kind: begin}
  DB.Commit: {kind: commit}
  DB.Rollback: {kind: rollback}
  DB.SavePoint: {kind: ignore}
  DB.RollbackTo: {kind: ignore}
  DB.Transaction: {kind: run-in-tx, func: 0, tx-param: 0}
  DB.Connection: {kind: bind, func: 0, tx-param: 0, result: none}
  # What ToSQL's function does is never run.
  DB.ToSQL: {kind: ignore}

  DB.Assign: {kind: bind}
  DB.Association: {kind: bind}
  DB.Attrs: {kind: bind}
  DB.Clauses: {kind: bind}
  # It returns the pool, even of a transaction.
  DB.DB: {kind: ignore}
  DB.Debug: {kind: bind}
  DB.Distinct: {kind: bind}
  DB.Group: {kind: bind}
  DB.Having: {kind: bind}
  DB.InnerJoins: {kind: bind}
  DB.InstanceSet: {kind: bind}
  DB.Joins: {kind: bind}
  DB.Limit: {kind: bind}
  DB.MapColumns: {kind: bind}
  DB.Model: {kind: bind, entity: 0}
  DB.Not: {kind: bind, clause: where, text: 0}
  DB.Offset: {kind: bind}
  DB.Omit: {kind: bind, clause: omit}
  DB.Or: {kind: bind, clause: where, text: 0}
  DB.Order: {kind: bind}
  DB.Preload: {kind: bind}
  DB.Raw: {kind: bind, sql: 0}
  DB.Scopes: {kind: bind, clause: scope}
  DB.Select: {kind: bind, clause: select}
  DB.Session: {kind: bind}
  DB.Set: {kind: bind}
  DB.Table: {kind: bind, entity: 0}
  DB.Unscoped: {kind: bind}
  DB.Where: {kind: bind, clause: where, text: 0}
  DB.WithContext: {kind: bind}

  DB.Exec: {kind: sql, sql: 0}
  DB.Create: {kind: write, op: insert, entity: 0}
  DB.CreateInBatches: {kind: write, op: insert, entity: 0}
  DB.Save: {kind: write, op: save, entity: 0}
  DB.Update: {kind: write, op: update, clause: set, text: 0}
  DB.UpdateColumn: {kind: write, op: update, clause: set, text: 0}
  DB.Updates: {kind: write, op: update, entity: 0}
  DB.UpdateColumns: {kind: write, op: update, entity: 0}
  DB.Delete: {kind: write, op: delete, entity: 0, clause: where, text: 1}
  # Inserts only if there is no such row.
  DB.FirstOrCreate: {kind: write, op: conditional, entity: 0, clause: where, text: 1}

  DB.Count: {kind: read}
  DB.Find: {kind: read, entity: 0, clause: where, text: 1}
  DB.FindInBatches: {kind: bind, entity: 0, func: 2, tx-param: 0}
  DB.First: {kind: read, entity: 0, clause: where, text: 1}
  DB.FirstOrInit: {kind: read, entity: 0, clause: where, text: 1}
  DB.Last: {kind: read, entity: 0, clause: where, text: 1}
  DB.Pluck: {kind: read, clause: select}
  DB.Row: {kind: read}
  DB.Rows: {kind: read}
  DB.Scan: {kind: read}
  DB.Take: {kind: read, entity: 0, clause: where, text: 1}
  DB.ScanRows: {kind: ignore}
  # The schema is no state of the business.
  DB.AutoMigrate: {kind: ignore}
  DB.Migrator: {kind: ignore}
  Expr: {kind: ignore}

  Association.Append: {kind: write, op: save, entity: 0}
  Association.Replace: {kind: write, op: save, entity: 0}
  Association.Delete: {kind: write, op: delete, entity: 0}
  Association.Clear: {kind: write, op: delete}
  Association.Unscoped: {kind: bind}
  Association.Find: {kind: read, entity: 0, clause: where, text: 1}
  Association.Count: {kind: read}

  # The generic form, gorm.G[T](db). A method is also looked up where it is declared.
  G: {kind: bind}
  Interface.Exec: {kind: sql, sql: 1}
  Interface.Raw: {kind: bind, sql: 0}
  CreateInterface.Create: {kind: write, op: insert, entity: 1}
  CreateInterface.CreateInBatches: {kind: write, op: insert, entity: 1}
  CreateInterface.Table: {kind: bind, entity: 0}
  CreateInterface.Select: {kind: bind, clause: select}
  CreateInterface.Omit: {kind: bind, clause: omit}
  CreateInterface.Not: {kind: bind, clause: where, text: 0}
  CreateInterface.Or: {kind: bind, clause: where, text: 0}
  CreateInterface.Where: {kind: bind, clause: where, text: 0}
  CreateInterface.Update: {kind: write, op: update, clause: set, text: 1}
  CreateInterface.Updates: {kind: write, op: update, entity: 1}
  CreateInterface.Delete: {kind: write, op: delete}
  CreateInterface.Count: {kind: read}
  CreateInterface.Build: {kind: ignore}
  CreateInterface.*: {kind: bind}
  ChainInterface.Table: {kind: bind, entity: 0}
  ChainInterface.Select: {kind: bind, clause: select}
  ChainInterface.Omit: {kind: bind, clause: omit}
  ChainInterface.Not: {kind: bind, clause: where, text: 0}
  ChainInterface.Or: {kind: bind, clause: where, text: 0}
  ChainInterface.Where: {kind: bind, clause: where, text: 0}
  ChainInterface.Update: {kind: write, op: update, clause: set, text: 1}
  ChainInterface.Updates: {kind: write, op: update, entity: 1}
  ChainInterface.Delete: {kind: write, op: delete}
  ChainInterface.Count: {kind: read}
  ChainInterface.Build: {kind: ignore}
  ChainInterface.*: {kind: bind}
  ExecInterface.Scan: {kind: read}
  ExecInterface.First: {kind: read}
  ExecInterface.Last: {kind: read}
  ExecInterface.Take: {kind: read}
  ExecInterface.Find: {kind: read}
  ExecInterface.FindInBatches: {kind: bind, func: 2, result: none}
  ExecInterface.Row: {kind: read}
  ExecInterface.Rows: {kind: read}
  SetUpdateOnlyInterface.Update: {kind: write, op: update}
  SetCreateOrUpdateInterface.Update: {kind: write, op: update}
  SetCreateOrUpdateInterface.Create: {kind: write, op: insert}

  # What lies below a DB.
  ConnPool.ExecContext: {kind: sql, sql: 1}
  ConnPool.QueryContext: {kind: sql, sql: 1}
  ConnPool.QueryRowContext: {kind: sql, sql: 1}
  ConnPool.PrepareContext: {kind: bind, sql: 1}
  TxBeginner.BeginTx: {kind: begin}
  ConnPoolBeginner.BeginTx: {kind: begin}
  TxCommitter.Commit: {kind: commit}
  TxCommitter.Rollback: {kind: rollback}
  Tx.StmtContext: {kind: bind}
  PreparedStmtDB.BeginTx: {kind: begin}
  PreparedStmtDB.ExecContext: {kind: sql, sql: 1}
  PreparedStmtDB.QueryContext: {kind: sql, sql: 1}
  PreparedStmtDB.QueryRowContext: {kind: sql, sql: 1}
  PreparedStmtTX.Commit: {kind: commit}
  PreparedStmtTX.Rollback: {kind: rollback}
  PreparedStmtTX.ExecContext: {kind: sql, sql: 1}
  PreparedStmtTX.QueryContext: {kind: sql, sql: 1}
  PreparedStmtTX.QueryRowContext: {kind: sql, sql: 1}
