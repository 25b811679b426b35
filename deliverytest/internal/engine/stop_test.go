//go:build go1.25

package engine

import (
	"testing"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/plan"
)

// What a program does merely because it stops is no effect of a message, and gets no fault.
func TestCallsAtTheStop(t *testing.T) {
	leave := func(a *app) { a.post("/leave", nil, "{}") }
	// leaving returns s, which calls last when it has stopped.
	leaving := func(s service, last func(*app)) service {
		main := s.main
		s.main = func(a *app) {
			main(a)
			last(a)
		}
		return s.withAPI()
	}
	// afterSIGTERM returns a consumer that calls then if it gets SIGTERM while it handles a message.
	afterSIGTERM := func(then handler) service {
		return consumer(settleAfter(time.Second, func(a *app, e event) error {
			if err := credit(a, e); err != nil || a.child.running.Err() == nil {
				return err
			}
			return then(a, e)
		}))
	}
	correct := consumer(settleAfter(time.Second, credit))
	dropsCancelled := consumer(func(a *app, m received) {
		a.db.find("accounts", noLock, everyRow)
		if a.child.running.Err() == nil {
			settleAfter(time.Second, credit)(a, m)
			return
		}
		m.ack()
	})
	const lost = "shutdown: accounts.cents too low + missing inbox"
	runCases(t, []testCase{
		{name: "a consumer leaves a registry", service: leaving(correct, leave), messages: 2, only: "shutdown"},
		{
			name: "a server with a relay leaves a registry", method: plan.Requests, messages: 2, only: "shutdown",
			service: leaving(server(storeEvent, time.Second, relayWith(skipLocked)), leave),
		},
		{
			name: "the fault passes over a request", service: leaving(dropsCancelled, leave), messages: 2, only: "shutdown",
			fails: []string{lost}, says: "SELECT accounts +<-- injected fault: HANGS",
		},
		{
			name: "the fault passes over a statement and a publish", messages: 2, only: "shutdown",
			service: leaving(dropsCancelled, func(a *app) {
				a.db.delete("members", everyRow)
				a.announce("bye")
			}),
			fails: []string{"shutdown: accounts.cents too low + copies of credited + extra publish:credited + missing inbox"},
			says:  "SELECT accounts +<-- injected fault: HANGS",
		},
		{
			name: "a request for the message in hand counts", messages: 2, only: "shutdown",
			service: leaving(afterSIGTERM(func(a *app, e event) error { return a.charge("", e.String()) }), leave),
			fails:   []string{"shutdown: extra call:POST pay.example/charges"},
		},
		{
			name: "a request for a message counts, though the stop makes it too", messages: 2, only: "shutdown",
			service: leaving(consumer(settleAfter(time.Second, func(a *app, e event) error {
				if err := credit(a, e); err != nil {
					return err
				}
				if a.child.running.Err() != nil {
					a.charge("", e.String())
				}
				return a.charge(e.ID, e.String())
			})), func(a *app) {
				if a.name == "A" { // only the process without a message
					a.charge("", "{}")
				}
			}),
			fails: []string{"shutdown: copies of POST pay.example/charges"},
		},
	})
}
