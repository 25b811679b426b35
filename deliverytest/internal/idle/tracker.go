package idle

import (
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// A Phase is a part of the life of a process.
type Phase int

const (
	Starting Phase = iota // its statements are no steps
	Idle
	Working
	Ended
)

// A Tracker follows one process. It sorts the statements of a program into steps and polls.
//
// The handler and the relay of a program run at the same time, so a step must have a name that
// does not depend on the other's progress. BEGIN is therefore no step, since nothing tells whose
// it is, and COMMIT is named after the step before it.
type Tracker struct {
	Phase Phase
	// Work is what it is doing, or has done last. It is nil before the first.
	Work *op.Work
	// IsStandby is set for the second process of a race between programs.
	IsStandby bool
	// Events counts all that it has done, and Last is the time of the latest.
	Events int
	Last   time.Time
	// Acknowledged is the value of Events when its messages were last found to be acknowledged.
	Acknowledged int

	watch *Watch
	// busy counts the steps that are under way.
	busy         int
	transactions map[op.Session]transaction
	// rounds has an entry for the shape of each statement that it has made, and that is no step.
	rounds map[string]round
	// unknown holds what it has done with each shape that the undisturbed run has not seen.
	unknown map[string]repetition
	// expired is the last time that its messages were taken from it, or the end of a time in which they must not be.
	lastExpiry time.Time
}

// A transaction is one that a program has open.
type transaction struct {
	// lastOperation is the name of its latest step, if it has one.
	lastOperation string
	// hasClaim reports whether a poll has found work in it.
	hasClaim bool
}

// A round counts how often a statement has come since an event of its process, and how often it has found nothing.
type round struct {
	event int
	count int
	empty int
}

// A repetition follows a statement that may belong to a loop which is too slow to have been learned.
type repetition struct {
	response op.Response
	at       time.Time
	// isFutile is set while it comes slowly, changes nothing, and has the same answer each time.
	isIdleLoop bool
}

// NewTracker returns the tracker for a process that is starting.
func (w *Watch) NewTracker() *Tracker {
	return &Tracker{
		watch:        w,
		transactions: map[op.Session]transaction{},
		rounds:       map[string]round{},
		unknown:      map[string]repetition{},
	}
}

// Acts records that the process has done something that may lead to more.
func (t *Tracker) Acts(now time.Time) {
	t.Events++
	t.Last = now
}

// Advances also records that the run has got further.
func (t *Tracker) Advances(now time.Time) {
	t.Acts(now)
	t.watch.Progress = now
}

// Acknowledges is told of each acknowledgement on a broker.
func (t *Tracker) Acknowledges(now time.Time) {
	if w := t.watch; w.Learner != nil && t.Work != nil {
		w.AckDelay = max(w.AckDelay, now.Sub(t.Last))
	}
}

// A Request is a publish or a statement that waits for its answer.
type Request struct {
	op.Operation
	// IsWork reports whether it belongs to the work of a program, IsBackground whether the program makes it anyway, and IsOfStart whether it does so as it starts.
	IsWork       bool
	IsBackground bool
	IsOfStart    bool
	event        int
}

// PollName returns the name of a routine as a step.
func (req Request) PollName() op.Name {
	name := req.Name
	name.IsPoll = true
	return name
}

// Sends is told of each publish, and of each statement and request by HTTP of a program.
func (t *Tracker) Sends(o op.Operation, now time.Time) Request {
	req := Request{Operation: o, event: t.Events}
	req.IsOutsideTx = false // that may be the transaction of a relay
	if l := t.watch.Learner; l != nil && !o.IsTxControl() {
		l.recordRequest(t, o, now)
	}
	role := t.watch.shapes[o.Shape].role
	switch {
	case o.Kind == op.Publish:
		req.IsWork = true
	case o.IsTxControl():
		last := t.transactions[o.Session].lastOperation
		req.Name.After = last
		req.IsWork = last != ""
	case t.Work == nil, role == background, role == atStart:
		req.IsBackground = role == background
	case role == unseen && t.watch.Learner != nil && t.Phase == Idle && o.IsStatement(): // the learner notices if it is work
	case t.unknown[o.Shape].isIdleLoop: // it must not keep the process from its rest
		req.IsBackground = true
		t.Work.Counts[o.Name]++ // unless that is waiting for a lease
	default: // after a restart, the message can come before Start has returned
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

func (t *Tracker) roundOf(shape string) round {
	if r := t.rounds[shape]; r.event == t.Events {
		return r
	}
	return round{event: t.Events}
}

// Receives is told the answer to any request. It reports whether that is a poll which has found work.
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
	case req.event == t.Events && (response.Rows == 0 || u.isRelay() && !u.showsWork(response)):
		current := t.roundOf(req.Shape)
		current.empty++
		t.rounds[req.Shape] = current
	case u.mayFindWork() && u.showsWork(response) && t.Work != nil:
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

func (t *Tracker) followUnknown(req Request, response op.Response, now time.Time) {
	last := t.unknown[req.Shape]
	hasNoEffect := !response.HasFailed && (response.Rows == 0 || req.Kind != op.Write && !req.Autocommits)
	isSame := !last.at.IsZero() && response == last.response
	isIdleLoop := hasNoEffect && isSame && (last.isIdleLoop || now.Sub(last.at) > ShortPeriod)
	t.unknown[req.Shape] = repetition{response, now, isIdleLoop}
	if last.isIdleLoop && !isIdleLoop { // it has found work
		t.Acts(now)
	}
}

// MissesResponse records that the process may wait for an answer for the given time, with its message in its hands.
func (t *Tracker) MissesResponse(delay time.Duration, now time.Time) {
	t.watch.ResponseDelay = delay
	t.lastExpiry = now.Add(delay)
}

// IsBusy reports whether a step is under way.
func (t *Tracker) IsBusy() bool { return t.busy > 0 }

// HasClaim reports whether the relay is in a transaction in which it has found work.
func (t *Tracker) HasClaim() bool {
	for _, tx := range t.transactions {
		if tx.hasClaim {
			return true
		}
	}
	return false
}

// AwaitedPoll returns what the loops of the process must do for it to be at rest, or "".
// isBlocked reports whether it waits for a lock.
func (t *Tracker) AwaitedPoll(isBlocked bool, now time.Time) string {
	if t.watch.HoldsRelay {
		return ""
	}
	if t.HasClaim() {
		return "end the transaction in which its relay has found work"
	}
	w := t.watch
	// A replica whose relay has a leader goes on asking for the lock, or waits for it.
	isFollower := isBlocked
	for shape := range t.rounds {
		isFollower = isFollower || t.IsStandby && t.roundOf(shape).count > 2
	}
	for _, shape := range w.polls() {
		_, hasPolled := t.rounds[shape]
		switch {
		case t.hasShownNoWork(shape):
		case isFollower && !hasPolled && now.Sub(t.Last) > w.Patience(): // only the leader makes this poll
		default:
			return "repeat its poll " + w.shapes[shape].name.String()
		}
	}
	for _, u := range w.shapes { // it is not yet known whether this is a poll
		if w.Learner != nil && u.role == background && u.count == 1 && now.Sub(u.last) < 2*ShortPeriod {
			return "repeat " + u.name.String()
		}
	}
	return ""
}

// isThrough reports whether a poll has shown that there is nothing to do: since the last step, it
// has found nothing, or has come again without having led to a step.
//
// A poll may have taken its time or its snapshot before that step, and so miss a row. The row then shows
// in the result. But if no result is known, or a fault waits for the relay, the first poll does not count.
func (t *Tracker) hasShownNoWork(shape string) bool {
	r := t.roundOf(shape)
	uncounted := 0
	isAwaited := t.watch.Mode == FaultFree || t.watch.Faults.Awaits(t.Work)
	if isAwaited && !t.Work.HasPolled() {
		uncounted = 1
	}
	return r.empty > uncounted || r.count > uncounted+1
}

// Quiet returns how long a program must have been silent to be at rest.
func (t *Tracker) Quiet() time.Duration {
	switch w := t.watch; {
	case w.Faults.AwaitsOperation(t.Work) && !w.HoldsRelay: // a run that ends before its fault shows nothing
		return w.Patience()
	case w.IsUnacknowledged && w.Mode != Replay: // silence is the only sign that it is done
		return w.Timeout/10 + 2*w.lag
	case w.lag > 0: // it is known to work on from memory
		return 2*w.lag + Reaction
	case w.Mode == FaultFree: // it may turn out to work on
		return Reaction
	case w.Faults.IsPending(): // a program may leave out a step if its messages come faster than they did undisturbed
		return Reaction
	case w.IsUnacknowledged: // the run goes on to wait for the usual result
		return Reaction
	}
	return 0
}

// BecomesIdle reports whether the process has done nothing since the given event, and for the given time. It then records the rest.
func (t *Tracker) BecomesIdle(event int, quiet time.Duration, now time.Time) bool {
	if t.Events != event || t.IsBusy() || now.Sub(t.Last) < quiet {
		return false
	}
	if l := t.watch.Learner; l != nil {
		l.recordIdle(t)
	}
	return true
}

// Hurry says how to cut short what a process may wait for after a fault, while it has not acknowledged a message:
// by letting the broker's timeout expire, or by letting stored times age.
func (t *Tracker) Hurry(now time.Time) (expire, shift bool) {
	const (
		silence = time.Second
		repeats = 4
	)
	w := t.watch
	f := w.Faults
	if f.IsReached() && now.Sub(t.Last) > silence && now.Sub(t.lastExpiry) > silence {
		expire = true
		t.lastExpiry = now
	}
	// It may be trying again until the lease or the lock of an earlier delivery has ended.
	if f.IsInjected() && w.shifted != t.Work &&
		t.Work.Counts.Max() >= f.Failures()+repeats && now.Sub(w.Progress) > 2*silence {
		shift = true
		w.shifted = t.Work
	}
	return expire, shift
}
