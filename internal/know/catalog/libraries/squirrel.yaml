# ToSql is a link of the chain too: its text stands for the builder.
library: squirrel
modules: [github.com/Masterminds/squirrel]
packages: [github.com/Masterminds/squirrel]
types:
  BaseRunner: {class: either}
  Runner: {class: either}
  RunnerContext: {class: either}
  Execer: {class: either}
  ExecerContext: {class: either}
  Queryer: {class: either}
  QueryerContext: {class: either}
  QueryRower: {class: either}
  QueryRowerContext: {class: either}
  DBProxy: {class: either}
  DBProxyBeginner: {class: pool}
  DBProxyContext: {class: either}
  StdSql: {class: either}
  StdSqlCtx: {class: either}
  StmtCache: {class: either}
functions:
  NewStmtCache: {kind: bind}
  NewStmtCacher: {kind: bind}
  NewStmtCacheProxy: {kind: bind}
  WrapStdSql: {kind: bind}
  WrapStdSqlCtx: {kind: bind}
  DBProxyBeginner.Begin: {kind: begin}
  ExecWith: {kind: write}
  ExecContextWith: {kind: write, handle: 1}
  QueryWith: {kind: read}
  QueryContextWith: {kind: read, handle: 1}
  QueryRowWith: {kind: read}
  QueryRowContextWith: {kind: read, handle: 1}

  Insert: {kind: bind, handle: none, op: insert, entity: 0}
  Replace: {kind: bind, handle: none, op: upsert, entity: 0}
  Update: {kind: bind, handle: none, op: update, entity: 0}
  Delete: {kind: bind, handle: none, op: delete, entity: 0}
  Select: {kind: bind, handle: none}
  StatementBuilderType.RunWith: {kind: bind, handle: 0}
  StatementBuilderType.PlaceholderFormat: {kind: bind}
  StatementBuilderType.Where: {kind: bind, clause: where, text: 0}
  StatementBuilderType.Insert: {kind: bind, op: insert, entity: 0}
  StatementBuilderType.Replace: {kind: bind, op: upsert, entity: 0}
  StatementBuilderType.Update: {kind: bind, op: update, entity: 0}
  StatementBuilderType.Delete: {kind: bind, op: delete, entity: 0}
  StatementBuilderType.Select: {kind: bind}

  InsertBuilder.*: {kind: bind}
  InsertBuilder.RunWith: {kind: bind, handle: 0}
  InsertBuilder.Into: {kind: bind, entity: 0}
  InsertBuilder.Options: {kind: bind, clause: conflict, text: 0}
  InsertBuilder.Suffix: {kind: bind, clause: suffix, text: 0}
  InsertBuilder.Exec: {kind: write, op: insert}
  InsertBuilder.ExecContext: {kind: write, op: insert}
  InsertBuilder.Query: {kind: write, op: insert}
  InsertBuilder.QueryContext: {kind: write, op: insert}
  InsertBuilder.QueryRow: {kind: write, op: insert}
  InsertBuilder.QueryRowContext: {kind: write, op: insert}
  InsertBuilder.Scan: {kind: write, op: insert}
  InsertBuilder.ScanContext: {kind: write, op: insert}
  UpdateBuilder.*: {kind: bind}
  UpdateBuilder.RunWith: {kind: bind, handle: 0}
  UpdateBuilder.Table: {kind: bind, entity: 0}
  UpdateBuilder.Set: {kind: bind, clause: set, text: 0}
  UpdateBuilder.SetMap: {kind: bind, clause: set, text: 0}
  UpdateBuilder.Where: {kind: bind, clause: where, text: 0}
  UpdateBuilder.Suffix: {kind: bind, clause: suffix, text: 0}
  UpdateBuilder.Exec: {kind: write, op: update}
  UpdateBuilder.ExecContext: {kind: write, op: update}
  UpdateBuilder.Query: {kind: write, op: update}
  UpdateBuilder.QueryContext: {kind: write, op: update}
  UpdateBuilder.QueryRow: {kind: write, op: update}
  UpdateBuilder.QueryRowContext: {kind: write, op: update}
  UpdateBuilder.Scan: {kind: write, op: update}
  UpdateBuilder.ScanContext: {kind: write, op: update}
  DeleteBuilder.*: {kind: bind}
  DeleteBuilder.RunWith: {kind: bind, handle: 0}
  DeleteBuilder.From: {kind: bind, entity: 0}
  DeleteBuilder.Where: {kind: bind, clause: where, text: 0}
  DeleteBuilder.Suffix: {kind: bind, clause: suffix, text: 0}
  DeleteBuilder.Exec: {kind: write, op: delete}
  DeleteBuilder.ExecContext: {kind: write, op: delete}
  DeleteBuilder.Query: {kind: write, op: delete}
  DeleteBuilder.QueryContext: {kind: write, op: delete}
  DeleteBuilder.QueryRowContext: {kind: write, op: delete}
  DeleteBuilder.ScanContext: {kind: write, op: delete}
  SelectBuilder.*: {kind: bind}
  SelectBuilder.RunWith: {kind: bind, handle: 0}
  SelectBuilder.From: {kind: bind, entity: 0}
  SelectBuilder.Where: {kind: bind, clause: where, text: 0}
  SelectBuilder.Suffix: {kind: bind, clause: suffix, text: 0}
  SelectBuilder.Exec: {kind: read}
  SelectBuilder.ExecContext: {kind: read}
  SelectBuilder.Query: {kind: read}
  SelectBuilder.QueryContext: {kind: read}
  SelectBuilder.QueryRow: {kind: read}
  SelectBuilder.QueryRowContext: {kind: read}
  SelectBuilder.Scan: {kind: read}
  SelectBuilder.ScanContext: {kind: read}

  Execer.Exec: {kind: sql, sql: 0}
  ExecerContext.ExecContext: {kind: sql, sql: 1}
  Queryer.Query: {kind: sql, sql: 0}
  QueryerContext.QueryContext: {kind: sql, sql: 1}
  QueryRower.QueryRow: {kind: sql, sql: 0}
  QueryRowerContext.QueryRowContext: {kind: sql, sql: 1}
  Preparer.Prepare: {kind: bind, sql: 0}
  PreparerContext.PrepareContext: {kind: bind, sql: 1}
  StdSql.Exec: {kind: sql, sql: 0}
  StdSql.Query: {kind: sql, sql: 0}
  StdSql.QueryRow: {kind: sql, sql: 0}
  StdSqlCtx.ExecContext: {kind: sql, sql: 1}
  StdSqlCtx.QueryContext: {kind: sql, sql: 1}
  StdSqlCtx.QueryRowContext: {kind: sql, sql: 1}
