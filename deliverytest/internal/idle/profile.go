package idle

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/state"
)

// A role says when a program makes a statement.
type role int

const (
	unseen     role = iota
	atStart         // it is no step
	inWork          // it is a step
	background      // it is no step, and may be the poll of a relay
)

// A usage is what is known of the statements with one shape.
type usage struct {
	name op.Name
	role role
	// count is the number of times that it was made, and last the latest. period is the longest interval.
	count  int
	last   time.Time
	period time.Duration
	// idle is its answer when there is nothing to do, and latest the last one. Both are nil before the first.
	idleResponse   *op.Response
	latestResponse *op.Response
	// hasCounted reports whether the number of its rows has changed. Otherwise their content tells whether there is work.
	hasRowCountChanged bool
	behavior           behavior
	// isSlowPoll is set for a routine that a run must wait for, whatever its period.
	isSlowPoll bool
	// futile counts how often in a row it has had the same answer as a step, and futileSince is the first of those times.
	unchangedCount int
	unchangedSince time.Time
}

// A finding is what the answers to a routine have shown.
type behavior int

const (
	constant behavior = iota
	changed           // a message has changed it, and the program has not come to rest since
	relay             // it was as before by then, so the program has done the work that it found
	gauge             // it has stayed changed, as a statistic does
)

func (u usage) isRelay() bool { return u.role == background && u.behavior == relay }

func (u usage) isFrequent() bool { return u.count > 1 && u.period < 2*ShortPeriod }

// mayFindWork reports whether u is the poll of a relay, or may turn out to be.
func (u usage) mayFindWork() bool {
	return u.isRelay() || u.role == background && u.behavior == changed
}

// showsWork reports whether a is another answer than the idle one.
func (u usage) showsWork(response op.Response) bool {
	if u.idleResponse == nil {
		return false
	}
	return response.Rows > u.idleResponse.Rows || !u.hasRowCountChanged && response.Digest != u.idleResponse.Digest
}

// whenIdle returns u after the program has come to rest.
func (u usage) whenIdle() usage {
	if u.behavior == changed {
		if u.showsWork(*u.latestResponse) {
			u.behavior = gauge
		} else {
			u.behavior = relay
		}
	}
	return u
}

// readsOutbox reports whether u is a loop that may find work in an outbox after a fault, and does not just clean it up.
func (u usage) readsOutbox() bool {
	return u.role == background && u.count > 1 && state.IsOutbox(u.name.Target) && u.name.Verb != "DELETE"
}

// Profile holds what the undisturbed runs have learned about a program.
type Profile struct {
	shapes map[string]usage
	// lag is how long it goes on working from memory after it seems to be done.
	lag time.Duration
	// AckDelay is the longest time from its last step to an acknowledgement, as with periodic commits.
	AckDelay time.Duration
}

// Clone returns a copy of h.
func (p *Profile) Clone() *Profile {
	clone := *p
	clone.shapes = maps.Clone(p.shapes)
	return &clone
}

// Lasting returns what another undisturbed run should start from.
func (p *Profile) Lasting() *Profile {
	lasting := &Profile{shapes: map[string]usage{}, lag: p.lag}
	for shape, u := range p.shapes {
		if u.role == background {
			u.last = time.Time{}
			lasting.shapes[shape] = u
		}
	}
	return lasting
}

func (p *Profile) has(is func(usage) bool) bool {
	for _, u := range p.shapes {
		if is(u) {
			return true
		}
	}
	return false
}

// IsRelay reports whether a relay has found work with the statement of the given shape.
func (p *Profile) IsRelay(shape string) bool { return p.shapes[shape].isRelay() }

// ReadsOutbox reports whether a loop reads an outbox, whatever it has found there.
func (p *Profile) ReadsOutbox() bool { return p.has(usage.readsOutbox) }

// MayRelay reports whether the program has a relay, perhaps one that has found nothing so far.
func (p *Profile) MayRelay() bool { return p.has(usage.isRelay) || p.ReadsOutbox() }

// HasStart reports whether the program makes a statement only as it starts.
func (p *Profile) HasStart() bool { return p.has(func(u usage) bool { return u.role == atStart }) }

// HasPoll reports whether a run waits for any loop.
func (p *Profile) HasPoll() bool { return len(p.polls()) > 0 }

// IsPolled reports whether a relay finds its work in a table.
func (p *Profile) IsPolled(table string) bool {
	return p.has(func(u usage) bool { return u.isRelay() && u.name.Target == table })
}

// BackgroundQueries returns the statements that a program makes while it is idle.
func (p *Profile) BackgroundQueries() (queries []op.Operation) {
	for shape, u := range p.shapes {
		if u.role == background {
			queries = append(queries, op.Operation{Kind: op.Poll, Name: u.name, Shape: shape})
		}
	}
	return queries
}

// polls returns the shapes that must come round before a program is at rest, in order.
func (p *Profile) polls() (shapes []string) {
	hasRelay := p.has(usage.isRelay)
	for shape, u := range p.shapes {
		switch {
		case u.role != background:
		case u.mayFindWork():
			shapes = append(shapes, shape)
		case u.isFrequent() && u.name.Verb == "DELETE": // the result would depend on whether it has come
			shapes = append(shapes, shape)
		case hasRelay: // the others check its health, or are parts of the same round
		case u.isSlowPoll, u.readsOutbox(), u.isFrequent(): // it may find work after a fault
			shapes = append(shapes, shape)
		}
	}
	slices.Sort(shapes)
	return shapes
}

// period returns that of the slowest poll.
func (p *Profile) period() (longest time.Duration) {
	for _, shape := range p.polls() {
		longest = max(longest, p.shapes[shape].period)
	}
	return longest
}

// String says what a run waits for, if that takes long.
func (p *Profile) String() string {
	var waits []string
	for _, shape := range p.polls() {
		if u := p.shapes[shape]; u.period > 2*ShortPeriod {
			period := u.period.Round(time.Second)
			waits = append(waits, fmt.Sprintf("the poll %s, which comes every %v", u.name, period))
		}
	}
	if p.AckDelay > 2*ShortPeriod {
		waits = append(waits, fmt.Sprintf("an acknowledgement that takes up to %v", p.AckDelay.Round(time.Second)))
	}
	if p.lag > 0 {
		waits = append(waits, fmt.Sprintf("work that goes on from memory for %v", p.lag.Round(100*time.Millisecond)))
	}
	return strings.Join(waits, ", and for ")
}
