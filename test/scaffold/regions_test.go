package scaffold_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/test/servers"
)

// regionModule copies a program of testdata/regions, and generates its inbox.
func regionModule(t *testing.T, tool, name, driver string) string {
	dir := module(t)
	write(t, filepath.Join(dir, ".deliverylint.yml"), "")
	must(t, os.CopyFS(dir, os.DirFS(filepath.Join("testdata", "regions", name))))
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

// TestSqlcStore covers a store that embeds the generated queries.
func TestSqlcStore(t *testing.T) {
	t.Parallel()
	tool := build(t)
	dir := regionModule(t, tool, "sqlc", "pgx")
	out := lint(tool, dir, "-plan", "-fix", "-unsafe-fixes", "./...")
	if strings.Count(out, "no automatic fix: ") != 1 || !strings.Contains(out, "uses SendBatch, which would bypass the transaction") {
		t.Errorf("want only the batch declined:\n%s", out)
	}
	wantAll(t, read(t, filepath.Join(dir, "db", "store.go")), "New(dbtx.Route[DBTX](pool))")
	wantAll(t, read(t, filepath.Join(dir, "main.go")), `inbox.Do(inbox.OnDefault(ctx), "example.com/written.ship/AddShipment"`,
		"inbox.SetDefault(pool)", "store.AddShipment(ctx, string(msg.Data()))")
	run(t, dir, nil, "go", "vet", "./...")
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

// TestKafkaFix checks that a consumer's ID survives a topic that is created again.
func TestKafkaFix(t *testing.T) {
	t.Parallel()
	tool := build(t)
	wantAll(t, lint(tool, regionModule(t, tool, "kafka", "sql"), "-fix", "-unsafe-fixes", "-diff", "./..."),
		"r.Topic, r.Partition, r.Offset, r.Timestamp.UnixNano()")
}

func TestGormPlugin(t *testing.T) {
	t.Parallel()
	tool := build(t)
	out := lint(tool, regionModule(t, tool, "plugin", "gorm"), "-plan", "-fix", "-unsafe-fixes", "./...")
	if !strings.Contains(out, "installs a gorm plugin") || strings.Contains(out, "fixed in") {
		t.Errorf("want the handler declined:\n%s", out)
	}
}

// TestUnsetMessageID covers a handler whose producer leaves MessageId empty.
func TestUnsetMessageID(t *testing.T) {
	t.Parallel()
	tool := build(t)
	dir := regionModule(t, tool, "unsetid", "sql")
	name := filepath.Join(dir, "main.go")
	replace := func(old, new string) { write(t, name, strings.Replace(read(t, name), old, new, 1)) }
	wantAll(t, lint(tool, dir, "-enable", "missinginbox", "-plan", "-fix", "-unsafe-fixes", "./..."), "never sets MessageId")
	if strings.Contains(read(t, name), "inbox.") {
		t.Fatalf("an empty ID is claimed:\n%s", read(t, name))
	}

	replace("Publishing{", "Publishing{MessageId: id, ")
	lint(tool, dir, "-enable", "missinginbox", "-fix", "-unsafe-fixes", "./...")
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
