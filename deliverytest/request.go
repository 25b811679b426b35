package deliverytest

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptrace"
	"strings"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/state"
)

// A Request is an HTTP request that an end-to-end test sends to the program; see [Process.Sender].
type Request struct {
	// Method is the HTTP method. The default is POST.
	Method string `json:",omitempty"`
	// Path is the path of the request's URL. It may end in a query, as in "/orders?item=book".
	Path string
	// Headers holds the HTTP headers by name. If Body is valid JSON, the Content-Type defaults to
	// application/json.
	Headers map[string]string `json:",omitempty"`
	// Body is the body of the request. It may be empty.
	Body string `json:",omitempty"`
}

// client sends the test's HTTP requests to the program. It opens a new connection for each request,
// so that net/http never retries a request by itself, and it follows no redirects.
var client = &http.Client{
	Transport:     &http.Transport{DisableKeepAlives: true},
	CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
}

// Sender returns the [Handler] for a program that serves HTTP on the given port. The handler sends
// each [Request] to the program, and returns an error unless the status of the response is 2xx.
// Call Sender before [Process.Run], and set [Program.Port] to the same port:
//
//	return p.Sender(8080), p.Run(deliverytest.Program{Path: "./cmd/orders", Port: 8080, Env: env})
//
// port is the port that the program is configured to listen on. The test gives each instance of the
// program a free port in its place, so that several instances can run at once.
func (p *Process) Sender(port int) Handler[Request] {
	addr := p.Addr(port)
	return func(ctx context.Context, m Request) error {
		if caller := op.CallerOf(ctx); caller != nil {
			// Hang up by closing only the sending half of the connection. The server cancels the request's
			// context as for a full close, but its response still shows when it is done.
			ctx = httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{GotConn: func(info httptrace.GotConnInfo) {
				caller.HangsUpBy(func() { info.Conn.(*net.TCPConn).CloseWrite() })
			}})
		}
		url := "http://" + addr + "/" + strings.TrimPrefix(m.Path, "/")
		r, err := http.NewRequestWithContext(ctx, cmp.Or(m.Method, "POST"), url, strings.NewReader(m.Body))
		if err != nil {
			return err
		}
		if json.Valid([]byte(m.Body)) {
			r.Header.Set("Content-Type", "application/json")
		}
		for name, value := range m.Headers {
			r.Header.Set(name, value)
		}
		r.Host = r.Header.Get("Host")
		response, err := client.Do(r)
		if err != nil {
			return err
		}
		defer response.Body.Close()
		// The status alone tells a client whether the request has succeeded, so an error in reading
		// the body is ignored. Read the body to its end anyway, because the program may still be
		// working on the request until then.
		body, _ := io.ReadAll(response.Body)
		if response.StatusCode/100 != 2 {
			return fmt.Errorf("%s %s", response.Status, state.Short(strings.Join(strings.Fields(string(body)), " ")))
		}
		return nil
	}
}
