package redistest

import (
	"errors"
	"fmt"
	"net"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// A server is that of one run.
type server struct {
	daemon *daemon
	isCopy bool
	// stop ends the daemon. Only its first call has an effect.
	stop func() error

	// mu is held while a request runs, so that the notifications which follow are its own. It is never held at a gate.
	mu sync.Mutex
	// admin is the test's own connection, which subscribes to all channels.
	admin *conn
	keyspace
	// flags holds those of each verb that has come.
	flags map[string][]string
	// seeder is the process whose calls of Seed count.
	seeder *client
	// restores holds the commands with which a copy gets the data that Freeze has read, and frozen the time of that.
	restores [][]string
	frozen   time.Time
}

var _ op.Store = (*server)(nil)

func open() (op.Server, error) {
	s, err := start()
	if err != nil {
		return nil, err
	}
	return s, nil
}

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
	c.naming.Store(&naming{isWord: func(string) bool { return false }}) // until it is attached to its host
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
	for k, e := range s.entries {
		dump, err := s.doIn(k.db, "DUMP", k.name)
		if err != nil {
			return fmt.Errorf("reading the first keys of Redis: %w", err)
		}
		left := int64(0) // it stays
		if e.expires() {
			left = max(1, e.deadline.Sub(s.frozen).Milliseconds()+1)
		}
		if !dump.isNull() {
			s.restores = append(s.restores, selecting(k.db), []string{"RESTORE", k.name, strconv.FormatInt(left, 10), dump.text})
		}
	}
	functions, err := s.admin.ask("FUNCTION", "DUMP")
	if err == nil && !functions.isFailure() { // Redis 6 has none
		s.restores = append(s.restores, []string{"FUNCTION", "RESTORE", functions.text})
	}
	return errors.Join(err, s.stop())
}

// Copy gives each key the time that it had left at Freeze.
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

// OffsetSequences has nothing to do, since the result has no value that the server generates.
func (s *server) OffsetSequences() error { return nil }

// ShiftTimes lets the obstacles expire, however much time is to pass.
func (s *server) ShiftTimes(time.Duration, []time.Time) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	now := time.Now()
	for _, k := range s.blockingKeys(now) {
		if err := s.remove(k); err != nil {
			return fmt.Errorf("letting a key of Redis expire: %w", err)
		}
		e := s.entries[k]
		e.deadline = now
		s.entries[k] = e
	}
	return nil
}

// IsBypassed is false, since only the proxies know where the server listens.
func (s *server) IsBypassed() (bool, error) { return false, nil }

// MaxConnections is the default for one server. Copies share no limit.
func (s *server) MaxConnections() (int, error) { return 10000, nil }

// The callers of the remaining methods hold s.mu.

// remove deletes k on the server, which tells the clients that track or watch it.
func (s *server) remove(k key) error {
	_, err := s.doIn(k.db, "DEL", k.name)
	if err == nil {
		_, err = s.takeEffect()
	}
	return err
}

func (s *server) doIn(db int, words ...string) (value, error) {
	if _, err := s.admin.do(selecting(db)...); err != nil {
		return value{}, err
	}
	return s.admin.do(words...)
}

func selecting(db int) []string { return []string{"SELECT", strconv.Itoa(db)} }

// takeEffect returns what has happened since its last call.
func (s *server) takeEffect() (effect, error) {
	_, err := s.admin.do("PING") // the notifications come before its reply
	return effectOf(s.admin.takePushes()), err
}
