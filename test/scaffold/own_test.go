package scaffold_test

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/test/servers"
)

// ownModule returns a module whose publisher uses a client without a template.
func ownModule(t *testing.T, hazard string) string {
	dir := module(t)
	write(t, filepath.Join(dir, ".deliverylint.yml"), "functions:\n  (example.com/platform.Client).Send: {kind: publish}\n")
	install(t, dir, "own/main.go", "// A hazard goes here.", hazard)
	install(t, filepath.Join(dir, "platform"), "own/vendor.go")
	write(t, filepath.Join(dir, "platform", "go.mod"), "module example.com/platform\n\ngo 1.22\n")
	run(t, dir, nil, "go", "mod", "edit", "-require=example.com/platform@v0.0.0", "-replace=example.com/platform=./platform")
	return dir
}

// TestOwnPublisher wires the service's own publisher, and runs the fixed program.
func TestOwnPublisher(t *testing.T) {
	t.Parallel()
	tool, dir := build(t), ownModule(t, "")
	install(t, dir, "own/typed.go")
	wantAll(t, lint(tool, dir, "-plan", "./..."), "to enable a fix:", " scaffold outbox -wire")
	run(t, dir, nil, tool, "scaffold", "outbox", "-wire")
	wantAll(t, run(t, dir, nil, tool, "-fix", "-unsafe-fixes", "./..."), "returns nil only once the broker has the message")
	wantAll(t, run(t, dir, nil, tool, "scaffold", "outbox", "-wire"), "Nothing to change.")
	run(t, dir, nil, tool, "scaffold", "outbox", "-wire", "-force")
	run(t, dir, nil, "go", "build", "-o", "service", ".")

	db, dsn := shopDatabase(t, "postgres", servers.Postgres(t))
	s := newEventStream(t)
	env := []string{"DSN=" + dsn, "NATS_URL=" + s.url}
	run(t, dir, env, "./service", "without a table")
	_, err := db.Exec(read(t, filepath.Join(dir, "outbox", "outbox.up.sql")))
	must(t, err)
	run(t, dir, env, "./service", "1", "1", "2")
	s.expect(t, "events.placed=t\xff:1 events.placed=t\xff:2")
	expectValue(t, db, "SELECT string_agg(id, ' ' ORDER BY id) FROM orders", "1 2")

	s = newEventStream(t)
	run(t, dir, []string{"DSN=" + dsn, "NATS_URL=" + s.url}, "./service")
	s.expect(t, `events.any=:{"Count":255,"Gift":true,"Delta":-4611686018427387904} events.typed=:"\xff",`+
		`[{255 true -4611686018427387904} {0 false 0}],[]int{},[]int(nil),0,map[[1 2]:0.1],[ ],2030-01-02T03:04:05.000000006+01:00`)
	expectValue(t, db, "SELECT count(published_at) || ' ' || count(DISTINCT type) FROM outbox", "4 2")
}

// TestSharedPublisher wires a publisher of another module, in a service that supports two databases.
func TestSharedPublisher(t *testing.T) {
	t.Parallel()
	tool, dir := build(t), ownModule(t, "")
	install(t, dir, "own/shared.go")
	// The calls of the declared Send are not followed, so it appears to send at once through the same client.
	write(t, filepath.Join(dir, ".deliverylint.yml"), read(t, filepath.Join(dir, ".deliverylint.yml"))+unordered)
	install(t, filepath.Join(dir, "platform"), "own/vendor.go", "// A hazard goes here.", `n.Subject, _ = n.Details["subject"].(string)`)
	wantAll(t, lint(tool, dir, "-plan", "./..."), "details cannot be stored and restored")
	install(t, filepath.Join(dir, "platform"), "own/vendor.go")
	run(t, dir, nil, tool, "scaffold", "outbox", "-wire", "-db", "postgres")
	run(t, dir, nil, tool, "-fix", "-unsafe-fixes", "./...")
	run(t, dir, nil, "go", "build", "-o", "service", ".")

	db, dsn := shopDatabase(t, "postgres", servers.Postgres(t))
	_, err := db.Exec(read(t, filepath.Join(dir, "outbox", "outbox.up.sql")))
	must(t, err)
	for driver, dsn := range map[string]string{"pgx": dsn, "sqlite": filepath.Join(dir, "shop.db")} {
		s := newEventStream(t)
		out := run(t, dir, []string{"DRIVER=" + driver, "DSN=" + dsn, "NATS_URL=" + s.url}, "./service")
		s.expect(t, `events.shared={"Notice":{"Details":{"at":"1970-01-01T00:00:00Z","n":4611686018427387905,"none":null}}}`)
		if strings.Contains(out, "not started") != (driver == "sqlite") {
			t.Errorf("with %s, the output is %q", driver, out)
		}
	}
	expectValue(t, db, "SELECT count(published_at) FROM outbox", "1")
}

