package postgres

import "testing"

func TestCanHold(t *testing.T) {
	known := routines{"book": false, "Pay": false, "in_batches": true}.with(codeOf(`
		CREATE FUNCTION app.later() RETURNS void AS $$ DELETE FROM t $$ LANGUAGE sql;
		CREATE FUNCTION total() RETURNS int STABLE AS $$ SELECT 1 $$ LANGUAGE sql;
		CREATE OR REPLACE PROCEDURE nightly() AS $$ BEGIN CALL in_batches(); END $$ LANGUAGE plpgsql`))
	for sql, want := range map[string]bool{
		"UPDATE t SET a = 1;":                                        true,
		"SELECT a FROM t\n; INSERT INTO t VALUES (1)":                true,
		"SET LOCAL a.b = 1; DELETE FROM t":                           true,
		"select * from app.BOOK ($1)":                                true,
		`CALL "Pay"($1)`:                                             true,
		"DO $$ BEGIN DELETE FROM t; END $$":                          true,
		"WITH d AS (DELETE FROM t) SELECT 1":                         true,
		`DO $$ BEGIN UPDATE t SET "commit" = $a$ROLLBACK$a$; END $$`: true,
		"DO 'BEGIN /* COMMIT */ DELETE FROM t; END'":                 true,
		"SELECT later()":                                             true,

		"SELECT total()": false,
		"CALL nightly()": false,
		`WITH a AS (SELECT "update", "book(" FROM t) SELECT 1`:               false,
		`DO $$ BEGIN RAISE NOTICE E'it\'s'; COMMIT; RAISE NOTICE ''; END $$`: false,
		"SELECT count(*), 'book()' FROM t; SELECT now()":                     false,
		"WITH a AS (SELECT 1) SELECT * FROM a":                               false,
		"CALL in_batches()":                                                  false,
		"CALL unknown()":                                                     false,
		"DO $$ BEGIN DELETE FROM t; COMMIT; END $$":                          false,
		"DO 'BEGIN CALL in_batches(); END'":                                  false,
		"BEGIN; DELETE FROM t":                                               false,
		"DELETE FROM t; COMMIT":                                              false,
		"VACUUM t":                                                           false,
	} {
		if known.canHold(codeOf(sql)) != want {
			t.Errorf("%q can be held: %t", sql, !want)
		}
	}
}
