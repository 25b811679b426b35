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
