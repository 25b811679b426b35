//go:build unix

package mysqltest

import (
	"context"
	"database/sql"
	"errors"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op/optest"
)

func TestProxy(t *testing.T) {
	onEachServer(t, func(t *testing.T, backend *op.Database) {
		for _, options := range []string{"", "&interpolateParams=true"} {
			check(t, optest.TestProxy(&backend.Backend, optest.Probe{
				Write: func(c op.Client, addr string) error {
					db, err := backend.Connect(backend.URL(c, addr) + options)
					if err != nil {
						return err
					}
					defer db.Close()
					if _, err := db.Exec("CREATE TABLE t (n int)"); err != nil {
						return err
					}
					_, err = db.Exec("INSERT INTO t VALUES (?)", 1)
					return err
				},
				Count: func(c op.Client, _ string) (int, error) {
					rows, err := c.(*proxy).Rows()
					return len(rows["t"]), err
				},
				Supports: []op.Verdict{op.Hold, op.Down, op.Deadlock},
				Errors:   map[op.Verdict]string{op.Fail: op.InjectedFailure, op.Deadlock: "Error 1213"},
			}))
		}
	})
}

// twoRows is the SQL that creates the table t with two rows, whose IDs are 1 and 2.
const twoRows = "CREATE TABLE t (id int PRIMARY KEY, n int); INSERT INTO t VALUES (1, 0), (2, 0);"

func TestResponses(t *testing.T) {
	onEachServer(t, func(t *testing.T, backend *op.Database) {
		p := attach(t, newDatabase(t, backend, twoRows+"CREATE PROCEDURE twice(least int) BEGIN SELECT id FROM t; SELECT id FROM t WHERE id > least; END"))
		mysql.RegisterReaderHandler("rows", func() io.Reader { return strings.NewReader("8\t0\n9\t0\n") })
		conn := p.session()
		for _, c := range []struct {
			sql                            string
			args                           []any
			rows                           int
			autocommits, isInTx, hasFailed bool
		}{
			{sql: "SELECT * FROM t", rows: 2},
			{sql: "SELECT * FROM t WHERE id > ?", args: []any{1}, rows: 1},
			{sql: "SELECT NULL, '' FROM t; UPDATE t SET n = 1", rows: 4, autocommits: true},
			{sql: "CALL twice(?)", args: []any{1}, rows: 3, autocommits: true},
			{sql: "SELECT (SELECT id FROM t WHERE id <= o.id) FROM t o", rows: 1, hasFailed: true},
			{sql: "BEGIN", isInTx: true},
			{sql: "INSERT INTO t VALUES (?, 0)", args: []any{1}, isInTx: true, hasFailed: true},
			{sql: "DELETE FROM t WHERE id = 2", rows: 1, isInTx: true},
			{sql: "CREATE TABLE t (n int)", hasFailed: true}, // a schema change commits the transaction even if it fails
			{sql: "SET autocommit = 0; DELETE FROM t WHERE id = 7", isInTx: true},
			{sql: "COMMIT"},
			{sql: "UPDATE t SET n = 2", rows: 1, isInTx: true},
			{sql: "SET autocommit = 1"},
			{sql: "SELECT length(?), repeat('a', 70000)", args: []any{strings.Repeat("a", 3<<20)}, rows: 1},
		} {
			err := run(conn, c.sql, c.args...)
			o, response := p.last()
			if response.Rows != c.rows || o.Autocommits != c.autocommits || response.IsInTx != c.isInTx || response.HasFailed != c.hasFailed ||
				(err != nil) != c.hasFailed || strings.Contains(response.Remark, " responds: ") != c.hasFailed {
				t.Errorf("%s autocommits: %t, and has the response %+v: %v", c.sql, o.Autocommits, response, err)
			}
		}
		var digests []uint32
		for _, n := range []int{1, 1, 2} {
			check(t, run(conn, "SELECT n + ? FROM t", n))
			_, response := p.last()
			digests = append(digests, response.Digest)
		}
		if digests[0] != digests[1] || digests[1] == digests[2] {
			t.Errorf("two equal results and another have the digests %d", digests)
		}
		var takesFiles bool
		check(t, p.db.QueryRow("SELECT @@local_infile").Scan(&takesFiles))
		err := run(conn, "LOAD DATA LOCAL INFILE 'Reader::rows' INTO TABLE t")
		if _, response := p.last(); takesFiles != (err == nil && response.Rows == 2) {
			t.Errorf("a file has the response %+v: %v", response, err)
		}
	})
}

