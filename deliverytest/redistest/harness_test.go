package redistest

import (
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// This file has helpers with which tests send commands to a real Redis server through its proxy.

func needServer(t *testing.T) {
	t.Helper()
	if testing.Short() {
		t.Skip("it needs a server")
	}
}

func newServer(t *testing.T) *server {
	t.Helper()
	needServer(t)
	s, err := start()
	if err != nil {
		t.Fatal(err)
	}
	closeLater(t, s)
	return s
}

func closeLater(t *testing.T, s op.Server) {
	t.Cleanup(func() {
		if err := s.Close(); err != nil {
			t.Error(err)
		}
	})
}

// A gate is an [op.Gate] that records the operations, responses and errors that a proxy reports.
type gate struct {
	// decide returns the verdict on an operation. If decide is nil, every operation passes.
	decide func(op.Operation) op.Verdict

	// mu guards the fields below.
	mu sync.Mutex

	// operations holds each operation whose response the proxy has reported.
	operations []op.Operation

	// responses holds the response to the operation with the same index in operations.
	responses []op.Response

	// refusals holds the argument of each call of Refuse.
	refusals []string
}

func (g *gate) Before(o op.Operation) (op.Verdict, op.After) {
	verdict := op.Pass
	if g.decide != nil {
		verdict = g.decide(o)
	}
	return verdict, func(response op.Response) op.Verdict {
		g.mu.Lock()
		defer g.mu.Unlock()
		g.operations = append(g.operations, o)
		g.responses = append(g.responses, response)
		return op.Pass
	}
}

func (g *gate) Note(string)         {}
func (g *gate) Requeued(op.Requeue) {}

func (g *gate) Refuse(why string) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.refusals = append(g.refusals, why)
}

// A process plays the part of a process under test. It has its own proxy and gate, and one
// connection to the proxy.
type process struct {
	// t is the test that fails if a command cannot be sent.
	t *testing.T

	*gate

	// link is the listening side of the process's proxy.
	link *op.Link

	// conn is the process's connection to the proxy.
	conn *conn
}

func newProcess(t *testing.T, s op.Server, decide func(op.Operation) op.Verdict) *process {
	t.Helper()
	p := &process{t: t, gate: &gate{decide: decide}}
	var err error
	p.link, err = op.Listen(s, p.gate)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		p.link.Cut()
		p.link.Wait()
		p.link.Close()
	})
	p.client().naming.Store(byShape)
	p.conn, err = dial("tcp", p.link.Addr())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(p.conn.close)
	return p
}

func (p *process) client() *client { return p.link.Client.(*client) }

// commandsOf splits a text such as "SET a 1; GET a" into commands at semicolons, and each command
// into words at spaces.
func commandsOf(text string) (commands [][]string) {
	for _, line := range strings.Split(text, ";") {
		commands = append(commands, strings.Fields(line))
	}
	return commands
}

// send sends commands, a text such as "SET a 1; GET a", as one pipeline. It returns the replies in
// the same form, such as "OK; 1".
func (p *process) send(commands string) string {
	p.t.Helper()
	replies, err := p.conn.exchange(commandsOf(commands)...)
	if err != nil {
		p.t.Fatalf("%s: %v", commands, err)
	}
	return show(replies, "; ")
}

func (p *process) expect(commands, want string) {
	p.t.Helper()
	if got := p.send(commands); got != want {
		p.t.Errorf("%s\n got %s\nwant %s", commands, got, want)
	}
}

// show formats replies as text, joined by between. An error is shown only by its first word, such
// as "ERR".
func show(values []value, between string) string {
	var texts []string
	for _, v := range values {
		switch {
		case v.isNull():
			v.text = "nil"
		case v.isFailure():
			v.text = strings.Fields(v.text)[0]
		case v.kind == array, v.kind == push:
			v.text = "[" + show(v.items, " ") + "]"
		}
		texts = append(texts, v.text)
	}
	return strings.Join(texts, between)
}

// each calls describe for each recorded operation and its response, and joins the results with
// commas.
func (g *gate) each(describe func(op.Operation, op.Response) string) string {
	g.mu.Lock()
	defer g.mu.Unlock()
	var texts []string
	for i, o := range g.operations {
		texts = append(texts, describe(o, g.responses[i]))
	}
	return strings.Join(texts, ", ")
}

func nameAndRows(o op.Operation, response op.Response) string {
	if o.Kind == op.Write && o.Autocommits && o.IsAtomic {
		return o.Name.String() + " writes " + strconv.Itoa(response.Rows)
	}
	return o.Name.String() + " " + strconv.Itoa(response.Rows)
}
