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

// This file defines what the fault-free runs learn about a program's statements, and derives from
// that the polling queries that a run waits for before it declares the program idle.

// A role says when a program makes a statement: as it starts, for a message, or in the background.
type role int

const (
	// unseen is the role of a statement that the fault-free runs have not seen, or have not
	// classified.
	unseen role = iota
	// atStart is the role of a statement that the program makes as it starts, such as a migration.
	// No faults are injected at such a statement.
	atStart
	// inWork is the role of a statement that the program makes for a message. Faults can be
	// injected at such a statement.
	inWork
	// background is the role of a statement that the program makes even without a message, such as
	// a health check or the poll of an outbox relay. It does not count as work on a message.
	background
)

// A usage holds what has been learned about all statements with one shape, that is, with the same
// text apart from their values.
type usage struct {
	// name is the verb and the table of the statement, such as "SELECT outbox".
	name op.Name
	// role says whether the program makes the statement as it starts, for a message, or in the
	// background.
	role role
	// count is the number of times that the program has made the statement. It starts again from 1
	// when the statement turns out to be a background query.
	count int
	// last is the time at which the program has most recently made the statement.
	last time.Time
	// period is the longest interval between two consecutive executions of the statement in one
	// run. It is 0 if no run has repeated the statement.
	period time.Duration
	// outlastsStart is true if the program has made the statement after its first message.
	outlastsStart bool
	// idleResponse is what the statement returns when the program has no work. It is nil before the
	// first response.
	idleResponse *op.Response
	// latestResponse is the most recent response to the statement. It is nil before the first
	// response.
	latestResponse *op.Response
	// hasRowCountChanged is true if the statement has returned different numbers of rows. The
	// number of rows then tells whether the statement has found work. Otherwise the content of the
	// rows tells, as for SELECT count(*).
	hasRowCountChanged bool
	// behavior says how the responses to the statement have changed after messages. It tells a
	// relay's poll from other background queries.
	behavior behavior
	// isSlowPoll is true for a background query that may find work, even if it comes only rarely. A
	// run waits for the query before it declares the program idle, unless another query is known to
	// be the outbox relay's poll.
	isSlowPoll bool
	// unchangedCount is how many times in a row the statement has got the same response again,
	// without any effect, after the current message was acknowledged.
	unchangedCount int
	// unchangedSince is the time of the first of the identical responses that unchangedCount
	// counts.
	unchangedSince time.Time
}

// A behavior says how the responses to a background query change when the program handles a
// message.
type behavior int

const (
	// constant means that the background query has always got the same response, as a health check
	// does.
	constant behavior = iota
	// changed means that the response to the background query has changed, and that the program has
	// not become idle since. The query will then turn out to be an outbox relay's poll, or to only
	// observe, as a query for statistics does.
	changed
	// relay means that the response to the background query changed after a message, and had
	// changed back when the program became idle. So the query finds work that the program then
	// does.
	relay
	// gauge means that the response to the background query changed after a message, and stayed
	// changed when the program became idle, as the response to a query for statistics does.
	gauge
)

// isRelay reports whether the statement is a background query with which an outbox relay has found
// work.
func (u usage) isRelay() bool { return u.role == background && u.behavior == relay }

// isFrequent reports whether the statement has been repeated, and always within twice
// [ShortPeriod].
func (u usage) isFrequent() bool { return u.period > 0 && u.period < 2*ShortPeriod }

// mayBeOfStart reports whether the statement counts as a background query only because it came just
// before the first message. On a busy machine, a statement of the program's start can come that late.
func (u usage) mayBeOfStart() bool {
	return u.role == background && !u.isSlowPoll && !u.outlastsStart
}

// mayFindWork reports whether the statement is the poll of an outbox relay, or is a background
// query whose response has changed, and which may therefore turn out to be such a poll.
func (u usage) mayFindWork() bool {
	return u.isRelay() || u.role == background && u.behavior == changed
}

// showsWork reports whether response, compared with what the statement returns when the program is
// idle, shows that there is work: it has more rows, or, if the number of rows never changes, other
// content.
func (u usage) showsWork(response op.Response) bool {
	if u.idleResponse == nil {
		return false
	}
	return response.Rows > u.idleResponse.Rows || !u.hasRowCountChanged && response.Digest != u.idleResponse.Digest
}

// whenIdle returns u updated for the moment at which the program becomes idle. A query whose
// response had changed is classified as a gauge, which only observes, if its latest response still
// shows the change, and as an outbox relay's poll otherwise.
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

// readsOutbox reports whether the statement is a repeated background query on a table that is named
// like an outbox. Such a query may find work after a fault. A DELETE does not count, since it only
// cleans up.
func (u usage) readsOutbox() bool {
	return u.role == background && u.period > 0 && state.IsOutbox(u.name.Target) && u.name.Verb != "DELETE"
}

