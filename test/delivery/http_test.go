package delivery

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/deliverytest"
)

// This file tests functions that call another service by HTTP.

// A status is the error for an answer that is no success.
type status int

func (s status) Error() string { return fmt.Sprint("status ", int(s)) }

// request sends a request. The elements of headers have the form NAME=VALUE.
func request(ctx context.Context, method, url, key, body string, headers ...string) error {
	r, err := http.NewRequestWithContext(ctx, method, url, strings.NewReader(body))
	if err != nil {
		return err
	}
	if key != "" {
		r.Header.Set("Idempotency-Key", key)
	}
	for _, header := range headers {
		name, value, _ := strings.Cut(header, "=")
		r.Header.Set(name, value)
	}
	response, err := http.DefaultClient.Do(r)
	if err != nil {
		return err
	}
	if response.Body.Close(); response.StatusCode >= 300 {
		return status(response.StatusCode)
	}
	return nil
}

// A caller gets the URL of the host bank.
type caller func(ctx context.Context, a *app, url string, e event) error

// calling returns a service that calls, and then credits. bank may be nil.
func calling(bank func(*deliverytest.Process) http.Handler, call caller) service {
	s := newService("", nil)
	s.Start = func(p *deliverytest.Process) (deliverytest.Handler[event], error) {
		handler := deliverytest.Reply("")
		if bank != nil {
			handler = bank(p)
		}
		url := p.Serve("bank", handler)
		a, err := newApp(p)
		return func(ctx context.Context, e event) error {
			if err := call(ctx, a, url, e); err != nil {
				return err
			}
			return credit(ctx, a, e)
		}, err
	}
	return s
}

