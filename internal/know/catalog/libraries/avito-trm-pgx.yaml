library: avito-trm
modules:
  - github.com/avito-tech/go-transaction-manager
  - github.com/avito-tech/go-transaction-manager/drivers/pgxv4/v2
  - github.com/avito-tech/go-transaction-manager/drivers/pgxv5/v2
packages:
  - github.com/avito-tech/go-transaction-manager/pgxv4
  - github.com/avito-tech/go-transaction-manager/pgxv5
  - github.com/avito-tech/go-transaction-manager/drivers/pgxv4/v2
  - github.com/avito-tech/go-transaction-manager/drivers/pgxv5/v2
types:
  Tr: {class: either}
functions:
  Tr.Begin: {kind: begin}
  Tr.Exec: {kind: sql, sql: 1}
  Tr.Query: {kind: sql, sql: 1}
  Tr.QueryRow: {kind: sql, sql: 1}
  Tr.CopyFrom: {kind: write, op: insert, entity: 1}
  Tr.SendBatch: {kind: write}
