package sqltext

import (
	"fmt"
	"strings"
	"testing"
)

func TestIndexNameTaken(t *testing.T) {
	const (
		table  = "CREATE TABLE t (ref text, n int); CREATE TABLE u (ref text);"
		plain  = "CREATE INDEX x ON t (ref);"
		unique = "CREATE UNIQUE INDEX CONCURRENTLY IF NOT EXISTS x ON t (ref);"

		created, undecided = "created", "undecided"
	)
	for before, want := range map[string]string{
		"":                           created,
		plain:                        undecided,
		"CREATE INDEX y ON t (ref);": created,
		"CREATE INDEX IF NOT EXISTS X ON public.t USING btree (n);":   undecided,
		"ALTER TABLE t ADD KEY x (ref);":                              undecided,
		"CREATE UNIQUE INDEX x ON t (n);":                             undecided,
		"CREATE INDEX ON t (ref); ALTER INDEX t_ref_idx RENAME TO x;": undecided,

		plain + "DROP INDEX IF EXISTS y, public.x;":                     created,
		plain + "DROP INDEX x ON t;":                                    created,
		plain + "ALTER TABLE t DROP INDEX x;":                           created,
		plain + "ALTER INDEX x RENAME TO y;":                            created,
		plain + "ALTER TABLE t RENAME INDEX x TO y;":                    created,
		plain + "DROP TABLE t; CREATE TABLE t (ref text);":              created,
		plain + "ALTER TABLE t DROP ref; ALTER TABLE t ADD ref text;":   created,
		plain + "DROP INDEX y;":                                         undecided,
		plain + "ALTER TABLE t RENAME TO v; ALTER TABLE v RENAME TO t;": undecided,

		"CREATE TABLE other.t (ref text); CREATE INDEX x ON other.t (ref);": created,
		"CREATE INDEX x ON u (ref);":                                        undecided,
		plain + "DO $$ BEGIN EXECUTE 'DROP INDEX ' || name; END $$;":        undecided,
	} {
		table, got := Schema([]string{table, before, unique})["t"], "lacking"
		for _, key := range table.Keys {
			if key[0] == "ref" {
				got = created
			}
		}
		if table.Open && got != created {
			got = undecided
		}
		if got != want {
			t.Errorf("%s: the unique index is %s, want %s", before, got, want)
		}
	}
}

// keysOfT returns the keys of the table t, or "unknown".
func keysOfT(tables map[string]*Table) string {
	if tables["t"].Open {
		return "unknown"
	}
	return fmt.Sprint(tables["t"].Keys)
}

