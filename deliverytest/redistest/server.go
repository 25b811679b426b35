package redistest

import (
	"errors"
	"fmt"
	"maps"
	"net"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// A server is the Redis server of one run, together with the proxy's record of the server's keys.
type server struct {
	// daemon is the running redis-server or valkey-server process.
	daemon *daemon

	// isCopy is true if the server was made by [server.Copy], and so already has the test's initial
	// keys.
	isCopy bool

	// stop ends the server process. Only its first call has an effect.
	stop func() error

	// isBroker is true once the test or the service has used the server as a broker.
	isBroker atomic.Bool

	// hasStreams is true if the test has made the server's streams topics; see [Streams].
	hasStreams atomic.Bool

	// mu guards the fields below. It is also held while a request runs, so that the keyspace
	// notifications which follow belong to that request. It is never held during a call to the test
	// engine, which may block.
	mu sync.Mutex

	// admin is the test's own connection. It subscribes to all channels, to get the keyspace
	// notifications.
	admin *conn

	// keyspace is the proxy's record of each key's last value, from which the final state is made.
	keyspace

	// tasks is the proxy's record of the queues of asynq.
	tasks taskRecord

	// streams holds the proxy's record of each stream that is a topic.
	streams map[key]*stream

	// groups lists the consumer groups in which any process has read.
	groups []group

	// changed is closed and replaced whenever a waiting consumer may have got something to do.
	changed chan struct{}

	// flags caches the flags that COMMAND INFO reports for each verb, such as "write" or
	// "readonly".
	flags map[string][]string

	// seeder is the first process that has called [Seed] to create the test's initial keys. The
	// calls of other processes are ignored.
	seeder *client

	// restores holds the commands that load this server's data into a copy for a later run.
	// [server.Freeze] sets it before it stops the server.
	restores [][]string

	// frozen is when [server.Freeze] saved the server's data, from which later runs start.
	frozen time.Time
}

var _ op.Store = (*server)(nil)

func open() (op.Server, error) {
	s, err := start()
	if err != nil {
		return nil, err
	}
	return s, nil
}

// start starts an empty Redis server, and subscribes to its keyspace notifications.
func start() (*server, error) {
	d, err := startDaemon()
	if err != nil {
		return nil, err
	}
	admin, err := d.dial()
	if err != nil {
		return nil, errors.Join(err, d.stop())
	}
	s := &server{daemon: d, admin: admin, keyspace: newKeyspace(), flags: map[string][]string{}}
	s.tasks = newTaskRecord()
	s.streams = map[key]*stream{}
	s.changed = make(chan struct{})
	s.stop = sync.OnceValue(func() error {
		admin.close()
		return d.stop()
	})
	if _, err = admin.do("HELLO", "3"); err == nil {
		_, err = admin.askAll("PSUBSCRIBE", "*")
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("starting Redis: %w. %s", err, howToInstall), s.Close())
	}
	return s, nil
}

func (s *server) Connect(gate op.Gate, addr *net.TCPAddr) op.Client {
	c := &client{server: s, gate: gate, addr: addr}
	// Every part of a key counts as an ID until the function attach has supplied [op.Host.IsWord],
	// which tells fixed words such as "order" from IDs.
	c.naming.Store(&naming{isWord: func(string) bool { return false }})
	return c
}

func (s *server) Close() error { return s.stop() }

func (s *server) Rows() (map[string][]string, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.rows(), nil
}

func (s *server) Freeze() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.frozen = time.Now()
	kept := maps.Clone(s.entries)
	for k, st := range s.streams {
		if st.isSeeded {
			kept[k] = entry{}
		}
	}
	for k, e := range kept {
		dump, err := s.doIn(k.db, "DUMP", k.name)
		if err != nil {
			return fmt.Errorf("reading the first keys of Redis: %w", err)
		}
		left := int64(0) // For RESTORE, 0 means that the key does not expire.
		if e.expires() {
			left = max(1, e.deadline.Sub(s.frozen).Milliseconds()+1)
		}
		if !dump.isNull() {
			s.restores = append(s.restores, selecting(k.db), []string{"RESTORE", k.name, strconv.FormatInt(left, 10), dump.text})
		}
	}
	functions, err := s.admin.ask("FUNCTION", "DUMP")
	if err == nil && !functions.isFailure() { // Redis 6 has no functions, and returns an error.
		s.restores = append(s.restores, []string{"FUNCTION", "RESTORE", functions.text})
	}
	return errors.Join(err, s.stop())
}

