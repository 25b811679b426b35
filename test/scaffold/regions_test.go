package scaffold_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/test/servers"
)

// regionModule copies a program of testdata/regions, and generates its outbox and inbox.
func regionModule(t *testing.T, tool, name, driver string) string {
	dir := module(t)
	write(t, filepath.Join(dir, ".deliverylint.yml"), "")
	must(t, os.CopyFS(dir, os.DirFS(filepath.Join("testdata", "regions", name))))
	run(t, dir, nil, tool, "scaffold", "outbox", "-wire", "-db", "postgres", "-driver", driver, "-dir", "outbox")
	run(t, dir, nil, tool, "scaffold", "inbox", "-db", "postgres", "-driver", driver, "-dir", "inbox")
	return dir
}

// lint returns the output of a run that may have findings.
func lint(tool, dir string, args ...string) string {
	cmd := exec.Command(tool, append([]string{"-C", dir}, args...)...)
	cmd.Env = append(cmd.Environ(), "COLUMNS=10000") // so that no sentence is broken
	out, _ := cmd.CombinedOutput()
	return string(out)
}

func wantAll(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Fatalf("want %q in:\n%s", part, text)
		}
	}
}

// countWireAdvice counts the findings whose next step is to wire an outbox. It skips the steps
// of plans, since a repair by hand needs the outbox too.
func countWireAdvice(report string) int {
	return len(regexp.MustCompile(`(?m)^\s*(deliverylint (-C \S+ )?scaffold|to do:) .*-wire`).FindAllString(report, -1))
}

// TestSqlcStore covers a store that embeds the generated queries.
func TestSqlcStore(t *testing.T) {
	t.Parallel()
	tool := build(t)
	dir := regionModule(t, tool, "sqlc", "pgx")
	write(t, filepath.Join(dir, ".deliverylint.yml"), unordered)
	out := lint(tool, dir, "-plan", "-fix", "-unsafe-fixes", "./...")
	if strings.Count(out, "no automatic fix: ") != 2 || strings.Count(out, "uses SendBatch, which would bypass the transaction") != 2 {
		t.Errorf("want only the two batches declined:\n%s", out)
	}
	wantAll(t, read(t, filepath.Join(dir, "db", "store.go")), "New(dbtx.Route[DBTX](pool))", "AfterCreate func(ctx context.Context, id string) error")
	wantAll(t, read(t, filepath.Join(dir, "main.go")), `inbox.Do(inbox.OnDefault(ctx), "example.com/written.ship/AddShipment"`,
		"inbox.SetDefault(pool)", "store.AddShipment(ctx, id)", "announce(dbtx.Carry(callerCtx, ctx), id)")
	run(t, dir, nil, "go", "vet", "./...")
}

// TestCallbackInTests checks that a callback keeps its type if a test uses it, and that the
// finding says so before anything is generated.
func TestCallbackInTests(t *testing.T) {
	t.Parallel()
	dir := module(t)
	must(t, os.CopyFS(dir, os.DirFS("testdata/regions/sqlc")))
	write(t, filepath.Join(dir, ".deliverylint.yml"), unordered)
	write(t, filepath.Join(dir, "db", "store_test.go"), "package db\n\nvar _ = CreateOrderTxParams{}.AfterCreate\n")
	out := lint(build(t), dir, "-plan", "-enable", "publishoutsidetx", "./...")
	if wantAll(t, out, "would break the tests that use it", "uses SendBatch"); countWireAdvice(out) != 1 {
		t.Errorf("want -wire advised only for the finding that it repairs:\n%s", out)
	}
}

// TestHiddenPool checks that a duplicate skips the work of a handler that cannot name its pool.
func TestHiddenPool(t *testing.T) {
	t.Parallel()
	tool := build(t)
	prepare := func(old, new string) string {
		dir := module(t)
		must(t, os.CopyFS(dir, os.DirFS("testdata/regions/hidden")))
		write(t, filepath.Join(dir, "ledger", "ledger.go"), strings.Replace(read(t, filepath.Join(dir, "ledger", "ledger.go")), old, new, 1))
		write(t, filepath.Join(dir, ".deliverylint.yml"), "messages: {example.com/written.Event: {id: ID}}\n")
		run(t, dir, nil, tool, "scaffold", "inbox")
		return dir
	}
	wantAll(t, lint(tool, prepare("&Ledger{db}", "new(Ledger)"), "-plan", "./..."), "their pool is not known")

	dir := prepare("", "")
	run(t, dir, nil, tool, "-fix", "-unsafe-fixes", "./...")
	db, dsn := shopDatabase(t, "postgres", servers.Postgres(t))
	_, err := db.Exec("CREATE TABLE totals (id text, n int);" + read(t, filepath.Join(dir, "inbox", "inbox.up.sql")))
	must(t, err)
	if out := run(t, dir, []string{"DSN=" + dsn}, "go", "run", ".", "1", "1", "2"); out != "work work " {
		t.Errorf("got %q, want the work done twice", out)
	}
}

