package postgres

import (
	"database/sql"
	"fmt"
	"slices"
	"strings"
)

// This file finds the tables that a run has changed in its database, so that the other tables need
// not be read, or reset for the next run.
//
// PostgreSQL stores with each row the ID of the transaction that wrote the row. A table is
// unchanged if it has as many rows as before the run, and no row from a transaction that began
// after the run got the database. This test also sees the writes of triggers, cascades and
// functions. The system catalogs are tables too, so the same test shows whether the schema has
// changed.

// A relation is a table with which each run's database starts: either a table of the service or a
// system catalog.
type relation struct {
	// oid is PostgreSQL's object ID of the table, which is the same in each run's database.
	oid int64
	// name is the table's name as SQL statements take it, with any necessary schema and quotes.
	name string
	// columns is the comma-separated list of the table's columns, without generated columns. It is
	// empty for a system catalog.
	columns string
	// isCatalog is true for a system catalog, such as pg_class.
	isCatalog bool
	// hasStatistics is true if the query planner knows the table's size. Such a table is not reset
	// for another run, because TRUNCATE would make the planner forget the size.
	hasStatistics bool
	// count is the number of rows that the table has at the start of each run.
	count int
}

// source returns the name that the table has in a snapshot of the final state, which is its SQL
// name without quotes.
func (r relation) source() string { return strings.ReplaceAll(r.name, `"`, "") }

// selectRelations is the query for the fields of each [relation] in a database. It leaves out the
// system catalogs that all databases of a server share, and the catalogs that hold the planner's
// statistics.
const selectRelations = `
	SELECT oid, oid::regclass::text, relnamespace = 'pg_catalog'::regnamespace, relpages > 0,
		coalesce((SELECT string_agg(quote_ident(attname), ', ' ORDER BY attnum) FROM pg_attribute
			WHERE attrelid = c.oid AND attnum > 0 AND NOT attisdropped AND attgenerated = '' AND relnamespace <> 'pg_catalog'::regnamespace), '')
	FROM pg_class c WHERE oid IN (` + userTables + `) OR relnamespace = 'pg_catalog'::regnamespace AND relkind = 'r'
		AND NOT relisshared AND relname !~ '^pg_statistic(_ext_data)?$' AND has_table_privilege(oid, 'SELECT')
	ORDER BY 1`

// readRelations returns the tables and system catalogs of d, with their row counts. It returns nil
// if row-level security hides the rows of any table, because the counts would then be wrong.
func (d *database) readRelations() (all []relation, err error) {
	if hidden, err := column[int64](d.db, "SELECT oid FROM ("+userTables+") t WHERE row_security_active(oid)"); err != nil || hidden != nil {
		return nil, err
	}
	err = eachRow(d.db, selectRelations, func(rows *sql.Rows) error {
		var r relation
		err := rows.Scan(&r.oid, &r.name, &r.isCatalog, &r.hasStatistics, &r.columns)
		all = append(all, r)
		return err
	})
	if err != nil {
		return nil, err
	}
	return all, d.inSnapshot(func(tx *sql.Tx) error {
		return d.survey(tx, all, func(i, count int, _ bool) { all[i].count = count })
	})
}

// changed returns the tables and system catalogs whose rows the run has changed in its database d.
func (d *database) changed(tx *sql.Tx) (changed []relation, err error) {
	all := d.origin.relations
	err = d.survey(tx, all, func(i, count int, hasNewRow bool) {
		if hasNewRow || count != all[i].count {
			changed = append(changed, all[i])
		}
	})
	return changed, err
}

// survey counts the rows of each relation in all. It calls f with the relation's index, the count,
// and whether any row was written after the database d was handed to its run.
//
// The counting queries are prepared in groups of 16 tables. Resetting a table for another run makes
// the server plan each query on that table again, and small groups keep that cheap.
func (d *database) survey(tx *sql.Tx, all []relation, f func(i, count int, hasNewRow bool)) error {
	const part = 16
	var baseAge int
	if err := tx.QueryRow(fmt.Sprintf("SELECT age('%d'::xid)", uint32(d.base))).Scan(&baseAge); err != nil {
		return err
	}
	prepared, err := column[string](tx, "SELECT name FROM pg_prepared_statements")
	if err != nil {
		return err
	}
	var statements []string
	for from := 0; from < len(all); from += part {
		name := fmt.Sprint("survey", from)
		if !slices.Contains(prepared, name) {
			var queries []string
			for i := from; i < min(from+part, len(all)); i++ {
				queries = append(queries, fmt.Sprintf("SELECT %d, count(*), min(age(xmin)) FROM %s", i, all[i].name))
			}
			statements = append(statements, "PREPARE "+name+" AS "+strings.Join(queries, " UNION ALL "))
		}
		statements = append(statements, "EXECUTE "+name)
	}
	return eachRow(tx, strings.Join(statements, "; "), func(rows *sql.Rows) error {
		var i, count int
		var youngest sql.Null[int]
		err := rows.Scan(&i, &count, &youngest)
		f(i, count, youngest.Valid && youngest.V < baseAge)
		return err
	})
}
