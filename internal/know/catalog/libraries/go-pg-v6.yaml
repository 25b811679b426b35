# Version 6 has no baseDB, so these methods belong to DB.
library: go-pg
modules: [github.com/go-pg/pg]
packages: [github.com/go-pg/pg]
functions:
  DB.Begin: {kind: begin}
  DB.CopyFrom: {kind: sql, sql: 1}
  DB.CopyTo: {kind: sql, sql: 1}
  DB.Delete: {kind: write, op: delete, entity: 0}
  DB.Exec: {kind: sql, sql: 0}
  DB.ExecOne: {kind: sql, sql: 0}
  DB.ForceDelete: {kind: write, op: delete, entity: 0}
  DB.Insert: {kind: write, op: insert, entity: 0}
  DB.Model: {kind: bind, entity: 0}
  DB.Prepare: {kind: bind, sql: 0}
  DB.Query: {kind: sql, sql: 1}
  DB.QueryOne: {kind: sql, sql: 1}
  DB.RunInTransaction: {kind: run-in-tx, func: 0, tx-param: 0}
  DB.Select: {kind: read, entity: 0}
  DB.Update: {kind: write, op: update, entity: 0}
