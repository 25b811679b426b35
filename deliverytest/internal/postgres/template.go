package postgres

import (
	"database/sql"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/lib/pq"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/testdb"
)

// This file gives each run its own copy of the template database, which the test's Setup function
// has filled.
//
// Creating a database takes far longer than a run does. So a used copy is refilled for the next
// run: each changed table is truncated, and gets the template's rows again, in their original
// order. A used copy is dropped instead if its schema has changed, or if its rows differ from the
// template's rows after the refill.

// A template holds what [database.Freeze] has read from the database that the test's Setup function
// has filled, in order to create a copy for each run and to reset used copies. Only the field
// refilled changes afterwards.
type template struct {
	// routines holds the functions and procedures that may write, among those with which each run's
	// database starts.
	routines routines
	// settings holds the statements that give a run's database the settings, such as search_path,
	// of the database that it is copied from; see [readSettings].
	settings [][2]string
	// relations lists the tables and system catalogs with which each run's database starts. It is
	// nil if row-level security makes it impossible to find out which tables a run has changed.
	relations []relation
	// rows holds the rows with which each run starts, as JSON objects, keyed by the table's name.
	rows map[string][]string
	// arrays holds the initial rows of each table that can be reset for another run, as the text of
	// an SQL array. The key is the table's object ID.
	arrays map[int64]string
	// referrers maps a table's object ID to the IDs of the tables whose foreign keys refer to that
	// table.
	referrers map[int64][]int64
	// hasTriggers lists the object IDs of the tables with triggers, which must be disabled while
	// the tables are reset for another run.
	hasTriggers []int64
	// lastValues maps each sequence's object ID to its last value. The map is nil if a run's
	// database cannot be reset for another run.
	lastValues map[int64]sql.NullInt64

	// refilled holds the databases of finished runs that have been reset to their initial content,
	// and are ready for another run.
	refilled testdb.Pool[database]
}

// maxRefillRows is the largest number of rows that are inserted to reset a used database for
// another run. With more rows, creating a new copy of the database is faster.
const maxRefillRows = 10000

// spares is a semaphore with an element for each used database that has been reset and waits for
// another run, in any test of the binary. It limits the number of these databases, because each
// keeps a connection to the server open.
var spares = make(chan struct{}, 8)

// hindersRefill is the query that reports whether a database has anything that resetting its tables
// for another run would set off or miss: triggers that are disabled, replica-only, always on or on
// partitioned tables, event triggers, rules, table inheritance, materialized views or foreign
// tables.
const hindersRefill = `SELECT
	EXISTS (SELECT FROM pg_trigger JOIN pg_class c ON c.oid = tgrelid WHERE tgenabled <> 'O' OR NOT tgisinternal AND (relispartition OR relkind = 'p'))
	OR EXISTS (SELECT FROM pg_class WHERE relkind IN ('m', 'f') OR relkind = 'r' AND (relhasrules OR relhassubclass))
	OR EXISTS (SELECT FROM pg_event_trigger)`

// Freeze makes d the template of which each run gets a copy, after the test's Setup function has
// filled d. From then on, only Copy and Close may be called on d.
func (d *database) Freeze() (err error) {
	defer d.db.Close() // the server copies a database only if nobody is connected to it
	t := &template{arrays: map[int64]string{}, referrers: map[int64][]int64{}}
	if err := d.spreadSequences(); err != nil {
		return err
	}
	t.routines, err = readRoutines(d.db)
	if err != nil {
		return err
	}
	t.settings, err = readSettings(d.db)
	if err != nil {
		return err
	}
	t.rows, err = d.Rows()
	if err != nil {
		return err
	}
	t.relations, err = d.readRelations()
	if err != nil {
		return err
	}
	d.frozen = t
	if isHindered, err := column[bool](d.db, hindersRefill); err != nil || isHindered[0] || t.relations == nil {
		return err
	}
	return t.prepareRefills(d.db)
}

