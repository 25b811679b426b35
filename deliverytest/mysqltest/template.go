package mysqltest

import (
	"cmp"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/sqlscan"
	"github.com/deliverylint/deliverylint/deliverytest/internal/testdb"
)

// This file gives each run its own copy of the template database, which the test's Setup function
// has filled.
//
// MySQL has no statement that copies a database, and is slow to create tables. So a used copy is
// refilled for the next run if its schema is unchanged: each table that the run may have written to
// is dropped, and created again with the template's rows. Deleting the rows would not be enough,
// because InnoDB keeps deleted rows for a while and still locks them, which would change the
// outcome of a race.

// A template holds what [database.Freeze] has read from the database that the test's Setup function
// has filled, in order to create a copy for each run and to reset used copies. After Freeze, only
// template.used and template.copied change.
type template struct {
	// source is the database that the test's Setup function has filled. Each run's database gets
	// its rows from there.
	source *database
	// layout lists the tables, views, routines and triggers with which each run's database starts.
	layout *layout
	// schema holds the statements that create the tables, views, routines and triggers in a run's
	// database.
	schema *schema
	// next holds the AUTO_INCREMENT value with which each table starts in a run's database.
	next counters
	// rows holds the rows with which each run starts, as JSON objects, keyed by the table's name.
	rows map[string][]string
	// aliases holds the database names, such as "shop", that the SQL of the test's Setup function
	// has used. In a run, the proxy treats each of these names as the name of the run's database.
	aliases aliases
	// indirect holds, in lower case, every word and quoted identifier in the SQL of the triggers,
	// routines and views. A table listed here may be changed by a statement that does not name it.
	indirect map[string]bool

	// used holds the databases of finished runs, which can be reset and used for other runs.
	used testdb.Pool[database]

	// mu guards copied.
	mu sync.Mutex
	// copied is the schema of the first run's database, read when that database was new, or nil
	// before then. To detect a schema change, a finished run's database is compared with copied
	// rather than with source, whose CREATE statements the server may format differently.
	copied *schema
}

// Freeze makes d the template of which each run gets a copy, after the test's Setup function has
// filled d. It may sleep for a second or so, until a time that a run stores in whole seconds cannot
// equal a time from Setup or from the test's messages; see [template.firstOwnSecond].
func (d *database) Freeze() (err error) {
	t := &template{source: d, aliases: d.currentAliases(), indirect: map[string]bool{}}
	t.rows, err = d.Rows()
	if err != nil {
		return err
	}
	t.layout, err = d.currentLayout()
	if err != nil {
		return err
	}
	t.schema, t.next, err = d.readSchema(t.layout)
	if err != nil {
		return err
	}
	t.next = t.next.spread(t.layout.tables)
	definitions := slices.Concat(t.schema.routines, t.schema.views)
	for _, triggers := range t.schema.triggers {
		definitions = append(definitions, triggers...)
	}
	for _, def := range definitions {
		for _, name := range scan(def.text, sqlscan.BackslashEscapes).names() {
			t.indirect[strings.ToLower(name)] = true
		}
	}
	time.Sleep(time.Until(t.firstOwnSecond(time.Now())))
	d.frozen = t
	return nil
}

// firstOwnSecond returns the earliest time at which runs may start, or the zero time if no time
// column is limited to whole seconds. From then on, the current time, stored in such a column,
// differs from every time in the rows from the test's Setup function and in the test's messages.
// That matters because [database.ShiftTimes] leaves values equal to a time from Setup or a message
// unchanged, so a lease with such a value would never expire.
func (t *template) firstOwnSecond(now time.Time) (first time.Time) {
	for _, tab := range t.layout.tables {
		if tab.names(func(c column) bool { return c.isTime() && c.precision == 0 }) != "" {
			first = t.source.server.opened.Round(time.Second).Add(time.Second)
		}
	}
	if first.IsZero() {
		return first
	}
	for _, second := range []time.Time{now.Truncate(time.Second), now.Round(time.Second)} {
		// Search the rows for the minute and second only, which are the same in all time zones with
		// a whole-hour offset.
		text := second.UTC().Format(":04:05")
		for _, rows := range t.rows {
			if !second.Before(first) && slices.ContainsFunc(rows, func(row string) bool { return strings.Contains(row, text) }) {
				first = second.Add(time.Second)
			}
		}
	}
	return first
}

