package dbtx

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"io"
	"reflect"
)

type (
	pool      = *sql.DB
	txOptions = sql.TxOptions
)

var errTxDone = sql.ErrTxDone

// SQL returns a pool whose statements run in the unit of ctx, or db if there is none.
// The result is valid until the unit ends.
func SQL(ctx context.Context, db *sql.DB) *sql.DB {
	if s := sessionFor(ctx, db); s != nil {
		return s.proxy
	}
	return db
}

func join(ctx context.Context, db any) any {
	if p := poolOf(db); p != nil {
		return SQL(ctx, p)
	}
	return db
}

// poolOf returns the pool behind a handle, or nil.
func poolOf(db any) pool {
	switch db := db.(type) {
	case *sql.DB:
		return db
	case router:
		return db.DB
	}
	return nil
}

// A router runs each statement in the unit of its context.
type router struct{ *sql.DB }

func (r router) ExecContext(ctx context.Context, query string, args ...any) (sql.Result, error) {
	return SQL(ctx, r.DB).ExecContext(ctx, query, args...)
}

func (r router) QueryContext(ctx context.Context, query string, args ...any) (*sql.Rows, error) {
	return SQL(ctx, r.DB).QueryContext(ctx, query, args...)
}

func (r router) QueryRowContext(ctx context.Context, query string, args ...any) *sql.Row {
	return SQL(ctx, r.DB).QueryRowContext(ctx, query, args...)
}

type sqlTx struct {
	*sql.Tx
	cancel context.CancelFunc
}

// begin begins a transaction that outlives ctx, the context of its first statement.
func begin(ctx context.Context, db pool, opts txOptions) (transaction, error) {
	txCtx, cancel := context.WithCancel(context.WithoutCancel(ctx))
	stop := context.AfterFunc(ctx, cancel)
	defer stop()
	tx, err := db.BeginTx(txCtx, &opts)
	if err != nil {
		cancel()
		return nil, err
	}
	return sqlTx{tx, cancel}, nil
}

func (tx sqlTx) exec(ctx context.Context, query string, args ...any) (int64, error) {
	res, err := tx.ExecContext(ctx, query, args...)
	if err != nil {
		return 0, err
	}
	return res.RowsAffected()
}

func (tx sqlTx) end(commit bool) error {
	defer tx.cancel()
	if commit {
		return tx.Commit()
	}
	return tx.Rollback()
}

// The rest of this file is a database/sql driver that forwards to the transaction of a
// session. It lets repositories keep using the types *sql.DB and *sql.Tx.

func (s *session) bind(db pool) { s.pool, s.proxy = db, sql.OpenDB(connector{s}) }

type connector struct{ session *session }

func (c connector) Driver() driver.Driver { return c.session.pool.Driver() }

func (c connector) Connect(context.Context) (driver.Conn, error) {
	return &conn{session: c.session}, nil
}

type conn struct {
	session *session
	// nested is set between Begin and Commit or Rollback.
	nested *savepoint
}

func (c *conn) Close() error { return nil }

// CheckNamedValue leaves the conversion of arguments to the real driver.
func (c *conn) CheckNamedValue(*driver.NamedValue) error { return nil }

func (c *conn) Begin() (driver.Tx, error) { return c.BeginTx(context.Background(), driver.TxOptions{}) }

func (c *conn) BeginTx(ctx context.Context, opts driver.TxOptions) (driver.Tx, error) {
	_, sp, err := c.session.enter(ctx, txOptions{Isolation: sql.IsolationLevel(opts.Isolation), ReadOnly: opts.ReadOnly})
	if err != nil {
		return nil, err
	}
	c.nested = sp
	return c, nil
}

func (c *conn) Commit() error   { return c.end(true) }
func (c *conn) Rollback() error { return c.end(false) }

func (c *conn) end(commit bool) error {
	sp := c.nested
	c.nested = nil
	return sp.end(commit)
}

func (c *conn) run(ctx context.Context, statement func(transaction) error) error {
	if c.nested == nil {
		return c.session.run(ctx, statement)
	}
	tx, err := c.session.current()
	if err != nil {
		return err
	}
	return statement(tx)
}

