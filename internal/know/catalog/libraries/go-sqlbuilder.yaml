# Builders only make text; what they are about stays with it.
library: go-sqlbuilder
modules: [github.com/huandu/go-sqlbuilder]
packages: [github.com/huandu/go-sqlbuilder]
functions:
  InsertInto: {kind: bind, handle: none, op: insert, entity: 0}
  InsertIgnoreInto: {kind: bind, handle: none, op: conditional, entity: 0}
  ReplaceInto: {kind: bind, handle: none, op: upsert, entity: 0}
  Update: {kind: bind, handle: none, op: update, entity: 0}
  DeleteFrom: {kind: bind, handle: none, op: delete, entity: 0}
  Select: {kind: bind, handle: none}
  NewInsertBuilder: {kind: bind, handle: none, op: insert}
  NewUpdateBuilder: {kind: bind, handle: none, op: update}
  NewDeleteBuilder: {kind: bind, handle: none, op: delete}
  NewSelectBuilder: {kind: bind, handle: none}
  InsertBuilder.*: {kind: bind}
  InsertBuilder.InsertInto: {kind: bind, op: insert, entity: 0}
  InsertBuilder.InsertIgnoreInto: {kind: bind, op: conditional, entity: 0}
  InsertBuilder.ReplaceInto: {kind: bind, op: upsert, entity: 0}
  InsertBuilder.SQL: {kind: bind, clause: suffix, text: 0}
  UpdateBuilder.*: {kind: bind}
  UpdateBuilder.Update: {kind: bind, op: update, entity: 0}
  UpdateBuilder.Set: {kind: bind, clause: set, text: 0}
  UpdateBuilder.Where: {kind: bind, clause: where, text: 0}
  UpdateBuilder.SQL: {kind: bind, clause: suffix, text: 0}
  DeleteBuilder.*: {kind: bind}
  DeleteBuilder.DeleteFrom: {kind: bind, op: delete, entity: 0}
  DeleteBuilder.Where: {kind: bind, clause: where, text: 0}
  SelectBuilder.*: {kind: bind}
  SelectBuilder.From: {kind: bind, entity: 0}
  SelectBuilder.Where: {kind: bind, clause: where, text: 0}
  SelectBuilder.ForUpdate: {kind: bind, clause: lock}