func TestSettingsOfClient(t *testing.T) {
	onEachServer(t, func(t *testing.T, backend *op.Database) {
		p := attach(t, newDatabase(t, backend, twoRows))
		db, err := sql.Open("mysql", p.url()+"&clientFoundRows=true&collation=utf8mb4_bin&allowNativePasswords=false&tls=preferred")
		check(t, err)
		defer db.Close()
		res, err := db.Exec("UPDATE t SET n = 0")
		check(t, err)
		var collation, isolation string
		check(t, db.QueryRow("SELECT @@collation_connection").Scan(&collation))
		check(t, db.QueryRow("SHOW VARIABLES LIKE 't%isolation'").Scan(new(string), &isolation))
		if found, _ := res.RowsAffected(); found != 2 || collation != "utf8mb4_bin" || isolation != "REPEATABLE-READ" {
			t.Errorf("it finds %d rows, and has %s and %s", found, collation, isolation)
		}
		if _, err := db.Exec("DELETE FROM t; DELETE FROM t"); err == nil {
			t.Error("it may send two statements at once")
		}
	})
}

func TestFailureInTransaction(t *testing.T) {
	onEachServer(t, func(t *testing.T, backend *op.Database) {
		for failing, want := range map[string]int{"INSERT INTO t VALUES (2)": 1, "COMMIT": 0} {
			d := newDatabase(t, backend, "CREATE TABLE t (n int)")
			p := attach(t, d)
			conn := p.session("BEGIN", "INSERT INTO t VALUES (1)")
			p.once(op.Fail, op.Unchanged)
			err := run(conn, failing)
			_, response := p.last()
			check(t, run(conn, "COMMIT"))
			if got := len(rowsOf(t, d)["t"]); !hasCode(err, errUnknown) || got != want || response.IsInTx != (want == 1) || response.Remark != "" {
				t.Errorf("%s gets %v and %+v, and leaves %d rows", failing, err, response, got)
			}
		}
	})
}

func TestHold(t *testing.T) {
	onEachServer(t, func(t *testing.T, backend *op.Database) {
		for verdict, want := range map[op.Verdict]struct{ rows, id int }{op.Pass: {1, 1}, op.Fail: {1, 0}, op.Cut: {0, 0}} {
			d := newDatabase(t, backend, "CREATE TABLE t (id int AUTO_INCREMENT PRIMARY KEY)")
			p, meanwhile := attach(t, d), make(chan int, 1)
			p.once(op.Hold, func(op.Response) op.Verdict {
				rows, _ := d.Rows()
				meanwhile <- len(rows["t"])
				return verdict
			})
			var id int64
			if res, err := p.db.Exec("INSERT INTO t VALUES (?)", nil); err == nil {
				id, _ = res.LastInsertId()
			}
			p.end()
			if early, got := <-meanwhile, len(rowsOf(t, d)["t"]); early != 0 || got != want.rows || id != int64(want.id) {
				t.Errorf("with the verdict %d, there are %d rows and then %d, and the client gets the ID %d", verdict, early, got, id)
			}
		}
	})
}

func TestDown(t *testing.T) {
	onEachServer(t, func(t *testing.T, backend *op.Database) {
		p := attach(t, newDatabase(t, backend, twoRows))
		leader, other := p.session("DO GET_LOCK('leader', 0)"), p.session()
		p.once(op.Down, op.Unchanged)
		if _, err := p.db.Exec("DELETE FROM t"); !errors.Is(err, mysql.ErrInvalidConn) {
			t.Errorf("the statement gets %v", err)
		}
		if run(leader, "DO 1") == nil {
			t.Error("the session with a lock goes on")
		}
		var isMine bool
		check(t, other.QueryRowContext(context.Background(), "SELECT GET_LOCK('leader', 20)").Scan(&isMine))
		if !isMine {
			t.Error("its lock stays")
		}
	})
}

