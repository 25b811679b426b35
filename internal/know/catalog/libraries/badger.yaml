library: badger
modules:
  - github.com/dgraph-io/badger
  - github.com/dgraph-io/badger/v2
  - github.com/dgraph-io/badger/v3
  - github.com/dgraph-io/badger/v4
packages:
  - github.com/dgraph-io/badger
  - github.com/dgraph-io/badger/v2
  - github.com/dgraph-io/badger/v3
  - github.com/dgraph-io/badger/v4
types:
  DB: {class: pool}
  Txn: {class: tx}
  WriteBatch: {class: pool}
functions:
  DB.Update: {kind: run-in-tx, func: 0, tx-param: 0}
  DB.View: {kind: bind, func: 0, tx-param: 0, result: none}
  DB.NewTransaction: {kind: begin}
  DB.NewTransactionAt: {kind: begin}
  DB.NewWriteBatch: {kind: bind}
  DB.NewWriteBatchAt: {kind: bind}
  Txn.Commit: {kind: commit}
  Txn.CommitAt: {kind: commit}
  Txn.CommitWith: {kind: commit}
  Txn.Discard: {kind: rollback}
  Txn.Set: {kind: write, op: save, key: 0, entity: 1}
  Txn.SetEntry: {kind: write, op: save, key: 0, entity: 0}
  Txn.Delete: {kind: write, op: delete, key: 0}
  Txn.Get: {kind: read, key: 0}
  Txn.NewIterator: {kind: read}
  WriteBatch.Set: {kind: write, op: save, key: 0, entity: 1, autocommit: true}
  WriteBatch.SetEntry: {kind: write, op: save, key: 0, entity: 0, autocommit: true}
  WriteBatch.Delete: {kind: write, op: delete, key: 0, autocommit: true}
  WriteBatch.Flush: {kind: ignore}
  WriteBatch.Cancel: {kind: ignore}
