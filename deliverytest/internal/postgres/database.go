package postgres

import (
	"database/sql"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/lib/pq"

	"github.com/deliverylint/deliverylint/deliverytest/internal/step"
)

// A database is one that the test has created. It is a [step.Store].
type database struct {
	server *server
	name   string
	db     *sql.DB

	mu sync.Mutex
	// sessions holds the open ones of all proxies, and pids all that the server has started for them.
	sessions map[*session]bool
	pids     map[int32]bool
}

// create makes a copy of the named template, or an empty database.
func (s *server) create(template string) (step.Store, error) {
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

func (d *database) Copy() (step.Store, error) { return d.server.create(d.name) }

// Close drops d in the background. [Product.Close] waits for that, and returns any error.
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

// userTables selects the tables that hold the service's data. A partition is read through its parent.
const userTables = `
	SELECT c.oid FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
	WHERE c.relkind IN ('r', 'p') AND NOT c.relispartition AND n.nspname !~ '^(pg_|information_schema$)'
		AND pg_has_role(c.relowner, 'USAGE')`

func (d *database) Rows() (map[string][]string, error) {
	names, err := column[string](d.db, "SELECT oid::regclass::text FROM ("+userTables+") t")
	if err != nil || len(names) == 0 {
		return nil, err
	}
	tables, queries := map[string][]string{}, make([]string, len(names))
	for i, name := range names {
		queries[i] = fmt.Sprintf("SELECT %d, to_jsonb(t.*)::text FROM %s t", i, name)
		names[i] = strings.ReplaceAll(name, `"`, "")
		tables[names[i]] = nil
	}
	// A transaction that the service has left open may hold an exclusive lock.
	rows, err := d.db.Query("SET lock_timeout = '30s';" + strings.Join(queries, " UNION ALL "))
	if err != nil {
		return nil, err
	}
	defer rows.Close()
	for rows.Next() {
		var table int
		var row string
		if err := rows.Scan(&table, &row); err != nil {
			return nil, err
		}
		tables[names[table]] = append(tables[names[table]], row)
	}
	return tables, rows.Err()
}

// sequences selects the ascending sequences of the service.
const sequences = `
	SELECT seqrelid, seqmax, coalesce(pg_sequence_last_value(seqrelid), seqstart) AS last
	FROM pg_sequence JOIN pg_class c ON c.oid = seqrelid
	WHERE seqincrement > 0 AND c.relpersistence <> 't' AND pg_has_role(c.relowner, 'USAGE')`

// Freeze gives each sequence a range of its own, far from small numbers.
// A generated number then tells which column it came from.
func (d *database) Freeze() error {
	defer d.db.Close() // a template must have no session
	_, err := d.db.Exec(`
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

// Age moves the times of the last day and of the future back, unless they are among fixed.
// No trigger runs, and a column is left alone if a constraint forbids the change.
func (d *database) Age(by time.Duration, fixed []time.Time) error {
	var texts []string
	for _, t := range fixed {
		texts = append(texts, t.UTC().Format(time.RFC3339Nano))
	}
	_, err := d.db.Exec(`SET lock_timeout = '30s'; DO ` + pq.QuoteLiteral(`
		DECLARE col record;
		BEGIN
			FOR col IN SELECT attrelid::regclass AS tab, attname FROM pg_attribute
				WHERE attrelid IN (`+userTables+`) AND atttypid IN ('timestamp'::regtype, 'timestamptz'::regtype) AND attgenerated = ''
			LOOP BEGIN
				EXECUTE format('ALTER TABLE %s DISABLE TRIGGER USER', col.tab);
				EXECUTE format('UPDATE %s SET %2$I = %2$I - $2
					WHERE %2$I > now() - interval ''1 day'' AND %2$I <> ALL ($1)', col.tab, col.attname)
					USING `+pq.QuoteLiteral("{"+strings.Join(texts, ",")+"}")+`::timestamptz[], make_interval(secs => `+fmt.Sprint(int(by.Seconds()))+`);
				EXECUTE format('ALTER TABLE %s ENABLE TRIGGER USER', col.tab);
			EXCEPTION WHEN integrity_constraint_violation OR object_in_use OR deadlock_detected THEN NULL;
			END; END LOOP;
		END`))
	return err
}

func (d *database) MaxConnections() (n int, err error) {
	err = d.server.admin.QueryRow("SHOW max_connections").Scan(&n)
	return n, err
}