// start runs sql on conn in the background. It returns the proxy's session for conn, and a channel
// that receives the statement's error.
func (p *process) start(conn *sql.Conn, sql string) (op.Session, <-chan error) {
	sessions, ended := make(chan op.Session, 1), make(chan error, 1)
	p.mu.Lock()
	p.decide = func(o op.Operation) (op.Verdict, op.After) {
		sessions <- o.Session
		return op.Pass, op.Unchanged
	}
	p.mu.Unlock()
	go func() { ended <- run(conn, sql) }()
	return <-sessions, ended
}

// isBlocked reports whether the session s waits for a lock, and ends the test if the server cannot
// be asked.
func isBlocked(t *testing.T, s op.Session) bool {
	t.Helper()
	is, err := s.IsBlocked()
	check(t, err)
	return is
}

// awaitBlocked returns when the session s waits for a lock, and ends the test if that takes 20
// seconds.
func awaitBlocked(t *testing.T, s op.Session) {
	t.Helper()
	for began := time.Now(); !isBlocked(t, s); time.Sleep(time.Millisecond) {
		if time.Since(began) > 20*time.Second {
			t.Fatal("the session is never blocked")
		}
	}
}

func TestIsBlocked(t *testing.T) {
	onEachServer(t, func(t *testing.T, backend *op.Database) {
		p := attach(t, newDatabase(t, backend, twoRows))
		for _, c := range []struct{ takes, waits, releases string }{
			{"BEGIN; UPDATE t SET n = n + 1", "UPDATE t SET n = SLEEP(0.1) WHERE id = 1", "COMMIT"},
			{"BEGIN; SELECT * FROM t WHERE id = 5 FOR UPDATE", "INSERT INTO t VALUES (6, 0)", "COMMIT"},
			{"BEGIN; UPDATE t SET n = n + 1", "SELECT SLEEP(0.1) FROM t WHERE id = 1 LOCK IN SHARE MODE", "COMMIT"},
			{"DO GET_LOCK('a', 0)", "SELECT GET_LOCK('a', 30), SLEEP(0.1)", "DO RELEASE_LOCK('a')"},
			{"LOCK TABLES t WRITE", "SELECT SLEEP(0.1) FROM t LIMIT 1", "UNLOCK TABLES"},
			{"BEGIN; SELECT * FROM t", "ALTER TABLE t ADD more int", "COMMIT"},
		} {
			holder := p.session(c.takes)
			s, ended := p.start(p.session(), c.waits)
			awaitBlocked(t, s)
			check(t, run(holder, c.releases))
			if strings.HasPrefix(c.takes, "BEGIN; UPDATE") && isBlocked(t, s) {
				t.Errorf("%s is still blocked", c.waits)
			}
			check(t, <-ended)
		}
		s, ended := p.start(p.session(), "SELECT SLEEP(0.2) FROM t WHERE id = 1 FOR UPDATE")
		for ; len(ended) == 0; time.Sleep(5 * time.Millisecond) {
			if isBlocked(t, s) {
				t.Fatal("a slow statement is blocked")
			}
		}
	})
}

// TestIsBlockedBesideOtherRuns checks that a race need not wait for the connections with which other
// runs create and drop their databases.
func TestIsBlockedBesideOtherRuns(t *testing.T) {
	onEachServer(t, func(t *testing.T, backend *op.Database) {
		s := newDatabase(t, backend, twoRows).server
		for s.admin.Stats().InUse < s.admin.Stats().MaxOpenConnections {
			conn, err := s.admin.Conn(context.Background())
			check(t, err)
			defer conn.Close()
		}
		answered := make(chan error, 1)
		go func() {
			_, err := s.waitsForLock(0, slowResponseTime)
			answered <- err
		}()
		select {
		case err := <-answered:
			check(t, err)
		case <-time.After(2 * time.Minute):
			t.Error("the question waits for a connection of other runs")
		}
	})
}

