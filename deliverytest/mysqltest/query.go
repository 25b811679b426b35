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

// This file has what the test's own statements share.

// An errorCode is the number of an error of the server.
type errorCode uint16

const (
	errNoAccess        errorCode = 1044
	errDuplicate       errorCode = 1062
	errUnknownColumn   errorCode = 1054
	errUnknown         errorCode = 1105
	errUnknownTable    errorCode = 1146
	errDeadlock        errorCode = 1213
	errNeedsRight      errorCode = 1227
	errTableHasChanged errorCode = 1412
	errNoPartition     errorCode = 1526
	errCheckOfMySQL    errorCode = 3819
	errCheckOfMariaDB  errorCode = 4025
)

func hasCode(err error, codes ...errorCode) bool {
	var mysqlErr *mysql.MySQLError
	return errors.As(err, &mysqlErr) && slices.Contains(codes, errorCode(mysqlErr.Number))
}

// A querier is a pool, a connection or a transaction.
type querier interface {
	QueryContext(ctx context.Context, query string, args ...any) (*sql.Rows, error)
}

// eachRow calls f for each row of a query, with the index of its result. A value is nil for NULL, and lasts only for the call.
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

// texts returns the rows of all results of a query. NULL is empty.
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

// An executor runs statements in one session, in order, until one fails.
type executor func(statements ...string) error

// within lets work use a session whose default database is d. It may change the isolation level and the modes of that session.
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
	// A session that stays in the database would count as one that bypasses the proxy.
	if exec("UNLOCK TABLES; USE information_schema; SET NAMES utf8mb4, sql_mode = "+adminMode) != nil {
		conn.Raw(func(any) error { return driver.ErrBadConn })
	}
	return err
}

func quoteName(name string) string { return "`" + strings.ReplaceAll(name, "`", "``") + "`" }
