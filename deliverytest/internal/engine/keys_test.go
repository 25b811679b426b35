//go:build go1.25

package engine

import (
	"errors"
	"fmt"
	"net/http"
	"sync/atomic"
	"testing"
)

// keyed returns the header of a request with the given idempotency key.
func keyed(key string) http.Header { return http.Header{"Idempotency-Key": {key}} }

func TestIdempotencyKeys(t *testing.T) {
	var attempts atomic.Int64
	fresh := func() string { return fmt.Sprint("r", 7919*(1000+attempts.Add(1))) }
	calling := func(call handler) service {
		return service{handle: func(a *app, e event) error {
			if err := call(a, e); err != nil {
				return err
			}
			return setStatus(a, e)
		}}.withAPI()
	}
	twoPaths := func(suffix string) service {
		return calling(func(a *app, e event) error {
			if err := a.charge(e.ID, e.String()); err != nil {
				return err
			}
			return a.post("/transfers", keyed(e.ID+suffix), e.String())
		})
	}
	// Only a second attempt uses the key of the charge for the transfer too.
	careless := calling(func(a *app, e event) error {
		key := map[bool]string{false: e.ID + "-transfer", true: e.ID}[a.memory[e.ID]]
		a.memory[e.ID] = true
		if err := a.charge(e.ID, e.String()); err != nil {
			return err
		}
		return a.post("/transfers", keyed(key), e.String())
	})
	withFresh := func(field string) service {
		return calling(func(a *app, e event) error {
			return a.charge(e.ID, fmt.Sprintf(`{"cents": %d, %q: %q}`, e.Cents, field, fresh()))
		})
	}
	cloudEvents := func(request func(e event) (http.Header, string)) service {
		return calling(func(a *app, e event) error {
			header, body := request(e)
			return a.post("/charges", header, body)
		})
	}
	// twoEvents sends two CloudEvents that differ only in their types, and in the suffix of the ID.
	twoEvents := func(suffix string) service {
		return calling(func(a *app, e event) error {
			if err := a.post("/charges", http.Header{"Ce-Id": {e.ID}, "Ce-Type": {"paid"}, "Ce-Time": {fresh()}}, e.String()); err != nil {
				return err
			}
			return a.post("/charges", http.Header{"Ce-Id": {e.ID + suffix}, "Ce-Type": {"shipped"}}, e.String())
		})
	}
	ignoring := func(pattern string) func(*Spec) { return func(s *Spec) { s.Ignore = []string{pattern} } }
	const severalPaths = "one key for several paths of pay.example"
	runCases(t, []testCase{
		{name: "a key for each path", service: twoPaths("-transfer")},
		{
			name: "one key for two paths", service: twoPaths(""),
			stops: `(?s)POST pay.example/charges and POST pay.example/transfers have the same idempotency key.*Accept\("` + severalPaths,
		},
		{name: "a provider with keys for each path", service: twoPaths(""), accept: []string{severalPaths}},
		{name: "that line is not needed", service: twoPaths("-transfer"), accept: []string{severalPaths}, stops: "no scenario of Messages needs"},
		{name: "the second path is ignored", service: twoPaths(""), configure: ignoring("call:POST pay.example/transfers")},
		{
			name: "a second path only after a fault", service: careless, only: "lost answer.*charges",
			fails: []string{severalPaths}, says: "422 Unprocessable Entity, after pay.example has refused an idempotency key",
		},
		{
			name: "a new reference in each attempt", service: withFresh("reference"), only: "lost answer",
			fails: []string{"lost answer: no acknowledgement"}, says: `add to Ignore: "call:POST pay.example/charges.reference"`,
		},
		{name: "that reference is ignored", service: withFresh("reference"), configure: ignoring("call:POST pay.example/charges.reference")},
		{
			name: "the line for paths allows no other fields", service: withFresh("reference"), only: "lost answer",
			accept: []string{"sometimes " + severalPaths}, fails: []string{"lost answer: no acknowledgement"},
		},
		{name: "a new signature in each attempt", service: withFresh("signature")},
		{name: "a CloudEvent", messages: 2, service: cloudEvents(func(e event) (http.Header, string) {
			return http.Header{"Ce-Id": {e.ID}}, e.String()
		}), only: "lost answer"},
		{name: "one ID from two sources", messages: 2, service: cloudEvents(func(e event) (http.Header, string) {
			return http.Header{"Ce-Id": {"1"}, "Ce-Source": {e.ID}}, e.String()
		}), only: "lost answer"},
		{name: "an ID for each type of event", service: twoEvents("-shipped"), only: "lost answer"},
		{name: "one ID for two types of event", service: twoEvents(""), stops: `same idempotency key.*differ in \(header\).Ce-Type`},
		{name: "a structured CloudEvent", service: cloudEvents(func(e event) (http.Header, string) {
			return http.Header{"Content-Type": {"application/cloudevents+json; charset=utf-8"}}, e.String()
		})},
		{name: "a CloudEvent with a new ID in each attempt", service: cloudEvents(func(e event) (http.Header, string) {
			return http.Header{"Ce-Id": {fresh()}}, e.String()
		}), only: "lost answer", fails: []string{"lost answer: copies of POST pay.example/charges"}},
	})
}

func TestShortCodes(t *testing.T) {
	// codes returns a function that gives another pronounceable code of the given length each time.
	// The first codes of two letters are in the fake binary.
	codes := func(length int) func() string {
		var made atomic.Int64
		return func() string {
			n := made.Add(1) - 1
			return ("aeiouy"[:length-2] + string([]byte{'a' + byte(n/26%26), 'a' + byte(n%26)}))
		}
	}
	linking := func(code func() string) handler {
		return func(a *app, e event) error {
			if a.memory[e.ID] {
				return nil
			}
			err := a.post("/links/"+code(), nil, e.String())
			a.memory[e.ID] = err == nil
			return errors.Join(err, setStatus(a, e))
		}
	}
	const failure = "failure at POST"
	runCases(t, []testCase{
		{name: "a code in a path", service: service{handle: linking(codes(6))}.withAPI(), only: failure + " pay.example/links/ID$"},
		{name: "a code that the binary contains", service: service{handle: linking(codes(2))}.withAPI(), only: failure + " pay.example/links/ID$"},
		{name: "a code of a program", service: consumer(settleAfter(0, linking(codes(6)))).withAPI(), only: failure + " pay.example/links/ID$"},
		{
			name: "a word that the binary lacks", only: failure + " pay.example/links/eur$",
			service: service{handle: linking(func() string { return "eur" })}.withAPI(),
		},
		{
			name: "a word that only a fault reaches", only: failure, fails: []string{"failure: extra call:POST pay.example/retry/open/ID"},
			service: service{handle: func(a *app, e event) error {
				err := a.charge(e.ID, e.String())
				if err != nil {
					a.post("/retry/"+e.Status+"/uvwxyz", nil, "")
				}
				return errors.Join(err, setStatus(a, e))
			}}.withAPI(),
		},
	})
}
