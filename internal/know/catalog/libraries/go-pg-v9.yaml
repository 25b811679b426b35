# What v10 changed or dropped.
library: go-pg
modules: [github.com/go-pg/pg, github.com/go-pg/pg/v9]
packages: [github.com/go-pg/pg, github.com/go-pg/pg/v9]
functions:
  baseDB.RunInTransaction: {kind: run-in-tx, func: 0, tx-param: 0}
  Tx.RunInTransaction: {kind: run-in-tx, func: 0, tx-param: 0}
  baseDB.Select: {kind: read, entity: 0}
  baseDB.Insert: {kind: write, op: insert, entity: 0}
  baseDB.Update: {kind: write, op: update, entity: 0}
  baseDB.Delete: {kind: write, op: delete, entity: 0}
  baseDB.ForceDelete: {kind: write, op: delete, entity: 0}
  Tx.Select: {kind: read, entity: 0}
  Tx.Insert: {kind: write, op: insert, entity: 0}
  Tx.Update: {kind: write, op: update, entity: 0}
  Tx.Delete: {kind: write, op: delete, entity: 0}
  Tx.ForceDelete: {kind: write, op: delete, entity: 0}
