# Models are generated into their user's module and end in these interfaces.
library: sqlboiler
modules: [github.com/aarondl/sqlboiler/v4, github.com/volatiletech/sqlboiler/v4, github.com/volatiletech/sqlboiler]
packages:
  - github.com/aarondl/sqlboiler/v4/boil
  - github.com/volatiletech/sqlboiler/v4/boil
  - github.com/volatiletech/sqlboiler/boil
types:
  Executor: {class: either}
  ContextExecutor: {class: either}
  Transactor: {class: tx}
  ContextTransactor: {class: tx}
  Beginner: {class: pool}
  ContextBeginner: {class: pool}
functions:
  Begin: {kind: begin, handle: none}
  BeginTx: {kind: begin, handle: none}
  Beginner.Begin: {kind: begin}
  ContextBeginner.BeginTx: {kind: begin}
  Transactor.Commit: {kind: commit}
  Transactor.Rollback: {kind: rollback}
  ContextTransactor.Commit: {kind: commit}
  ContextTransactor.Rollback: {kind: rollback}
  Executor.Exec: {kind: sql, sql: 0}
  Executor.Query: {kind: sql, sql: 0}
  Executor.QueryRow: {kind: sql, sql: 0}
  ContextExecutor.ExecContext: {kind: sql, sql: 1}
  ContextExecutor.QueryContext: {kind: sql, sql: 1}
  ContextExecutor.QueryRowContext: {kind: sql, sql: 1}
