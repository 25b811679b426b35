package scaffold_test

import (
	"crypto/sha256"
	"database/sql"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/test/servers"
)

// TestUpgradeFromV2 leaves rows waiting with the programs in testdata/v2, regenerates them,
// and checks that the rows of each subject are delivered in order. Commit 2b3f980 wired and fixed those
// programs, which were testdata/relayed/main.go.txt; do not edit them.
func TestUpgradeFromV2(t *testing.T) {
	t.Parallel()
	tool := build(t)
	for _, kind := range []string{"postgres", "mysql", "sqlite"} {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			db, dsn := upgradeDatabase(t, kind)
			dir := module(t)
			must(t, os.CopyFS(dir, os.DirFS(filepath.Join("testdata", "v2", kind))))
			must(t, os.CopyFS(filepath.Join(dir, "dbtx"), os.DirFS(filepath.Join("testdata", "v2", "dbtx"))))
			_, err := db.Exec("DROP TABLE IF EXISTS orders; CREATE TABLE orders (id text);" + read(t, filepath.Join(dir, "outbox", "outbox.up.sql")))
			must(t, err)
			s := newEventStream(t)
			env := []string{"DSN=" + dsn, "NATS_URL=" + s.url}

			// The old program exits without stopping its relay, which could not get past the first message either.
			run(t, dir, nil, "go", "build", "-o", "old", "./orders")
			run(t, dir, env, "./old", "events.a=huge", "events.a=1", "events.b=2")
			s.expect(t, "")

			if out, err := exec.Command(tool, "scaffold", "outbox", "-wire", "-C", dir).CombinedOutput(); err == nil || !strings.Contains(string(out), "regenerate it with -force") {
				t.Errorf("without -force: %v\n%s", err, out)
			}
			run(t, dir, nil, tool, "scaffold", "outbox", "-wire", "-force")
			run(t, dir, nil, "go", "build", "-o", "new", "./orders")
			_, err = db.Exec("UPDATE outbox SET retry_at = NULL") // in place of waiting for the retry
			must(t, err)
			if kind == "sqlite" { // the old program may have exited with a lease, which lasts most of a minute
				_, err = db.Exec("UPDATE outbox_relay SET expires_at = 0")
				must(t, err)
			}
			run(t, dir, env, "./new", "events.a=3")
			s.expect(t, "events.a=1 events.b=2 events.a=3")
			expectValue(t, db, "SELECT count(parked_at) FROM outbox", "1")
		})
	}
}

// TestUpgradeFromV3 regenerates the program in test/compat that commit a57e810a has wired, and
// delivers the waiting, failed and parked rows that it has stored.
func TestUpgradeFromV3(t *testing.T) {
	t.Parallel()
	const fixture = "../compat/testdata/v3/wired"
	socket := redis(t)
	if socket == "" {
		t.Skip("Redis is not installed")
	}
	dir := regenerate(t, fixture, "-require=example.org/platform@v0.0.0", "-replace=example.org/platform=./platform")

	db, dsn := shopDatabase(t, "postgres", servers.Postgres(t))
	_, err := db.Exec(read(t, fixture+"/migrations/0002_create_outbox.up.sql") + read(t, fixture+"/rows.sql") + "UPDATE outbox SET retry_at = created_at WHERE retry_at IS NOT NULL")
	must(t, err)
	s := newEventStream(t)
	env := []string{"DSN=" + dsn, "NATS_URL=" + s.url, "REDIS_SOCKET=" + socket}
	wantAll(t, run(t, dir, env, "./new", "redis:orders=r4", "bus:orders=b3"), "platform: orders \"t\\xff\" b1\nplatform: orders \"t\\xff\" b2\nplatform: orders \"t\\xff\" b3\n")
	s.expect(t, "events.core=c1 events.core=c2")
	expectValue(t, db, "SELECT count(*) - count(published_at) || ' ' || count(parked_at) FROM outbox", "2 2")

	_, err = db.Exec("UPDATE outbox SET parked_at = NULL WHERE parked_at IS NOT NULL")
	must(t, err)
	run(t, dir, env, "./new")
	s.expect(t, "events.core=c1 events.core=c2 events.stream=s1")
	entries := run(t, dir, nil, "redis-cli", "-s", socket, "XRANGE", "orders", "-", "+")
	if got := strings.Join(regexp.MustCompile(`r\d`).FindAllString(entries, -1), " "); got != "r2 r3 r4 r1" {
		t.Errorf("Redis has %s, want the parked r1 last", got)
	}
}