// prepareRefills reads from db, the original of each run's database, what is needed to reset a used
// database for another run: the rows of the small tables, and the triggers, sequences and foreign
// keys.
func (t *template) prepareRefills(db *sql.DB) (err error) {
	var queries []string
	for _, r := range t.relations {
		if !r.isCatalog && !r.hasStatistics && r.count <= maxRefillRows {
			queries = append(queries, fmt.Sprintf("SELECT %d, coalesce(array_agg(t.*)::text, '') FROM %s t;", r.oid, r.name))
		}
	}
	err = eachRow(db, strings.Join(queries, ""), func(rows *sql.Rows) error {
		oid, array := int64(0), ""
		err := rows.Scan(&oid, &array)
		t.arrays[oid] = array
		return err
	})
	if err != nil {
		return err
	}
	t.hasTriggers, err = column[int64](db, "SELECT DISTINCT tgrelid FROM pg_trigger WHERE NOT tgisinternal")
	if err != nil {
		return err
	}
	t.lastValues, err = readLastValues(db)
	if err != nil {
		return err
	}
	return eachRow(db, "SELECT conrelid, confrelid FROM pg_constraint WHERE contype = 'f' AND conparentid = 0", func(rows *sql.Rows) error {
		var from, to int64
		err := rows.Scan(&from, &to)
		t.referrers[to] = append(t.referrers[to], from)
		return err
	})
}

// readLastValues returns the last value of each sequence that the user may use, keyed by the
// sequence's object ID. The value is NULL for a sequence that has never been used.
func readLastValues(db querier) (map[int64]sql.NullInt64, error) {
	values := map[int64]sql.NullInt64{}
	const query = "SELECT seqrelid, pg_sequence_last_value(seqrelid) FROM pg_sequence WHERE has_sequence_privilege(seqrelid, 'USAGE')"
	return values, eachRow(db, query, func(rows *sql.Rows) error {
		oid, last := int64(0), sql.NullInt64{}
		err := rows.Scan(&oid, &last)
		values[oid] = last
		return err
	})
}

// Copy returns a database for one run, with the content that the test's Setup function has put into
// d. It reuses a finished run's database that has been reset if there is one, and otherwise creates
// a database.
func (d *database) Copy() (_ op.Store, err error) {
	t := d.frozen
	c := t.takeRefilled()
	if c == nil {
		if c, err = d.newCopy(); err != nil {
			return nil, err
		}
	}
	c.origin = t
	c.routines = t.routines
	if err := d.server.admin.QueryRow("SELECT txid_snapshot_xmax(txid_current_snapshot()) - 1").Scan(&c.base); err != nil {
		c.dropLater()
		return nil, err
	}
	return c, nil
}

// newCopy creates a database for a run, with the content and the settings of d.
func (d *database) newCopy() (*database, error) {
	c, err := d.server.create(d.name)
	if err != nil {
		return nil, err
	}
	for _, setting := range d.frozen.settings {
		if _, err := d.server.admin.Exec(setting[0] + c.name + setting[1]); err != nil {
			c.dropLater()
			return nil, fmt.Errorf("copying the settings of the database: %w", err)
		}
	}
	return c, nil
}

// Close ends the use of d. If d is a run's database that can be reset, Close keeps it for another
// run, and otherwise drops it in the background. The template, of which the runs' databases are
// copies, is closed as the test ends. That discards the kept databases, and each that is closed later.
func (d *database) Close() error {
	switch {
	case d.frozen != nil:
		for _, c := range d.frozen.refilled.Close() {
			<-spares
			c.discard()
		}
		d.discard()
	case d.origin == nil:
		d.dropLater()
	case d.origin.refilled.IsClosed():
		d.discard()
	default:
		if isKept := d.origin.keep(d); !isKept {
			d.dropLater()
		}
	}
	return nil
}

// keep tries to reset c, the database of a finished run, and to keep it for another run, and
// reports whether that has succeeded. If not, the caller must drop c.
func (t *template) keep(c *database) (isKept bool) {
	select {
	case spares <- struct{}{}:
	default:
		return false
	}
	if t.lastValues != nil && t.refill(c) == nil { // if the reset fails, the next run gets a newly created database
		isKept = t.refilled.Put(c.server.newDatabase(c.name, c.db))
	}
	if !isKept {
		<-spares
	}
	return isKept
}

