package postgres

import (
	"fmt"
	"strings"
	"time"

	"github.com/lib/pq"

	"github.com/deliverylint/deliverylint/deliverytest/internal/timeshift"
)

// This file simulates the passing of time by moving the timestamps in a database back.

// ShiftTimes subtracts the duration by from each stored time that lies in the last day or in the
// future, except for the times in fixed. An integer column counts too, unless it is part of a key:
// its values are shifted if they are Unix times of the last day or the next week, in seconds,
// milliseconds, microseconds or nanoseconds. No trigger runs, and a column stays as it is if a
// constraint forbids the change.
func (d *database) ShiftTimes(by time.Duration, fixed []time.Time) error {
	_, err := d.db.Exec(`SET lock_timeout = '30s'; DO ` + pq.QuoteLiteral(fmt.Sprintf(shiftBlock,
		pq.QuoteLiteral(timestampShift(by, fixed)), pq.QuoteLiteral(integerShift(by, fixed, time.Now())))))
	return err
}

// timestampShift returns the SQL expression for the interval to subtract from a timestamp column.
// The expression is NULL for a value that must stay. It has the placeholder %1$I for the column's
// name, which PostgreSQL's function format fills in.
func timestampShift(by time.Duration, fixed []time.Time) string {
	var texts []string
	for _, t := range fixed {
		texts = append(texts, t.UTC().Format(time.RFC3339Nano))
	}
	return fmt.Sprintf(`CASE WHEN %%1$I > now() - make_interval(secs => %d) AND %%1$I <> ALL ('{%s}'::timestamptz[]) THEN make_interval(secs => %d) END`,
		timeshift.Past/time.Second, strings.Join(texts, ","), by/time.Second)
}

// integerShift returns the SQL expression for the amount to subtract from an integer column that
// may hold Unix times. The expression is NULL for a value that must stay. It has the placeholder
// %1$I for the column's name, which PostgreSQL's function format fills in.
func integerShift(by time.Duration, fixed []time.Time, now time.Time) string {
	shift := "CASE"
	for _, r := range timeshift.Ranges(by, fixed, now) {
		var texts []string
		for _, n := range r.Fixed {
			texts = append(texts, fmt.Sprint(n))
		}
		shift += fmt.Sprintf(` WHEN %%1$I BETWEEN %d AND %d AND %%1$I <> ALL ('{%s}'::bigint[]) THEN %d`, r.From, r.To, strings.Join(texts, ","), r.By)
	}
	return shift + " END"
}

// shiftBlock is the format of the PL/pgSQL block that shifts the times in all tables, with triggers
// and row-level security turned off meanwhile. Its arguments are the results of [timestampShift]
// and [integerShift], as SQL literals.
const shiftBlock = `
	DECLARE
		col record;
		shift text;
		has_rows bool;
		change text;
		undo text[];
	BEGIN
		FOR col IN SELECT attrelid::regclass AS tab, attname, atttypid IN ('timestamp'::regtype, 'timestamptz'::regtype) AS is_timestamp
			FROM pg_attribute WHERE attrelid IN (` + userTables + `) AND attgenerated = '' AND attidentity = '' AND attnum > 0 AND (
				atttypid IN ('timestamp'::regtype, 'timestamptz'::regtype)
				OR atttypid IN ('int4'::regtype, 'int8'::regtype)
					AND NOT EXISTS (SELECT FROM pg_index WHERE indrelid = attrelid AND indisunique AND attnum = ANY (indkey))
					AND NOT EXISTS (SELECT FROM pg_constraint WHERE conrelid = attrelid AND contype = 'f' AND attnum = ANY (conkey)))
		LOOP BEGIN
			shift := format(CASE WHEN col.is_timestamp THEN %s ELSE %s END, col.attname);
			undo := '{}';
			IF row_security_active(col.tab) THEN
				EXECUTE format('ALTER TABLE %%s NO FORCE ROW LEVEL SECURITY', col.tab);
				undo := array[format('ALTER TABLE %%s FORCE ROW LEVEL SECURITY', col.tab)];
			END IF;
			EXECUTE format('SELECT EXISTS (SELECT FROM %%s WHERE %%s IS NOT NULL)', col.tab, shift) INTO has_rows;
			IF has_rows THEN
				undo := undo || array(
					SELECT format('ALTER TABLE %%s ENABLE %%s TRIGGER %%I', col.tab, CASE tgenabled WHEN 'A' THEN 'ALWAYS' WHEN 'R' THEN 'REPLICA' END, tgname)
					FROM pg_trigger WHERE tgrelid = col.tab AND NOT tgisinternal AND tgenabled IN ('A', 'R')
					UNION ALL SELECT format('ALTER TABLE %%s DISABLE TRIGGER %%I', col.tab, tgname)
					FROM pg_trigger WHERE tgrelid = col.tab AND NOT tgisinternal AND tgenabled = 'D');
				EXECUTE format('ALTER TABLE %%s DISABLE TRIGGER USER', col.tab);
				EXECUTE format('UPDATE %%s SET %%2$I = %%2$I - %%3$s WHERE %%3$s IS NOT NULL', col.tab, col.attname, shift);
				EXECUTE format('ALTER TABLE %%s ENABLE TRIGGER USER', col.tab);
			END IF;
			FOREACH change IN ARRAY undo LOOP EXECUTE change; END LOOP;
		EXCEPTION WHEN integrity_constraint_violation OR object_in_use OR deadlock_detected THEN NULL;
		END; END LOOP;
	END`
