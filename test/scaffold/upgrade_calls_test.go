package scaffold_test

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/test/servers"
)

// TestUpgradeFromV7 regenerates the outbox that commit 03ace513 has written. It must deliver its
// own rows, and leave those of a wired outbox in the same table.
func TestUpgradeFromV7(t *testing.T) {
	t.Parallel()
	const fixture = "../compat/testdata/v7/"
	socket := redis(t)
	if socket == "" {
		t.Skip("Redis is not installed")
	}
	called := copyFixture(t, fixture+"called")
	write(t, filepath.Join(called, "driver.go"), "package main\n"+importDriver)
	run(t, called, nil, build(t), "scaffold", "outbox", "-force", "-db", "postgres", "-broker", "custom")

	db, dsn := shopDatabase(t, "postgres", servers.Postgres(t))
	_, err := db.Exec(read(t, fixture+"called/outbox/outbox.up.sql") + read(t, fixture+"called/rows.sql") +
		"SELECT setval('outbox_position_seq', 100); UPDATE outbox SET position = DEFAULT;" + // both dumps start at 1
		read(t, fixture+"wired/rows.sql") + "UPDATE outbox SET retry_at = '2000-01-01' WHERE retry_at IS NOT NULL")
	must(t, err)
	env := []string{"DSN=" + dsn, "REDIS_SOCKET=" + socket}

	run(t, called, env, "go", "run", ".")
	expectValue(t, db, "SELECT count(published_at) FROM outbox", "2")
	wantAll(t, run(t, called, nil, "redis-cli", "-s", socket, "XRANGE", "booked", "-", "+"),
		"b1 2027-03-15T09:00:00+01:00 [4 5]", "b2 2027-03-15T09:00:00+01:00 [4 5]")

	// The changelog has the user switch to the relay that keeps the order.
	replaceIn(t, filepath.Join(called, "orders", "relay.go"), "relay.Run(", "relay.RunInOrder(")
	run(t, called, nil, build(t), "scaffold", "outbox", "-force")
	_, err = db.Exec("UPDATE outbox SET published_at = NULL")
	must(t, err)
	run(t, called, env, "go", "run", ".")
	expectValue(t, db, "SELECT count(published_at) FROM outbox", "2")
}

// TestUpgradeFromV8 regenerates the outbox that -fix of commit 6d3d7c75 has written.
// It must deliver the rows which that commit failed to send, in their order.
func TestUpgradeFromV8(t *testing.T) {
	t.Parallel()
	const fixture = "../compat/testdata/v8/called"
	socket := redis(t)
	if socket == "" {
		t.Skip("Redis is not installed")
	}
	dir := copyFixture(t, fixture)
	write(t, filepath.Join(dir, "driver.go"), "package main\n"+importDriver)
	run(t, dir, nil, build(t), "scaffold", "outbox", "-force")

	db, dsn := shopDatabase(t, "postgres", servers.Postgres(t))
	_, err := db.Exec(read(t, fixture+"/outbox/outbox.up.sql") + read(t, fixture+"/rows.sql") + "UPDATE outbox SET retry_at = '2000-01-01'")
	must(t, err)
	run(t, dir, []string{"DSN=" + dsn, "REDIS_SOCKET=" + socket}, "go", "run", ".")
	expectValue(t, db, "SELECT count(published_at) FROM outbox", "2")
	sent := run(t, dir, nil, "redis-cli", "-s", socket, "XRANGE", "booked", "-", "+")
	first, second := strings.Index(sent, "b1 2027-03-15T09:00:00+01:00 [4 5]"), strings.Index(sent, "b2 2027-03-15T09:00:00+01:00 [4 5]")
	if first < 0 || second < first {
		t.Errorf("the stream should have b1 and then b2:\n%s", sent)
	}
}

// TestUpgradeFromV18 regenerates the outbox that commit ec612eb84 has written. It must send the
// rows of its owner and those without one, in their order, and leave the row of another owner.
func TestUpgradeFromV18(t *testing.T) {
	t.Parallel()
	const fixture = "../compat/testdata/v18/owned"
	dir := copyFixture(t, fixture)
	write(t, filepath.Join(dir, "driver.go"), "package main\n"+importDriver)
	run(t, dir, nil, build(t), "scaffold", "outbox", "-force")

	db, dsn := shopDatabase(t, "postgres", servers.Postgres(t))
	_, err := db.Exec(read(t, fixture+"/outbox/outbox.up.sql") + read(t, fixture+"/rows.sql"))
	must(t, err)
	for _, relay := range []struct{ owner, want string }{{"example.org/wired/outbox", "o1 n1 o2"}, {"payroll", "p1"}} {
		var want string
		for id := range strings.FieldsSeq(relay.want) {
			want += "placed ann " + id + ` [{"tenant" "north"}]` + "\n"
		}
		if got := run(t, dir, []string{"DSN=" + dsn, "OWNER=" + relay.owner}, "go", "run", "."); got != want {
			t.Errorf("the relay of %s sent:\n%swant:\n%s", relay.owner, got, want)
		}
	}
}
