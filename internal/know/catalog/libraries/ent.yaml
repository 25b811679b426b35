# ent's clients are generated into their user's module and end in these drivers.
library: ent
modules: [entgo.io/ent]
packages: [entgo.io/ent/dialect]
types:
  Driver: {class: either}
  ExecQuerier: {class: either}
  Tx: {class: tx}
  DebugDriver: {class: either}
  DebugTx: {class: tx}
functions:
  Debug: {kind: bind}
  DebugWithContext: {kind: bind}
  NopTx: {kind: bind}
  Driver.Tx: {kind: begin}
  ExecQuerier.Exec: {kind: sql, sql: 1}
  ExecQuerier.Query: {kind: sql, sql: 1}
  Tx.Commit: {kind: commit}
  Tx.Rollback: {kind: rollback}
  DebugDriver.Tx: {kind: begin}
  DebugDriver.BeginTx: {kind: begin}
  DebugDriver.Exec: {kind: sql, sql: 1}
  DebugDriver.ExecContext: {kind: sql, sql: 1}
  DebugDriver.Query: {kind: sql, sql: 1}
  DebugDriver.QueryContext: {kind: sql, sql: 1}
  DebugTx.Commit: {kind: commit}
  DebugTx.Rollback: {kind: rollback}
  DebugTx.Exec: {kind: sql, sql: 1}
  DebugTx.ExecContext: {kind: sql, sql: 1}
  DebugTx.Query: {kind: sql, sql: 1}
  DebugTx.QueryContext: {kind: sql, sql: 1}
