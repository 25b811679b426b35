package scaffold_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"

	generator "github.com/deliverylint/deliverylint/internal/fix/scaffold"
	"github.com/deliverylint/deliverylint/test/servers"
)

// generateCore writes the package that a fix would write, and the helpers of the generated tests.
func generateCore(t *testing.T, pkg, db, driver string) {
	spec := generator.Spec{Kind: "outbox", Package: "outbox", DB: db, Driver: driver, Broker: "custom", Routes: "outbox-call:example/com/written/"}
	for _, spec.Core = range []bool{true, false} {
		files, err := generator.Render(spec)
		must(t, err)
		for _, f := range files {
			if spec.Core || f.Name == "db_test.go" {
				write(t, filepath.Join(pkg, f.Name), string(f.Data))
			}
		}
	}
	write(t, filepath.Join(pkg, "outbox_test.go"), `package outbox
import ("crypto/rand"; "strings")
func randomName() (string, error) { return strings.ToLower(rand.Text()), nil }`)
}

// TestCoreRelay runs the relay of a fix, and again after scaffold has added the rest of the package.
func TestCoreRelay(t *testing.T) {
	t.Parallel()
	env := []string{"TEST_DATABASE_URL=" + servers.Postgres(t, "default_transaction_isolation=serializable"), "TEST_MYSQL_DSN=" + servers.MariaDB(t)}
	for _, name := range []string{"postgres-pgx", "postgres-bun", "mysql-gorm", "sqlite-sql"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			db, driver, _ := strings.Cut(name, "-")
			dir, longAgo := module(t), "'2001-01-01'"
			if db == "sqlite" {
				longAgo = "1"
			}
			pkg := filepath.Join(dir, "outbox")
			generateCore(t, pkg, db, driver)
			install(t, pkg, "core/order_test.go", "LONG_AGO", longAgo)
			run(t, pkg, env, "go", "test", "-vet=off")
			run(t, dir, nil, build(t), "./...")
			if driver != "bun" {
				run(t, dir, nil, build(t), "scaffold", "outbox", "-force")
				run(t, pkg, env, "go", "test", "-vet=off", "-run", "Core")
			}
		})
	}
}

// TestCoreBacklog checks that the work for each message does not grow with the backlog.
func TestCoreBacklog(t *testing.T) {
	t.Parallel()
	pkg := filepath.Join(module(t), "outbox")
	generateCore(t, pkg, "postgres", "sql")
	install(t, pkg, "core/cost_test.go")
	t.Log(run(t, pkg, []string{"TEST_DATABASE_URL=" + servers.Postgres(t)}, "go", "test", "-vet=off", "-v"))
}

func TestThroughputOfCore(t *testing.T) {
	if !*measure {
		t.Skip("make relay measures")
	}
	pkg := filepath.Join(module(t), "outbox")
	generateCore(t, pkg, "postgres", "pgx")
	install(t, pkg, "core/rate_test.go")
	env := []string{"TEST_DATABASE_URL=" + servers.Postgres(t, "fsync=on"), "NATS_URL=" + newEventStream(t).url}
	out := run(t, pkg, env, "go", "test", "-vet=off", "-bench", "Core", "-benchtime", "20000x")
	m := rate.FindStringSubmatch(out)
	if m == nil {
		t.Fatalf("no figure in\n%s", out)
	}
	t.Logf("relay of a fix, PostgreSQL by pgx to JetStream: %s rows/s", m[1])
}

// TestFixedCommands fixes two commands that build one service with different subjects.
func TestFixedCommands(t *testing.T) {
	t.Parallel()
	tool, dir, s := build(t), module(t), newEventStream(t)
	install(t, filepath.Join(dir, "orders"), "core/orders.go")
	install(t, filepath.Join(dir, "live"), "core/command.go", "\treturn nil", "\tif db != nil {\n\t\tdefer db.Close()\n\t}\n\treturn nil")
	install(t, filepath.Join(dir, "backfill"), "core/command.go", "events.live", "events.backfill", "\treturn nil", "\tos.Exit(0)\n\treturn nil")
	before := countLines(t, dir)
	run(t, dir, nil, tool, "-fix", "-unsafe-fixes", "./...")
	if added := countLines(t, dir) - before; added > 560 {
		t.Errorf("the fix has added %d lines", added)
	}
	run(t, dir, nil, tool, "-strict", "./...")
	run(t, dir, nil, "go", "build", "-o", "bin/", "./...")
	db, dsn := shopDatabase(t, "postgres", servers.Postgres(t))
	_, err := db.Exec(read(t, filepath.Join(dir, "outbox", "outbox.up.sql")))
	must(t, err)
	env := []string{"DSN=" + dsn, "NATS_URL=" + s.url}

	run(t, dir, env, "bin/live", "1", "huge", "2", "3")
	const first = "events.live=1 events.live=2 events.live=3"
	s.expect(t, first)
	expectValue(t, db, "SELECT count(parked_at) FROM outbox", "1")

	const resend = "UPDATE outbox SET published_at = NULL WHERE position = 1 RETURNING position"
	expectValue(t, db, resend, "1")
	run(t, dir, env, "bin/backfill", "4")
	s.expect(t, first+" events.backfill=4")

	// The concurrent relay of the whole package sends the rows of the core.
	run(t, dir, nil, tool, "scaffold", "outbox")
	run(t, dir, nil, tool, "./...")
	replaceIn(t, filepath.Join(dir, "orders", "relay.go"), "relay.RunInOrder(", "relay.Run(")
	run(t, dir, env, "go", "run", "./live")
	s.expect(t, first+" events.backfill=4 events.live=1")
}

