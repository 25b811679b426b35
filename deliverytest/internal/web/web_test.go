package web

import (
	"errors"
	"io"
	"net/http"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op/optest"
)

// A counter is an HTTP handler that counts its requests.
type counter struct{ atomic.Int32 }

func (c *counter) ServeHTTP(http.ResponseWriter, *http.Request) { c.Add(1) }

// post makes handler the stub behind the proxy c, and sends a POST request to the proxy's address.
// It returns an error unless the response has the status 200.
func post(c op.Client, addr string, handler http.Handler) error {
	c.(*proxy).stub.Store(&stub{handler, new(sync.Map), wordyHost{}, new(issuedTokens)})
	client := &http.Client{Transport: new(http.Transport)}
	response, err := client.Post("http://"+addr+"/charges", "text/plain", nil)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if response.StatusCode != http.StatusOK {
		return errors.New(response.Status + " " + string(body))
	}
	return err
}

// A wordyHost is a process that takes each segment of a path for a fixed word.
type wordyHost struct{ op.Host }

func (wordyHost) IsWord(string) bool { return true }

var testBackend = NewBackend("pay.example")

func TestProxy(t *testing.T) {
	var requests counter
	err := optest.TestProxy(testBackend, optest.Probe{
		Write:    func(c op.Client, addr string) error { return post(c, addr, &requests) },
		Count:    func(op.Client, string) (int, error) { return int(requests.Swap(0)), nil },
		Supports: []op.Verdict{op.Throttle},
		Errors:   map[op.Verdict]string{op.Fail: "503", op.Throttle: "429"},
	})
	if err != nil {
		t.Error(err)
	}
}

// A responseGate is a gate that gives one verdict to each operation of the kind HTTPResponse, and
// lets all other operations pass.
type responseGate struct {
	op.Gate

	// verdict is the verdict on each HTTPResponse operation.
	verdict op.Verdict

	// hasRefused is set when the proxy calls Refuse.
	hasRefused atomic.Bool
}

func (g *responseGate) Before(o op.Operation) (op.Verdict, op.After) {
	if o.Kind == op.HTTPResponse {
		return g.verdict, op.Unchanged
	}
	return op.Pass, op.Unchanged
}

func (g *responseGate) Refuse(string) { g.hasRefused.Store(true) }

// TestResponseOperation tries each verdict on the second operation of an HTTP write, its response.
func TestResponseOperation(t *testing.T) {
	server, err := testBackend.Open()
	if err != nil {
		t.Fatal(err)
	}
	for _, verdict := range append(op.Verdicts(), -1) {
		g := &responseGate{verdict: verdict}
		l, err := op.Listen(server, g)
		if err != nil {
			t.Fatal(err)
		}
		var requests counter
		err = post(l.Client, l.Addr(), &requests)
		l.Close()
		isSupported := verdict == op.Pass || verdict == op.Fail || verdict == op.Cut
		if requests.Load() != 1 || (err == nil) != (verdict == op.Pass) || g.hasRefused.Load() == isSupported {
			t.Errorf("%v: %d requests, error %v, refused %t", verdict, requests.Load(), err, g.hasRefused.Load())
		}
	}
}

func TestHeadKeepsLength(t *testing.T) {
	server, err := testBackend.Open()
	if err != nil {
		t.Fatal(err)
	}
	l, err := op.Listen(server, new(responseGate))
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	for name, handler := range map[string]http.HandlerFunc{
		"a header": func(w http.ResponseWriter, _ *http.Request) { w.Header().Set("Content-Length", "5") },
		"a body":   func(w http.ResponseWriter, _ *http.Request) { io.WriteString(w, "photo") },
	} {
		l.Client.(*proxy).stub.Store(&stub{handler, new(sync.Map), wordyHost{}, new(issuedTokens)})
		response, err := (&http.Client{Transport: new(http.Transport)}).Head("http://" + l.Addr() + "/photo")
		if err != nil || response.ContentLength != 5 {
			t.Errorf("a handler that writes %s gives %+v, %v", name, response, err)
		}
	}
}
