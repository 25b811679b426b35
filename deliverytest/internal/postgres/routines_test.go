package postgres

import (
	"strings"
	"testing"
)

func TestSplit(t *testing.T) {
	for sql, want := range map[string]string{
		"SELECT ';'; SELECT E'\\';' -- ;\n;":     "SELECT|SELECT|",
		`DO $a$ $$; $a$; UPDATE "a;" SET b = $1`: `DO|UPDATE "a;" SET b = $1`,
		"SELECT a$b$; /* ; */ SELECT $$ open;":   "SELECT a$b$|SELECT",
	} {
		var texts, codes []string
		for _, p := range split(sql) {
			texts, codes = append(texts, p.text), append(codes, p.code)
		}
		if got := strings.Join(codes, "|"); got != want || strings.Join(texts, ";") != sql {
			t.Errorf("%q gives %q and %q", sql, got, texts)
		}
	}
}

func TestCanHold(t *testing.T) {
	known := routines{"book": false, "Pay": false, "in_batches": true}.with(`
		CREATE FUNCTION app.later() RETURNS void AS $$ DELETE FROM t $$ LANGUAGE sql;
		CREATE FUNCTION total() RETURNS int STABLE AS $$ SELECT 1 $$ LANGUAGE sql;
		CREATE OR REPLACE PROCEDURE nightly() AS $$ BEGIN CALL in_batches(); END $$ LANGUAGE plpgsql`)
	for sql, want := range map[string]bool{
		"UPDATE t SET a = 1;":                         true,
		"SELECT a FROM t\n; INSERT INTO t VALUES (1)": true,
		"SET LOCAL a.b = 1; DELETE FROM t":            true,
		"select * from app.BOOK ($1)":                 true,
		`CALL "Pay"($1)`:                              true,
		"DO $$ BEGIN DELETE FROM t; END $$":           true,
		"WITH d AS (DELETE FROM t) SELECT 1":          true,
		"SELECT later()":                              true,

		"SELECT total()": false,
		"CALL nightly()": false,
		"SELECT count(*), 'book()' FROM t; SELECT now()": false,
		"WITH a AS (SELECT 1) SELECT * FROM a":           false,
		"CALL in_batches()":                              false,
		"CALL unknown()":                                 false,
		"DO $$ BEGIN DELETE FROM t; COMMIT; END $$":      false,
		"DO 'BEGIN CALL in_batches(); END'":              false,
		"BEGIN; DELETE FROM t":                           false,
		"DELETE FROM t; COMMIT":                          false,
		"VACUUM t":                                       false,
	} {
		if known.canHold(sql) != want {
			t.Errorf("%q can be held: %t", sql, !want)
		}
	}
}
