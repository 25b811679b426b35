library: upper-db
modules: [github.com/upper/db/v4]
packages: [github.com/upper/db/v4]
types:
  Session: {class: either}
  Collection: {class: either}
  Result: {class: either}
  SQL: {class: either}
  Inserter: {class: either}
  Updater: {class: either}
  Deleter: {class: either}
  Selector: {class: either}
functions:
  Session.Tx: {kind: run-in-tx, func: 0, tx-param: 0}
  Session.TxContext: {kind: run-in-tx, func: 1, tx-param: 0}
  Session.WithContext: {kind: bind}
  Session.SQL: {kind: bind}
  Session.Collection: {kind: bind, entity: 0}
  Session.Save: {kind: write, op: save, entity: 0}
  Session.Delete: {kind: write, op: delete, entity: 0}
  Session.Get: {kind: read, entity: 0}
  Collection.Session: {kind: bind}
  Collection.Find: {kind: bind, clause: where, text: 0}
  Collection.Insert: {kind: write, op: insert, entity: 0}
  Collection.InsertReturning: {kind: write, op: insert, entity: 0}
  Collection.UpdateReturning: {kind: write, op: update, entity: 0}
  Collection.Truncate: {kind: write, op: delete}
  Collection.Count: {kind: read}
  Collection.Exists: {kind: read}
  Result.*: {kind: bind}
  Result.And: {kind: bind, clause: where, text: 0}
  Result.Update: {kind: write, op: update, entity: 0}
  Result.Delete: {kind: write, op: delete}
  Result.One: {kind: read, entity: 0}
  Result.All: {kind: read, entity: 0}
  Result.Next: {kind: read, entity: 0}
  Result.Count: {kind: read}
  Result.Exists: {kind: read}
  Result.TotalEntries: {kind: read}
  Result.Err: {kind: ignore}
  Result.Close: {kind: ignore}
  SQL.Exec: {kind: sql, sql: 0}
  SQL.ExecContext: {kind: sql, sql: 1}
  SQL.Query: {kind: sql, sql: 0}
  SQL.QueryContext: {kind: sql, sql: 1}
  SQL.QueryRow: {kind: sql, sql: 0}
  SQL.QueryRowContext: {kind: sql, sql: 1}
  SQL.Iterator: {kind: sql, sql: 0}
  SQL.IteratorContext: {kind: sql, sql: 1}
  SQL.Prepare: {kind: bind, sql: 0}
  SQL.PrepareContext: {kind: bind, sql: 1}
  SQL.Select: {kind: bind}
  SQL.SelectFrom: {kind: bind, entity: 0}
  SQL.InsertInto: {kind: bind, op: insert, entity: 0}
  SQL.Update: {kind: bind, op: update, entity: 0}
  SQL.DeleteFrom: {kind: bind, op: delete, entity: 0}
  Inserter.*: {kind: bind}
  Updater.*: {kind: bind}
  Updater.Set: {kind: bind, clause: set, text: 0}
  Updater.Where: {kind: bind, clause: where, text: 0}
  Deleter.*: {kind: bind}
  Deleter.Where: {kind: bind, clause: where, text: 0}
  Selector.*: {kind: bind}
  Selector.Where: {kind: bind, clause: where, text: 0}
  # What the builders end in.
  SQLExecer.Exec: {kind: write}
  SQLExecer.ExecContext: {kind: write}
  SQLGetter.Query: {kind: read}
  SQLGetter.QueryContext: {kind: read}
  SQLGetter.QueryRow: {kind: read}
  SQLGetter.QueryRowContext: {kind: read}
