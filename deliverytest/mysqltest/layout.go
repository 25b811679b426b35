package mysqltest

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
)

// This file reads which tables, views, routines and triggers a database has. Reading them is slow,
// so the result is cached until a statement may have changed the schema.

// A layout lists the objects in a database's schema. It is not modified after it has been read.
type layout struct {
	// tables holds the tables, sorted by name.
	tables []table
	// views holds the names of the views, sorted.
	views []string
	// routines holds the stored functions and procedures.
	routines []routine
	// triggers holds the triggers, in the order in which they fire.
	triggers []trigger
}

// A table describes one table of the service.
type table struct {
	// name is the table's name, without quotes.
	name string
	// columns holds the table's columns, in the order of their definition.
	columns []column
}

// A column describes one column of a table.
type column struct {
	// name is the column's name, without quotes.
	name string
	// dataType is the bare name of the column's type, in lower case, such as "bigint".
	dataType string
	// fullType is the column's type with its size and attributes, such as "bigint(20) unsigned".
	fullType string
	// precision is the number of digits for fractions of a second, if the column holds times.
	precision int
	// isGenerated is true if the server computes the column from other columns.
	isGenerated bool
	// isCounter is true if the column has AUTO_INCREMENT.
	isCounter bool
	// followsUpdates is true if the column has ON UPDATE CURRENT_TIMESTAMP.
	followsUpdates bool
}

// A routine describes a stored function or procedure.
type routine struct {
	// kind is "FUNCTION" or "PROCEDURE".
	kind string
	// name is the routine's name, without quotes.
	name string
	// mayCommit is true if the routine's body may begin or end a transaction.
	mayCommit bool
}

// A trigger describes one trigger on a table.
type trigger struct {
	// name is the trigger's name, without quotes.
	name string
	// table is the name of the table that the trigger belongs to.
	table string
	// event is the kind of statement that fires the trigger: "INSERT", "UPDATE" or "DELETE".
	event string
}

// currentLayout returns the list of the tables, views, routines and triggers of d. It uses a cached
// list, and reads the list from the server if the schema may have changed.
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

// forgetLayout discards the cached list of the tables, views, routines and triggers of d. It must
// be called after each request that may have changed the schema.
func (d *database) forgetLayout() {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.layout = nil
	d.revision++
}

// readLayout reads the tables, views, routines and triggers of d from information_schema. It fails
// if d has a MariaDB sequence, which is not supported.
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
		// Ignore a missing table, because MariaDB may lack mysql.proc, in which it stores routines.
		if err != nil && !hasCode(err, errUnknownTable) {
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
		case len(columns[name]) > 0: // a table without columns was dropped between the queries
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

// names returns a comma-separated list of the quoted names of the columns of t for which the
// function is returns true.
func (t table) names(is func(column) bool) string {
	var names []string
	for _, c := range t.columns {
		if is(c) {
			names = append(names, quoteName(c.name))
		}
	}
	return strings.Join(names, ", ")
}

// maxCounter returns the largest value that the AUTO_INCREMENT column of t can hold, or 0 if t has
// no such column.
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