// TestUpgradeFromV4 regenerates the program that commit a7e1b8de has wired. Its typed events must
// be delivered, and its inbox must recognize a message that the new relay sends again.
func TestUpgradeFromV4(t *testing.T) {
	t.Parallel()
	const fixture = "../compat/testdata/v4/wired"
	socket := redis(t)
	if socket == "" {
		t.Skip("Redis is not installed")
	}
	dir := regenerate(t, fixture)

	db, dsn := shopDatabase(t, "postgres", servers.Postgres(t))
	script := "DROP TABLE IF EXISTS orders, accounts;"
	for _, name := range []string{"migrations/0001_orders.up", "migrations/0002_create_outbox.up", "migrations/0003_create_inbox.up", "rows"} {
		script += read(t, filepath.Join(fixture, name+".sql"))
	}
	_, err := db.Exec(script + "UPDATE outbox SET retry_at = NULL, published_at = NULL; SELECT setval('outbox_position_seq', 100)")
	must(t, err)
	s := newEventStream(t)
	run(t, dir, []string{"DSN=" + dsn, "NATS_URL=" + s.url, "REDIS_SOCKET=" + socket}, "./new", "pay=a", "credit=2")

	s.expect(t, "events.paid=a events.paid=a")
	expectValue(t, db, "SELECT balance FROM accounts", "2") // the stored credit and the new one
	wantAll(t, run(t, dir, nil, "redis-cli", "-s", socket, "LRANGE", "booked", "0", "-1"),
		"b1 2027-03-15T09:00:00+01:00 [4 5]\nb2 2027-03-15T09:00:00+01:00 [4 5]\n")
}

// TestUpgradeFromV5 regenerates the two programs that commit 1250abb4 has wired. Each must deliver
// its own rows, also after the service has chosen a prefix for its routes.
func TestUpgradeFromV5(t *testing.T) {
	t.Parallel()
	const fixture = "../compat/testdata/v5/wired"
	socket := redis(t)
	if socket == "" {
		t.Skip("Redis is not installed")
	}
	dir := copyFixture(t, fixture)
	write(t, filepath.Join(dir, "app", "driver.go"), "package app\n"+importDriver)
	api, settings := filepath.Join(dir, "cmd", "api", "main.go"), filepath.Join(dir, "outbox", "settings.go")
	replaceIn(t, api, ", nats.MaxReconnects(-1)", "") // as release 0.4 left it
	replaceIn(t, settings, "24 * time.Hour", "48 * time.Hour")
	write(t, filepath.Join(dir, "cmd", "importer", "store.go"),
		"package main\n\nimport \"example.org/wired/outbox\"\n\nfunc onlyStore() { outbox.Start(nil) }\n")
	wantAll(t, run(t, dir, nil, build(t), "scaffold", "outbox", "-wire"), "its own routePrefix", "runs no relay")
	wantAll(t, read(t, api), "nats.MaxReconnects(-1), nats.IgnoreAuthErrorAbort()", `outbox.UseNATS("api.main", js, conn)`)
	wantAll(t, read(t, settings), "48 * time.Hour")

	db, dsn := shopDatabase(t, "postgres", servers.Postgres(t))
	_, err := db.Exec(read(t, fixture+"/migrations/0002_create_outbox.up.sql") + read(t, fixture+"/rows.sql") +
		"UPDATE outbox SET retry_at = '2000-01-01' WHERE retry_at IS NOT NULL; SELECT setval('outbox_position_seq', 100)")
	must(t, err)
	s := newEventStream(t)
	env := []string{"DSN=" + dsn, "NATS_URL=" + s.url, "REDIS_SOCKET=" + socket}
	run(t, dir, env, "go", "run", "./cmd/importer", "i3")
	expectValue(t, db, "SELECT string_agg(DISTINCT type, ' ') FROM outbox WHERE published_at IS NOT NULL", "app.New@importer")

	replaceIn(t, settings, `routePrefix = ""`, `routePrefix = "shop:"`)
	run(t, dir, env, "go", "run", "./cmd/api", "save=a3")
	expectValue(t, db, "SELECT type FROM outbox ORDER BY position DESC LIMIT 1", "shop:app.New@api")
	s.expect(t, "events.a=1 events.a=2 events.b=3")
	entries := run(t, dir, nil, "redis-cli", "-s", socket, "XRANGE", "orders", "-", "+")
	if got := strings.Join(regexp.MustCompile(`(?m)^[ia]\d$`).FindAllString(entries, -1), " "); got != "i1 i2 i3 a1 a2 a3" {
		t.Errorf("Redis has %s", got)
	}
	wantAll(t, run(t, dir, nil, "redis-cli", "-s", socket, "LRANGE", "booked", "0", "-1"),
		"b1 2027-03-15 09:00:00 +0100 CET\nb2 2027-03-15 09:00:00 +0100 CET\n")
}

