//go:build go1.25

package engine

import (
	"bufio"
	"errors"
	"io"
	"maps"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/plan"
	"github.com/deliverylint/deliverylint/deliverytest/internal/web"
)

var apiBackend = web.NewBackend("pay.example")

// withAPI returns s with a stubbed HTTP API, which accepts each request.
func (s service) withAPI() service {
	s.start = func(a *app) error {
		var client op.Client
		client, a.apiAddr = a.Attach(apiBackend)
		web.Handle(a.Process, client, http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
		return nil
	}
	return s
}

// charge sends a request with the given idempotency key to the stubbed API, through the real proxy.
func (a *app) charge(key, body string) error { return a.post("/charges", keyed(key), body) }

// post sends a request to the stubbed API. It returns an error unless the response has the status 200.
func (a *app) post(path string, header http.Header, body string) error {
	conn, serverEnd := net.Pipe()
	defer conn.Close()
	a.machine.connect(a.apiAddr, serverEnd)
	request, _ := http.NewRequest("POST", "http://pay.example"+path, strings.NewReader(body))
	maps.Copy(request.Header, header)
	if err := request.Write(conn); err != nil {
		return err
	}
	response, err := http.ReadResponse(bufio.NewReader(conn), request)
	if err != nil {
		return err
	}
	io.Copy(io.Discard, response.Body)
	if response.StatusCode != http.StatusOK {
		return errors.New(response.Status)
	}
	return nil
}

func TestHTTP(t *testing.T) {
	charging := func(key func(event) string) handler {
		return func(a *app, e event) error {
			if err := setStatus(a, e); err != nil {
				return err
			}
			return a.charge(key(e), e.String())
		}
	}
	withKey := charging(func(e event) string { return e.ID })
	reporting := service{broker: new(brokerConfig), main: func(a *app) {
		a.every(time.Second, func(a *app) error { return a.charge("", "{}") })
		a.consume(settleAfter(time.Second, credit))
	}}.withAPI()
	runCases(t, []testCase{
		{name: "an idempotency key", service: service{handle: withKey}.withAPI()},
		{name: "an idempotency key in a program", service: consumer(settleAfter(time.Second, withKey)).withAPI(), only: "POST"},
		{
			name: "no idempotency key", service: service{handle: charging(func(event) string { return "" })}.withAPI(), only: "lost answer",
			fails: []string{"lost answer: copies of POST pay.example/charges"},
		},
		{
			name: "one key for two requests", service: service{handle: charging(func(event) string { return "ann" })}.withAPI(), messages: 2,
			stops: "two different requests of POST pay.example/charges have the same idempotency key",
		},
		{
			name: "a rate limit is taken for a permanent error", only: "rate limit|failure",
			service: service{handle: func(a *app, e event) error {
				if err := withKey(a, e); err != nil && !strings.HasPrefix(err.Error(), "4") {
					return err
				}
				return nil
			}}.withAPI(),
			fails: []string{"rate limit: missing call:POST pay.example/charges"},
		},
		{name: "a request while the program is idle", service: reporting, stops: `Add to Ignore: "call:POST pay.example/charges"`},
		{name: "an ignored request", service: reporting, only: "duplicate$", configure: func(s *Spec) { s.Ignore = []string{"call:POST pay.example/*"} }},
		{
			name: "a secret of a request", method: plan.Requests,
			service: service{handle: func(a *app, _ event) error {
				a.charge("", `{"password": "swordfish"}`)
				return errors.New("swordfish is wrong")
			}}.withAPI(),
			stops: "fails: xxxxx is wrong",
		},
	})
}

func TestWrappedCalls(t *testing.T) {
	type cache struct {
		status string
	}
	caching := func(heedsError bool) service {
		return service{handle: func(a *app, e event) error {
			if err := setStatus(a, e); err != nil {
				return err
			}
			c := a.State("cache", func() (any, func() (any, error)) {
				c := new(cache)
				return c, func() (any, error) { return map[string]string{"ann": c.status}, nil }
			}).(*cache)
			err := a.Wrap(op.Operation{Server: "cache", Name: op.NameOf("cache SET")}, func() error {
				c.status = e.Status
				return nil
			})
			if heedsError {
				return err
			}
			return nil
		}}
	}
	runCases(t, []testCase{
		{name: "an error of the cache is returned", service: caching(true)},
		{name: "an error of the cache is ignored", service: caching(false), only: "failure", fails: []string{"failure: state:cache.value"}},
	})
}
