package idle

import (
	"slices"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/state"
)

// A Learner tells the statements that a program makes for a message from those that it makes anyway.
//
// The undisturbed runs have one. They watch the idle program for a second before the
// first message, which shows each loop with such a period. A slower loop, or work that goes
// on from memory, shows later: these runs stay alive during the test, and note any work after
// their end. The test then finds out what it has missed, and begins again.
type Learner struct {
	// IsIdle is set while the program is known to be idle, so that all it does is routine.
	IsIdle bool
	// Late is the first work after the program seemed to be done, and LastWork the time of the latest.
	Late     *LateWork
	LastWork time.Time

	*Profile
	onLate func()
	began  time.Time
	// novelty is the time of the last statement with a new shape, and isRepeating reports whether the program has gone on without one.
	lastNewShape time.Time
	isRepeating  bool
	// names holds those of the statements at the start.
	startupNames map[op.Name]bool
	// skipped holds the routines that the run has once ended without.
	skipped map[string]bool
	// idleSince is the time of the last step before the run has last ended a message.
	idleSince time.Time
	// hasLateLoop reports whether a loop has begun only after the program was watched.
	hasLateLoop bool
}

// A LateWork is something that a program has done when it seemed to be at rest.
type LateWork struct {
	op.Operation
	// Silence is the time since the last step that was waited for.
	Silence time.Duration
}

// Learn makes w learn, from the lasting part of its habits on. onLate is called for the first late work.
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

// sees records a publish or a statement.
func (l *Learner) recordRequest(t *Tracker, o op.Operation, now time.Time) {
	if o.Kind == op.Publish {
		if t.isAfterWork() {
			l.LastWork = now
			l.recordLateWork(o, now)
		}
		return
	}
	u := l.shapes[o.Shape]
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
	switch {
	case u.role == background:
	case l.IsIdle:
		u.role = background
		u.count = 1
		u.period = 0 // its use at the start says nothing about its period
	case t.Work == nil:
		u.role = atStart
	case t.Phase == Working:
		u.role = inWork
	case t.isAfterWork() && (u.role == inWork || state.IsOutbox(o.Name.Target) && !l.HasPoll()):
		l.recordLateWork(o, now)
	}
	l.shapes[o.Shape] = u
}

// seesResponse records the answer to a statement that has succeeded.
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
	if response.Rows < u.idleResponse.Rows { // it was first seen when it found work
		u.idleResponse = &response
	}
	l.shapes[o.Shape] = u
	switch {
	case rowCountDiffers && u.mayFindWork() && l.skipped[o.Shape]: // an earlier message may have ended too soon
		l.recordLateWork(o, now)
	case u.role != background && (o.Kind == op.Write || o.Kind == op.HTTPWrite) && response.Rows > 0:
		l.LastWork = now
		if t.isAfterWork() {
			l.recordLateWork(o, now)
		}
	}
}

// isLoop is told the answer to a step. It reports whether that goes on without an effect, long after the acknowledgement.
// It then belongs to a loop that has started late, as on a busy machine.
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

// isAfterWork reports whether the process is taken to be done with a message.
func (t *Tracker) isAfterWork() bool { return t.Work != nil && t.Phase == Idle }

func (l *Learner) recordLateWork(o op.Operation, now time.Time) {
	if l.Late == nil {
		l.Late = &LateWork{o, now.Sub(l.idleSince)}
		l.onLate()
	}
}

func (l *Learner) recordIdle(t *Tracker) {
	l.idleSince = t.Last
	polls := l.polls()
	for shape, u := range l.shapes {
		if u.role == background {
			l.skipped[shape] = l.skipped[shape] || !slices.Contains(polls, shape)
			l.shapes[shape] = u.whenIdle()
		}
	}
}

// HasSettled reports whether a program that has been ready since the given time has since been for long enough without a new statement.
func (l *Learner) HasSettled(ready, now time.Time) bool {
	return min(now.Sub(ready), now.Sub(l.lastNewShape)) > 2*Settling
}

// AdoptPolls reports whether a program that is starting only repeats itself. It then takes those statements for its polls.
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

// Window returns for how long to watch the program after its late work, or 0 if that would show nothing new.
//
// If the work came from a loop, the loop has a period of at most the age of the program, and will
// go on without finding anything. So the statements of the first such window without work are its polls.
func (l *Learner) Window(now time.Time) time.Duration {
	if l.Late.Kind == op.Publish || l.hasSkippedLoop() {
		return 0
	}
	return now.Sub(l.began)*5/4 + ShortPeriod
}

// hasSkippedLoop reports whether a loop that was not waited for has found work, or has begun late.
func (l *Learner) hasSkippedLoop() bool {
	for shape, isSkipped := range l.skipped {
		if isSkipped && l.shapes[shape].mayFindWork() {
			return true
		}
	}
	return l.hasLateLoop
}

// Conclude returns the habits that explain the late work, given the window and the time at which the last one has begun.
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
