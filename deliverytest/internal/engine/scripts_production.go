package engine

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/fault"
	"github.com/deliverylint/deliverylint/deliverytest/internal/idle"
	"github.com/deliverylint/deliverylint/deliverytest/internal/judge"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/plan"
	"github.com/deliverylint/deliverylint/deliverytest/internal/state"
)

// This file runs the scenarios for what happens to a service in production: a backlog of messages,
// a request during the first start, and a broker that restarts or rebalances while the program is
// idle.

// buildBacklog lets the given messages wait in the broker while the program is down, as during a
// deployment. If isMalformed is true, the first message gets a malformed body. The caller passes
// the result to r.system.perform, which starts a process that consumes the waiting messages.
//
// A process must have subscribed first, or the broker would not keep the messages. buildBacklog
// therefore starts a process, collects the messages that the test's handler would send, stops the
// process, and then sends the messages.
func (r *run) buildBacklog(messages []int, isMalformed bool) (*work, error) {
	p, err := r.liveProcess(nil)
	if err != nil {
		return nil, err
	}
	w := handling(0)
	r.locked(func() {
		p.work = w
		p.Work = w.Work
		w.isCollecting = true
	})
	err = r.prepare("the handler", func() error {
		for _, i := range messages {
			if err := p.handle(p.ctx, i); err != nil {
				return err
			}
		}
		return nil
	})
	if err == nil && r.lastFault().Kind.Then == fault.Terminate {
		// Send SIGTERM instead of just killing the process, to expose a program that deletes its
		// subscription at the broker during an orderly shutdown.
		r.terminateIdle(p)
	}
	if err == nil {
		err = r.stop(p)
	}
	if err != nil {
		return nil, err
	}
	for i, d := range w.collected {
		if i == 0 && isMalformed {
			d.Body = d.Malformed()
		}
		// If the broker has deleted the subscription when the process stopped, the message is lost,
		// and its effects will be missing from the final state.
		if _, err := d.Try(d.Body); err != nil {
			return nil, r.giveUp(judge.Misuse, err.Error())
		}
		body := state.Short(state.TextOf([]byte(d.Body)))
		r.locked(func() { r.trace.Begins(judge.Nobody, "this waits in the broker: "+body, "") })
	}
	r.locked(func() {
		w.isGiven = true
		w.hasArrived = true
		w.Delivery = &w.collected[0]
	})
	return w, nil
}

// terminateIdle sends SIGTERM to process p, which has had no message, and gives it time to exit. The
// run learns from p which requests the program makes merely because it stops; see
// [idle.Tracker.Stops]. The caller must not hold run.mu.
func (r *run) terminateIdle(p *Process) {
	// A program may subscribe or open its port a moment before it handles signals.
	p.sleep(idle.Settling)
	r.locked(func() {
		r.trace.Begins(p.name, "gets SIGTERM while it is idle", "")
		p.Stops(false)
		p.terminate()
	})
	closesWithin(p.ctx.Done(), r.watch.Timeout/4)
}

// learnStop starts a process, stops it with SIGTERM and starts another, to learn which HTTP requests
// the program makes as it stops. It only starts a process if the test has no stubbed HTTP API. The
// caller must not hold run.mu.
func (r *run) learnStop() error {
	p, err := r.liveProcess(nil)
	if err != nil || len(p.linksTo(func(l *link) bool { return l.backend.IsWeb })) == 0 {
		return err
	}
	if _, err := r.system.perform(relaying(-1)); err != nil { // wait until the program has started
		return err
	}
	r.terminateIdle(r.current)
	r.locked(r.current.end)
	_, err = r.liveProcess(nil)
	return err
}

// backlog runs the scenario that starts a program while the given messages wait in its broker. The
// final state must be the fault-free state after the first two messages.
func (r *run) backlog(messages []int) ([]state.Snapshot, error) {
	w, err := r.buildBacklog(messages, false)
	if err != nil {
		return nil, err
	}
	return r.consumeBacklog(w)
}

// consumeBacklog starts the program, and lets it finish w, a backlog of the first two messages.
func (r *run) consumeBacklog(w *work) ([]state.Snapshot, error) {
	want := r.faultFree.after(1)
	if _, err := r.system.perform(w); err != nil {
		return nil, err
	}
	if isDeadLetter, err := r.conclude(0, want); err != nil || !isDeadLetter {
		return want, err
	}
	// A dead letter has appeared. It could be message 0 or message 1, so both are delivered again.
	if err := r.deliver(nil, 0, 1); err != nil {
		return nil, err
	}
	return want, r.system.settle(1, want)
}

// lostBacklog runs the scenario that restarts the brokers while the given messages wait for a program
// that is down, and then starts the program.
func (r *run) lostBacklog(messages []int) ([]state.Snapshot, error) {
	w, err := r.buildBacklog(messages, false)
	if err == nil {
		err = r.changeBrokers(restartBroker)
	}
	if err != nil {
		return nil, err
	}
	return r.consumeBacklog(w)
}

