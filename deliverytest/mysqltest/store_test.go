//go:build unix

package mysqltest

import (
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/state"
)

func TestRows(t *testing.T) {
	onEachServer(t, func(t *testing.T, backend *op.Database) {
		cases := []struct{ dataType, value, want string }{
			{"bigint unsigned", "18446744073709551615", "18446744073709551615"},
			{"int(5) zerofill", "0", "0"},
			{"decimal(6, 2)", "-0.5", "-0.50"},
			{"decimal(6, 2) zerofill", "0.5", "0.50"},
			{"double", "1.5", "1.5"},
			{"bool", "true", "1"},
			{"bit(9)", "257", "257"},
			{"text", "NULL", "null"},
			{"varchar(20)", `'<é😀"\\>'`, `"<é😀\"\\>"`},
			{"char(1)", "''", `""`},
			{"enum('a', 'b')", "'b'", `"b"`},
			{"date", "'2020-01-02'", `"2020-01-02"`},
			{"datetime", "'2020-01-02 03:04:00'", `"2020-01-02T03:04:00"`},
			{"datetime(6)", "'2020-01-02 03:04:50'", `"2020-01-02T03:04:50"`},
			{"timestamp(3) NULL", "'2020-01-02 05:04:05.120'", `"2020-01-02T03:04:05.12+00:00"`},
			{"blob", "x'00ff'", `"\\x00ff"`},
			{"binary(16)", "x'0123456789abcdef0123456789abcdef'", `"01234567-89ab-cdef-0123-456789abcdef"`},
			{"json", `'{"a": [1]}'`, `{"a": [1]}`},
		}
		script := "SET time_zone = '+02:00'; CREATE TABLE `No rows` (n int); CREATE VIEW unseen AS SELECT 1;"
		for i, c := range cases {
			script += fmt.Sprintf("CREATE TABLE t%d (V %s) CHARSET utf8mb4; INSERT INTO t%[1]d VALUES (%[3]s);", i, c.dataType, c.value)
		}
		d := newDatabase(t, backend, script)
		rows := rowsOf(t, d)
		for i, c := range cases {
			if c.dataType == "json" && d.server.flavor == mariaDB { // MariaDB stores JSON as text, so the row has a JSON string
				c.want = state.Quote(c.want)
			}
			if got := rows[fmt.Sprint("t", i)]; !slices.Equal(got, []string{`{"V": ` + c.want + "}"}) || !json.Valid([]byte(got[0])) {
				t.Errorf("%s of the type %s is %s, want %s", c.value, c.dataType, got, c.want)
			}
		}
		if _, ok := rows["No rows"]; !ok || len(rows) != len(cases)+1 {
			t.Errorf("the tables are %v", rows)
		}
	})
}

// shop is a migration with every kind of object that a copy of a database must reproduce. It starts
// as a file that was saved on Windows does.
const shop = "\uFEFFCREATE DATABASE IF NOT EXISTS shop COLLATE utf8mb4_bin;\r\nUSE shop;\r\n" + `
	CREATE TABLE shop.users (id int AUTO_INCREMENT PRIMARY KEY, name varchar(9) UNIQUE, loud varchar(9) AS (upper(name)) STORED, at timestamp(6) DEFAULT now(6));
	CREATE TABLE orders (id bigint AUTO_INCREMENT PRIMARY KEY, user int, FOREIGN KEY (user) REFERENCES users (id) ON DELETE CASCADE, n int, CHECK (n > 0));
	CREATE TABLE tiny (id tinyint AUTO_INCREMENT PRIMARY KEY) COMMENT 'AUTO_INCREMENT=9';
	CREATE TABLE log (note text);
	CREATE TABLE untouched (n int);
	CREATE FUNCTION label(n int) RETURNS text DETERMINISTIC RETURN concat('order ', n);
	CREATE PROCEDURE note(what text) BEGIN INSERT INTO log VALUES (what); END;
	CREATE TRIGGER z_first AFTER INSERT ON orders FOR EACH ROW CALL note(label(NEW.id));
	SET sql_mode = 'PIPES_AS_CONCAT';
	CREATE TRIGGER a_second AFTER INSERT ON orders FOR EACH ROW CALL note('of ' || NEW.user);
	CREATE VIEW z_inner AS SELECT name, label(orders.id) AS label FROM users JOIN orders ON user = users.id;
	CREATE VIEW a_outer AS SELECT * FROM z_inner;
	INSERT INTO users (name) VALUES ('ann'), ('Ann');
	INSERT INTO orders (user) VALUES (1);
	INSERT INTO untouched VALUES (1);
	-- the end
`

// copyOf returns a copy of the frozen database template, and ends the test if copying fails.
func copyOf(t *testing.T, template *database) *database {
	t.Helper()
	c, err := template.Copy()
	check(t, err)
	return c.(*database)
}

func TestCopy(t *testing.T) {
	onEachServer(t, func(t *testing.T, backend *op.Database) {
		template := newDatabase(t, backend, shop)
		seed := rowsOf(t, template)
		check(t, template.Freeze())
		for isOffset, want := range map[bool]string{false: "order 1001 of 3001 1 order 1001", true: "order 1501 of 3501 1 order 1501"} {
			c := copyOf(t, template)
			if got := rowsOf(t, c); !reflect.DeepEqual(got, seed) {
				t.Errorf("a copy has %v, want %v", got, seed)
			}
			if isOffset {
				check(t, c.OffsetSequences())
			}
			use(t, c, `DELETE FROM log; DELETE FROM users; INSERT INTO users (name) VALUES ('bob'); INSERT INTO shop.orders (user) VALUES (LAST_INSERT_ID());
				INSERT INTO tiny VALUES (); INSERT INTO log SELECT id FROM tiny; INSERT INTO log SELECT label FROM a_outer`)
			notes, err := texts(c.server.admin, "SELECT note FROM "+c.name+".log")
			if got := strings.Join(slices.Concat(notes...), " "); got != want || err != nil || len(rowsOf(t, c)["orders"]) != 1 {
				t.Errorf("the log is %q, want %q: %v, %v", got, want, err, rowsOf(t, c))
			}
			check(t, c.Close())
		}
		if got := rowsOf(t, template); !reflect.DeepEqual(got, seed) {
			t.Errorf("the template has become %v", got)
		}
	})
}