func (c *conn) ExecContext(ctx context.Context, query string, args []driver.NamedValue) (res driver.Result, err error) {
	err = c.run(ctx, func(tx transaction) error {
		res, err = tx.(sqlTx).ExecContext(ctx, query, arguments(args)...)
		return err
	})
	return res, err
}

func (c *conn) QueryContext(ctx context.Context, query string, args []driver.NamedValue) (driver.Rows, error) {
	buffer := &rows{}
	return buffer, c.run(ctx, func(tx transaction) error {
		return buffer.read(tx.(sqlTx).QueryContext(ctx, query, arguments(args)...))
	})
}

func arguments(named []driver.NamedValue) []any {
	args := make([]any, len(named))
	for i, arg := range named {
		args[i] = sql.Named(arg.Name, arg.Value)
	}
	return args
}

// Prepare prepares the statement in a nested transaction, where it may have state, as
// COPY does in lib/pq. Elsewhere it only keeps the text.
func (c *conn) Prepare(query string) (driver.Stmt, error) {
	s := &stmt{conn: c, query: query}
	if c.nested == nil {
		return s, nil
	}
	return s, c.run(context.Background(), func(tx transaction) (err error) {
		s.prepared, err = tx.(sqlTx).Prepare(query)
		return err
	})
}

type stmt struct {
	conn     *conn
	query    string
	prepared *sql.Stmt
}

func (s *stmt) NumInput() int { return -1 }

// database/sql calls ExecContext and QueryContext instead of these.
func (s *stmt) Exec([]driver.Value) (driver.Result, error) { return nil, errors.ErrUnsupported }
func (s *stmt) Query([]driver.Value) (driver.Rows, error)  { return nil, errors.ErrUnsupported }

func (s *stmt) ExecContext(ctx context.Context, args []driver.NamedValue) (driver.Result, error) {
	if s.prepared != nil && s.conn.nested != nil {
		return s.prepared.ExecContext(ctx, arguments(args)...)
	}
	return s.conn.ExecContext(ctx, s.query, args)
}

func (s *stmt) QueryContext(ctx context.Context, args []driver.NamedValue) (driver.Rows, error) {
	return s.conn.QueryContext(ctx, s.query, args)
}

func (s *stmt) Close() error {
	if s.prepared == nil {
		return nil
	}
	return s.prepared.Close()
}

// rows holds a result set in memory, followed by the query's other result sets.
type rows struct {
	columns []*sql.ColumnType
	values  [][]any
	next    *rows
}

func (r *rows) read(src *sql.Rows, err error) error {
	if err != nil {
		return err
	}
	defer src.Close()
	if r.columns, err = src.ColumnTypes(); err != nil {
		return err
	}
	for src.Next() {
		row, dest := make([]any, len(r.columns)), make([]any, len(r.columns))
		for i := range row {
			dest[i] = &row[i]
		}
		if err := src.Scan(dest...); err != nil {
			return err
		}
		r.values = append(r.values, row)
	}
	if src.Err() == nil && src.NextResultSet() {
		r.next = &rows{}
		return r.next.read(src, nil)
	}
	return src.Err()
}

func (r *rows) Columns() []string {
	names := make([]string, len(r.columns))
	for i, c := range r.columns {
		names[i] = c.Name()
	}
	return names
}

func (r *rows) Next(dest []driver.Value) error {
	if len(r.values) == 0 {
		return io.EOF
	}
	for i, v := range r.values[0] {
		dest[i] = v
	}
	r.values = r.values[1:]
	return nil
}

func (r *rows) NextResultSet() error {
	if r.next == nil {
		return io.EOF
	}
	*r = *r.next
	return nil
}

func (r *rows) Close() error                            { return nil }
func (r *rows) HasNextResultSet() bool                  { return r.next != nil }
func (r *rows) ColumnTypeScanType(i int) reflect.Type   { return r.columns[i].ScanType() }
func (r *rows) ColumnTypeDatabaseTypeName(i int) string { return r.columns[i].DatabaseTypeName() }
