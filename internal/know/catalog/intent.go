package catalog

import (
	"go/token"
	"regexp"
	"slices"
	"strings"

	"github.com/goccy/go-yaml/ast"
)

// This file reads the messages and tables sections, which state what the code
// cannot show: how a message is identified and how a row may change.

// A MessageType says which fields of a Go type identify and order a message.
type MessageType struct {
	Package, Name string
	// ID lists the field paths, such as "Meta.EventID", that together form the ID.
	ID []string
	// IDHeader is the path of the headers and the name of the one that takes the place of ID if a
	// message has it, such as "Headers.outbox-id", or "".
	IDHeader string
	// Version and Time are the paths of the entity's version and of the time of the
	// event, or "".
	Version, Time string
	// Library is the name of the library that defines the entry, or "" for the user's.
	Library string
	Source  string
}

// A Table holds the user's settings for a table, collection or entity type.
type Table struct {
	Name string
	// Version is the column that stores the version or event time of the last
	// message applied to the row, or "".
	Version string
	Columns []Column
	// Role is the purpose of the table, or "". Reason explains it.
	Role   Role
	Reason string
	// Source is the position of the entry.
	Source string
}

// A Role is the declared purpose of a table.
type Role string

// The roles.
const (
	RoleState Role = "state" // business state, whatever its name suggests
	RoleLog   Role = "log"   // a record whose rows may be lost or repeated
	RoleCache Role = "cache" // derived data that can be rebuilt
	RoleCDC   Role = "cdc"   // business state whose changes are published by change data capture
)

// A Column holds the user's settings for a column or field.
type Column struct {
	Name string
	// Final lists the values that no message may replace.
	Final []string
	// Transitions maps a state to those that may directly follow it.
	Transitions map[string][]string
	// Increasing reports whether the value must never decrease.
	Increasing bool
}

// AnyTable is the name of the entry for tables that have no entry of their own.
const AnyTable = "*"

// SameName reports whether two names denote the same table or column. It ignores
// qualifiers, quotes, case and underscores, so a column matches its Go field.
func SameName(a, b string) bool { return a != "" && BareName(a) == BareName(b) }

// Table returns the settings for a table, or the zero Table if there are none.
func (c *Catalog) Table(name string) Table {
	for _, matches := range []func(Table) bool{
		func(t Table) bool { return SameName(t.Name, name) },
		func(t Table) bool { return c.SameTable(t.Name, name) },
		func(t Table) bool { return t.Name == AnyTable },
	} {
		if i := slices.IndexFunc(c.own.tables, matches); i >= 0 {
			return c.own.tables[i]
		}
	}
	return Table{}
}

// Column returns the settings for a column, or the zero Column if there are none.
func (t Table) Column(name string) Column {
	for _, c := range t.Columns {
		if SameName(c.Name, name) {
			return c
		}
	}
	return Column{}
}

// MessageType returns the entry for a type. The user's entry overrides a library's.
func (c *Catalog) MessageType(pkg, name string) (MessageType, bool) {
	all := slices.Clone(c.own.messages)
	listed, volumes := c.shelf.of(pkg)
	for _, v := range volumes {
		all = append(all, v.book().messages...)
	}
	for _, m := range all {
		if (m.Package == pkg || m.Package == listed) && m.Name == name {
			return m, true
		}
	}
	return MessageType{}, false
}

// MessageTypes returns the entries of the user and of all libraries.
func (c *Catalog) MessageTypes() []MessageType { return c.all().messages }

// OwnMessageTypes returns the message types declared in the settings.
func (c *Catalog) OwnMessageTypes() []MessageType { return c.own.messages }

var messageFields = []field[MessageType]{
	{"id", "The field, or list of fields, that is unique to a message and the same in each of its deliveries.",
		anyOf(textShape, listOf(textShape)), (*problems).readMessageID},
	textField("id-header", "The field that holds the headers and, after a dot, the header in which a producer may send its own ID. It takes the place of id.",
		func(m *MessageType) *string { return &m.IDHeader }),
	{"version", "The field that increases with each change of the entity.",
		textShape, func(p *problems, m *MessageType, v pair) { m.Version = p.fieldPath(v, p.text(v)) }},
	{"time", "The field that holds the time of the event.",
		textShape, func(p *problems, m *MessageType, v pair) { m.Time = p.fieldPath(v, p.text(v)) }},
}