// TestKafkaFixes checks that the producer's fix states which order the relay keeps, and that
// the consumer's ID survives a second publish, and a topic that is created again.
func TestKafkaFixes(t *testing.T) {
	t.Parallel()
	tool := build(t)
	wantAll(t, lint(tool, regionModule(t, tool, "kafka", "sql"), "-fix", "-unsafe-fixes", "-diff", "./..."),
		"others may change places, even within a partition or a transaction", "r.Topic, r.Partition, r.Offset, r.Timestamp.UnixNano()", `string(h.Key) == "outbox-id"`)
}

func TestGormPlugin(t *testing.T) {
	t.Parallel()
	tool := build(t)
	out := lint(tool, regionModule(t, tool, "plugin", "gorm"), "-fix", "-unsafe-fixes", "-diff", "./...")
	if strings.Count(out, "installs a gorm plugin") != 2 || strings.Contains(out, "+++") {
		t.Errorf("want the producer and the handler declined:\n%s", out)
	}
}

// TestUnsetMessageID covers a handler whose producer leaves MessageId empty.
func TestUnsetMessageID(t *testing.T) {
	t.Parallel()
	tool := build(t)
	dir := regionModule(t, tool, "unsetid", "sql")
	name := filepath.Join(dir, "main.go")
	replace := func(old, new string) { write(t, name, strings.Replace(read(t, name), old, new, 1)) }
	wantAll(t, lint(tool, dir, "-plan", "-fix", "-unsafe-fixes", "./..."), "never sets MessageId")
	if strings.Contains(read(t, name), "inbox.") {
		t.Fatalf("an empty ID is claimed:\n%s", read(t, name))
	}

	replace("Publishing{", "Publishing{MessageId: id, ")
	lint(tool, dir, "-fix", "-unsafe-fixes", "./...")
	wantAll(t, read(t, name), "inbox.Do(inbox.On(ctx, s.db), ", "inbox.Once(")

	replace("MessageId: id, ", "")
	if out := lint(tool, dir, "-sites", "./..."); !strings.Contains(out, "unknown [message-id-unset]") || strings.Contains(out, "[claimed]") {
		t.Errorf("want no safe claim:\n%s", out)
	}
}

// TestSQLiteUnit checks that a unit which reads first can write after another connection has tried to.
func TestSQLiteUnit(t *testing.T) {
	t.Parallel()
	dir := module(t)
	write(t, filepath.Join(dir, "use.go"), "package use\n\nimport \"example.com/written/dbtx\"\n\nvar _ = (*dbtx.Unit).UseSavepoints\n")
	run(t, dir, nil, build(t), "scaffold", "inbox", "-db", "sqlite", "-driver", "sql", "-dir", "inbox")
	install(t, filepath.Join(dir, "dbtx"), "regions/sqlite_test.go")
	run(t, dir, nil, "go", "test", "-vet=off", "./dbtx", "./inbox")
}

// TestReplacedDBTx checks that code which the previous release fixed builds with the current dbtx.
func TestReplacedDBTx(t *testing.T) {
	t.Parallel()
	tool, dir := build(t), t.TempDir()
	must(t, os.CopyFS(dir, os.DirFS("../compat/testdata/v2/wired")))
	must(t, os.RemoveAll(filepath.Join(dir, "dbtx")))
	run(t, dir, nil, tool, "scaffold", "inbox", "-force", "-db", "postgres", "-driver", "sql", "-dir", "inbox")
	run(t, dir, nil, "go", "build", "./orders", "./credits", "./outbox")
}

// TestDeclinedUnits covers producers that a unit would break, or leave dependent on the broker.
func TestDeclinedUnits(t *testing.T) {
	t.Parallel()
	dir := module(t)
	must(t, os.CopyFS(dir, os.DirFS("testdata/regions/declined")))
	out := lint(build(t), dir, "-plan", "-enable", "publishoutsidetx", "./...")
	wantAll(t, out, "goes on after Scan has failed", "does not run if line 70 leaves the block first")
	if strings.Count(out, "no automatic fix: ") != 3 || countWireAdvice(out) != 0 {
		t.Errorf("want three findings that wiring would not repair:\n%s", out)
	}
}
