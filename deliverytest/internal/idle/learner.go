package idle

import (
	"slices"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/result"
	"github.com/deliverylint/deliverylint/deliverytest/internal/step"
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

	*Habits
	onLate func()
	began  time.Time
	// novelty is the time of the last statement with a new shape, and isRepeating reports whether the program has gone on without one.
	novelty     time.Time
	isRepeating bool
	// names holds those of the statements at the start.
	names map[string]bool
	// skipped holds the routines that the run has once ended without.
	skipped map[string]bool
	// rested is the time of the last step before the run has last ended a message.
	rested time.Time
	// hasLateLoop reports whether a loop has begun only after the program was watched.
	hasLateLoop bool
}

// A LateWork is something that a program has done when it seemed to be at rest.
type LateWork struct {
	step.Step
	// Silence is the time since the last step that was waited for.
	Silence time.Duration
}

// Learn makes w learn, from the lasting part of its habits on. onLate is called for the first late work.
func (w *Watch) Learn(now time.Time, onLate func()) {
	w.Habits = w.Lasting()
	w.Learner = &Learner{Habits: w.Habits, onLate: onLate, began: now, names: map[string]bool{}, skipped: map[string]bool{}}
}

// sees records a publish or a statement.
func (l *Learner) sees(t *Tracker, s step.Step, now time.Time) {
	if s.Kind == step.Publish {
		if t.isAfterWork() {
			l.LastWork = now
			l.noteLate(s, now)
		}
		return
	}
	u := l.shapes[s.Shape]
	switch {
	case u.role == routine:
		l.isRepeating = true
	case u.count == 0, s.IsSchemaWork:
		l.novelty = now
		if t.Phase == Starting && u.count == 0 && (s.IsSchemaWork || !l.names[s.Name]) {
			t.watch.Progress, l.names[s.Name] = now, true
		}
	case now.Sub(l.novelty) > 2*Settling && now.Sub(l.LastWork) > 2*Settling:
		l.isRepeating = true
	}
	if !u.last.IsZero() && !s.IsSchemaWork {
		u.period = max(u.period, now.Sub(u.last))
	}
	u.name, u.last = s.Name, now
	u.count++
	switch {
	case u.role == routine:
	case l.IsIdle:
		u.role, u.count, u.period = routine, 1, 0 // its use at the start says nothing about its period
	case t.Work == nil:
		u.role = atStart
	case t.Phase == Working:
		u.role = inWork
	case t.isAfterWork() && (u.role == inWork || result.IsOutbox(s.Name) && !l.HasPoll()):
		l.noteLate(s, now)
	}
	l.shapes[s.Shape] = u
}

// seesAnswer records the answer to a statement that has succeeded.
func (l *Learner) seesAnswer(t *Tracker, s step.Step, a step.Answer, now time.Time) {
	u := l.shapes[s.Shape]
	if u.role == inWork && u.isLoop(t, s, a, now) {
		u.role, u.isSlowPoll, u.idle, l.hasLateLoop = routine, true, &a, true
		l.noteLate(s, now)
	}
	u.latest = &a
	if u.idle == nil || t.Work == nil {
		u.idle = &a
	}
	isCounted := a.Rows != u.idle.Rows
	u.hasCounted = u.hasCounted || isCounted
	if u.finding == constant && (isCounted || u.showsWork(a)) {
		u.finding = changed
	}
	if a.Rows < u.idle.Rows { // it was first seen when it found work
		u.idle = &a
	}
	l.shapes[s.Shape] = u
	switch {
	case isCounted && u.mayFindWork() && l.skipped[s.Shape]: // an earlier message may have ended too soon
		l.noteLate(s, now)
	case u.role != routine && (s.Kind == step.Write || s.Kind == step.Send) && a.Rows > 0:
		l.LastWork = now
		if t.isAfterWork() {
			l.noteLate(s, now)
		}
	}
}

// isLoop is told the answer to a step. It reports whether that goes on without an effect, long after the acknowledgement.
// It then belongs to a loop that has started late, as on a busy machine.
func (u *usage) isLoop(t *Tracker, s step.Step, a step.Answer, now time.Time) bool {
	isSame := u.latest != nil && a.Rows == u.latest.Rows && a.Digest == u.latest.Digest && (a.Rows == 0 || s.Kind == step.Query)
	if u.futile++; !isSame || t.Phase != Working || t.Work.Counts[step.Acknowledgement] == 0 {
		u.futile, u.futileSince = 0, now
	}
	return u.futile >= 2 && now.Sub(u.futileSince) > 2*ShortPeriod
}

// isAfterWork reports whether the process is taken to be done with a message.
func (t *Tracker) isAfterWork() bool { return t.Work != nil && t.Phase == Resting }

func (l *Learner) noteLate(s step.Step, now time.Time) {
	if l.Late == nil {
		l.Late = &LateWork{s, now.Sub(l.rested)}
		l.onLate()
	}
}

func (l *Learner) seesRest(t *Tracker) {
	l.rested = t.Last
	polls := l.polls()
	for shape, u := range l.shapes {
		if u.role == routine {
			l.skipped[shape] = l.skipped[shape] || !slices.Contains(polls, shape)
			l.shapes[shape] = u.atRest()
		}
	}
}

// HasSettled reports whether a program that has been ready since the given time has since been for long enough without a new statement.
func (l *Learner) HasSettled(ready, now time.Time) bool {
	return min(now.Sub(ready), now.Sub(l.novelty)) > 2*Settling
}

// AdoptPolls reports whether a program that is starting only repeats itself. It then takes those statements for its polls.
func (l *Learner) AdoptPolls() bool {
	for shape, u := range l.shapes {
		if l.isRepeating && u.count > 1 && u.period >= Settling {
			u.role, u.isSlowPoll = routine, true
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
	if l.Late.Kind == step.Publish || l.hasSkippedLoop() {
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
func (l *Learner) Conclude(window time.Duration, since time.Time) *Habits {
	hasLoop := window == 0 && l.hasSkippedLoop()
	for shape, u := range l.shapes {
		if u.role != routine && window > 0 && u.last.After(since) {
			u.role, u.isSlowPoll, u.period, u.idle, hasLoop = routine, true, min(u.period, window), u.latest, true
			l.shapes[shape] = u
		}
	}
	learned := l.Lasting()
	if !hasLoop {
		learned.lag = max(l.Late.Silence, 2*learned.lag)
	}
	return learned
}
