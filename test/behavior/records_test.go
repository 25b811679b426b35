package behavior

import (
	"database/sql"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/deliverylint/deliverylint/test/servers"
)

// TestRecordFixes covers the repairs of duplicates that one command makes, without settings or a scaffold.
func TestRecordFixes(t *testing.T) {
	postgres := servers.Postgres(t, "fsync=off")
	if postgres == "" {
		t.Skip("PostgreSQL is not installed")
	}
	s := buildSuite(t, "records")
	if _, err := os.Stat(filepath.Join(s.dir, "dbtx")); err == nil {
		t.Error("the fix has generated package dbtx")
	}
	original, migrated := migrationsIn(t, filepath.Join("testdata", "records")), migrationsIn(t, s.dir)

	a1, a2, b1, b3 := credit("1", "a"), credit("2", "a"), credit("1", "b"), credit("3", "b")
	uuid1, uuid2 := credit("6ba7b812-9dad-11d1-80b4-00c04fd430c1", "a"), credit("6ba7b812-9dad-11d1-80b4-00c04fd430c2", "a")
	noFault := unchanged("no fault", accounts, "a=2/0 b=1/0", a1, a1, a2, b3)
	race := expect("at once", accounts, "a=2/0", "a=1/0", a1, a1)
	const name, withJobs = "SELECT name FROM profiles", "SELECT (" + accounts + ") || ' ' || count(*) FROM jobs"
	const parcel, packed, sent = "SELECT status FROM parcels", `{"ID": "a", "Status": "packed", "Version": 1}`, `{"ID": "a", "Status": "sent", "Version": 2}`
	rename := func(name string, year int) string {
		return fmt.Sprintf(`{"ProfileID": "a", "Name": %q, "OccurredAt": "%04d-01-01T00:00:00Z"}`, name, year)
	}
	if want := "occurred_at <= sqlc.arg(occurred_at)"; !strings.Contains(readFile(t, filepath.Join(s.dir, "queries", "accounts.sql")), want) {
		t.Errorf("the source of the query lacks %q", want)
	}
	for _, c := range []struct {
		// service is a directory, or another entry point below one.
		service   string
		fix       applicability
		scenarios []scenario
	}{
		{"plain", unsafe, []scenario{race, unchanged("no ID", accounts, "a=2/0", credit("", "a"), credit("", "a"))}},
		{"ticket", declined, []scenario{unchanged("one concert", accounts, "a=1/0 b=1/0", a1, b1)}},
		{"foreign", unsafe, []scenario{race, unchanged("new account", accounts, "c=1/0", credit("1", "c"))}},
		{"bonus", unsafe, []scenario{unchanged("first deposit", accounts, "a=502/0", a1, a1, a2)}},
		{"keyless", unsafe, []scenario{race, unchanged("failed migration", accounts, noFault.after, noFault.messages...)}},
		{"quiet", unsafe, []scenario{race, noFault}},
		{"status", unsafe, []scenario{expect("at once", accounts, "a=2/0", "a=1/0", a1, a2), unchanged("no fault", accounts, "a=1/0 b=1/0", a1, a2, b3)}},
		{"shared", unsafe, []scenario{expect("duplicate", accounts, "a=1/2", "a=1/1", a1, a1)}},
		{"narrow", unsafe, []scenario{
			unchanged("no fault", accounts, "a=2/2", uuid1, uuid2),
			expect("duplicate", accounts, "a=1/2", "a=1/1", uuid1, uuid1),
			expect("digest", "SELECT count(*) FROM processed_messages WHERE length(event_id) = 32", "0", "1", uuid1),
		}},
		{"helpers", unsafe, []scenario{race, noFault, expect(failsOnce+"handled_events", accounts, "a=2/0", "a=1/0", a1), unchanged(failsOnce+"accounts", accounts, "a=1/0", a1)}},
		{"helpers/grant", unsafe, []scenario{unchanged("other caller", accounts, "a=10/0", a1, a1)}},
		{"layers", unsafe, []scenario{race, noFault, expect(failsOnce+"processed_credits", accounts, "a=2/0", "a=1/0", a1), unchanged(failsOnce+"accounts", accounts, "a=1/0", a1)}},
		{"layers/ledger", unsafe, []scenario{unchanged("other caller", accounts, "a=10/0", a1, a1)}},
		{"queries", unsafe, []scenario{noFault, expect(failsOnce+"accounts", accounts, "", "a=1/0", a1)}},
		{"queries/db", unsafe, []scenario{
			unchanged("no fault", name, "new", rename("old", 2020), rename("new", 2021)),
			expect("late zero time", name, "old", "new", rename("new", 2020), rename("old", 1)),
			expect("late", name, "old", "new", rename("new", 2021), rename("old", 2020)),
		}},
		{"copies/callback", unsafe, []scenario{race, noFault, expect(failsOnce+"processed_refunds", accounts, "a=2/0", "a=1/0", a1), unchanged(failsOnce+"accounts", accounts, "a=1/0", a1)}},
		{"copies/commit", unsafe, []scenario{race, noFault, expect(failsOnce+"processed_prizes", accounts, "a=2/0", "a=1/0", a1), unchanged(failsOnce+"accounts", accounts, "a=1/0", a1)}},
		{"copies/claim", unsafe, []scenario{noFault, expect(failsOnce+"accounts", accounts, "", "a=1/0", a1)}},
		{"versions", unsafe, []scenario{unchanged("no fault", parcel, "sent", packed, sent, sent), expect("late", parcel, "packed", "sent", sent, packed)}},
		{"jobs", unsafe, []scenario{unchanged("no fault", withJobs, "a=1/0 1", a1), expect(failsOnce+"jobs", withJobs, "a=2/0 1", "a=1/0 1", a1)}},
		{"jobs/reward", unsafe, []scenario{unchanged("no fault", withJobs, "a=0/1 1", a1), expect(failsOnce+"jobs", withJobs, "a=0/2 1", "a=0/1 1", a1)}},
	} {
		dir, _, _ := strings.Cut(c.service, "/")
		s.checkFix(t, dir, c.fix)
		for _, sc := range c.scenarios {
			t.Run(c.service+"/"+sc.name, func(t *testing.T) {
				run := consumerRun{postgres: postgres, ddl: original, service: c.service, scenario: sc}
				run.deliver(t, s.before, sc.before)
				if sc.name != "failed migration" {
					run.ddl = migrated
				}
				run.deliver(t, s.after, sc.after)
			})
		}
	}
}