func TestRefill(t *testing.T) {
	onEachServer(t, func(t *testing.T, backend *op.Database) {
		template := newDatabase(t, backend, shop)
		check(t, template.Freeze())
		state := func(d *database) []any {
			l, err := d.readLayout()
			check(t, err)
			s, next, err := d.readSchema(l)
			check(t, err)
			return []any{*l, *s, next, rowsOf(t, d)}
		}
		c := copyOf(t, template)
		want := state(c)
		for sql, isUsedAgain := range map[string]bool{
			"DELETE FROM users":                                                       true,
			"INSERT INTO orders (user) VALUES (2)":                                    true,
			"BEGIN; INSERT INTO tiny VALUES (); ROLLBACK":                             true,
			"TRUNCATE untouched":                                                      true,
			"CREATE TABLE IF NOT EXISTS untouched (n int)":                            true,
			"PREPARE s FROM 'INSERT INTO tiny VALUES ()'; BEGIN; EXECUTE s; ROLLBACK": true,
			"CREATE INDEX i ON untouched (n)":                                         false,
			"CREATE TABLE more (n int)":                                               false,
			"DROP TRIGGER a_second":                                                   false,
			"DROP VIEW a_outer":                                                       false,
			"ALTER DATABASE COLLATE utf8mb4_general_ci":                               false,
		} {
			use(t, c, sql)
			check(t, c.Close())
			name := c.name
			c = copyOf(t, template)
			if got := state(c); !reflect.DeepEqual(got, want) || (c.name == name) != isUsedAgain {
				t.Errorf("after %s, the copy is used again: %t, and has\n%v, want\n%v", sql, c.name == name, got, want)
			}
		}
		check(t, c.Close())
	})
}

func TestOwnSecond(t *testing.T) {
	onEachServer(t, func(t *testing.T, backend *op.Database) {
		d := newDatabase(t, backend, "CREATE TABLE t (at datetime); DO SLEEP(1.5); INSERT INTO t VALUES (now())")
		check(t, d.Freeze())
		use(t, d, "INSERT INTO t VALUES (now())")
		if rows := rowsOf(t, d)["t"]; rows[0] == rows[1] {
			t.Errorf("a run has the time of its seed: %s", rows)
		}
	})
}

func TestShiftTimes(t *testing.T) {
	onEachServer(t, func(t *testing.T, backend *op.Database) {
		now := time.Now().UTC().Truncate(time.Second)
		then, old, fixed := now.Add(-time.Hour), now.Add(-48*time.Hour), now.Add(time.Minute+1234567*time.Nanosecond)
		literal := func(t time.Time) string { return t.Format("'2006-01-02 15:04:05.999999'") }
		values := func(moved time.Time) string {
			return fmt.Sprintf("(%d, %d, %d, 100, %s, %[4]s, %s, %s, %[4]s + INTERVAL 1 SECOND, %[5]s, %[7]s)",
				now.Unix(), moved.Unix(), moved.UnixMilli(), literal(moved), literal(old), literal(fixed), literal(now))
		}
		const columns = ` (id bigint PRIMARY KEY, seconds int, millis bigint unsigned, amount int, due datetime, at timestamp(6) NULL, old datetime, given datetime(3),
			later datetime, changed timestamp NULL ON UPDATE CURRENT_TIMESTAMP, bound datetime, CHECK (later > due));`
		d := newDatabase(t, backend, "SET time_zone = '+00:00'; CREATE TABLE log (n int); CREATE TABLE t"+columns+"CREATE TABLE want"+columns+`
			ALTER TABLE t ADD CHECK (bound >= `+literal(now)+`);
			CREATE TRIGGER logs AFTER UPDATE ON t FOR EACH ROW INSERT INTO log VALUES (1);
			INSERT INTO t VALUES `+values(now))
		check(t, d.ShiftTimes(time.Hour, []time.Time{fixed}))
		use(t, d, "SET time_zone = '+00:00'; INSERT INTO want VALUES "+values(then))
		if rows := rowsOf(t, d); !slices.Equal(rows["t"], rows["want"]) || len(rows["log"]) > 0 {
			t.Errorf("the tables are %v", rows)
		}
		use(t, d, "UPDATE t SET amount = 1")
		if len(rowsOf(t, d)["log"]) != 1 {
			t.Error("the trigger is gone")
		}
	})
}

func TestSweep(t *testing.T) {
	onEachServer(t, func(t *testing.T, backend *op.Database) {
		live := newDatabase(t, backend, twoRows)
		killed, err := open()
		check(t, err)
		left, err := killed.create("")
		check(t, err)
		foreign := killed.databases.Prefix + "_mine"
		_, err = killed.admin.Exec("CREATE DATABASE " + foreign)
		check(t, err)
		defer live.server.drop(foreign)
		check(t, run(killed.presence, "DO RELEASE_LOCK(?)", killed.databases.Prefix))
		check(t, killed.close())
		check(t, live.server.sweep())
		found, err := texts(live.server.admin, "SHOW DATABASES")
		if names := slices.Concat(found...); slices.Contains(names, left.name) || !slices.Contains(names, live.name) || !slices.Contains(names, foreign) {
			t.Errorf("the databases are %s: %v", names, err)
		}
	})
}
