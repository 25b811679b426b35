library: avito-trm
modules: [github.com/avito-tech/go-transaction-manager, github.com/avito-tech/go-transaction-manager/drivers/sqlx/v2]
packages: [github.com/avito-tech/go-transaction-manager/sqlx, github.com/avito-tech/go-transaction-manager/drivers/sqlx/v2]
types:
  Tr: {class: either}
functions:
  Tr.NamedExecContext: {kind: sql, sql: 1}
  Tr.GetContext: {kind: sql, sql: 2}
  Tr.SelectContext: {kind: sql, sql: 2}
  Tr.NamedExec: {kind: sql, sql: 0}
  Tr.NamedQuery: {kind: sql, sql: 0}
  Tr.Get: {kind: sql, sql: 1}
  Tr.Select: {kind: sql, sql: 1}
  Tr.MustExec: {kind: sql, sql: 0}
  Tr.MustExecContext: {kind: sql, sql: 1}
  Tr.PreparexContext: {kind: bind, sql: 1}
  Tr.PrepareNamedContext: {kind: bind, sql: 1}
  Tr.Preparex: {kind: bind, sql: 0}
  Tr.PrepareNamed: {kind: bind, sql: 0}
  Tr.QueryRow: {kind: sql, sql: 0}
  Tr.QueryRowContext: {kind: sql, sql: 1}
