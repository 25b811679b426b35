package mysqltest

import (
	"testing"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/sqlscan"
)

func describe(sql string) op.Operation { return scan(sql, sqlscan.BackslashEscapes).describe() }

func TestDescribe(t *testing.T) {
	for _, c := range []struct {
		sql, name string
		kind      op.Kind
	}{
		{"START TRANSACTION READ ONLY", "BEGIN", op.Begin},
		{"commit", "COMMIT", op.Commit},
		{"ROLLBACK", "ROLLBACK", op.Rollback},
		{"-- name: Credit :exec\r\nUPDATE IGNORE wallets SET cents = 1", "UPDATE wallets", op.Write},
		{"# FROM here\nINSERT IGNORE INTO `Orders` (`id`) VALUES ('it\\'s; from x')", "INSERT Orders", op.Write},
		{`REPLACE INTO t VALUES ("a; b")`, "REPLACE t", op.Write},
		{"SELECT 5--1 FROM t FOR UPDATE", "SELECT t", op.Query},
		{"SELECT 1 FROM DUAL WHERE EXISTS (SELECT 1 FROM inbox)", "SELECT inbox", op.Query},
		{"SELECT GET_LOCK(?, 1)", "SELECT", op.Query},
		{"SET @id = (SELECT id FROM outbox FOR UPDATE)", "SET outbox", op.Query},
		{"SET NAMES utf8mb4; DELETE FROM t", "SET t", op.Query},
		{"INSERT INTO `a;b c` VALUES (1)", "INSERT a;b c", op.Write},
		{"SELECT `from x` FROM t$1", "SELECT t$1", op.Query},
		{"SHOW COLUMNS FROM `a;b`", "", op.Housekeeping},
		{"SELECT 1", "", op.Housekeeping},
		{"/* ping */ select version();", "", op.Housekeeping},
		{"SELECT @@max_allowed_packet, @@session.time_zone AS zone", "", op.Housekeeping},
		{"/*!40101 SET NAMES utf8mb4 */", "", op.Housekeeping},
		{"SET TRANSACTION ISOLATION LEVEL READ COMMITTED", "", op.Housekeeping},
	} {
		if got := describe(c.sql); got.Name.String() != c.name || got.Kind != c.kind {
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
		if got := effectOf(scan(sql, sqlscan.BackslashEscapes).parts(), func() []routine { return routines }); got != want {
			t.Errorf("%q has the effect %d, want %d", sql, got, want)
		}
	}
}

func TestBackslash(t *testing.T) {
	const sql = `SELECT 'a\'; SELECT 'b'`
	if escaped, plain := scan(sql, sqlscan.BackslashEscapes).parts(), scan(sql, sqlscan.BackslashIsPlain).parts(); len(escaped) != 1 || len(plain) != 2 {
		t.Errorf("it has %d statements with escapes, and %d without", len(escaped), len(plain))
	}
}

func TestEnablesAutocommit(t *testing.T) {
	for sql, want := range map[string]bool{
		"SET autocommit=1":                        true,
		"set @@session.autocommit /* now */ = on": true,
		"SET @@autocommit = TRUE":                 true,
		"SET autocommit = 0":                      false,
		"SET @note = 'autocommit = 1'":            false,
		"SET NAMES utf8mb4 /* autocommit = 1 */":  false,
	} {
		if got := scan(sql, sqlscan.BackslashEscapes).parts()[0].enablesAutocommit(); got != want {
			t.Errorf("%q enables autocommit: got %t, want %t", sql, got, want)
		}
	}
}

func TestWithoutDefiner(t *testing.T) {
	for sql, want := range map[string]string{
		"CREATE DEFINER=`a b`@`%` PROCEDURE p() DO 0":                    "CREATE PROCEDURE p() DO 0",
		"CREATE ALGORITHM=MERGE DEFINER=``@`` SQL SECURITY DEFINER VIEW": "CREATE ALGORITHM=MERGE SQL SECURITY DEFINER VIEW",
		"CREATE DEFINER=`a``b` TRIGGER t":                                "CREATE TRIGGER t",
		"CREATE TRIGGER t SET definer=1 ":                                "CREATE TRIGGER t SET definer=1 ",
	} {
		if got := withoutDefiner(sql); got != want {
			t.Errorf("%q becomes %q, want %q", sql, got, want)
		}
	}
}
