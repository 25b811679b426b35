package redistest

import (
	"slices"
	"strconv"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// This file handles the commands of a consumer of streams. As with other brokers, a read gets no fault.

// prepareForStream returns c, which has one of the [streamRoles], with the server's IDs in place of the
// IDs that the process sees. For an XADD it finds out whether the option StopAt applies.
func (s *session) prepareForStream(c cmd) cmd {
	const firstID = 2 // The verb and the key come before.
	switch c.verb {
	case "XADD":
		c.isStopped = op.Stops(s.gate, c.group.stream.name)
	case "XACK", "XDEL", "XCLAIM", "XPENDING":
		s.mu.Lock()
		defer s.mu.Unlock()
		for i := firstID; i < len(c.words); i++ {
			c.words[i] = s.storedID(c.group, c.words[i])
		}
	}
	return c
}

// streamOperations returns a publish for each XADD of r, and then an acknowledgement for each ID in an XACK.
func (c *client) streamOperations(r request) []op.Operation {
	const firstID = 3
	c.mu.Lock()
	defer c.mu.Unlock()
	var publishes, acks []op.Operation
	for _, cmd := range r.commands {
		switch k := cmd.group.stream; cmd.role {
		case produce:
			publishes = append(publishes, op.Publishing(cmd.published(), op.NoRisk))
		case acknowledge:
			for _, id := range cmd.words[min(firstID, len(cmd.words)):] {
				acks = append(acks, c.streamAt(k).routings[id].acknowledgement(k.name, "acknowledges the entry"))
			}
		}
	}
	return append(publishes, acks...)
}

// streamResponses returns the response to each XADD of r, given the server's reply to r.
func (r request) streamResponses(reply value) (responses []op.Response) {
	for i, cmd := range r.commands {
		switch own := r.replyTo(i, reply); {
		case cmd.role != produce:
		case own.isFailure(), own.isNull():
			responses = append(responses, op.Response{HasFailed: own.isFailure()})
		default:
			responses = append(responses, op.Response{Outcome: op.Stored})
		}
	}
	return responses
}

// consume handles c, a command with the role consume.
func (s *session) consume(c cmd) (err error) {
	var reply value
	switch c.verb {
	case "XREADGROUP":
		r, _ := c.groupRead()
		reply, err = s.readGroups(r)
	case "XINFO":
		reply, err = s.listConsumers(c)
	default:
		reply, err = s.inspectPending(c)
	}
	if err == nil {
		s.reply(reply)
	}
	return err
}

// listConsumers runs c, which is an XINFO CONSUMERS, and returns the client's reply. Once the test has aged
// the pending entries, the consumers of ended processes have been idle for as long.
func (s *session) listConsumers(c cmd) (value, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	reply, err := s.runUnrecorded(c.words)
	if err != nil || s.reader.agings == 0 {
		return reply, err
	}
	for _, consumer := range reply.items {
		fields := consumer.items // names and values, beginning with the consumer's name
		if user := s.streamAt(c.group.stream).users[member{c.group.name, fields[1].text}]; user == nil || !user.hasLeft {
			continue
		}
		for i := 0; i < len(fields); i += 2 {
			if name := fields[i].text; name == "idle" || name == "inactive" {
				idle, _ := strconv.ParseInt(fields[i+1].text, 10, 64)
				fields[i+1].text = strconv.FormatInt(idle+aging.Milliseconds(), 10)
			}
		}
	}
	return reply, nil
}

// inspectPending runs c, which is an XPENDING, an XCLAIM or an XAUTOCLAIM, and returns the client's reply.
//
// To c, the entries of another running process look as if they had just been delivered. Otherwise the
// length of a pause in a race would decide whether one replica claims the entry of the other.
func (s *session) inspectPending(c cmd) (value, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	pending, _, err := s.describe(c.group)
	if err != nil {
		return value{}, err
	}
	isOwn := func(e pendingEntry) bool { return s.streamAt(c.group.stream).routings[e.id].isFor(s.client) }
	foreign := slices.DeleteFunc(pending, isOwn)
	if err := s.setIdle(c.group, foreign, func(pendingEntry) int64 { return 0 }); err != nil {
		return value{}, err
	}
	reply, err := s.runUnrecorded(c.words)
	switch {
	case err != nil:
		return reply, err
	case reply.isFailure():
	case c.verb == "XCLAIM":
		s.passOn(c.group, reply.items)
	case c.verb == "XAUTOCLAIM": // The entries follow a cursor.
		s.passOn(c.group, reply.items[1].items)
	default:
		s.streamAt(c.group.stream).showIDs(&reply)
	}
	return reply, s.setIdle(c.group, slices.DeleteFunc(foreign, isOwn), func(e pendingEntry) int64 { return e.idle })
}

// showIDs replaces each ID in v by the ID that the service sees.
func (st *stream) showIDs(v *value) {
	v.text = st.shownID(v.text)
	for i := range v.items {
		st.showIDs(&v.items[i])
	}
}

// idOf returns the part of an entry in a reply that holds the entry's ID. With JUSTID, that is all of it.
func idOf(entry *value) *value {
	if len(entry.items) > 0 {
		return &entry.items[0]
	}
	return entry
}

// passOn records that the process gets the given entries of g, and gives them the IDs that the service
// sees. The caller must hold server.mu.
func (c *client) passOn(g group, entries []value) {
	for i := range entries {
		id := idOf(&entries[i])
		c.gets(g, id.text)
		id.text = c.streamAt(g.stream).shownID(id.text)
	}
}

// readGroups returns the reply to the XREADGROUP r.
//
// The proxy waits for entries itself, because it holds a lock while the server runs a command. When the
// test ages pending entries, it ends a wait that has a time limit, so that the consumer can claim them.
func (s *session) readGroups(r groupRead) (reply value, err error) {
	var timeout <-chan time.Time
	if r.timeout > 0 {
		timer := time.NewTimer(r.timeout)
		defer timer.Stop()
		timeout = timer.C
	}
	s.mu.Lock()
	agings := s.reader.agings
	s.mu.Unlock()
	err = s.await(timeout, func() (isDone bool, err error) {
		reply, err = s.readOnce(r)
		return !reply.isNull() || !r.blocks || r.timeout > 0 && s.reader.agings != agings, err
	})
	return reply, err
}

// readOnce returns the reply that r gets if it does not wait. The caller must hold server.mu.
func (s *session) readOnce(r groupRead) (value, error) {
	reply := value{kind: array, isAbsent: true}
	// The server gives the proxy all new entries, without making them pending. An error, as for a missing
	// group, must come before any entry is passed on.
	for _, g := range r.groups {
		fetched, err := s.runUnrecorded([]string{"XREADGROUP", "GROUP", g.name, r.consumer, "NOACK", "STREAMS", g.stream.name, newEntries})
		if err != nil || fetched.isFailure() {
			return fetched, err
		}
		if isRESP3 := fetched.kind != array; isRESP3 {
			reply = value{kind: null}
		}
		s.joins(g)
		st := s.streamAt(g.stream)
		st.users[member{g.name, r.consumer}] = s.client
		for _, entry := range entriesOf(fetched) {
			st.unread[g.name] = append(st.unread[g.name], idOf(&entry).text)
		}
	}
	for i, g := range r.groups {
		var entries value
		var err error
		if r.cursors[i] == newEntries {
			s.reader.hasStarted = true
			entries, err = s.takeUnread(r, g)
		} else {
			entries, err = s.reread(r, g, r.cursors[i])
		}
		if err != nil || entries.isFailure() {
			return entries, err
		}
		if len(entries.items) > 0 || r.cursors[i] != newEntries {
			s.passOn(g, entries.items)
			reply = withEntries(reply, g.stream.name, entries)
		}
	}
	return reply, nil
}

// joins records that the process reads in the group g. The caller must hold server.mu.
func (c *client) joins(g group) {
	if !slices.Contains(c.reader.groups, g) {
		c.reader.groups = append(c.reader.groups, g)
	}
	if !slices.Contains(c.groups, g) {
		c.groups = append(c.groups, g)
	}
}

// entriesOf returns the entries in the reply to an XREADGROUP for one stream.
func entriesOf(reply value) []value {
	switch {
	case len(reply.items) == 0:
		return nil
	case reply.kind == mapping:
		return reply.items[1].items
	}
	return reply.items[0].items[1].items
}

// withEntries adds the entries of a stream to a reply to XREADGROUP, which is a list of pairs in RESP2, and
// a map in RESP3. The reply may be the null of either version.
func withEntries(reply value, stream string, entries value) value {
	pair := []value{{kind: bulk, text: stream}, entries}
	if reply.kind == array {
		return value{kind: array, items: append(reply.items, value{kind: array, items: pair})}
	}
	return value{kind: mapping, items: append(reply.items, pair...)}
}

// takeUnread returns the unread entries of g that are for the process, and makes them pending unless r has
// NOACK. A duplicate stays unread while the process has the original pending, since a group never has
// two pending entries with one ID. The caller must hold server.mu.
func (s *session) takeUnread(r groupRead, g group) (value, error) {
	entries, st := value{kind: array}, s.streamAt(g.stream)
	isOwn := func(id string) bool { return st.routings[id].isFor(s.client) }
	if !slices.ContainsFunc(st.unread[g.name], isOwn) {
		return entries, nil
	}
	pending, _, err := s.describe(g)
	if err != nil {
		return entries, err
	}
	isPending := map[string]bool{}
	for _, e := range pending {
		if e.isFor(s.client) {
			isPending[st.shownID(e.id)] = true
		}
	}
	var left []string
	for _, id := range st.unread[g.name] {
		if isFull := r.count > 0 && len(entries.items) == r.count; isFull || !isOwn(id) || isPending[st.shownID(id)] {
			left = append(left, id)
			continue
		}
		take := []string{"XCLAIM", g.stream.name, g.name, r.consumer, "0", id, "RETRYCOUNT", "1", "FORCE"}
		if r.isUnacknowledged {
			take = []string{"XRANGE", g.stream.name, id, id}
		}
		taken, err := s.doUnrecorded(g.stream.db, take)
		if err != nil {
			return entries, err
		}
		entries.items = append(entries.items, taken[0].items...) // There is none if the entry has been deleted.
		isPending[st.shownID(id)] = !r.isUnacknowledged
	}
	st.unread[g.name] = left
	return entries, nil
}

// reread returns the consumer's pending entries after the given ID, or the server's error. It leaves out the
// entries of another running process. That replica may have the same consumer name only because the test
// runs both on one host. The caller must hold server.mu.
func (s *session) reread(r groupRead, g group, after string) (value, error) {
	pending, _, err := s.describe(g)
	if err != nil {
		return value{}, err
	}
	words := []string{"XREADGROUP", "GROUP", g.name, r.consumer}
	if r.count > 0 {
		foreign := slices.DeleteFunc(pending, func(e pendingEntry) bool { return e.consumer != r.consumer || e.isFor(s.client) })
		words = append(words, "COUNT", strconv.Itoa(r.count+len(foreign)))
	}
	reply, err := s.runUnrecorded(append(words, "STREAMS", g.stream.name, s.storedID(g, after)))
	if err != nil || reply.isFailure() {
		return reply, err
	}
	entries := slices.DeleteFunc(entriesOf(reply), func(entry value) bool {
		return !s.streamAt(g.stream).routings[idOf(&entry).text].isFor(s.client)
	})
	if r.count > 0 {
		entries = entries[:min(r.count, len(entries))]
	}
	return value{kind: array, items: entries}, nil
}
