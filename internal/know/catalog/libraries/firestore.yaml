library: firestore
modules: [cloud.google.com/go/firestore]
packages: [cloud.google.com/go/firestore]
types:
  Client: {class: pool}
  CollectionRef: {class: pool}
  DocumentRef: {class: pool}
  Query: {class: pool}
  Transaction: {class: tx}
functions:
  # The function is called again when the transaction aborts. Its context carries nothing for a DocumentRef.
  Client.RunTransaction: {kind: run-in-tx, func: 1, tx-param: 1, retries: true}
  Transaction.WithReadOptions: {kind: bind}
  Transaction.Create: {kind: write, op: insert, key: 0, entity: 1}
  Transaction.Set: {kind: write, op: save, key: 0, entity: 1}
  Transaction.Update: {kind: write, op: update, key: 0, entity: 1}
  Transaction.Delete: {kind: write, op: delete, key: 0}
  Transaction.Get: {kind: read, key: 0}
  Transaction.GetAll: {kind: read, key: 0}
  Transaction.Documents: {kind: read}
  Transaction.DocumentRefs: {kind: read}
  Transaction.Execute: {kind: read}

  Client.Collection: {kind: bind, entity: 0}
  Client.CollectionGroup: {kind: bind, entity: 0}
  Client.Doc: {kind: bind, entity: 0, key: 0}
  Client.DocFromFullPath: {kind: bind, entity: 0, key: 0}
  CollectionRef.Doc: {kind: bind, key: 0}
  CollectionRef.NewDoc: {kind: bind}
  DocumentRef.Collection: {kind: bind, entity: 0}
  CollectionRef.Add: {kind: write, op: insert, entity: 1, autocommit: true}
  DocumentRef.Create: {kind: write, op: insert, entity: 1, autocommit: true}
  DocumentRef.Set: {kind: write, op: save, entity: 1, autocommit: true}
  DocumentRef.Update: {kind: write, op: update, entity: 1, autocommit: true}
  DocumentRef.Delete: {kind: write, op: delete, autocommit: true}
  DocumentRef.Get: {kind: read}
  DocumentRef.Snapshots: {kind: ignore}
  CollectionRef.DocumentRefs: {kind: read}
  Client.GetAll: {kind: read, key: 1}
  Query.*: {kind: bind}
  Query.Documents: {kind: read}
  Query.Snapshots: {kind: ignore}

  # A batch is written when it is committed.
  Client.Batch: {kind: bind}
  WriteBatch.Create: {kind: bind, op: insert, entity: 1}
  WriteBatch.Set: {kind: bind, op: save, key: 0, entity: 1}
  WriteBatch.Update: {kind: bind, op: update, entity: 1}
  WriteBatch.Delete: {kind: bind, op: delete}
  WriteBatch.Commit: {kind: write, autocommit: true}
  Client.BulkWriter: {kind: bind}
  BulkWriter.Create: {kind: write, op: insert, key: 0, entity: 1, autocommit: true}
  BulkWriter.Set: {kind: write, op: save, key: 0, entity: 1, autocommit: true}
  BulkWriter.Update: {kind: write, op: update, key: 0, entity: 1, autocommit: true}
  BulkWriter.Delete: {kind: write, op: delete, key: 0, autocommit: true}
  BulkWriter.Flush: {kind: ignore}
  BulkWriter.End: {kind: ignore}
