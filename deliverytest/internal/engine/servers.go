package engine

import (
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/idle"
	"github.com/deliverylint/deliverylint/deliverytest/internal/judge"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/state"
)

// This file gives a run its servers, and reads its result from them.

// servers holds those of a run. Its mutex is never taken while run.mu is held, since a server may take long to open.
type servers struct {
	opening sync.Mutex
	open    map[serverKey]op.Server
}

// A serverKey identifies a server of a run.
//
// The second process of a race shares only the stores. So the test decides which replica
// gets a message, as a rebalance or a timeout may, without forcing either on a real broker.
type serverKey struct {
	backend   *op.Backend
	isStandby bool
}

// A link connects a process to a server.
type link struct {
	*op.Link
	backend *op.Backend
	server  op.Server
	// consumer is set for a broker, and own then counts the connections that the test has made in Start.
	consumer  op.Consumer
	testConns int
}

func isBroker(l *link) bool { return l.consumer != nil }

func isStore(l *link) bool {
	_, ok := l.server.(op.Store)
	return ok
}

// linksTo returns the links of p that is selects.
func (p *Process) linksTo(is func(*link) bool) []*link {
	p.run.mu.Lock()
	defer p.run.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(p.links), func(l *link) bool { return !is(l) })
}

// Attach returns the proxy of p for a product, and its address. If there is none, it ends the run and returns nil.
func (p *Process) Attach(backend *op.Backend) (op.Client, string) {
	l, err := p.link(backend)
	if err != nil {
		p.Refuse(err.Error())
		return nil, "127.0.0.1:0"
	}
	return l.Client, l.Addr()
}

func (p *Process) link(backend *op.Backend) (_ *link, err error) {
	r := p.run
	r.opening.Lock()
	defer r.opening.Unlock()
	if known := p.linksTo(func(l *link) bool { return l.backend == backend }); len(known) > 0 {
		return known[0], nil
	}
	if p.is(idle.Ended) {
		return nil, errEnded
	}
	l := &link{backend: backend, server: r.open[serverKey{backend: backend}]}
	key := serverKey{backend, p.IsStandby}
	if !isStore(l) {
		l.server = r.open[key]
	}
	if l.server == nil {
		r.locked(func() { r.isOpening = true })
		l.server, err = backend.Open()
		r.locked(func() {
			r.isOpening = false
			r.opened = time.Now()
		})
		if err != nil {
			return nil, err
		}
		key.isStandby = p.IsStandby && !isStore(l)
		r.open[key] = l.server
	}
	if !isStore(l) && !p.is(idle.Starting) {
		return nil, fmt.Errorf("the address of %s must be asked for in Start", backend.Name)
	}
	listener, err := r.machine.listen()
	if err != nil {
		return nil, err
	}
	l.Link = op.NewLink(listener, l.server, gate{p, backend.Name})
	l.consumer, _ = l.Client.(op.Consumer)
	r.mu.Lock()
	defer r.mu.Unlock()
	p.links = append(p.links, l)
	if p.Phase == idle.Ended {
		l.Cut()
	}
	return l, nil
}

