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

// This file has the plays with a backlog, with a first start, or with a broker that changes under an idle program.

// queueUp lets messages wait in the broker while the program is down, as during a deployment. If isSpoiled is
// set, the first is made unreadable. It returns their work, which the next process takes over.
//
// A process must have subscribed first, or the broker would not keep them. Its Sender only collects them.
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
	if err == nil && r.lastFault().Kind.Then == fault.Terminate { // its way to stop may drop its subscription
		r.locked(func() {
			r.trace.Event(p.name, "gets SIGTERM while it is idle", "")
			p.terminate()
		})
		closesWithin(p.ctx.Done(), r.watch.Timeout/4)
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
		// What the broker has dropped with the process is missing from the result.
		if _, err := d.Try(d.Body); err != nil {
			return nil, r.giveUp(judge.Misuse, err.Error())
		}
		r.locked(func() { r.trace.Event(judge.Nobody, "this waits in the broker: "+state.Short(d.Body), "") })
	}
	r.locked(func() {
		w.isGiven = true
		w.hasArrived = true
		w.Delivery = &w.collected[0]
	})
	return w, nil
}

func (r *run) backlog(messages []int) ([]state.Snapshot, error) {
	want := r.faultFree.after(1)
	w, err := r.buildBacklog(messages, false)
	if err == nil {
		_, err = r.system.perform(w)
	}
	if err != nil {
		return nil, err
	}
	if isDeadLetter, err := r.conclude(0, want); err != nil || !isDeadLetter {
		return want, err
	}
	if err := r.deliver(nil, 0, 1); err != nil { // which one is the dead letter is not known
		return nil, err
	}
	return want, r.system.settle(1, want)
}

// errEnough ends the wait for a program whose verdict is known, although it is not at rest.
var errVerdictKnown = errors.New("the verdict is known")

// differs reports whether the result so far is none of want, or cannot be read.
func (r *run) differs(want []state.Snapshot) bool {
	got, err := r.snapshot()
	return err != nil || len(r.differences(want, got)) > 0
}

// poison ends once the good message has taken effect, since a program may go on trying the other.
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

// relayBacklog holds back the relay until the handler is done with the messages.
func (r *run) relayBacklog(messages []int) ([]state.Snapshot, error) {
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
		} else if handlerErr != nil { // it may have waited for the connection of the relay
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

// firstRequest gives a server its first message as soon as the port is open, on a database that only Setup has filled.
// That has other generated values than the reference, so the play only counts what is sent.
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
	if handlerErr != nil { // it may refuse until it is ready
		return []state.Snapshot{got}, err
	}
	return []state.Snapshot{slices.Concat(got, got.Unsent(want))}, err
}

// awaitRequest returns the actions that hold back a statement of a server's start for a moment.
// If the server's port is open by then, the statement also waits until a request has been answered.
// The caller holds run.mu.
func (prog *program) awaitRequest(p *Process, o op.Operation) []action {
	const moment = 100 * time.Millisecond
	const longest = 3 * idle.ShortPeriod // for all statements together, since the request may need one of them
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

// reconnect cuts the connections of an idle program to its brokers.
//
// A publish that meets the broken connection has the harm of a failure. A program that does not even try to connect again has one of its own.
func (r *run) reconnect(messages []int) ([]state.Snapshot, error) {
	var interrupted []*link
	var overdue time.Time
	// away returns a broker that the process has lost, and has not dialled since.
	lostBroker := func() string {
		for _, l := range interrupted {
			if l.Usage().Refused == 0 && !r.current.is(idle.Ended) && slices.Contains(r.current.linksTo(isBroker), l) {
				return l.backend.Name
			}
		}
		return ""
	}
	// A relay that keeps failing on its old connection seems to make progress.
	r.isVerdictKnown = func() bool {
		return lostBroker() != "" && time.Now().After(overdue) && r.differs(r.faultFree.after(messages[0]))
	}
	want, err := r.afterChange(messages[0], func(l *link) (lost string, err error) {
		if c, ok := l.Client.(op.Restarter); ok {
			lost, err = c.Restart(l.testConns)
		}
		if l.Interrupt(l.testConns) > 0 {
			interrupted = append(interrupted, l)
			overdue = time.Now().Add(3 * r.watch.Timeout)
		}
		return l.backend.Name + " restarts" + lost, err
	})
	r.isVerdictKnown = nil
	switch {
	case errors.Is(err, errVerdictKnown):
		want = r.faultFree.after(messages[0])
	case err != nil, !r.differs(want):
		return want, err
	default: // no usual backoff is near this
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

// regroup lets the group of an idle program rebalance.
func (r *run) rebalance(messages []int) ([]state.Snapshot, error) {
	return r.afterChange(messages[0], func(l *link) (string, error) {
		if c, ok := l.Client.(op.Rebalancer); ok {
			c.Rebalance()
			return l.backend.Name + " tells the group to rebalance", nil
		}
		return "", nil
	})
}

// afterChange delivers the messages before i as usual, makes a change to each broker, and then delivers i. change returns a line for the story.
func (r *run) afterChange(i int, change func(*link) (string, error)) ([]state.Snapshot, error) {
	if err := r.replay(0, i); err != nil {
		return nil, err
	}
	r.locked(r.faults.Begin)
	for _, l := range r.current.linksTo(isBroker) {
		text, err := change(l)
		if err != nil {
			return nil, r.giveUp(judge.Misuse, fmt.Sprintf("injecting a fault into %s: %v", l.backend.Name, err))
		} else if text != "" {
			r.locked(func() { r.trace.Event(judge.Nobody, text, r.faults.Last().Kind.Remark) })
		}
	}
	want := r.faultFree.after(i)
	if r.faultFree.Works[i].Delivery != nil {
		return want, r.deliver(want, i)
	}
	// A server may refuse requests until it has connected again, and its client then repeats them.
	for deadline := time.Now().Add(2 * r.watch.Timeout); ; time.Sleep(idle.ShortPeriod) {
		handlerErr, err := r.system.perform(handling(i))
		got, err := r.snapshotUnless(err)
		switch none := r.faultFree.snapshots[i : i+1]; {
		case err != nil:
			return nil, err
		case handlerErr != nil && r.Method == plan.Requests && len(r.differences(none, got)) > 0:
			// The request has failed, but has had effects. It must then have all of them or none.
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
