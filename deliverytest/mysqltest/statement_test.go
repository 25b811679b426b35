package mysqltest

import (
	"testing"

	"github.com/deliverylint/deliverylint/deliverytest/internal/step"
)

func describe(sql string) step.Step { return scan(sql, backslashEscapes).describe() }

func TestDescribe(t *testing.T) {
	for _, c := range []struct {
		sql, name string
		kind      step.Kind
	}{
		{"START TRANSACTION READ ONLY", "BEGIN", step.Begin},
		{"commit", "COMMIT", step.Commit},
		{"ROLLBACK", "ROLLBACK", step.Rollback},
		{"-- name: Credit :exec\r\nUPDATE IGNORE wallets SET cents = 1", "UPDATE wallets", step.Write},
		{"# FROM here\nINSERT IGNORE INTO `Orders` (`id`) VALUES ('it\\'s; from x')", "INSERT Orders", step.Write},
		{`REPLACE INTO t VALUES ("a; b")`, "REPLACE t", step.Write},
		{"SELECT 5--1 FROM t FOR UPDATE", "SELECT t", step.Query},
		{"SELECT 1 FROM DUAL WHERE EXISTS (SELECT 1 FROM inbox)", "SELECT inbox", step.Query},
		{"SELECT GET_LOCK(?, 1)", "SELECT", step.Query},
		{"SET @id = (SELECT id FROM outbox FOR UPDATE)", "SET outbox", step.Query},
		{"SET NAMES utf8mb4; DELETE FROM t", "SET t", step.Query},
		{"SELECT 1", "", step.Housekeeping},
		{"/* ping */ select version();", "", step.Housekeeping},
		{"SELECT @@max_allowed_packet, @@session.time_zone AS zone", "", step.Housekeeping},
		{"/*!40101 SET NAMES utf8mb4 */", "", step.Housekeeping},
		{"SET TRANSACTION ISOLATION LEVEL READ COMMITTED", "", step.Housekeeping},
	} {
		if got := describe(c.sql); got.Name != c.name || got.Kind != c.kind {
			t.Errorf("%q is named %q and of the kind %d, want %q and %d", c.sql, got.Name, got.Kind, c.name, c.kind)
		}
	}
}

func TestShape(t *testing.T) {
	for _, c := range []struct {
		a, b    string
		isEqual bool
	}{
		{"DELETE FROM t WHERE id IN (?)", "DELETE FROM t WHERE id IN (?,?, ?)", true},
		{"SELECT a FROM t WHERE b IN ('x', 'y') AND c < 1.5", "SELECT a FROM t WHERE b IN ('z') AND c < 20", true},
		{"INSERT INTO t VALUES (?,?)", "INSERT INTO t VALUES (?,?),(?,?)", true},
		{"SELECT a FROM t1", "SELECT a FROM t2", false},
	} {
		if a, b := describe(c.a).Shape, describe(c.b).Shape; (a == b) != c.isEqual {
			t.Errorf("%q and %q have the shapes %q and %q", c.a, c.b, a, b)
		}
	}
}

func TestEffect(t *testing.T) {
	routines := []routine{
		{"FUNCTION", "credit", false},
		{"PROCEDURE", "plain", mayCommit("BEGIN UPDATE t SET note = 'COMMIT'; END")},
		{"PROCEDURE", "whole", mayCommit("BEGIN START TRANSACTION; UPDATE t SET n = 1; COMMIT; END")},
	}
	for sql, want := range map[string]effect{
		"SELECT count(*) FROM t FOR UPDATE":                     noWrite,
		"WITH a AS (SELECT 1) SELECT * FROM a FOR UPDATE":       noWrite,
		"CREATE TABLE t (n int); INSERT INTO t VALUES (1)":      noWrite,
		"BEGIN; UPDATE t SET n = 1":                             noWrite,
		"SET autocommit = 0; UPDATE t SET n = 1":                noWrite,
		"WITH a AS (SELECT 1 n) DELETE t FROM t NATURAL JOIN a": plainWrite,
		"SELECT 1 FROM t; replace t VALUES (1)":                 plainWrite,
		"SELECT Credit(1)":                                      plainWrite,
		"CALL plain()":                                          plainWrite,
		"CALL whole":                                            atomicWrite,
		"BEGIN; UPDATE t SET n = 1; COMMIT":                     atomicWrite,
	} {
		if got := effectOf(scan(sql, backslashEscapes).parts(), func() []routine { return routines }); got != want {
			t.Errorf("%q has the effect %d, want %d", sql, got, want)
		}
	}
}

func TestBackslash(t *testing.T) {
	const sql = `SELECT 'a\'; SELECT 'b'`
	if escaped, plain := scan(sql, backslashEscapes).parts(), scan(sql, backslashIsPlain).parts(); len(escaped) != 1 || len(plain) != 2 {
		t.Errorf("it has %d statements with escapes, and %d without", len(escaped), len(plain))
	}
}
