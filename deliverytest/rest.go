package deliverytest

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/broker"
	"github.com/deliverylint/deliverylint/deliverytest/internal/command"
	"github.com/deliverylint/deliverylint/deliverytest/internal/postgres"
	"github.com/deliverylint/deliverylint/deliverytest/internal/result"
)

// This file decides when a program has done its work, since no call returns to say so.
//
// A program is at rest when the handler has returned, each message is acknowledged, no step
// is under way, and each poll has found nothing since the last step. These are events, so a
// slow machine only delays them. Time ends a wait only with a failure.
//
// One kind of program offers no such event: that which works on after its acknowledgement.
// The undisturbed runs measure for how long. Silence must then do, and the test says so.

const (
	pollInterval = 20 * time.Millisecond
	// reaction is the time that a program gets to do what it does at once.
	reaction = 300 * time.Millisecond
	// maxSteps ends a loop that has no pause.
	maxSteps = 5000
)

// The callers of the next four methods hold run.mu.

// stir records that p has done something that may lead to more.
func (p *Process) stir() { p.stirs, p.stirred = p.stirs+1, time.Now() }

// advance also records that the run has got further, and is not going round in circles.
func (p *Process) advance() {
	p.stir()
	p.run.progress = p.stirred
}

// slack returns how much longer than usual the program may be silent: its loops are slow, or it backs off.
func (r *run) slack() time.Duration {
	if !r.isProgram() {
		return 0
	}
	return 2*r.habits.period() + 2*r.habits.lag + 3*r.fault.backoff
}

// patience returns the time after which silence confirms a wrong result.
func (r *run) patience() time.Duration {
	if r.fault.isStranded { // a loop that the test has not seen may free its row
		return r.timeLimit() + r.slack()
	}
	return r.timeLimit()/4 + r.slack()
}

// sleep reports whether p is still alive after the given time.
func (p *Process) sleep(d time.Duration) bool { return !closesWithin(p.ctx.Done(), d) }

// waitFor calls missing until that names nothing which p has yet to do. [run.await] limits the time.
func (p *Process) waitFor(missing func() (string, error)) error {
	for delay := time.Millisecond; ; delay = min(2*delay, 2*pollInterval) {
		what, err := missing()
		if err != nil && !p.is(ended) {
			return p.run.giveUp(misuse, err.Error())
		}
		p.run.mu.Lock()
		p.missing = what
		p.run.mu.Unlock()
		if what == "" && err == nil {
			return nil
		}
		if !p.sleep(delay) {
			return errEnded
		}
	}
}

// attend gives a program the message of w, unless an earlier process has had it, and waits for its rest.
func (r *run) attend(p *Process, w *work) error {
	if !w.isRelay && !w.isGiven {
		if err := p.waitFor(p.closedPort); err != nil {
			return err
		}
		r.mu.Lock()
		w.isGiven, w.hasArrived = true, true // unless the handler then waits for a subscription
		p.advance()
		r.mu.Unlock()
		w.refusal = r.answer(p, w, p.handle(p.ctx, w.message))
		if r.fault.isOvertaken && r.fault.message == w.message && w.refusal == nil {
			w.refusal = r.overtake(p, w.message+1)
		}
	}
	if err := p.waitFor(p.unfinished); err != nil && p.isStandby { // nobody else reads its broker
		return err
	}
	return w.refusal
}

func (p *Process) closedPort() (string, error) {
	if i := slices.IndexFunc(p.ports, func(port int) bool { return !command.IsOpen(port) }); i >= 0 {
		return fmt.Sprintf("accept connections on the port %d", p.ports[i]), nil
	}
	return "", nil
}

// answer records the result of the handler for a program, and returns what the client has seen.
func (r *run) answer(p *Process, w *work, err error) error {
	r.mu.Lock()
	isRequest, hasEnded := w.delivery == nil, p.phase == ended
	if p.advance(); err != nil && !hasEnded {
		r.story.event(p, "answers with the error: "+result.Short(err.Error()), "")
	}
	r.mu.Unlock()
	if err != nil || !isRequest || hasEnded {
		return err
	}
	if r.admit(p, step{name: acknowledgement, text: "answers with a success", isAck: true}) == postgres.Cut && r.fault.step == acknowledgement {
		return errEnded
	}
	return nil
}

