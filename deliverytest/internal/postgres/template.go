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

// This file gives each run a copy of a frozen database.
//
// A new copy costs far more than a run does. So a used one is refilled: each table that has changed is truncated, and gets its first rows
// again, in their order. It is dropped instead if its schema has changed, or if it does not then read just as the template does.

// A template holds what Freeze has read. Only its last fields change.
type template struct {
	routines routines
	settings [][2]string
	// relations is nil if the changed ones cannot be told from the others.
	relations []relation
	rows      map[string][]string
	// arrays holds the rows of each table that can be refilled, as a literal. referrers holds the tables whose foreign keys lead to each.
	arrays      map[int64]string
	referrers   map[int64][]int64
	hasTriggers []int64
	// lastValues holds those of the sequences.
	lastValues map[int64]sql.NullInt64

	refilled testdb.Pool[database]
}

// mostRows is the number of rows from which a new copy is quicker than a refill.
const maxRefillRows = 10000

// spares has an element for each refilled copy of any test, since each keeps a connection.
var spares = make(chan struct{}, 8)

// hindersRefill finds what a refill would set off or miss: unusual triggers, rules, inheritance, and data outside plain tables.
const hindersRefill = `SELECT
	EXISTS (SELECT FROM pg_trigger JOIN pg_class c ON c.oid = tgrelid WHERE tgenabled <> 'O' OR NOT tgisinternal AND (relispartition OR relkind = 'p'))
	OR EXISTS (SELECT FROM pg_class WHERE relkind IN ('m', 'f') OR relkind = 'r' AND (relhasrules OR relhassubclass))
	OR EXISTS (SELECT FROM pg_event_trigger)`

func (d *database) Freeze() (err error) {
	defer d.db.Close() // a template must have no session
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

// readLastValues has no value for a sequence that was never used.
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

// Close keeps a copy that can be refilled, and drops any other database.
func (d *database) Close() error {
	if t := d.frozen; t != nil {
		for _, c := range t.refilled.Close() {
			<-spares
			c.dropLater()
		}
	}
	if d.origin == nil || !d.origin.keep(d) {
		d.dropLater()
	}
	return nil
}

// keep reports whether t has refilled c for another run.
func (t *template) keep(c *database) (isKept bool) {
	select {
	case spares <- struct{}{}:
	default:
		return false
	}
	if t.lastValues != nil && t.refill(c) == nil { // whatever the error, a new copy will do
		isKept = t.refilled.Put(c.server.newDatabase(c.name, c.db))
	}
	if !isKept {
		<-spares
	}
	return isKept
}

func (t *template) takeRefilled() *database {
	c := t.refilled.Take()
	if c != nil {
		<-spares
	}
	return c
}

var errNoRefill = errors.New("the copy cannot be refilled")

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

// withReferrers adds the tables that must be truncated together with the given ones.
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

// refillTables inserts all rows in one statement, at whose end the foreign keys hold.
func (t *template) refillTables(tx *sql.Tx, stale []relation) error {
	var names, inserts []string
	var disable, enable string
	rows := 0
	for i, r := range stale {
		array, canRefill := t.arrays[r.oid] // a catalog has none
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

func (t *template) resetSequences(tx *sql.Tx) error {
	now, err := readLastValues(tx)
	maps.DeleteFunc(now, func(oid int64, last sql.NullInt64) bool { return last == t.lastValues[oid] })
	var resets string
	for oid := range now {
		if !t.lastValues[oid].Valid { // its first value is not known
			return errNoRefill
		}
		resets += fmt.Sprintf("SELECT setval(%d, %d);", oid, t.lastValues[oid].Int64)
	}
	if err == nil && resets != "" {
		_, err = tx.Exec(resets)
	}
	return err
}