// TestTypedEventsDeclined covers arguments that would not survive being stored.
func TestTypedEventsDeclined(t *testing.T) {
	t.Parallel()
	tool, dir := build(t), ownModule(t, "")
	install(t, dir, "own/typed.go", "// A hazard goes here.", "o.At = time.Now()", "json.Marshal(event)", "json.Marshal(fmt.Sprint(event))")
	wantAll(t, run(t, dir, nil, tool, "scaffold", "outbox", "-wire", "-dry-run"), "can fix 0 of", "events.Placed changes o", "is not known to use it only for json.Marshal")
	install(t, dir, "own/typed.go", "Absent []int", "Absent []int\nhidden int")
	wantAll(t, run(t, dir, nil, tool, "scaffold", "outbox", "-wire", "-dry-run"), "no interface, function or unexported field")
}

// TestOwnPublisherDeclined covers publishers that would behave differently in the relay.
func TestOwnPublisherDeclined(t *testing.T) {
	t.Parallel()
	tool := build(t)
	for hazard, reason := range map[string]string{
		`tenant, _ = ctx.Value("tenant").(string)`: "see the call of ctx.Value",
		`tenant = platform.Tenant(ctx)`:            "see the call of platform.Tenant",
		`go b.client.Send(ctx, &platform.Event{})`: "may do more than build one message and send it",
	} {
		out := lint(tool, ownModule(t, hazard), "-plan", "./...")
		if !strings.Contains(out, reason) || strings.Contains(out, "-wire") {
			t.Errorf("want %q in place of -wire:\n%s", reason, out)
		}
	}
}

// TestDroppingPublisherDeclined checks that no relay gets a publisher that takes a missing client for success.
func TestDroppingPublisherDeclined(t *testing.T) {
	t.Parallel()
	const hazard, reason = "if b.client == nil {\n\t\treturn nil\n\t}", "bus.Publish may report success without sending"
	tool, dir := build(t), ownModule(t, hazard)
	wantAll(t, lint(tool, dir, "scaffold", "outbox", "-wire"), "nothing was written", reason)

	// The hazard may also come after the wiring.
	dir = ownModule(t, "// Later.")
	run(t, dir, nil, tool, "scaffold", "outbox", "-wire")
	replaceIn(t, filepath.Join(dir, "main.go"), "// Later.", hazard)
	wantAll(t, lint(tool, dir, "-plan", "./..."), "no automatic fix", reason)
}

// TestOwnPublisherWithoutFinding checks that the command does not blame the method.
func TestOwnPublisherWithoutFinding(t *testing.T) {
	t.Parallel()
	dir := ownModule(t, "")
	replaceIn(t, filepath.Join(dir, "main.go"), "INSERT INTO orders (id) VALUES ($1)", "SELECT $1")
	wantAll(t, lint(build(t), dir, "scaffold", "outbox", "-wire"), "wrapped only for a publishoutsidetx finding")
}
