package postgres

import (
	"testing"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/sqlscan"
)

func TestDescribe(t *testing.T) {
	for _, c := range []struct {
		sql, name string
		kind      op.Kind
	}{
		{"begin isolation level serializable", "BEGIN", op.Begin},
		{"BEGIN; UPDATE t SET n = 1; COMMIT", "BEGIN t", op.Query},
		{"/* a */ END;", "END", op.Commit},
		{"ROLLBACK PREPARED 'a;b'", "ROLLBACK", op.Rollback},
		{"-- name: Credit :exec\nUPDATE wallets SET cents = 1", "UPDATE wallets", op.Write},
		{`INSERT INTO "public"."orders" ("id") VALUES ('from x')`, "INSERT public.orders", op.Write},
		{"DELETE FROM a; DELETE FROM b", "DELETE a", op.Query},
		{"/* traced */ select 'FROM here' from only t for update", "SELECT t", op.Query},
		{"SELECT extract(epoch FROM now()), a IS DISTINCT FROM b FROM outbox", "SELECT outbox", op.Query},
		{"SELECT pg_advisory_lock(1)", "SELECT", op.Query},

		// The content of a string, a comment or a quoted name is not code.
		{"INSERT INTO notes VALUES ($$a; b$$, $1)", "INSERT notes", op.Write},
		{`INSERT INTO notes VALUES (E'it\'s; done', $1)`, "INSERT notes", op.Write},
		{"INSERT INTO notes VALUES (E'a'\n'\\'; b')", "INSERT notes", op.Write},
		{"SELECT $$it's$$ FROM orders WHERE state = 'new'", "SELECT orders", op.Query},
		{"SELECT $a$ $$ from x $a$, U&'from y' FROM orders", "SELECT orders", op.Query},
		{"/* a /* b */ from x; */ DELETE FROM t", "DELETE t", op.Write},
		{`UPDATE "quoted;name" SET a = 1`, "UPDATE quoted;name", op.Write},
		{`SELECT "it's", "from x" FROM "order-lines" WHERE a = ''`, "SELECT order-lines", op.Query},
		{"SELECT a$b$ FROM t$1 WHERE c = $1", "SELECT t$1", op.Query},
		{"INSERT INTO notes VALUES ('open; from x", "INSERT notes", op.Write},

		// A body in dollar quotes is code.
		{"DO $$ BEGIN UPDATE orders SET a = 1; END $$", "DO orders", op.Query},
		{"DO LANGUAGE plpgsql $$ BEGIN EXECUTE format($q$DELETE FROM t$q$); END $$", "DO t", op.Query},
		{"DO $$ BEGIN RAISE NOTICE $m$from here$m$; DELETE FROM t; END $$", "DO t", op.Query},
		{"CREATE FUNCTION f() RETURNS void AS $$ DELETE FROM t $$ LANGUAGE sql", "CREATE t", op.Query},
		{"DO 'BEGIN DELETE FROM t; END'", "DO", op.Query},
	} {
		if got := describe(sqlscan.Postgres(c.sql)); got.Name.String() != c.name || got.Kind != c.kind {
			t.Errorf("%q has the name %q and the kind %d, want %q and %d", c.sql, got.Name, got.Kind, c.name, c.kind)
		}
	}
}

func TestText(t *testing.T) {
	for sql, want := range map[string]string{
		"INSERT INTO notes VALUES ('a--b', $1) -- c": "INSERT INTO notes VALUES ('a--b', $1)",
		"SELECT '/*',\n\tb /* c */, '*/'":            "SELECT '/*', b , '*/'",
		"DO $$ BEGIN -- a\nNULL; END $$":             "DO $$ BEGIN NULL; END $$",
	} {
		if got := describe(sqlscan.Postgres(sql)).Text; got != want {
			t.Errorf("%q has the text %q, want %q", sql, got, want)
		}
	}
}

func TestSessionStatements(t *testing.T) {
	for _, c := range []struct {
		sql                      string
		isHousekeeping, hasState bool
	}{
		{sql: "-- ping", isHousekeeping: true},
		{sql: "select 1;", isHousekeeping: true},
		{sql: "SET application_name = $$a; b$$", isHousekeeping: true},
		{sql: `LISTEN "a;b"`, isHousekeeping: true, hasState: true},
		{sql: "SELECT 1 FROM t"},
		{sql: "SET a.b = 1; DELETE FROM t"},
		{sql: "SELECT pg_try_advisory_lock(1)", hasState: true},
		{sql: "DO $$ BEGIN PERFORM pg_advisory_lock_shared(1); END $$", hasState: true},
		{sql: "SELECT pg_advisory_xact_lock(1), $$pg_advisory_lock(1)$$"},
	} {
		code := codeOf(c.sql)
		if isHousekeeping(code) != c.isHousekeeping || createsSessionState(code) != c.hasState {
			t.Errorf("%q is housekeeping: %t, and creates session state: %t", c.sql, isHousekeeping(code), createsSessionState(code))
		}
	}
}

func TestOtherData(t *testing.T) {
	for sql, want := range map[string]bool{
		"CREATE TABLE t (); drop\n database shop":                   true,
		`ALTER DATABASE "own" SET search_path = app`:                false,
		"ALTER DATABASE shop SET search_path = app":                 true,
		"ALTER DATABASE own RENAME TO shop":                         true,
		"alter system set fsync = off":                              true,
		"INSERT INTO notes VALUES ('; DROP DATABASE it')":           false,
		"INSERT INTO notes VALUES ($$; DROP DATABASE it$$)":         false,
		`SELECT E'\''; DROP DATABASE shop; SELECT ''`:               true,
		"DO $$ BEGIN NULL; ALTER DATABASE shop SET a.b = 1; END $$": true,
		"-- CREATE DATABASE shop;\nCREATE TABLE t ()":               false,
	} {
		if got := changesOtherData(codeOf(sql), "own") != ""; got != want {
			t.Errorf("%q is refused: %t", sql, got)
		}
	}
}
