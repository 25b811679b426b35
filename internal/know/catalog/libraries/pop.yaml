library: pop
modules: [github.com/gobuffalo/pop/v6]
packages: [github.com/gobuffalo/pop/v6]
types:
  Connection: {class: either}
  Query: {class: either}
functions:
  Connection.NewTransaction: {kind: begin}
  Connection.NewTransactionContext: {kind: begin}
  Connection.NewTransactionContextOptions: {kind: begin}
  Connection.Transaction: {kind: run-in-tx, func: 0, tx-param: 0}
  # For tests: what the function writes is always rolled back.
  Connection.Rollback: {kind: ignore}
  Connection.*: {kind: bind}
  Connection.RawQuery: {kind: bind, sql: 0}
  Connection.Where: {kind: bind, clause: where, text: 0}
  Connection.Create: {kind: write, op: insert, entity: 0}
  Connection.ValidateAndCreate: {kind: write, op: insert, entity: 0}
  Connection.Save: {kind: write, op: save, entity: 0}
  Connection.ValidateAndSave: {kind: write, op: save, entity: 0}
  Connection.Update: {kind: write, op: update, entity: 0}
  Connection.UpdateColumns: {kind: write, op: update, entity: 0}
  Connection.ValidateAndUpdate: {kind: write, op: update, entity: 0}
  Connection.Destroy: {kind: write, op: delete, entity: 0}
  Connection.TruncateAll: {kind: write, op: delete}
  Connection.Close: {kind: ignore}
  Connection.Open: {kind: ignore}
  Connection.All: {kind: read, entity: 0}
  Connection.Find: {kind: read, entity: 0}
  Connection.First: {kind: read, entity: 0}
  Connection.Last: {kind: read, entity: 0}
  Connection.Count: {kind: read, entity: 0}
  Connection.Load: {kind: read, entity: 0}
  Connection.Reload: {kind: read, entity: 0}
  Query.*: {kind: bind}
  Query.RawQuery: {kind: bind, sql: 0}
  Query.Where: {kind: bind, clause: where, text: 0}
  # The text that RawQuery was given decides.
  Query.Exec: {kind: write}
  Query.ExecWithCount: {kind: write}
  Query.Delete: {kind: write, op: delete, entity: 0}
  Query.UpdateQuery: {kind: write, op: update, entity: 0}
  Query.All: {kind: read, entity: 0}
  Query.Find: {kind: read, entity: 0}
  Query.First: {kind: read, entity: 0}
  Query.Last: {kind: read, entity: 0}
  Query.Count: {kind: read, entity: 0}
  Query.CountByField: {kind: read, entity: 0}
  Query.Exists: {kind: read, entity: 0}
