package postgres

import (
	"database/sql"
	"errors"
	"fmt"
	"sync"

	"github.com/lib/pq"

	"github.com/deliverylint/deliverylint/deliverytest/internal/step"
)

// A database is one that the test has created. It is a [step.Store].
type database struct {
	server *server
	name   string
	db     *sql.DB
	// forCopies holds what Freeze has read.
	forCopies struct {
		routines routines
		settings [][2]string
	}

	mu sync.Mutex
	// sessions holds the open ones of all proxies, and pids all that the server has started for them.
	sessions map[*session]bool
	pids     map[int32]bool
	// routines holds those of its template, and those that its clients have defined.
	routines routines
}

// create makes a copy of the named template, or an empty database.
func (s *server) create(template string) (*database, error) {
	d := &database{server: s, name: fmt.Sprintf("%s_%d", s.prefix, s.count.Add(1)), sessions: map[*session]bool{}, pids: map[int32]bool{}}
	statement := "CREATE DATABASE " + d.name
	if template != "" {
		statement += " TEMPLATE " + template
	}
	_, err := s.admin.Exec(statement)
	if denied := new(pq.Error); errors.As(err, &denied) && denied.Code == "42501" {
		return nil, fmt.Errorf("creating a database: %w; run ALTER ROLE %s CREATEDB", err, pq.QuoteIdentifier(s.url.User.Username()))
	} else if err != nil {
		return nil, fmt.Errorf("creating a database: %w", err)
	}
	if d.db, err = s.connect(d.name); err != nil {
		return nil, errors.Join(err, s.drop(d.name))
	}
	return d, nil
}

func (d *database) Copy() (step.Store, error) {
	c, err := d.server.create(d.name)
	if err != nil {
		return nil, err
	}
	c.routines = d.forCopies.routines
	for _, setting := range d.forCopies.settings {
		if _, err := d.server.admin.Exec(setting[0] + c.name + setting[1]); err != nil {
			return nil, errors.Join(fmt.Errorf("copying the settings of the database: %w", err), c.Close())
		}
	}
	return c, nil
}

// Close drops d in the background. [server.close] waits for that, and returns any error.
func (d *database) Close() error {
	d.db.Close()
	s := d.server
	s.drops.Add(1)
	go func() {
		defer s.drops.Done()
		if err := s.drop(d.name); err != nil {
			s.mu.Lock()
			defer s.mu.Unlock()
			s.dropErrors = append(s.dropErrors, fmt.Errorf("dropping %s: %w", d.name, err))
		}
	}()
	return nil
}

// sequences selects the ascending sequences of the service.
const sequences = `
	SELECT seqrelid, seqmax, coalesce(pg_sequence_last_value(seqrelid), seqstart) AS last
	FROM pg_sequence JOIN pg_class c ON c.oid = seqrelid
	WHERE seqincrement > 0 AND c.relpersistence <> 't' AND pg_has_role(c.relowner, 'USAGE')`

// Freeze gives each sequence a range of its own, far from small numbers.
// A generated number then tells which column it came from.
func (d *database) Freeze() (err error) {
	defer d.db.Close() // a template must have no session
	if d.forCopies.routines, err = readRoutines(d.db); err != nil {
		return err
	}
	if d.forCopies.settings, err = readSettings(d.db); err != nil {
		return err
	}
	_, err = d.db.Exec(`
		SELECT setval(seqrelid, least(greatest(last, next), greatest(last, seqmax - 1000))) FROM (
			SELECT *, (coalesce(max(last) FILTER (WHERE last < 1e6) OVER (), 0) / 1000 + row_number() OVER (ORDER BY seqrelid)) * 1000 AS next
			FROM (` + sequences + `) s) s`)
	return err
}

// Vary advances each sequence within its range.
func (d *database) Vary() error {
	_, err := d.db.Exec(`SELECT setval(seqrelid, last + 500) FROM (` + sequences + `) s WHERE last <= seqmax - 1000`)
	return err
}

func (d *database) MaxConnections() (n int, err error) {
	err = d.server.admin.QueryRow("SHOW max_connections").Scan(&n)
	return n, err
}
