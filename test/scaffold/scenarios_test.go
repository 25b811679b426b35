package scaffold_test

import (
	"path/filepath"
	"strings"
	"testing"

	generator "github.com/deliverylint/deliverylint/internal/fix/scaffold"
	"github.com/deliverylint/deliverylint/test/servers"
)

// TestScenarios runs the failures that have stalled or reordered earlier relays, on real servers
// and with short timers.
func TestScenarios(t *testing.T) {
	t.Parallel()
	socket, rabbit, postgres := redis(t), servers.RabbitMQ(t), servers.Postgres(t)
	if socket == "" || rabbit == "" {
		t.Skip("Redis or RabbitMQ is not installed")
	}
	pkg := filepath.Join(module(t), "outbox")
	send := generator.Method{Title: "BusSend", Name: "Send"}
	send.Params = append(send.Params, "string", "[]byte")
	generateWired(t, pkg, generator.Options{
		Spec: generator.Spec{DB: "postgres", Driver: "sql"}, Complete: true,
		Clients: []generator.Client{{Name: generator.Own, Method: send}},
	}, generator.JetStream, generator.NATS, generator.CoreNATS, generator.AMQP, generator.Redis)
	replaceIn(t, filepath.Join(pkg, "settings.go"),
		"firstBackoff = time.Second", "firstBackoff = 100 * time.Millisecond",
		"maxBackoff   = 10 * time.Second", "maxBackoff = 400 * time.Millisecond",
		"3 * time.Minute", "time.Second", "10 * time.Second", "7 * time.Second",
		"= 1000", "= 20", "const maxAttempts = 0", `var maxAttempts = len(os.Getenv("STRICT"))`,
		"const strictOrder = false", `var strictOrder = os.Getenv("STRICT") != ""`, `"time"`, `"os"; "time"`)
	install(t, pkg, "scenarios/scenarios_test.go")
	run(t, pkg, nil, "go", "test", "-vet=off", "-c", "-o", "scenarios")

	db, dsn := shopDatabase(t, "postgres", postgres)
	_, err := db.Exec(read(t, filepath.Join(pkg, "outbox.up.sql")))
	must(t, err)
	env := []string{"DSN=" + dsn, "NATS_URL=" + sharedJetStream(t), "AMQP_URL=" + rabbit, "REDIS_SOCKET=" + socket}
	log := run(t, pkg, env, "./scenarios", "-test.parallel=30", "-test.skip=Strict")
	wantAll(t, log, "will be retried route=example.com/written/outbox:TestFullDestination_amqp", "topic=fullTestFull")
	run(t, pkg, append(env, "STRICT=1"), "./scenarios", "-test.parallel=30", "-test.run=Strict")
}

// replaceIn applies pairs of old and new text to a file. Each old text must occur.
func replaceIn(t *testing.T, file string, pairs ...string) {
	t.Helper()
	text := read(t, file)
	for i := 0; i < len(pairs); i += 2 {
		wantAll(t, text, pairs[i])
	}
	write(t, file, strings.NewReplacer(pairs...).Replace(text))
}

// TestRowsKeepTheirDestination wires two services that differ only in their module path and queue,
// and share a database. It then adds a call of Enqueue for another client to one.
func TestRowsKeepTheirDestination(t *testing.T) {
	t.Parallel()
	tool, socket := build(t), redis(t)
	if socket == "" {
		t.Skip("Redis is not installed")
	}
	service := func(name string) string {
		dir := module(t)
		run(t, dir, nil, "go", "mod", "edit", "-module=example.com/"+name)
		install(t, filepath.Join(dir, "server"), "scenarios/main.go", "QUEUE", name)
		run(t, dir, nil, tool, "scaffold", "outbox", "-wire")
		return dir
	}
	orders, invoices := service("orders"), service("invoices")
	run(t, orders, nil, tool, "-fix", "-unsafe-fixes", "./...")
	if out := run(t, orders, nil, tool, "scaffold", "outbox", "-wire"); strings.Contains(out, "not wired") {
		t.Errorf("the second run warns of a call within the wired method:\n%s", out)
	}
	db, dsn := shopDatabase(t, "postgres", servers.Postgres(t))
	_, err := db.Exec(read(t, filepath.Join(orders, "outbox", "outbox.up.sql")))
	must(t, err)

	up, down := []string{"DSN=" + dsn, "REDIS_SOCKET=" + socket}, []string{"DSN=" + dsn, "REDIS_SOCKET=" + socket + ".absent"}
	wantAll(t, run(t, orders, down, "go", "run", "./server", "o1", "o2"),
		"stopped with unsent messages", "route=example.com/orders/outbox:server.main waiting=2")
	// The second row becomes one that an earlier version of a third service has stored.
	_, err = db.Exec("UPDATE outbox SET retry_at = NULL; UPDATE outbox SET type = 'server.main' WHERE payload = 'o2'")
	must(t, err)
	run(t, invoices, up, "go", "run", "./server")
	expectValue(t, db, "SELECT count(published_at) FROM outbox", "0")

	server := filepath.Join(orders, "server")
	replaceIn(t, filepath.Join(server, "main.go"), "// More goes here.",
		`outbox.UseRedis("ledger", redis.NewClient(&redis.Options{Network: "unix", Addr: os.Getenv("REDIS_SOCKET"), DB: 4}))
	log.Print(book(context.Background(), db))`)
	install(t, server, "scenarios/ledger.go", `Route: "ledger", `, "")
	wantAll(t, lint(tool, orders, "scaffold", "outbox", "-wire"), "ledger.go:17:12: nothing was written", "Route")
	install(t, server, "scenarios/ledger.go")
	run(t, orders, nil, tool, "scaffold", "outbox", "-wire")
	run(t, orders, up, "go", "run", "./server")
	if got := run(t, orders, nil, "redis-cli", "-s", socket, "LRANGE", "orders", "0", "-1"); got != "o1\n" {
		t.Errorf("the list has %q, want only o1", got)
	}
	wantAll(t, run(t, orders, nil, "redis-cli", "-s", socket, "-n", "4", "XRANGE", "entries", "-", "+"), "booked")
}
