package idle

import (
	"slices"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/state"
)

// This file observes the fault-free runs of a program, to learn which queries it makes in the
// background and how long it takes to finish its work.

// A Learner builds a program's [Profile] during a fault-free run. It tells the statements that the
// program makes for a message from the background queries that the program makes anyway.
//
// Learning has three stages:
//
//   - Before the first message, the run watches the idle program for [ShortPeriod]. Each statement
//     in that time is a background query.
//   - While messages are handled, the Learner compares the responses to the background queries with
//     their responses when idle. A query that finds rows after a message, and later no longer does,
//     is a relay's poll.
//   - The program stays alive during the rest of the test. Any work that it does after it seemed
//     idle is late work, which comes from a slower loop or from a timer or queue in memory. The
//     test then watches the program for [Learner.Window], gets a better profile from
//     [Learner.Conclude], and starts over.
type Learner struct {
	// IsIdle is true while the program is known to have no work, so that each statement that it
	// makes is a background query.
	IsIdle bool
	// Late is the first write, publish or other sign of work that the program has shown after it
	// seemed to be idle, or nil.
	Late *LateWork
	// LastWork is the time of the program's latest write that changed something, or of its latest
	// publish after it seemed to be idle.
	LastWork time.Time

	// Profile receives what the Learner finds out, such as which statements are background queries
	// and how often they come. The run's [Watch] shares it.
	*Profile
	// onLate is called once, when the program first does work after it seemed to be idle.
	onLate func()
	// began is the time at which learning began, which is about when the program started.
	began time.Time
	// lastNewShape is the last time at which the program made a migration, or a statement whose
	// text, apart from its values, it had not used before.
	lastNewShape time.Time
	// isRepeating is true once the program has made a known background query, or has gone on
	// repeating earlier statements for a while without a new statement and without a write.
	isRepeating bool
	// startupNames holds the names of the statements that the program has made while starting. A
	// statement with a new name counts as progress of the start.
	startupNames map[op.Name]bool
	// skipped is true for each background query, keyed by its text without values, that the run has
	// not waited for on some occasion when it declared the program idle.
	skipped map[string]bool
	// idleSince is the time of the program's last activity before the run most recently declared
	// the program idle.
	idleSince time.Time
	// hasLateLoop is true if a background loop has started only after the run had finished watching
	// the idle program, so that the loop's statement was at first mistaken for work on a message.
	hasLateLoop bool
}

// A LateWork is a publish, statement or HTTP request that a program has made after the test had
// declared the program idle. It shows that the test did not wait for long enough.
type LateWork struct {
	// Operation is the publish, statement or HTTP request that the program has made after the test
	// had declared it idle.
	op.Operation
	// Silence is for how long the program had seemed to do nothing before it made the operation.
	Silence time.Duration
}

// Learn gives w a [Learner], so that the run records the program's background queries and delays in
// a [Profile]. The run starts from the earlier findings that [Profile.Lasting] keeps. onLate is
// called when the program first does work after it seemed to be idle.
func (w *Watch) Learn(now time.Time, onLate func()) {
	w.Profile = w.Lasting()
	w.Learner = &Learner{
		Profile:      w.Profile,
		onLate:       onLate,
		began:        now,
		startupNames: map[op.Name]bool{},
		skipped:      map[string]bool{},
	}
}

