package mysqltest

import (
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/deliverytest/internal/sqlscan"
)

// confined returns the SQL that the server gets when a client sends sql, on one line. The run's
// database is named own, and has the given tables.
func confined(sql string, tables ...table) (string, error) {
	d := &database{name: "own", layout: &layout{tables: tables}}
	s := scan(sql, sqlscan.BackslashEscapes)
	err := d.confine(s)
	return strings.Join(strings.Fields(withOwnLocks(s, mySQL)), " "), err
}

func TestRewritten(t *testing.T) {
	for sql, want := range map[string]string{
		"\uFEFFDROP DATABASE IF EXISTS app;\r\nCREATE DATABASE IF NOT EXISTS `app`;\r\nUSE app;": "DO 0 ; DO 0 ; USE own;",
		"CREATE SCHEMA /*!32312 IF NOT EXISTS*/ app /*!40100 COLLATE utf8mb4_bin */":             "ALTER DATABASE own /*!32312 */ /*!40100 COLLATE utf8mb4_bin */",
		"ALTER DATABASE CHARACTER SET latin1":                                                    "ALTER DATABASE own CHARACTER SET latin1",
		"CREATE USER 'a'@'%' IDENTIFIED BY 'b;'; GRANT ALL ON *.* TO a; FLUSH PRIVILEGES":        "DO 0 ; DO 0 ; DO 0",
		"USE orders; SELECT orders.id, orders.orders.n FROM orders.orders, `own`.t":              "USE own; SELECT orders.id, orders.n FROM orders, t",
		"USE app; CREATE INDEX i ON app.t (n)":                                                   "USE own; CREATE INDEX i ON t (n)",
		"SELECT GET_LOCK(CONCAT('a', ?), 1)":                                                     "SELECT GET_LOCK(SHA2(CONCAT(DATABASE(), ':', LOWER(CONCAT('a', ?))), 256), 1)",
	} {
		if got, err := confined(sql); got != want || err != nil {
			t.Errorf("%q becomes %q, want %q: %v", sql, got, want, err)
		}
	}
}

func TestUnchanged(t *testing.T) {
	for _, sql := range []string{
		"INSERT INTO notes VALUES ('; DROP DATABASE it', \"\uFEFF\") /* ; USE mysql */",
		"INSERT INTO t (a) VALUES (1) AS new ON DUPLICATE KEY UPDATE t.a = new.a, t.b = 2",
		"SELECT a.x, EXTRACT(DAY FROM a.at), TRIM(' ' FROM a.s) FROM a JOIN b ON a.x = b.x AND f(a.x, b.x) GROUP BY a.x, b.x ORDER BY a.from, b.y",
		"UPDATE a, b SET a.x = 1, b.y = (SELECT max(c.y) FROM c) WHERE a.id = b.id",
		"DELETE a.* FROM a LEFT JOIN b USING (id)",
		"CREATE TRIGGER x BEFORE UPDATE ON t FOR EACH ROW BEGIN SET NEW.a = 1, NEW.b = OLD.b; CALL p(NEW.a, NEW.b); END",
		"CREATE SPATIAL INDEX i ON t (place)",
		"SELECT count(*) FROM information_schema.tables t, mysql.time_zone WHERE t.table_schema = DATABASE()",
		"SET @old = @@global.time_zone, SESSION sql_mode = ''",
		"UPDATE settings SET global = 1",
		"SELECT tables, r.id FROM restaurants r",
		"CREATE PROCEDURE p(role text, global int) BEGIN DO 0; SET role = 'a'; SET global = 1; END",
	} {
		if got, err := confined(sql); got != sql || err != nil {
			t.Errorf("%q becomes %q: %v", sql, got, err)
		}
	}
}

func TestRejected(t *testing.T) {
	for sql, want := range map[string]string{
		"DROP DATABASE shop":                      "DROP DATABASE is not allowed",
		"ALTER DATABASE shop COLLATE utf8mb4_bin": "ALTER DATABASE shop is not allowed",
		"USE mysql":    "USE mysql is not allowed",
		"USE a; USE b": "cannot USE both a and b",
		"SELECT 1; /*!50000 set global time_zone = 0 */": "SET GLOBAL is not allowed",
		"SET @a = 1, @@GLOBAL.time_zone = '+01:00'":      "SET GLOBAL is not allowed",
		"DELETE FROM shop.orders":                        "shop.orders is not allowed",
		"DROP TABLE IF EXISTS t, `shop`.`orders`":        "shop.orders is not allowed",
		"RENAME TABLE t TO shop.t":                       "shop.t is not allowed",
		"UPDATE mysql.user SET host = '%'":               "mysql.user is not allowed",
		"FLUSH TABLES WITH READ LOCK":                    "FLUSH TABLES is not allowed",
		"XA START 'a'":                                   "XA START is not allowed",
		"KILL QUERY 7":                                   "KILL of another session",
		"DELIMITER //\nCREATE PROCEDURE p() BEGIN END//": "no server knows it",
	} {
		if _, err := confined(sql, table{name: "t"}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q gets the error %v, want %q", sql, err, want)
		}
	}
}