// restartBroker makes the broker of l discard what it keeps only in memory, and returns a line for the
// trace.
func restartBroker(l *link) (text string, err error) {
	lost := ""
	if c, ok := l.Client.(op.Restarter); ok {
		lost, err = c.Restart(l.testConns)
	}
	return l.backend.Name + " restarts" + lost, err
}

// errVerdictKnown is what [run.await] returns when it stops waiting for a program that is not idle,
// because it is already clear whether the scenario passes.
var errVerdictKnown = errors.New("the verdict is known")

// differs reports whether the current state is none of the states in want, apart from tolerated
// differences. It also returns true if the state cannot be read. The caller must not hold run.mu.
func (r *run) differs(want []state.Snapshot) bool {
	got, err := r.snapshot()
	return err != nil || len(r.differences(want, got)) > 0
}

// malformedMessage runs the scenario that starts a program while a malformed message waits in its
// broker, ahead of a valid message. It returns as soon as the valid message has taken effect, since
// a program may retry the malformed message forever.
func (r *run) malformedMessage(messages []int) ([]state.Snapshot, error) {
	want := r.faultFree.after(0)
	w, err := r.buildBacklog(messages, true)
	if err != nil {
		return nil, err
	}
	r.locked(r.faults.Begin)
	r.isVerdictKnown = func() bool { return !r.differs(want) }
	if _, err = r.system.perform(w); err == nil {
		err = r.system.settle(0, want)
	}
	r.isVerdictKnown = nil
	if errors.Is(err, errVerdictKnown) {
		return want, nil
	}
	return want, err
}

// relayBacklog runs the scenario that holds back the outbox relay until the given messages have
// been handled, so that the relay finds the rows of all of them at once.
func (r *run) relayBacklog(messages []int) ([]state.Snapshot, error) {
	if r.lastFault().Kind.Then == fault.Terminate {
		if err := r.learnStop(); err != nil {
			return nil, err
		}
	}
	r.locked(func() {
		r.watch.HoldsRelay = true
		r.trace.IsBrief = true
	})
	var w *work
	var want []state.Snapshot
	for _, i := range messages {
		w = handling(i)
		want = r.faultFree.after(i)
		handlerErr, err := r.system.perform(w)
		if err != nil {
			return nil, err
		} else if handlerErr != nil {
			// The scenario blocks the outbox relay, which may hold a connection that the handler
			// needed. The state from before this message is therefore right too.
			want = append(want, r.faultFree.snapshots[i])
			break
		}
	}
	r.locked(func() {
		r.watch.HoldsRelay = false
		r.trace.IsBrief = false
	})
	if r.faultFree.IsProgram {
		if _, err := r.system.perform(w); err != nil {
			return nil, err
		}
	}
	_, err := r.conclude(w.Message, want)
	return want, err
}

// firstRequest runs the scenario that sends the program its first request as soon as its port is
// open, on a database that only the test's Setup function has filled. Generated values, such as
// IDs, then differ from the fault-free run, so the scenario only checks that no outgoing message is
// missing.
func (r *run) firstRequest(messages []int) ([]state.Snapshot, error) {
	if err := r.setUp(); err != nil {
		return nil, err
	}
	r.locked(func() { r.watch.Mode = idle.FaultFree })
	handlerErr, err := r.system.perform(handling(messages[0]))
	got, err := r.snapshotUnless(err)
	want := r.faultFree.snapshots[messages[0]+1].Without(r.Ignores)
	for err == nil && handlerErr == nil && len(got.Unsent(want)) > 0 && r.current.actsInTime() {
		_, err = r.system.perform(r.current.work)
		got, err = r.snapshotUnless(err)
	}
	if err == nil {
		r.stopAll()
		got, err = r.snapshot()
	}
	if handlerErr != nil {
		// The program may reject requests until it is ready. Accept whatever final state the
		// rejected request has left.
		return []state.Snapshot{got}, err
	}
	return []state.Snapshot{slices.Concat(got, got.Unsent(want))}, err
}

// awaitRequest returns the actions that hold back, for a moment, the statement o, which the program
// makes as it starts. If the program's port is open by then, o also waits until the program has
// responded to the test's request. That shows whether the program takes requests before it has
// finished its setup. The caller holds run.mu.
func (prog *program) awaitRequest(p *Process, o op.Operation) []action {
	const moment = 100 * time.Millisecond
	// longest limits for how long all statements of the program's start are held back in total,
	// since the program may be unable to respond to the request until one of them is done.
	const longest = 3 * idle.ShortPeriod
	if prog.heldAtStart > longest {
		return nil
	}
	port := p.portFor[p.ports[0]]
	began := time.Now()
	isOpen := false
	return []action{
		sleep(moment),
		ioCall(func() { isOpen = !p.is(idle.Ended) && prog.machine.isOpen(port) }),
		update(func() {
			if isOpen {
				prog.trace.Operation(p.name, o.Text, prog.faults.Last().Kind.Remark)
			}
		}),
		pollWhile{condition: func() bool {
			hasResponded := p.work != nil && p.work.Counts[op.Acknowledgement] > 0
			return isOpen && !hasResponded && prog.heldAtStart+time.Since(began) < longest
		}},
		update(func() {
			prog.heldAtStart += time.Since(began)
			if isOpen {
				p.Advances(time.Now())
			}
		}),
	}
}

