library: gocb
modules: [github.com/couchbase/gocb/v2]
packages: [github.com/couchbase/gocb/v2]
types:
  Cluster: {class: pool}
  Bucket: {class: pool}
  Scope: {class: pool}
  Collection: {class: pool}
  BinaryCollection: {class: pool}
  TransactionAttemptContext: {class: tx}
functions:
  Cluster.Bucket: {kind: bind}
  Cluster.Transactions: {kind: bind}
  Bucket.Scope: {kind: bind}
  Bucket.Collection: {kind: bind, entity: 0}
  Bucket.DefaultCollection: {kind: bind}
  Scope.Collection: {kind: bind, entity: 0}
  Collection.Binary: {kind: bind}
  Transactions.Run: {kind: run-in-tx, func: 0, tx-param: 0, retries: true}
  TransactionAttemptContext.Insert: {kind: write, op: insert, key: 1, entity: 2}
  TransactionAttemptContext.InsertWithOptions: {kind: write, op: insert, key: 1, entity: 2}
  TransactionAttemptContext.Replace: {kind: write, op: save, key: 0, entity: 1}
  TransactionAttemptContext.ReplaceWithOptions: {kind: write, op: save, key: 0, entity: 1}
  TransactionAttemptContext.Remove: {kind: write, op: delete, key: 0}
  TransactionAttemptContext.RemoveWithOptions: {kind: write, op: delete, key: 0}
  TransactionAttemptContext.Query: {kind: sql, sql: 0}
  TransactionAttemptContext.Get: {kind: read, key: 1}
  TransactionAttemptContext.GetWithOptions: {kind: read, key: 1}
  Collection.Insert: {kind: write, op: insert, key: 0, entity: 1, autocommit: true}
  Collection.Upsert: {kind: write, op: upsert, key: 0, entity: 1, autocommit: true}
  Collection.Replace: {kind: write, op: save, key: 0, entity: 1, autocommit: true}
  Collection.Remove: {kind: write, op: delete, key: 0, autocommit: true}
  Collection.MutateIn: {kind: write, op: update, key: 0, entity: 1, autocommit: true}
  Collection.Touch: {kind: ignore}
  Collection.Do: {kind: write, entity: 0, autocommit: true}
  BinaryCollection.Append: {kind: write, op: update, key: 0, autocommit: true}
  BinaryCollection.Prepend: {kind: write, op: update, key: 0, autocommit: true}
  BinaryCollection.Increment: {kind: write, op: update, key: 0, autocommit: true}
  BinaryCollection.Decrement: {kind: write, op: update, key: 0, autocommit: true}
  Cluster.Query: {kind: sql, sql: 0, autocommit: true}
  Scope.Query: {kind: sql, sql: 0, autocommit: true}
  Collection.Exists: {kind: read, key: 0}
  Collection.Get: {kind: read, key: 0}
  Collection.GetAndLock: {kind: read, key: 0}
  Collection.GetAndTouch: {kind: read, key: 0}
  Collection.GetAnyReplica: {kind: read, key: 0}
  Collection.GetAllReplicas: {kind: read, key: 0}
  Collection.LookupIn: {kind: read, key: 0}
