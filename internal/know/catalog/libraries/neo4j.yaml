# Cypher is no SQL: a Run may read or write. The managed functions are called again on a transient error.
library: neo4j
modules: [github.com/neo4j/neo4j-go-driver/v5]
packages: [github.com/neo4j/neo4j-go-driver/v5/neo4j]
types:
  Driver: {class: pool}
  DriverWithContext: {class: pool}
  Session: {class: pool}
  SessionWithContext: {class: pool}
  Transaction: {class: tx}
  ExplicitTransaction: {class: tx}
  ManagedTransaction: {class: tx}
functions:
  Driver.NewSession: {kind: bind}
  DriverWithContext.NewSession: {kind: bind}
  Session.BeginTransaction: {kind: begin}
  Session.WriteTransaction: {kind: run-in-tx, func: 0, tx-param: 0, retries: true}
  Session.ReadTransaction: {kind: bind, func: 0, tx-param: 0, result: none}
  SessionWithContext.BeginTransaction: {kind: begin}
  SessionWithContext.ExecuteWrite: {kind: run-in-tx, func: 1, tx-param: 0, retries: true}
  SessionWithContext.ExecuteRead: {kind: bind, func: 1, tx-param: 0, result: none}
  ExecuteWrite: {kind: run-in-tx, handle: 1, func: 2, tx-param: 0, retries: true}
  ExecuteRead: {kind: bind, handle: 1, func: 2, tx-param: 0, result: none}
  Transaction.Commit: {kind: commit}
  Transaction.Rollback: {kind: rollback}
  Transaction.Close: {kind: rollback}
  ExplicitTransaction.Commit: {kind: commit}
  ExplicitTransaction.Rollback: {kind: rollback}
  ExplicitTransaction.Close: {kind: rollback}
  Transaction.Run: {kind: sql, sql: 0}
  ExplicitTransaction.Run: {kind: sql, sql: 1}
  ManagedTransaction.Run: {kind: sql, sql: 1}
  Session.Run: {kind: sql, sql: 0}
  SessionWithContext.Run: {kind: sql, sql: 1}
  ExecuteQuery: {kind: sql, handle: 1, sql: 2, autocommit: true}
