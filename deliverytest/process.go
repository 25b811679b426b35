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
// [Service.Start] has opened, such as a connection pool. If the handler has not returned a second after
// a crash, f is called meanwhile, so that closing a client can end the handler's wait.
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
//
// Do not start the relay's loop, not even with a timeout. If the function for one round is not
// exported, write the test in the relay's package, or export the function in a file export_test.go.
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
// Each new process calls Start and so gets a new handler. If the handler has data that must survive
// a crash of the service, keep the data in a [State].
//
// Each request is an operation, with a name such as "POST api.pay.example/orders/ID/refunds". The
// test can fail the request with the status 503 or 429. If the request writes, as a POST does, its
// response is a second operation, which the test can drop.
//
// A stub speaks only HTTP/1, and handles one request on each connection. For gRPC or WebSockets,
// use [Program.Routes].
//
// # Requests in the final state
//
// If handler reports a success, the request's path, query, body and headers join the final state.
// Their name there is "call:" followed by the name of the operation. The order of requests is not
// compared. These requests are exceptions:
//
//   - GET, HEAD and OPTIONS requests never count. Nor does an OAuth request with a grant_type.
//   - Requests with the same idempotency key count once.
//   - Of several PUT or DELETE requests to one URL, only the last request counts. If they differ
//     in a header, which may name a tenant, so does the last request with each value of that header.
//   - A request that a program makes as it starts or stops does not count, and gets no faults.
//
// A request after SIGTERM still counts if the program also makes that request for a message. It
// also counts if the program does not make that request when it is stopped while idle. Rows and
// publishes always count, even while a program starts or stops.
//
// # Headers and tokens
//
// A header, token or signature is compared only if all fault-free runs agree on its value. If they
// agree on a token in the query, URLs with different tokens count as different URLs. All tokens and
// cookies that a stub has issued count as equal, so the service may renew them. A header that
// all fault-free runs send must be present, even if its value differs, and the golden file lists it
// as xxxxx. To check the value of a signature, let handler verify it.
//
// Idempotency keys and transport headers are never compared. Transport headers include User-Agent,
// Content-Type, trace IDs, request IDs and counts of retries. A second request that differs from
// the first only in its headers or tokens is a duplicate.
//
// # Idempotency keys
//
// If a request repeats the idempotency key of a successful request, the stub returns the first
// response and does not call handler. Each of these values is an idempotency key:
//
//   - a header, a query parameter or a top-level field of the body with a name like
//     Idempotency-Key;
//   - the header PayPal-Request-Id, Repeatability-Request-ID, Webhook-Id or Svix-Id;
//   - the source and the ID of a CloudEvent. A repeat must also have the same type and subject.
//
// A key belongs to the whole host. If the key comes again with another method, path or field, the
// stub responds with the status 422. Tokens and signatures may differ. In the fault-free run, such
// a conflict fails the test.
//
// If the real API keeps separate keys for each path, allow that with [Service.Accept]:
//
//	s.Accept("one key for several paths of pay.example", "the API scopes its keys by path")
//
// If the real API does not compare some field, such as the time of sending, list that field in
// [Service.Ignore]:
//
//	Ignore: []string{"call:POST pay.example/charges.sent_at"},
//
// The test may miss a key or a field that is built from the current time, because the retry can
// come within the same second.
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
	// Env is the program's environment, as entries of the form NAME=VALUE. The program inherits no
	// variables from the test. Package sqstest adds made-up credentials, which Env can override.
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
	// a fake gRPC server. The test injects no faults into a server of your own.
	//
	// A key is the address that the program dials: HOST:PORT, or HOST for every port of that host.
	// The value is the address to connect to instead: HOST:PORT, a URL that contains a host and a
	// port, or "" to simulate a server that is down. A Unix socket cannot be redirected; to allow
	// one, map its path to the same path.
	//
	// To let the program connect to a real server on a default port of your machine, route that
	// address to itself, as in "localhost:6379": "localhost:6379".
	Routes map[string]string
	// BuildFlags holds extra flags for the go build command that builds the program, such as
	// "-tags=kafka".
	//
	// The build inherits the environment variable GOFLAGS. It does not inherit the flags of go
	// test, such as those for the race detector and for coverage.
	BuildFlags []string
	// Open allows a program that network isolation cannot cover: a prebuilt binary as Path, or a
	// program with C code, such as the client confluent-kafka-go. The binary or the C code can then
	// connect to any host, including real servers. If the test builds the program, the program's Go
	// code stays isolated.
	//
	// A prebuilt binary cannot use Routes, and needs a [Process.FreePort] for each port on which it
	// listens.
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
// The [Handler] that Start returns gives the program its work: it is the Sender of a broker, or it
// makes an HTTP request. The test then waits until each message is acknowledged and each relay has
// found nothing to do.
//
// # Network isolation
//
// The test builds the program with a hook in the packages net and crypto/x509. The hook sees each
// connection by TCP, UDP or a Unix socket. The first of these rules that fits the address decides
// what happens:
//
//  1. An address that is a key of [Program.Routes], including its port, follows that route.
//  2. A host that is stubbed with [Process.Serve] leads to the stub. An address that the test has
//     given out, or a port of the program itself, leads to that server.
//  3. A host that is a key of Routes without a port follows that route.
//  4. The default port of a supported server, on any host, leads to the test's own server. These
//     ports are 5432, 3306, 6379, 9092, 5672 and 4222. If the test has no such server, the
//     connection is refused and the test fails.
//  5. A loopback address or the path of a socket that appears in [Program.Env] or [Program.Args]
//     leads to that address on your machine. So does a loopback port that is the value of a
//     variable or flag with a name like PORT.
//  6. The usual ports and hosts of telemetry, such as OpenTelemetry, Jaeger, StatsD, Sentry and
//     syslog, are refused without failing the test. Only go test -v shows these connections.
//  7. Any other connection is refused before a byte is sent, and fails the test.
//
// For example, with NATS_URL=nats://localhost:4222 in Env, the program connects to the test's
// broker, and not to a broker on your machine. The test has a broker or Redis only if Start has
// asked for that server's address or Sender. A redirected connection to the database may use TLS,
// any user and any database name.
//
// The program sends no DNS queries. It can look up the address of a host, but no other kind of DNS
// record. Each port on which the program listens is replaced by a free port on the loopback
// interface.
//
// # Relays
//
// If the relay is a separate command, call Run once more to start it. The two commands then crash
// together. To test only a relay, let the Handler insert a row into the outbox through
// [Process.URL].
//
// If a relay is woken by notifications and polls only rarely, set its polling interval to about a
// second. If a program only listens for PostgreSQL's notifications, and has no port, subscription
// or poll, Run waits for the whole [Service.Timeout] before it returns. Lower the Timeout for such
// a program.
//
// # Builds and child processes
//
// If a go.work file lists the program's module, the program is built in that workspace. That also
// holds if the test's module is not listed there, and runs with GOWORK=off.
//
// The cache of go test notices a change to any file in the test's module, the program's module or
// [Program.Dir], and to any migration. It does not look into vendor, node_modules or nested
// modules.
//
// The program's child processes end with the program. On Unix, a child that starts its own process
// group, as with setsid, outlives the test.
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