// A Profile holds what the fault-free runs have learned about a program: which statements it makes
// in the background, and how long it takes to finish its work. Scenarios use it to tell when the
// program is idle.
type Profile struct {
	// shapes maps the shape of each statement, which is its text without values, to what is known
	// about the statement.
	shapes map[string]usage
	// lag is for how long the program may be silent before it resumes work from a timer or queue in
	// memory. It is 0 if no such work has been seen.
	lag time.Duration
	// AckDelay is the longest observed time from the program's last operation to its
	// acknowledgement. It is long for a consumer that commits its offsets periodically.
	AckDelay time.Duration
	// Listens is the number of LISTEN statements after which a program has started, if it shows no
	// other sign of that, such as a port or a poll. It is 0 for any other program.
	Listens int
	// KeepsOffsets is true if the program never commits an offset to its broker.
	KeepsOffsets bool
}

// Clone returns a copy of p that later learning does not change.
func (p *Profile) Clone() *Profile {
	clone := *p
	clone.shapes = maps.Clone(p.shapes)
	return &clone
}

// Lasting returns the part of p from which a new fault-free run starts learning: the background
// queries, the sign of its start, and the time for which the program may delay work in memory.
func (p *Profile) Lasting() *Profile {
	lasting := &Profile{shapes: map[string]usage{}, lag: p.lag, Listens: p.Listens, KeepsOffsets: p.KeepsOffsets}
	for shape, u := range p.shapes {
		if u.role == background {
			u.last = time.Time{}
			lasting.shapes[shape] = u
		}
	}
	return lasting
}

// has reports whether the given function returns true for any statement that the fault-free runs
// have seen.
func (p *Profile) has(is func(usage) bool) bool {
	for _, u := range p.shapes {
		if is(u) {
			return true
		}
	}
	return false
}

// IsRelay reports whether the statement whose text without values is shape is a poll with which the
// program's outbox relay has found work.
func (p *Profile) IsRelay(shape string) bool { return p.shapes[shape].isRelay() }

// MayRelay reports whether the program has an outbox relay that has found work, or a background
// loop that reads an outbox table and so may be a relay.
func (p *Profile) MayRelay() bool { return p.has(usage.isRelay) || p.has(usage.readsOutbox) }

// HasStart reports whether the program has a statement that it makes only as it starts, such as a
// migration.
func (p *Profile) HasStart() bool { return p.has(func(u usage) bool { return u.role == atStart }) }

// HasPoll reports whether the program has a background query that a run must wait for before it
// declares the program idle.
func (p *Profile) HasPoll() bool { return len(p.polls()) > 0 }

// IsPolled reports whether the program's outbox relay finds its work by polling the given table.
func (p *Profile) IsPolled(table string) bool {
	return p.has(func(u usage) bool { return u.isRelay() && u.name.Target == table })
}

// BackgroundQueries returns the statements that the program makes while it is idle, each with the
// kind [op.Poll], in no particular order.
func (p *Profile) BackgroundQueries() (queries []op.Operation) {
	for shape, u := range p.shapes {
		if u.role == background {
			queries = append(queries, op.Operation{Kind: op.Poll, Name: u.name, Shape: shape})
		}
	}
	return queries
}

// polls returns the sorted texts, without values, of the background queries that must run again
// after the program's last activity before the program counts as idle.
func (p *Profile) polls() (shapes []string) {
	hasRelay := p.has(usage.isRelay)
	for shape, u := range p.shapes {
		switch {
		case u.role != background:
			// The statement is not a background query, so it is left out.
		case u.mayFindWork():
			shapes = append(shapes, shape)
		case u.isFrequent() && u.name.Verb == "DELETE":
			// Without waiting for a frequent cleanup, the final state would depend on whether the
			// cleanup happened to have run.
			shapes = append(shapes, shape)
		case hasRelay:
			// The outbox relay's poll is known, so this query need not be waited for: it is a
			// health check, or runs in the same iteration of the relay's loop as the poll.
		case u.isSlowPoll, u.readsOutbox(), u.isFrequent():
			// The query has found no work so far, but may find some after a fault.
			shapes = append(shapes, shape)
		}
	}
	slices.Sort(shapes)
	return shapes
}

// period returns the longest period among the background queries that a run waits for, or 0 if
// there are none.
func (p *Profile) period() (longest time.Duration) {
	for _, shape := range p.polls() {
		longest = max(longest, p.shapes[shape].period)
	}
	return longest
}

// String tells the user what makes each run slow, such as
// "the poll SELECT jobs, which comes every 10s". It returns "" if a run has nothing slow to wait
// for.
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