// Copy implements [op.Store]. It starts a new server with the keys that [server.Freeze] has saved.
// Each key gets the time to live that the key had left when Freeze was called.
func (s *server) Copy() (op.Store, error) {
	c, err := start()
	if err != nil {
		return nil, err
	}
	c.isCopy = true
	c.keyspace = s.clone()
	since := time.Since(s.frozen)
	for k, e := range c.entries {
		if e.expires() {
			e.deadline = e.deadline.Add(since)
			c.entries[k] = e
		}
	}
	replies, err := c.admin.exchange(s.restores...)
	if i := slices.IndexFunc(replies, value.isFailure); i >= 0 {
		err = errors.New(replies[i].text)
	}
	if err == nil {
		_, err = c.takeEffect()
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("copying the first keys of Redis: %w", err), c.Close())
	}
	return c, nil
}

// OffsetSequences implements [op.Store]. It does nothing, because the final state contains no value
// that Redis generates.
func (s *server) OffsetSequences() error { return nil }

// ShiftTimes implements [op.Store]. It ignores its arguments, and simulates the passing of time by
// expiring the keys that may block a process, such as the lock of a crashed process.
// [keyspace.blockingKeys] selects these keys.
func (s *server) ShiftTimes(time.Duration, []time.Time) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	now := time.Now()
	return s.expire(s.blockingKeys(now), now)
}

var _ op.Expirer = (*server)(nil)

func (s *server) Expire(within time.Duration) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	now := time.Now()
	var keys []key
	for k, e := range s.entries {
		if e.mayHaveExpired(now.Add(within)) {
			keys = append(keys, k)
		}
	}
	return errors.Join(s.expire(keys, now), s.expireTasks(now, within))
}

// expire lets the given keys expire at the time now. The caller must hold s.mu.
func (s *server) expire(keys []key, now time.Time) error {
	for _, k := range keys {
		if err := s.remove(k); err != nil {
			return fmt.Errorf("letting a key of Redis expire: %w", err)
		}
		e := s.entries[k]
		e.deadline = now
		s.entries[k] = e
	}
	return nil
}

// IsBypassed implements [op.Store]. It always returns false, because only the proxies know where
// the server listens.
func (s *server) IsBypassed() (bool, error) { return false, nil }

// UniqueKeys implements [op.Store]. Redis has no tables with columns.
func (s *server) UniqueKeys() (map[string][][]string, error) { return nil, nil }

// MaxConnections implements [op.Store]. It returns Redis's default limit for one server. Each copy
// is a separate server, so the copies share no limit.
func (s *server) MaxConnections() (int, error) { return 10000, nil }

// remove deletes k on the server, but not from the proxy's record of the keys. The server notifies
// the clients that track or watch the key. The caller must hold s.mu.
func (s *server) remove(k key) error {
	_, err := s.doIn(k.db, "DEL", k.name)
	if err == nil {
		_, err = s.takeEffect()
	}
	return err
}

// doIn runs a command in the database db on the test's own connection. The caller must hold s.mu.
func (s *server) doIn(db int, words ...string) (value, error) {
	if _, err := s.admin.do(selecting(db)...); err != nil {
		return value{}, err
	}
	return s.admin.do(words...)
}

// doUnrecorded runs commands in the database db on the test's own connection, and returns their
// replies. What they change is no part of the final state. The caller must hold s.mu.
func (s *server) doUnrecorded(db int, commands ...[]string) ([]value, error) {
	replies, err := s.admin.exchange(slices.Concat([][]string{selecting(db)}, commands, [][]string{{"PING"}})...)
	if err != nil {
		return nil, err
	}
	s.admin.takePushes()
	if i := slices.IndexFunc(replies, value.isFailure); i >= 0 {
		return nil, errors.New(replies[i].text)
	}
	return replies[1 : len(replies)-1], nil
}

// selecting returns the SELECT command for the database db.
func selecting(db int) []string { return []string{"SELECT", strconv.Itoa(db)} }

// takeEffect returns the changes of keys and the published messages that the server has reported
// since the previous call. The caller must hold s.mu.
func (s *server) takeEffect() (effect, error) {
	// The server sends all pending notifications before it replies to PING.
	_, err := s.admin.do("PING")
	return effectOf(s.admin.takePushes()), err
}
