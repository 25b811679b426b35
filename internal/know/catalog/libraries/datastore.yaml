library: datastore
modules: [cloud.google.com/go/datastore]
packages: [cloud.google.com/go/datastore]
types:
  Client: {class: pool}
  Transaction: {class: tx}
functions:
  # The function is called again when another transaction got in the way.
  Client.RunInTransaction: {kind: run-in-tx, func: 1, tx-param: 0, retries: true}
  Client.NewTransaction: {kind: begin}
  Transaction.Commit: {kind: commit}
  Transaction.Rollback: {kind: rollback}
  Transaction.Put: {kind: write, op: save, key: 0, entity: 1}
  Transaction.PutWithOptions: {kind: write, op: save, entity: 0}
  Transaction.PutMulti: {kind: write, op: save, key: 0, entity: 1}
  Transaction.PutMultiWithOptions: {kind: write, op: save, entity: 0}
  Transaction.Mutate: {kind: write, entity: 0}
  Transaction.Delete: {kind: write, op: delete, key: 0}
  Transaction.DeleteMulti: {kind: write, op: delete, key: 0}
  Transaction.Get: {kind: read, key: 0, entity: 1}
  Transaction.GetMulti: {kind: read, key: 0, entity: 1}
  Client.Put: {kind: write, op: save, key: 1, entity: 2, autocommit: true}
  Client.PutWithOptions: {kind: write, op: save, entity: 1, autocommit: true}
  Client.PutMulti: {kind: write, op: save, key: 1, entity: 2, autocommit: true}
  Client.PutMultiWithOptions: {kind: write, op: save, entity: 1, autocommit: true}
  Client.Mutate: {kind: write, entity: 1, autocommit: true}
  Client.Delete: {kind: write, op: delete, key: 1, autocommit: true}
  Client.DeleteMulti: {kind: write, op: delete, key: 1, autocommit: true}
  Client.WithReadOptions: {kind: bind}
  Client.Get: {kind: read, key: 1, entity: 2}
  Client.GetMulti: {kind: read, key: 1, entity: 2}
  Client.GetAll: {kind: read, entity: 2}
  Client.GetAllWithOptions: {kind: read, entity: 2}
  Client.Count: {kind: read}
  Client.Run: {kind: read}
  Client.RunWithOptions: {kind: read}
  Client.RunAggregationQuery: {kind: read}
  # NewMutation functions only describe.
  NewInsert: {kind: bind, handle: none, op: insert, entity: 1}
  NewUpsert: {kind: bind, handle: none, op: upsert, entity: 1}
  NewUpdate: {kind: bind, handle: none, op: update, entity: 1}
  NewDelete: {kind: bind, handle: none, op: delete, entity: 0}
