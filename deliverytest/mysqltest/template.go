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

// This file copies a database.
//
// The server has no statement for that, and is slow to create a table. So a copy is used again if its schema
// is unchanged. Each table that its run may have written is then dropped, and made anew. Deleting rows
// would not do: InnoDB keeps them for a while, and locks them, so a race would go differently.

// A template is what the copies of a frozen database are made from. Its last fields change, and no others.
type template struct {
	source  *database
	layout  *layout
	schema  *schema
	next    counters
	rows    map[string][]string
	aliases aliases
	// indirect holds, in lower case, each name in a trigger, a routine or a view. A statement can write those tables without naming them.
	indirect map[string]bool

	// used holds the copies whose runs have ended.
	used testdb.Pool[database]

	mu sync.Mutex
	// copied is the schema of a new copy. The server may spell it differently from that of source.
	copied *schema
}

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

// firstOwnSecond returns the time from which a column in whole seconds gets none of the times that the seed or
// a message has taken from the clock. Those never age, so a lease that is equal to one would never end.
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
		text := second.UTC().Format(":04:05") // in any zone of whole hours
		for _, rows := range t.rows {
			if !second.Before(first) && slices.ContainsFunc(rows, func(row string) bool { return strings.Contains(row, text) }) {
				first = second.Add(time.Second)
			}
		}
	}
	return first
}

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

func (t *template) copiedSchema() *schema {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.copied
}

func (t *template) adopt(c *database) *database {
	c.origin = t
	c.layout = t.layout
	c.aliases = t.aliases
	return c
}

// build creates tables with their rows, and then their triggers.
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

var errOtherSchema = errors.New("the schema has changed")

// refill returns used as a new copy.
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

// staleTables returns those of a used copy that may differ from the tables of a new one.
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
