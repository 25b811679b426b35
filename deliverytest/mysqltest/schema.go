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

// This file reads the CREATE statements for the objects of a database, so that the objects can be
// created again in a copy.

// A schema holds the statements that create all objects of a database in another, empty database.
type schema struct {
	// options is the text for the end of CREATE DATABASE, which sets the default collation.
	options string
	// tables maps each table's name to its CREATE TABLE statement, without the option
	// AUTO_INCREMENT=n.
	tables map[string]string
	// triggers maps a table's name to the definitions of its triggers, in the order in which they
	// fire.
	triggers map[string][]definition
	// routines holds the definitions of the stored functions and procedures.
	routines []definition
	// views holds the definitions of the views, sorted by name.
	views []definition
}

// A definition holds the two statements that create a view, a trigger or a routine.
type definition struct {
	// modes is a SET statement that restores the SQL mode and the collation with which the view,
	// trigger or routine was created.
	modes string
	// text is the object's CREATE statement.
	text string
}

// counters maps the name of each table with an AUTO_INCREMENT column to the next ID that the table
// will generate.
type counters map[string]uint64

// engine matches the start of the table options in the output of SHOW CREATE TABLE. It captures the
// text up to the engine's name, and any AUTO_INCREMENT value. A string cannot fool the pattern,
// because the server escapes the line breaks in strings.
var engine = regexp.MustCompile(`(\n\).*? ENGINE=\w+)(?: AUTO_INCREMENT=(\d+))?`)

// readSchema returns the CREATE statements for the tables, views, routines and triggers of d that l
// lists, and the next AUTO_INCREMENT value of each table.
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

// readTables returns the CREATE TABLE statement of each table that l lists, keyed by the table's
// name. It removes the AUTO_INCREMENT values from the statements, and returns them separately.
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

// withCounter returns the CREATE TABLE statement text with the option AUTO_INCREMENT=next added. If
// next is 0, it returns text unchanged.
func withCounter(text string, next uint64) string {
	if next == 0 {
		return text
	}
	return engine.ReplaceAllString(text, fmt.Sprint("$1 AUTO_INCREMENT=", next))
}

// readDefinition returns the definition of the named object in d. kind is "VIEW", "TRIGGER",
// "FUNCTION" or "PROCEDURE".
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

// unqualified removes the name of the database d from the qualified names in a CREATE statement, so
// that the statement refers to whichever database it runs in.
func (d *database) unqualified(text string) string {
	return strings.ReplaceAll(text, quoteName(d.name)+".", "")
}

// define creates the triggers or routines from the given CREATE statements, in order.
func define(exec executor, definitions []definition) error {
	for _, def := range definitions {
		if err := exec(def.modes, def.text); err != nil {
			return err
		}
	}
	return nil
}

// defineViews creates the given views. A view can be created only after the views that it reads, so
// defineViews retries the views that fail for as long as each round makes progress.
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
