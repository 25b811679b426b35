# Generated tables embed these; a statement is only text until it is run.
library: go-jet
modules: [github.com/go-jet/jet/v2]
packages:
  - github.com/go-jet/jet/v2/postgres
  - github.com/go-jet/jet/v2/mysql
  - github.com/go-jet/jet/v2/sqlite
functions:
  writableTable.INSERT: {kind: bind, handle: none, op: insert, only: [github.com/go-jet/jet/v2/postgres]}
  writableTable.UPDATE: {kind: bind, handle: none, op: update, only: [github.com/go-jet/jet/v2/postgres]}
  writableTable.DELETE: {kind: bind, handle: none, op: delete, only: [github.com/go-jet/jet/v2/postgres]}
  Table.INSERT: {kind: bind, handle: none, op: insert}
  Table.UPDATE: {kind: bind, handle: none, op: update}
  Table.DELETE: {kind: bind, handle: none, op: delete}
  RawStatement: {kind: bind, handle: none, sql: 0}
  InsertStatement.*: {kind: bind}
  InsertStatement.MODEL: {kind: bind, entity: 0}
  InsertStatement.MODELS: {kind: bind, entity: 0}
  InsertStatement.ON_CONFLICT: {kind: bind, clause: conflict, text: 0, except: [github.com/go-jet/jet/v2/mysql]}
  UpdateStatement.*: {kind: bind}
  UpdateStatement.MODEL: {kind: bind, entity: 0}
  UpdateStatement.SET: {kind: bind, clause: set, text: 0}
  UpdateStatement.WHERE: {kind: bind, clause: where, text: 0}
  DeleteStatement.*: {kind: bind}
  DeleteStatement.WHERE: {kind: bind, clause: where, text: 0}
  SelectStatement.*: {kind: bind}
  SelectStatement.WHERE: {kind: bind, clause: where, text: 0}
  SelectStatement.FOR: {kind: bind, clause: lock, text: 0}