// overtake sends a further message once the step of the fault is held.
func (r *run) overtake(p *Process, message int) error {
	err := p.waitFor(func() (string, error) {
		r.mu.Lock()
		defer r.mu.Unlock()
		if !r.fault.isHit {
			return "make the step " + r.fault.step, nil
		}
		r.story.event(p, r.gets(message), "")
		return "", nil
	})
	if err == nil {
		err = p.handle(p.ctx, message)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.fault.isOvertaken = false
	p.advance()
	return err
}

// unfinished returns what p must do to be at rest, or "".
func (p *Process) unfinished() (string, error) {
	r := p.run
	r.mu.Lock()
	stirs, isBusy, wasSettled := p.stirs, p.busy > 0 || r.turn != p, p.settled == p.stirs
	r.mu.Unlock()
	if isBusy {
		return "finish a step", nil
	}
	isBlocked := p.isStandby && r.isBlocked(p)
	r.mu.Lock()
	poll := r.awaitedPoll(p, isBlocked)
	r.mu.Unlock()
	if poll != "" && wasSettled { // this spares the broker a question
		return poll, nil
	}
	for _, l := range p.links {
		if what, err := l.Unsettled(); err != nil {
			return "", fmt.Errorf("asking %s about its messages: %w", l.Kind.Name, err)
		} else if what != "" {
			return what, r.hurry(p, l)
		}
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if p.settled = stirs; poll != "" {
		return poll, nil
	}
	if p.stirs != stirs || p.busy > 0 || time.Since(p.stirred) < r.quiet(p.work) {
		return "stop making steps", nil
	}
	if r.lesson != nil {
		r.noteRest(p)
	}
	return "", nil
}

// quiet returns how long a process must have been silent to be at rest. The caller holds r.mu.
func (r *run) quiet(w *work) time.Duration {
	switch {
	case !r.isProgram() && r.isUnacknowledged: // a client that waits for no answer may still hold a message
		return reaction
	case !r.isProgram():
		return 0
	case r.fault.awaits(w): // a run that ends before its fault shows nothing
		return r.patience()
	case r.isUnacknowledged && !r.isUsual: // silence is the only sign that it is done
		return r.timeLimit()/10 + 2*r.habits.lag
	case r.habits.lag > 0: // it is known to work on from memory
		return 2*r.habits.lag + reaction
	case r.isUndisturbed: // it may turn out to work on
		return reaction
	case r.isUnacknowledged: // the run goes on to wait for the usual result
		return reaction
	}
	return 0
}

// awaitedPoll returns what the loops of p must do for it to be at rest, or "". The caller holds r.mu.
func (r *run) awaitedPoll(p *Process, isBlocked bool) string {
	if !r.isProgram() {
		return ""
	}
	if p.hasClaim() {
		return "end the transaction in which its relay has found work"
	}
	// A replica whose relay has a leader goes on asking for the lock, or waits for it.
	isFollower := isBlocked
	for _, round := range p.rounds {
		isFollower = isFollower || p.isStandby && round.stirs == p.stirs && round.count > 2
	}
	for _, shape := range r.habits.polls() {
		u := r.habits.shapes[shape]
		_, hasPolled := p.rounds[shape]
		switch {
		case p.isThrough(shape):
		case isFollower && !hasPolled && time.Since(p.stirred) > r.patience(): // only the leader makes this poll
		default:
			return "repeat its poll " + u.name
		}
	}
	if r.lesson == nil {
		return ""
	}
	for _, u := range r.habits.shapes { // it is not yet known whether this is a poll
		if u.role == routine && u.count == 1 && time.Since(u.last) < 2*shortPeriod {
			return "repeat " + u.name
		}
	}
	return ""
}

// hurry lets the time pass that a program waits for after a fault, while it has not settled a message on l.
func (r *run) hurry(p *Process, l *broker.Link) error {
	const silence, repeats = time.Second, 4
	r.mu.Lock()
	w, f := p.work, r.fault
	isSilent := f.isHit && time.Since(p.stirred) > silence && time.Since(p.expired) > silence
	if isSilent {
		p.expired = time.Now()
	}
	// It may be trying again until the lease of an earlier delivery has ended.
	isCircling := f.isInjected() && !w.hasAged && w.mostRepeats() >= f.mostRefusals()+repeats && time.Since(r.progress) > 2*silence
	w.hasAged = w.hasAged || isCircling
	r.mu.Unlock()
	if isSilent {
		l.Expire()
	}
	if isCircling {
		return r.age()
	}
	return nil
}

// linger holds back a step, mostly before a crash. What does not wait for that step has its chance meanwhile:
// an early acknowledgement, a periodic commit, or the mark of a relay that has not waited for its publish.
// The caller holds r.mu.
func (r *run) linger(p *Process, s step) {
	deadline := time.Now().Add(r.patience())
	r.napWhile(p, func() bool {
		isOverdue := r.fault.kind == delay && !time.Now().Before(deadline) // the next request may wait for the step that hangs
		return r.fault.isOvertaken && !isOverdue
	})
	d := r.hangTime(p, s)
	if d == 0 {
		return
	}
	r.progress = time.Now().Add(d + r.patience())
	if r.isProgram() && r.isUnacknowledged { // an acknowledgement that is known to come early is waited for, however slow the machine is
		deadline := time.Now().Add(r.patience())
		r.napWhile(p, func() bool { return p.work.counts[acknowledgement] == 0 && time.Now().Before(deadline) })
	}
	r.nap(p, d)
	r.progress = time.Now()
}

// The callers of the next three methods hold r.mu.

// hangTime returns how long [run.linger] holds back s.
func (r *run) hangTime(p *Process, s step) time.Duration {
	switch {
	case r.fault.kind == delay: // the message that overtakes it must be stored
		return reaction
	case s.isAck: // nothing is left that could come too early
		return 0
	case !r.isProgram() && s.isPublish && len(p.links) > 0: // a real client may let the function go on without an answer
		return reaction
	case !r.isProgram(): // a function waits for each other step
		return 0
	case s.isPublish: // a program may also give up waiting, and take that for a success
		return max(r.timeLimit()/4, r.habits.ackDelay*3/2)
	}
	return r.habits.ackDelay*3/2 + reaction
}

// nap is like [Process.sleep], and releases r.mu meanwhile.
func (r *run) nap(p *Process, d time.Duration) bool {
	r.mu.Unlock()
	defer r.mu.Lock()
	return p.sleep(d)
}

// napWhile returns when the condition no longer holds, or p has ended.
func (r *run) napWhile(p *Process, condition func() bool) {
	for isAlive := true; isAlive && condition(); {
		isAlive = r.nap(p, pollInterval)
	}
}

// stalled returns the problem of a run whose program has got no further for the given time.
func (r *run) stalled(p *Process, d time.Duration) error {
	r.mu.Lock()
	what, isStarting, w := p.missing, p.phase == starting || p.work == nil, p.work
	isCircling := w != nil && w.mostRepeats() > r.fault.mostRefusals()+2
	isUnsettled := w != nil && w.delivery != nil && w.counts[acknowledgement] == 0 && w.isStarted()
	isFirst, after := r.lesson != nil, ""
	if w != nil && w.isStarted() {
		after = ". The last that has happened is: " + r.story.lastLine()
	}
	r.mu.Unlock()
	text, hint := fmt.Sprintf("the program does not %s within %v", what, d.Round(time.Second)), r.whyStuck()
	if isFirst {
		hint += p.unconnected()
	}
	switch {
	case what == "":
		return r.giveUp(timedOut, fmt.Sprintf("the Handler or Start has not returned within %v", d.Round(time.Second))+hint)
	case isStarting:
		return r.giveUp(misuse, text+". If it takes longer, raise Timeout"+hint)
	case isCircling:
		return r.giveUp(timedOut, text+", but keeps repeating its steps")
	case isUnsettled && !r.isBlocked(p):
		if text += ", nor try it again"; w.delivery.Log != "" {
			text += ". The commit of a later message would cover it"
		}
		return r.giveUp(unacknowledged, text+". If it waits longer on purpose, raise Timeout")
	}
	return r.giveUp(timedOut, text+after+hint)
}

// outwait gives a program at rest its chances to reach one of the results in want: stored
// times pass, so that leases and backoffs end, and then it may do more from memory.
func (r *run) outwait(want []result.Result) error {
	for hasAged := false; want != nil; {
		got, err := r.snapshot()
		if err != nil {
			return err
		}
		harms := r.allowance().harms(r.masks, want, got)
		if len(harms) == 0 {
			return nil
		}
		if n, err := r.countDeadLetters(); err != nil || n > r.parked {
			return err
		}
		p := r.current
		r.mu.Lock()
		w, steps := p.work, len(p.work.steps)
		r.fault.isStranded = r.fault.isInRelay && slices.ContainsFunc(harms, func(d result.Difference) bool { return r.habits.isPolled(d.Source) })
		r.mu.Unlock()
		if !hasAged {
			err = r.age()
		} else if !p.isStirredInTime() {
			return r.err()
		}
		if err == nil {
			_, err = r.perform(w)
		}
		if err != nil {
			return err
		}
		r.mu.Lock()
		hasAged = len(w.steps) == steps
		r.mu.Unlock()
		if w.waits++; w.waits == maxRounds {
			return r.giveUp(timedOut, "the program keeps working, and does not reach the right result")
		}
	}
	return nil
}

// isStirredInTime reports whether p, which was found to be at rest, ends or makes a step within the patience of its run.
func (p *Process) isStirredInTime() bool {
	for p.sleep(pollInterval) {
		p.run.mu.Lock()
		isStirred, isOverdue := p.stirs != p.settled, time.Since(p.stirred) > p.run.patience()
		p.run.mu.Unlock()
		if isStirred || isOverdue {
			return isStirred
		}
	}
	return true
}

// errOutdated ends the runs that rely on a reference which has turned out to be incomplete.
var errOutdated = errors.New("the program has gone on working after it seemed to be done")
