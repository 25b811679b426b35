library: gocqlx
modules: [github.com/scylladb/gocqlx/v2, github.com/scylladb/gocqlx/v3]
packages: [github.com/scylladb/gocqlx/v2, github.com/scylladb/gocqlx/v3]
types:
  Session: {class: pool}
functions:
  WrapSession: {kind: bind}
  Session.Query: {kind: bind, sql: 0}
  Session.ContextQuery: {kind: bind, sql: 1}
  Session.ExecStmt: {kind: sql, sql: 0, autocommit: true}
  Query: {kind: bind}
  Queryx.*: {kind: bind}
  Queryx.Exec: {kind: write, autocommit: true}
  Queryx.ExecRelease: {kind: write, autocommit: true}
  Queryx.ExecCAS: {kind: write, op: conditional, autocommit: true}
  Queryx.ExecCASRelease: {kind: write, op: conditional, autocommit: true}
  Queryx.GetCAS: {kind: write, op: conditional, autocommit: true}
  Queryx.GetCASRelease: {kind: write, op: conditional, autocommit: true}
  Queryx.Get: {kind: read}
  Queryx.GetRelease: {kind: read}
  Queryx.Select: {kind: read}
  Queryx.SelectRelease: {kind: read}
  Queryx.Iter: {kind: read}