func httpCases() []testCase {
	const twice = `the call POST bank/debits takes effect twice with \{"body": "e1"\}`
	debit := func(key func(event) string) caller {
		return func(ctx context.Context, _ *app, url string, e event) error {
			return request(ctx, "POST", url+"/debits", key(e), e.ID)
		}
	}
	right, noKey := debit(func(e event) string { return e.ID }), debit(func(event) string { return "" })
	// dropping acknowledges the errors that it takes for final.
	dropping := func(isFinal func(status) bool) caller {
		return func(ctx context.Context, a *app, url string, e event) error {
			err := right(ctx, a, url, e)
			if s := status(0); errors.As(err, &s) && isFinal(s) {
				return nil
			}
			return err
		}
	}
	put := func(ctx context.Context, _ *app, url string, e event) error {
		return request(ctx, "PUT", url+"/accounts/"+e.Account, "", e.Status)
	}
	// forTenants sends the same request for two tenants. The flaw drops the error of the first.
	forTenants := func(dropsError bool) caller {
		return func(ctx context.Context, _ *app, url string, e event) error {
			put := func(tenant string) error {
				return request(ctx, "PUT", url+"/status", "", e.Status, "X-Tenant="+tenant, "X-Mac="+rand.Text())
			}
			if err := put("north"); err != nil && !dropsError {
				return err
			}
			return put("south")
		}
	}
	// refusesCopies knows a debit by its body, as a provider with a unique reference does.
	refusesCopies := func(p *deliverytest.Process) http.Handler {
		seen := deliverytest.State(p, "seen", func() map[string]bool { return map[string]bool{} }, func(map[string]bool) bool { return true })
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			body, _ := io.ReadAll(r.Body)
			if seen[string(body)] {
				w.WriteHeader(http.StatusConflict)
			}
			seen[string(body)] = true
		})
	}
	ignoring := calling(nil, noKey)
	ignoring.Ignore = []string{"call:POST bank*"}
	return []testCase{
		{name: "httpKey", test: messages(calling(nil, right), first, second)},
		{name: "httpNoKey", only: duplicate, fails: twice + `.*Accept\("duplicate: copies of POST bank/debits"`, test: messages(calling(nil, noKey))},
		{name: "httpNewKey", only: lostAnswer, fails: twice, test: messages(calling(nil, debit(func(event) string { return rand.Text() })))},
		{name: "httpOneKey", fails: "two different requests of POST bank/debits have the same idempotency key", test: messages(calling(nil, debit(func(e event) string { return e.Account })), first, second)},
		{name: "httpAccepted", test: messages(calling(nil, noKey).Accept("copies of POST bank/debits", "a test"))},
		{name: "httpIgnored", test: messages(ignoring)},
		{name: "httpDrops400", test: messages(calling(nil, dropping(func(s status) bool { return s == 400 })))},
		{name: "httpDrops429", fails: `gets the status 429 once, the call POST bank/debits never takes effect.*Accept\("rate limit: missing call:POST bank/debits"`,
			test: messages(calling(nil, dropping(func(s status) bool { return s < 500 })))},
		{name: "httpDrops503", only: firstMessage + "^failure_at_POST", fails: "never takes effect", test: messages(calling(nil, dropping(func(s status) bool { return s == 503 })))},
		{name: "httpConflict", test: messages(calling(refusesCopies, func(ctx context.Context, a *app, url string, e event) error {
			if err := noKey(ctx, a, url, e); err != status(http.StatusConflict) {
				return err
			}
			return nil
		}))},
		{name: "httpPut", test: messages(calling(nil, put))},
		{name: "httpStalePut", only: firstMessage + "^late_duplicate", fails: `PUT bank/accounts/ann also takes effect with \{"body": "open"`, test: messages(calling(nil, put), first, second)},
		{name: "httpTenants", test: messages(calling(nil, forTenants(false)))},
		{name: "httpLostTenant", only: firstMessage + "^failure_at_PUT", fails: `X-Tenant.\(replaced\).0 [^\n]*got no value, want "north"`,
			test: messages(calling(nil, forTenants(true)))},
		{name: "httpRead", test: messages(calling(nil, func(ctx context.Context, _ *app, url string, e event) error {
			return request(ctx, "GET", url+"/rates/"+rand.Text()+"1", "", "")
		}))},
		{name: "httpReadFails", only: firstMessage + "^failure_at_GET", fails: `if GET bank/limits fails once, accounts.status[^:]*: got "unchecked"`,
			test: messages(calling(nil, func(ctx context.Context, a *app, url string, e event) error {
				if request(ctx, "GET", url+"/limits", "", "") != nil {
					return run(ctx, a.db, `UPDATE accounts SET status = 'unchecked'`)
				}
				return nil
			}))},
		{name: "httpRandomPath", test: messages(calling(nil, func(ctx context.Context, _ *app, url string, e event) error {
			letters := strings.Map(func(c rune) rune { return 'a' + c%26 }, rand.Text()[:12])
			return request(ctx, "GET", url+"/rates/"+letters, "", "")
		}))},
		{name: "httpQuery", only: duplicate, fails: `\(query\).seen": "x2x"`, test: messages(calling(nil, func(ctx context.Context, a *app, url string, e event) error {
			seen := map[bool]string{false: "x1x", true: "x2x"}[a.memory[e.ID]]
			a.memory[e.ID] = true
			return request(ctx, "POST", url+"/debits?seen="+seen, "", e.ID)
		}))},
		{name: "httpProxy", fails: "uses bank as an HTTP proxy", test: messages(calling(nil, func(ctx context.Context, _ *app, url string, _ event) error {
			return request(ctx, "CONNECT", url, "", "")
		}))},
		{name: "httpPanic", fails: "the handler of bank panics: broken", test: messages(calling(func(*deliverytest.Process) http.Handler {
			return http.HandlerFunc(func(http.ResponseWriter, *http.Request) { panic("broken") })
		}, right))},
		{name: "httpNoHost", fails: `Serve\(""\) needs a host`, test: func(t *testing.T) {
			service{Start: func(p *deliverytest.Process) (deliverytest.Handler[event], error) {
				return nil, errors.New(p.Serve("", deliverytest.Reply("")))
			}}.Messages(t, first)
		}},
	}
}
