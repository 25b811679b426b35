package deliverytest

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"

	"github.com/deliverylint/deliverylint/deliverytest/internal/engine"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/sandbox"
	"github.com/deliverylint/deliverylint/deliverytest/internal/source"
	"github.com/deliverylint/deliverylint/deliverytest/internal/state"
	"github.com/deliverylint/deliverylint/deliverytest/internal/web"
)

// A Process is one instance of the service under test, from its start until it crashes or the run
// ends. The test passes a new Process to each call of [Service.Start], which uses it to connect the
// service to the test's database, brokers and stubs.
type Process struct {
	handle
	// process implements the methods of Process. It owns the proxies of this instance of the
	// service, and injects faults into the instance's statements, publishes and other calls.
	process *engine.Process
	// database is the kind of SQL server that the test uses, such as PostgreSQL.
	database *op.Database
	// sources finds the line of the service's code that makes a statement or publish, for the trace
	// that a failure prints.
	sources *source.Index
	// hosts maps the host and port (a sandbox.Address) of each HTTP API that is stubbed with Serve
	// to the *op.Backend that creates the API's stub server for each run. All processes of a test
	// share the map.
	hosts *sync.Map
	// secrets holds the texts that the test must neither print nor record.
	secrets *state.Secrets
}

// handle is an unexported name for op.Handle. Process embeds it, so that modules such as kafkatest
// can ask for a proxy to their broker without an exported field or method in Process.
type handle = op.Handle

// URL returns the address at which the service connects to the database of the current run. The
// address belongs to p and stops working when p ends, so do not share it with another Process. For
// PostgreSQL, it has the form postgres://USER:PASSWORD@127.0.0.1:PORT/NAME?sslmode=disable.
func (p *Process) URL() string { return p.database.URL(p.process.Attach(&p.database.Backend)) }

// Cleanup registers f to be called after the process has ended. Use it to release what
// [Service.Start] has opened, such as a connection pool.
func (p *Process) Cleanup(f func()) { p.process.Cleanup(f) }

// Relay registers a function that performs one round of the service's outbox relay, or of another
// background worker that handles stored rows. round must return when it has handled one batch, and
// must not wait for the next batch. An error from round appears in the trace, but does not fail the
// test. Call Relay in [Service.Start], once for each worker. An end-to-end test does not need
// Relay, because the program runs its own relay.
//
// After each message, the test calls round repeatedly until a call does nothing. The test injects
// faults into the relay's operations too, and lets the relays of two replicas race. If rows are
// left unhandled after a fault, the test shifts the stored timestamps back by an hour, so that
// leases and backoffs expire.
func (p *Process) Relay(round func(ctx context.Context) error) { p.process.Relay(round) }

// Publish simulates publishing body to topic: it adds the message to the final state of the run.
// The test can inject a fault, such as an error or a crash, at each call. Call Publish from the
// fake of any client whose effects cannot be undone, such as a publisher, an email sender or a
// payment client. The fake must return the error of Publish as the real client would return its
// own.
//
// body is a string, a []byte, or a value that [encoding/json.Marshal] accepts. To have the key or
// the headers of a message compared, pass a struct that holds them together with the payload.
func (p *Process) Publish(topic string, body any) error {
	p.sources.AddCall("publish " + topic)
	return p.process.Publish(topic, body)
}

// Step runs call, and lets the test inject faults into it, as into an SQL statement. name
// identifies the call in traces and in the names of subtests. Use Step for a call that goes through
// none of the test's proxies, such as a request to a fake cache. Step returns the error of call or
// an injected error. An injected error comes either instead of the call, or after the call has
// succeeded.
//
// The first word of name identifies the server. For example, an outage that begins at "redis SETNX"
// also fails "redis DEL".
func (p *Process) Step(name string, call func() error) error {
	p.sources.AddCall(name)
	o := op.Operation{Kind: op.Wrapped, Name: op.NameOf(name), Text: name}
	o.Server, _, _ = strings.Cut(name, " ")
	return p.process.Wrap(o, call)
}

// Serve stubs the HTTP API at host: handler responds to the requests that the service sends there.
// Call Serve in [Service.Start]. host may end in a port other than 80 and 443.
//
//	p.Serve("api.mail.example", deliverytest.Reply(`{"id": "m1"}`))
//
// Serve returns the URL of the stub, in the form http://127.0.0.1:PORT. In an in-process test, give
// that URL to the code under test. A program can keep its real URL, because its HTTP and HTTPS
// requests to host are redirected to the stub.
//
// Each request is an operation, which the test can fail with the status 503 or 429. If the request
// writes, as a POST does, its response is a second operation, which the test can drop. The path,
// query, body and stable headers of a write join the final state if handler reports a success. A
// request that repeats an idempotency key gets the response to the first request with that key, and
// has no effect. If its path or its fields differ from that request's, it gets the status 422. Of
// several PUT or DELETE requests to one URL, only the last request counts.
//
// Each new process calls Start and so gets a new handler. If the handler has data that must survive
// a crash of the service, keep the data in a [State].
func (p *Process) Serve(host string, handler http.Handler) (url string) {
	address, err := sandbox.Parse(host)
	if err != nil || address.IsPath() || handler == nil {
		p.process.Refuse(fmt.Sprintf("Serve(%q) needs a host of the form HOST or HOST:PORT, and a handler", host))
		return "http://127.0.0.1:0"
	}
	backend, _ := p.hosts.LoadOrStore(address, web.NewBackend(address.String()))
	client, addr := p.process.Attach(backend.(*op.Backend))
	if client != nil {
		web.Handle(p.process, client, handler)
	}
	return "http://" + addr
}