func TestDeadlock(t *testing.T) {
	onEachServer(t, func(t *testing.T, backend *op.Database) {
		p := attach(t, newDatabase(t, backend, twoRows))
		a, b := p.session("BEGIN", "UPDATE t SET n = 1 WHERE id = 1"), p.session("BEGIN", "UPDATE t SET n = 1 WHERE id = 2")
		s, ended := p.start(a, "UPDATE t SET n = 2 WHERE id = 2")
		awaitBlocked(t, s)
		if err := errors.Join(run(b, "UPDATE t SET n = 2 WHERE id = 1"), <-ended); !hasCode(err, errDeadlock) {
			t.Fatal(err)
		}
		if slices.ContainsFunc(p.responses, func(response op.Response) bool { return response.HasFailed == response.IsInTx }) {
			t.Errorf("not just the loser has left its transaction: %+v", p.responses)
		}
		status, err := p.link.Client.(*proxy).server.innoDBStatus()
		check(t, err)
		if activityIn(status, s.(*session).id) == waiting {
			t.Error("a past deadlock counts as a wait")
		}
	})
}

func TestLocksOfRuns(t *testing.T) {
	onEachServer(t, func(t *testing.T, backend *op.Database) {
		first, second := attach(t, newDatabase(t, backend, twoRows)), attach(t, newDatabase(t, backend, twoRows))
		take := func(p *process) (isMine bool) {
			check(t, p.session().QueryRowContext(context.Background(), "SELECT GET_LOCK(?, 0)", "leader").Scan(&isMine))
			return isMine
		}
		if got := []bool{take(first), take(second), take(first)}; !slices.Equal(got, []bool{true, true, false}) {
			t.Errorf("a run, another, and the first again get the lock: %t", got)
		}
		first.end()
		if !take(attach(t, first.link.Client.(*proxy).database)) {
			t.Error("a lock outlasts its process")
		}
	})
}

func TestStandIn(t *testing.T) {
	onEachServer(t, func(t *testing.T, backend *op.Database) {
		d := newDatabase(t, backend, twoRows)
		p := attach(t, d)
		count := func(dsn string) (n int, err error) {
			db, err := sql.Open("mysql", dsn)
			check(t, err)
			defer db.Close()
			err = db.QueryRow("SELECT count(*) FROM shop.t").Scan(&n)
			return n, err
		}
		fixed := "app:secret@tcp(" + p.link.Addr() + ")/shop"
		if _, err := count(fixed); err == nil || !strings.Contains(err.Error(), `asks for the database "shop"`) {
			t.Errorf("another database gets %v", err)
		}
		p.link.Client.(op.StandIn).StandIn()
		for _, dsn := range []string{fixed, fixed + "?tls=skip-verify"} {
			if n, err := count(dsn); n != 2 || err != nil {
				t.Errorf("%s has %d rows: %v", dsn, n, err)
			}
		}
		if _, err := count(strings.Replace(p.url(), d.user, d.server.databases.NewName(), 1)); err == nil || len(p.refusals) != 1 {
			t.Errorf("the pool of an earlier run gets %v, and the gate %q", err, p.refusals)
		}
	})
}

func TestIsBypassed(t *testing.T) {
	onEachServer(t, func(t *testing.T, backend *op.Database) {
		d := newDatabase(t, backend, twoRows)
		attach(t, d).session()
		config := d.server.config.Clone()
		config.DBName = d.name
		db, err := connect(config)
		check(t, err)
		defer db.Close()
		before, errBefore := d.IsBypassed()
		check(t, db.Ping())
		if after, err := d.IsBypassed(); before || !after || errors.Join(errBefore, err) != nil {
			t.Errorf("it is bypassed: %t and then %t: %v, %v", before, after, errBefore, err)
		}
	})
}
