package engine_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/internal/check/enginetest"
	"github.com/deliverylint/deliverylint/internal/ir"
)

// wrapped declares name0, which returns expr through a dozen wrappers. Each has the one
// parameter x.
func wrapped(name, signature, expr string) string {
	const depth = 12
	var b strings.Builder
	for i := range depth {
		fmt.Fprintf(&b, "func %s%d%s { return %[1]s%[4]d(x) }\n", name, i, signature, i+1)
	}
	return b.String() + fmt.Sprintf("func %s%d%s { return %s }\n", name, depth, signature, expr)
}

func TestHandlersBelowWrappers(t *testing.T) {
	p := enginetest.Build(t, wrapped("route", "(x []byte) error", "next(x)")+wrapped("settle", "(x amqp.Delivery) error", "x.Ack(false)")+`
var next = target
func target(body []byte) error { _, err := db.Exec("DELETE FROM orders WHERE id = $1", body); return err }
func consume(deliveries chan amqp.Delivery) {
	for d := range deliveries { if route0(d.Body) == nil { settle0(d) } }
}`)
	if h, _ := p.Handlers.Dispatched("p.target"); h.Ack != ir.AckExplicit {
		t.Errorf("target = %+v, want a handler with explicit acknowledgement", h)
	}
}

func TestPollerBelowWrappers(t *testing.T) {
	p := enginetest.Build(t, wrapped("list", "(x int) (*sql.Rows, error)", `db.Query("SELECT id FROM jobs WHERE NOT done")`)+
		wrapped("mark", "(x int) (sql.Result, error)", `db.Exec("UPDATE jobs SET done = true WHERE id = $1", x)`)+`
func poll() {
	rows, _ := list0(1)
	for rows.Next() { var id int; rows.Scan(&id); ch.Publish("", "q", false, false, amqp.Publishing{}); mark0(id) }
}`)
	if got := p.Recovery.Pollers("jobs"); len(got) != 1 {
		t.Errorf("got %v, want one poller", got)
	}
}

func TestHandleWithManyAlternatives(t *testing.T) {
	const assignments = 30
	p := enginetest.Build(t, "func f(tx *sql.Tx, c []bool) { for range c {"+strings.Repeat("if c[0] { tx, _ = db.Begin() };", assignments)+"}; tx.Commit() }")
	if tx := p.Call("p.f", "Commit").Node.Args[0]; len(tx.Of) != assignments+1 || len(p.IR.Limits.Hits()) > 0 {
		t.Errorf("tx has %d definitions, want %d; limits reached: %v", len(tx.Of), assignments+1, p.IR.Limits.Hits())
	}
}
