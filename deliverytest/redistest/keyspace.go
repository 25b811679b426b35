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

// source starts the names of the tables in a result.
const source = "redis:"

// A keyspace remembers each key as it was last written, also after it has expired.
//
// The server's notifications tell what a request has changed, even if that is a script which does not declare its keys.
type keyspace struct {
	entries map[key]entry
	// published holds the rows for the messages of scripts and transactions, by their source. Those are no steps of their own.
	published map[string][]string
}

type entry struct {
	content
	keyPattern string
	use        use
	// holder is the process that has taken it with SET NX, if any.
	holder *client
}

// A use is the most that has been done with a key since its last change.
type use int

const (
	unused    use = iota
	read          // a command has looked at it
	contested     // one that may write has left it as it is
)

func (e entry) expires() bool { return !e.deadline.IsZero() }

func (e entry) mayHaveExpired(now time.Time) bool { return e.expires() && !now.Before(e.deadline) }

func newKeyspace() keyspace { return keyspace{map[key]entry{}, map[string][]string{}} }

// clone returns what a run starts from. It lacks what the processes of s have done with the keys.
func (s keyspace) clone() keyspace {
	c := newKeyspace()
	for k, e := range s.entries {
		c.entries[k] = entry{content: e.content, keyPattern: e.keyPattern}
	}
	for name, rows := range s.published {
		c.published[name] = slices.Clone(rows)
	}
	return c
}

func (s keyspace) rows() map[string][]string {
	tables := map[string][]string{}
	for _, e := range s.entries {
		tables[source+e.keyPattern] = append(tables[source+e.keyPattern], e.row)
	}
	for name, rows := range s.published {
		tables[name] = append(tables[name], rows...)
	}
	for _, rows := range tables {
		slices.Sort(rows)
	}
	return tables
}

func (s keyspace) markUsed(keys []key, u use) {
	for _, k := range keys {
		if e, exists := s.entries[k]; exists {
			e.use = max(e.use, u)
			s.entries[k] = e
		}
	}
}

// An effect is what the server has told of a request.
type effect struct {
	// changed holds the keys that it has written or deleted, and assigned those that have got a whole new string.
	changed, assigned map[key]bool
	messages          []message
}

type message struct{ channel, body string }

var keyEvent = regexp.MustCompile(`^__keyevent@(\d+)__:(.*)$`)

// effectOf reads what a subscriber to all channels has got.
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
		}
	}
	return e
}

// record is told of a request of c that may write. contents holds the keys that it names, and those that it has changed.
func (s keyspace) record(c *client, r request, did effect, contents map[key]content) {
	now := time.Now()
	naming := c.naming.Load()
	for _, cmd := range r.commands {
		s.markUsed(cmd.keys, cmd.use())
		switch cmd.verb { // a flush has no notification, nor has the deletion of a key that has expired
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
		case content.row == "" && !did.changed[k] && old.mayHaveExpired(now): // it stays as it was last written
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
		name := source + "published:" + naming.keyPattern(key{name: m.channel})
		row := encode(map[string]any{"channel": state.TextOf([]byte(m.channel)), "value": scalarOf(m.body)})
		s.published[name] = append(s.published[name], row)
	}
}

// longestLock is the most time that a lock has left. A key with more is a claim that is meant to last.
const longestLock = time.Hour

// blockingKeys returns the keys that expire soon, and for which somebody may be waiting.
// A key that was only read may as well be a mark or a cache, so they include at most one such, and only if there is no other.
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
