package simulation

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"time"
)

// A nature is how a working broker treats a message.
type nature int

const (
	good       nature = iota
	oversized         // the client refuses it
	forbidden         // the broker rejects its topic
	poisonous         // it fails with another error
	unanswered        // it times out
)

// A mishap is what happens to one attempt, whatever the message.
type mishap int

const (
	none mishap = iota
	connectionError
	lostRequest
	lostConfirm
	lateConfirm // the client ignores the timeout
	backPressure
)

// A message is one row of a schedule. Its position is its index plus one.
type message struct {
	sequence, topic string
	nature          nature
	isLarge         bool // a round has room for two
	committed       time.Duration
	latency         time.Duration
	mishaps         []mishap      // of its first attempts
	within          time.Duration // if not zero, how soon it must arrive
}

// A period is a span of the schedule's time.
type period struct{ from, to time.Duration }

func (p period) contains(t time.Duration) bool { return p.from <= t && t < p.to }

type outage struct {
	period
	mishap mishap
}

// A stop is a period in which a process does not run.
type stop struct {
	period
	crash bool
}

// A Schedule is the messages and the faults of one run.
type Schedule struct {
	client       Client
	messages     []message
	outages      []outage
	databaseDown period
	processes    [][]stop
}

// Random returns the schedule of a seed. Its times are in proportion to the settings of r.
func Random(seed uint64, r Relay) Schedule {
	rng := rand.New(rand.NewPCG(seed, 0))
	upTo := func(d time.Duration) time.Duration { return 1 + time.Duration(rng.Int64N(int64(d))) }
	span := func(after, longest time.Duration) period {
		from := after + upTo(3*r.Timeout)
		return period{from, from + upTo(longest)}
	}
	client := Clients()[rng.IntN(len(Clients()))]
	s := Schedule{client: client, messages: randomMessages(rng, client, r.Timeout), processes: make([][]stop, 1+rng.IntN(2))}
	for range rng.IntN(3) {
		longest := []time.Duration{r.Timeout, 3 * r.ParkAfter}[rng.IntN(2)]
		s.outages = append(s.outages, outage{span(0, longest), connectionError + mishap(rng.IntN(3))})
	}
	if rng.IntN(5) == 0 {
		s.databaseDown = span(0, r.Timeout)
	}
	for i := range s.processes {
		var last period
		for range rng.IntN(3) {
			last = span(last.to, r.Timeout)
			s.processes[i] = append(s.processes[i], stop{last, rng.IntN(3) > 0})
		}
	}
	return s
}

// randomMessages returns bursts of messages. Some transactions commit late or store several
// messages, but those of one sequence do not overlap.
func randomMessages(rng *rand.Rand, client Client, timeout time.Duration) (list []message) {
	upTo := func(d time.Duration) time.Duration { return 1 + time.Duration(rng.Int64N(int64(d))) }
	sequences, hasBad, hasLarge := 1+rng.IntN(6), rng.IntN(3) == 0, rng.IntN(3) == 0
	now, busyUntil := time.Duration(0), map[string]time.Duration{}
	for range 2 + rng.IntN(20) {
		m := message{sequence: fmt.Sprint("s", rng.IntN(sequences)), topic: fmt.Sprint("t", rng.IntN(3)), latency: upTo(timeout / 20)}
		if hasBad && rng.IntN(5) == 0 {
			m.nature = oversized + nature(rng.IntN(4))
		}
		if rng.IntN(8) == 0 {
			m.latency = upTo(timeout / 2)
		}
		m.isLarge = hasLarge && rng.IntN(2) == 0
		m = client.adapt(m)
		if rng.IntN(4) == 0 {
			now += upTo(timeout)
		}
		if isOpen := busyUntil[m.sequence] > now; isOpen && rng.IntN(2) == 0 {
			m.committed = busyUntil[m.sequence]
		} else {
			now = max(now, busyUntil[m.sequence])
			if m.committed = now; rng.IntN(6) == 0 {
				m.committed += upTo(timeout)
			}
		}
		busyUntil[m.sequence] = m.committed
		if m.nature == forbidden {
			m.topic = "forbidden." + m.topic
		}
		for len(m.mishaps) < 2 && rng.IntN(10) == 0 {
			m.mishaps = append(m.mishaps, connectionError+mishap(rng.IntN(4)))
		}
		list = append(list, m)
	}
	return list
}