// takeRefilled removes from the pool a used database that has been reset for another run, and
// returns it. It returns nil if the pool is empty.
func (t *template) takeRefilled() *database {
	c := t.refilled.Take()
	if c != nil {
		<-spares
	}
	return c
}

// errNoRefill says that the database of a finished run cannot be restored to its initial content,
// and must be dropped.
var errNoRefill = errors.New("the copy cannot be refilled")

// refill restores the rows and sequences of c, the database of a finished run, to their state
// before the run, and checks the restored rows. It fails if a client is still connected to c, or if
// the schema or the settings of c have changed.
func (t *template) refill(c *database) error {
	clients, err := c.clients()
	if settings, other := readSettings(c.db); len(clients) > 0 || !slices.Equal(settings, t.settings) || err != nil || other != nil {
		return errNoRefill
	}
	return c.inSnapshot(func(tx *sql.Tx) error {
		changed, err := c.changed(tx)
		if err != nil {
			return err
		}
		stale := t.withReferrers(changed)
		if err := errors.Join(t.refillTables(tx, stale), t.resetSequences(tx)); err != nil {
			return err
		}
		rows := map[string][]string{}
		if err := readTables(tx, stale, rows); err != nil {
			return err
		}
		if slices.ContainsFunc(stale, func(r relation) bool { return !slices.Equal(rows[r.source()], t.rows[r.source()]) }) {
			return errNoRefill
		}
		return tx.Commit()
	})
}

// withReferrers returns the tables in stale, plus each table that refers to any of them through a
// chain of foreign keys. PostgreSQL truncates a table only together with the tables that refer to
// it.
func (t *template) withReferrers(stale []relation) []relation {
	for i := 0; i < len(stale); i++ {
		for _, r := range t.relations {
			if slices.Contains(t.referrers[stale[i].oid], r.oid) && !slices.Contains(stale, r) {
				stale = append(stale, r)
			}
		}
	}
	return stale
}

// refillTables truncates the tables in stale, and inserts the rows with which each run starts, with
// the triggers disabled. It inserts all rows in one statement, because foreign keys are checked at
// the end of a statement, so that the order of the tables does not matter.
func (t *template) refillTables(tx *sql.Tx, stale []relation) error {
	var names, inserts []string
	var disable, enable string
	rows := 0
	for i, r := range stale {
		array, canRefill := t.arrays[r.oid] // only tables with saved initial rows can be reset, never a system catalog
		rows += r.count
		if !canRefill || rows > maxRefillRows {
			return errNoRefill
		}
		names = append(names, r.name)
		if array != "" {
			inserts = append(inserts, fmt.Sprintf(
				"insert%d AS (INSERT INTO %s (%s) OVERRIDING SYSTEM VALUE SELECT %[3]s FROM unnest(%[4]s::%[2]s[]))",
				i, r.name, r.columns, pq.QuoteLiteral(array)))
		}
		if slices.Contains(t.hasTriggers, r.oid) {
			disable += "ALTER TABLE " + r.name + " DISABLE TRIGGER USER;"
			enable += "ALTER TABLE " + r.name + " ENABLE TRIGGER USER;"
		}
	}
	if names == nil {
		return nil
	}
	fill := ""
	if inserts != nil {
		fill = "WITH " + strings.Join(inserts, ", ") + " SELECT; SET CONSTRAINTS ALL IMMEDIATE;"
	}
	_, err := tx.Exec(disable + "TRUNCATE " + strings.Join(names, ", ") + ";" + fill + enable)
	return err
}

// resetSequences sets each sequence that a run has advanced back to its value before the run.
func (t *template) resetSequences(tx *sql.Tx) error {
	now, err := readLastValues(tx)
	maps.DeleteFunc(now, func(oid int64, last sql.NullInt64) bool { return last == t.lastValues[oid] })
	var resets string
	for oid := range now {
		if !t.lastValues[oid].Valid { // the template has never used the sequence, so there is no value to restore
			return errNoRefill
		}
		resets += fmt.Sprintf("SELECT setval(%d, %d);", oid, t.lastValues[oid].Int64)
	}
	if err == nil && resets != "" {
		_, err = tx.Exec(resets)
	}
	return err
}
