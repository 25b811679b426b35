package postgres

import (
	"database/sql"
	"errors"
	"fmt"
	"sync"

	"github.com/lib/pq"

	"github.com/deliverylint/deliverylint/deliverytest/internal/testdb"
)

// A database is one that the test has created. It is a [op.Store].
type database struct {
	server *server
	name   string
	db     *sql.DB
	// origin is set for a copy, and frozen for a template. base is the last transaction before a copy was handed out.
	origin, frozen *template
	base           int64

	sessions testdb.Sessions[*session]

	mu   sync.Mutex
	pids map[int32]bool
	// routines holds those of its template, and those that its clients have defined.
	routines routines
}

func (s *server) newDatabase(name string, db *sql.DB) *database {
	return &database{server: s, name: name, db: db, pids: map[int32]bool{}}
}

// create makes a copy of the named template, or an empty database.
func (s *server) create(template string) (*database, error) {
	d := s.newDatabase(s.databases.NewName(), nil)
	statement := "CREATE DATABASE " + d.name
	if template != "" {
		statement += " TEMPLATE " + template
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

func (d *database) dropLater() {
	d.db.Close()
	d.server.databases.DropLater(d.name)
}

// sequences selects the ascending sequences of the service.
const sequences = `
	SELECT seqrelid, seqmax, coalesce(pg_sequence_last_value(seqrelid), seqstart) AS last
	FROM pg_sequence JOIN pg_class c ON c.oid = seqrelid
	WHERE seqincrement > 0 AND c.relpersistence <> 't' AND pg_has_role(c.relowner, 'USAGE')`

// spreadSequences gives each a range of its own, far from small numbers.
// A generated number then tells which column it came from.
func (d *database) spreadSequences() error {
	_, err := d.db.Exec(`
		SELECT setval(seqrelid, least(greatest(last, next), greatest(last, seqmax - 1000))) FROM (
			SELECT *, (coalesce(max(last) FILTER (WHERE last < 1e6) OVER (), 0) / 1000 + row_number() OVER (ORDER BY seqrelid)) * 1000 AS next
			FROM (` + sequences + `) s) s`)
	return err
}

// OffsetSequences advances each sequence within its range.
func (d *database) OffsetSequences() error {
	_, err := d.db.Exec(`SELECT setval(seqrelid, last + 500) FROM (` + sequences + `) s WHERE last <= seqmax - 1000`)
	return err
}

func (d *database) MaxConnections() (n int, err error) {
	err = d.server.admin.QueryRow("SHOW max_connections").Scan(&n)
	return n, err
}