// recordRequest takes note of a publish, statement or HTTP request that the process t is sending.
// It records how often the statement comes, and whether it belongs to the program's start, to the
// work on a message, or to a background loop.
func (l *Learner) recordRequest(t *Tracker, o op.Operation, now time.Time) {
	if o.Kind == op.Publish {
		if t.isAfterWork() {
			l.LastWork = now
			l.recordLateWork(o, now)
		}
		return
	}
	u := l.shapes[o.Shape]
	// Find out whether the program still makes statements that it has not made before, or only
	// repeats earlier statements.
	switch {
	case u.role == background:
		l.isRepeating = true
	case u.count == 0, o.IsMigration:
		l.lastNewShape = now
		if t.Phase == Starting && u.count == 0 && (o.IsMigration || !l.startupNames[o.Name]) {
			t.watch.Progress = now
			l.startupNames[o.Name] = true
		}
	case now.Sub(l.lastNewShape) > 2*Settling && now.Sub(l.LastWork) > 2*Settling:
		l.isRepeating = true
	}
	if !u.last.IsZero() && !o.IsMigration {
		u.period = max(u.period, now.Sub(u.last))
	}
	u.name = o.Name
	u.last = now
	u.count++
	u.outlastsStart = u.outlastsStart || t.Work != nil
	// Classify the statement as a background query, a part of the start, or work on a message, by
	// what the program is doing at the moment.
	switch {
	case u.role == background:
		// A known background query remains one, even if it comes during the work on a message.
	case l.IsIdle:
		u.role = background
		u.count = 1
		// Earlier uses of the statement, during the start, say nothing about the period of its
		// loop.
		u.period = 0
	case t.Work == nil:
		u.role = atStart
	case t.Phase == Working:
		u.role = inWork
	case t.isAfterWork() && (u.role == inWork || state.IsOutbox(o.Name.Target) && !l.HasPoll()):
		// The program seemed idle, but makes a statement that it otherwise makes for a message, or
		// accesses an outbox table although no polling query is known.
		l.recordLateWork(o, now)
	}
	l.shapes[o.Shape] = u
}

// recordResponse takes note of the response to a successful statement or HTTP request. It records
// what the statement returns when there is no work, and whether this response differs from that. A
// write that changes rows after the process seemed idle is recorded as late work.
func (l *Learner) recordResponse(t *Tracker, o op.Operation, response op.Response, now time.Time) {
	u := l.shapes[o.Shape]
	if u.role == inWork && u.detectLateLoop(t, o, response, now) {
		u.role = background
		u.isSlowPoll = true
		u.idleResponse = &response
		l.hasLateLoop = true
		l.recordLateWork(o, now)
	}
	u.latestResponse = &response
	if u.idleResponse == nil || t.Work == nil {
		u.idleResponse = &response
	}
	rowCountDiffers := response.Rows != u.idleResponse.Rows
	u.hasRowCountChanged = u.hasRowCountChanged || rowCountDiffers
	if u.behavior == constant && (rowCountDiffers || u.showsWork(response)) {
		u.behavior = changed
	}
	// An earlier response was taken for what the statement returns when there is no work. It had
	// more rows than this response, so it had in fact found work.
	if response.Rows < u.idleResponse.Rows {
		u.idleResponse = &response
	}
	l.shapes[o.Shape] = u
	switch {
	case rowCountDiffers && u.mayFindWork() && l.skipped[o.Shape]:
		// A query that the run did not wait for has found work, so the run may have declared the
		// program idle too soon after an earlier message.
		l.recordLateWork(o, now)
	case u.role != background && (o.Kind == op.Write || o.Kind == op.HTTPWrite) && response.Rows > 0:
		l.LastWork = now
		if t.isAfterWork() {
			l.recordLateWork(o, now)
		}
	}
}

// detectLateLoop records a response to a statement that was taken for work on a message. It reports
// whether the statement keeps repeating, with the same response and no effect, long after the
// message was acknowledged. Such a statement belongs to a background loop that started late, as can
// happen on a busy machine.
func (u *usage) detectLateLoop(t *Tracker, o op.Operation, response op.Response, now time.Time) bool {
	isSame := u.latestResponse != nil &&
		response.Rows == u.latestResponse.Rows && response.Digest == u.latestResponse.Digest &&
		(response.Rows == 0 || o.Kind == op.Query)
	u.unchangedCount++
	if !isSame || t.Phase != Working || t.Work.Counts[op.Acknowledgement] == 0 {
		u.unchangedCount = 0
		u.unchangedSince = now
	}
	return u.unchangedCount >= 2 && now.Sub(u.unchangedSince) > 2*ShortPeriod
}

// isAfterWork reports whether the process has handled a message, and the test has since declared
// the process idle.
func (t *Tracker) isAfterWork() bool { return t.Work != nil && t.Phase == Idle }

