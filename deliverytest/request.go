package deliverytest

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
)

// A Request is one by HTTP that the test makes to a program.
type Request struct {
	// Method is POST by default. Path may end in a query.
	Method string `json:",omitempty"`
	Path   string
	// Headers needs no Content-Type if Body is JSON.
	Headers map[string]string `json:",omitempty"`
	Body    string            `json:",omitempty"`
}

// client makes each request once, on a connection of its own, and follows no redirect.
var client = &http.Client{
	Transport:     &http.Transport{DisableKeepAlives: true},
	CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
}

// Sender returns the handler for a program that serves HTTP on a port. That makes the request, and returns
// an error unless the status is 2xx. Call Sender before [Process.Run], and name the port in [Program.Port].
//
//	return p.Sender(8080), p.Run(deliverytest.Program{Path: "./cmd/orders", Port: 8080, Env: env})
//
// The port is the one that the program asks for. Each process gets another in its place.
func (p *Process) Sender(port int) Handler[Request] {
	addr := p.Addr(port)
	return func(ctx context.Context, m Request) error {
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
		// Once it has the status, a client knows the outcome. The program may still be at work until the body ends.
		body, _ := io.ReadAll(response.Body)
		if response.StatusCode/100 != 2 {
			return fmt.Errorf("%s %.200s", response.Status, strings.Join(strings.Fields(string(body)), " "))
		}
		return nil
	}
}
