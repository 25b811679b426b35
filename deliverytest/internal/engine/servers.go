package engine

import (
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/idle"
	"github.com/deliverylint/deliverylint/deliverytest/internal/judge"
	"github.com/deliverylint/deliverylint/deliverytest/internal/result"
	"github.com/deliverylint/deliverylint/deliverytest/internal/step"
)

// This file gives a run its servers, and reads its result from them.

// servers holds those of a run. Its mutex is never taken while run.mu is held, since a server may take long to open.
type servers struct {
	opening sync.Mutex
	open    map[serverKey]step.Server
}

// A serverKey identifies a server of a run.
//
// The second process of a race shares only the stores. So the test decides which replica
// gets a message, as a rebalance or a timeout may, without forcing either on a real broker.
type serverKey struct {
	product   *step.Product
	isStandby bool
}

// A link connects a process to a server.
type link struct {
	*step.Link
	product *step.Product
	server  step.Server
	// consumer is set for a broker, and own then counts the connections that the test has made in Start.
	consumer step.Consumer
	own      int
}

func isBroker(l *link) bool { return l.consumer != nil }

func isStore(l *link) bool {
	_, ok := l.server.(step.Store)
	return ok
}

// linksTo returns the links of p that is selects.
func (p *Process) linksTo(is func(*link) bool) []*link {
	p.run.mu.Lock()
	defer p.run.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(p.links), func(l *link) bool { return !is(l) })
}

// Attach returns the proxy of p for a product, and its address. If there is none, it ends the run and returns nil.
func (p *Process) Attach(product *step.Product) (step.Client, string) {
	l, err := p.link(product)
	if err != nil {
		p.Refuse(err.Error())
		return nil, "127.0.0.1:0"
	}
	return l.Client, l.Addr()
}

func (p *Process) link(product *step.Product) (_ *link, err error) {
	r := p.run
	r.opening.Lock()
	defer r.opening.Unlock()
	if known := p.linksTo(func(l *link) bool { return l.product == product }); len(known) > 0 {
		return known[0], nil
	}
	if p.is(idle.Ended) {
		return nil, errEnded
	}
	l, key := &link{product: product, server: r.open[serverKey{product: product}]}, serverKey{product, p.IsStandby}
	if !isStore(l) {
		l.server = r.open[key]
	}
	if l.server == nil {
		r.locked(func() { r.isOpening = true })
		l.server, err = product.Open()
		if r.locked(func() { r.isOpening, r.opened = false, time.Now() }); err != nil {
			return nil, err
		}
		key.isStandby = p.IsStandby && !isStore(l)
		r.open[key] = l.server
	}
	if !isStore(l) && !p.is(idle.Starting) {
		return nil, fmt.Errorf("the address of %s must be asked for in Start", product.Name)
	}
	if l.Link, err = step.Listen(l.server, gate{p, product.Name}); err != nil {
		return nil, err
	}
	l.consumer, _ = l.Client.(step.Consumer)
	r.mu.Lock()
	defer r.mu.Unlock()
	if p.links = append(p.links, l); p.Phase == idle.Ended {
		l.Cut()
	}
	return l, nil
}

// Send passes a message of the test to a program, through a broker.
func (p *Process) Send(d step.Delivery) error {
	r := p.run
	r.mu.Lock()
	hasProgram := len(p.commands) > 0 && p.work != nil
	isCollecting := hasProgram && p.work.isCollecting
	if isCollecting {
		p.work.collected = append(p.work.collected, d)
	} else if hasProgram {
		p.work.Delivery, p.work.hasArrived = &d, false
	}
	r.mu.Unlock()
	if !hasProgram {
		return r.giveUp(judge.Misuse, "a Sender needs a program that consumes its messages, and must be called as the Handler. To test a function, let the Handler call that")
	}
	err := p.waitFor(func() (string, error) {
		if missing, err := d.Missing(); missing != "" || err != nil || isCollecting {
			return missing, err
		}
		return d.Try(d.Body)
	})
	r.locked(func() {
		p.work.hasArrived = err == nil
		p.Advances(time.Now())
	})
	return err
}

func (s *servers) all() map[serverKey]step.Server {
	s.opening.Lock()
	defer s.opening.Unlock()
	return maps.Clone(s.open)
}

func (s *servers) stores() map[*step.Product]step.Store {
	stores := map[*step.Product]step.Store{}
	for key, server := range s.all() {
		if store, ok := server.(step.Store); ok {
			stores[key.product] = store
		}
	}
	return stores
}

// eachStore calls f for each store, until it fails.
func (s *servers) eachStore(f func(step.Store) error) error {
	for _, store := range s.stores() {
		if err := f(store); err != nil {
			return err
		}
	}
	return nil
}

func (s *servers) rows() (map[string][]string, error) {
	all := map[string][]string{}
	return all, s.eachStore(func(store step.Store) error {
		rows, err := store.Rows()
		maps.Copy(all, rows)
		return err
	})
}

