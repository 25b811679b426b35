// Package web serves the HTTP requests of the code under test, and makes steps of them.
//
// A request that only reads is one step. One that writes is two: the call, which can be refused, and
// its answer, which can be lost after the effect. Each connection carries one request, since
// net/http repeats some by itself if they fail on a used one, and so would differ between runs.
package web

import (
	"bufio"
	"bytes"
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

// NewBackend returns the product for a host, in the form HOST or HOST:PORT. isWord is that of [op.Host].
func NewBackend(name string, isWord func(string) bool) *op.Backend {
	return &op.Backend{Name: name, IsWeb: true, Open: func() (op.Server, error) { return host{name, isWord}, nil }}
}

// Handle gives the requests of a process to h. client is the result of [op.Host.Attach] for a product of this package.
func Handle(process op.Host, client op.Client, h http.Handler) {
	c := client.(*proxy)
	keys := process.State("keys of "+c.name, func() (any, func() (any, error)) { return new(sync.Map), nil })
	c.stub.Store(&stub{h, keys.(*sync.Map)})
}

func (h host) Connect(gate op.Gate, _ *net.TCPAddr) op.Client { return &proxy{host: h, gate: gate} }

func (host) Close() error { return nil }

// A proxy serves one process.
type proxy struct {
	host
	gate op.Gate
	stub atomic.Pointer[stub]
}

// A stub is the handler of the test. keys holds a *firstUse for each idempotency key that any process of the run has used.
type stub struct {
	handler http.Handler
	keys    *sync.Map
}

// A firstUse is the request that has taken effect with a key, and its answer. That is nil until one has.
type firstUse struct {
	sync.Mutex
	fields   string
	response *httptest.ResponseRecorder
}

// A buffered is a connection of which a reader has taken the start.
type buffered struct {
	net.Conn
	from *bufio.Reader
}

func (b buffered) Read(p []byte) (int, error) { return b.from.Read(p) }

func (x *proxy) Serve(ctx context.Context, conn net.Conn) {
	const handshake = 0x16
	from := bufio.NewReader(conn)
	if first, _ := from.Peek(1); bytes.Equal(first, []byte{handshake}) {
		conn = op.EndTLS(buffered{conn, from})
		from = bufio.NewReader(conn)
	}
	if _, err := from.Peek(1); err != nil { // it has only tried whether the port is open
		return
	}
	r, err := http.ReadRequest(from)
	var body []byte
	switch cut := new(net.OpError); {
	case errors.Is(err, io.ErrUnexpectedEOF), errors.As(err, &cut):
		return
	case err != nil, r.ProtoMajor != 1, r.Header.Get("Upgrade") != "":
		x.gate.Refuse("a client of " + x.name + " does not speak plain HTTP/1. " +
			"gRPC, WebSockets and other protocols need a server of the test's own; see Program.Routes")
		return
	case r.Method == http.MethodConnect, r.URL.IsAbs():
		x.gate.Refuse("a client takes " + x.name + ` for a proxy. ` +
			`Turn that off, as with "HTTPS_PROXY=" and "HTTP_PROXY=" in Env, and serve the hosts behind it`)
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
		response.ContentLength = int64(recorded.Body.Len())
		response.Request = r
		response.Close = true
		response.Write(conn)
		conn.Close()
	}
}

// exchange returns the answer to a request, or nil if the connection is to be cut.
func (x *proxy) exchange(r *http.Request, body []byte) *httptest.ResponseRecorder {
	o, key := x.describe(r, body)
	verdict, after := x.gate.Before(o)
	switch verdict {
	case op.Pass:
	case op.Cut:
		return nil
	case op.Fail, op.Throttle:
		after(op.Response{HasFailed: true})
		return errorResponse(verdict)
	default:
		op.RefuseVerdict(x.gate, verdict, o.Name)
		after(op.Response{HasFailed: true})
		return nil
	}
	w, response := x.apply(o, key, r, body)
	if !x.mayRespond(after(response), o.Name) {
		return nil
	}
	if o.Kind == op.HTTPWrite && !x.passResponse(o.Name) {
		return nil
	}
	return w
}

// passResponse asks the gate about the response to the HTTP write with the given name, which is an
// operation of its own. It reports whether the client gets the response.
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

// mayRespond reports whether a verdict on the response to the named operation lets the client get
// the response. If the result is false, the caller closes the connection instead.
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

func errorResponse(verdict op.Verdict) *httptest.ResponseRecorder {
	w := httptest.NewRecorder()
	status := http.StatusServiceUnavailable
	if verdict == op.Throttle {
		status = http.StatusTooManyRequests
		w.Header().Set("Retry-After", "1")
	}
	w.Header().Set("Content-Type", "application/json") // some clients try again only because they cannot read an error
	w.WriteHeader(status)
	fmt.Fprintf(w, `{"error": {"message": %q}, "message": %[1]q}`, op.InjectedFailure)
	return w
}

// apply passes a request to the handler, unless an earlier one with its key has taken effect.
func (x *proxy) apply(o op.Operation, key string, r *http.Request, body []byte) (w *httptest.ResponseRecorder, response op.Response) {
	p := x.stub.Load()
	first := new(firstUse)
	fields := fmt.Sprint(o.HTTP.Params, o.HTTP.Body, o.HTTP.Resource)
	if o.Kind == op.HTTPWrite && key != "" {
		stored, _ := p.keys.LoadOrStore([2]string{o.Name.String(), key}, first)
		first = stored.(*firstUse)
	}
	first.Lock()
	defer first.Unlock()
	if first.response != nil {
		response.Remark = x.name + " knows the idempotency key, and repeats its answer"
		if first.fields != fields {
			response.Outcome = op.KeyReused
		}
		return first.response, response
	}
	w = httptest.NewRecorder()
	defer func() {
		if v := recover(); v != nil {
			x.gate.Refuse(fmt.Sprintf("the handler of %s panics: %v", x.name, v))
		}
	}()
	r.Body = io.NopCloser(bytes.NewReader(body))
	p.handler.ServeHTTP(w, r)
	w.Result() // it keeps the headers, so that later calls only read
	switch hasSucceeded := w.Code < 300 || w.Code == http.StatusFound || w.Code == http.StatusSeeOther; {
	case !hasSucceeded:
		response.Remark = fmt.Sprintf("%s answers with the status %d", x.name, w.Code)
	case o.Kind == op.HTTPWrite:
		first.response = w
		first.fields = fields
		response.Rows = 1
		response.Outcome = op.Stored
	}
	return w, response
}
