package mysqltest

import (
	"context"
	"database/sql"
	"encoding/hex"
	"fmt"
	"math/big"
	"strings"

	"github.com/deliverylint/deliverylint/deliverytest/internal/state"
)

// This file reads the rows of the service's tables, for a snapshot of a run's state. It formats
// values as PostgreSQL's to_jsonb does, so that the rest of the library need not know the dialect.

// Rows returns the rows of each of the service's tables as JSON objects, keyed by the table's name.
func (d *database) Rows() (tables map[string][]string, err error) {
	for range 10 { // retry, since a program's migration may be changing the schema
		if tables, err = d.readRows(); !hasCode(err, errUnknownTable, errUnknownColumn, errTableHasChanged, errDeadlock) {
			break
		}
		d.forgetLayout()
	}
	return tables, err
}

// UniqueKeys implements [op.Store].
func (d *database) UniqueKeys() (map[string][][]string, error) {
	rows, err := texts(d.server.admin, `SELECT table_name, GROUP_CONCAT(column_name SEPARATOR '/')
		FROM information_schema.statistics WHERE table_schema = ? AND non_unique = 0
		GROUP BY table_name, index_name HAVING count(column_name) = count(*)`, d.name)
	keys := map[string][][]string{}
	for _, row := range rows {
		keys[row[0]] = append(keys[row[0]], strings.Split(row[1], "/"))
	}
	return keys, err
}

// readRows reads the rows of all tables in one transaction, so that the rows are consistent with
// each other.
func (d *database) readRows() (map[string][]string, error) {
	l, err := d.currentLayout()
	if err != nil || len(l.tables) == 0 {
		return nil, err
	}
	tx, err := d.server.admin.BeginTx(context.Background(), &sql.TxOptions{Isolation: sql.LevelRepeatableRead, ReadOnly: true})
	if err != nil {
		return nil, err
	}
	defer tx.Rollback()
	tables := map[string][]string{}
	queries := make([]string, len(l.tables))
	keys, jsonColumns := make([][]string, len(l.tables)), make([][]string, len(l.tables))
	for i, t := range l.tables {
		queries[i] = fmt.Sprintf("SELECT %s FROM %s.%s", t.names(func(column) bool { return true }), d.name, quoteName(t.name))
		tables[t.name] = nil
		for _, c := range t.columns {
			keys[i] = append(keys[i], state.Quote(c.name)+": ")
			if c.dataType == "json" {
				jsonColumns[i] = append(jsonColumns[i], c.name)
			}
		}
	}
	return tables, eachRow(tx, func(i int, values []sql.RawBytes) {
		t := l.tables[i]
		fields := make([]string, len(values))
		for j, value := range values {
			fields[j] = keys[i][j] + t.columns[j].literal(value)
		}
		tables[t.name] = append(tables[t.name], state.WithEncodings("{"+strings.Join(fields, ", ")+"}", jsonColumns[i]))
	}, strings.Join(queries, "; "))
}

// literal returns the JSON for one value of the column c. value is the server's text for the value,
// read in a session with the time zone UTC, or nil for NULL.
func (c column) literal(value []byte) string {
	if value == nil {
		return "null"
	}
	switch text := string(value); c.dataType {
	case "tinyint", "smallint", "mediumint", "int", "bigint", "decimal", "float", "double", "year":
		text = strings.TrimLeft(text, "0")
		if text == "" || text[0] == '.' { // JSON does not allow the leading zeros of ZEROFILL
			return "0" + text
		}
		return text
	case "bit":
		return new(big.Int).SetBytes(value).String()
	case "json":
		return text
	case "datetime":
		return `"` + isoTime(text) + `"`
	case "timestamp":
		return `"` + isoTime(text) + `+00:00"`
	case "char", "varchar", "tinytext", "text", "mediumtext", "longtext", "enum", "set", "date", "time", "uuid", "inet4", "inet6":
		return state.Quote(text)
	}
	if len(value) == 16 && strings.HasSuffix(c.fullType, "binary(16)") {
		return fmt.Sprintf(`"%x-%x-%x-%x-%x"`, value[:4], value[4:6], value[6:8], value[8:10], value[10:])
	}
	return `"\\x` + hex.EncodeToString(value) + `"`
}

// isoTime converts a time such as "2020-01-02 03:04:05.120" to the form "2020-01-02T03:04:05.12".
func isoTime(text string) string {
	if strings.Contains(text, ".") {
		text = strings.TrimSuffix(strings.TrimRight(text, "0"), ".")
	}
	return strings.Replace(text, " ", "T", 1)
}
