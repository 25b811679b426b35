package mysqltest

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"slices"
	"strings"

	"github.com/go-sql-driver/mysql"
)

// This file holds the helpers for the statements that the library itself sends to the server,
// without a proxy.

// An errorCode is the number by which MySQL or MariaDB identifies a kind of error.
type errorCode uint16

const (
	// errNoAccess means that the user has no access to the database.
	errNoAccess errorCode = 1044
	// errDuplicate means that a row violates a unique key.
	errDuplicate errorCode = 1062
	// errUnknownColumn means that a statement names a column that does not exist.
	errUnknownColumn errorCode = 1054
	// errUnknown is the server's generic error, which the proxy uses for its own errors and for
	// injected failures.
	errUnknown errorCode = 1105
	// errUnknownTable means that a statement names a table that does not exist.
	errUnknownTable errorCode = 1146
	// errDeadlock means that the server has rolled the transaction back to end a deadlock.
	errDeadlock errorCode = 1213
	// errNeedsRight means that the user lacks a global privilege, such as PROCESS.
	errNeedsRight errorCode = 1227
	// errTableHasChanged means that a table's definition has changed since the transaction's
	// snapshot was taken.
	errTableHasChanged errorCode = 1412
	// errNoPartition means that a partitioned table has no partition for a row's value.
	errNoPartition errorCode = 1526
	// errCheckOfMySQL is MySQL's error for a row that violates a CHECK constraint.
	errCheckOfMySQL errorCode = 3819
	// errCheckOfMariaDB is MariaDB's error for a row that violates a CHECK constraint.
	errCheckOfMariaDB errorCode = 4025
)

// hasCode reports whether err is an error from the server with one of the given error numbers.
func hasCode(err error, codes ...errorCode) bool {
	var mysqlErr *mysql.MySQLError
	return errors.As(err, &mysqlErr) && slices.Contains(codes, errorCode(mysqlErr.Number))
}

// A querier runs SQL queries. It is a *sql.DB, a *sql.Conn or a *sql.Tx.
type querier interface {
	QueryContext(ctx context.Context, query string, args ...any) (*sql.Rows, error)
}

// eachRow runs a query, which may have several statements, and calls f for each row with the index
// of the row's result set. A NULL value is nil. The values are valid only during the call of f.
func eachRow(db querier, f func(result int, values []sql.RawBytes), query string, args ...any) error {
	rows, err := db.QueryContext(context.Background(), query, args...)
	if err != nil {
		return err
	}
	defer rows.Close()
	for result := 0; ; result++ {
		names, err := rows.Columns()
		if err != nil {
			return err
		}
		values, targets := make([]sql.RawBytes, len(names)), make([]any, len(names))
		for i := range values {
			targets[i] = &values[i]
		}
		for rows.Next() {
			if err := rows.Scan(targets...); err != nil {
				return err
			}
			f(result, values)
		}
		if !rows.NextResultSet() {
			return rows.Err()
		}
	}
}

// texts runs a query, and returns the rows of all its result sets with each value as a string. A
// NULL value becomes "".
func texts(db querier, query string, args ...any) (rows [][]string, err error) {
	err = eachRow(db, func(_ int, values []sql.RawBytes) {
		row := make([]string, len(values))
		for i, v := range values {
			row[i] = string(v)
		}
		rows = append(rows, row)
	}, query, args...)
	return rows, err
}

// An executor runs SQL statements in order on one connection. It stops at the first statement that
// fails, and returns the error.
type executor func(statements ...string) error

// within calls work with a function that runs SQL statements on one connection. The connection has
// d as its default database, and does not go through a proxy. work may lock tables, and change the
// connection's isolation level, character set and SQL mode.
func (d *database) within(work func(executor) error) error {
	conn, err := d.server.admin.Conn(context.Background())
	if err != nil {
		return err
	}
	defer conn.Close()
	exec := func(statements ...string) error {
		for _, s := range statements {
			if _, err := conn.ExecContext(context.Background(), s); err != nil {
				return err
			}
		}
		return nil
	}
	if err := exec("USE " + d.name); err != nil {
		return err
	}
	err = work(exec)
	// Reset the connection, or else discard it. If it kept d as its default database, IsBypassed
	// would take it for a client that bypasses the proxy.
	if exec("UNLOCK TABLES; USE information_schema; SET NAMES utf8mb4, sql_mode = "+adminMode) != nil {
		conn.Raw(func(any) error { return driver.ErrBadConn })
	}
	return err
}

// quoteName returns name in backticks, for use as an identifier in SQL.
func quoteName(name string) string { return "`" + strings.ReplaceAll(name, "`", "``") + "`" }
