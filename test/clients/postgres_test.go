package main

import (
	"crypto/rand"
	_ "embed"
	"fmt"
	"net/url"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/riverqueue/river/riverdriver/riverpgxv5"
	"github.com/riverqueue/river/rivermigrate"
)

//go:embed programs/store/schema.sql
var schema string

// db returns a connection to a schema that belongs to the run.
func (r *run) db() *pgx.Conn {
	if r.conn != nil {
		return r.conn
	}
	name := "run_" + strings.ToLower(rand.Text())
	u, err := url.Parse(r.shared.postgres)
	r.check(err)
	query := u.Query()
	query.Set("search_path", name)
	query.Set("application_name", name)
	u.RawQuery = query.Encode()
	r.database = u.String()
	r.conn, err = pgx.Connect(r.ctx, r.database)
	r.check(err)
	r.later(func() {
		defer r.conn.Close(r.ctx)
		r.endSessions()
		r.exec("DROP SCHEMA " + name + " CASCADE")
	})
	r.exec("CREATE SCHEMA " + name + ";" + schema)
	return r.conn
}

func (r *run) exec(statement string, args ...any) {
	r.Helper()
	r.checked(r.db().Exec(r.ctx, statement, args...))
}

// column returns the result of a query for one text column.
func (r *run) column(query string) []string {
	r.Helper()
	rows, err := r.db().Query(r.ctx, query)
	r.check(err)
	values, err := pgx.CollectRows(rows, pgx.RowTo[string])
	r.check(err)
	return values
}

// endSessions rolls back what a dead program has left, including a commit that is held.
func (r *run) endSessions() {
	r.until("the program's sessions end", func() bool {
		return len(r.column(`SELECT pg_terminate_backend(pid)::text FROM pg_stat_activity
			WHERE application_name = current_setting('application_name') AND pid <> pg_backend_pid()`)) == 0
	})
}

// trap makes each commit that inserts the victim into a table fail, after some seconds. The
// commit is the last moment at which the write can be lost. A sequence records that the trap
// has struck, since it is not rolled back.
const trap = `
CREATE SEQUENCE strikes;
CREATE FUNCTION trap() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
	IF strpos(NEW::text, '%s') > 0 THEN
		PERFORM nextval('strikes');
		PERFORM pg_sleep(%g);
		RAISE EXCEPTION 'the write is refused';
	END IF;
	RETURN NULL;
END $$;
CREATE CONSTRAINT TRIGGER trap AFTER INSERT ON %s INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION trap()`

// tableSink is a table in whose rows the expression yields the message.
func (r *run) tableSink(table, expression string) sink {
	delay := tick // slows down a program that retries at once
	if r.fault == kill {
		delay = 10 * timeout
	}
	r.exec(fmt.Sprintf(trap, victim, delay.Seconds(), table))
	return sink{
		struck:  func() bool { return len(r.column(`SELECT '' FROM strikes WHERE is_called`)) > 0 },
		repair:  func() { r.exec("DROP TRIGGER trap ON " + table) },
		arrived: func() []string { return r.column("SELECT " + expression + " FROM " + table) },
	}
}

func (r *run) outboxSource() source {
	return source{send: func(ids ...string) { r.exec(`INSERT INTO outbox (payload) SELECT unnest($1::text[])`, ids) }}
}

// requestSource gives each process the requests whose parcels are not stored. So a message
// is lost only if its parcel is stored without it.
func (r *run) requestSource() source {
	r.db()
	var all []string
	r.stdin = func() string {
		stored := r.column(`SELECT id FROM parcels`)
		open := slices.DeleteFunc(slices.Clone(all), func(id string) bool { return slices.Contains(stored, id) })
		return strings.Join(open, "\n")
	}
	return source{send: func(ids ...string) { all = append(all, ids...) }}
}

func (r *run) migrateRiver() {
	r.db()
	pool, err := pgxpool.New(r.ctx, r.database)
	r.check(err)
	defer pool.Close()
	migrator, err := rivermigrate.New(riverpgxv5.New(pool), nil)
	r.check(err)
	r.checked(migrator.Migrate(r.ctx, rivermigrate.DirectionUp, nil))
}

func (r *run) riverSource() source {
	r.migrateRiver()
	return source{
		send: func(ids ...string) {
			r.exec(`INSERT INTO river_job (kind, args, max_attempts)
				SELECT $1, jsonb_build_object('ID', id), 25 FROM unnest($2::text[]) id`, r.topic, ids)
		},
		// River's rescuer does this for a job that has been running for an hour.
		forget: func() { r.exec(`UPDATE river_job SET state = 'retryable' WHERE state = 'running'`) },
		hurry: func() {
			r.exec(`UPDATE river_job SET state = 'available', scheduled_at = now()
				WHERE state IN ('retryable', 'scheduled') OR state = 'available' AND scheduled_at > now()`)
		},
		owes: func() bool { return len(r.column(`SELECT kind FROM river_job WHERE finalized_at IS NULL`)) > 0 },
	}
}
