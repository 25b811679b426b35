library: spanner
modules: [cloud.google.com/go/spanner]
packages: [cloud.google.com/go/spanner]
types:
  Client: {class: pool}
  ReadWriteTransaction: {class: tx}
  ReadWriteStmtBasedTransaction: {class: tx}
  ReadOnlyTransaction: {class: either}
  BatchReadOnlyTransaction: {class: either}
  txReadOnly: {class: either}
functions:
  # The function is called again when the transaction aborts.
  Client.ReadWriteTransaction: {kind: run-in-tx, func: 1, ctx-param: 0, tx-param: 1, retries: true}
  Client.ReadWriteTransactionWithOptions: {kind: run-in-tx, func: 1, ctx-param: 0, tx-param: 1, retries: true}
  NewReadWriteStmtBasedTransaction: {kind: begin, handle: 1}
  NewReadWriteStmtBasedTransactionWithOptions: {kind: begin, handle: 1}
  NewReadWriteStmtBasedTransactionWithCallbackForOptions: {kind: begin, handle: 1}
  ReadWriteStmtBasedTransaction.ResetForRetry: {kind: begin}
  ReadWriteStmtBasedTransaction.Commit: {kind: commit}
  ReadWriteStmtBasedTransaction.CommitWithReturnResp: {kind: commit}
  ReadWriteStmtBasedTransaction.Rollback: {kind: rollback}
  Client.Single: {kind: bind}
  Client.ReadOnlyTransaction: {kind: bind}
  Client.BatchReadOnlyTransaction: {kind: bind}
  ReadOnlyTransaction.WithTimestampBound: {kind: bind}

  ReadWriteTransaction.BufferWrite: {kind: write, entity: 0}
  ReadWriteTransaction.Update: {kind: write, op: update, entity: 1}
  ReadWriteTransaction.UpdateWithOptions: {kind: write, op: update, entity: 1}
  ReadWriteTransaction.BatchUpdate: {kind: write, op: update, entity: 1}
  ReadWriteTransaction.BatchUpdateWithOptions: {kind: write, op: update, entity: 1}
  Client.Apply: {kind: write, entity: 1, autocommit: true}
  Client.BatchWrite: {kind: write, entity: 1, autocommit: true}
  Client.BatchWriteWithOptions: {kind: write, entity: 1, autocommit: true}
  Client.PartitionedUpdate: {kind: write, op: update, entity: 1, autocommit: true}
  Client.PartitionedUpdateWithOptions: {kind: write, op: update, entity: 1, autocommit: true}
  txReadOnly.Read: {kind: read, entity: 1}
  txReadOnly.ReadWithOptions: {kind: read, entity: 1}
  txReadOnly.ReadUsingIndex: {kind: read, entity: 1}
  txReadOnly.ReadRow: {kind: read, entity: 1}
  txReadOnly.ReadRowWithOptions: {kind: read, entity: 1}
  txReadOnly.ReadRowUsingIndex: {kind: read, entity: 1}
  # A statement may be INSERT ... THEN RETURN; its text is where it is made.
  txReadOnly.Query: {kind: read, entity: 1}
  txReadOnly.QueryWithOptions: {kind: read, entity: 1}
  txReadOnly.QueryWithStats: {kind: read, entity: 1}
  BatchReadOnlyTransaction.Execute: {kind: read}

  # Mutations and statements do nothing until they are given to a transaction.
  NewStatement: {kind: bind, handle: none, sql: 0}
  Insert: {kind: bind, handle: none, op: insert, entity: 0}
  InsertMap: {kind: bind, handle: none, op: insert, entity: 0}
  InsertStruct: {kind: bind, handle: none, op: insert, entity: 0}
  InsertOrUpdate: {kind: bind, handle: none, op: upsert, entity: 0}
  InsertOrUpdateMap: {kind: bind, handle: none, op: upsert, entity: 0}
  InsertOrUpdateStruct: {kind: bind, handle: none, op: upsert, entity: 0}
  Update: {kind: bind, handle: none, op: update, entity: 0}
  UpdateMap: {kind: bind, handle: none, op: update, entity: 0}
  UpdateStruct: {kind: bind, handle: none, op: update, entity: 0}
  Replace: {kind: bind, handle: none, op: save, entity: 0}
  ReplaceMap: {kind: bind, handle: none, op: save, entity: 0}
  ReplaceStruct: {kind: bind, handle: none, op: save, entity: 0}
  Delete: {kind: bind, handle: none, op: delete, entity: 0}
