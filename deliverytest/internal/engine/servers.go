package engine

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/idle"
	"github.com/deliverylint/deliverylint/deliverytest/internal/judge"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/state"
)

// This file opens the servers of a run, connects processes to them through proxies, and reads
// snapshots of the run's state.

// servers holds the databases, brokers and stubbed HTTP APIs that one run has opened.
type servers struct {
	// opening guards open. It is held while a server starts, which may take long, and so must never
	// be locked while run.mu is held.
	opening sync.Mutex
	// open holds each server that the run has opened or has copied from the data that the test has
	// set up.
	open map[serverKey]op.Server
}

// A serverKey identifies a server of a run.
//
// When two processes of a program race, they share the databases and Redis, but each has its own
// brokers. The test can thereby choose which process gets a message, without having to force a
// rebalance or a timeout on a real broker.
type serverKey struct {
	// backend is the kind of server, such as PostgreSQL or Kafka.
	backend *op.Backend
	// isStandby is true for a server that only the second process of a race uses. It is never true
	// for a database or Redis, which both processes share.
	isStandby bool
}

// A link is the proxy through which one process connects to one server.
type link struct {
	// Link accepts the process's connections, and can cut them.
	*op.Link
	// backend is the kind of server behind the proxy, such as PostgreSQL or Kafka.
	backend *op.Backend
	// server is the database, broker or stubbed HTTP API to which the link's proxy forwards.
	server op.Server
	// consumer tells which messages the process has not acknowledged. It is nil unless the server
	// can be a broker.
	consumer op.Consumer
	// wasBroker is true if the program has used this kind of server as a broker in the fault-free run.
	wasBroker bool
	// testConns is the number of connections to a broker that the test itself has made in its Start
	// function, before the program was launched. It is 0 for other servers.
	testConns int
}

// isBroker reports whether l leads to a server that the service uses as a message broker.
func isBroker(l *link) bool {
	if optional, ok := l.Client.(op.OptionalBroker); ok {
		return l.wasBroker || optional.IsBroker()
	}
	return l.consumer != nil
}

// isStore reports whether l leads to a store, which is a server whose data is a part of the final
// state, such as a database.
func isStore(l *link) bool {
	_, ok := l.server.(op.Store)
	return ok
}

// linksTo returns the proxies of process p for which is returns true. It calls is with run.mu held,
// so its own caller must not hold run.mu.
func (p *Process) linksTo(is func(*link) bool) []*link {
	p.run.mu.Lock()
	defer p.run.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(p.links), func(l *link) bool { return !is(l) })
}

// Attach returns the proxy through which process p connects to a kind of server, such as Kafka, and
// the proxy's address. It starts the server and the proxy on first use. If that fails, Attach ends
// the run, and returns nil and an address on which nothing listens.
func (p *Process) Attach(backend *op.Backend) (op.Client, string) {
	l, err := p.link(backend)
	if err != nil {
		p.Refuse(err.Error())
		return nil, "127.0.0.1:0"
	}
	return l.Client, l.Addr()
}

// link returns the proxy from process p to the run's server of the given kind, such as Kafka. It
// opens the server and starts the proxy if they do not exist yet. A proxy for anything but a
// database or Redis can only be created during the test's Start function. The caller must not hold
// run.mu.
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
		if broker, ok := l.server.(op.Partitioner); ok && r.partitions > 0 {
			broker.Spread(r.faultFree.PartitionedTopics(), r.partitions)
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
	l.wasBroker = slices.Contains(r.faultFree.brokers, backend)
	r.mu.Lock()
	defer r.mu.Unlock()
	p.links = append(p.links, l)
	if c, ok := l.Client.(op.Committer); ok && r.watch.KeepsOffsets {
		c.ExpectNoCommits()
	}
	if p.hasEnded() {
		l.Cut()
	}
	return l, nil
}

// Send passes one of the test's messages to a program, through a broker. It first waits until the
// program is able to receive the message, for example until it has subscribed. While the run is
// building a backlog, Send only collects the message.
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
	storage := op.OnDisk
	if err == nil && d.Storage != nil {
		storage, err = d.Storage()
	}
	r.locked(func() {
		p.work.Storage = storage
		p.work.hasArrived = err == nil
		p.Advances(time.Now())
	})
	return err
}

// all returns a copy of the map of open servers. The caller must not hold run.mu.
func (s *servers) all() map[serverKey]op.Server {
	s.opening.Lock()
	defer s.opening.Unlock()
	return maps.Clone(s.open)
}

// stores returns the open servers that hold data, such as databases, by the kind of server. The
// caller must not hold run.mu.
func (s *servers) stores() map[*op.Backend]op.Store {
	stores := map[*op.Backend]op.Store{}
	for key, server := range s.all() {
		if store, ok := server.(op.Store); ok {
			stores[key.backend] = store
		}
	}
	return stores
}

// eachStore calls f for each open server that holds data, such as a database, and stops at the
// first error, which it returns. The caller must not hold run.mu.
func (s *servers) eachStore(f func(op.Store) error) error {
	for _, store := range s.stores() {
		if err := f(store); err != nil {
			return err
		}
	}
	return nil
}

// rows returns the current rows of the run's databases, including Redis, by table. The caller must
// not hold run.mu.
func (s *servers) rows() (map[string][]string, error) {
	all := map[string][]string{}
	return all, s.eachStore(func(store op.Store) error {
		rows, err := store.Rows()
		maps.Copy(all, rows)
		return err
	})
}

