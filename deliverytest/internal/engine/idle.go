package engine

import (
	"fmt"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/idle"
	"github.com/deliverylint/deliverylint/deliverytest/internal/judge"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// This file waits for a process. Package idle says what for. Time ends a wait only with a failure.

// waitFor calls missing until that names nothing which p has yet to do. [run.await] limits the time.
func (p *Process) waitFor(missing func() (string, error)) error {
	for delay := time.Millisecond; ; delay = min(2*delay, 2*pollInterval) {
		what, err := missing()
		if err != nil && !p.is(idle.Ended) {
			return p.run.giveUp(judge.Misuse, err.Error())
		}
		p.run.locked(func() { p.missing = what })
		if what == "" && err == nil {
			return nil
		}
		if !p.sleep(delay) {
			return errEnded
		}
	}
}

// awaitIdle returns when p is at rest. quiet, which is called with run.mu held, says how long it must have been silent.
func (p *Process) awaitIdle(quiet func() time.Duration) error {
	r, brokers := p.run, p.linksTo(isBroker)
	return p.waitFor(func() (poll string, err error) {
		r.mu.Lock()
		event := p.Events
		isBusy := p.IsBusy() || r.turn != p
		wasAcknowledged := p.Acknowledged == p.Events
		isStopping := !p.signalled.IsZero()
		if isStopping && p.Phase != idle.Ended && time.Since(p.signalled) > r.watch.Patience() {
			r.trace.Event(p.name, "is killed, since it has not stopped", "")
			p.end()
		}
		r.mu.Unlock()
		if isStopping {
			return "stop", nil
		}
		if isBusy {
			return "finish an operation", nil
		}
		isBlocked := p.IsStandby && r.isBlocked(p)
		r.locked(func() { poll = p.AwaitedPoll(isBlocked, time.Now()) })
		if poll != "" && wasAcknowledged { // this spares the broker a question
			return poll, nil
		}
		for _, l := range brokers {
			if what, err := l.consumer.Unacknowledged(); err != nil {
				return "", fmt.Errorf("asking %s about its messages: %w", l.backend.Name, err)
			} else if what != "" {
				return what, p.shortenWait(l)
			}
		}
		r.mu.Lock()
		defer r.mu.Unlock()
		p.Acknowledged = event
		if poll == "" && !p.BecomesIdle(event, quiet(), time.Now()) {
			return "stop making operations", nil
		}
		return poll, nil
	})
}

// hurry lets the time pass that p waits for after a fault, while it has not settled a message on the given brokers.
func (p *Process) shortenWait(brokers ...*link) error {
	var expire, shift bool
	p.run.locked(func() { expire, shift = p.Hurry(time.Now()) })
	if expire {
		for _, l := range brokers {
			l.consumer.Expire()
		}
	}
	if shift {
		return p.run.shiftTimes(anHour)
	}
	return nil
}

// hurryCall does so for a function that has not returned, or a request that has no answer.
func (r *run) shortenWaitOfCall() error {
	r.mu.Lock()
	p := r.turn
	isDue := p != nil && p.Phase == idle.Working && p.work.Delivery == nil &&
		p.work.Counts[op.Acknowledgement] == 0 && !p.work.HasPolled()
	r.mu.Unlock()
	if !isDue {
		return nil
	}
	return p.shortenWait()
}

// awaitSettling returns when a program that is ready, in a run that learns, has made the statements of its start. It reports whether p is alive.
func (p *Process) awaitSettling() bool {
	r, ready := p.run, time.Now()
	p.sleepWhile(func() bool {
		return !r.watch.Learner.HasSettled(ready, time.Now()) && time.Since(ready) < r.watch.Timeout/4
	})
	return !p.is(idle.Ended)
}

// actsInTime reports whether p, which was found to be at rest, ends or makes a step within the patience of its run.
func (p *Process) actsInTime() bool {
	for p.sleep(pollInterval) {
		p.run.mu.Lock()
		hasActed := p.Events != p.Acknowledged
		isOverdue := time.Since(p.Last) > p.run.watch.Patience()
		p.run.mu.Unlock()
		if hasActed || isOverdue {
			return hasActed
		}
	}
	return true
}

// sleepWhile blocks until condition is false, or p has ended. It calls condition with run.mu held.
func (p *Process) sleepWhile(condition func() bool) {
	holds := func() bool {
		p.run.mu.Lock()
		defer p.run.mu.Unlock()
		return condition()
	}
	for holds() && p.sleep(pollInterval) {
	}
}
