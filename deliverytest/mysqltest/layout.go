package mysqltest

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
)

// This file reads which tables and routines a database has. That is slow, so it is kept until a statement may have changed it.

// A layout is never changed.
type layout struct {
	// tables and views are in the order of their names.
	tables   []table
	views    []string
	routines []routine
	// triggers are in the order in which they fire.
	triggers []trigger
}

type table struct {
	name    string
	columns []column
}

type column struct {
	name string
	// dataType is such as "bigint", and fullType such as "bigint(20) unsigned".
	dataType, fullType string
	// precision is the number of digits that a time has after its second.
	precision int
	// followsUpdates is set for one with ON UPDATE CURRENT_TIMESTAMP.
	isGenerated, isCounter, followsUpdates bool
}

// A routine is a stored FUNCTION or PROCEDURE.
type routine struct {
	kind, name string
	mayCommit  bool
}

type trigger struct{ name, table, event string }

func (d *database) currentLayout() (*layout, error) {
	d.mu.Lock()
	l, revision := d.layout, d.revision
	d.mu.Unlock()
	if l != nil {
		return l, nil
	}
	l, err := d.readLayout()
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.revision == revision {
		d.layout = l
	}
	return l, err
}

// forgetLayout is called after a statement that may have changed it.
func (d *database) forgetLayout() {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.layout = nil
	d.revision++
}

func (d *database) readLayout() (*layout, error) {
	var found [4][][]string
	for i, query := range []string{
		"SELECT table_name, table_type FROM information_schema.tables WHERE table_schema = ?",
		"SELECT table_name, column_name, data_type, column_type, datetime_precision, extra FROM information_schema.columns WHERE table_schema = ? ORDER BY ordinal_position",
		"SELECT routine_type, routine_name, routine_definition FROM information_schema.routines WHERE routine_schema = ? ORDER BY 1, 2",
		"SELECT trigger_name, event_object_table, event_manipulation FROM information_schema.triggers WHERE trigger_schema = ? ORDER BY action_order, 1",
	} {
		var err error
		found[i], err = texts(d.server.admin, query, d.name)
		if err != nil && !hasCode(err, errUnknownTable) { // MariaDB may lack its table of routines
			return nil, err
		}
	}
	l, columns := new(layout), map[string][]column{}
	for _, row := range found[1] {
		precision, _ := strconv.Atoi(row[4])
		extra := strings.ToLower(row[5])
		columns[row[0]] = append(columns[row[0]], column{
			name: row[1], dataType: strings.ToLower(row[2]), fullType: row[3], precision: precision,
			isGenerated:    strings.Contains(extra, " generated"),
			isCounter:      strings.Contains(extra, "auto_increment"),
			followsUpdates: strings.Contains(extra, "on update"),
		})
	}
	slices.SortFunc(found[0], slices.Compare)
	for _, row := range found[0] {
		switch name, kind := row[0], row[1]; {
		case kind == "VIEW":
			l.views = append(l.views, name)
		case kind == "SEQUENCE":
			return nil, fmt.Errorf("%s is a sequence, which is not supported; use AUTO_INCREMENT", name)
		case len(columns[name]) > 0: // it has not been dropped meanwhile
			l.tables = append(l.tables, table{name, columns[name]})
		}
	}
	for _, row := range found[2] {
		l.routines = append(l.routines, routine{row[0], row[1], mayCommit(row[2])})
	}
	for _, row := range found[3] {
		l.triggers = append(l.triggers, trigger{row[0], row[1], row[2]})
	}
	return l, nil
}

// names returns the quoted names of the columns that is selects, with commas.
func (t table) names(is func(column) bool) string {
	var names []string
	for _, c := range t.columns {
		if is(c) {
			names = append(names, quoteName(c.name))
		}
	}
	return strings.Join(names, ", ")
}

// maxCounter returns the largest value of the column with AUTO_INCREMENT, or 0 if there is none.
func (t table) maxCounter() uint64 {
	i := slices.IndexFunc(t.columns, func(c column) bool { return c.isCounter })
	if i < 0 {
		return 0
	}
	limit := uint64(math.MaxUint64) >> map[string]int{"tinyint": 56, "smallint": 48, "mediumint": 40, "int": 32}[t.columns[i].dataType]
	if !strings.Contains(t.columns[i].fullType, "unsigned") {
		limit /= 2
	}
	return limit
}
