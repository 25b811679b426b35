//go:build go1.25

package engine

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/web"
)

// All secrets in this file are made up.

// calling returns a service with a stubbed HTTP API. The API responds to a GET of /token with a
// token that is new within the run, and to any other request with the name of an account.
func calling(handle handler) service {
	afterWrite := func(a *app, e event) error {
		if err := setStatus(a, e); err != nil {
			return err
		}
		return handle(a, e)
	}
	return service{handle: afterWrite, start: func(a *app) error {
		issued := a.State("tokens", func() (any, func() (any, error)) { return new(atomic.Int32), nil }).(*atomic.Int32)
		var client op.Client
		client, a.apiAddr = a.Attach(apiBackend)
		web.Handle(a.Process, client, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path == "/token" {
				fmt.Fprintf(w, `{"access_token": "tok%d"}`, issued.Add(1))
			} else {
				io.WriteString(w, `{"account": "acct7"}`)
			}
		}))
		return nil
	}}
}

// request sends a request, such as "GET /token", to the stubbed API, and returns the value in its
// response. headers holds names and values in turn.
func (a *app) request(line, body string, headers ...string) (string, error) {
	conn, serverEnd := net.Pipe()
	defer conn.Close()
	a.machine.connect(a.apiAddr, serverEnd)
	method, path, _ := strings.Cut(line, " ")
	request, _ := http.NewRequest(method, "http://pay.example"+path, strings.NewReader(body))
	for i := 0; i < len(headers); i += 2 {
		request.Header.Set(headers[i], headers[i+1])
	}
	if err := request.Write(conn); err != nil {
		return "", err
	}
	response, err := http.ReadResponse(bufio.NewReader(conn), request)
	if err != nil {
		return "", err
	}
	text, _ := io.ReadAll(response.Body)
	if response.StatusCode != http.StatusOK {
		return "", errors.New(response.Status)
	}
	return strings.Split(string(text), `"`)[3], nil
}

func TestHeadersAndTokens(t *testing.T) {
	const charge, changed = "POST /charges", "failure: call:POST pay.example/charges."
	// afterLookup calls send with an account that it has looked up. The flaw goes on without one.
	afterLookup := func(isFlawed bool, send func(a *app, e event, account string) (string, error)) service {
		return calling(func(a *app, e event) error {
			account, err := a.request("GET /merchant", "")
			if err == nil || isFlawed {
				_, err = send(a, e, account)
			}
			return err
		})
	}
	inHeader := func(name string) func(*app, event, string) (string, error) {
		return func(a *app, e event, account string) (string, error) {
			return a.request(charge, e.String(), "Idempotency-Key", e.ID, name, "k4Tn8Wq2"+account)
		}
	}
	inField := func(a *app, e event, account string) (string, error) {
		return a.request(charge, `{"cents": 1, "regionKey": "e`+strings.TrimPrefix(account, "acct")+`"}`, "Idempotency-Key", e.ID)
	}
	// retrying numbers its attempts, gets a new token for each, and signs the current second.
	retrying := func(line string, hasKey bool) service {
		return calling(func(a *app, e event) (err error) {
			for attempt := range 2 {
				var token string
				if token, err = a.request("GET /token", ""); err != nil {
					return err
				}
				signature := fmt.Sprintf("v1-%x", time.Now().Unix())
				_, err = a.request(strings.NewReplacer("TOKEN", token, "SIG", signature).Replace(line), e.String(),
					"Idempotency-Key", map[bool]string{true: e.ID}[hasKey], "X-Stainless-Retry-Count", fmt.Sprint(attempt),
					"Authorization", "Bearer "+token, "X-Signature", signature)
				if err == nil || !a.sleep(2*time.Second) {
					break
				}
			}
			return err
		})
	}
	deleting := func(isFlawed bool) service {
		return calling(func(a *app, _ event) error {
			if _, err := a.request("DELETE /charges?token=first-device", ""); err != nil && !isFlawed {
				return err
			}
			_, err := a.request("DELETE /charges?token=other-device", "")
			return err
		})
	}
	runCases(t, []testCase{
		{name: "a right header", service: afterLookup(false, inHeader("On-Behalf-Of"))},
		{name: "a wrong header", service: afterLookup(true, inHeader("On-Behalf-Of")), only: "failure", fails: []string{changed + "(header).On-Behalf-Of"}},
		{name: "a right secret header", service: afterLookup(false, inHeader("Authorization"))},
		{
			name: "a wrong secret header", service: afterLookup(true, inHeader("Authorization")), only: "failure",
			fails: []string{changed + "(header).Authorization.(secret)"}, omits: "k4Tn8Wq2",
		},
		{name: "a right short key", service: afterLookup(false, inField)},
		{name: "a wrong short key", service: afterLookup(true, inField), only: "failure", fails: []string{changed + "regionKey.(secret)"}},
		{name: "a right retry", service: retrying(charge+"?access_token=TOKEN", true), messages: 2},
		{name: "a right retry of a PUT", service: retrying("PUT /charges?access_token=TOKEN&sig=SIG", false)},
		{
			name: "a retry without a key", service: retrying(charge, false), only: "lost answer",
			fails: []string{"lost answer: copies of POST pay.example/charges"},
		},
		{
			name: "a duplicate with another header", only: "duplicate$", fails: []string{"duplicate: copies of POST pay.example/charges"},
			service: calling(func(a *app, e event) error {
				_, err := a.request(charge, e.String(), "X-Is-Repeat", fmt.Sprint(a.memory[e.ID]))
				a.memory[e.ID] = true
				return err
			}),
		},
		{name: "two deletes by token", service: deleting(false)},
		{
			name: "a lost delete by token", service: deleting(true), only: "failure",
			fails: []string{"failure: missing call:DELETE pay.example/charges"}, omits: "-device",
		},
	})
}

func TestBinaryMessageInTrace(t *testing.T) {
	// The consumer acknowledges after an error, so that a scenario with a backlog fails.
	losing := func(trailer string) service {
		s := consumer(settleAfter(time.Second, func(a *app, e event) error {
			credit(a, e)
			return nil
		}))
		s.broker = &brokerConfig{trailer: trailer}
		return s
	}
	fails := []string{"failure: accounts.cents too low + missing inbox"}
	runCases(t, []testCase{
		{
			name: "a control character", service: losing("\x00"), messages: 2, only: "backlog/failure", fails: fails,
			says: `waits in the broker: \{[^\n]*\}\\u0000`, omits: `\x00`,
		},
		{
			name: "raw bytes", service: losing("\xff\x00"), messages: 2, only: "backlog/failure", fails: fails,
			says: `waits in the broker: <\d+ bytes, sha256 \w+>`, omits: `\x00`,
		},
	})
}
