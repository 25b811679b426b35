library: gorm
modules: [github.com/jinzhu/gorm]
packages: [github.com/jinzhu/gorm]
types:
  DB: {class: either}
  Association: {class: either}
  SQLCommon: {class: either}
functions:
  DB.Begin: {kind: begin}
  DB.BeginTx: {kind: begin}
  DB.Commit: {kind: commit}
  DB.Rollback: {kind: rollback}
  DB.RollbackUnlessCommitted: {kind: rollback}
  DB.Transaction: {kind: run-in-tx, func: 0, tx-param: 0}

  DB.Assign: {kind: bind}
  DB.Association: {kind: bind}
  DB.Attrs: {kind: bind}
  DB.BlockGlobalUpdate: {kind: bind}
  DB.CommonDB: {kind: bind}
  DB.DB: {kind: bind}
  DB.Debug: {kind: bind}
  DB.Group: {kind: bind}
  DB.Having: {kind: bind}
  DB.InstantSet: {kind: bind}
  DB.Joins: {kind: bind}
  DB.Limit: {kind: bind}
  DB.LogMode: {kind: bind}
  DB.Model: {kind: bind, entity: 0}
  DB.New: {kind: bind}
  DB.NewScope: {kind: bind}
  DB.Not: {kind: bind, clause: where, text: 0}
  DB.Offset: {kind: bind}
  DB.Omit: {kind: bind, clause: omit}
  DB.Or: {kind: bind, clause: where, text: 0}
  DB.Order: {kind: bind}
  DB.Preload: {kind: bind}
  DB.Raw: {kind: bind, sql: 0}
  DB.Scopes: {kind: bind, clause: scope}
  DB.Select: {kind: bind, clause: select}
  DB.Set: {kind: bind}
  DB.SetNowFuncOverride: {kind: bind}
  DB.Table: {kind: bind, entity: 0}
  DB.Unscoped: {kind: bind}
  DB.Where: {kind: bind, clause: where, text: 0}

  DB.Exec: {kind: sql, sql: 0}
  DB.Create: {kind: write, op: insert, entity: 0}
  DB.Save: {kind: write, op: save, entity: 0}
  # Update takes a column and a value, a map or a struct.
  DB.Update: {kind: write, op: update, clause: set, text: 0}
  DB.UpdateColumn: {kind: write, op: update, clause: set, text: 0}
  DB.Updates: {kind: write, op: update, entity: 0}
  DB.UpdateColumns: {kind: write, op: update, entity: 0}
  DB.Delete: {kind: write, op: delete, entity: 0, clause: where, text: 1}
  DB.FirstOrCreate: {kind: write, op: conditional, entity: 0, clause: where, text: 1}

  DB.Count: {kind: read}
  DB.Find: {kind: read, entity: 0, clause: where, text: 1}
  DB.First: {kind: read, entity: 0, clause: where, text: 1}
  DB.FirstOrInit: {kind: read, entity: 0, clause: where, text: 1}
  DB.Last: {kind: read, entity: 0, clause: where, text: 1}
  DB.Pluck: {kind: read}
  DB.Preloads: {kind: read, entity: 0}
  DB.Related: {kind: read, entity: 0}
  DB.Row: {kind: read}
  DB.Rows: {kind: read}
  DB.Scan: {kind: read, entity: 0}
  DB.Take: {kind: read, entity: 0, clause: where, text: 1}
  DB.ScanRows: {kind: ignore}
  DB.AutoMigrate: {kind: ignore}
  DB.CreateTable: {kind: ignore}
  DB.DropTable: {kind: ignore}
  DB.DropTableIfExists: {kind: ignore}
  DB.HasTable: {kind: ignore}
  DB.AddIndex: {kind: ignore}
  DB.AddUniqueIndex: {kind: ignore}
  DB.AddForeignKey: {kind: ignore}
  DB.NewRecord: {kind: ignore}
  DB.RecordNotFound: {kind: ignore}

  Association.Append: {kind: write, op: save, entity: 0}
  Association.Replace: {kind: write, op: save, entity: 0}
  Association.Delete: {kind: write, op: delete, entity: 0}
  Association.Clear: {kind: write, op: delete}
  Association.Find: {kind: read, entity: 0}
  Association.Count: {kind: read}

  SQLCommon.Exec: {kind: sql, sql: 0}
  SQLCommon.Query: {kind: sql, sql: 0}
  SQLCommon.QueryRow: {kind: sql, sql: 0}
  SQLCommon.Prepare: {kind: bind, sql: 0}
