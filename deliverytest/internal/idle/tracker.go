package idle

import (
	"slices"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// This file follows the activity of one process, and decides when that process is idle.

// A Phase says whether a process of the service is starting, idle, working or has ended.
type Phase int

const (
	// Starting means that the process is not ready yet. Its statements get no faults, unless they
	// are known to be work on a message.
	Starting Phase = iota
	// Idle means that the process is ready, and is not known to be working on a message.
	Idle
	// Working means that the process has been given work, and has not been declared idle since.
	Working
	// Ended means that the process has exited, or that the test has stopped it.
	Ended
)

// A Tracker follows the activity of one process, in order to tell when the process is idle. It
// sorts the statements of a program into work on a message, background queries such as polls, and
// statements that the program makes while it starts up.
//
// The handler and the relay of a program run at the same time, so the name of an operation must not
// depend on how far the other has got. BEGIN therefore does not count as an operation, since
// nothing tells whether the handler or the relay sent it, and COMMIT is named after the operation
// before it.
type Tracker struct {
	// Phase says whether the process is starting, idle, working or has ended.
	Phase Phase
	// Work records the statements, publishes and other calls for the message that the process is
	// handling, or has handled last. It is nil before the first message.
	Work *op.Work
	// IsStandby is true for a second instance of the program, which the test starts beside the
	// first so that the two can race.
	IsStandby bool
	// Events counts the activities of the process, such as finished statements and publishes for a
	// message. If the count is unchanged between two moments, the process has done no work in
	// between.
	Events int
	// Last is the time of the latest activity that Events counts.
	Last time.Time
	// Acknowledged is the value that Events had when the brokers last confirmed that the process
	// had acknowledged all of its messages.
	Acknowledged int
	// HasFoundLeftovers is true once a background query has found rows, although it has never found
	// any in the fault-free run. That is the sign of a relay that only sends what a fault has left.
	HasFoundLeftovers bool

	// watch is the state that all processes of the run share, including what is known about the
	// program's background queries.
	watch *Watch
	// stop says whether the process has been told to stop, and whether it had a message then.
	stop stop
	// busy counts the statements and calls that the process has sent as work on a message, and
	// whose responses have not arrived yet.
	busy int
	// transactions holds the open transaction of each of the process's database sessions.
	transactions map[op.Session]transaction
	// rounds counts the recent executions of each statement that is not work on a message, such as
	// a poll. The key is the statement's text without its values.
	rounds map[string]round
	// unknown holds the latest execution of each statement that the fault-free runs have not seen.
	// The key is the statement's text without its values.
	unknown map[string]repetition
	// lastExpiry is the last time at which [Tracker.Hurry] asked the broker to take back the
	// process's unacknowledged messages. [Tracker.MissesResponse] sets it to a future time, to
	// postpone the next expiry.
	lastExpiry time.Time
}

// A stop says whether a process has got SIGTERM, and what it was doing at that moment.
type stop int

const (
	// notStopping means that the process has not got SIGTERM.
	notStopping stop = iota
	// stopsIdle means that the process has got SIGTERM before any message, so that nothing that it
	// does from then on is work on a message.
	stopsIdle
	// stopsAtWork means that the process has got SIGTERM with a message in hand.
	stopsAtWork
)

// A transaction describes a database transaction that a program has begun and not yet ended.
type transaction struct {
	// lastOperation is the name of the transaction's latest statement for a message, such as
	// "UPDATE orders", or "" if there is none yet. The name of the COMMIT includes it, to tell
	// several COMMITs apart.
	lastOperation string
	// hasClaim is true if a relay's poll has found work within the transaction.
	hasClaim bool
}

// A round counts the executions of one background query since the latest activity of its process.
type round struct {
	// event is the value that [Tracker.Events], the process's activity counter, had when the
	// query's executions were counted. The counts start again from 0 when Events changes.
	event int
	// count is how often the process has sent the query since its latest activity.
	count int
	// empty is how often the query has found no work since the latest activity of the process.
	empty int
}

// A repetition records the latest execution of a statement that the fault-free runs have not seen.
// The statement may belong to a background loop that is too slow to have shown itself in those
// runs.
type repetition struct {
	// response is the latest response to the statement.
	response op.Response
	// at is the time of the latest response to the statement.
	at time.Time
	// isIdleLoop is true if the process has repeated the statement after a pause of more than
	// [ShortPeriod], and the statement has since changed nothing and always got the same response.
	// The statement is then treated as a background query.
	isIdleLoop bool
}

// NewTracker returns a tracker for a new process of the run, in the phase [Starting].
func (w *Watch) NewTracker() *Tracker {
	return &Tracker{
		watch:        w,
		transactions: map[op.Session]transaction{},
		rounds:       map[string]round{},
		unknown:      map[string]repetition{},
	}
}

// Acts records that the process has done something at the time now that may lead to further work,
// so that the wait for the process to become idle starts again.
func (t *Tracker) Acts(now time.Time) {
	t.Events++
	t.Last = now
}

// Advances records an activity of the process, as [Tracker.Acts] does, and also records it as
// progress of the run, which postpones the run's timeout.
func (t *Tracker) Advances(now time.Time) {
	t.Acts(now)
	t.watch.Progress = now
}

// Stops records that the process gets SIGTERM. hasMessage is false if the process has never had a
// message. Its further statements and HTTP requests then show what the program does merely because
// it stops, such as leaving a registry.
func (t *Tracker) Stops(hasMessage bool) {
	t.stop = stopsIdle
	if hasMessage {
		t.stop = stopsAtWork
	}
}

// StopsIdle reports whether the process has got SIGTERM before it had any message.
func (t *Tracker) StopsIdle() bool { return t.stop == stopsIdle }

// Acknowledges records that the process sends an acknowledgement to a broker. A fault-free run uses
// this to measure how long the program takes to acknowledge; see [Profile.AckDelay].
func (t *Tracker) Acknowledges(now time.Time) {
	if w := t.watch; w.Learner != nil && t.Work != nil {
		w.AckDelay = max(w.AckDelay, now.Sub(t.Last))
	}
}

// A Request is a publish, statement or HTTP request that a process has sent, with the
// classification that [Tracker.Sends] has given it. The caller passes it to [Tracker.Receives] with
// the response.
type Request struct {
	// Operation is the publish, statement or HTTP request that the process has sent.
	op.Operation
	// IsWork is true if the request is part of the program's work on a message.
	IsWork bool
	// IsBackground is true if the request is a background query, which the program makes even
	// without a message.
	IsBackground bool
	// IsOfStart is true if the request is neither work on a message nor a background query. Most
	// such requests are statements that the program makes while it starts up or stops, but a BEGIN
	// is one too.
	IsOfStart bool
	// event is the value of [Tracker.Events], the process's activity counter, when the request was
	// sent. It shows whether the process has done anything else before the response arrived.
	event int
}

// PollName returns the name that a background query has in the names of scenarios, such as "poll
// SELECT outbox".
func (req Request) PollName() op.Name {
	name := req.Name
	name.IsPoll = true
	return name
}

// Sends records that the process sends o, and classifies o as work on a message, as a background
// query, or as part of the start or the stop. The engine calls Sends for each publish, and for each
// statement and HTTP request of a program.
func (t *Tracker) Sends(o op.Operation, now time.Time) Request {
	req := Request{Operation: o, event: t.Events}
	// Do not mark the statement as made outside the process's open transaction: that transaction
	// may belong to the outbox relay, and have nothing to do with the statement.
	req.IsOutsideTx = false
	if l := t.watch.Learner; l != nil && !o.IsTxControl() {
		l.recordRequest(t, o, now)
	}
	role := t.watch.shapes[o.Shape].role
	switch {
	case o.Kind == op.Publish:
		req.IsWork = true
	case o.IsTxControl():
		// COMMIT and ROLLBACK count as work on a message only if a statement in their transaction
		// does. Their name includes the latest such statement.
		last := t.transactions[o.Session].lastOperation
		req.Name.After = last
		req.IsWork = last != ""
	case t.Work == nil, role == background, role == atStart:
		req.IsBackground = role == background
	case t.stop == stopsIdle:
		t.watch.atStop = append(t.watch.atStop, o.Shape)
	case t.stop != notStopping && role != inWork && slices.Contains(t.watch.atStop, o.Shape):
		// The program also makes this request if it stops without a message, and has never made it
		// for a message. Any other request after SIGTERM is work on the message in hand.
	case role == unseen && t.watch.Learner != nil && t.Phase == Idle && o.IsStatement():
		// While the program's profile is being learned, a statement that is first seen between two
		// messages counts as work on neither message. If the statement changes rows, the Learner
		// records that the run has declared the program idle too soon.
	case t.unknown[o.Shape].isIdleLoop:
		// A slow loop that finds nothing must not keep the process from becoming idle.
		req.IsBackground = true
		// Count the statement for the current message although it is treated as a background query:
		// it may be a retry that waits for a lease to end, and Hurry detects such retries by their
		// count.
		t.Work.Counts[o.Name]++
	default:
		// After a restart, the message can be redelivered before the test's Start function has
		// returned. A statement that is known to be work on a message therefore counts even while
		// the process is starting.
		req.IsWork = t.Phase != Starting || role == inWork
	}
	req.IsOfStart = !req.IsWork && !req.IsBackground
	if req.IsWork {
		t.busy++
	} else if !o.IsTxControl() {
		current := t.roundOf(o.Shape)
		current.count++
		t.rounds[o.Shape] = current
	}
	return req
}

// roundOf returns how often a statement has run since the latest activity of the process. shape is
// the statement's text without its values.
func (t *Tracker) roundOf(shape string) round {
	if r := t.rounds[shape]; r.event == t.Events {
		return r
	}
	return round{event: t.Events}
}

// Receives records the response to a request that [Tracker.Sends] has returned. It reports whether
// the request is a relay's poll that has found work. The first such poll is added to t.Work, the
// record of the calls for the current message.
func (t *Tracker) Receives(req Request, response op.Response, now time.Time) (hasFoundWork bool) {
	isDataStatement := req.IsStatement() && !req.IsTxControl()
	if l := t.watch.Learner; l != nil && (isDataStatement || req.IsHTTP()) && !response.HasFailed {
		l.recordResponse(t, req.Operation, response, now)
	}
	isUnseen := t.watch.shapes[req.Shape].role == unseen
	if t.watch.Learner == nil && (isDataStatement || req.Kind == op.HTTPRead) && isUnseen {
		t.followUnknown(req, response, now)
	}
	tx := t.transactions[req.Session]
	switch u := t.watch.shapes[req.Shape]; {
	case req.IsWork:
		t.busy--
		t.Acts(now)
		tx.lastOperation = req.Name.String()
	case response.HasFailed, !req.IsBackground:
		// A failed request, or a request that is not a background query, does not show whether a
		// background loop has work to do.
	case req.event == t.Events && (response.Rows == 0 || u.isRelay() && !u.showsWork(response)):
		// The query has found no work, and the process has done nothing since it sent the query.
		current := t.roundOf(req.Shape)
		current.empty++
		t.rounds[req.Shape] = current
	case u.behavior == constant && u.idleResponse != nil && response.Rows > u.idleResponse.Rows:
		t.HasFoundLeftovers = true
	case u.mayFindWork() && u.showsWork(response) && t.Work != nil:
		// The relay's poll has found work.
		tx.hasClaim = true
		hasFoundWork = true
		if t.Work.Counts[req.PollName()] == 0 {
			t.Work.Add(op.Operation{
				Kind: op.Poll, Server: req.Server, Name: req.PollName(), Text: req.Text, Shape: req.Shape,
			})
		}
	}
	t.transactions[req.Session] = tx
	if !response.IsInTx {
		delete(t.transactions, req.Session)
	}
	return hasFoundWork
}

// followUnknown records the response to a statement that the fault-free runs have not seen, in
// order to recognize a slow background loop: a statement that repeats after more than
// [ShortPeriod], with the same response and no effect.
func (t *Tracker) followUnknown(req Request, response op.Response, now time.Time) {
	last := t.unknown[req.Shape]
	hasNoEffect := !response.HasFailed && (response.Rows == 0 || req.Kind != op.Write && !req.Autocommits)
	isSame := !last.at.IsZero() && response == last.response
	isIdleLoop := hasNoEffect && isSame && (last.isIdleLoop || now.Sub(last.at) > ShortPeriod)
	t.unknown[req.Shape] = repetition{response, now, isIdleLoop}
	// A background loop whose statement kept finding nothing has now got a different response or
	// changed rows. Count that as an activity of the process.
	if last.isIdleLoop && !isIdleLoop {
		t.Acts(now)
	}
}

// MissesResponse records that the test withholds a response, so that the process may wait for the
// given delay without acknowledging its message. The run's timeouts grow by the delay, and the
// broker is not asked to take the message back meanwhile.
func (t *Tracker) MissesResponse(delay time.Duration, now time.Time) {
	t.watch.ResponseDelay = delay
	t.lastExpiry = now.Add(delay)
}

// IsBusy reports whether the process has sent a statement or call, as work on a message, whose
// response has not arrived yet.
func (t *Tracker) IsBusy() bool { return t.busy > 0 }

// HasClaim reports whether the process's outbox relay has an open transaction in which its poll has
// found work.
func (t *Tracker) HasClaim() bool {
	for _, tx := range t.transactions {
		if tx.hasClaim {
			return true
		}
	}
	return false
}

// AwaitedPoll returns what the background loops of the process must still do before the process is
// idle, such as "repeat its poll SELECT outbox". It returns "" if there is nothing to wait for.
// isBlocked says whether the process is waiting for a lock in the database.
func (t *Tracker) AwaitedPoll(isBlocked bool, now time.Time) string {
	if t.watch.HoldsRelay {
		return ""
	}
	if t.HasClaim() {
		return "end the transaction in which its relay has found work"
	}
	w := t.watch
	// If the relays elect a leader, the other replica never polls. Such a follower either blocks on
	// the leader's lock, or keeps asking for the lock.
	isFollower := isBlocked
	for shape := range t.rounds {
		isFollower = isFollower || t.IsStandby && t.roundOf(shape).count > 2
	}
	for _, shape := range w.polls() {
		_, hasPolled := t.rounds[shape]
		switch {
		case t.hasShownNoWork(shape):
			// The poll with this shape has shown that its loop has nothing to do, so do not wait
			// for the poll to run again.
		case isFollower && !hasPolled && now.Sub(t.Last) > w.Patience():
			// Only the replica that is elected leader makes the poll with this shape. This process
			// is a follower, so do not wait for it to poll.
		case w.Learner != nil && w.shapes[shape].mayBeOfStart() && now.Sub(t.Last) > w.Patience():
			// The statement has not come again since the first message, so it was part of a slow start.
		default:
			return "repeat its poll " + w.shapes[shape].name.String()
		}
	}
	// While the program's profile is being learned, wait for each background query that the program
	// has sent only once to be sent again, since it is not known yet whether the query is a poll.
	for _, u := range w.shapes {
		if w.Learner != nil && u.role == background && u.count == 1 && now.Sub(u.last) < 2*ShortPeriod {
			return "repeat " + u.name.String()
		}
	}
	return ""
}

// hasShownNoWork reports whether a polling query has shown that there is nothing to do: since the
// process's last operation (a statement or call for a message), the poll has found nothing, or has
// run twice without leading to another operation. shape is the query's text without its values.
//
// A poll may have read its clock or taken its snapshot before that last operation, and so miss a
// new outbox row. Usually that is harmless, because the run keeps waiting while its state differs
// from the expected final state. But a fault-free run has no expected state, and a fault that is
// still to be injected may need the relay to find the row. In these two cases the first poll is not
// counted, unless the relay has already found work for the current message.
func (t *Tracker) hasShownNoWork(shape string) bool {
	r := t.roundOf(shape)
	uncounted := 0
	isAwaited := t.watch.Mode == FaultFree || t.watch.Faults.Awaits(t.Work)
	if isAwaited && !t.Work.HasPolled() {
		uncounted = 1
	}
	return r.empty > uncounted || r.count > uncounted+1
}

// Quiet returns for how long the process must have been silent before it counts as idle. The result
// is usually 0, since events such as acknowledgements show that the work is done.
func (t *Tracker) Quiet() time.Duration {
	switch w := t.watch; {
	case w.Faults.AwaitsOperation(t.Work) && !w.HoldsRelay:
		// The program has not yet made the statement or call at which the fault is planned. Wait
		// long, because a run that ends before its fault is injected tests nothing.
		return w.Patience()
	case w.IsUnacknowledged && w.Mode != Replay:
		// The service does work that no acknowledgement waits for, so only a long silence shows
		// that the service has finished.
		return w.Timeout/10 + 2*w.lag
	case w.lag > 0:
		// The program is known to pause for up to w.lag, and then to resume work on a message from
		// a timer or a queue in memory. Wait longer than such a pause.
		return 2*w.lag + Reaction
	case w.Mode == FaultFree:
		// Wait briefly, since a fault-free run has yet to find out whether the program goes on
		// working after it has acknowledged a message.
		return Reaction
	case w.Faults.IsPending():
		// A later message has a fault. The program might skip the statement or call at which that
		// fault is planned if its messages came faster than in the fault-free run. So the test
		// waits for the same short silence after each message as that run did.
		return Reaction
	case w.IsUnacknowledged:
		// The scenario is delivering messages just as the fault-free run did. A short silence is
		// enough, since the run also waits for the state that the fault-free run had after the same
		// messages.
		return Reaction
	}
	return 0
}

// BecomesIdle reports whether the process is idle: [Tracker.Events] still equals event, no
// statement or call for a message is in progress, and the process has been silent for the duration
// quiet. If so, a run with a [Learner] also classifies the program's background queries.
func (t *Tracker) BecomesIdle(event int, quiet time.Duration, now time.Time) bool {
	if t.Events != event || t.IsBusy() || now.Sub(t.Last) < quiet {
		return false
	}
	if l := t.watch.Learner; l != nil {
		l.recordIdle(t)
	}
	return true
}

// Hurry says how the test can shorten the wait for a process that has not acknowledged its message
// after a fault. If expire is true, the caller should let the broker's acknowledgement timeout
// expire, so that the message is redelivered. If shift is true, the caller should shift the stored
// timestamps into the past, so that leases and locks end.
func (t *Tracker) Hurry(now time.Time) (expire, shift bool) {
	const (
		// silence is how long the process must have been inactive before its messages are expired,
		// and also the least time between two expiries.
		silence = time.Second
		// repeats is how often the process must have sent the same statement or call, in addition
		// to the attempts that the test has made fail, to count as stuck in a retry loop.
		repeats = 4
	)
	w := t.watch
	f := w.Faults
	// If a run has two faults, it may take a redelivery after the first to reach the second.
	if (f.IsReached() || f.IsInjected()) && now.Sub(t.Last) > silence && now.Sub(t.lastExpiry) > silence {
		expire = true
		t.lastExpiry = now
	}
	// Ask to shift the stored timestamps if the process keeps repeating a statement or call after a
	// fault: the process may be waiting for a lease or lock from an earlier delivery of the message
	// to expire.
	if f.IsInjected() && w.shifted != t.Work &&
		t.Work.Counts.Max() >= f.Failures()+repeats && now.Sub(w.Progress) > 2*silence {
		shift = true
		w.shifted = t.Work
	}
	return expire, shift
}
