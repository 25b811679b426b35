package redistest

import (
	"maps"
	"slices"
	"time"
)

// This file runs a request on the real server, and updates the proxy's record of the keys.

// run runs r on the server through the given connection, and updates the proxy's record of the
// keys. It returns the reply, and the number of keys that r has changed.
func (c *client) run(through *conn, r request) (reply value, changed int, err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if r.role() != write {
		reply, err = through.ask(r.trigger()...)
		if err == nil && (r.role() == publish || slices.ContainsFunc(r.commands, cmd.isForStream)) {
			// Discard what the test's own connection has been told about the message, because the
			// test engine records a publish itself.
			_, err = c.takeEffect()
			c.recordStreams(r, reply)
		}
		c.markUsed(r.keys(), read)
		return reply, 0, err
	}
	reply, contents, err := writeAndRead(through, r)
	if err != nil || contents == nil {
		return reply, 0, err
	}
	did, err := c.takeEffect()
	if err != nil {
		return reply, 0, err
	}
	c.recordStreams(r, reply)
	if c.hasStreams.Load() && did.appends > r.count(produce) {
		return reply, 0, errStreamInScript
	}
	for k := range c.streams {
		delete(did.changed, k)
		delete(contents, k)
	}
	var unread []key
	for k := range did.changed {
		if _, isRead := contents[k]; !isRead {
			unread = append(unread, k)
		}
	}
	if err := c.readInto(contents, unread); err != nil {
		return reply, 0, err
	}
	c.record(c, r, did, contents)
	return reply, len(did.changed), nil
}

// trigger returns the command that makes the server run r: EXEC for a transaction, whose commands
// are queued already, and otherwise the single command of r.
func (r request) trigger() []string {
	if r.isTx {
		return []string{"EXEC"}
	}
	return r.commands[0].words
}

// writeAndRead runs the write request r, and reads the keys of r in the same transaction, so that
// no key can expire between the write and the read. It returns the reply that the client must get.
// contents is nil if the server has not run r. It is empty for a single command during a WATCH,
// which a transaction would end; the caller must then read the keys itself.
func writeAndRead(through *conn, r request) (reply value, contents map[key]content, err error) {
	keys := r.keys()
	sent := time.Now()
	added := append(reading(keys), selecting(r.db))
	commands := append(added, []string{"EXEC"})
	switch {
	case r.isTx:
	case r.isWatching: // Wrapping the command in a transaction would end the client's WATCH.
		reply, err = through.ask(r.trigger()...)
		return reply, map[key]content{}, err
	default:
		commands = append([][]string{{"MULTI"}, r.trigger()}, commands...)
	}
	replies, err := through.exchange(commands...)
	if err != nil {
		return reply, nil, err
	}
	reply = replies[len(replies)-1]
	switch own := len(reply.items) - len(added); {
	case own < 0 && r.isTx:
		// The server has aborted the transaction, because a watched key has changed or a command
		// could not be queued.
		return reply, nil, nil
	case own < 0:
		return replies[1], nil, nil
	default:
		contents, err = contentsOf(keys, reply.items[own:], sent)
		reply.items = reply.items[:own]
		if !r.isTx {
			reply = reply.items[0]
		}
		return reply, contents, err
	}
}

// readInto reads the given keys from the server, and adds their contents to the map contents. The
// caller must hold s.mu.
func (s *server) readInto(contents map[key]content, keys []key) error {
	if len(keys) == 0 {
		return nil
	}
	sent := time.Now()
	if _, err := s.admin.exchange(append([][]string{{"MULTI"}}, reading(keys)...)...); err != nil {
		return err
	}
	reply, err := s.admin.do("EXEC")
	if err != nil {
		return err
	}
	more, err := contentsOf(keys, reply.items, sent)
	maps.Copy(contents, more)
	return err
}
