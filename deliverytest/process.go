package deliverytest

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"sync"

	"github.com/deliverylint/deliverylint/deliverytest/internal/engine"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/sandbox"
	"github.com/deliverylint/deliverylint/deliverytest/internal/source"
	"github.com/deliverylint/deliverylint/deliverytest/internal/web"
)

// A Process is one instance of the service, from its start to its crash or the end of the run.
type Process struct {
	handle
	process  *engine.Process
	database *op.Database
	sources  *source.Index
	// hosts holds the product for each host that any process of the test serves.
	hosts *sync.Map
}

// handle lets Process embed a handle without exporting a field.
type handle = op.Handle

// URL returns the address of the run's database. Only this process may use it. For PostgreSQL,
// it has the form postgres://USER:PASSWORD@127.0.0.1:PORT/NAME?sslmode=disable.
func (p *Process) URL() string { return p.database.URL(p.process.Attach(&p.database.Backend)) }

// Cleanup registers a function to call when the process has ended, such as one that closes its pool.
func (p *Process) Cleanup(f func()) { p.process.Cleanup(f) }

// Relay registers one round of the service's outbox relay, or of another worker
// that handles stored rows. The function must return when it has handled one
// batch, and not wait for the next. Its error is only shown. Call Relay once for each
// worker. A program runs its own.
//
// After each message it is called until a round does nothing. Its steps get
// faults too, and the relays of two replicas race. If rows are left after a
// fault, stored times are moved back by an hour, so that leases and backoffs end.
func (p *Process) Relay(round func(ctx context.Context) error) { p.process.Relay(round) }

// Publish is a step that adds a message to the result. Call it from the fake of
// anything that cannot be taken back: a publisher, a mailer, a payment client.
// Return its error as the real client would.
//
// body is a string, a []byte, or a value that [encoding/json.Marshal] accepts. To have
// the key or headers of a message compared, pass them in a struct with the payload.
func (p *Process) Publish(topic string, body any) error {
	p.sources.AddCall("publish " + topic)
	return p.process.Publish(topic, body)
}

// Step makes call a step, such as a request to a cache. It returns the error of
// call, or an injected one, before or after calling it. The first word of name is the
// server: an outage at "redis SETNX" also fails "redis DEL".
func (p *Process) Step(name string, call func() error) error {
	p.sources.AddCall(name)
	o := op.Operation{Kind: op.Wrapped, Name: op.NameOf(name), Text: name}
	o.Server = o.Name.Verb
	return p.process.Wrap(o, call)
}

// Serve lets handler answer the HTTP requests to another service. Call it in Start. It returns
// a URL to give to the code under test, in the form http://127.0.0.1:PORT. A program needs none,
// since its requests to host come here, by HTTP and HTTPS. host may end in a port other than 80 and 443.
//
//	p.Serve("api.mail.example", deliverytest.Reply(`{"id": "m1"}`))
//
// Each request is a step, which can get the status 503 or 429. Unless it only reads, its answer is a
// second step, which can be lost, and its path, query and body are part of the result if handler accepts it.
// One that repeats an idempotency key gets the first answer, and has no effect. Of those
// that PUT or DELETE one URL, only the last counts.
//
// A new process gets a new handler, so keep any data of that in a [State].
func (p *Process) Serve(host string, handler http.Handler) (url string) {
	address, err := sandbox.Parse(host)
	if err != nil || address.IsPath() || handler == nil {
		p.process.Refuse(fmt.Sprintf("Serve(%q) needs a host of the form HOST or HOST:PORT, and a handler", host))
		return "http://127.0.0.1:0"
	}
	backend, _ := p.hosts.LoadOrStore(address, web.NewBackend(address.String(), p.sources.IsWord))
	client, addr := p.process.Attach(backend.(*op.Backend))
	if client != nil {
		web.Handle(p.process, client, handler)
	}
	return "http://" + addr
}

// Reply returns a handler that answers each request with the status 200 and body. If that is JSON, its Content-Type says so.
func Reply(body string) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		if json.Valid([]byte(body)) {
			w.Header().Set("Content-Type", "application/json")
		}
		io.WriteString(w, body)
	})
}

// State returns data that lives outside the database and outlasts a crash, such
// as the fake of a cache. The first call with a name in each run calls create,
// and all processes of that run get the same value. What read returns for it is
// part of the result: its JSON, and the fields of each struct that exports none.
//
// Wrap each access in [Process.Step], or a process that has crashed can still make it.
func State[T, V any](p *Process, name string, create func() T, read func(T) V) T {
	stored := p.process.State(name, func() (any, func() (any, error)) {
		value := create()
		return value, func() (any, error) { return read(value), nil }
	})
	value, ok := stored.(T)
	if !ok {
		panic(fmt.Sprintf("deliverytest: the state %q has the type %T, and not %T", name, stored, value))
	}
	return value
}

// A Program is a command for [Process.Run].
type Program struct {
	// Path names the directory of a main package, which is built once, or with Open a binary.
	// It is absolute, or relative to the directory of the test.
	Path string
	// Args holds its arguments, without the name of the command.
	Args []string
	// Env is its whole environment, in the form NAME=VALUE. It inherits nothing.
	Env []string
	// Dir is its working directory. The default is the root of the
	// module that it was built from, or else the directory of the test.
	Dir string
	// Port is the TCP port on which it takes requests, if any. Unless that comes from [Process.FreePort],
	// or was passed to [Process.Addr], one process runs at a time, and no race is tried.
	Port int
	// Routes leads from further addresses of the program to servers that the test has, which get no faults.
	// A key is HOST:PORT, or HOST for each of its ports. Its value is HOST:PORT, a URL with those,
	// or "" for a server that is down. The path of a Unix socket may only lead to itself.
	Routes map[string]string
	// BuildFlags holds flags for go build, such as "-tags=kafka".
	BuildFlags []string
	// Open allows what the test cannot close: a binary as Path, or C code, such as that of confluent-kafka-go.
	// Those can reach any host. The Go code of a program that the test builds stays closed.
	Open bool
}

// Run starts a program as a part of p. Call it in Start. A crash kills the
// program, and one that exits after a fault is started again.
//
// Run returns when the program has started: it accepts connections on its Port,
// or, without one, has subscribed to a broker or polls the database. If it
// creates its own tables, Start can then insert the rows that are missing.
//
// The program reaches only the database, the brokers and the hosts of p, its Routes, and the
// loopback addresses in its Env and Args. The usual ports of those servers, such as 5432 or 9092, lead
// there from any host. Telemetry is refused. So is any other connection, which also fails the test.
//
// The Handler gives the program its work: it is the Sender of a broker, or makes a
// request. The test then waits until each message is acknowledged, and each relay
// has found nothing to do. Call Run again for a relay that is a command of its own.
func (p *Process) Run(program Program) error { return p.process.Run(engine.Command(program)) }

// FreePort returns a TCP port for the program of p to listen on. Each call returns another.
// Pass it to the program, and name the one on which that takes requests in [Program.Port].
func (p *Process) FreePort() int { return p.process.FreePort() }

// Addr returns the address at which the test reaches a fixed port of the program, in the form
// 127.0.0.1:PORT. Call it before [Process.Run], and name the fixed port in [Program.Port].
func (p *Process) Addr(port int) string { return p.process.Addr(port) }
