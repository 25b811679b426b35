package postgres

import (
	"database/sql"
	"fmt"
	"slices"
	"strings"
)

// This file finds the tables of a copy that its run has changed, so that the others cost next to nothing.
//
// Each row has the ID of the transaction that has written it. A table is unchanged if it has as many rows as in the template,
// and none from a transaction after the copy was made. That holds whatever has written it: a trigger, a cascade or a function.
// The system catalogs are tables too, and show in the same way whether the schema has changed.

// A relation is a table of a template, or one of its catalogs.
type relation struct {
	oid int64
	// name is for statements. columns lists those that are not generated, and is empty for a catalog.
	name, columns string
	// hasStatistics reports whether the planner knows its size, which a refill would make it forget.
	isCatalog, hasStatistics bool
	count                    int
}

// source returns the name of r in a result.
func (r relation) source() string { return strings.ReplaceAll(r.name, `"`, "") }

// selectRelations leaves out the catalogs that all databases share, and the statistics.
const selectRelations = `
	SELECT oid, oid::regclass::text, relnamespace = 'pg_catalog'::regnamespace, relpages > 0,
		coalesce((SELECT string_agg(quote_ident(attname), ', ' ORDER BY attnum) FROM pg_attribute
			WHERE attrelid = c.oid AND attnum > 0 AND NOT attisdropped AND attgenerated = '' AND relnamespace <> 'pg_catalog'::regnamespace), '')
	FROM pg_class c WHERE oid IN (` + userTables + `) OR relnamespace = 'pg_catalog'::regnamespace AND relkind = 'r'
		AND NOT relisshared AND relname !~ '^pg_statistic(_ext_data)?$' AND has_table_privilege(oid, 'SELECT')
	ORDER BY 1`

// readRelations returns none if row-level security hides rows from a count.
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

// changed returns the relations that differ from those of the template.
func (d *database) changed(tx *sql.Tx) (changed []relation, err error) {
	all := d.origin.relations
	err = d.survey(tx, all, func(i, count int, hasNewRow bool) {
		if hasNewRow || count != all[i].count {
			changed = append(changed, all[i])
		}
	})
	return changed, err
}

// survey calls f with the index of each relation. Its queries are prepared in parts, since a refill makes the server plan those again that have its tables.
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
