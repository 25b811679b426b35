// Package web is the proxy for stubbed HTTP APIs. It describes the HTTP requests of the code under
// test as operations, the points at which a fault can be injected, and passes the requests to the
// test's handler.
//
// A request that only reads is one operation. A request that writes is two operations: the call,
// which can fail, and the response, which can be lost after the call has taken effect.
//
// Each connection carries only one request. On a reused connection, net/http retries some failed
// requests by itself, and the runs of a test would differ.
package web

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"sync"
	"sync/atomic"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// NewBackend returns the description from which the test engine starts proxies for the stubbed HTTP
// API at name, which has the form HOST or HOST:PORT.
func NewBackend(name string) *op.Backend {
	return &op.Backend{Name: name, IsWeb: true, Open: func() (op.Server, error) { return host{name: name}, nil }}
}

// Handle makes h the handler for the requests that a process sends to a stubbed HTTP API. client is
// the process's proxy for that API, which [op.Host.Attach] returns for a result of [NewBackend].
func Handle(process op.Host, client op.Client, h http.Handler) {
	c := client.(*proxy)
	keys := process.State("keys of "+c.name, func() (any, func() (any, error)) { return new(sync.Map), nil })
	c.stub.Store(&stub{h, keys.(*sync.Map), process, tokensOf(process)})
}

func (h host) Connect(gate op.Gate, _ *net.TCPAddr) op.Client {
	x := &proxy{host: h, gate: gate}
	x.isWord = func(text string) bool { return x.stub.Load().process.IsWord(text) }
	return x
}

func (host) Close() error { return nil }

// A proxy is the [op.Client] that serves the requests of one process to one stubbed HTTP API.
type proxy struct {
	// host is the stubbed HTTP API that the proxy serves.
	host

	// gate is the test engine, which the proxy asks whether to inject a fault into a request.
	gate op.Gate

	// stub holds the test's handler for the API. [Handle] sets it.
	stub atomic.Pointer[stub]
}

// A stub is the test's implementation of an HTTP API.
type stub struct {
	// handler is the test's handler for the API's requests.
	handler http.Handler

	// keys maps each idempotency key to its *keyHistory. All processes of the run share the map.
	keys *sync.Map

	// process is the process whose requests the handler gets.
	process op.Host

	// issued holds the tokens that the stubs of the run have given out.
	issued *issuedTokens
}

// Serve reads one HTTP/1 request from conn, with or without TLS, and writes the response.
func (x *proxy) Serve(ctx context.Context, conn net.Conn) {
	conn, from := op.EndAnyTLS(conn)
	if _, err := from.Peek(1); err != nil { // The client has only checked whether the port is open.
		return
	}
	r, err := http.ReadRequest(from)
	var body []byte
	switch cut := new(net.OpError); {
	case errors.Is(err, io.ErrUnexpectedEOF), errors.As(err, &cut):
		return
	case err != nil, r.ProtoMajor != 1, r.Header.Get("Upgrade") != "":
		op.RefuseProtocol(x.gate, "a client of "+x.name+" does not speak plain HTTP/1. "+
			"gRPC, WebSockets and other protocols need a server of the test's own; see Program.Routes")
		return
	case r.Method == http.MethodConnect, r.URL.IsAbs():
		x.gate.Refuse("a client uses " + x.name + ` as an HTTP proxy. ` +
			`Turn that off, as with "HTTPS_PROXY=" and "HTTP_PROXY=" in Env, and stub the hosts behind the proxy`)
		return
	case r.Header.Get("Expect") != "":
		io.WriteString(conn, "HTTP/1.1 100 Continue\r\n\r\n")
	}
	if body, err = io.ReadAll(r.Body); err != nil {
		return
	}
	if recorded := x.exchange(r.WithContext(ctx), body); recorded != nil {
		response := *recorded.Result()
		response.Body = io.NopCloser(bytes.NewReader(recorded.Body.Bytes()))
		// The response to HEAD keeps the length that the handler has given for the resource.
		if r.Method != http.MethodHead || response.ContentLength < 0 {
			response.ContentLength = int64(recorded.Body.Len())
		}
		response.Request = r
		response.Close = true
		response.Write(conn)
		conn.Close()
	}
}