func TestScopeOfIndexNames(t *testing.T) {
	const (
		tables = "CREATE TABLE t (a int, b int); CREATE TABLE u (a int);"
		onU    = "CREATE UNIQUE INDEX x ON u (a);"
		view   = "CREATE MATERIALIZED VIEW v AS SELECT a FROM u;"
	)
	long := strings.Repeat("n", 63)
	// Each case ends with a unique index on t (a). skips lists the databases that skip it.
	for _, c := range []struct{ before, name, skips string }{
		{onU, "x", "postgres sqlite"},
		{onU, "y", ""},
		{onU + "DROP INDEX x;", "x", ""},
		{onU + "DROP TABLE u;", "x", ""},
		{onU + "ALTER TABLE u DROP COLUMN a;", "x", ""},
		{onU + "ALTER INDEX x RENAME TO y;", "x", ""},
		{onU + "ALTER INDEX x RENAME TO y;", "y", "postgres sqlite"},
		{onU + "ALTER TABLE u SET SCHEMA old;", "x", ""},
		{"CREATE INDEX x ON u (a); ALTER TABLE u SET SCHEMA old;", "x", ""},
		{"CREATE TABLE old.w (a int); CREATE INDEX x ON old.w (a); ALTER TABLE old.w SET SCHEMA public;", "x", "postgres sqlite"},
		{"CREATE TABLE old.w (a int); CREATE UNIQUE INDEX x ON old.w (a);", "x", ""},
		{"CREATE INDEX x ON t (b); CREATE INDEX x ON u (a); DROP INDEX x ON u;", "x", "postgres sqlite mysql"},
		{"CREATE UNIQUE INDEX x ON t (a); ALTER TABLE t RENAME TO old; CREATE TABLE t (a int);", "x", "postgres sqlite"},
		{"CREATE UNIQUE INDEX x ON t (a); ALTER TABLE t RENAME TO old; CREATE TABLE t (a int); DROP TABLE old;", "x", ""},
		{"CREATE UNIQUE INDEX x ON t (a);", "x", ""},

		{"", "u", "postgres sqlite"},
		{"DROP TABLE u;", "u", ""},
		{"ALTER TABLE u RENAME TO w;", "u", ""},
		{view, "v", "postgres sqlite"},
		{view + "DROP MATERIALIZED VIEW IF EXISTS v;", "v", ""},
		{view + "ALTER MATERIALIZED VIEW v RENAME TO w;", "w", "postgres sqlite"},
		{view + "ALTER TABLE v RENAME TO w;", "v", ""},
		{view + "CREATE INDEX x ON v (a);", "x", "postgres sqlite"},
		{view + "CREATE INDEX x ON v (a); DROP MATERIALIZED VIEW v;", "x", ""},
		{view + "CREATE UNIQUE INDEX x ON v (a); DROP MATERIALIZED VIEW v;", "x", ""},
		{"CREATE SEQUENCE IF NOT EXISTS x;", "x", "postgres sqlite"},
		{"CREATE SEQUENCE x; DROP SEQUENCE x;", "x", ""},
		{"CREATE TYPE x AS (a int);", "x", "postgres sqlite"},
		{"CREATE TYPE x AS ENUM ('a');", "x", ""},
		{"ALTER TABLE u ADD id bigserial;", "u_id_seq", "postgres"},

		{"ALTER TABLE u ADD CONSTRAINT x UNIQUE (a);", "x", "postgres"},
		{"ALTER TABLE u ADD CONSTRAINT x UNIQUE (a); ALTER TABLE u DROP CONSTRAINT x;", "x", ""},
		{"ALTER TABLE u ADD CONSTRAINT x EXCLUDE USING gist (a WITH =);", "x", "postgres sqlite"},
		{"ALTER TABLE u ADD CONSTRAINT x CHECK (a > 0);", "x", ""},
		{"ALTER TABLE u ADD PRIMARY KEY (a);", "u_pkey", "postgres"},
		{"ALTER TABLE u ADD UNIQUE (a);", "u_a_key", "postgres"},
		{"ALTER TABLE u ADD UNIQUE (a);", "a", ""},
		{"ALTER TABLE t ADD UNIQUE (a); ALTER TABLE t RENAME TO old; CREATE TABLE t (a int);", "t_a_key", "postgres"},
		{"ALTER TABLE t ADD KEY (a);", "a", "mysql"},
		{"ALTER TABLE t ADD INDEX IF NOT EXISTS x (a);", "x", "postgres sqlite mysql"},
		{"ALTER TABLE t ADD CONSTRAINT x FOREIGN KEY (a) REFERENCES u (a);", "x", "mysql"},

		{"CREATE INDEX " + long + "1 ON t (b);", long + "2", "postgres"},
		{"CREATE UNIQUE INDEX " + long + "1 ON u (a);", long, "postgres"},
		{"CREATE INDEX " + long[1:] + "1 ON t (b);", long[1:] + "2", ""},
		{"CREATE INDEX " + long[1:] + "é ON t (b);", long[1:], "postgres"},
		{"CREATE TABLE " + long + " (a int UNIQUE);", long[:57] + "_a_key", "postgres"},
	} {
		for name, rules := range map[string]Naming{"postgres": PostgresNaming, "sqlite": SQLiteNaming, "mysql": MySQLNaming} {
			want := "[[a]]"
			if strings.Contains(c.skips, name) {
				want = "unknown"
			}
			h := History{Scripts: []string{tables, c.before, "CREATE UNIQUE INDEX IF NOT EXISTS " + c.name + " ON t (a)"}, Naming: rules}
			if got := keysOfT(MergeSchemas([]History{h}, func(int, int) bool { return false })); got != want {
				t.Errorf("%s, index %s after %s: the keys are %s, want %s", name, c.name, c.before, got, want)
			}
		}
	}
}

func TestKeysBesideTakenNames(t *testing.T) {
	const (
		onU     = "CREATE TABLE u (a int); CREATE UNIQUE INDEX x ON u (a);"
		table   = "CREATE TABLE t (a int, b int);"
		skipped = "CREATE UNIQUE INDEX IF NOT EXISTS x ON t (a);"
	)
	long := strings.Repeat("n", 63)
	for script, want := range map[string]string{
		onU + table + skipped + "CREATE UNIQUE INDEX y ON t (a)":                                                                                   "[[a]]",
		onU + table + skipped + "CREATE UNIQUE INDEX y ON t (b)":                                                                                   "unknown",
		onU + table + skipped + "DROP INDEX x;" + skipped:                                                                                          "[[a]]",
		onU + "CREATE TABLE t (a int) ENGINE=InnoDB;" + skipped:                                                                                    "[[a]]",
		onU + table + "ALTER TABLE t ADD UNIQUE KEY IF NOT EXISTS x (a)":                                                                           "[[a]]",
		table + "ALTER TABLE t ADD KEY x (a); ALTER TABLE t ADD UNIQUE KEY IF NOT EXISTS x (a)":                                                    "unknown",
		"CREATE TABLE u (id integer AUTOINCREMENT, a int, CONSTRAINT x UNIQUE (a));" + table + skipped:                                             "[[a]]",
		table + "CREATE UNIQUE INDEX " + long + "_cut ON t (a); DROP INDEX " + long:                                                                "[]",
		table + "CREATE INDEX ON t (a); CREATE UNIQUE INDEX ON t (a); DROP INDEX t_a_idx1":                                                         "[]",
		"CREATE TABLE t (a int PRIMARY KEY); ALTER TABLE t RENAME TO u; CREATE TABLE t (b int PRIMARY KEY); ALTER TABLE t DROP CONSTRAINT t_pkey1": "[]",
	} {
		if got := keysOfT(Schema([]string{script})); got != want {
			t.Errorf("%s: the keys are %s, want %s", script, got, want)
		}
	}
}
