package redistest

import (
	"errors"
	"fmt"
	"net"
	"strings"
	"sync/atomic"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// A client is the Redis proxy for one process. It serves all connections of the process.
type client struct {
	// server is the run's Redis server, to which the proxy forwards the process's commands.
	*server

	// gate is the test engine, which the proxy asks whether to inject a fault into a request.
	gate op.Gate

	// addr is the address of the proxy, which a cluster client is given as the address of the only
	// node.
	addr *net.TCPAddr

	// naming turns the process's keys into key patterns, such as "lock:*" for "lock:17".
	naming atomic.Pointer[naming]

	// seedDB is the number of the database in which [Seed] creates the test's initial keys. A
	// SELECT that is passed to Seed changes it.
	seedDB atomic.Int64

	// worker holds what the process does as a worker of asynq. It is guarded by server.mu.
	worker worker

	// reader holds what the process does as a consumer of streams. It is guarded by server.mu.
	reader streamReader

	// hasLeft is true once the process has ended. It is guarded by server.mu.
	hasLeft bool
}

var _ op.Locker = (*client)(nil)

// lockOf reports which lock r takes or deletes, for [op.Operation.Lock] and [op.Operation.Unlocks].
//
// If r tries to take a lock, as with SET NX, lockOf returns the lock's key pattern and false. If r
// deletes an expiring lock that this process has taken, without checking who holds the lock by now,
// lockOf returns the lock's key pattern and true. Otherwise the key pattern is "".
func (c *client) lockOf(r request) (keyPattern string, unlocks bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, cmd := range r.commands {
		if cmd.takesKey() {
			return c.naming.Load().keyPattern(cmd.keys[0]), false
		}
		for _, k := range cmd.keys {
			if e := c.entries[k]; (cmd.verb == "DEL" || cmd.verb == "UNLINK") && !r.isWatching && e.holder == c && e.expires() {
				return e.keyPattern, true
			}
		}
	}
	return "", false
}

func (c *client) Release(keyPattern string) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	for k, e := range c.entries {
		if e.holder == c && e.keyPattern == keyPattern {
			if err := c.remove(k); err != nil {
				return fmt.Errorf("releasing a lock in Redis: %w", err)
			}
			delete(c.entries, k)
		}
	}
	return nil
}

// lacksScript reports whether cmd is an EVALSHA for a script that the server has not loaded.
func (s *server) lacksScript(cmd cmd) (bool, error) {
	if !strings.HasPrefix(cmd.verb, "EVALSHA") || len(cmd.words) < 2 {
		return false, nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	exists, err := s.admin.do("SCRIPT", "EXISTS", cmd.words[1])
	return exists.count() == 0, err
}

// maySeed reports whether this process's calls of [Seed], which creates the test's initial keys,
// take effect. They do only for the first process that calls Seed, and only on a server that has
// started empty rather than as a copy.
func (c *client) maySeed() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.seeder == nil && !c.isCopy {
		c.seeder = c
	}
	return c.seeder == c
}

// seed runs one command that creates the test's initial keys for [Seed], and injects no fault. It
// does nothing if another process has called Seed first, or if the server is a copy that already
// has the keys.
func (c *client) seed(words []string) error {
	if len(words) == 0 {
		return errors.New("it needs a command")
	}
	if !c.maySeed() {
		return nil
	}
	command, err := c.parse(words, int(c.seedDB.Load()), c.addr)
	switch {
	case err != nil:
		return err
	case command.role == unsupported:
		return errors.New(command.whyUnsupported)
	case command.role == produce, command.role == manage:
		c.mu.Lock()
		c.streamAt(command.group.stream).isSeeded = true
		c.mu.Unlock()
	case command.role != write && command.verb != "SELECT" && command.verb != "FUNCTION":
		return fmt.Errorf("%q is not a command that writes keys. Pass each word as an argument of its own", command.verb)
	}
	through, err := c.daemon.dial()
	if err != nil {
		return err
	}
	defer through.close()
	if _, err := through.do(selecting(command.db)...); err != nil {
		return err
	}
	reply, _, err := c.run(through, request{commands: []cmd{command}, db: command.db})
	if reply.isFailure() {
		return fmt.Errorf("%s fails: %s", command.verb, reply.text)
	}
	c.seedDB.Store(int64(command.dbAfter()))
	return err
}