// TestUpgradeFromV6 regenerates the programs that commit 8b3fc48a has wired, and those that it has
// upgraded. Each must deliver its own rows, under the locks that its old relay takes.
func TestUpgradeFromV6(t *testing.T) {
	t.Parallel()
	for name, locks := range map[string][]string{
		"wired":    {fmt.Sprintf("%.16x", sha256.Sum256([]byte("example.org/wired/outbox:app.New@importer")))},
		"upgraded": {"relay", fmt.Sprintf("%.16x", sha256.Sum256([]byte("app.New@importer")))},
	} {
		t.Run(name, func(t *testing.T) {
			fixture, socket := "../compat/testdata/v6/"+name, redis(t)
			if socket == "" {
				t.Skip("Redis is not installed")
			}
			dir := copyFixture(t, fixture)
			write(t, filepath.Join(dir, "app", "driver.go"), "package app\n"+importDriver)
			run(t, dir, nil, build(t), "scaffold", "outbox", "-wire")
			run(t, dir, nil, "go", "build", "-o", "bin/", "./cmd/...")

			db, dsn := shopDatabase(t, "postgres", servers.Postgres(t))
			_, err := db.Exec(read(t, fixture+"/migrations/0002_create_outbox.up.sql") + read(t, fixture+"/rows.sql") +
				"UPDATE outbox SET retry_at = '2000-01-01' WHERE retry_at IS NOT NULL; SELECT setval('outbox_position_seq', 100); DELETE FROM outbox_relay")
			must(t, err)
			s := newEventStream(t)
			env := []string{"DSN=" + dsn, "NATS_URL=" + s.url, "REDIS_SOCKET=" + socket}
			run(t, dir, env, "bin/importer", "i3")
			expectValue(t, db, "SELECT count(published_at) FROM outbox", "3")
			expectValue(t, db, "SELECT string_agg(name, ' ' ORDER BY length(name)) FROM outbox_relay", strings.Join(locks, " "))

			run(t, dir, env, "bin/api", "save=a3")
			expectValue(t, db, "SELECT count(*) - count(published_at) FROM outbox", "0")
			s.expect(t, "events.a=1 events.a=2 events.b=3")
			entries := run(t, dir, nil, "redis-cli", "-s", socket, "XRANGE", "orders", "-", "+")
			if got := strings.Join(regexp.MustCompile(`(?m)^[ia]\d$`).FindAllString(entries, -1), " "); got != "i1 i2 i3 a1 a2 a3" {
				t.Errorf("Redis has %s", got)
			}
			wantAll(t, run(t, dir, nil, "redis-cli", "-s", socket, "LRANGE", "booked", "0", "-1"),
				"b1 2027-03-15 09:00:00 +0100 CET\nb2 2027-03-15 09:00:00 +0100 CET\n")
		})
	}
}

