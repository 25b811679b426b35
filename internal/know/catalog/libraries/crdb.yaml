# All of these call their function again on a serialization failure.
library: cockroach-go
modules: [github.com/cockroachdb/cockroach-go/v2, github.com/cockroachdb/cockroach-go]
packages: [github.com/cockroachdb/cockroach-go/v2/crdb, github.com/cockroachdb/cockroach-go/crdb]
types:
  Tx: {class: tx}
functions:
  ExecuteTx: {kind: run-in-tx, handle: 1, func: 3, tx-param: 0, retries: true}
  # The transaction is the caller's.
  ExecuteInTx: {kind: run-in-tx, handle: 1, func: 2, retries: true, only: [github.com/cockroachdb/cockroach-go/v2/crdb]}
  Tx.Commit: {kind: commit}
  Tx.Rollback: {kind: rollback}
  Tx.Exec: {kind: sql, sql: 1}
