package scaffold_test

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/go-sql-driver/mysql"

	"github.com/deliverylint/deliverylint/test/fixtures"
	"github.com/deliverylint/deliverylint/test/servers"
)

// TestUpgradeFromV1 fills tables with the packages in testdata/v1, follows the upgrade
// steps, and checks that no message is lost or repeated. Commit e1df510 generated those
// packages; do not edit them.
func TestUpgradeFromV1(t *testing.T) {
	t.Parallel()
	tool := build(t)
	t.Run("postgres", func(t *testing.T) {
		dsn := servers.Postgres(t)
		if dsn == "" {
			t.Skip("no PostgreSQL")
		}
		u := newUpgrade(t, "v1", "postgres", "pgx", dsn, "DRIVER", "github.com/jackc/pgx/v5/stdlib")
		u.expect("", "old", "exec", "CREATE SCHEMA upgrade_test")
		defer u.expect("", "old", "exec", "DROP SCHEMA upgrade_test CASCADE")
		u.dsn += "&search_path=upgrade_test"
		u.check(tool)
	})
	t.Run("mysql", func(t *testing.T) {
		dsn := servers.MariaDB(t)
		if dsn == "" {
			t.Skip("no MariaDB")
		}
		u := newUpgrade(t, "v1", "mysql", "mysql", dsn, "DRIVER", "github.com/go-sql-driver/mysql")
		u.expect("", "old", "exec", "CREATE DATABASE upgrade_test")
		defer u.expect("", "old", "exec", "DROP DATABASE upgrade_test")
		config, err := mysql.ParseDSN(dsn)
		must(t, err)
		config.DBName, config.MultiStatements = "upgrade_test", true
		u.dsn = config.FormatDSN()
		u.check(tool)

		u.expect("false", "old", "handle", "a1 ")
		u.apply("inbox/inbox.upgrade.sql")
		u.dsn += "&clientFoundRows=true"
		u.expect("false false true", "new", "handle", "a1", longID, "a1 ")
	})
	t.Run("sqlite", func(t *testing.T) {
		dsn := filepath.Join(t.TempDir(), "db") + "?_pragma=busy_timeout(10000)"
		newUpgrade(t, "v1", "sqlite", "sqlite", dsn, "DRIVER", "modernc.org/sqlite", "r := outbox.NewRelay", "r, _ := outbox.NewRelay").check(tool)
	})
}

// TestUpgradeToOwners starts from the packages in testdata/v17, whose rows name no owner. Commit 654814207
// generated them; do not edit them.
func TestUpgradeToOwners(t *testing.T) {
	t.Parallel()
	_, dsn := shopDatabase(t, "postgres", servers.Postgres(t))
	u := newUpgrade(t, "v17", "postgres", "pgx", dsn, "DRIVER", "github.com/jackc/pgx/v5/stdlib")
	u.apply("outbox/outbox.up.sql")
	u.apply("inbox/inbox.up.sql")
	u.expect("true true true", "old", "handle", "a1", "b1", "b2")
	u.expect("a1", "old", "relay", "b")
	regenerate := func() {
		for _, kind := range []string{"outbox", "inbox"} {
			run(t, u.dir, nil, build(t), "scaffold", kind, "-broker", "nats", "-force")
		}
		run(t, u.dir, nil, "go", "build", "-o", "new")
	}
	regenerate()

	// Both versions run during a deployment, and after a rollback.
	u.expect("false false true", "new", "handle", "a1", "b2", "b3")
	u.expect("true", "old", "handle", "b4")
	u.expect("b1 b2 b3 b4", "new", "relay", "")
	u.expect("true", "new", "handle", "c1")
	u.expect("c1", "old", "relay", "")

	// A package keeps its waiting rows if its module gets another name.
	u.expect("true", "new", "handle", "d1")
	run(t, u.dir, nil, "go", "mod", "edit", "-module", "example.com/renamed")
	install(t, u.dir, "v1user.go", "DRIVER", "github.com/jackc/pgx/v5/stdlib", "example.com/written", "example.com/renamed")
	regenerate()
	u.expect("d1", "new", "relay", "")
}

// longID has the most characters, and almost the most bytes, that version 1 accepts.
var longID = "a" + strings.Repeat("\U0001F4E6", 254)

// An upgrade is a module with the packages of an earlier release and a program, "old", that uses them.
type upgrade struct {
	t                    *testing.T
	dir, db, driver, dsn string
}

func newUpgrade(t *testing.T, version, db, driver, dsn string, replacements ...string) *upgrade {
	dir := module(t)
	must(t, fixtures.Copy(dir, filepath.Join("testdata", version, db)))
	install(t, dir, "v1user.go", replacements...)
	run(t, dir, nil, "go", "build", "-o", "old")
	return &upgrade{t, dir, db, driver, dsn}
}

func (u *upgrade) check(tool string) {
	u.apply("outbox/outbox.up.sql")
	u.apply("inbox/inbox.up.sql")
	// Leave published rows, a refused row, and a row that waits behind it.
	u.expect("true true true true", "old", "handle", "a1", longID, "b1", "b2")
	u.expect("a1 "+longID, "old", "relay", "b")

	for kind, changed := range map[string]bool{"outbox": true, "inbox": u.db == "mysql"} {
		out := run(u.t, u.dir, nil, tool, "scaffold", kind, "-broker", "nats", "-force")
		if strings.Contains(out, "Found a version 1 "+kind) != changed {
			u.t.Errorf("the %s needs an upgrade = %t, but the output is:\n%s", kind, changed, out)
		}
	}
	run(u.t, u.dir, nil, "go", "build", "-o", "new")
	u.apply("outbox/outbox.upgrade.sql")

	// Both versions run during a deployment.
	u.expect("true", "old", "handle", "b3")
	u.expect("false false false true", "new", "handle", "a1", longID, "b3", "b4")
	u.expect("b1 b2 b3 b4", "new", "relay", "")
	u.expect("true", "new", "handle", "c1")
	u.expect("c1", "old", "relay", "")
}

func (u *upgrade) apply(migration string) {
	u.t.Helper()
	u.expect("", "old", "exec", read(u.t, filepath.Join(u.dir, migration)))
}

// expect runs a command of the program and compares the words it prints with want.
func (u *upgrade) expect(want, program string, args ...string) {
	u.t.Helper()
	out := run(u.t, u.dir, nil, filepath.Join(u.dir, program), append([]string{u.driver, u.dsn}, args...)...)
	if got := strings.Join(strings.Fields(out), " "); got != want {
		u.t.Fatalf("%s %q printed %q, want %q", program, args, got, want)
	}
}
