# DAOs are generated into their user's module on top of DO; a chain's methods are declared here.
library: gorm-gen
modules: [gorm.io/gen]
packages: [gorm.io/gen]
types:
  DO: {class: either}
  Dao: {class: either}
functions:
  DO.UseDB: {kind: bind, handle: 0, result: none}
  DO.ReplaceDB: {kind: bind, handle: 0, result: none}
  DO.ReplaceConnPool: {kind: bind, handle: 0, result: none}
  DO.UnderlyingDB: {kind: bind}
  DO.*: {kind: bind}
  DO.Where: {kind: bind, clause: where, text: 0}
  DO.Not: {kind: bind, clause: where, text: 0}
  DO.Or: {kind: bind, clause: where, text: 0}
  DO.Create: {kind: write, op: insert, entity: 0}
  DO.CreateInBatches: {kind: write, op: insert, entity: 0}
  DO.Save: {kind: write, op: save, entity: 0}
  DO.Update: {kind: write, op: update, clause: set, text: 0}
  DO.UpdateSimple: {kind: write, op: update, clause: set, text: 0}
  DO.UpdateColumn: {kind: write, op: update, clause: set, text: 0}
  DO.UpdateColumnSimple: {kind: write, op: update, clause: set, text: 0}
  DO.Updates: {kind: write, op: update, entity: 0}
  DO.UpdateColumns: {kind: write, op: update, entity: 0}
  DO.Delete: {kind: write, op: delete, entity: 0}
  DO.FirstOrCreate: {kind: write, op: conditional}
  DO.FindInBatches: {kind: bind, func: 2, tx-param: 0, result: none}
  DO.Count: {kind: read}
  DO.Find: {kind: read}
  DO.First: {kind: read}
  DO.FirstOrInit: {kind: read}
  DO.Last: {kind: read}
  DO.Pluck: {kind: read}
  DO.Row: {kind: read}
  DO.Rows: {kind: read}
  DO.Scan: {kind: read}
  DO.Take: {kind: read}
  DO.ScanRows: {kind: ignore}
  DO.TableName: {kind: ignore}
  DO.AddError: {kind: ignore}
  DO.CondError: {kind: ignore}
  DO.BeCond: {kind: ignore}
  Dao.*: {kind: bind}
  Dao.Where: {kind: bind, clause: where, text: 0}
  Dao.Not: {kind: bind, clause: where, text: 0}
  Dao.Or: {kind: bind, clause: where, text: 0}
  Dao.Create: {kind: write, op: insert, entity: 0}
  Dao.CreateInBatches: {kind: write, op: insert, entity: 0}
  Dao.Save: {kind: write, op: save, entity: 0}
  Dao.Update: {kind: write, op: update, clause: set, text: 0}
  Dao.UpdateSimple: {kind: write, op: update, clause: set, text: 0}
  Dao.UpdateColumn: {kind: write, op: update, clause: set, text: 0}
  Dao.UpdateColumnSimple: {kind: write, op: update, clause: set, text: 0}
  Dao.Updates: {kind: write, op: update, entity: 0}
  Dao.UpdateColumns: {kind: write, op: update, entity: 0}
  Dao.Delete: {kind: write, op: delete, entity: 0}
  Dao.FirstOrCreate: {kind: write, op: conditional}
  Dao.FindInBatches: {kind: bind, func: 2, tx-param: 0, result: none}
  Dao.Count: {kind: read}
  Dao.Find: {kind: read}
  Dao.First: {kind: read}
  Dao.FirstOrInit: {kind: read}
  Dao.Last: {kind: read}
  Dao.Pluck: {kind: read}
  Dao.Row: {kind: read}
  Dao.Rows: {kind: read}
  Dao.Scan: {kind: read}
  Dao.Take: {kind: read}
  Dao.ScanRows: {kind: ignore}
  Dao.TableName: {kind: ignore}
  Dao.AddError: {kind: ignore}
  Dao.CondError: {kind: ignore}
  Dao.BeCond: {kind: ignore}