var tableFields = []field[Table]{
	{"version", "The column that stores the version or event time of the last message applied to the row.",
		textShape, func(p *problems, t *Table, v pair) { t.Version = p.columnName(v.line, p.text(v)) }},
	{"columns", "Settings for single columns, by name.", mapOf(objectOf(columnFields)), (*problems).readColumns},
	wordField("role", "Whether the table holds business state, a log, a cache, or state that change data capture publishes (cdc).",
		[]string{string(RoleState), string(RoleLog), string(RoleCache), string(RoleCDC)}, func(t *Table) *Role { return &t.Role }),
	textField("reason", "Why the table has its role.", func(t *Table) *string { return &t.Reason }),
}

var columnFields = []field[Column]{
	{"final", "The stored values that no message may replace.", statesShape, func(p *problems, c *Column, v pair) { c.Final = p.states(v) }},
	{"transitions", "For each stored value, the values that may directly follow it.", mapOf(statesShape), (*problems).readTransitions},
	truthField("increasing", "The value never decreases, like the time of the latest payment.", func(c *Column) *bool { return &c.Increasing }),
}

func (p *problems) readMessages(lib *library, section pair, name names) {
	for key, sym := range p.symbolKeys(section, name) {
		m := MessageType{Name: sym.Name, Library: lib.library, Source: p.source(key.line)}
		before := len(p.errs)
		readFields(p, key, &m, messageFields)
		if len(m.ID) == 0 && m.Version == "" && m.Time == "" && len(p.errs) == before {
			p.add(key.line, "%s: id is missing", key.key)
		}
		for _, m.Package = range lib.packagesOf(sym) {
			lib.messages = append(lib.messages, m)
		}
	}
}

func (p *problems) readMessageID(m *MessageType, v pair) {
	if _, list := v.value.(*ast.SequenceNode); list {
		m.ID = p.texts(v)
	} else {
		m.ID = []string{p.text(v)}
	}
	for _, path := range m.ID {
		p.fieldPath(v, path)
	}
}

func (p *problems) fieldPath(v pair, path string) string {
	if path != "" && slices.ContainsFunc(strings.Split(path, "."), func(name string) bool { return !token.IsIdentifier(name) }) {
		p.add(v.line, "%s: %q is not a Go field such as EventID or Meta.ID", v.key, path)
	}
	return path
}

func (p *problems) readTables(lib *library, section pair) {
	for _, key := range p.mapping(section.value, section.key) {
		if slices.ContainsFunc(lib.tables, func(t Table) bool { return SameName(t.Name, key.key) }) {
			p.add(key.line, "tables: %q names the same table as an earlier line", key.key)
		}
		t := Table{Name: key.key, Source: p.source(key.line)}
		before := len(p.errs)
		readFields(p, key, &t, tableFields)
		switch {
		case t.Role == "" || len(p.errs) > before:
		case t.Name == AnyTable:
			p.add(key.line, "tables: a role needs the name of a table, not %s", AnyTable)
		default:
			p.requireReason(key, t.Reason)
		}
		lib.tables = append(lib.tables, t)
	}
}

func (p *problems) readColumns(t *Table, section pair) {
	for _, key := range p.mapping(section.value, section.key) {
		if t.Column(key.key).Name != "" {
			p.add(key.line, "columns: %q names the same column as an earlier line", key.key)
		}
		c := Column{Name: p.columnName(key.line, key.key)}
		readFields(p, key, &c, columnFields)
		t.Columns = append(t.Columns, c)
	}
}

func (p *problems) states(v pair) (states []string) {
	for _, item := range p.items(v) {
		value := p.scalar(item)
		if _, null := item.value.(*ast.NullNode); null || value == "" || isPlaceholder(value) {
			p.add(item.line, "%s: expected a stored value: a string, number or boolean", v.key)
		} else if !slices.Contains(states, value) {
			states = append(states, value)
		}
	}
	return states
}

// isPlaceholder reports whether a value was copied from a hint without being filled in.
func isPlaceholder(value string) bool {
	return strings.HasPrefix(value, "<") && strings.HasSuffix(value, ">")
}

var columnPattern = regexp.MustCompile(`^[\pL_][\pL\pN_]*$`)

func (p *problems) columnName(line int, name string) string {
	if name != "" && !columnPattern.MatchString(name) {
		p.add(line, "%q is not a column name", name)
	}
	return name
}

func messagesSchema() schema {
	one := objectOf(messageFields)
	one["type"], one["minProperties"] = "object", 1
	return keyedBy(schema{"pattern": typePattern}, one)
}

func tablesSchema() schema {
	one := objectOf(tableFields)
	one["dependencies"] = schema{"role": []string{"reason"}}
	return mapOf(one)
}
