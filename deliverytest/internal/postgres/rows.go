package postgres

import (
	"database/sql"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/lib/pq"
)

// This file reads the data of the service.

// userTables selects the tables that hold the service's data. A partition is read through its parent.
const userTables = `
	SELECT c.oid FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
	WHERE c.relkind IN ('r', 'p') AND NOT c.relispartition AND n.nspname !~ '^(pg_|information_schema$)'
		AND pg_has_role(c.relowner, 'USAGE')`

// lockPatience limits the wait for a lock, which a transaction that the service has left open may hold.
const lockPatience = 30 * time.Second

func (d *database) Rows() (map[string][]string, error) {
	for began := time.Now(); ; {
		tables, err := d.readRows()
		if refusal := new(pq.Error); !errors.As(err, &refusal) || refusal.Code != "55P03" || time.Since(began) > lockPatience {
			return tables, err
		}
	}
}

// readRows lifts any row-level security that is forced on the owner, in a transaction that it rolls back.
// That locks tables, so it gives up before the server could find a deadlock, and fail the service for it.
func (d *database) readRows() (map[string][]string, error) {
	tx, err := d.db.Begin()
	if err != nil {
		return nil, err
	}
	defer tx.Rollback()
	names, err := column[string](tx, "SELECT oid::regclass::text FROM ("+userTables+") t")
	if err != nil || len(names) == 0 {
		return nil, err
	}
	lifts, err := column[string](tx, "SELECT format('ALTER TABLE %s NO FORCE ROW LEVEL SECURITY;', oid::regclass) FROM ("+userTables+") t WHERE row_security_active(oid)")
	if err != nil {
		return nil, err
	}
	tables, queries := map[string][]string{}, make([]string, len(names))
	for i, name := range names {
		queries[i] = fmt.Sprintf("SELECT %d, to_jsonb(t.*)::text FROM %s t", i, name)
		names[i] = strings.ReplaceAll(name, `"`, "")
		tables[names[i]] = nil
	}
	rows, err := tx.Query("SET LOCAL lock_timeout = '100ms'; SET LOCAL row_security = off;" + strings.Join(lifts, "") + strings.Join(queries, " UNION ALL "))
	if err != nil {
		return nil, err
	}
	defer rows.Close()
	for rows.Next() {
		var table int
		var row string
		if err := rows.Scan(&table, &row); err != nil {
			return nil, err
		}
		tables[names[table]] = append(tables[names[table]], row)
	}
	return tables, rows.Err()
}

// A querier is a pool or a transaction.
type querier interface {
	Query(query string, args ...any) (*sql.Rows, error)
}

// column runs a query that has one column.
func column[T any](db querier, query string, args ...any) (values []T, err error) {
	rows, err := db.Query(query, args...)
	if err != nil {
		return nil, err
	}
	defer rows.Close()
	for rows.Next() {
		var v T
		if err := rows.Scan(&v); err != nil {
			return nil, err
		}
		values = append(values, v)
	}
	return values, rows.Err()
}
