# All statements are run through one interface, which lives in an internal package.
library: go-jet
modules: [github.com/go-jet/jet/v2]
packages: [github.com/go-jet/jet/v2/internal/jet]
types:
  Statement: {class: either}
functions:
  Statement.Exec: {kind: write, handle: 0}
  Statement.ExecContext: {kind: write, handle: 1}
  Statement.Query: {kind: read, handle: 0}
  Statement.QueryContext: {kind: read, handle: 1}
  Statement.Rows: {kind: read, handle: 1}
  Statement.Sql: {kind: bind}