// Send passes a message of the test to a program, through a broker.
func (p *Process) Send(d op.Delivery) error {
	r := p.run
	r.mu.Lock()
	hasProgram := len(p.commands) > 0 && p.work != nil
	isCollecting := hasProgram && p.work.isCollecting
	if isCollecting {
		p.work.collected = append(p.work.collected, d)
	} else if hasProgram {
		p.work.Delivery = &d
		p.work.hasArrived = false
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

func (s *servers) all() map[serverKey]op.Server {
	s.opening.Lock()
	defer s.opening.Unlock()
	return maps.Clone(s.open)
}

func (s *servers) stores() map[*op.Backend]op.Store {
	stores := map[*op.Backend]op.Store{}
	for key, server := range s.all() {
		if store, ok := server.(op.Store); ok {
			stores[key.backend] = store
		}
	}
	return stores
}

// eachStore calls f for each store, until it fails.
func (s *servers) eachStore(f func(op.Store) error) error {
	for _, store := range s.stores() {
		if err := f(store); err != nil {
			return err
		}
	}
	return nil
}

func (s *servers) rows() (map[string][]string, error) {
	all := map[string][]string{}
	return all, s.eachStore(func(store op.Store) error {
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
			r.giveUp(judge.Misuse, fmt.Sprintf("cleaning up on %s: %v", key.backend.Name, err))
		}
	}
}

// These are odd, so that no wrong time becomes right when it is moved by one.
const (
	anHour = time.Hour + 7*time.Minute + 13*time.Second
	aDay   = 24*time.Hour + 19*time.Minute + 37*time.Second
)

// shiftTimes lets time pass in the stores.
func (r *run) shiftTimes(by time.Duration) error {
	r.locked(func() {
		r.clock.Shifts = append(slices.Clip(r.clock.Shifts), by)
		if r.system.mayLease() {
			length := map[time.Duration]string{anHour: "an hour", aDay: "a day"}[by]
			r.trace.Event(judge.Nobody, length+" passes, so that stored leases and backoffs end", "")
		}
	})
	fixed := r.placeholders.FixedTimes(time.Now().Add(-2 * aDay))
	return r.eachStore(func(s op.Store) error { return s.ShiftTimes(by, fixed) })
}

// mayHoldLongLease reports whether a day may free a row that a relay has left. In any other case, it would only set off the service's daily work.
func (r *run) mayHoldLongLease(differences []state.Difference) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.faults.Last().IsInRelay && !slices.Contains(r.clock.Shifts, aDay) &&
		slices.ContainsFunc(differences, func(d state.Difference) bool {
			return d.Kind != state.Missing && r.relay.Uses(d.Source, "")
		})
}

// effects holds the part of a result that is in no store.
type effects struct {
	published state.Snapshot
	requests  []state.Request
	// deduplicated holds the topics and IDs of the messages that a broker would not take again.
	deduplicated map[[2]string]bool
	states       map[string]*sharedState
}

// addMessage records that p has published something. The caller holds r.mu.
func (r *run) addMessage(p *Process, topic string, row state.Row) {
	r.relay.HasRivalPublished = r.relay.HasRivalPublished || p.IsStandby
	if row != nil {
		r.published = append(r.published, state.Entry{Source: state.TopicPrefix + topic, Row: row})
	}
}

// snapshot returns the result so far.
func (r *run) snapshot() (state.Snapshot, error) {
	rows, err := r.rows()
	if err != nil {
		return nil, fmt.Errorf("reading the database: %w", err)
	}
	r.mu.Lock()
	all := slices.Concat(r.seed.Changes(rows), r.published, state.Calls(r.requests, r.Messages, rows))
	clock := r.clock
	readers := map[string]func() (any, error){}
	for name, s := range r.states {
		if s.read != nil {
			readers[name] = s.read
		}
	}
	r.mu.Unlock()
	for name, read := range readers {
		var parts state.Snapshot
		err := r.prepare("reading the state "+name, func() error {
			value, err := read()
			if err == nil {
				parts, err = state.Parts(state.StatePrefix+name, value)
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

func (r *run) snapshotUnless(err error) (state.Snapshot, error) {
	if err != nil {
		return nil, err
	}
	return r.snapshot()
}

// diff returns what keeps got from being want, apart from what the test ignores.
func (r *run) diff(want, got state.Snapshot) []state.Difference {
	return r.placeholders.Diff(want.Without(r.Ignores), got.Without(r.Ignores))
}

func (r *run) tolerance() *judge.Tolerance {
	r.mu.Lock()
	defer r.mu.Unlock()
	return &judge.Tolerance{
		Faults:              r.faults.Clone(),
		Relay:               r.relay,
		FaultFree:           r.faultFree.snapshots,
		Ignored:             slices.Concat(r.Ignore, r.DeadLetters),
		HasDeadLetter:       r.deadLetters > 0,
		HasShiftedTimes:     len(r.clock.Shifts) > 0,
		HasLostConfirmation: slices.ContainsFunc(r.processes, func(p *Process) bool { return p.lostConfirmation }),
	}
}

// differences returns what keeps got from being one of want, apart from what the fault allows.
func (r *run) differences(want []state.Snapshot, got state.Snapshot) []state.Difference {
	differences, _ := r.tolerance().Differences(r.placeholders.Diff, want, got)
	return differences
}

func (r *run) countDeadLetters() (total int, err error) {
	for key, server := range r.all() {
		if counter, ok := server.(op.DeadLetterCounter); ok {
			n, err := counter.DeadLetters()
			if err != nil {
				return 0, fmt.Errorf("asking %s for its dead letters: %w", key.backend.Name, err)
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
	before := r.deadLetters
	var err error
	r.deadLetters, err = r.countDeadLetters()
	return r.deadLetters > before, err
}
