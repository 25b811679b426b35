library: bun
modules: [github.com/uptrace/bun]
packages: [github.com/uptrace/bun]
types:
  DB: {class: pool}
  Conn: {class: either}
  IDB: {class: either}
  IConn: {class: either}
  Tx: {class: tx}
  Stmt: {class: either}
functions:
  NewDB: {kind: bind}
  DB.Conn: {kind: bind}
  DB.WithNamedArg: {kind: bind}
  DB.WithQueryHook: {kind: bind}
  DB.Begin: {kind: begin}
  DB.BeginTx: {kind: begin}
  Conn.BeginTx: {kind: begin}
  IDB.BeginTx: {kind: begin}
  # A savepoint.
  Tx.Begin: {kind: begin}
  Tx.BeginTx: {kind: begin}
  Tx.Commit: {kind: commit}
  Tx.Rollback: {kind: rollback}
  DB.RunInTx: {kind: run-in-tx, func: 2, tx-param: 1}
  Conn.RunInTx: {kind: run-in-tx, func: 2, tx-param: 1}
  IDB.RunInTx: {kind: run-in-tx, func: 2, tx-param: 1}
  Tx.RunInTx: {kind: run-in-tx, func: 2, tx-param: 1}

  DB.Exec: {kind: sql, sql: 0}
  DB.ExecContext: {kind: sql, sql: 1}
  DB.Query: {kind: sql, sql: 0}
  DB.QueryContext: {kind: sql, sql: 1}
  DB.QueryRow: {kind: sql, sql: 0}
  DB.QueryRowContext: {kind: sql, sql: 1}
  DB.Prepare: {kind: bind, sql: 0}
  DB.PrepareContext: {kind: bind, sql: 1}
  Conn.ExecContext: {kind: sql, sql: 1}
  Conn.QueryContext: {kind: sql, sql: 1}
  Conn.QueryRowContext: {kind: sql, sql: 1}
  IConn.ExecContext: {kind: sql, sql: 1}
  IConn.QueryContext: {kind: sql, sql: 1}
  IConn.QueryRowContext: {kind: sql, sql: 1}
  Tx.Exec: {kind: sql, sql: 0}
  Tx.ExecContext: {kind: sql, sql: 1}
  Tx.Query: {kind: sql, sql: 0}
  Tx.QueryContext: {kind: sql, sql: 1}
  Tx.QueryRow: {kind: sql, sql: 0}
  Tx.QueryRowContext: {kind: sql, sql: 1}

  DB.NewInsert: {kind: bind, op: insert}
  DB.NewUpdate: {kind: bind, op: update}
  DB.NewDelete: {kind: bind, op: delete}
  DB.NewMerge: {kind: bind, op: upsert}
  DB.NewSelect: {kind: bind}
  DB.NewValues: {kind: bind}
  DB.NewRaw: {kind: bind, sql: 0}
  Conn.NewInsert: {kind: bind, op: insert}
  Conn.NewUpdate: {kind: bind, op: update}
  Conn.NewDelete: {kind: bind, op: delete}
  Conn.NewMerge: {kind: bind, op: upsert}
  Conn.NewSelect: {kind: bind}
  Conn.NewValues: {kind: bind}
  Conn.NewRaw: {kind: bind, sql: 0}
  IDB.NewInsert: {kind: bind, op: insert}
  IDB.NewUpdate: {kind: bind, op: update}
  IDB.NewDelete: {kind: bind, op: delete}
  IDB.NewMerge: {kind: bind, op: upsert}
  IDB.NewSelect: {kind: bind}
  IDB.NewValues: {kind: bind}
  IDB.NewRaw: {kind: bind, sql: 0}
  Tx.NewInsert: {kind: bind, op: insert}
  Tx.NewUpdate: {kind: bind, op: update}
  Tx.NewDelete: {kind: bind, op: delete}
  Tx.NewMerge: {kind: bind, op: upsert}
  Tx.NewSelect: {kind: bind}
  Tx.NewValues: {kind: bind}
  Tx.NewRaw: {kind: bind, sql: 0}
  NewInsertQuery: {kind: bind, op: insert}
  NewUpdateQuery: {kind: bind, op: update}
  NewDeleteQuery: {kind: bind, op: delete}
  NewMergeQuery: {kind: bind, op: upsert}
  NewSelectQuery: {kind: bind}
  NewRawQuery: {kind: bind, sql: 1}

  InsertQuery.*: {kind: bind}
  InsertQuery.Model: {kind: bind, entity: 0}
  InsertQuery.Conn: {kind: bind, handle: 0}
  InsertQuery.Ignore: {kind: bind, op: conditional}
  InsertQuery.Replace: {kind: bind, op: upsert}
  InsertQuery.On: {kind: bind, clause: conflict, text: 0}
  InsertQuery.Set: {kind: bind, clause: set, text: 0}
  InsertQuery.Value: {kind: bind, clause: set, text: 1}
  InsertQuery.Column: {kind: bind, clause: select}
  InsertQuery.ExcludeColumn: {kind: bind, clause: omit}
  InsertQuery.WhereOr: {kind: bind, clause: where, text: 0}
  InsertQuery.Table: {kind: bind, entity: 0}
  InsertQuery.TableExpr: {kind: bind, entity: 0}
  InsertQuery.Where: {kind: bind, clause: where, text: 0}
  InsertQuery.Exec: {kind: write, op: insert}
  InsertQuery.Scan: {kind: write, op: insert}
  UpdateQuery.*: {kind: bind}
  UpdateQuery.Model: {kind: bind, entity: 0}
  UpdateQuery.Conn: {kind: bind, handle: 0}
  UpdateQuery.Set: {kind: bind, clause: set, text: 0}
  UpdateQuery.SetColumn: {kind: bind, clause: set, text: 1}
  UpdateQuery.Column: {kind: bind, clause: set, text: 0}
  UpdateQuery.Value: {kind: bind, clause: set, text: 1}
  UpdateQuery.ExcludeColumn: {kind: bind, clause: omit}
  UpdateQuery.Table: {kind: bind, entity: 0}
  UpdateQuery.TableExpr: {kind: bind, entity: 0}
  UpdateQuery.Where: {kind: bind, clause: where, text: 0}
  UpdateQuery.WhereOr: {kind: bind, clause: where, text: 0}
  UpdateQuery.WhereGroup: {kind: bind, func: 1, tx-param: 0, clause: where}
  UpdateQuery.ApplyQueryBuilder: {kind: bind, clause: scope}
  UpdateQuery.Exec: {kind: write, op: update}
  UpdateQuery.Scan: {kind: write, op: update}
  QueryBuilder.*: {kind: bind}
  QueryBuilder.Where: {kind: bind, clause: where, text: 0}
  QueryBuilder.WhereOr: {kind: bind, clause: where, text: 0}
  DeleteQuery.*: {kind: bind}
  DeleteQuery.Model: {kind: bind, entity: 0}
  DeleteQuery.Conn: {kind: bind, handle: 0}
  DeleteQuery.Table: {kind: bind, entity: 0}
  DeleteQuery.TableExpr: {kind: bind, entity: 0}
  DeleteQuery.Where: {kind: bind, clause: where, text: 0}
  DeleteQuery.WhereOr: {kind: bind, clause: where, text: 0}
  DeleteQuery.Exec: {kind: write, op: delete}
  DeleteQuery.Scan: {kind: write, op: delete}
  MergeQuery.*: {kind: bind}
  MergeQuery.Model: {kind: bind, entity: 0}
  MergeQuery.Conn: {kind: bind, handle: 0}
  MergeQuery.Exec: {kind: write, op: upsert}
  MergeQuery.Scan: {kind: write, op: upsert}
  SelectQuery.*: {kind: bind}
  SelectQuery.Model: {kind: bind, entity: 0}
  SelectQuery.Conn: {kind: bind, handle: 0}
  SelectQuery.Column: {kind: bind, clause: select}
  SelectQuery.ColumnExpr: {kind: bind, clause: select}
  SelectQuery.Table: {kind: bind, entity: 0}
  SelectQuery.TableExpr: {kind: bind, entity: 0}
  SelectQuery.Where: {kind: bind, clause: where, text: 0}
  SelectQuery.WhereOr: {kind: bind, clause: where, text: 0}
  SelectQuery.For: {kind: bind, clause: lock, text: 0}
  SelectQuery.Exec: {kind: read}
  SelectQuery.Scan: {kind: read}
  SelectQuery.ScanAndCount: {kind: read}
  SelectQuery.Count: {kind: read}
  SelectQuery.Exists: {kind: read}
  SelectQuery.Rows: {kind: read}
  # The text that NewRaw was given decides.
  RawQuery.*: {kind: bind}
  RawQuery.Conn: {kind: bind, handle: 0}
  RawQuery.Exec: {kind: write}
  RawQuery.Scan: {kind: read}
  TruncateTableQuery.*: {kind: bind}
  TruncateTableQuery.Exec: {kind: write, op: delete}
