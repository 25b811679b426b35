library: go-pg
modules: [github.com/go-pg/pg, github.com/go-pg/pg/v9, github.com/go-pg/pg/v10]
packages: [github.com/go-pg/pg/orm, github.com/go-pg/pg/v9/orm, github.com/go-pg/pg/v10/orm]
types:
  DB: {class: either}
  Query: {class: either}
functions:
  NewQuery: {kind: bind, entity: 1}
  NewQueryContext: {kind: bind, handle: 1, entity: 2}
  DB.Model: {kind: bind, entity: 0}
  DB.ModelContext: {kind: bind, entity: 1}
  DB.Exec: {kind: sql, sql: 0}
  DB.ExecContext: {kind: sql, sql: 1}
  DB.ExecOne: {kind: sql, sql: 0}
  DB.ExecOneContext: {kind: sql, sql: 1}
  DB.Query: {kind: sql, sql: 1}
  DB.QueryContext: {kind: sql, sql: 2}
  DB.QueryOne: {kind: sql, sql: 1}
  DB.QueryOneContext: {kind: sql, sql: 2}
  DB.CopyFrom: {kind: sql, sql: 1}
  DB.CopyTo: {kind: sql, sql: 1}

  Query.*: {kind: bind}
  Query.DB: {kind: bind, handle: 0}
  Query.Model: {kind: bind, entity: 0}
  Query.Table: {kind: bind, entity: 0}
  Query.TableExpr: {kind: bind, entity: 0}
  Query.Set: {kind: bind, clause: set, text: 0}
  Query.Column: {kind: bind, clause: set, text: 0}
  Query.Where: {kind: bind, clause: where, text: 0}
  Query.WhereOr: {kind: bind, clause: where, text: 0}
  Query.WhereIn: {kind: bind, clause: where, text: 0}
  Query.WherePK: {kind: bind, clause: where}
  Query.OnConflict: {kind: bind, clause: conflict, text: 0}
  Query.For: {kind: bind, clause: lock, text: 0}
  Query.Insert: {kind: write, op: insert}
  Query.SelectOrInsert: {kind: write, op: conditional}
  Query.Update: {kind: write, op: update}
  Query.UpdateNotZero: {kind: write, op: update}
  Query.Delete: {kind: write, op: delete}
  Query.ForceDelete: {kind: write, op: delete}
  Query.Exec: {kind: sql, sql: 0}
  Query.ExecOne: {kind: sql, sql: 0}
  Query.Query: {kind: sql, sql: 1}
  Query.QueryOne: {kind: sql, sql: 1}
  Query.CopyFrom: {kind: sql, sql: 1}
  Query.CopyTo: {kind: sql, sql: 1}
  Query.Select: {kind: read}
  Query.SelectAndCount: {kind: read}
  Query.SelectAndCountEstimate: {kind: read}
  Query.First: {kind: read}
  Query.Last: {kind: read}
  Query.Count: {kind: read}
  Query.CountEstimate: {kind: read}
  Query.Exists: {kind: read}
  Query.ForEach: {kind: read}
  Query.CreateTable: {kind: ignore}
  Query.DropTable: {kind: ignore}
