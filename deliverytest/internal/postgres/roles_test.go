package postgres

import (
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/deliverytest/internal/sqlscan"
)

// confineOne returns what the server gets for one statement in a database named own.
func confineOne(sql string) string {
	d := &database{name: "own", server: new(server)}
	return d.confine(sqlscan.Postgres(sql))
}

func TestRoleStatementsAreRewritten(t *testing.T) {
	for sql, want := range map[string]string{
		"DROP ROLE app":                  "DO 'BEGIN END'",
		"COMMENT ON ROLE app IS NULL":    "DO 'BEGIN END'",
		"ALTER ROLE app /* a */ SET a=1": "ALTER ROLE app IN DATABASE own /* a */ SET a=1",

		`DO $$ BEGIN /* a */ DROP USER IF EXISTS a, "b;"; END $$`:        "DO ' BEGIN /* a */ NULL; END '",
		"DO $$BEGIN EXECUTE format('ALTER ROLE %I RESET ALL', r); END$$": "DO 'BEGIN EXECUTE format(''ALTER ROLE %I IN DATABASE own RESET ALL'', r); END'",
	} {
		if got := confineOne(sql); got != want {
			t.Errorf("%q becomes %q, want %q", sql, got, want)
		}
	}
}

func TestOtherStatementsAreUnchanged(t *testing.T) {
	for _, sql := range []string{
		"GRANT SELECT ON orders TO app",
		"DROP USER MAPPING FOR app SERVER s",
		`CREATE TABLE t ("create role a" text DEFAULT $$alter role b$$)`,
		"DO $$ BEGIN ALTER TABLE t DROP role; DROP USER MAPPING FOR app SERVER s; END $$",
		"DO $$ BEGIN INSERT INTO notes VALUES ('a; drop role b'); /* ALTER ROLE c LOGIN */ END $$",
	} {
		if got := confineOne(sql); got != sql {
			t.Errorf("%q becomes %q", sql, got)
		}
	}
}

// TestChangesToRolesAreChecked checks the condition under which the wrapped statement is rejected.
func TestChangesToRolesAreChecked(t *testing.T) {
	const named, computed = "IF EXISTS (SELECT FROM pg_roles WHERE rolname IN ('app')", "IF EXISTS (SELECT FROM pg_roles WHERE " + isNamed
	for sql, want := range map[string]string{
		"CREATE ROLE app":                         "IF false THEN",
		"ALTER ROLE App LOGIN":                    named,
		"ALTER ROLE app IN DATABASE shop SET a=1": named,
		"REVOKE ADMIN OPTION FOR app FROM a, b":   named,

		"DO $$ BEGIN RAISE NOTICE 'a--b'; ALTER ROLE app LOGIN; END $$": named,
		"DO $$ BEGIN EXECUTE 'GRANT app TO a'; END $$":                  named,
		"DO $$ BEGIN EXECUTE $q$ /* a */ DROP ROLE app $q$; END $$":     computed,
		"DO $$ BEGIN EXECUTE 'ALTER ROLE ' || r || ' LOGIN'; END $$":    computed,
		"DO $$ BEGIN SELECT run('ALTER ROLE app LOGIN') INTO x; END $$": named,
		"DO $$ BEGIN x := run('DROP ROLE app'); END $$":                 computed,
		"DO 'BEGIN EXECUTE format(''ALTER ROLE %I LOGIN'', r); END'":    computed,
	} {
		if block := codeOf(confineOne(sql)).At(1).Value(); !strings.Contains(block, want) {
			t.Errorf("%q is wrapped in %q, which lacks %q", sql, block, want)
		}
	}
}
