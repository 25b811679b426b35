library: bbolt
modules: [go.etcd.io/bbolt, github.com/boltdb/bolt]
packages: [go.etcd.io/bbolt, github.com/boltdb/bolt]
types:
  DB: {class: pool}
  Tx: {class: tx}
  Bucket: {class: tx}
  Cursor: {class: tx}
functions:
  DB.Update: {kind: run-in-tx, func: 0, tx-param: 0}
  # A batch calls the function again, alone, when one of the batch fails.
  DB.Batch: {kind: run-in-tx, func: 0, tx-param: 0, retries: true}
  DB.View: {kind: bind, func: 0, tx-param: 0, result: none}
  DB.Begin: {kind: begin}
  Tx.Commit: {kind: commit}
  Tx.Rollback: {kind: rollback}
  Tx.OnCommit: {kind: after-commit, func: 0}
  Tx.DB: {kind: ignore}
  Tx.Bucket: {kind: bind, entity: 0}
  Tx.CreateBucket: {kind: bind, entity: 0}
  Tx.CreateBucketIfNotExists: {kind: bind, entity: 0}
  Tx.Cursor: {kind: bind}
  Tx.DeleteBucket: {kind: write, op: delete, entity: 0}
  Tx.ForEach: {kind: read}
  Bucket.Tx: {kind: bind}
  Bucket.Bucket: {kind: bind, entity: 0}
  Bucket.CreateBucket: {kind: bind, entity: 0}
  Bucket.CreateBucketIfNotExists: {kind: bind, entity: 0}
  Bucket.Cursor: {kind: bind}
  Bucket.Put: {kind: write, op: save, key: 0, entity: 1}
  Bucket.Delete: {kind: write, op: delete, key: 0}
  Bucket.DeleteBucket: {kind: write, op: delete, entity: 0}
  Bucket.NextSequence: {kind: write, op: update}
  Bucket.SetSequence: {kind: write, op: save}
  Bucket.Get: {kind: read, key: 0}
  Bucket.Sequence: {kind: read}
  Bucket.ForEach: {kind: read}
  Cursor.Bucket: {kind: bind}
  Cursor.Delete: {kind: write, op: delete}
  Cursor.First: {kind: read}
  Cursor.Last: {kind: read}
  Cursor.Next: {kind: read}
  Cursor.Prev: {kind: read}
  Cursor.Seek: {kind: read}
