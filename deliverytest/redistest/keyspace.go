package redistest

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/state"
)

// A keyspace is the proxy's record of a server's keys, from which the final state is made. It keeps
// each key as the key was last written, even after the key has expired.
//
// The server's keyspace notifications tell which keys a request has changed, even if the request is
// a Lua script that does not declare its keys.
type keyspace struct {
	// entries holds the value, the expiry and the recent use of each key that has been written and
	// not deleted.
	entries map[key]entry

	// published holds a row for each message that a Lua script or a transaction has published, by
	// the name of the row's table in the final state. The test engine does not record such a
	// message itself, because it sees the script or transaction only as a whole.
	published map[string][]string
}

// An entry is the proxy's record of one Redis key.
type entry struct {
	// content holds the key's value as it was last written, and the time at which the key expires.
	content

	// keyPattern is the key's pattern, such as "lock:order:*", which names the key's table in the
	// final state.
	keyPattern string

	// use says whether a command has read the key, or tried in vain to write it, since the key was
	// last changed.
	use use

	// holder is the process that has taken the key as a lock, with SET NX or SETNX. It is nil for
	// any other key.
	holder *client
}

// A use says how commands have used a key since the key was last changed. A higher value is
// stronger evidence that a process is waiting for the key to expire.
type use int

const (
	// unused means that no command has named the key since its last change.
	unused use = iota

	// read means that a read command, such as GET, has looked at the key.
	read

	// contested means that a write command has named the key but left it unchanged, as a failed SET
	// NX does.
	contested
)

// expires reports whether the key has an expiry.
func (e entry) expires() bool { return !e.deadline.IsZero() }

// mayHaveExpired reports whether the key's deadline has passed at the time now.
func (e entry) mayHaveExpired(now time.Time) bool { return e.expires() && !now.Before(e.deadline) }

func newKeyspace() keyspace { return keyspace{map[key]entry{}, map[string][]string{}} }

// clone returns a copy of s for a new run to start from. The copy does not record how processes
// have used the keys, or which processes hold locks.
func (s keyspace) clone() keyspace {
	c := newKeyspace()
	for k, e := range s.entries {
		c.entries[k] = entry{content: e.content, keyPattern: e.keyPattern, use: unused}
	}
	for name, rows := range s.published {
		c.published[name] = slices.Clone(rows)
	}
	return c
}

// rows returns the sorted rows of each Redis table in the final state, by the table's name.
func (s keyspace) rows() map[string][]string {
	tables := map[string][]string{}
	for _, e := range s.entries {
		tables[state.KeyPrefix+e.keyPattern] = append(tables[state.KeyPrefix+e.keyPattern], e.row)
	}
	for name, rows := range s.published {
		tables[name] = append(tables[name], rows...)
	}
	for _, rows := range tables {
		slices.Sort(rows)
	}
	return tables
}

// markUsed records that a command has used the given keys in the way u: by a read, or by a write
// that has changed nothing. A read does not replace the record of such a write.
func (s keyspace) markUsed(keys []key, u use) {
	for _, k := range keys {
		if e, exists := s.entries[k]; exists {
			e.use = max(e.use, u)
			s.entries[k] = e
		}
	}
}

// An effect is what a request has done, according to the server's keyspace notifications and
// published messages.
type effect struct {
	// changed holds the keys that the request has written or deleted.
	changed map[key]bool

	// assigned is true for each key whose whole value the request has replaced by a string, as SET
	// does.
	assigned map[key]bool

	// appends counts the entries that the request has added to streams.
	appends int

	// messages holds the messages that the request has published.
	messages []message
}

// A message is a Redis Pub/Sub message.
type message struct {
	// channel is the channel to which the message was published.
	channel string

	// body is the message's payload.
	body string
}

// keyEvent matches the channel of a keyspace notification, such as "__keyevent@0__:set". Its groups
// are the number of the database and the name of the event.
var keyEvent = regexp.MustCompile(`^__keyevent@(\d+)__:(.*)$`)

