package catalog

import (
	"bytes"
	"regexp"
)

var serverDriver = regexp.MustCompile(`/(pgx|pq|pgdriver|postgres|mysql|go-mssqldb)\b`)

// RequiresDatabaseServer reports whether a go.mod file names a driver for a database server.
func RequiresDatabaseServer(gomod []byte) bool { return serverDriver.Match(gomod) }

// RequiresSQLite reports whether a go.mod file names a driver for SQLite.
func RequiresSQLite(gomod []byte) bool { return bytes.Contains(gomod, []byte("sqlite")) }

// IsPreparedStatement reports whether the type of a driver with the given name is a prepared statement.
func IsPreparedStatement(name string) bool { return oneOf(name, "Stmt", "NamedStmt") }

// QueryTag is the struct tag by which goyesql fills a field with a named query.
const QueryTag = "query"

// ColumnTag is the struct tag by which sqlx and its like bind a field to a named placeholder.
const ColumnTag = "db"

// RendersSQL reports whether the method of a query builder returns its text and operands.
func RendersSQL(method string) bool { return oneOf(method, "ToSql", "MustSql") }

// IsSQLDriver reports whether a package runs SQL text without building any.
func IsSQLDriver(importPath string) bool {
	return importPath == "database/sql" || oneOf(Stem(importPath), "pgx", "pgxpool", "pgconn", "sqlx")
}
