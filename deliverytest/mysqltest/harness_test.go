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

// started holds a function for each program, which returns the DSN of its temporary server.
var started sync.Map

// onEachServer runs a test on the named server, or else on each kind that is installed.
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

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// newDatabase returns one in which schema has run.
func newDatabase(t *testing.T, backend *op.Database, schema string) *database {
	t.Helper()
	opened, err := backend.Open()
	check(t, err)
	t.Cleanup(func() { check(t, opened.Close()) })
	use(t, opened.(*database), schema)
	return opened.(*database)
}

// use runs sql in a process that then ends.
func use(t *testing.T, d *database, sql string) {
	t.Helper()
	p := attach(t, d)
	defer p.end()
	_, err := p.db.Exec(sql)
	check(t, err)
}

// A process is a client of a proxy, and its gate.
type process struct {
	t    *testing.T
	link *op.Link
	db   *sql.DB

	mu sync.Mutex
	// decide, if set, gives the verdicts on statements.
	decide     func(op.Operation) (op.Verdict, op.After)
	operations []op.Operation
	responses  []op.Response
	refusals   []string
}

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

func (p *process) url() string { return urlOf(p.link.Client, p.link.Addr()) }

func (p *process) end() {
	p.link.Cut()
	p.link.Wait()
	p.link.Close()
	p.db.Close()
}

// session returns a connection that has run the given statements.
func (p *process) session(statements ...string) *sql.Conn {
	p.t.Helper()
	conn, err := p.db.Conn(context.Background())
	check(p.t, err)
	for _, s := range statements {
		check(p.t, run(conn, s))
	}
	return conn
}

func run(conn *sql.Conn, sql string, args ...any) error {
	_, err := conn.ExecContext(context.Background(), sql, args...)
	return err
}

// once gives a verdict on the next statement.
func (p *process) once(verdict op.Verdict, after op.After) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.decide = func(op.Operation) (op.Verdict, op.After) { return verdict, after }
}

// last returns the latest statement, and the latest answer to one.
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

func rowsOf(t *testing.T, d *database) map[string][]string {
	t.Helper()
	rows, err := d.Rows()
	check(t, err)
	return rows
}
