package dbtx

import (
	"cmp"
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"io"
)

type (
	pool        = *sql.DB
	transaction = *sql.Tx
)

var errTxDone = sql.ErrTxDone

func (s *session) exec(ctx context.Context, query string, args []any) (int64, error) {
	res, err := s.tx.ExecContext(ctx, query, args...)
	if err != nil {
		return 0, err
	}
	return res.RowsAffected()
}

func (s *session) finish(commit bool) error {
	if s.proxy != nil {
		defer s.proxy.Close()
	}
	if commit {
		return s.tx.Commit()
	}
	return s.tx.Rollback()
}

type txOptions = sql.TxOptions

// SQL returns a pool whose statements run in the unit of ctx, or db if there is none.
// The result is valid until the unit ends.
func SQL(ctx context.Context, db *sql.DB) *sql.DB {
	s := sessionFor(ctx, db)
	if s == nil {
		return db
	} else if s.proxy == nil {
		s.proxy = sql.OpenDB(&conn{s: s})
	}
	return s.proxy
}

// begin begins a transaction that outlives ctx, the context of its first statement.
func (s *session) begin(ctx context.Context, opts txOptions) (err error) {
	txCtx, cancel := context.WithCancel(context.WithoutCancel(ctx))
	defer context.AfterFunc(ctx, cancel)()
	s.tx, err = s.pool.BeginTx(txCtx, &opts)
	return err
}

// A conn is a driver that forwards to the transaction, so that callers keep the types
// *sql.DB and *sql.Tx.
type conn struct {
	s      *session
	nested *Unit
}

func (c *conn) Connect(context.Context) (driver.Conn, error) { return &conn{s: c.s}, nil }

func (c *conn) Driver() driver.Driver { return c.s.pool.Driver() }

func (c *conn) CheckNamedValue(*driver.NamedValue) error { return nil }

func (c *conn) Prepare(query string) (driver.Stmt, error) { return stmt{c, query}, nil }

func (c *conn) Begin() (driver.Tx, error) { return nil, errors.ErrUnsupported }

func (c *conn) Commit() error { return c.nested.Commit() }

func (c *conn) Rollback() error { c.nested.Rollback(); return nil }

func (c *conn) Close() error { return nil }

func (c *conn) BeginTx(ctx context.Context, opts driver.TxOptions) (driver.Tx, error) {
	c.nested = c.s.nest()
	return c, c.s.enter(ctx, txOptions{Isolation: sql.IsolationLevel(opts.Isolation), ReadOnly: opts.ReadOnly})
}

// A stmt is sent anew each time.
type stmt struct {
	*conn
	query string
}

func (st stmt) NumInput() int { return -1 }

func (st stmt) Exec([]driver.Value) (driver.Result, error) { return nil, errors.ErrUnsupported }

func (st stmt) Query([]driver.Value) (driver.Rows, error) { return nil, errors.ErrUnsupported }

func (st stmt) ExecContext(ctx context.Context, args []driver.NamedValue) (driver.Result, error) {
	if err := st.s.enter(ctx, txOptions{}); err != nil {
		return nil, err
	}
	res, err := st.s.tx.ExecContext(ctx, st.query, arguments(args)...)
	return res, st.s.fail(err)
}

func (st stmt) QueryContext(ctx context.Context, args []driver.NamedValue) (driver.Rows, error) {
	if err := st.s.enter(ctx, txOptions{}); err != nil {
		return nil, err
	}
	r, err := st.s.tx.QueryContext(ctx, st.query, arguments(args)...)
	return rows{r, st.s}, st.s.fail(err)
}

func arguments(named []driver.NamedValue) (args []any) {
	for _, arg := range named {
		args = append(args, sql.Named(arg.Name, arg.Value))
	}
	return args
}

type rows struct {
	src *sql.Rows
	s   *session
}

func (r rows) Close() error { return r.s.fail(r.src.Close()) }

func (r rows) Columns() []string { names, _ := r.src.Columns(); return names }

func (r rows) Next(dest []driver.Value) error {
	if !r.src.Next() {
		return cmp.Or(r.s.fail(r.src.Err()), io.EOF)
	}
	pointers := make([]any, len(dest))
	for i := range dest {
		pointers[i] = (*any)(&dest[i])
	}
	return r.src.Scan(pointers...)
}
