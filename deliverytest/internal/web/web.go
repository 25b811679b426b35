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

	"github.com/deliverylint/deliverylint/deliverytest/internal/step"
)

// NewProduct returns the product for a host, in the form HOST or HOST:PORT. isWord is that of [step.Host].
func NewProduct(name string, isWord func(string) bool) *step.Product {
	return &step.Product{Name: name, IsWeb: true, Open: func() (step.Server, error) { return host{name, isWord}, nil }}
}

// Handle gives the requests of a process to h. client is the result of [step.Host.Attach] for a product of this package.
func Handle(process step.Host, client step.Client, h http.Handler) {
	c := client.(*proxy)
	keys := process.State("keys of "+c.name, func() (any, func() (any, error)) { return new(sync.Map), nil })
	c.provider.Store(&provider{h, keys.(*sync.Map)})
}

func (h host) Connect(gate step.Gate, _ *net.TCPAddr) step.Client { return &proxy{host: h, gate: gate} }

func (host) Close() error { return nil }

// A proxy serves one process.
type proxy struct {
	host
	gate     step.Gate
	provider atomic.Pointer[provider]
}

// A provider is the handler of the test. keys holds a *firstUse for each idempotency key that any process of the run has used.
type provider struct {
	handler http.Handler
	keys    *sync.Map
}

// A firstUse is the request that has taken effect with a key, and its answer. That is nil until one has.
type firstUse struct {
	sync.Mutex
	fields string
	answer *httptest.ResponseRecorder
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
		conn = step.EndTLS(buffered{conn, from})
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
		x.gate.Refuse("a client of " + x.name + " does not speak plain HTTP/1. gRPC, WebSockets and other protocols need a server of the test's own; see Program.Routes")
		return
	case r.Method == http.MethodConnect, r.URL.IsAbs():
		x.gate.Refuse("a client takes " + x.name + ` for a proxy. Turn that off, as with "HTTPS_PROXY=" and "HTTP_PROXY=" in Env, and serve the hosts behind it`)
		return
	case r.Header.Get("Expect") != "":
		io.WriteString(conn, "HTTP/1.1 100 Continue\r\n\r\n")
	}
	if body, err = io.ReadAll(r.Body); err != nil {
		return
	}
	if answer := x.exchange(r.WithContext(ctx), body); answer != nil {
		response := *answer.Result()
		response.Body, response.ContentLength = io.NopCloser(bytes.NewReader(answer.Body.Bytes())), int64(answer.Body.Len())
		response.Request, response.Close = r, true
		response.Write(conn)
		conn.Close()
	}
}

// exchange returns the answer to a request, or nil if the connection is to be cut.
func (x *proxy) exchange(r *http.Request, body []byte) *httptest.ResponseRecorder {
	s, key := x.describe(r, body)
	verdict, after := x.gate.Before(s)
	if verdict == step.Cut {
		return nil
	} else if verdict != step.Pass {
		after(step.Answer{HasFailed: true})
		return refusal(verdict)
	}
	w, answer := x.apply(s, key, r, body)
	if verdict = after(answer); verdict == step.Pass && s.Kind == step.Send {
		name := "answer to " + s.Name
		if verdict, after = x.gate.Before(step.Step{Kind: step.Reply, Name: name, Text: name, Shape: name, Message: step.Message{Topic: s.Name}}); verdict != step.Cut {
			after(step.Answer{})
		}
	}
	if verdict != step.Pass {
		return nil
	}
	return w
}

func refusal(verdict step.Verdict) *httptest.ResponseRecorder {
	w, status := httptest.NewRecorder(), http.StatusServiceUnavailable
	if verdict == step.Throttle {
		status = http.StatusTooManyRequests
		w.Header().Set("Retry-After", "1")
	}
	w.Header().Set("Content-Type", "application/json") // some clients try again only because they cannot read an error
	w.WriteHeader(status)
	fmt.Fprintf(w, `{"error": {"message": %q}, "message": %[1]q}`, step.InjectedFailure)
	return w
}

// apply passes a request to the handler, unless an earlier one with its key has taken effect.
func (x *proxy) apply(s step.Step, key string, r *http.Request, body []byte) (w *httptest.ResponseRecorder, a step.Answer) {
	p, first, fields := x.provider.Load(), new(firstUse), fmt.Sprint(s.Message)
	if s.Kind == step.Send && key != "" {
		stored, _ := p.keys.LoadOrStore([2]string{s.Name, key}, first)
		first = stored.(*firstUse)
	}
	first.Lock()
	defer first.Unlock()
	if first.answer != nil {
		if a.Remark = x.name + " knows the idempotency key, and repeats its answer"; first.fields != fields {
			a.Outcome = step.Shadowed
		}
		return first.answer, a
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
		a.Remark = fmt.Sprintf("%s answers with the status %d", x.name, w.Code)
	case s.Kind == step.Send:
		first.answer, first.fields = w, fields
		a.Rows, a.Outcome = 1, step.Stored
	}
	return w, a
}
