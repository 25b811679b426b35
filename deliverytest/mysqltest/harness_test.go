//go:build unix

package mysqltest

import (
	"context"
	"database/sql"
	"os"
	"sync"
	"testing"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/temporary"
)

// started maps the path of each server program to a function that starts its temporary server once,
// and returns the server's DSN.
var started sync.Map

// onEachServer runs test on the server that DELIVERYTEST_MYSQL names. If that variable is not set,
// it runs test on a temporary MySQL server and on a temporary MariaDB server, as far as they are
// installed.
func onEachServer(t *testing.T, test func(*testing.T, *op.Database)) {
	if testing.Short() {
		t.Skip("it needs a server")
	}
	run := func(t *testing.T) {
		backend := Database()
		t.Cleanup(func() { check(t, backend.Close()) })
		test(t, backend)
	}
	if os.Getenv(variable) != "" {
		run(t)
		return
	}
	for _, name := range []string{"mysqld", "mariadbd"} {
		t.Run(name, func(t *testing.T) {
			program := temporary.Find(installed, name)
			if program == "" {
				t.Skip("it is not installed")
			}
			start, _ := started.LoadOrStore(program, sync.OnceValues(func() (string, error) { return startProgram(program) }))
			dsn, err := start.(func() (string, error))()
			check(t, err)
			t.Setenv(variable, dsn)
			run(t)
		})
	}
}

// check ends the test if err is not nil.
func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// newDatabase creates a database that is dropped when the test ends, and runs the SQL in schema on
// it.
func newDatabase(t *testing.T, backend *op.Database, schema string) *database {
	t.Helper()
	opened, err := backend.Open()
	check(t, err)
	t.Cleanup(func() { check(t, opened.Close()) })
	use(t, opened.(*database), schema)
	return opened.(*database)
}

// use runs sql on the database d through a new proxy, and then closes the proxy's connections.
func use(t *testing.T, d *database, sql string) {
	t.Helper()
	p := attach(t, d)
	defer p.end()
	_, err := p.db.Exec(sql)
	check(t, err)
}

// A process plays a process under test. It has a connection pool that goes through a proxy, and is
// also the [op.Gate] of that proxy, which records what the proxy reports.
type process struct {
	// t is the running test.
	t *testing.T
	// link accepts the pool's connections, and passes them to the proxy.
	link *op.Link
	// db is the connection pool.
	db *sql.DB

	// mu guards the fields below.
	mu sync.Mutex
	// decide gives the verdict on the next statement, and is then cleared. While it is nil,
	// statements pass.
	decide func(op.Operation) (op.Verdict, op.After)
	// operations holds the statements that the proxy has reported, in order.
	operations []op.Operation
	// responses holds the responses to the statements, in the order of their arrival.
	responses []op.Response
	// refusals holds the argument of each call of Refuse.
	refusals []string
}

// attach returns a process that is connected to d through a new proxy, until the test ends.
func attach(t *testing.T, d *database) (p *process) {
	t.Helper()
	p = &process{t: t}
	var err error
	p.link, err = op.Listen(d, p)
	check(t, err)
	p.db, err = connectForSetup(p.url())
	check(t, err)
	t.Cleanup(p.end)
	return p
}

// url returns the DSN of the process's proxy.
func (p *process) url() string { return urlOf(p.link.Client, p.link.Addr()) }

// end cuts the process's connections, as a crash does, and waits until the server has rolled back.
func (p *process) end() {
	p.link.Cut()
	p.link.Wait()
	p.link.Close()
	p.db.Close()
}

// session takes a connection from the process's pool, runs the given statements on it, and returns
// the connection.
func (p *process) session(statements ...string) *sql.Conn {
	p.t.Helper()
	conn, err := p.db.Conn(context.Background())
	check(p.t, err)
	for _, s := range statements {
		check(p.t, run(conn, s))
	}
	return conn
}

// run executes sql on conn, and discards the result.
func run(conn *sql.Conn, sql string, args ...any) error {
	_, err := conn.ExecContext(context.Background(), sql, args...)
	return err
}

// once sets the verdict for the next statement, and the function that gives the verdict on that
// statement's response.
func (p *process) once(verdict op.Verdict, after op.After) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.decide = func(op.Operation) (op.Verdict, op.After) { return verdict, after }
}

// last returns the latest statement and the latest response that the proxy has reported.
func (p *process) last() (o op.Operation, response op.Response) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(p.responses) > 0 {
		response = p.responses[len(p.responses)-1]
	}
	if len(p.operations) > 0 {
		o = p.operations[len(p.operations)-1]
	}
	return o, response
}

func (p *process) Before(o op.Operation) (op.Verdict, op.After) {
	p.mu.Lock()
	defer p.mu.Unlock()
	verdict, after := op.Pass, op.After(op.Unchanged)
	if !o.IsStatement() {
		return verdict, after
	}
	p.operations = append(p.operations, o)
	if p.decide != nil {
		verdict, after = p.decide(o)
		p.decide = nil
	}
	return verdict, func(response op.Response) op.Verdict {
		p.mu.Lock()
		p.responses = append(p.responses, response)
		p.mu.Unlock()
		return after(response)
	}
}

func (p *process) Note(string)         {}
func (p *process) Requeued(op.Requeue) {}

func (p *process) Refuse(why string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.refusals = append(p.refusals, why)
}

// rowsOf returns the rows of all tables in d, and ends the test if they cannot be read.
func rowsOf(t *testing.T, d *database) map[string][]string {
	t.Helper()
	rows, err := d.Rows()
	check(t, err)
	return rows
}