// Copy returns a database for one run, with the content that the test's Setup function has put into
// d. It resets the database of a finished run if it can, and otherwise creates a database.
func (d *database) Copy() (op.Store, error) {
	t := d.frozen
	if used := t.used.Take(); used != nil {
		if c, err := t.refill(used); err == nil {
			return c, nil
		}
		d.server.databases.DropLater(used.name)
	}
	c, err := t.newCopy()
	if err != nil {
		return nil, fmt.Errorf("copying the database: %w", err)
	}
	return c, nil
}

// newCopy creates a database for a run, with all objects and rows that the test's Setup function
// has created.
func (t *template) newCopy() (*database, error) {
	c, err := t.source.server.create(t.schema.options)
	if err != nil {
		return nil, err
	}
	err = c.within(func(exec executor) error {
		if err := t.build(exec, t.layout.tables); err != nil {
			return err
		}
		if err := define(exec, t.schema.routines); err != nil {
			return err
		}
		return defineViews(exec, t.schema.views)
	})
	if err == nil && t.copiedSchema() == nil {
		var copied *schema
		if copied, _, err = c.readSchema(t.layout); err == nil {
			t.mu.Lock()
			t.copied = copied
			t.mu.Unlock()
		}
	}
	if err != nil {
		return nil, errors.Join(err, c.Close())
	}
	return t.adopt(c), nil
}

// copiedSchema returns the schema that a run's database has when it is new, or nil if no such
// database has been created yet.
func (t *template) copiedSchema() *schema {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.copied
}

// adopt records that the run's database c is a copy of t.source, and returns c. It gives c the
// template's list of schema objects, and the database names, such as "shop", that the proxy must
// treat as the name of c.
func (t *template) adopt(c *database) *database {
	c.origin = t
	c.layout = t.layout
	c.aliases = t.aliases
	return c
}

// build creates the given tables in a run's database, and inserts the rows that the test's Setup
// function has stored. It creates the tables' triggers last, so that the inserts do not fire them.
func (t *template) build(exec executor, tables []table) error {
	var triggers []definition
	for _, tab := range tables {
		statements := []string{withCounter(t.schema.tables[tab.name], t.next[tab.name])}
		if len(t.rows[tab.name]) > 0 {
			stored := tab.names(func(c column) bool { return !c.isGenerated })
			statements = append(statements, fmt.Sprintf("INSERT INTO %s (%s) SELECT %[2]s FROM %s.%[1]s", quoteName(tab.name), stored, t.source.name))
		}
		if err := exec(statements...); err != nil {
			return fmt.Errorf("the table %s: %w", tab.name, err)
		}
		triggers = append(triggers, t.schema.triggers[tab.name]...)
	}
	return define(exec, triggers)
}

// errOtherSchema says that a run has changed the schema of its database, so that the database
// cannot be reset for another run.
var errOtherSchema = errors.New("the schema has changed")

// refill restores the database of a finished run to the content that the test's Setup function has
// created, and returns it with fresh state for another run.
func (t *template) refill(used *database) (*database, error) {
	stale, err := t.staleTables(used)
	if err != nil {
		return nil, err
	}
	return t.adopt(used.server.newDatabase(used.name)), used.within(func(exec executor) error {
		for _, tab := range stale {
			if err := exec("DROP TABLE " + quoteName(tab.name)); err != nil {
				return err
			}
		}
		return t.build(exec, stale)
	})
}

// staleTables returns the tables that a finished run may have changed in its database, used. It
// returns an error if the run has changed the schema.
func (t *template) staleTables(used *database) (stale []table, err error) {
	rows, err := used.Rows()
	if err != nil {
		return nil, err
	}
	next := t.next
	if used.revision > 0 {
		var now *schema
		if now, next, err = used.readSchema(used.layout); err != nil || !reflect.DeepEqual(now, t.copiedSchema()) {
			return nil, cmp.Or(err, errOtherSchema)
		}
	}
	for _, tab := range t.layout.tables {
		name := strings.ToLower(tab.name)
		if used.touched[name] || t.indirect[name] || next[tab.name] != t.next[tab.name] ||
			!slices.Equal(rows[tab.name], t.rows[tab.name]) {
			stale = append(stale, tab)
		}
	}
	return stale, nil
}
