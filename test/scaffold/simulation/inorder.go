package simulation

import (
	"cmp"
	"database/sql/driver"
	"slices"
	"strconv"
	"time"
)

// This file simulates the database for RunInOrder, the generated relay that keeps the order of each key,
// and has the schedules that test it. The names of statements are those in the template ordered.go.tmpl.
//
// The key of a message is its field sequence. A key is held while one of its waiting messages has a failed
// attempt. The relay retries only the oldest message of a held key, and meanwhile sends those of other
// keys.

// view returns r as the transaction of c sees it, with the updates that c has not committed yet.
func (c *conn) view(r *row) row {
	if updated, ok := c.pending[r]; ok {
		return updated
	}
	return *r
}

// recordInOrder simulates one of two updates, which it tells apart by the number of arguments:
// recordSent(position), and recordFailure(error, parked, delay in milliseconds, position). The change is
// visible to c at once, and to other connections after the commit.
func (c *conn) recordInOrder(args []driver.NamedValue) {
	r := c.rows[number(args[len(args)-1])-1]
	v := c.view(r)
	if v.published = len(args) == 1; !v.published {
		v.attempts, v.lastError, v.parked = v.attempts+1, args[0].Value.(string), args[1].Value.(bool)
		v.retryAt = c.now() + time.Duration(number(args[2]))*time.Millisecond
	}
	if c.pending == nil {
		c.pending = map[*row]row{}
	}
	c.pending[r] = v
	c.updates = append(c.updates, func() {
		r.published, r.attempts, r.lastError, r.parked, r.retryAt = v.published, v.attempts, v.lastError, v.parked, v.retryAt
		c.checkColumns(r)
	})
}

// selectInOrder simulates a query. has reports whether its SQL contains a text, which identifies it:
//
//   - NOT IN: selectReady, the waiting messages of the keys that are not held.
//   - GROUP BY: selectRetries, the oldest message of each held key, if its retry is due.
//   - SELECT EXISTS: whether the enclosed query has any row.
func (c *conn) selectInOrder(has func(text string) bool) (out result) {
	now := c.now()
	var rows []row
	held, first := map[string]bool{}, map[string]int64{} // by key
	for _, stored := range c.rows {
		if r := c.view(stored); !r.published && !r.parked && r.committed <= now {
			rows = append(rows, r)
			held[r.sequence] = held[r.sequence] || r.attempts > 0
			first[r.sequence] = cmp.Or(first[r.sequence], r.position)
		}
	}
	isReady := has("NOT IN")
	rows = slices.DeleteFunc(rows, func(r row) bool { return held[r.sequence] == isReady })
	if has("GROUP BY") {
		rows = slices.DeleteFunc(rows, func(r row) bool { return first[r.sequence] != r.position || r.retryAt > now })
		slices.SortStableFunc(rows, func(a, b row) int { return cmp.Compare(a.retryAt, b.retryAt) })
	}
	if has("SELECT EXISTS") {
		return result{{len(rows) > 0}}
	}
	for _, r := range rows[:min(100, len(rows))] { // both queries have LIMIT 100
		// The columns are position, id, type, topic, key, payload, attempts and age.
		out = append(out, []driver.Value{r.position, strconv.FormatInt(r.position, 10), "a type", r.topic, []byte(r.sequence), nil, r.attempts, (now - r.committed).Milliseconds()})
	}
	return out
}

// InOrderIncidents returns, by name, schedules whose deadlines suit the default settings of RunInOrder.
func InOrderIncidents() map[string]Schedule {
	return map[string]Schedule{
		"blips": blips(), "long outage": LongOutage(), "straddling commit": StraddlingCommit(), "full stream": FullStream(),
		"trickle": trickle().byTopic(), "frequent failures": FrequentFailures().byTopic(), "forbidden subjects": ForbiddenSubjects().byTopic(),
		"held keys": heldKeys(),
	}
}

// byTopic returns s with the topic of each message as its key.
func (s Schedule) byTopic() Schedule {
	for i := range s.messages {
		s.messages[i].sequence = s.messages[i].topic
	}
	return s
}

// heldKeys returns a schedule that checks that retries do not starve other keys. It has two relays, and 120
// keys whose attempts time out, which is more than one query returns. An hour later, when all of them are
// held, good messages arrive at a rate that takes a third of a relay's time.
func heldKeys() Schedule {
	s := Schedule{client: keyed, processes: make([][]stop, 2)}
	for i := range 120 {
		s.messages = append(s.messages, message{sequence: strconv.Itoa(i), topic: "dead", nature: unanswered})
	}
	for i := range 300 {
		at := time.Hour + time.Duration(i)*time.Second
		s.messages = append(s.messages, message{topic: "good", committed: at, latency: time.Second / 3, within: 40 * time.Second})
	}
	return s
}

// trickle has two messages a second for five minutes. Every tenth is for a topic that takes half a second to fail.
func trickle() Schedule {
	s := Schedule{client: jetStream, processes: make([][]stop, 2)}
	for i := range 600 {
		m := message{topic: "good", committed: time.Duration(i) * 500 * time.Millisecond, within: 10 * time.Second}
		if i%10 == 0 {
			m.topic, m.nature, m.latency, m.within = "nowhere", poisonous, 500*time.Millisecond, 0
		}
		s.messages = append(s.messages, m)
	}
	return s
}

// blips has two relays, and ten short outages in each of which two messages of different topics are stored.
func blips() Schedule {
	s := Schedule{client: jetStream, processes: make([][]stop, 2)}
	for i := range 10 {
		at := time.Duration(i) * 10 * time.Second
		s.outages = append(s.outages, outage{period{at, at + 800*time.Millisecond}, backPressure})
		for _, topic := range []string{"created", "deleted"} {
			s.messages = append(s.messages, message{topic: topic, committed: at, latency: 300 * time.Millisecond, within: 4 * time.Second})
		}
	}
	return s
}
