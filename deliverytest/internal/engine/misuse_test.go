//go:build go1.25

package engine

import (
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/plan"
)

// Each of these tests could prove nothing, so it must end with one error that names the cause.
func TestMisuse(t *testing.T) {
	var runs atomic.Int32
	var seen sync.Map
	var kept *app
	running := func(c Command) service {
		return service{start: func(a *app) error { return a.Run(c) }}
	}
	runCases(t, []testCase{
		{name: "Setup fails", configure: func(s *Spec) { s.Setup = func(*Process) error { return errors.New("no such file") } }, stops: "Setup fails: no such file"},
		{name: "Start fails", service: service{start: func(*app) error { return errors.New("no config") }}, stops: "Start fails: no config"},
		{name: "Start returns no handler", configure: func(s *Spec) { s.Start = func(*Process) (Handler, error) { return nil, nil } }, stops: "returned no handler"},
		{
			name: "a server does not open",
			service: service{start: func(a *app) error {
				a.Attach(&op.Backend{Open: func() (op.Server, error) { return nil, errors.New("Redis is not installed") }})
				return nil
			}},
			stops: "Redis is not installed",
		},
		{
			name: "a slow server takes none of the timeout", only: "duplicate$",
			service: service{handle: credit, start: func(a *app) error {
				a.Attach(&op.Backend{Open: func() (op.Server, error) {
					time.Sleep(time.Minute)
					return new(brokerConfig).backend().Open()
				}})
				return nil
			}},
		},
		{
			name: "a broker is asked for too late",
			service: service{handle: func(a *app, _ event) error {
				a.Attach(new(brokerConfig).backend())
				return nil
			}},
			stops: "must be asked for in Start",
		},
		{name: "the handler fails", service: service{handle: func(*app, event) error { return errors.New("broken") }}, stops: "message 1 fails: broken"},
		{
			name: "an error has the password", service: service{handle: func(*app, event) error { return errors.New("cannot use u:a%20b@host") }},
			configure: func(s *Spec) { s.Secrets.Add("a b") }, stops: "cannot use u:xxxxx@host",
		},
		{name: "the handler panics", service: service{handle: func(*app, event) error { panic("out of cheese") }}, stops: "the handler ends in a panic: out of cheese"},
		{name: "the handler has no effect", service: service{handle: func(a *app, _ event) error { return setStatus(a, event{}) }}, stops: "message 1 succeeds, but changes nothing"},
		{name: "the handler only fills its inbox", service: service{handle: func(a *app, e event) error { return credit(a, event{ID: e.ID}) }}, stops: "changes only inbox"},
		{name: "the handler makes no statement", service: service{handle: func(a *app, e event) error { return a.announce(e.ID) }}, stops: "sends no statement through Process.URL"},
		{name: "a message is a dead letter", service: service{handle: publishDeadLetter}, configure: withDeadLetters, stops: "ends as a dead letter"},
		{
			name: "the handler never returns",
			service: service{handle: func(a *app, _ event) error {
				<-a.alive.Done()
				return nil
			}},
			stops: "the handler has not returned within the Timeout of 30s",
		},
		{
			name: "the relay is a loop",
			service: service{handle: storeEvent, relay: func(a *app) error {
				for a.sleep(time.Second) {
					relayWith(skipLocked)(a)
				}
				return nil
			}},
			stops: "Relay needs one round",
		},
		{name: "the relay sends nothing", service: service{handle: storeEvent, relay: func(*app) error { return nil }}, stops: "the relay sends nothing"},
		{name: "the relay never finishes", service: service{handle: storeEvent, relay: func(a *app) error { return a.announce("e1") }}, stops: "after 120 rounds"},
		{
			name: "a transaction is left open", only: "failure at audit",
			service: service{handle: func(a *app, e event) error {
				tx := a.db
				tx.conn, tx.session = tx.connect()
				tx.control(op.Begin, "BEGIN")
				addCents(tx, e)
				if err := a.Wrap(op.Operation{Name: op.NameOf("audit")}, func() error { return nil }); err != nil {
					return err
				}
				return tx.control(op.Commit, "COMMIT")
			}},
			fails: []string{"no Accept"}, says: "a transaction that was left open",
		},
		{
			name: "work goes on after the handler",
			service: service{handle: func(a *app, e event) error {
				time.AfterFunc(time.Millisecond, func() { a.announce(e.ID) })
				a.Cleanup(func() { time.Sleep(time.Second) })
				return setStatus(a, e)
			}},
			stops: "although no handler was running: publish credited",
		},
		{
			name: "a cleanup never returns", only: "duplicate$",
			service: service{start: func(a *app) error {
				a.Cleanup(func() { time.Sleep(31 * time.Second) })
				return nil
			}},
			stops: "given to Cleanup has not returned",
		},
		{
			name: "a random decision",
			service: service{handle: func(a *app, e event) error {
				e.Status = []string{"declined", "approved"}[runs.Add(1)%2]
				return setStatus(a, e)
			}},
			stops: `two runs end differently.*add to Ignore: "accounts.status"`,
		},
		{
			name: "deduplication in a global",
			service: service{handle: func(a *app, e event) error {
				if _, isSeen := seen.LoadOrStore(e.ID, true); isSeen {
					return nil
				}
				return setStatus(a, e)
			}},
			stops: "two runs end differently.*package-level variable",
		},
		{
			name: "the connection of an earlier Start",
			service: service{
				start: func(a *app) error {
					if kept == nil {
						kept = a
					}
					return nil
				},
				handle: func(_ *app, e event) error {
					err := credit(kept, e)
					time.Sleep(time.Millisecond)
					return err
				},
			},
			stops: "uses a connection of Setup, or of an earlier call of Start",
		},
		{
			name: "too many scenarios", method: plan.Requests,
			service: service{handle: func(a *app, e event) error {
				for i := range maxScenarios / 4 {
					name := fmt.Sprint("call ", i)
					a.Wrap(op.Operation{Name: op.NameOf(name), Text: name}, func() error { return nil })
				}
				return credit(a, e)
			}},
			stops: "a test may have 3000",
		},
		{
			name: "a Sender without a program",
			service: service{broker: new(brokerConfig), handle: func(a *app, e event) error {
				return a.Send(a.broker.proxy.delivery(e))
			}},
			stops: "a Sender needs a program",
		},
		{name: "Run in the handler", service: service{handle: func(a *app, _ event) error { return a.Run(Command{}) }}, stops: "Run must be called in Start"},
		{name: "no path", service: running(Command{}), stops: "the Program has no Path"},
		{name: "a variable without a value", service: running(Command{Path: "a", Env: []string{"A=1", "B"}}), stops: "element 1 of Env"},
		{name: "a binary with routes", service: running(Command{Path: "a", Routes: map[string]string{"a": ""}}), stops: "a binary can have no Routes"},
		{name: "a port that is not valid", service: running(Command{Path: "a", Port: 70000}), stops: "the Port 70000 is not valid"},
		{
			name: "a port that something else has",
			service: service{isServer: true, fixedPort: 8080, main: func(*app) {}, start: func(a *app) error {
				a.machine.setServer(8080, func(event) error { return nil })
				return nil
			}},
			stops: "something else listens on the port 8080",
		},
		{
			name: "a program exits as it starts", service: service{main: func(a *app) { a.child.print("connecting to postgres://u:hunter22@db") }},
			stops: "exits as it starts, with exit status 1.*  connecting to postgres://u:xxxxx@db",
		},
		{
			name: "a program exits with a long line", service: service{main: func(a *app) { a.child.print(fmt.Sprintf("error: %300s", "open key.pem")) }},
			stops: "exits as it starts.*open key.pem\n",
		},
		{
			name: "a program migrates after Setup", service: service{main: func(a *app) { a.child.print(`relation "accounts" already exists`) }},
			stops: "leave them out of Setup",
		},
		{name: "a program's port is in use", service: service{main: func(a *app) { a.child.print("bind: address already in use") }}, stops: "since its port is in use"},
	})
}
