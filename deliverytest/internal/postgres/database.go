package postgres

import (
	"database/sql"
	"errors"
	"fmt"
	"sync"

	"github.com/lib/pq"

	"github.com/deliverylint/deliverylint/deliverytest/internal/testdb"
)

// A database is a PostgreSQL database that the test has created: either the template that the
// test's Setup function fills, or the copy of the template that one run uses. It implements
// [op.Store].
type database struct {
	// server is the server that holds the database.
	server *server
	// name is the database's generated name, which needs no quotes in SQL.
	name string
	// db is the library's own connection pool for the database. It does not go through a proxy.
	db *sql.DB
	// origin describes the database that the test's Setup function has filled, if this database is
	// a run's copy of it. Otherwise origin is nil.
	origin *template
	// frozen holds what is needed to copy this database for each run. It is nil until Freeze is
	// called, after the test's Setup function has filled the database.
	frozen *template
	// base is the ID of the server's last transaction before the database was handed to its run. A
	// row from a later transaction was written by the run.
	base int64
	// sessions holds the open client connections of all proxies for the database.
	sessions testdb.Sessions[*session]

	// mu guards the fields below.
	mu sync.Mutex
	// pids holds the ID of each server process that has served a connection through a proxy.
	pids map[int32]bool
	// routines holds the functions and procedures that the database had before its run, and the
	// ones that clients have defined since.
	routines routines
}

// newDatabase returns the state for a new use of the named database, which must exist on the server
// before it is used. db is a connection pool for that database.
func (s *server) newDatabase(name string, db *sql.DB) *database {
	return &database{server: s, name: name, db: db, pids: map[int32]bool{}}
}

// create creates a database as a copy of the database named template. If template is "", the new
// database is empty.
func (s *server) create(template string) (*database, error) {
	d := s.newDatabase(s.databases.NewName(), nil)
	statement := "CREATE DATABASE " + d.name
	if template != "" {
		statement += " TEMPLATE " + template
	}
	if s.copiesFiles {
		statement += " STRATEGY FILE_COPY"
	}
	_, err := s.admin.Exec(statement)
	if pqErr := new(pq.Error); errors.As(err, &pqErr) && pqErr.Code == "42501" {
		return nil, fmt.Errorf("creating a database: %w; run ALTER ROLE %s CREATEDB", err, pq.QuoteIdentifier(s.url.User.Username()))
	} else if err != nil {
		return nil, fmt.Errorf("creating a database: %w", err)
	}
	d.db, err = s.connect(d.name)
	if err != nil {
		return nil, errors.Join(err, s.drop(d.name))
	}
	return d, nil
}

// dropLater closes the library's own connections to d, and drops the database in the background.
// [server.close] waits for the drop, and returns any error.
func (d *database) dropLater() {
	d.db.Close()
	d.server.databases.DropLater(d.name)
}

// discard is like [database.dropLater], for a database that is closed as its test ends. On the temporary
// server it leaves the database, so that the test need not wait for the drop. The next test drops it in
// the background, or it goes with the server. A database that may keep a role from being dropped is
// never left.
func (d *database) discard() {
	s := d.server
	s.mu.Lock()
	mayLeave := s.isTemporary && !s.usesRoles
	s.mu.Unlock()
	if mayLeave {
		d.db.Close()
	} else {
		d.dropLater()
	}
}

// sequences is the query for the object ID, the maximum and the last value of each ascending
// sequence that belongs to the service.
const sequences = `
	SELECT seqrelid, seqmax, coalesce(pg_sequence_last_value(seqrelid), seqstart) AS last
	FROM pg_sequence JOIN pg_class c ON c.oid = seqrelid
	WHERE seqincrement > 0 AND c.relpersistence <> 't' AND pg_has_role(c.relowner, 'USAGE')`

// spreadSequences advances each sequence to a range of 1,000 values that no other sequence uses,
// far from small numbers. A generated ID in the final state then shows which sequence it came from.
func (d *database) spreadSequences() error {
	_, err := d.db.Exec(`
		SELECT setval(seqrelid, least(greatest(last, next), greatest(last, seqmax - 1000))) FROM (
			SELECT *, (coalesce(max(last) FILTER (WHERE last < 1e6) OVER (), 0) / 1000 + row_number() OVER (ORDER BY seqrelid)) * 1000 AS next
			FROM (` + sequences + `) s) s`)
	return err
}

// OffsetSequences advances each sequence by 500, so that the run that uses d generates other IDs
// than the other runs do. The IDs stay within the range that [database.spreadSequences] has given
// the sequence.
func (d *database) OffsetSequences() error {
	_, err := d.db.Exec(`SELECT setval(seqrelid, last + 500) FROM (` + sequences + `) s WHERE last <= seqmax - 1000`)
	return err
}

// MaxConnections returns the server's setting max_connections, which all databases share.
func (d *database) MaxConnections() (n int, err error) {
	err = d.server.admin.QueryRow("SHOW max_connections").Scan(&n)
	return n, err
}
