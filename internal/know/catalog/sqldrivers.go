package catalog

import (
	"bytes"
	"regexp"
	"slices"
)

var serverDriver = regexp.MustCompile(`/(pgx|pq|pgdriver|postgres|mysql|go-mssqldb)\b`)

// RequiresDatabaseServer reports whether a go.mod file names a driver for a database server.
func RequiresDatabaseServer(gomod []byte) bool { return serverDriver.Match(gomod) }

// RequiresSQLite reports whether a go.mod file names a driver for SQLite.
func RequiresSQLite(gomod []byte) bool { return bytes.Contains(gomod, []byte("sqlite")) }

// RequiresOnlyMySQL reports whether a go.mod file names a driver for MySQL, and for no other SQL database.
func RequiresOnlyMySQL(gomod []byte) bool {
	drivers := serverDriver.FindAllString(string(gomod), -1)
	return slices.Equal(slices.Compact(drivers), []string{"/mysql"}) && !RequiresSQLite(gomod)
}

// QueryTag is the struct tag by which goyesql fills a field with a named query.
const QueryTag = "query"

// ColumnTag is the struct tag by which sqlx and its like bind a field to a named placeholder.
const ColumnTag = "db"

// IsSQLDriver reports whether a package runs SQL text without building any.
func IsSQLDriver(importPath string) bool {
	return importPath == "database/sql" || oneOf(Stem(importPath), "pgx", "pgxpool", "pgconn", "sqlx")
}
