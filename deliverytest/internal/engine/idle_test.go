//go:build go1.25

package engine

import (
	"sync"
	"testing"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/plan"
)

// No call returns to say that a program is done, so the engine must learn what to wait for.
func TestIdleness(t *testing.T) {
	// afterthought acknowledges a message, and repeats a statement of the handler much later.
	afterthought := func(a *app, m received) {
		settleAfter(time.Second, credit)(a, m)
		a.spawn(func() {
			if a.sleep(time.Second) {
				addCents(a.db, m.event)
			}
		})
	}
	// forwarder consumes the events that its own relay publishes, and counts them with count.
	forwarder := func(count handler) service {
		return service{broker: new(brokerConfig), main: func(a *app) {
			a.every(time.Second, relayWith(skipLocked))
			a.consume(func(a *app, m received) {
				if m.message.isOwn {
					settleAfter(time.Second, count)(a, m)
				} else {
					settleAfter(time.Second, storeEvent)(a, m)
				}
			}, "credited")
		}}
	}
	countOnce := func(a *app, e event) error {
		_, err := a.db.insert("counted", row{ID: e.ID})
		return err
	}
	countEach := func(a *app, _ event) error { return addCents(a.db, event{Cents: 1}) }
	// listener returns a relay that begins to listen after a while, and runs a round for each
	// notification that comes from then on. With a period, it also polls.
	listener := func(period time.Duration, round func(*app) error) service {
		var notify sync.Map
		return service{
			broker: new(brokerConfig),
			handle: func(a *app, e event) error {
				err := storeEvent(a, e)
				if _, listens := notify.Load(a); listens {
					a.spawn(func() { round(a) })
				}
				return err
			},
			main: func(a *app) {
				a.sleep(time.Second)
				notify.Store(a, true)
				proxy, _ := a.Attach(databaseBackend)
				if proxy == nil {
					return
				}
				proxy.(*databaseProxy).listens.Add(1)
				round(a)
				if period > 0 {
					a.every(period, round)
				}
				<-a.child.running.Done()
			},
		}
	}
	neverDone := func(*app, event) error { return errCut }
	runCases(t, []testCase{
		{name: "a relay passes each scenario", service: server(storeEvent, time.Second, relayWith(skipLocked)), method: plan.Requests, messages: 2},
		{
			name: "a relay with a long period", service: server(storeEvent, 10*time.Second, relayDeletingFirst), method: plan.Requests, only: "crash at publish",
			fails: []string{"crash: missing publish:credited"}, says: "each run waits for the poll SELECT outbox, which comes every 10s",
		},
		{
			name: "a program without a port or a subscription", method: plan.Requests, only: "crash at publish",
			service: service{broker: new(brokerConfig), handle: storeEvent, main: func(a *app) {
				a.every(time.Second, relayDeletingFirst)
				<-a.alive.Done()
			}},
			fails: []string{"crash: missing publish:credited"},
		},
		{name: "a relay only listens", service: listener(0, relayWith(skipLocked)), method: plan.Requests, only: "crash at publish"},
		{
			name: "a wrong relay only listens", service: listener(0, relayDeletingFirst), method: plan.Requests, only: "crash at publish",
			fails: []string{"crash: missing publish:credited"},
		},
		{
			name: "a relay listens and polls rarely", service: listener(15*time.Second, relayWith(skipLocked)), method: plan.Requests, only: "failure at publish",
			says: "each run waits for the poll SELECT outbox",
		},
		{
			name: "work from memory", service: consumer(afterthought), only: "duplicate$",
			fails: []string{"duplicate: accounts.cents too high"}, says: "each run waits for work that goes on from memory",
		},
		{
			name: "a periodic acknowledgement", only: "duplicate$",
			service: consumer(func(a *app, m received) {
				if addCents(a.db, m.event) == nil && a.sleep(4*time.Second) {
					m.ack()
				}
			}),
			fails: []string{"duplicate: accounts.cents too high"}, says: "an acknowledgement that takes up to 4s",
		},
		{
			name: "a statistic is no relay", only: "duplicate$|crash",
			service: service{broker: new(brokerConfig), main: func(a *app) {
				a.every(time.Second, func(a *app) error {
					_, err := a.db.find("inbox", noLock, everyRow)
					return err
				})
				a.consume(settleAfter(time.Second, credit))
			}},
		},
		{name: "a program deduplicates its own events", service: forwarder(countOnce), only: "crash at acknowledgement"},
		{name: "a program counts its own events twice", service: forwarder(countEach), only: "crash at acknowledgement of", fails: []string{"crash: accounts.cents too high"}},
		{name: "a program cannot finish its own events", service: forwarder(neverDone), stops: `StopAt: \[\]string\{"publish:credited"\}`},
		{
			name: "StopAt keeps its own events from it", service: forwarder(neverDone), only: "crash at publish",
			configure: func(s *Spec) { s.StopAt = []string{"publish:cred*"} }, says: "also reads: credited",
		},
		{
			name: "StopAt matches nothing", service: forwarder(countOnce), only: "none",
			configure: func(s *Spec) { s.StopAt = []string{"publish:other"} }, stops: `matches no publish. It could stop "publish:credited"`,
		},
		{name: "no acknowledgement", service: consumer(func(a *app, m received) { credit(a, m.event) }), stops: "does not acknowledge its message within 20s"},
		{name: "no relay", service: server(storeEvent, 0, nil), method: plan.Requests, stops: "stores a row in outbox, but the test sees no poll.*as Debezium does, add \"outbox\" to Ignore"},
		{name: "no publish", service: server(credit, 0, nil), method: plan.Requests, stops: "the program publishes nothing"},
		{name: "no sign of a start", service: service{broker: new(brokerConfig), main: func(a *app) { <-a.alive.Done() }}, stops: "does not open a Port, subscribe.*has not connected"},
		{name: "no use of the database", service: consumer(func(_ *app, m received) { m.ack() }), stops: "has not connected to Process.URL"},
	})
}
