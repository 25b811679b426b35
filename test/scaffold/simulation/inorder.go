package simulation

import (
	"cmp"
	"database/sql/driver"
	"slices"
	"strconv"
	"time"
)

// This file models the statements of RunInOrder, which reads its own updates.

// view returns r as the transaction of c sees it.
func (c *conn) view(r *row) row {
	if updated, ok := c.pending[r]; ok {
		return updated
	}
	return *r
}

// recordInOrder runs recordSent or recordFailure.
func (c *conn) recordInOrder(args []driver.NamedValue) {
	r := c.rows[number(args[len(args)-1])-1]
	v := c.view(r)
	if v.published = len(args) == 1; !v.published {
		v.attempts, v.lastError, v.parked, v.refusals = v.attempts+1, args[0].Value.(string), args[1].Value.(bool), number(args[2])
		v.retryAt = c.now() + time.Duration(number(args[3]))*time.Millisecond
	}
	if c.pending == nil {
		c.pending = map[*row]row{}
	}
	c.pending[r] = v
	c.updates = append(c.updates, func() {
		r.published, r.attempts, r.lastError, r.parked, r.refusals, r.retryAt = v.published, v.attempts, v.lastError, v.parked, v.refusals, v.retryAt
		c.checkColumns(r)
	})
}

// selectInOrder returns the result of a query. has tells the queries apart.
func (c *conn) selectInOrder(args []driver.NamedValue, has func(text string) bool) (out result) {
	now := c.now()
	isYoung := func(r row) bool { return now-r.committed < 3*time.Minute }
	var line, due []row
	held, first := map[string]bool{}, map[string]int64{} // by topic
	for _, stored := range c.rows {
		r := c.view(stored)
		if r.published || r.parked || r.committed > now {
			continue
		}
		if r.refusals == 0 {
			line = append(line, r)
		} else if held[r.topic] = held[r.topic] || isYoung(r); r.retryAt <= now {
			due = append(due, r)
		}
		if r.refusals == 0 || isYoung(r) {
			first[r.topic] = cmp.Or(first[r.topic], r.position)
		}
	}
	rows, limit := line, 1
	switch {
	case has("SELECT EXISTS"):
		return result{{len(line)+len(due) > 0}}
	case has("NOT IN"):
		rows, limit = slices.DeleteFunc(rows, func(r row) bool { return held[r.topic] }), 100
	case has("GROUP BY"):
		rows = slices.DeleteFunc(rows, func(r row) bool {
			return isYoung(r) && first[r.topic] != r.position || r.position == number(args[1]) || (now-r.committed).Milliseconds() <= number(args[2])
		})
		slices.SortStableFunc(rows, func(a, b row) int { return cmp.Compare(a.attempts, b.attempts) })
	default:
		rows = due
		slices.SortStableFunc(rows, func(a, b row) int { return cmp.Compare(a.retryAt, b.retryAt) })
	}
	for _, r := range rows[:min(limit, len(rows))] {
		out = append(out, []driver.Value{r.position, strconv.FormatInt(r.position, 10), "a type", r.topic, nil, nil, r.attempts, r.refusals})
	}
	return out
}

// InOrderIncidents returns, by name, schedules whose deadlines suit the default settings of RunInOrder.
func InOrderIncidents() map[string]Schedule {
	return map[string]Schedule{
		"trickle": trickle(), "blips": blips(), "long outage": LongOutage(), "straddling commit": StraddlingCommit(),
		"frequent failures": FrequentFailures().allowing(5 * time.Second), "forbidden subjects": ForbiddenSubjects().allowing(3 * time.Minute),
		"failure in the only topic": onlyTraffic(jetStream, poisonous, 190*time.Second),
	}
}

// allowing returns s with later deadlines.
func (s Schedule) allowing(more time.Duration) Schedule {
	for i := range s.messages {
		if s.messages[i].within > 0 {
			s.messages[i].within += more
		}
	}
	return s
}

// trickle has ten messages a second. Every tenth is for a topic that takes half a second to fail.
func trickle() Schedule {
	s := Schedule{client: jetStream, processes: make([][]stop, 2)}
	for i := range 600 {
		m := message{topic: "good", committed: time.Duration(i) * 100 * time.Millisecond, within: 10 * time.Second}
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