// close releases all that the run holds.
func (r *run) close() {
	r.stopAll()
	open := r.all() // no process can attach any longer
	for _, p := range r.processes {
		for _, l := range p.links {
			l.Close()
		}
	}
	for key, server := range open {
		if err := server.Close(); err != nil {
			r.giveUp(judge.Misuse, fmt.Sprintf("cleaning up on %s: %v", key.product.Name, err))
		}
	}
}

// These are odd, so that no wrong time becomes right when it is moved by one.
const anHour, aDay = time.Hour + 7*time.Minute + 13*time.Second, 24*time.Hour + 19*time.Minute + 37*time.Second

// age lets time pass in the stores.
func (r *run) age(by time.Duration) error {
	r.locked(func() {
		if r.clock.Aged = append(slices.Clip(r.clock.Aged), by); r.subject.mayLease() {
			r.story.Event(judge.Nobody, map[time.Duration]string{anHour: "an hour", aDay: "a day"}[by]+" passes, so that stored leases and backoffs end", "")
		}
	})
	fixed := r.masks.FixedTimes(time.Now().Add(-2 * aDay))
	return r.eachStore(func(s step.Store) error { return s.Age(by, fixed) })
}

// mayHoldLongLease reports whether a day may free a row that a relay has left. In any other case, it would only set off the service's daily work.
func (r *run) mayHoldLongLease(harms []result.Difference) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.fault.IsInRelay && !slices.Contains(r.clock.Aged, aDay) &&
		slices.ContainsFunc(harms, func(d result.Difference) bool { return d.Kind != result.Missing && r.relay.Uses(d.Source, "") })
}

// effects holds the part of a result that is in no store.
type effects struct {
	published result.Result
	requests  []result.Request
	// deduplicated holds the topics and IDs of the messages that a broker would not take again.
	deduplicated map[[2]string]bool
	states       map[string]*state
}

// addMessage records that p has published something. The caller holds r.mu.
func (r *run) addMessage(p *Process, topic string, row result.Row) {
	r.relay.HasRivalPublished = r.relay.HasRivalPublished || p.IsStandby
	if row != nil {
		r.published = append(r.published, result.Entry{Source: result.Topic + topic, Row: row})
	}
}

// snapshot returns the result so far.
func (r *run) snapshot() (result.Result, error) {
	rows, err := r.rows()
	if err != nil {
		return nil, fmt.Errorf("reading the database: %w", err)
	}
	r.mu.Lock()
	all := slices.Concat(r.seed.Changes(rows), r.published, result.Calls(r.requests, r.Messages, rows))
	clock, readers := r.clock, map[string]func() (any, error){}
	for name, s := range r.states {
		if s.read != nil {
			readers[name] = s.read
		}
	}
	r.mu.Unlock()
	for name, read := range readers {
		var parts result.Result
		err := r.prepare("reading the state "+name, func() error {
			value, err := read()
			if err == nil {
				parts, err = result.Parts(result.State+name, value)
			}
			return err
		})
		if err != nil {
			return nil, err
		}
		all = append(all, parts...)
	}
	clock.Ended = time.Now()
	return all.Exposed(slices.Concat(r.Ignore, r.DeadLetters)).At(clock), r.err()
}

func (r *run) snapshotUnless(err error) (result.Result, error) {
	if err != nil {
		return nil, err
	}
	return r.snapshot()
}

// diff returns what keeps got from being want, apart from what the test ignores.
func (r *run) diff(want, got result.Result) []result.Difference {
	return r.masks.Diff(want.Without(r.Ignores), got.Without(r.Ignores))
}

func (r *run) allowance() *judge.Allowance {
	r.mu.Lock()
	defer r.mu.Unlock()
	return &judge.Allowance{
		Fault: r.fault, Relay: r.relay, Reference: r.ref.results, Ignored: slices.Concat(r.Ignore, r.DeadLetters),
		HasDeadLetter: r.parked > 0, HasAged: len(r.clock.Aged) > 0,
		HasLostConfirmation: slices.ContainsFunc(r.processes, func(p *Process) bool { return p.isSevered }),
	}
}

// harms returns what keeps got from being one of want, apart from what the fault allows.
func (r *run) harms(want []result.Result, got result.Result) []result.Difference {
	harms, _ := r.allowance().Differences(r.masks.Diff, want, got)
	return harms
}

func (r *run) countDeadLetters() (total int, err error) {
	for key, server := range r.all() {
		if parker, ok := server.(step.Parker); ok {
			n, err := parker.DeadLetters()
			if err != nil {
				return 0, fmt.Errorf("asking %s for its dead letters: %w", key.product.Name, err)
			}
			total += n
		}
	}
	if len(r.DeadLetters) == 0 {
		return total, nil
	}
	now, err := r.snapshot()
	return total + now.Count(r.DeadLetters), err
}

func (r *run) hasNewDeadLetter() (bool, error) {
	before := r.parked
	var err error
	r.parked, err = r.countDeadLetters()
	return r.parked > before, err
}
