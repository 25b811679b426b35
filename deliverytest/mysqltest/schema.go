package mysqltest

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/deliverylint/deliverylint/deliverytest/internal/sqlscan"
)

// This file reads the statements that create the objects of a database in another one.

// A schema holds those statements.
type schema struct {
	// options are those of CREATE DATABASE.
	options string
	// tables and triggers have the names of tables as keys. A table lacks its counter.
	tables          map[string]string
	triggers        map[string][]definition
	routines, views []definition
}

// A definition is a statement, after one that sets the modes in which it was first run.
type definition struct{ modes, text string }

// counters holds the next value of each table with AUTO_INCREMENT.
type counters map[string]uint64

// engine matches the start of the options of a table. A string in SHOW CREATE TABLE has no line break.
var engine = regexp.MustCompile(`(\n\).*? ENGINE=\w+)(?: AUTO_INCREMENT=(\d+))?`)

func (d *database) readSchema(l *layout) (*schema, counters, error) {
	s := &schema{triggers: map[string][]definition{}}
	var next counters
	err := d.server.admin.QueryRow(`SELECT CONCAT('COLLATE ', default_collation_name) FROM information_schema.schemata WHERE schema_name = ?`, d.name).Scan(&s.options)
	if err == nil {
		s.tables, next, err = d.readTables(l)
	}
	read := func(kind, name string) definition {
		def, failure := d.readDefinition(kind, name)
		err = errors.Join(err, failure)
		return def
	}
	for _, r := range l.routines {
		s.routines = append(s.routines, read(r.kind, r.name))
	}
	for _, name := range l.views {
		s.views = append(s.views, read("VIEW", name))
	}
	for _, t := range l.triggers {
		s.triggers[t.table] = append(s.triggers[t.table], read("TRIGGER", t.name))
	}
	return s, next, err
}

func (d *database) readTables(l *layout) (map[string]string, counters, error) {
	tables, next := map[string]string{}, counters{}
	for _, t := range l.tables {
		var text string
		if err := d.server.admin.QueryRow("SHOW CREATE TABLE "+d.name+"."+quoteName(t.name)).Scan(new(string), &text); err != nil {
			return nil, nil, err
		}
		if m := engine.FindStringSubmatch(text); m != nil && t.maxCounter() > 0 {
			n, _ := strconv.ParseUint(m[2], 10, 64)
			next[t.name] = max(n, 1)
		}
		tables[t.name] = d.unqualified(engine.ReplaceAllString(text, "$1"))
	}
	return tables, next, nil
}

// withCounter returns the statement for a table whose next ID is the given one, unless that is 0.
func withCounter(text string, next uint64) string {
	if next == 0 {
		return text
	}
	return engine.ReplaceAllString(text, fmt.Sprint("$1 AUTO_INCREMENT=", next))
}

// readDefinition reads that of a VIEW, TRIGGER, FUNCTION or PROCEDURE.
func (d *database) readDefinition(kind, name string) (definition, error) {
	found, err := texts(d.server.admin, "SHOW CREATE "+kind+" "+d.name+"."+quoteName(name))
	if err != nil {
		return definition{}, fmt.Errorf("reading the %s %s: %w", strings.ToLower(kind), name, err)
	}
	mode, rest := "", found[0][1:]
	if kind != "VIEW" {
		mode, rest = rest[0], rest[1:]
	}
	return definition{
		modes: fmt.Sprintf("SET sql_mode = '%s', collation_connection = '%s'", mode, rest[2]),
		text:  d.unqualified(withoutDefiner(rest[0])),
	}, nil
}

// withoutDefiner removes the clause DEFINER=user@host from the output of SHOW CREATE, so that a
// copy of the view, trigger or routine belongs to the current user.
func withoutDefiner(text string) string {
	tokens := sqlscan.MySQL(text, sqlscan.BackslashEscapes)
	start := 2 // after "CREATE "
	if tokens.At(start).Is("ALGORITHM") {
		start = 6 // after "CREATE ALGORITHM=MERGE "
	}
	if !tokens.At(start).Is("DEFINER") {
		return text
	}
	length := slices.IndexFunc(tokens[start:], sqlscan.Token.IsBlank) + 1
	return slices.Delete(tokens, start, start+length).String()
}

func (d *database) unqualified(text string) string {
	return strings.ReplaceAll(text, quoteName(d.name)+".", "")
}

// define creates objects in order.
func define(exec executor, definitions []definition) error {
	for _, def := range definitions {
		if err := exec(def.modes, def.text); err != nil {
			return err
		}
	}
	return nil
}

// defineViews creates each view after those that it reads.
func defineViews(exec executor, views []definition) error {
	for len(views) > 0 {
		var later []definition
		var failure error
		for _, view := range views {
			if err := exec(view.modes, view.text); err != nil {
				later = append(later, view)
				failure = err
			}
		}
		if len(later) == len(views) {
			return failure
		}
		views = later
	}
	return nil
}
