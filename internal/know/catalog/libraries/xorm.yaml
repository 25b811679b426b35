library: xorm
modules: [xorm.io/xorm]
packages: [xorm.io/xorm]
types:
  Engine: {class: pool}
  EngineGroup: {class: pool}
  EngineInterface: {class: pool}
  Interface: {class: either}
  Session: {class: either}
functions:
  Engine.NewSession: {kind: bind}
  EngineInterface.NewSession: {kind: bind}
  Engine.DB: {kind: bind}
  EngineGroup.Master: {kind: bind}
  EngineGroup.Slave: {kind: bind}
  Engine.Transaction: {kind: run-in-tx, func: 0, tx-param: 0}
  # A session is its own transaction.
  Session.Begin: {kind: begin, result: none}
  Session.BeginTx: {kind: begin, result: none}
  Session.Commit: {kind: commit}
  Session.Rollback: {kind: rollback}
  # Close rolls back what is not committed.
  Session.Close: {kind: rollback}
  Session.Tx: {kind: bind}
  Session.DB: {kind: ignore}
  Session.Engine: {kind: ignore}
  Session.Sync: {kind: ignore}
  Session.Sync2: {kind: ignore}
  Session.IsInTx: {kind: ignore}

  Session.*: {kind: bind}
  Session.ID: {kind: bind, clause: where}
  Session.In: {kind: bind, clause: where, text: 0}
  Session.And: {kind: bind, clause: where, text: 0}
  Session.Or: {kind: bind, clause: where, text: 0}
  Session.Where: {kind: bind, clause: where, text: 0}
  Session.Cols: {kind: bind, clause: set, text: 0}
  Session.Incr: {kind: bind, clause: set, text: 0}
  Session.Decr: {kind: bind, clause: set, text: 0}
  Session.SetExpr: {kind: bind, clause: set, text: 0}
  Session.ForUpdate: {kind: bind, clause: lock}
  Session.SQL: {kind: bind, sql: 0}
  Session.Table: {kind: bind, entity: 0}
  Engine.*: {kind: bind}
  Engine.ID: {kind: bind, clause: where}
  Engine.In: {kind: bind, clause: where, text: 0}
  Engine.Where: {kind: bind, clause: where, text: 0}
  Engine.Cols: {kind: bind, clause: set, text: 0}
  Engine.Incr: {kind: bind, clause: set, text: 0}
  Engine.Decr: {kind: bind, clause: set, text: 0}
  Engine.SetExpr: {kind: bind, clause: set, text: 0}
  Engine.SQL: {kind: bind, sql: 0}
  Engine.Table: {kind: bind, entity: 0}
  Interface.*: {kind: bind}
  Interface.ID: {kind: bind, clause: where}
  Interface.In: {kind: bind, clause: where, text: 0}
  Interface.Where: {kind: bind, clause: where, text: 0}
  Interface.Cols: {kind: bind, clause: set, text: 0}
  Interface.Incr: {kind: bind, clause: set, text: 0}
  Interface.Decr: {kind: bind, clause: set, text: 0}
  Interface.SetExpr: {kind: bind, clause: set, text: 0}
  Interface.SQL: {kind: bind, sql: 0}
  Interface.Table: {kind: bind, entity: 0}

  Engine.Exec: {kind: sql, sql: 0}
  Engine.Query: {kind: sql, sql: 0}
  Engine.QueryString: {kind: sql, sql: 0}
  Engine.QueryInterface: {kind: sql, sql: 0}
  EngineGroup.Query: {kind: sql, sql: 0}
  EngineGroup.QueryString: {kind: sql, sql: 0}
  EngineGroup.QueryInterface: {kind: sql, sql: 0}
  Engine.Insert: {kind: write, op: insert, entity: 0}
  Engine.InsertOne: {kind: write, op: insert, entity: 0}
  Engine.Update: {kind: write, op: update, entity: 0}
  Engine.Delete: {kind: write, op: delete, entity: 0}
  Engine.Truncate: {kind: write, op: delete, entity: 0}
  Engine.Import: {kind: write}
  Engine.ImportFile: {kind: write}
  Engine.Get: {kind: read, entity: 0}
  Engine.Find: {kind: read, entity: 0}
  Engine.FindAndCount: {kind: read, entity: 0}
  Engine.Exist: {kind: read, entity: 0}
  Engine.Count: {kind: read, entity: 0}
  Engine.Iterate: {kind: read, entity: 0}
  Engine.Rows: {kind: read, entity: 0}
  EngineGroup.Rows: {kind: read, entity: 0}
  Engine.Sum: {kind: read, entity: 0}
  Engine.SumInt: {kind: read, entity: 0}
  Engine.Sums: {kind: read, entity: 0}
  Engine.SumsInt: {kind: read, entity: 0}
  Engine.Sync: {kind: ignore}
  Engine.Sync2: {kind: ignore}
  Interface.Exec: {kind: sql, sql: 0}
  Interface.Query: {kind: sql, sql: 0}
  Interface.QueryString: {kind: sql, sql: 0}
  Interface.QueryInterface: {kind: sql, sql: 0}
  Interface.Insert: {kind: write, op: insert, entity: 0}
  Interface.InsertOne: {kind: write, op: insert, entity: 0}
  Interface.Update: {kind: write, op: update, entity: 0}
  Interface.Delete: {kind: write, op: delete, entity: 0}
  Interface.Truncate: {kind: write, op: delete, entity: 0}
  Interface.Get: {kind: read, entity: 0}
  Interface.Find: {kind: read, entity: 0}
  Interface.FindAndCount: {kind: read, entity: 0}
  Interface.Exist: {kind: read, entity: 0}
  Interface.Count: {kind: read, entity: 0}
  Interface.Iterate: {kind: read, entity: 0}
  Interface.Rows: {kind: read, entity: 0}
  Interface.Sum: {kind: read, entity: 0}
  Interface.SumInt: {kind: read, entity: 0}
  Interface.Sums: {kind: read, entity: 0}
  Interface.SumsInt: {kind: read, entity: 0}
  Session.Exec: {kind: sql, sql: 0}
  Session.Query: {kind: sql, sql: 0}
  Session.QueryString: {kind: sql, sql: 0}
  Session.QuerySliceString: {kind: sql, sql: 0}
  Session.QueryInterface: {kind: sql, sql: 0}
  Session.Insert: {kind: write, op: insert, entity: 0}
  Session.InsertOne: {kind: write, op: insert, entity: 0}
  Session.InsertMulti: {kind: write, op: insert, entity: 0}
  Session.Update: {kind: write, op: update, entity: 0}
  Session.Delete: {kind: write, op: delete, entity: 0}
  Session.Truncate: {kind: write, op: delete, entity: 0}
  Session.Import: {kind: write}
  Session.ImportFile: {kind: write}
  Session.Get: {kind: read, entity: 0}
  Session.GetOrError: {kind: read, entity: 0}
  Session.Find: {kind: read, entity: 0}
  Session.FindAndCount: {kind: read, entity: 0}
  Session.Exist: {kind: read, entity: 0}
  Session.Count: {kind: read, entity: 0}
  Session.Iterate: {kind: read, entity: 0}
  Session.Rows: {kind: read, entity: 0}
  Session.Sum: {kind: read, entity: 0}
  Session.SumInt: {kind: read, entity: 0}
  Session.Sums: {kind: read, entity: 0}
  Session.SumsInt: {kind: read, entity: 0}
