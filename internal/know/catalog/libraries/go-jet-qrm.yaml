library: go-jet
modules: [github.com/go-jet/jet/v2]
packages: [github.com/go-jet/jet/v2/qrm]
types:
  DB: {class: either}
  Executable: {class: either}
  Queryable: {class: either}
functions:
  Query: {kind: sql, handle: 1, sql: 2}
  QueryJsonArr: {kind: sql, handle: 1, sql: 2}
  QueryJsonObj: {kind: sql, handle: 1, sql: 2}
  DB.Exec: {kind: sql, sql: 0}
  DB.ExecContext: {kind: sql, sql: 1}
  DB.Query: {kind: sql, sql: 0}
  DB.QueryContext: {kind: sql, sql: 1}
  Executable.ExecContext: {kind: sql, sql: 1}
  Queryable.QueryContext: {kind: sql, sql: 1}