// TestUpgradeFromV7 regenerates the outboxes that commit 03ace513 has written, and puts the rows of
// both in one table. Each program must deliver its own rows.
func TestUpgradeFromV7(t *testing.T) {
	t.Parallel()
	const fixture = "../compat/testdata/v7/"
	socket := redis(t)
	if socket == "" {
		t.Skip("Redis is not installed")
	}
	called, wired := copyFixture(t, fixture+"called"), copyFixture(t, fixture+"wired")
	write(t, filepath.Join(called, "driver.go"), "package main\n"+importDriver)
	write(t, filepath.Join(wired, "app", "driver.go"), "package app\n"+importDriver)
	run(t, called, nil, build(t), "scaffold", "outbox", "-force", "-db", "postgres", "-broker", "custom")
	run(t, wired, nil, build(t), "scaffold", "outbox", "-wire")

	db, dsn := shopDatabase(t, "postgres", servers.Postgres(t))
	_, err := db.Exec(read(t, fixture+"called/outbox/outbox.up.sql") + read(t, fixture+"called/rows.sql") +
		"SELECT setval('outbox_position_seq', 100); UPDATE outbox SET position = DEFAULT;" + // both dumps start at 1
		read(t, fixture+"wired/rows.sql") + "UPDATE outbox SET retry_at = '2000-01-01' WHERE retry_at IS NOT NULL")
	must(t, err)
	env := []string{"DSN=" + dsn, "REDIS_SOCKET=" + socket}

	run(t, wired, env, "go", "run", "./cmd/importer")
	expectValue(t, db, "SELECT count(published_at) FROM outbox", "2")
	wantAll(t, run(t, wired, nil, "redis-cli", "-s", socket, "XRANGE", "orders", "-", "+"), "i1", "i2")

	run(t, called, env, "go", "run", ".")
	expectValue(t, db, "SELECT count(published_at) FROM outbox", "4")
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

// TestUpgradedServicesShareTable regenerates two services with the same routes. Neither may send a new
// row of the other, but the earlier release must send it after a rollback.
func TestUpgradedServicesShareTable(t *testing.T) {
	t.Parallel()
	const fixture = "../compat/testdata/v5/wired"
	socket := redis(t)
	if socket == "" {
		t.Skip("Redis is not installed")
	}
	dir := copyFixture(t, fixture)
	write(t, filepath.Join(dir, "app", "driver.go"), "package app\n"+importDriver)
	run(t, dir, nil, "go", "build", "-o", "old", "./cmd/importer")
	run(t, dir, nil, build(t), "scaffold", "outbox", "-wire")
	run(t, dir, nil, "go", "build", "-o", "new", "./cmd/importer")
	replaceIn(t, filepath.Join(dir, "outbox", "settings.go"), `"example.org/wired/outbox"`, `"example.org/wired"`)
	run(t, dir, nil, build(t), "scaffold", "outbox", "-wire")
	run(t, dir, nil, "go", "build", "-o", "other", "./cmd/importer")

	db, dsn := shopDatabase(t, "postgres", servers.Postgres(t))
	_, err := db.Exec(read(t, fixture+"/migrations/0002_create_outbox.up.sql"))
	must(t, err)
	env := []string{"DSN=" + dsn, "REDIS_SOCKET=" + socket}
	const sent = "SELECT count(published_at) FROM outbox"
	run(t, dir, env, "./new", "i1")
	expectValue(t, db, sent, "1")
	_, err = db.Exec("UPDATE outbox SET published_at = NULL")
	must(t, err)
	run(t, dir, env, "./other")
	expectValue(t, db, sent, "0")
	run(t, dir, env, "./old")
	expectValue(t, db, sent, "1")

	// Release 0.6 stored the owner after the envelope.
	_, err = db.Exec("DELETE FROM outbox;" + read(t, "../compat/testdata/v6/upgraded/rows.sql") + "UPDATE outbox SET retry_at = NULL")
	must(t, err)
	run(t, dir, env, "./other")
	expectValue(t, db, sent, "0")
}

const importDriver = "\nimport _ \"github.com/jackc/pgx/v5/stdlib\"\n"

// copyFixture returns a copy of a fixture with this module's requirements. The edits are flags of go mod edit.
func copyFixture(t *testing.T, fixture string, edits ...string) string {
	dir, pinned := t.TempDir(), module(t)
	must(t, os.CopyFS(dir, os.DirFS(fixture)))
	run(t, pinned, nil, "go", append([]string{"mod", "edit", "-module=example.org/wired"}, edits...)...)
	run(t, pinned, nil, "cp", "go.mod", "go.sum", dir)
	return dir
}

// regenerate wires a copy of a fixture again, builds it as ./new, and returns its directory.
func regenerate(t *testing.T, fixture string, edits ...string) string {
	dir := copyFixture(t, fixture, edits...)
	write(t, filepath.Join(dir, "driver.go"), "package main\n"+importDriver)
	run(t, dir, nil, build(t), "scaffold", "outbox", "-wire", "-force")
	run(t, dir, nil, "go", "build", "-o", "new", ".")
	return dir
}

func upgradeDatabase(t *testing.T, kind string) (*sql.DB, string) {
	switch kind {
	case "postgres":
		return shopDatabase(t, kind, servers.Postgres(t))
	case "mysql":
		return shopDatabase(t, kind, "")
	}
	dsn := filepath.Join(t.TempDir(), "db") + "?_pragma=busy_timeout(10000)"
	db, err := sql.Open("sqlite", dsn)
	must(t, err)
	t.Cleanup(func() { db.Close() })
	return db, dsn
}