// ForbiddenSubjects has one sequence, in which twenty topics that take nine seconds to fail precede good messages.
func ForbiddenSubjects() Schedule {
	s := Schedule{client: jetStream, processes: make([][]stop, 1)}
	for i := range 20 {
		s.messages = append(s.messages, message{topic: fmt.Sprint("forbidden.", i), nature: forbidden, latency: 9 * time.Second})
	}
	for i := range 60 {
		s.messages = append(s.messages, message{topic: "good", committed: time.Duration(i) * 10 * time.Second, within: 8 * time.Minute})
	}
	s.messages[len(s.messages)-1].mishaps = []mishap{connectionError} // its retry competes with theirs
	return s
}

// LongOutage has one sequence of three topics, which waits for the broker for four minutes.
func LongOutage() Schedule {
	s := Schedule{client: jetStream, processes: make([][]stop, 1), outages: []outage{{period{0, 4 * time.Minute}, connectionError}}}
	for i := range 30 {
		s.messages = append(s.messages, message{topic: fmt.Sprint("t", i%3), latency: time.Duration(3-i%3) * time.Millisecond})
	}
	return s
}

// DeadTopic has more than a page of sequences that time out twice, two relays, and a good topic.
func DeadTopic() Schedule {
	s := Schedule{client: keyed, processes: [][]stop{nil, {{period: period{3 * time.Minute, time.Hour}}}}}
	for i := range 1200 {
		s.messages = append(s.messages, message{sequence: fmt.Sprint(i), topic: "dead", mishaps: []mishap{lostRequest, lostRequest}})
	}
	for i := range 60 {
		s.messages = append(s.messages, message{topic: "good", committed: time.Duration(i) * 10 * time.Second, within: time.Minute})
	}
	return s
}

// StraddlingCommit has a transaction with two messages of one sequence, between which others have
// stored more than a page. It commits while the relay sends the first page.
func StraddlingCommit() Schedule {
	late := message{sequence: "late", topic: "t", committed: time.Second}
	s := Schedule{client: keyed, processes: make([][]stop, 1), messages: []message{late}}
	for i := range 1100 {
		s.messages = append(s.messages, message{sequence: fmt.Sprint(i), topic: "t", latency: 100 * time.Millisecond})
	}
	s.messages[1050] = late
	return s
}

// Incidents returns, by name, the schedules that a concurrent relay must stand with its default settings.
func Incidents() map[string]Schedule {
	return map[string]Schedule{
		"long outage": LongOutage(), "full stream": FullStream(), "straddling commit": StraddlingCommit(),
		"dead topic": DeadTopic(), "silent partition": silentPartition(),
	}
}

// FrequentFailures has two relays and a message each second. Every tenth fails, with a topic of its own.
func FrequentFailures() Schedule {
	s := Schedule{client: jetStream, processes: make([][]stop, 2)}
	for i := range 120 {
		m := message{topic: "good", committed: time.Duration(i) * time.Second, within: 5 * time.Second}
		if i%10 == 0 {
			m.topic, m.nature, m.within = fmt.Sprint("full.", i), poisonous, 0
		}
		s.messages = append(s.messages, m)
	}
	return s
}

// FullStream has one sequence, all of whose messages the broker turns down for seven minutes.
func FullStream() Schedule {
	s := Schedule{client: jetStream, processes: make([][]stop, 1), outages: []outage{{period{0, 7 * time.Minute}, backPressure}}}
	for i := range 420 {
		s.messages = append(s.messages, message{topic: fmt.Sprint("t", i%3), committed: time.Duration(i) * time.Second, latency: time.Millisecond})
	}
	return s
}

// silentPartition has 100 messages a second with keys of their own. A third of them time out twice.
func silentPartition() Schedule {
	s := Schedule{client: keyed, processes: make([][]stop, 1)}
	for i := range 4000 {
		m := message{sequence: fmt.Sprint(i), topic: "t", committed: time.Duration(i) * 10 * time.Millisecond, within: 15 * time.Second}
		if i%3 == 2 {
			m.mishaps, m.within = []mishap{lostRequest, lostRequest}, 0
		}
		s.messages = append(s.messages, m)
	}
	return s
}

// calm returns the time by which all messages are committed, and all outages and stops are over.
func (s Schedule) calm() time.Duration {
	end := s.databaseDown.to
	for _, m := range s.messages {
		end = max(end, m.committed)
	}
	for _, o := range s.outages {
		end = max(end, o.to)
	}
	for _, stop := range slices.Concat(s.processes...) {
		end = max(end, stop.to)
	}
	return end
}
