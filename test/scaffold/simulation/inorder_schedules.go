package simulation

import (
	"strconv"
	"time"
)

// This file holds the schedules that test RunInOrder. inorder.go says what a held key is.

// InOrderIncidents returns, by name, schedules whose deadlines suit the default settings of RunInOrder.
func InOrderIncidents() map[string]Schedule {
	return map[string]Schedule{
		"blips":              blips(),
		"long outage":        LongOutage(),
		"straddling commit":  StraddlingCommit(),
		"full stream":        FullStream(),
		"trickle":            trickle().keyedByTopic(),
		"frequent failures":  FrequentFailures().keyedByTopic(),
		"forbidden subjects": ForbiddenSubjects().keyedByTopic(),
		"held keys":          heldKeys(),
		"new failing keys":   newFailingKeys(),
	}
}

// keyedByTopic returns s with the topic of each message as its key. It changes the messages of s in place.
func (s Schedule) keyedByTopic() Schedule {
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
		s.messages = append(s.messages, message{
			topic:     "good",
			committed: time.Hour + time.Duration(i)*time.Second,
			latency:   time.Second / 3,
			within:    40 * time.Second,
		})
	}
	return s
}

// newFailingKeys has two relays, and for four minutes five good messages a second. As many others, each with
// a new key, are for a topic that takes half a second to fail, so their first attempts alone exceed a relay's
// time. Now and then a good message fails once, which must not put its topic behind the failing one.
func newFailingKeys() Schedule {
	s := Schedule{client: jetStream, processes: make([][]stop, 2)}
	for i := range 1200 {
		at := time.Duration(i) * 200 * time.Millisecond
		good := message{sequence: "good" + strconv.Itoa(i%7), topic: "good", committed: at, within: 10 * time.Second}
		if i%100 == 99 {
			good = message{sequence: "unlucky" + strconv.Itoa(i), topic: "good", committed: at, mishaps: []mishap{backPressure}}
		}
		bad := message{sequence: strconv.Itoa(i), topic: "nowhere", committed: at, nature: poisonous, latency: 500 * time.Millisecond}
		s.messages = append(s.messages, good, bad)
	}
	return s
}

// trickle has two messages a second for five minutes. Every tenth is for a topic that takes half a second to fail.
func trickle() Schedule {
	s := Schedule{client: jetStream, processes: make([][]stop, 2)}
	for i := range 600 {
		at := time.Duration(i) * 500 * time.Millisecond
		m := message{topic: "good", committed: at, within: 10 * time.Second}
		if i%10 == 0 {
			m = message{topic: "nowhere", committed: at, nature: poisonous, latency: 500 * time.Millisecond}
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
		blip := period{from: at, to: at + 800*time.Millisecond}
		s.outages = append(s.outages, outage{period: blip, mishap: backPressure})
		for _, topic := range []string{"created", "deleted"} {
			m := message{topic: topic, committed: at, latency: 300 * time.Millisecond, within: 4 * time.Second}
			s.messages = append(s.messages, m)
		}
	}
	return s
}
