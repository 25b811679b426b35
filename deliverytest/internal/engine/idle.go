package engine

import (
	"cmp"
	"fmt"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/idle"
	"github.com/deliverylint/deliverylint/deliverytest/internal/judge"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/plan"
)

// This file waits until a process has done something, or has become idle. Package idle defines what
// idle means. A wait that runs out of time ends the run with an error, and never counts as a
// success.

// waitFor polls missing until it returns "". Any other text says what process p has yet to do, such
// as "finish an operation", and appears in the message of a timeout. An error from missing ends the
// run. waitFor returns errEnded if p ends first. It has no time limit of its own, since [run.await]
// limits the call in which it runs. The caller must not hold run.mu.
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

// awaitIdle blocks until process p is idle: no operation is under way, its polls find nothing, its
// messages are acknowledged, and it has been silent for the time that quiet returns. quiet is
// called with run.mu held. If p has got SIGTERM, awaitIdle instead waits for p to exit, and kills p
// if that takes too long. The caller must not hold run.mu.
func (p *Process) awaitIdle(quiet func() time.Duration) error {
	r := p.run
	return p.waitFor(func() (poll string, err error) {
		r.mu.Lock()
		event := p.Events
		isBusy := p.IsBusy() || p.sideTasks > 0 || r.turn != p
		wasAcknowledged := p.Acknowledged == p.Events
		isStopping := !p.signalled.IsZero()
		if isStopping && !p.hasEnded() && time.Since(p.signalled) > r.watch.Patience() {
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
		if poll != "" && wasAcknowledged {
			// The process has done nothing since the brokers last confirmed that all of its
			// messages are acknowledged, so there is no need to check that again.
			return poll, nil
		}
		if what, err := p.askBrokers(op.Consumer.Unacknowledged); what != "" || err != nil {
			return what, err
		}
		if poll == "" {
			if what, err := p.askBrokers(p.skipDelay); what != "" || err != nil {
				return what, err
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

// askBrokers returns the first thing that process p must still do for its messages, according to ask,
// and shortens the wait for that broker. It returns "" if ask returns "" for each broker. The caller
// must not hold run.mu.
func (p *Process) askBrokers(ask func(op.Consumer) (string, error)) (string, error) {
	for _, l := range p.linksTo(isBroker) {
		if what, err := ask(l.consumer); err != nil {
			return "", fmt.Errorf("asking %s about its messages: %w", l.backend.Name, err)
		} else if what != "" {
			p.run.locked(func() { p.owed = what })
			return what, p.shortenWait(l)
		}
	}
	return "", nil
}

// skipDelay makes the next delayed message for process p due, if the broker of c has one, and returns
// what p must do for it. The caller must not hold run.mu.
//
// A message that has failed more often than the faults explain may be waiting for a lease, such as
// the lease of a crashed process. In production, the lease would end during the delays that the test
// skips. So skipDelay then shifts the stored timestamps, once for each message that the test sends.
func (p *Process) skipDelay(c op.Consumer) (string, error) {
	delayer, ok := c.(op.Delayer)
	if !ok {
		return "", nil
	}
	what, err := delayer.Delayed()
	if what == "" || err != nil {
		return "", err
	}
	r := p.run
	r.mu.Lock()
	w := p.work
	isFaultOver := r.faults.IsInjected() && !r.faults.IsDown()
	hasUnexplainedFailure := w.requeues > max(1, r.faults.Failures())
	awaitsLease := isFaultOver && hasUnexplainedFailure && !w.hasAwaitedLease
	w.hasAwaitedLease = w.hasAwaitedLease || awaitsLease
	r.mu.Unlock()
	if awaitsLease {
		err = r.shiftTimes(anHour)
	}
	return what, cmp.Or(err, delayer.SkipDelay())
}

// waitAfterFailure returns for how long to watch a process whose handling of w has ended with err,
// before the process can count as idle. That is 0 unless a request has failed.
//
// A failure makes the response come early. The handler may already have given a message to a
// producer that sends in the background, and that publish comes before the response in the
// fault-free run. So the test waits half as long again as the publish took there, from the start of
// its request, plus the given margin.
func (r *run) waitAfterFailure(w *work, err error, margin time.Duration) time.Duration {
	if err == nil || w.IsRelay || r.Method != plan.Requests || r.faultFree.sendDelay == 0 {
		return 0
	}
	return r.faultFree.sendDelay*3/2 + margin
}

// shortenWait saves real waiting time after a fault, while process p has not acknowledged its
// message. If p has fallen silent, it lets the acknowledgement timeout of the given brokers expire.
// If p seems to wait for a lease, it shifts the stored timestamps so that leases end.
// [idle.Tracker.Hurry] decides both. The caller must not hold run.mu.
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

// shortenWaitOfCall makes stored leases end early, with [Process.shortenWait], for the process that
// is running, if that process is in an in-process handler or has not yet responded to a request.
// Such a process may be retrying until a stored lease ends. The caller must not hold run.mu.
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

// awaitSettling waits until a program that has just become ready has finished the statements that
// it makes as it starts, but at most for a quarter of the timeout. It reports whether p is still
// alive. The run must be learning the program's background queries. The caller must not hold
// run.mu.
func (p *Process) awaitSettling() bool {
	r, ready := p.run, time.Now()
	p.sleepWhile(func() bool {
		return !r.watch.Learner.HasSettled(ready, time.Now()) && time.Since(ready) < r.watch.Timeout/4
	})
	return !p.is(idle.Ended)
}

// actsInTime watches process p, which was found to be idle. It returns true as soon as p ends or
// makes another operation, such as a statement or a publish. It returns false once p has been
// silent for so long that no more work is expected; see [idle.Watch.Patience]. The caller must not
// hold run.mu.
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

// sleepWhile blocks until condition returns false, or process p has ended. It calls condition with
// run.mu held, so its own caller must not hold run.mu.
func (p *Process) sleepWhile(condition func() bool) {
	holds := func() bool {
		p.run.mu.Lock()
		defer p.run.mu.Unlock()
		return condition()
	}
	for holds() && p.sleep(pollInterval) {
	}
}
