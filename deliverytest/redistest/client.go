package redistest

import (
	"errors"
	"fmt"
	"net"
	"strings"
	"sync/atomic"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// A client stands for all connections of one process.
type client struct {
	*server
	gate   op.Gate
	addr   *net.TCPAddr
	naming atomic.Pointer[naming]
	// seedDB is the database that Seed has selected.
	seedDB atomic.Int64
}

var _ op.Locker = (*client)(nil)

// lockOf returns the family of a key that r tries to take. Or it returns that of a lock
// which c has taken, and which r deletes without a look at who holds it by now.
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

// lacksScript reports whether cmd names a script that the server does not have.
func (s *server) lacksScript(cmd cmd) (bool, error) {
	if !strings.HasPrefix(cmd.verb, "EVALSHA") || len(cmd.words) < 2 {
		return false, nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	exists, err := s.admin.do("SCRIPT", "EXISTS", cmd.words[1])
	return exists.count() == 0, err
}

// maySeed reports whether c is the first process to ask, on a server that has started empty.
func (c *client) maySeed() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.seeder == nil && !c.isCopy {
		c.seeder = c
	}
	return c.seeder == c
}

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
	case command.role != write && command.verb != "SELECT" && command.verb != "FUNCTION":
		return fmt.Errorf("%q is no command that writes keys. Pass each word as an argument of its own", command.verb)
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
