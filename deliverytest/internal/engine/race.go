package engine

import (
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/idle"
	"github.com/deliverylint/deliverylint/deliverytest/internal/judge"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// This file interleaves two processes, in the same way each time.
//
// Only the process whose turn it is makes steps. The first has it up to the step of the fault.
// From then on, a process keeps the turn until it cannot go on without the other:
//
//   - it has returned;
//   - the database says that it waits for a lock;
//   - it has repeated a step many times, as one does that polls for a lock.
//
// These cases do not depend on how long something takes. A statement that has waited for a lock resumes
// during the other's turn, so each step first waits until that one is done or waits again.
//
// A program may also wait in a way that nothing shows, as for a lock on a server in its Routes. So the
// second one loses its turn if it has got its message, and is then silent for long.

// repetitions is the number of times that a process may make one step in a turn.
const repeatsPerTurn = 12

// interleave lets a do first and b second, and returns their refusals. If mayMiss is set,
// a may end without the step of the fault, and b then follows it.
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
		case p == b && calls[1] == nil: // the second process has its first turn
			calls[1] = r.begin(b, second)
		case !works && calls[1] == nil && !mayMiss: // the first process has finished without being paused
			return handlerErrs, r.giveUp(judge.Unreached, r.faults.Missed())
		case !works && calls[1] == nil: // the pause was optional, so the second process just follows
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

// endRace waits for the calls of processes that no longer work.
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

// handOver gives the turn of p to its rival.
func (r *run) handOver(p *Process, why string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.turn == p {
		r.trace.Waits(p.name, why)
		r.giveTurn(r.rivalOf(p))
	}
}

// isBlocked reports whether a request of p waits for a lock.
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

// deleteLock deletes a lock that p holds, on each server of the links that has such locks.
func (p *Process) deleteLock(lock string, links []*link) {
	for _, l := range links {
		if c, ok := l.Client.(op.Locker); ok {
			if err := c.Release(lock); err != nil {
				p.Refuse("removing a lock in " + l.backend.Name + ": " + err.Error())
			}
		}
	}
}

// The callers of the remaining methods hold r.mu.

func (r *run) giveTurn(p *Process) {
	r.turn = p
	r.changed.Broadcast()
}

// yieldIfSpinning gives the turn of p to its rival after every so many repeats of one operation,
// since p may be polling for a lock that the rival holds. count is the number of repeats so far.
func (r *run) yieldIfSpinning(p *Process, count int) {
	rival := r.rivalOf(p)
	if count%repeatsPerTurn == 0 && r.turn == p && rival != nil && rival.Phase == idle.Working {
		r.giveTurn(rival)
	}
}

// rivalOf returns nil outside a race.
func (r *run) rivalOf(p *Process) *Process {
	for _, other := range r.rivals {
		if other != p {
			return other
		}
	}
	return nil
}
