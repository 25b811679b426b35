package engine

import (
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/idle"
	"github.com/deliverylint/deliverylint/deliverytest/internal/judge"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// This file interleaves the two processes of a race, in the same way each time. Each of the two is
// the other's rival.
//
// Only the process that has the turn makes operations. The first process has the turn up to the
// operation at which the fault pauses it. From then on, a process keeps the turn until it cannot go
// on without its rival: it has finished its work, the database says that it waits for a lock, or it
// has repeated one operation many times, as a process does that polls for a lock.
//
// These three cases do not depend on how long anything takes. A statement that has waited for a
// lock resumes during the rival's turn. Each operation therefore first waits until such a statement
// has finished or is blocked again.
//
// A program may also wait in a way that the engine cannot see, as for a lock on a server in its
// Routes. The second process therefore also loses its turn if it has got its message, and is then
// silent for long.

// repeatsPerTurn is how often a process in a race may repeat one request before the other process
// gets to run. A process that repeats a request so often may be polling for a lock that the other
// process holds.
const repeatsPerTurn = 12

// interleave runs a race: process a works on first, such as a message, until the fault pauses it,
// process b then begins on second, and the two take turns until both have finished. It returns the
// errors of the two handlers, and the problem of the run.
//
// If a finishes without reaching the fault, the run ends with an error, unless mayMiss is true. In
// that case b simply does its work after a. The caller must not hold run.mu.
func (r *run) interleave(a, b *Process, first, second *work, mayMiss bool) (handlerErrs [2]error, err error) {
	r.locked(func() { r.rivals = []*Process{a, b} })
	calls := [2]*call{r.begin(a, first)}
	for delay := time.Duration(0); r.err() == nil; time.Sleep(delay) {
		r.mu.Lock()
		p, rival := r.turn, r.rivalOf(r.turn)
		works := p.Phase == idle.Working
		rivalWorks := rival.Phase == idle.Working
		isSilent := p.IsStandby && second.hasArrived && time.Since(p.Last) > r.watch.Timeout/2+r.watch.Slack()
		r.mu.Unlock()
		delay = min(delay+200*time.Microsecond, 10*time.Millisecond)
		switch {
		case p == b && calls[1] == nil:
			// The second process may run for the first time, so begin its work.
			calls[1] = r.begin(b, second)
		case !works && calls[1] == nil && !mayMiss: // the first process has finished without being paused
			return handlerErrs, r.giveUp(judge.Unreached, r.faults.Missed())
		case !works && calls[1] == nil:
			// The first process has finished unpaused, as mayMiss allows.
			r.locked(func() {
				r.faults.Skip()
				r.turn = b
			})
		case !works && !rivalWorks: // both processes have finished
			return r.endRace(calls)
		case r.checkTime(calls[0], 2) != nil: // the race has timed out, which ends the loop
		case !works: // only the rival has work left
			r.handOver(p, "")
		case rivalWorks && r.isBlocked(p):
			r.handOver(p, "waits for a lock")
		case rivalWorks && isSilent:
			r.handOver(p, "waits for something")
		}
	}
	return handlerErrs, r.err()
}

// endRace waits for the two calls of a race whose processes have both finished their work, and
// returns the errors of the calls. The caller must not hold run.mu.
func (r *run) endRace(calls [2]*call) (handlerErrs [2]error, err error) {
	for i, c := range calls {
		if err := r.await(c); err != nil {
			return handlerErrs, err
		}
		handlerErrs[i] = c.err
	}
	r.locked(func() { r.rivals = nil })
	return handlerErrs, nil
}

// handOver pauses process p and lets the other process of the race run, if p is still the running
// process. why says in the trace what p waits for. The caller must not hold run.mu.
func (r *run) handOver(p *Process, why string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.turn == p {
		r.trace.Waits(p.name, why)
		r.giveTurn(r.rivalOf(p))
	}
}

// isBlocked asks the database whether a statement of process p is waiting for a lock. If the
// question fails, isBlocked ends the run. The caller must not hold run.mu.
func (r *run) isBlocked(p *Process) bool {
	var sessions []op.Session
	r.locked(func() {
		for s := range p.sessions {
			sessions = append(sessions, s)
		}
	})
	for _, s := range sessions {
		isBlocked, err := s.IsBlocked()
		if err != nil {
			r.giveUp(judge.Misuse, err.Error())
		}
		if isBlocked {
			return true
		}
	}
	return false
}

// deleteLock deletes the named lock, such as a Redis key that process p holds, on each server that
// has such locks, through the proxies in links. The caller must not hold run.mu.
func (p *Process) deleteLock(lock string, links []*link) {
	for _, l := range links {
		if c, ok := l.Client.(op.Locker); ok {
			if err := c.Release(lock); err != nil {
				p.Refuse("removing a lock in " + l.backend.Name + ": " + err.Error())
			}
		}
	}
}

// giveTurn makes p the one process whose requests the proxies forward, and wakes the requests that
// have been waiting for that. The caller holds run.mu.
func (r *run) giveTurn(p *Process) {
	r.turn = p
	// The time for which p has waited is no silence that could make it count as idle.
	p.Acts(time.Now())
	r.changed.Broadcast()
}

// yieldIfSpinning pauses process p and lets the other process of a race run after each
// repeatsPerTurn repeats of one request, since p may be polling for a lock that the other process
// holds. count is how often p has made the request so far. The caller holds run.mu.
func (r *run) yieldIfSpinning(p *Process, count int) {
	rival := r.rivalOf(p)
	if count%repeatsPerTurn == 0 && r.turn == p && rival != nil && rival.Phase == idle.Working {
		r.giveTurn(rival)
	}
}

// rivalOf returns the process that races with p, or nil outside a race. The caller holds run.mu.
func (r *run) rivalOf(p *Process) *Process {
	for _, other := range r.rivals {
		if other != p {
			return other
		}
	}
	return nil
}
