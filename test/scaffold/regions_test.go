package scaffold_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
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
	out, _ := exec.Command(tool, append([]string{"-C", dir}, args...)...).CombinedOutput()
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
	tool := build(t)
	dir := regionModule(t, tool, "sqlc", "pgx")
	out := lint(tool, dir, "-fix", "-unsafe-fixes", "./...")
	if strings.Count(out, "no fix: ") != 3 || strings.Count(out, "uses SendBatch, which would bypass the transaction") != 2 {
		t.Errorf("want only the two batches and the callback declined:\n%s", out)
	}
	wantAll(t, read(t, filepath.Join(dir, "db", "store.go")), "New(dbtx.Route[DBTX](pool))")
	wantAll(t, read(t, filepath.Join(dir, "main.go")), `inbox.Do(ctx, "example.com/written.ship/AddShipment"`,
		"store.AddShipment(txCtx, id)")
	wantAll(t, out, "is a function value without a context parameter")
}

func TestGormPlugin(t *testing.T) {
	tool := build(t)
	out := lint(tool, regionModule(t, tool, "plugin", "gorm"), "-fix", "-unsafe-fixes", "-diff", "./...")
	if strings.Count(out, "installs a gorm plugin") != 2 || strings.Contains(out, "+++") {
		t.Errorf("want the producer and the handler declined:\n%s", out)
	}
}

// TestUnsetMessageID covers a handler whose producer leaves MessageId empty.
func TestUnsetMessageID(t *testing.T) {
	tool := build(t)
	dir := regionModule(t, tool, "unsetid", "sql")
	name := filepath.Join(dir, "main.go")
	replace := func(old, new string) { write(t, name, strings.Replace(read(t, name), old, new, 1)) }
	wantAll(t, lint(tool, dir, "-fix", "-unsafe-fixes", "./..."), "never sets MessageId")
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
	dir := module(t)
	run(t, dir, nil, build(t), "scaffold", "inbox", "-db", "sqlite", "-driver", "sql", "-dir", "inbox")
	install(t, filepath.Join(dir, "dbtx"), "regions/sqlite_test.go")
	run(t, dir, nil, "go", "test", "-vet=off", "./dbtx", "./inbox")
}

// TestReplacedDBTx checks that code which the previous release fixed builds with the current dbtx.
func TestReplacedDBTx(t *testing.T) {
	tool, dir := build(t), t.TempDir()
	must(t, os.CopyFS(dir, os.DirFS("../compat/testdata/v2/wired")))
	must(t, os.RemoveAll(filepath.Join(dir, "dbtx")))
	run(t, dir, nil, tool, "scaffold", "inbox", "-force", "-db", "postgres", "-driver", "sql", "-dir", "inbox")
	run(t, dir, nil, "go", "build", "./orders", "./credits", "./outbox")
}
