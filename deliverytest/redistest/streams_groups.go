package redistest

import (
	"slices"
	"strconv"
	"strings"
	"time"
)

// This file keeps track of streams and their consumer groups. The server knows which entries are
// pending, and the proxy records whom each entry is for. The callers of all methods hold server.mu.

// A group is a consumer group of one stream.
type group struct {
	// stream is the key of the group's stream.
	stream key

	// name is the group's name.
	name string
}

// A stream is the proxy's record of a stream that is a topic.
type stream struct {
	// routings says who may consume each entry, by the entry's ID.
	routings map[string]routing

	// sent lists the entries that the test has sent, in order.
	sent []*sentEntry

	// unread holds, by the name of a group, the IDs of the entries that the server has given to the
	// group, but that the proxy has not passed on to a process yet.
	unread map[string][]string

	// users holds the process that has last read the stream as each consumer.
	users map[member]*client

	// isSeeded is true if [Seed] has created the stream, so that each run must start with a copy.
	isSeeded bool
}

// A member identifies a consumer of a stream by the name of its group and its own name.
type member struct{ group, consumer string }

// A sentEntry is an entry that the test has sent.
type sentEntry struct {
	// id is the entry's ID on the server.
	id string

	// shownID is the ID that the service sees: that of the first entry with the same fields.
	shownID string

	// fields holds the entry's fields, as XADD takes them.
	fields []string

	// readers lists the names of the groups that have read the entry.
	readers []string
}

// A streamReader holds what one process does with streams.
type streamReader struct {
	// groups lists the consumer groups in which the process has read.
	groups []group

	// agings counts how often the test has aged the process's pending entries.
	agings int

	// hasStarted is true once the process has asked for new entries.
	hasStarted bool
}

// streamAt returns the record of the stream with the key k. From now on, k is no part of the final state.
func (s *server) streamAt(k key) *stream {
	if s.streams[k] == nil {
		s.streams[k] = &stream{routings: map[string]routing{}, unread: map[string][]string{}, users: map[member]*client{}}
	}
	return s.streams[k]
}

// shownID returns the ID under which the service sees the entry with the given ID.
func (st *stream) shownID(id string) string {
	for _, e := range st.sent {
		if e.id == id {
			return e.shownID
		}
	}
	return id
}

// storedID returns the ID on the server for an ID that the process c names: that of the latest duplicate
// that c has read in the group g, or in any group if g has no name. It returns any other word unchanged.
func (c *client) storedID(g group, shown string) string {
	if id, isExclusive := strings.CutPrefix(shown, "("); isExclusive {
		return "(" + c.storedID(g, id)
	}
	st, stored := c.streamAt(g.stream), shown
	for _, e := range st.sent {
		isRead := slices.Contains(e.readers, g.name) || g.name == "" && len(e.readers) > 0
		if e.shownID == shown && isRead && st.routings[e.id].isFor(c) {
			stored = e.id
		}
	}
	return stored
}

// gets records that the process c gets the entry with the given ID in the group g.
func (c *client) gets(g group, id string) {
	st := c.streamAt(g.stream)
	r := st.routings[id]
	r.owner = c
	st.routings[id] = r
	for _, e := range st.sent {
		if e.id == id {
			e.readers = append(e.readers, g.name)
		}
	}
}

// sendEntry adds one of the test's entries to a stream, for the process c.
func (c *client) sendEntry(k key, fields []string) error {
	replies, err := c.doUnrecorded(k.db, append([]string{"XADD", k.name, "*"}, fields...))
	if err != nil {
		return err
	}
	st := c.streamAt(k)
	e := &sentEntry{id: replies[0].text, shownID: replies[0].text, fields: fields}
	if i := slices.IndexFunc(st.sent, func(earlier *sentEntry) bool { return slices.Equal(earlier.fields, fields) }); i >= 0 {
		e.shownID = st.sent[i].id
	}
	st.sent = append(st.sent, e)
	st.routings[e.id] = routing{owner: c}
	c.wake()
	return nil
}

// recordStreams updates the records of the streams after the server has replied to r.
func (c *client) recordStreams(r request, reply value) {
	for i, cmd := range r.commands {
		own := r.replyTo(i, reply)
		if !cmd.isForStream() || own.isFailure() || own.isNull() {
			continue
		}
		st := c.streamAt(cmd.group.stream)
		switch {
		case cmd.role == produce:
			st.routings[own.text] = routing{owner: c, isOwn: true, isStopped: cmd.isStopped}
		case cmd.verb == "XGROUP" && slices.Contains([]string{"CREATE", "DESTROY", "SETID"}, strings.ToUpper(cmd.words[1])):
			delete(st.unread, cmd.group.name)
		}
		c.wake()
	}
}