// Reply returns an HTTP handler for [Process.Serve] that responds to every request with the status
// 200 and the given body. If body is valid JSON, the Content-Type is application/json.
func Reply(body string) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		if json.Valid([]byte(body)) {
			w.Header().Set("Content-Type", "application/json")
		}
		io.WriteString(w, body)
	})
}

// State returns a value that lives outside the database and survives a crash of the service, such
// as a fake cache. In each run, the first call with a given name calls create, and all processes of
// that run then get the same value.
//
// The test calls read on the value, and adds the result to the final state of the run. It compares
// the JSON encoding of that result, and also the fields of any struct that has no exported fields.
//
// Wrap each access to the value in [Process.Step]. Otherwise the goroutines of a process that has
// crashed can still use the value.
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

// A Program describes the executable that [Process.Run] compiles and starts in an end-to-end test.
type Program struct {
	// Path is the directory of the program's main package, which the test compiles once. If Open is
	// set, Path may name a prebuilt binary instead. Path is absolute, or relative to the directory
	// of the test.
	Path string
	// Args holds the program's command-line arguments, without the name of the command.
	Args []string
	// Env is the program's whole environment, as entries of the form NAME=VALUE. The program
	// inherits no variables from the test.
	Env []string
	// Dir is the program's working directory. The default is the root of the module that the
	// program is built from or, for a prebuilt binary, the directory of the test.
	Dir string
	// Port is the TCP port on which the program serves requests, or 0 if it serves none. Use a port
	// that [Process.FreePort] has returned, or pass the port to [Process.Sender] or [Process.Addr].
	// Otherwise only one instance of the program can run at a time, and the test tries no races
	// between two instances.
	Port int
	// Routes redirects the program's connections to further servers that the test provides, such as
	// a fake SMTP server. The test injects no faults into a server of your own.
	//
	// A key is the address that the program dials: HOST:PORT, or HOST for every port of that host.
	// The value is the address to connect to instead: HOST:PORT, a URL that contains a host and a
	// port, or "" to simulate a server that is down. A Unix socket cannot be redirected; to allow
	// one, map its path to the same path.
	Routes map[string]string
	// BuildFlags holds extra flags for the go build command that builds the program, such as
	// "-tags=kafka".
	BuildFlags []string
	// Open allows a program that network isolation cannot cover: a prebuilt binary as Path, or a
	// program with C code, such as the client confluent-kafka-go. The binary or the C code can then
	// connect to any host, including real servers. If the test builds the program, the program's Go
	// code stays isolated.
	Open bool
}

// Run compiles a program and starts it as a child process that belongs to p, which makes the test
// an end-to-end test. Call Run in [Service.Start]. To simulate a crash, the test kills the program.
// If the program exits after a fault, the test starts it again.
//
// Run returns when the program is ready. A program with a [Program.Port] is ready when it accepts
// connections there. Any other program is ready when it has subscribed to a broker or polls the
// database. If the program creates its own tables, Start can insert the initial rows after Run has
// returned.
//
// The program runs under network isolation. It can connect only to:
//
//   - the database, the brokers, the Redis server and the stubbed HTTP APIs of p;
//   - the addresses in [Program.Routes];
//   - the loopback addresses that appear in [Program.Env] or [Program.Args], apart from the default
//     ports of the supported servers.
//
// A connection to the default port of one of the test's servers, such as 5432 or 9092, is
// redirected to that server. For a broker or Redis, Start must first have asked for the server's
// address or Sender. A redirected connection to the database may use TLS.
//
// That rule also holds for a loopback address in Env or Args. With NATS_URL=nats://localhost:4222,
// the program connects to the test's broker, or is refused if Start has not asked for one. Only
// [Program.Routes] can lead such a port to a server on your machine.
//
// Connections to well-known telemetry services are refused without failing the test. Any other
// connection is refused and fails the test.
//
// The [Handler] that Start returns gives the program its work: it is the Sender of a broker, or it
// makes an HTTP request. The test then waits until each message is acknowledged and each relay has
// found nothing to do. If the relay is a separate command, call Run once more to start it.
func (p *Process) Run(program Program) error {
	addSecretsOfProgram(p.secrets, program)
	return p.process.Run(engine.Command(program))
}

// FreePort reserves a free TCP port for the program of p to listen on. Each call returns a
// different port. Pass the port to the program, for example in [Program.Env]. If the program serves
// the test's requests on that port, also set [Program.Port] to it.
func (p *Process) FreePort() int { return p.process.FreePort() }

// Addr returns the address, in the form 127.0.0.1:PORT, at which the test can connect to a program
// that is configured to listen on the given port. The two ports differ, because the test gives each
// instance of the program a free port in place of the configured port. Call Addr before
// [Process.Run], and set [Program.Port] to the configured port.
func (p *Process) Addr(port int) string { return p.process.Addr(port) }