// recordLateWork stores o in l.Late and calls l.onLate, if o is the first statement or call that
// the program has made after it seemed to be idle.
func (l *Learner) recordLateWork(o op.Operation, now time.Time) {
	if l.Late == nil {
		l.Late = &LateWork{o, now.Sub(l.idleSince)}
		l.onLate()
	}
}

// recordIdle is called when the run declares the process t idle. It notes which background queries
// the run has not waited for, and classifies each query whose response has changed as an outbox
// relay's poll or as a query that only observes, such as one for statistics. A poll that the run has
// waited for in vain becomes a statement of the start.
func (l *Learner) recordIdle(t *Tracker) {
	l.idleSince = t.Last
	polls := l.polls()
	for shape, u := range l.shapes {
		switch isAwaited := slices.Contains(polls, shape); {
		case isAwaited && u.mayBeOfStart():
			u.role = atStart
			l.shapes[shape] = u
		case u.role == background:
			l.skipped[shape] = l.skipped[shape] || !isAwaited
			l.shapes[shape] = u.whenIdle()
		}
	}
}

// HasSettled reports whether a program has finished initializing: twice [Settling] has passed both
// since the time ready, at which the program became ready, and since the program last made a
// migration or a statement that it had not made before.
func (l *Learner) HasSettled(ready, now time.Time) bool {
	return min(now.Sub(ready), now.Sub(l.lastNewShape)) > 2*Settling
}

// AdoptPolls reports whether a program that is still starting has stopped making new statements,
// and only repeats statements that it has already made. If so, AdoptPolls records the statements
// that repeat at intervals of at least [Settling] as polls for which each run must wait.
func (l *Learner) AdoptPolls() bool {
	for shape, u := range l.shapes {
		if l.isRepeating && u.count > 1 && u.period >= Settling {
			u.role = background
			u.isSlowPoll = true
			l.shapes[shape] = u
		}
	}
	return l.isRepeating
}

// Window returns for how long to watch the program after it has done work although it seemed idle
// (late work), in order to find the loop that has done the work. It returns 0 if watching would
// show nothing new, because the late work was a publish, or the loop is already known. l.Late must
// not be nil.
//
// If the work came from a loop, the loop's period is at most the age of the program, so the result
// is somewhat longer than that age. The loop will go on polling without finding anything. Once the
// program does no work for that long, the statements that it has made meanwhile are the loop's
// polls.
func (l *Learner) Window(now time.Time) time.Duration {
	if l.Late.Kind == op.Publish || l.hasSkippedLoop() {
		return 0
	}
	return now.Sub(l.began)*5/4 + ShortPeriod
}

// hasSkippedLoop reports whether a known background loop explains why the program has done work
// after it seemed idle: either a background query that the run did not wait for has found work, or
// a loop has started late.
func (l *Learner) hasSkippedLoop() bool {
	for shape, isSkipped := range l.skipped {
		if isSkipped && l.shapes[shape].mayFindWork() {
			return true
		}
	}
	return l.hasLateLoop
}

// Conclude returns a new [Profile], with which runs also wait for the work that the program has
// done after it seemed idle. The caller has watched the program for the duration window, the result
// of [Learner.Window], from the time since on.
//
// Each statement that the program made during that time becomes a poll for which runs must wait. If
// no background loop explains the late work, the program is taken to work from a timer or queue in
// memory, and the new profile makes runs wait for a longer silence.
func (l *Learner) Conclude(window time.Duration, since time.Time) *Profile {
	hasLoop := window == 0 && l.hasSkippedLoop()
	for shape, u := range l.shapes {
		if u.role != background && window > 0 && u.last.After(since) {
			u.role = background
			u.isSlowPoll = true
			u.period = min(u.period, window)
			u.idleResponse = u.latestResponse
			hasLoop = true
			l.shapes[shape] = u
		}
	}
	learned := l.Lasting()
	if !hasLoop {
		learned.lag = max(l.Late.Silence, 2*learned.lag)
	}
	return learned
}
