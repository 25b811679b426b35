package postgres

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/lib/pq"

	"github.com/deliverylint/deliverylint/deliverytest/internal/state"
)

// This file reads the rows of the service's tables, for a snapshot of a run's state.

// userTables is the query for the object IDs of the tables that hold the service's data. It leaves
// out partitions, whose rows are read through their parent table.
const userTables = `
	SELECT c.oid FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
	WHERE c.relkind IN ('r', 'p') AND NOT c.relispartition AND n.nspname !~ '^(pg_|information_schema$)'
		AND pg_has_role(c.relowner, 'USAGE')`

// lockTimeout limits how long [database.Rows] retries while a table is locked, for example by a
// transaction that the service has left open.
const lockTimeout = 30 * time.Second

// Rows returns the rows of each of the service's tables as JSON objects, keyed by the table's name.
func (d *database) Rows() (map[string][]string, error) {
	if tables := d.readChanges(); tables != nil {
		return tables, nil
	}
	for began := time.Now(); ; {
		tables, err := d.readAll()
		if pqErr := new(pq.Error); !errors.As(err, &pqErr) || pqErr.Code != "55P03" || time.Since(began) > lockTimeout {
			return tables, err
		}
	}
}

// UniqueKeys implements [op.Store].
func (d *database) UniqueKeys() (map[string][][]string, error) {
	const query = `
		SELECT indrelid::regclass::text,
			ARRAY(SELECT attname::text FROM pg_attribute WHERE attrelid = indrelid AND attnum = ANY(indkey))
		FROM pg_index WHERE indisunique AND indexprs IS NULL AND indrelid IN (` + userTables + `)`
	keys := map[string][][]string{}
	return keys, eachRow(d.db, query, func(rows *sql.Rows) error {
		var table relation
		var columns []string
		err := rows.Scan(&table.name, pq.Array(&columns))
		keys[table.source()] = append(keys[table.source()], columns)
		return err
	})
}

// inSnapshot calls f in a REPEATABLE READ transaction, which it rolls back unless f commits. The
// transaction waits at most 100 ms for a lock. It so gives up before the server could detect a
// deadlock and abort one of the service's transactions.
func (d *database) inSnapshot(f func(*sql.Tx) error) error {
	tx, err := d.db.BeginTx(context.Background(), &sql.TxOptions{Isolation: sql.LevelRepeatableRead})
	if err != nil {
		return err
	}
	defer tx.Rollback()
	if _, err := tx.Exec("SET LOCAL lock_timeout = '100ms'; SET LOCAL row_security = off; SET LOCAL jit = off"); err != nil {
		return err
	}
	return f(tx)
}

// readChanges returns the rows of all tables in a run's database, but queries only the tables that
// the run has changed. It returns nil, so that the caller reads all tables, if d is not a run's
// database, if the schema has changed, or after any error, which a change of the schema may have
// caused.
func (d *database) readChanges() (tables map[string][]string) {
	if d.origin == nil || d.origin.relations == nil {
		return nil
	}
	d.inSnapshot(func(tx *sql.Tx) error {
		changed, err := d.changed(tx)
		if err != nil || slices.ContainsFunc(changed, func(r relation) bool { return r.isCatalog }) {
			return err
		}
		if all := maps.Clone(d.origin.rows); readTables(tx, changed, all) == nil {
			tables = all
		}
		return nil
	})
	return tables
}

// readAll queries all of the service's tables, and returns their rows. If a table forces row-level
// security on its owner, readAll turns that off inside its own transaction, which locks the table
// meanwhile.
func (d *database) readAll() (map[string][]string, error) {
	tables := map[string][]string{}
	return tables, d.inSnapshot(func(tx *sql.Tx) error {
		var all []relation
		err := eachRow(tx, "SELECT oid::regclass::text FROM ("+userTables+") t", func(rows *sql.Rows) error {
			all = append(all, relation{})
			return rows.Scan(&all[len(all)-1].name)
		})
		if err != nil {
			return err
		}
		lifts, err := column[string](tx, "SELECT format('ALTER TABLE %s NO FORCE ROW LEVEL SECURITY;', oid::regclass) FROM ("+userTables+") t WHERE row_security_active(oid)")
		if err == nil && lifts != nil {
			_, err = tx.Exec(strings.Join(lifts, ""))
		}
		if err != nil {
			return err
		}
		return readTables(tx, all, tables)
	})
}

// readTables queries the given tables, and stores their rows as JSON objects in the map into, in
// place of any earlier rows of these tables.
func readTables(tx *sql.Tx, tables []relation, into map[string][]string) error {
	// Each row comes with the names of its table's JSON columns, which the server looks up only once.
	const query = `SELECT %d, to_jsonb(t.*)::text, ARRAY(
		SELECT attname::text FROM pg_attribute WHERE attrelid = %s::regclass AND atttypid IN ('json'::regtype, 'jsonb'::regtype)
	) FROM %s t;`
	queries, sources := make([]string, len(tables)), make([]string, len(tables))
	for i, r := range tables {
		queries[i] = fmt.Sprintf(query, i, pq.QuoteLiteral(r.name), r.name)
		sources[i] = r.source()
		into[sources[i]] = nil
	}
	return eachRow(tx, strings.Join(queries, ""), func(rows *sql.Rows) error {
		table, row := 0, ""
		var jsonColumns []string
		err := rows.Scan(&table, &row, pq.Array(&jsonColumns))
		into[sources[table]] = append(into[sources[table]], state.WithEncodings(row, jsonColumns))
		return err
	})
}

// A querier runs SQL queries. It is a *sql.DB or a *sql.Tx.
type querier interface {
	Query(query string, args ...any) (*sql.Rows, error)
}

// eachRow runs queries, which may be several statements with semicolons between them, and calls f
// for each row of each result. It stops at the first error.
func eachRow(db querier, queries string, f func(*sql.Rows) error, args ...any) error {
	rows, err := db.Query(queries, args...)
	if err != nil {
		return err
	}
	defer rows.Close()
	for hasMore := true; hasMore; hasMore = rows.NextResultSet() {
		for rows.Next() {
			if err := f(rows); err != nil {
				return err
			}
		}
	}
	return rows.Err()
}

// column runs a query whose result has one column, and returns the values in that column.
func column[T any](db querier, query string, args ...any) (values []T, err error) {
	err = eachRow(db, query, func(rows *sql.Rows) error {
		values = append(values, *new(T))
		return rows.Scan(&values[len(values)-1])
	}, args...)
	return values, err
}