// close stops all processes of the run, and closes its proxies and servers. An error makes the run
// fail. The caller must not hold run.mu.
func (r *run) close() {
	r.stopAll()
	open := r.all() // all processes have ended, so no further server can be opened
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

// anHour and aDay are the amounts by which [run.shiftTimes] moves stored timestamps. They are not
// round, so that a shift cannot turn a wrong time into the right time by accident.
const (
	// anHour is the usual shift of stored timestamps, a little over an hour. It ends most leases
	// and backoffs.
	anHour = time.Hour + 7*time.Minute + 13*time.Second
	// aDay is the shift of stored timestamps, a little over a day, for a lease that has outlasted
	// the shift by anHour.
	aDay = 24*time.Hour + 19*time.Minute + 37*time.Second
)

// shiftTimes moves the timestamps in the run's databases into the past, as if the given time had
// passed, so that stored leases and backoffs end. by must be anHour or aDay. The caller must not
// hold run.mu.
func (r *run) shiftTimes(by time.Duration) error {
	text := ""
	r.locked(func() {
		if r.system.mayLease() {
			text = map[time.Duration]string{anHour: "an hour", aDay: "a day"}[by] + " passes, so that stored leases and backoffs end"
		}
	})
	fixed := r.recordShift(by, text)
	return r.eachStore(func(s op.Store) error { return s.ShiftTimes(by, fixed) })
}

// mayHoldLongLease reports whether one of the differences may be due to a stored lease that ends if
// the timestamps are shifted by a day. That is so if the fault has hit the outbox relay, a row in
// one of the relay's tables is wrong, and the run has not shifted by a day yet. In any other case
// the shift would only trigger the service's daily jobs. The caller must not hold run.mu.
func (r *run) mayHoldLongLease(differences []state.Difference) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.faults.Last().IsInRelay && !slices.Contains(r.clock.Shifts, aDay) &&
		slices.ContainsFunc(differences, func(d state.Difference) bool {
			return d.Kind != state.Missing && usesTable(r.relay.Operations, d.Source)
		})
}

// usesTable reports whether one of the operations is a statement on the given table, which is named
// as in a snapshot.
func usesTable(operations []op.Operation, table string) bool {
	return slices.ContainsFunc(operations, func(o op.Operation) bool { return isSameTable(o.Table(), table) })
}

// isSameTable reports whether own, the name of a table in a statement, stands for the table that a
// snapshot calls source.
func isSameTable(own, source string) bool {
	return strings.EqualFold(strings.TrimPrefix(own, "public."), source) ||
		own != "" && strings.HasSuffix(source, "."+own)
}

// effects holds the part of a run's final state that is in no database: published messages, HTTP
// requests, and the values of [Process.State].
type effects struct {
	// published holds the messages that the service has published and a broker has kept, in order.
	published state.Snapshot
	// requests holds the writing requests that have taken effect at a stubbed HTTP API.
	requests []state.Request
	// deduplicated is true for the topic and the ID of each published message whose duplicates the
	// broker would drop.
	deduplicated map[[2]string]bool
	// states holds the in-memory values that the test has created with [Process.State], such as a
	// fake service, by name.
	states map[string]*sharedState
}

// addMessage records that process p has published m, and adds row to the final state as the fields of
// m. row is nil for a duplicate that the broker drops. The caller holds run.mu.
func (r *run) addMessage(p *Process, m op.Message, row state.Row) {
	r.relay.HasRivalPublished = r.relay.HasRivalPublished || p.IsStandby
	if row != nil {
		r.Secrets.AddMessage(row)
		r.published = append(r.published, state.Entry{Source: state.TopicPrefix + m.Topic, Row: row, IsForPerson: m.IsForPerson})
	}
}

// snapshot returns the current state of the run: the changed rows, the published messages, the HTTP
// requests that have taken effect, and the values of [Process.State]. If an error has ended the run
// early, snapshot returns that error. The caller must not hold run.mu.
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

// snapshotUnless returns err if it is not nil, and otherwise the results of [run.snapshot]. The
// caller must not hold run.mu.
func (r *run) snapshotUnless(err error) (state.Snapshot, error) {
	if err != nil {
		return nil, err
	}
	return r.snapshot()
}

// diff returns the differences between the snapshots want and got, apart from generated values and
// from what the option Ignore lists. Unlike [run.differences], it tolerates nothing because of a
// fault.
func (r *run) diff(want, got state.Snapshot) []state.Difference {
	return r.placeholders.Diff(want.Without(r.Ignores), got.Without(r.Ignores))
}

// tolerance returns what package judge must know about the run so far, to decide which differences
// in the final state to tolerate. The caller must not hold run.mu.
func (r *run) tolerance() *judge.Tolerance {
	r.mu.Lock()
	defer r.mu.Unlock()
	return &judge.Tolerance{
		Faults:      r.faults.Clone(),
		Relay:       r.relay,
		Ignored:     r.Ignore,
		DeadLetters: r.DeadLetters,
		Unconfirmed: r.unconfirmed,
	}
}

// differences returns the differences between the snapshot got and the nearest of the states in
// want, apart from the differences that are tolerated after the run's faults. The caller must not
// hold run.mu.
func (r *run) differences(want []state.Snapshot, got state.Snapshot) []state.Difference {
	differences, _ := r.tolerance().Differences(r.placeholders.Diff, want, got)
	return differences
}

// countDeadLetters returns the number of dead letters, both in the brokers' own queues and in the
// tables and topics that the option DeadLetters lists. The caller must not hold run.mu.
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

// hasNewDeadLetter counts the dead letters, and reports whether there are more than at its previous
// call. The caller must not hold run.mu.
func (r *run) hasNewDeadLetter() (bool, error) {
	before := r.deadLetters
	var err error
	r.deadLetters, err = r.countDeadLetters()
	return r.deadLetters > before, err
}