// effectOf returns the changed keys and the published messages that pushes reports. pushes holds
// the push messages of a connection that subscribes to all channels. It ignores notifications about
// the expiry of keys.
func effectOf(pushes []value) effect {
	e := effect{changed: map[key]bool{}, assigned: map[key]bool{}}
	for _, p := range pushes {
		parts := p.texts()
		if len(parts) != 4 || parts[0] != "pmessage" {
			continue
		}
		switch event := keyEvent.FindStringSubmatch(parts[2]); {
		case event == nil:
			e.messages = append(e.messages, message{parts[2], parts[3]})
		case event[2] != "expired" && event[2] != "hexpired":
			db, _ := strconv.Atoi(event[1])
			k := key{db, parts[3]}
			e.changed[k] = true
			e.assigned[k] = e.assigned[k] || event[2] == "set"
			if event[2] == "xadd" {
				e.appends++
			}
		}
	}
	return e
}

// record updates s after the process c has made the request r, which may write. did says which keys
// r has changed, and what r has published. contents holds the new value and expiry of each key that
// r names or has changed.
func (s keyspace) record(c *client, r request, did effect, contents map[key]content) {
	now := time.Now()
	naming := c.naming.Load()
	for _, cmd := range r.commands {
		s.markUsed(cmd.keys, cmd.use())
		// Remove deleted and flushed keys from s.entries here, because the server sends no keyspace
		// notification for a flush, or for the deletion of a key that has already expired.
		switch cmd.verb {
		case "DEL", "UNLINK", "GETDEL":
			for _, k := range cmd.keys {
				if contents[k].row == "" {
					delete(s.entries, k)
				}
			}
		case "FLUSHDB", "FLUSHALL":
			maps.DeleteFunc(s.entries, func(k key, _ entry) bool { return k.db == cmd.db || cmd.verb == "FLUSHALL" })
		}
	}
	for k, content := range contents {
		switch old := s.entries[k]; {
		case content.row == "" && !did.changed[k] && old.mayHaveExpired(now):
			// The key is gone because it has expired. Keep its entry, so that the final state shows
			// the key as it was last written.
		case content.row == "":
			delete(s.entries, k)
		case !did.changed[k]:
		case did.assigned[k] && r.takes(k):
			s.entries[k] = entry{content: content, keyPattern: naming.keyPattern(k), holder: c}
		default:
			s.entries[k] = entry{content: content, keyPattern: naming.keyPattern(k), holder: old.holder}
		}
	}
	for _, m := range did.messages {
		name := state.KeyPrefix + "published:" + naming.keyPattern(key{name: m.channel})
		row := encode(map[string]any{"channel": state.TextOf([]byte(m.channel)), "value": scalarOf(m.body)})
		s.published[name] = append(s.published[name], row)
	}
}

// longestLock is the longest remaining time to live for which a key may count as a lock. A key with
// more time left is taken for a deduplication record that is meant to last, and the test never
// makes such a key expire.
const longestLock = time.Hour

// blockingKeys returns the keys that expire within [longestLock], and for whose expiry a process
// may be waiting.
//
// It returns all such keys that a write command has left unchanged, as a failed SET NX does. If
// there are none, it returns the key that expires first among the keys that were only read. It
// returns only one such key, because a key that was only read may just as well be a deduplication
// record or a cache entry.
func (s keyspace) blockingKeys(now time.Time) []key {
	byUse := map[use][]key{}
	for k, e := range s.entries {
		if e.expires() && !e.mayHaveExpired(now) && e.deadline.Sub(now) <= longestLock {
			byUse[e.use] = append(byUse[e.use], k)
		}
	}
	if len(byUse[contested]) > 0 || len(byUse[read]) == 0 {
		return byUse[contested]
	}
	return []key{slices.MinFunc(byUse[read], func(a, b key) int {
		return cmp.Or(s.entries[a].deadline.Compare(s.entries[b].deadline), cmp.Compare(a.name, b.name), cmp.Compare(a.db, b.db))
	})}
}
