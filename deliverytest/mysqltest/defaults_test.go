//go:build unix

package mysqltest

import (
	"context"
	"slices"
	"testing"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// This file checks that neither the proxy nor the settings of a temporary server change what SQL does.

func TestOrdinarySQL(t *testing.T) {
	onEachServer(t, func(t *testing.T, backend *op.Database) {
		conn := attach(t, newDatabase(t, backend, "CREATE TABLE packed (n int PRIMARY KEY) ROW_FORMAT=COMPRESSED")).session(
			"SET time_zone = 'UTC'", "CREATE EVENT sweep ON SCHEDULE EVERY 1 DAY DO DELETE FROM packed")
		for query, want := range map[string]string{
			"SELECT CONVERT_TZ('2030-01-15 12:00:00', 'UTC', 'Europe/Paris')":              "2030-01-15 13:00:00",
			"SELECT CONVERT_TZ('2030-07-15 12:00:00', 'UTC', 'europe/paris')":              "2030-07-15 14:00:00",
			"SELECT CONVERT_TZ('2021-03-14 07:00:00', 'UTC', 'America/New_York')":          "2021-03-14 03:00:00",
			"SELECT CONVERT_TZ('2037-01-15 12:00:00', 'Asia/Kolkata', 'Pacific/Auckland')": "2037-01-15 19:30:00",
			"SELECT count(*) > 0 FROM mysql.user":                                          "1",
			"SELECT count(*) > 0 FROM sys.version":                                         "1",
		} {
			var got string
			if err := conn.QueryRowContext(context.Background(), "SELECT CAST(("+query+") AS CHAR)").Scan(&got); err != nil || got != want {
				t.Errorf("%s gives %q, %v, want %q", query, got, err, want)
			}
		}
	})
}

func TestRowCountAfterHold(t *testing.T) {
	onEachServer(t, func(t *testing.T, backend *op.Database) {
		p := attach(t, newDatabase(t, backend, twoRows))
		conn := p.session()
		count := func(query string, args ...any) (n int) {
			check(t, conn.QueryRowContext(context.Background(), query, args...).Scan(&n))
			return n
		}
		for changed := range 3 {
			p.once(op.Hold, op.Unchanged)
			check(t, run(conn, "UPDATE t SET n = n + 1 WHERE id <= ?", changed))
			if got, next := count("SELECT ROW_COUNT()"), count("SELECT ROW_COUNT()"); got != changed || next != -1 {
				t.Errorf("after a held write to %d rows, the counts are %d and %d", changed, got, next)
			}
		}
		check(t, run(conn, "UPDATE t SET n = n + 1"))
		p.once(op.Hold, op.Unchanged)
		check(t, run(conn, "INSERT INTO t VALUES (3, ROW_COUNT())"))
		if got := count("SELECT n FROM t WHERE id = 3"); got != 2 {
			t.Errorf("a held write sees the count %d, want 2", got)
		}
	})
}

func TestVictimsOfDeadlocks(t *testing.T) {
	const write, read = "UPDATE t SET n = 1", "SELECT n FROM t"
	onEachServer(t, func(t *testing.T, backend *op.Database) {
		p := attach(t, newDatabase(t, backend, twoRows))
		conn := p.session()
		for _, c := range []struct {
			first, second string
			want          bool
		}{
			{write, write, true},
			{write, read + " FOR UPDATE", true},
			{write, read + " LOCK IN SHARE MODE", true},
			{read + " FOR UPDATE", read + " FOR UPDATE", true},
			{read + " FOR UPDATE SKIP LOCKED", write, true},
			{write, read, false},
			{write, "SELECT 'FOR UPDATE' FROM t", false},
			{write, read + " FOR UPDATE SKIP LOCKED", false},
			{write, read + " FOR UPDATE NOWAIT", false},
			{read, read + " FOR UPDATE", false},
		} {
			var got []bool
			for _, sql := range []string{"BEGIN", c.first, c.second, "ROLLBACK", c.second} {
				check(t, run(conn, sql))
				o, _ := p.last()
				got = append(got, o.MayLoseTx)
			}
			if !slices.Equal(got, []bool{false, false, c.want, false, false}) {
				t.Errorf("for %q and %q, the victims are %v", c.first, c.second, got)
			}
		}
	})
}