// TestFixedSQLite checks that the writes of a service, whose DSN has no options, do not fail beside its relay.
func TestFixedSQLite(t *testing.T) {
	t.Parallel()
	dir, s := module(t), newEventStream(t)
	install(t, dir, "core/sqlite.go")
	run(t, dir, nil, build(t), "-fix", "-unsafe-fixes", "./...")
	env := []string{"DB=" + filepath.Join(dir, "shop.db"), "NATS_URL=" + s.url, "NOTE=\xe9"} // JSON would change it
	run(t, dir, env, "go", "run", ".", read(t, filepath.Join(dir, "outbox", "outbox.up.sql")))
	var want []string
	for i := range 300 {
		want = append(want, fmt.Sprintf("events.placed=%d\xe9", i))
	}
	s.expect(t, strings.Join(want, " "))
}

// TestLargestFix counts the lines that the longest combination adds: SQLite, gorm, AMQP with stored
// properties, and a transaction in a context.
func TestLargestFix(t *testing.T) {
	t.Parallel()
	dir := module(t)
	install(t, dir, "core/largest.go")
	cmd := exec.Command(build(t), "-fix", "-unsafe-fixes", "-diff", "./...")
	cmd.Dir = dir
	out, _ := cmd.CombinedOutput() // a diff has the exit code 1
	if added := strings.Count(string(out), "\n+") - strings.Count(string(out), "\n+++"); added < 200 || added > 600 {
		t.Errorf("the fix adds %d lines:\n%s", added, out)
	}
}

// TestFixedClients covers the clients whose publish a relay cannot simply repeat.
func TestFixedClients(t *testing.T) {
	t.Parallel()
	dir := module(t)
	must(t, os.Remove(filepath.Join(dir, ".deliverylint.yml")))
	install(t, dir, "core/clients.go")
	run(t, dir, nil, build(t), "-fix", "-unsafe-fixes", "./...")
	run(t, dir, nil, "go", "build", "-o", "service", ".")
	db, dsn := shopDatabase(t, "postgres", servers.Postgres(t))
	_, err := db.Exec(read(t, filepath.Join(dir, "outbox", "outbox.up.sql")))
	must(t, err)
	expect := func(sentAndParked string, args ...string) {
		t.Helper()
		t.Log(run(t, dir, []string{"DSN=" + dsn}, "./service", args...))
		expectValue(t, db, "SELECT count(published_at) || ' ' || count(parked_at) FROM outbox", sentAndParked)
	}

	cluster, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(1, "a"))
	must(t, err)
	defer cluster.Close()
	expect("2 1", "kafka", cluster.ListenAddrs()[0], "a=2", "a=oversized", "a=3")

	// A message for a missing exchange closes the channel at each attempt, and holds back the others until it is parked.
	rabbit := servers.RabbitMQ(t)
	expect("2 1", "amqp", rabbit, "deleted=4", "amq.direct=5", "amq.direct=6")
	expectValue(t, db, "UPDATE outbox SET parked_at = now() WHERE last_error LIKE '%NOT_FOUND%' RETURNING attempts > 1", "true")
	expect("4 2", "amqp", rabbit)
}

// TestOldGoLine fixes a module whose go.mod omits indirect requirements,
// and whose version of pgx has no Pool.Ping.
func TestOldGoLine(t *testing.T) {
	t.Parallel()
	tool, dir := build(t), t.TempDir()
	must(t, os.CopyFS(dir, os.DirFS("testdata/oldgoline")))
	write(t, filepath.Join(dir, "go.mod"), "module example.com/photos\n\ngo 1.16\n\nrequire (\n\tgithub.com/jackc/pgx/v4 v4.1.2\n\tgithub.com/rabbitmq/amqp091-go v1.16.0\n)\n")
	run(t, dir, nil, "go", "mod", "tidy")
	wantAll(t, run(t, dir, nil, tool, "-fix", "-unsafe-fixes", "./..."), "1 finding fixed")
	run(t, dir, nil, "go", "list", "-deps", "./...")
}