// A pendingEntry is an entry that a consumer has read, and has not acknowledged.
type pendingEntry struct {
	routing

	// id is the entry's ID on the server, and consumer is the name of the consumer that has it.
	id, consumer string

	// idle is the time since the entry's last delivery, in milliseconds.
	idle int64
}

// describing is the script that returns the pending entries of a group, and the IDs of the entries that
// follow the group's last delivery. Both lists are empty if the group does not exist.
const describing = `
local pending, ahead = redis.pcall('XPENDING', KEYS[1], ARGV[1], '-', '+', 1000000), {}
if pending.err then
	return {{}, {}}
end
for _, fields in ipairs(redis.call('XINFO', 'GROUPS', KEYS[1])) do
	local info = {}
	for i = 1, #fields, 2 do
		info[fields[i]] = fields[i+1]
	end
	if info.name == ARGV[1] then
		local last = info['last-delivered-id']
		for _, entry in ipairs(redis.call('XRANGE', KEYS[1], last, '+')) do
			if entry[1] ~= last then
				table.insert(ahead, entry[1])
			end
		end
	end
end
return {pending, ahead}`

// describe returns the pending entries of g, and the IDs of the entries that no process has read in g.
func (s *server) describe(g group) (pending []pendingEntry, unread []string, err error) {
	replies, err := s.doUnrecorded(g.stream.db, []string{"EVAL", describing, "1", g.stream.name, g.name})
	if err != nil {
		return nil, nil, err
	}
	st := s.streamAt(g.stream)
	for _, item := range replies[0].items[0].items {
		e := pendingEntry{id: item.items[0].text, consumer: item.items[1].text}
		e.routing = st.routings[e.id]
		e.idle, _ = strconv.ParseInt(item.items[2].text, 10, 64)
		pending = append(pending, e)
	}
	return pending, slices.Concat(st.unread[g.name], replies[0].items[1].texts()), nil
}

// ownGroups returns the groups whose entries the process must finish. Until it reads a stream, those are
// the groups in which other processes have read that stream, as one that has crashed.
func (c *client) ownGroups() []group {
	return slices.DeleteFunc(slices.Clone(c.groups), func(g group) bool {
		readsStream := slices.ContainsFunc(c.reader.groups, func(own group) bool { return own.stream == g.stream })
		return readsStream && !slices.Contains(c.reader.groups, g)
	})
}

// unfinishedEntry says what the process must do for its pending and unread entries, as
// [client.Unacknowledged] does.
func (c *client) unfinishedEntry() (string, error) {
	for _, g := range c.ownGroups() {
		pending, unread, err := c.describe(g)
		if err != nil {
			return "", err
		}
		i := slices.IndexFunc(pending, func(e pendingEntry) bool { return e.isFor(c) })
		switch {
		case i >= 0 && pending[i].isOrphan():
			return "claim or reread the entry that a stopped consumer has left pending in the stream " + g.stream.name, nil
		case i >= 0:
			return "acknowledge its pending entry of the stream " + g.stream.name, nil
		case slices.ContainsFunc(unread, func(id string) bool { return c.streamAt(g.stream).routings[id].isFor(c) }):
			return "read its entry from the stream " + g.stream.name, nil
		}
	}
	return "", nil
}

// aging is the time by which the test ages a pending entry. It exceeds any usual minimum idle time.
const aging = time.Hour + 7*time.Minute

// ageEntries adds [aging] to the idle time of the process's pending entries, so that a consumer can claim
// them. The entries stay with their consumers, and their delivery counts do not change. No time passes
// while the process starts, so that a slow start does not help a consumer that claims only then.
func (c *client) ageEntries() error {
	if !c.reader.hasStarted {
		return nil
	}
	for _, g := range c.reader.groups {
		pending, _, err := c.describe(g)
		if err != nil {
			return err
		}
		own := slices.DeleteFunc(pending, func(e pendingEntry) bool { return !e.isFor(c) })
		if err := c.setIdle(g, own, func(e pendingEntry) int64 { return e.idle + aging.Milliseconds() }); err != nil {
			return err
		}
		if len(own) > 0 {
			c.reader.agings++
			c.wake()
		}
	}
	return nil
}

// setIdle gives each of the pending entries of g the idle time that idle returns, in milliseconds.
func (s *server) setIdle(g group, entries []pendingEntry, idle func(pendingEntry) int64) error {
	var claims [][]string
	for _, e := range entries {
		claims = append(claims, []string{"XCLAIM", g.stream.name, g.name, e.consumer, "0", e.id, "IDLE", strconv.FormatInt(idle(e), 10), "JUSTID"})
	}
	_, err := s.doUnrecorded(g.stream.db, claims...)
	return err
}
