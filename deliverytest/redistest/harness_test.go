package redistest

import (
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// This file lets tests talk to a real server through its proxy.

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

// A gate records what it is told. decide may be nil.
type gate struct {
	decide func(op.Operation) op.Verdict

	mu         sync.Mutex
	operations []op.Operation
	responses  []op.Response
	refusals   []string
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

// A process has one connection.
type process struct {
	t *testing.T
	*gate
	link *op.Link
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

// commandsOf splits a text at semicolons and spaces.
func commandsOf(text string) (commands [][]string) {
	for _, line := range strings.Split(text, ";") {
		commands = append(commands, strings.Fields(line))
	}
	return commands
}

// send sends the commands as one pipeline, and returns their replies.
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

// show has only the first word of an error.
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

// each describes the steps so far.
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
