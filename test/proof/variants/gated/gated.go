// Package gated lets a test pause or fail the statements of a database that runs inside the process,
// where no network proxy can see them.
package gated

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"fmt"
	"net"
)

// Open returns a database that asks the gate at an address before each statement.
func Open(d driver.Driver, dsn, address string) *sql.DB {
	return sql.OpenDB(connector{d, dsn, gate(address)})
}

type gate string

// ask returns nil once the gate has echoed the statement.
func (g gate) ask(statement string) error {
	c, err := net.Dial("tcp", string(g))
	if err != nil {
		return err
	}
	defer c.Close()
	if _, err := fmt.Fprintf(c, "%s\x00", statement); err != nil {
		return err
	}
	_, err = c.Read(make([]byte, 1))
	return err
}

type connector struct {
	driver driver.Driver
	dsn    string
	gate   gate
}

func (c connector) Driver() driver.Driver { return c.driver }

func (c connector) Connect(context.Context) (driver.Conn, error) {
	inner, err := c.driver.Open(c.dsn)
	return conn{inner, c.gate}, err
}

// A conn hides the driver's shortcuts, so that database/sql prepares each statement.
type conn struct {
	driver.Conn
	gate gate
}

func (c conn) Prepare(query string) (driver.Stmt, error) {
	if err := c.gate.ask(query); err != nil {
		return nil, err
	}
	return c.Conn.Prepare(query)
}

func (c conn) BeginTx(ctx context.Context, opts driver.TxOptions) (driver.Tx, error) {
	if err := c.gate.ask("BEGIN"); err != nil {
		return nil, err
	}
	inner, err := c.Conn.(driver.ConnBeginTx).BeginTx(ctx, opts)
	return tx{inner, c.gate}, err
}

type tx struct {
	driver.Tx
	gate gate
}

func (t tx) Commit() error {
	if err := t.gate.ask("COMMIT"); err != nil {
		return errors.Join(err, t.Rollback())
	}
	return t.Tx.Commit()
}
