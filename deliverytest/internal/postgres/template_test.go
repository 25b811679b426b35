package postgres

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"testing"
	"time"
)

// TestRefill checks that Rows sees all changes to a used copy, and that the next copy behaves like
// a new database, whether the used copy was refilled or dropped.
func TestRefill(t *testing.T) {
	if testing.Short() {
		t.Skip("it needs a server")
	}
	const schema = `
		CREATE TABLE orders (id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY, t text, cents float8, twice float8 GENERATED ALWAYS AS (2 * cents) STORED);
		CREATE TABLE "Lines" (id serial, of_order int REFERENCES orders ON DELETE CASCADE DEFERRABLE INITIALLY DEFERRED, tags text[], data bytea);
		CREATE TABLE audit (at timestamptz DEFAULT now());
		CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN INSERT INTO audit DEFAULT VALUES; RETURN NEW; END $$;
		CREATE TRIGGER note AFTER INSERT ON orders FOR EACH ROW EXECUTE FUNCTION note();
		CREATE TABLE events (n int) PARTITION BY LIST (n); CREATE TABLE events_rest PARTITION OF events DEFAULT;
		CREATE SEQUENCE down INCREMENT -1;
		CREATE TABLE sized AS SELECT 1 AS n; ANALYZE sized;
		INSERT INTO orders (t, cents) VALUES (E'it''s \\ "a", (b)', 0.1), (NULL, NULL), ('', 3); UPDATE orders SET cents = 1e-7 WHERE id = 1;
		INSERT INTO "Lines" (of_order, tags, data) VALUES (1, '{a,NULL}', '\x00ff'), (2, NULL, NULL); INSERT INTO events VALUES (1)`
	const probe = `INSERT INTO orders (t) VALUES ('probe'); INSERT INTO "Lines" DEFAULT VALUES; UPDATE audit SET at = NULL; INSERT INTO events SELECT nextval('down')`
	backend := New()
	opened, err := backend.Open()
	if err != nil {
		t.Fatal(err)
	}
	template := opened.(*database)
	defer func() {
		if err := errors.Join(template.Close(), backend.Close()); err != nil {
			t.Error(err)
		}
	}()
	if _, err := template.db.Exec(schema); err != nil {
		t.Fatal(err)
	}
	if err := template.Freeze(); err != nil {
		t.Fatal(err)
	}
	// use runs statements on a copy of the template, and returns the copy's name and rows.
	use := func(statements string) (string, map[string][]string) {
		t.Helper()
		store, err := template.Copy()
		if err != nil {
			t.Fatal(err)
		}
		c := store.(*database)
		defer c.Close()
		_, failure := c.db.Exec(statements)
		rows, err := c.Rows()
		all, other := c.readAll()
		if err := errors.Join(failure, err, other); err != nil || !maps.EqualFunc(rows, all, slices.Equal) {
			t.Fatalf("%s: got %v, %v, want %v", statements, rows, err, all)
		}
		return c.name, rows
	}
	_, want := use(probe)
	for statements, isRefilled := range map[string]bool{
		"SELECT FROM orders":                      true,
		"INSERT INTO orders (t) VALUES ('x')":     true,
		"DELETE FROM orders WHERE id = 2":         true,
		"UPDATE orders SET t = t WHERE id = 2":    true,
		"INSERT INTO events_rest VALUES (2)":      true,
		"CREATE TABLE IF NOT EXISTS audit ()":     true,
		"SELECT nextval('orders_id_seq')":         true,
		"SELECT nextval('down')":                  false,
		"UPDATE sized SET n = 2":                  false,
		"TRUNCATE audit":                          false,
		"ALTER TABLE orders ADD n int DEFAULT 1":  false,
		"ALTER TABLE orders DISABLE TRIGGER note": false,
		"DROP TABLE audit":                        false,
		"CREATE UNIQUE INDEX ON orders (t)":       false,
		"DO $$ BEGIN EXECUTE format('ALTER DATABASE %I SET work_mem = 99', current_database()); END $$": false,
	} {
		used, _ := use(statements)
		if next, got := use(probe); (next == used) != isRefilled || fmt.Sprint(got) != fmt.Sprint(want) {
			t.Errorf("after %s in %s, got %s with\n%v\nwant\n%v", statements, used, next, got, want)
		}
	}
}

// TestStrategiesOfCopy checks that a copy has the rows that the server has not yet written to its
// files, whether it is made from those files or not.
func TestStrategiesOfCopy(t *testing.T) {
	if testing.Short() {
		t.Skip("it needs a server")
	}
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	s, err := open()
	check(err)
	defer func() { check(s.close()) }()
	for _, s.copiesFiles = range []bool{s.copiesFiles, false} {
		template, err := s.create("")
		check(err)
		defer template.Close()
		_, err = template.db.Exec("CREATE TABLE logged AS SELECT 1 AS n; CREATE UNLOGGED TABLE unlogged AS SELECT 2 AS n")
		check(err)
		check(template.Freeze())
		c, err := template.newCopy()
		check(err)
		defer c.Close()
		got, err := column[int](c.db, "SELECT logged.n + unlogged.n FROM logged, unlogged")
		if err != nil || len(got) != 1 || got[0] != 3 {
			t.Errorf("if copiesFiles is %v, got %v and the error %v", s.copiesFiles, got, err)
		}
	}
}

// TestLeftDatabases checks which databases a test leaves on the temporary server, and that the next
// test drops them.
func TestLeftDatabases(t *testing.T) {
	if testing.Short() || os.Getenv(Variable) != "" {
		t.Skip("it needs the temporary server")
	}
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	observer, err := open()
	check(err)
	defer func() { check(observer.close()) }()
	// count returns the number of databases and of sessions that the test s has.
	count := func(s *server) (databases, sessions int) {
		check(observer.admin.QueryRow(`SELECT
			(SELECT count(*) FROM pg_database WHERE starts_with(datname, $1)),
			(SELECT count(*) FROM pg_stat_activity WHERE application_name = $1)`, s.databases.Prefix).Scan(&databases, &sessions))
		return databases, sessions
	}
	// test makes a test with a template, a kept copy and a copy that outlasts the template.
	test := func(usesRoles bool) *server {
		s, err := open()
		check(err)
		if usesRoles {
			check(s.useRoles())
		}
		template, err := s.create("")
		check(err)
		check(template.Freeze())
		kept, err := template.Copy()
		check(err)
		last, err := template.Copy()
		check(err)
		check(errors.Join(kept.Close(), template.Close(), last.Close(), s.close()))
		for _, sessions := count(s); sessions > 0; _, sessions = count(s) {
			time.Sleep(10 * time.Millisecond)
		}
		return s
	}
	first := test(false)
	if left, _ := count(first); left != 3 {
		t.Errorf("a test leaves %d databases, want 3", left)
	}
	second := test(true)
	if left, _ := count(first); left != 0 {
		t.Errorf("the next test leaves %d of these databases", left)
	}
	if left, _ := count(second); left != 0 {
		t.Errorf("a test with roles leaves %d databases", left)
	}
}
