package scaffold_test

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/test/servers"
)

// TestStoredCalls fixes a service with each kind of argument, as a user does who has undone an earlier
// fix. It must store the recorded rows, and send those of each release as the unfixed service would.
func TestStoredCalls(t *testing.T) {
	t.Parallel()
	socket := redis(t)
	if socket == "" {
		t.Skip("Redis is not installed")
	}
	dir := copyFixture(t, compatData+"calls/service")
	write(t, filepath.Join(dir, "driver.go"), "package main\n"+importDriver)
	// The migration of the earlier fix has been applied, so it stays.
	write(t, filepath.Join(dir, "migrations", "0002_create_outbox.up.sql"), read(t, compatData+"v9/called/outbox/outbox.up.sql"))
	run(t, dir, nil, build(t), "-fix", "-unsafe-fixes", "./...")
	run(t, dir, nil, "go", "build", "-o", "service", ".")
	db, dsn := shopDatabase(t, "postgres", servers.Postgres(t))
	env := []string{"DSN=" + dsn, "REDIS_SOCKET=" + socket}
	execute := func(script string) {
		t.Helper()
		_, err := db.Exec(script)
		must(t, err)
	}
	load := func(rows string) {
		execute("DELETE FROM outbox;" + read(t, compatData+rows) + "UPDATE outbox SET created_at = '2000-01-01', retry_at = NULL")
	}
	expectAllSent := func(release string, args ...string) {
		t.Helper()
		run(t, dir, env, "./service", args...)
		entries := run(t, dir, nil, "redis-cli", "-s", socket, "XRANGE", "booked", "-", "+")
		run(t, dir, nil, "redis-cli", "-s", socket, "DEL", "booked")
		got := regexp.MustCompile(`(?m)^\w+ .*\n`).FindAllString(entries, -1)
		// The messages that start with "sent" have a key, so they need not wait for the others.
		var keyed, others string
		for _, line := range got {
			if strings.HasPrefix(line, "sent") {
				keyed += line
			} else {
				others += line
			}
		}
		if others+keyed != read(t, compatData+"calls/messages.txt") {
			t.Errorf("the rows of %s were sent as:\n%s", release, others+keyed)
		}
	}

	execute("DROP TABLE orders;" + read(t, dir+"/migrations/0001_orders.up.sql") + read(t, dir+"/migrations/0002_create_outbox.up.sql"))
	expectAllSent("this build", "1000", "order-2")
	const contents = "SELECT string_agg((type, topic, message_key, payload, tombstone, headers)::text, '\n' ORDER BY position) FROM outbox"
	var stored string
	must(t, db.QueryRow(contents).Scan(&stored))
	load("calls/v10.sql")
	expectValue(t, db, contents, stored) // a changed encoding needs a new type, and a new file of rows
	expectAllSent("0.10")

	// The strings "1000" and "plan" are valid base64, so only the user can tell how to read them.
	const ambiguous = " WHERE type ~ '/(Uploaded|Moved|Noted)$'"
	load("calls/v8.sql")
	logged := run(t, dir, env, "./service")
	expectValue(t, db, "SELECT count(published_at) + count(parked_at) FROM outbox"+ambiguous, "0")
	execute(regexp.MustCompile(`UPDATE outbox SET type = [^;]*`).FindString(logged))
	execute("UPDATE outbox SET retry_at = NULL; UPDATE outbox SET type = type || '/text' WHERE type ~ '/(Moved|Noted)$'")
	expectAllSent("0.8")
	load("v10/called/rows.sql")
	expectAllSent("0.8, as updated for 0.10")

	load("v9/called/rows.sql")
	execute("UPDATE outbox SET type = type || '/base64'" + ambiguous)
	expectAllSent("0.9")
}
