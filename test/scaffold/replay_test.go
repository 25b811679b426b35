package scaffold_test

import (
	"path/filepath"
	"testing"

	"github.com/deliverylint/deliverylint/test/servers"
)

// TestClaimedHeader checks that the inbox claims only the relay's header, and only with the digest of its message.
func TestClaimedHeader(t *testing.T) {
	t.Parallel()
	tool, dir := build(t), module(t)
	install(t, dir, "replay/main.go")
	run(t, dir, nil, tool, "scaffold", "inbox", "-db", "postgres", "-driver", "sql")
	lint(tool, dir, "-fix", "-unsafe-fixes", "./...")
	db, dsn := shopDatabase(t, "postgres", servers.Postgres(t))
	_, err := db.Exec("CREATE TABLE wallets AS SELECT 'a' AS id, 0 AS balance;" + read(t, filepath.Join(dir, "inbox", "inbox.up.sql")))
	must(t, err)
	run(t, dir, []string{"DSN=" + dsn, "NATS_URL=" + jetStream(t)}, "go", "run", ".")
	expectValue(t, db, "SELECT balance FROM wallets", "500")
}

func TestInboxWithOldGorm(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	write(t, filepath.Join(dir, "go.mod"), "module example.com/old\n\ngo 1.26.0\n\nrequire (\n\tgorm.io/gorm v1.21.8\n\tgithub.com/go-sql-driver/mysql v1.10.1\n)\n")
	run(t, dir, nil, build(t), "scaffold", "inbox", "-db", "mysql", "-driver", "gorm")
	run(t, dir, nil, "go", "mod", "tidy")
	run(t, dir, nil, "go", "build", "./...")
}