// reconnect runs the scenario that restarts the brokers of an idle program, which cuts the
// program's connections, and then delivers messages[0].
//
// If the program publishes on a cut connection, the final state may be wrong in the same way as
// after any other failed publish. If the program does not even try to connect again, the run ends
// with the problem [judge.Stalled].
func (r *run) reconnect(messages []int) ([]state.Snapshot, error) {
	var interrupted []*link
	var overdue time.Time
	// lostBroker returns the name of a broker whose connection the process has lost, and which it
	// has not dialed since. It returns "" if there is no such broker.
	lostBroker := func() string {
		for _, l := range interrupted {
			if l.Usage().Refused == 0 && !r.current.is(idle.Ended) && slices.Contains(r.current.linksTo(isBroker), l) {
				return l.backend.Name
			}
		}
		return ""
	}
	// Stop waiting when the state is wrong and the program is overdue to connect again. The usual
	// timeout would not end the run, since the retries of an outbox relay on its cut connection
	// count as progress.
	r.isVerdictKnown = func() bool {
		return lostBroker() != "" && time.Now().After(overdue) && r.differs(r.faultFree.after(messages[0]))
	}
	want, err := r.afterChange(messages[0], func(l *link) (string, error) {
		text, err := restartBroker(l)
		if l.Interrupt(l.testConns) > 0 {
			interrupted = append(interrupted, l)
			overdue = time.Now().Add(3 * r.watch.Timeout)
		}
		return text, err
	})
	r.isVerdictKnown = nil
	switch {
	case errors.Is(err, errVerdictKnown):
		want = r.faultFree.after(messages[0])
	case err != nil, !r.differs(want):
		return want, err
	default:
		// The final state is wrong. Before the program counts as stalled, give it longer to connect
		// to its broker again than a typical retry backoff takes.
		overdue = time.Now().Add(r.watch.Timeout * 3 / 5)
	}
	for name := lostBroker(); name != ""; name = lostBroker() {
		if time.Now().After(overdue) {
			return nil, r.giveUp(judge.Stalled, "the program does not try to connect to "+name+" again")
		}
		time.Sleep(pollInterval)
	}
	return want, r.err()
}

// rebalance runs the scenario that makes the consumer group of an idle program rebalance, and then
// delivers messages[0].
func (r *run) rebalance(messages []int) ([]state.Snapshot, error) {
	return r.afterChange(messages[0], func(l *link) (string, error) {
		if c, ok := l.Client.(op.Rebalancer); ok {
			c.Rebalance()
			return l.backend.Name + " tells the group to rebalance", nil
		}
		return "", nil
	})
}

// changeBrokers injects the scenario's fault by calling change for each broker of the program. change
// returns a line for the trace, or "".
func (r *run) changeBrokers(change func(*link) (string, error)) error {
	r.locked(r.faults.Begin)
	for _, l := range r.current.linksTo(isBroker) {
		text, err := change(l)
		if err != nil {
			return r.giveUp(judge.Misuse, fmt.Sprintf("injecting a fault into %s: %v", l.backend.Name, err))
		} else if text != "" {
			r.locked(func() { r.trace.Begins(judge.Nobody, text, r.faults.Last().Kind.Remark) })
		}
	}
	return nil
}

// afterChange delivers the messages before message i as the fault-free run did, passes change to
// [run.changeBrokers], and then delivers message i. It returns the final states that would be right.
func (r *run) afterChange(i int, change func(*link) (string, error)) ([]state.Snapshot, error) {
	if err := r.replay(0, i); err != nil {
		return nil, err
	}
	if err := r.changeBrokers(change); err != nil {
		return nil, err
	}
	want := r.faultFree.after(i)
	if r.faultFree.Works[i].Delivery != nil {
		return want, r.deliver(want, i)
	}
	// The program may reject requests until it has connected to its broker again, so repeat the
	// request as a client would.
	for deadline := time.Now().Add(2 * r.watch.Timeout); ; time.Sleep(idle.ShortPeriod) {
		handlerErr, err := r.system.perform(handling(i))
		got, err := r.snapshotUnless(err)
		switch none := r.faultFree.snapshots[i : i+1]; {
		case err != nil:
			return nil, err
		case handlerErr != nil && r.Method == plan.Requests && len(r.differences(none, got)) > 0:
			// The request has failed, but has changed the state. The final state must have either
			// all effects of a successful request or none.
			want = slices.Concat(want, none)
			_, err = r.conclude(i, want)
			return want, err
		case handlerErr == nil:
			_, err = r.conclude(i, want)
			return want, err
		case time.Now().After(deadline):
			return nil, r.giveUp(judge.Stalled, fmt.Sprintf("the program still refuses %s after %v: %v",
				r.Method.NameOf(i), 2*r.watch.Timeout, handlerErr))
		}
	}
}
