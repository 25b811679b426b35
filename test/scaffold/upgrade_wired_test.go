package scaffold_test

import (
	"database/sql"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	_ "modernc.org/sqlite"

	"github.com/deliverylint/deliverylint/test/servers"
)

// TestUpgradeFromV2 leaves rows waiting with the programs in testdata/v2, regenerates them,
// and checks that the rows are delivered in order. Commit 2b3f980 wired and fixed those
// programs, which were testdata/relayed/main.go.txt; do not edit them.
func TestUpgradeFromV2(t *testing.T) {
	tool := build(t)
	for _, kind := range []string{"postgres", "mysql", "sqlite"} {
		t.Run(kind, func(t *testing.T) {
			db, dsn := upgradeDatabase(t, kind)
			dir := module(t)
			must(t, os.CopyFS(dir, os.DirFS(filepath.Join("testdata", "v2", kind))))
			must(t, os.CopyFS(filepath.Join(dir, "dbtx"), os.DirFS(filepath.Join("testdata", "v2", "dbtx"))))
			_, err := db.Exec("DROP TABLE IF EXISTS orders; CREATE TABLE orders (id text);" + read(t, filepath.Join(dir, "outbox", "outbox.up.sql")))
			must(t, err)
			s := newEventStream(t)
			env := []string{"DSN=" + dsn, "NATS_URL=" + s.url}

			// The old program exits without stopping its relay, which could not get past the first message either.
			run(t, dir, nil, "go", "build", "-ldflags=-s -w", "-o", "old", "./orders")
			run(t, dir, env, "./old", "events.a=huge", "events.a=1", "events.b=2")
			s.expect(t, "")

			if out, err := exec.Command(tool, "scaffold", "outbox", "-wire", "-C", dir).CombinedOutput(); err == nil || !strings.Contains(string(out), "regenerate it with -force") {
				t.Errorf("without -force: %v\n%s", err, out)
			}
			run(t, dir, nil, tool, "scaffold", "outbox", "-wire", "-force")
			run(t, dir, nil, "go", "build", "-ldflags=-s -w", "-o", "new", "./orders")
			_, err = db.Exec("UPDATE outbox SET retry_at = NULL") // in place of waiting for the retry
			must(t, err)
			run(t, dir, env, "./new", "events.a=3")
			s.expect(t, "events.a=1 events.b=2 events.a=3")
			expectValue(t, db, "SELECT count(parked_at) FROM outbox", "1")
		})
	}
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
