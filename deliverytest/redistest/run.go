package redistest

import (
	"maps"
	"time"
)

// This file runs a request on the real server, and keeps the keyspace in step with that.

// run sends r through a connection of c. It returns the reply, and the number of keys that have changed.
func (c *client) run(through *conn, r request) (reply value, changed int, err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if r.role() != write {
		if reply, err = through.ask(r.trigger()...); err == nil && r.role() == publish {
			_, err = c.takeEffect() // the gate records this message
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

// trigger returns the command that makes the server run r.
func (r request) trigger() []string {
	if r.isTx {
		return []string{"EXEC"}
	}
	return r.commands[0].words
}

// writeAndRead runs r, and reads its keys in the same transaction, so that none can expire in between.
// contents is nil if the server has not run r.
func writeAndRead(through *conn, r request) (reply value, contents map[key]content, err error) {
	keys := r.keys()
	sent := time.Now()
	added := append(reading(keys), selecting(r.db))
	commands := append(added, []string{"EXEC"})
	switch {
	case r.isTx:
	case r.isWatching: // a transaction would end that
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
	case own < 0 && r.isTx: // a watched key has changed, or a command was not queued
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

// readInto adds what the given keys hold to contents. The caller holds s.mu.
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