// exchange asks the test engine whether to inject a fault into a request or its response, and
// returns the response for the client: the stub handler's response, or an injected error. It
// returns nil if the connection must be closed without a response.
func (x *proxy) exchange(r *http.Request, body []byte) *httptest.ResponseRecorder {
	o, key := x.describe(r, body)
	o.HTTP.Issued = x.stub.Load().issued.all()
	o.HTTP.Key = cmp.Or(key, cloudEventKey(r.Header, o.HTTP.Body))
	verdict, after := x.gate.Before(o)
	switch verdict {
	case op.Pass:
	case op.Cut:
		return nil
	case op.Fail, op.Throttle:
		after(op.Response{HasFailed: true})
		return faultResponse(verdict)
	default:
		op.RefuseVerdict(x.gate, verdict, o.Name)
		after(op.Response{HasFailed: true})
		return nil
	}
	w, response := x.apply(o, r, body)
	if !x.mayRespond(after(response), o.Name) {
		return nil
	}
	if o.Kind == op.HTTPWrite && !x.passResponse(o.Name) {
		return nil
	}
	return w
}

// passResponse asks the test engine whether to lose the response to the named HTTP write, which has
// already been handled. It reports whether the client gets the response.
func (x *proxy) passResponse(name op.Name) bool {
	name.IsResponse = true
	text := name.String()
	verdict, after := x.gate.Before(op.Operation{Kind: op.HTTPResponse, Name: name, Text: text, Shape: text})
	passes := x.mayRespond(verdict, name)
	if verdict == op.Cut {
		return false
	}
	return x.mayRespond(after(op.Response{}), name) && passes
}

// mayRespond reports whether verdict, the test engine's decision whether to inject a fault, lets
// the client get the response to the named request. If the result is false, the caller closes the
// connection instead.
func (x *proxy) mayRespond(verdict op.Verdict, name op.Name) bool {
	switch verdict {
	case op.Pass:
		return true
	case op.Fail, op.Cut:
		return false
	default:
		op.RefuseVerdict(x.gate, verdict, name)
		return false
	}
}

// faultResponse returns the response for an injected fault: the status 429 if the fault is
// [op.Throttle], and 503 if it is [op.Fail].
func faultResponse(verdict op.Verdict) *httptest.ResponseRecorder {
	w := httptest.NewRecorder()
	if verdict != op.Throttle {
		return withError(w, http.StatusServiceUnavailable, op.InjectedFailure)
	}
	w.Header().Set("Retry-After", "1")
	return withError(w, http.StatusTooManyRequests, op.InjectedFailure)
}

// withError writes an error with the given status and message to w, and returns w. The body is
// JSON, because some clients retry a request only because they cannot parse its error.
func withError(w *httptest.ResponseRecorder, status int, message string) *httptest.ResponseRecorder {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	fmt.Fprintf(w, `{"error": {"message": %q}, "message": %[1]q}`, message)
	return w
}

// apply passes a request to the test's handler, and returns the handler's response with a summary
// that tells the test engine whether the request has taken effect. If an earlier request with the
// same idempotency key has succeeded, apply does not call the handler. It then returns the earlier
// response, or the status 422 if the two requests differ.
func (x *proxy) apply(o op.Operation, r *http.Request, body []byte) (w *httptest.ResponseRecorder, response op.Response) {
	p := x.stub.Load()
	history := new(keyHistory)
	var use keyUse
	if o.Kind == op.HTTPWrite && o.HTTP.Key != "" {
		stored, _ := p.keys.LoadOrStore(o.HTTP.Key, history)
		history = stored.(*keyHistory)
		use = useOf(o, r)
	}
	history.Lock()
	defer history.Unlock()
	refuses := func(reuse op.KeyReuse) bool { return p.process.RefusesKey(x.name, reuse) }
	switch first, isRefused := history.lookUp(use, refuses); {
	case isRefused:
		const why = "the idempotency key has been used for another request"
		response.Remark = x.name + " responds with the status 422: " + why
		return withError(httptest.NewRecorder(), http.StatusUnprocessableEntity, why), response
	case first != nil:
		response.Remark = x.name + " has seen the idempotency key before, and repeats its response"
		return first, response
	}
	w = httptest.NewRecorder()
	defer func() {
		if v := recover(); v != nil {
			x.gate.Refuse(fmt.Sprintf("the handler of %s panics: %v", x.name, v))
		}
	}()
	r.Body = io.NopCloser(bytes.NewReader(body))
	p.handler.ServeHTTP(w, r)
	// The first call of Result caches the response, so that concurrent later calls only read.
	w.Result()
	p.issued.addFrom(w)
	switch hasSucceeded := w.Code < 300 || w.Code == http.StatusFound || w.Code == http.StatusSeeOther; {
	case !hasSucceeded:
		response.Remark = fmt.Sprintf("%s responds with the status %d", x.name, w.Code)
	case o.Kind == op.HTTPWrite:
		use.response = w
		history.uses = append(history.uses, use)
		response.Rows = 1
		response.Outcome = op.Stored
	}
	return w, response
}