func migrationsIn(t *testing.T, dir string) (ddl string) {
	files, err := filepath.Glob(filepath.Join(dir, "migrations", "*.sql"))
	check(t, err)
	for _, file := range files {
		ddl += readFile(t, file)
	}
	return ddl
}

// failsOnce starts the name of a scenario in which the first write to a table fails. The table follows.
const failsOnce = "first write fails in "

// deliver runs a program for each message of the scenario, and checks the result.
func (r consumerRun) deliver(t *testing.T, program, want string) {
	if table, ok := strings.CutPrefix(r.name, failsOnce); ok {
		r.ddl += `CREATE SEQUENCE writes;
			CREATE FUNCTION fail_once() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF nextval('writes') = 1 THEN RAISE 'outage'; END IF; RETURN NEW; END $$;
			CREATE TRIGGER fail_once BEFORE INSERT OR UPDATE ON ` + table + " FOR EACH ROW EXECUTE FUNCTION fail_once()"
	}
	db, url := newSchema(t, r.postgres, r.ddl)
	client := uniqueName()
	handle := func(message string) {
		if out, err := exec.Command(program, r.service, url+"&application_name="+client, message).CombinedOutput(); err != nil {
			t.Errorf("%v: %s", err, out)
		}
	}
	if r.name == "at once" {
		overlap(t, db, client, r.messages, handle)
	} else {
		for _, message := range r.messages {
			handle(message)
		}
	}
	if got := queryValue(t, db, r.query); got != want {
		t.Errorf("%s the fix: got %s, want %s", filepath.Base(program), got, want)
	}
}

// overlap lets no message change an account until each of them waits for a lock.
func overlap(t *testing.T, db *sql.DB, client string, messages []string, handle func(string)) {
	var wg sync.WaitGroup
	defer wg.Wait()
	lock, err := db.Begin()
	check(t, err)
	defer lock.Rollback()
	_, err = lock.Exec("LOCK TABLE accounts IN SHARE MODE")
	check(t, err)
	for _, message := range messages {
		wg.Go(func() { handle(message) })
	}
	eventually(t, "waiting deliveries", strconv.Itoa(len(messages)), func() string {
		return queryValue(t, db, "SELECT count(*) FROM pg_stat_activity WHERE wait_event_type = 'Lock' AND application_name = '"+client+"'")
	})
}

// TestShop repairs the example with one command, and provokes one bug for each of four rules before and after.
func TestShop(t *testing.T) {
	postgres := servers.Postgres(t, "fsync=off")
	if postgres == "" {
		t.Skip("PostgreSQL is not installed")
	}
	tool, dir := linter(t), t.TempDir()
	check(t, os.CopyFS(dir, os.DirFS("../../examples/shop")))
	check(t, os.CopyFS(filepath.Join(dir, "testdata"), os.DirFS("testdata/shop"))) // where it is not analyzed
	// Some publishes have no fix, and would overtake the stored events.
	settings := filepath.Join(dir, ".deliverylint.yml")
	check(t, os.WriteFile(settings, []byte(readFile(t, settings)+`topics: {"*": {ordered: false, reason: the test sends one event}}`), 0o666))
	provoke := func(want string) {
		t.Helper()
		_, url := newSchema(t, postgres, migrationsIn(t, dir))
		if got := strings.TrimSpace(command(t, dir, 0, "go", "run", "./testdata", url)); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	for _, line := range []string{"init", "add .", "-c user.name=test -c user.email=test@example.com commit -m shop"} {
		command(t, dir, 0, "git", strings.Fields(line)...)
	}
	provoke("events=0 stock=7 shipments=3 shipping=packed,sent")

	command(t, dir, 1, tool, "-fix", "-unsafe-fixes", "./...")
	report, notes := outputs(t, dir, 0, tool, "-compare", "HEAD", "./...")
	for _, want := range []string{
		"repaired: publishoutsidetx/after-commit", "repaired: missinginbox/no-dedupe", "repaired: checkthenact/record-outside-tx",
		"repaired: assignstate/unguarded",
	} {
		if !strings.Contains("\n"+report+notes, "\n"+want) {
			t.Errorf("no line starts with %q:\n%s%s", want, report, notes)
		}
	}
	provoke("events=1 stock=8 shipments=2 shipping=packed,handed over")
}
