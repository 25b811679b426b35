package engine

import (
	"errors"
	"slices"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/idle"
	"github.com/deliverylint/deliverylint/deliverytest/internal/judge"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/plan"
	"github.com/deliverylint/deliverylint/deliverytest/internal/state"
)

// This file runs the scenarios in which something happens while the service is at work: another
// request or message comes, or the caller hangs up. serial.go says which final states are right
// after two requests.

// rivalWork returns the work in which the second process of a race handles the given message.
//
// The relay of an in-process test then makes a round if the first process is paused before a commit.
// That shows a relay which skips a row because a row with a higher ID has committed first. At an
// earlier pause, the round would hide rows whose IDs are not in the order of their commits.
func (r *run) rivalWork(message int) *work {
	w, pause := handling(message), r.lastFault()
	isCommit := func(o op.Operation) bool { return o.Kind == op.Commit && o.ID() == pause.Operation }
	w.thenRelays = pause.Kind.Before == op.Hold || slices.ContainsFunc(r.faultFree.Works[pause.Message].Handler, isCommit)
	return w
}

// slowRelay runs the scenario in which one relay is paused with the rows of messages[0], while a
// second process handles messages[1] and runs its own relay.
func (r *run) slowRelay(messages []int) ([]state.Snapshot, error) {
	i, j := messages[0], messages[1]
	if err := r.replay(0, i); err != nil {
		return nil, err
	}
	first, err := r.system.relayWork(i)
	if err != nil {
		return nil, err
	}
	second := handling(j)
	second.thenRelays = true
	handlerErrs, err := r.system.race(first, second, false)
	want := r.faultFree.after(j)
	switch {
	case err != nil:
		return nil, err
	case handlerErrs[1] == nil:
		return want, r.system.settle(j, want)
	}
	// The paused relay may hold a lock, for which the handler has given up waiting.
	if r.Method == plan.Requests {
		want = append(want, r.faultFree.after(i)...)
		return want, r.system.settle(j, want)
	}
	return want, r.deliver(want, j)
}

// raceRequests runs the scenario in which two processes get the requests messages[0] and messages[1]
// at once.
func (r *run) raceRequests(messages []int) ([]state.Snapshot, error) {
	a, b := messages[0], messages[1]
	if err := r.replay(0, min(a, b)); err != nil {
		return nil, err
	}
	handlerErrs, err := r.system.race(handling(a), r.rivalWork(b), a > b)
	if err != nil {
		return nil, err
	}
	return r.concludeRequests(messages, handlerErrs)
}

// concludeRequests lets the service finish what follows two concurrent requests, which have ended with
// handlerErrs. It returns the final states that go with these responses.
func (r *run) concludeRequests(messages []int, handlerErrs [2]error) ([]state.Snapshot, error) {
	isRefused := [2]bool{handlerErrs[0] != nil, handlerErrs[1] != nil}
	want, isPossible := r.pair.rightStates(isRefused)
	if !isPossible {
		r.found = append(r.found, state.Difference{
			Name: "both succeed", Text: "both requests succeed, although the service refuses one if they come one after the other",
		})
	}
	_, err := r.conclude(slices.Max(messages), want)
	return want, err
}

// overlap runs the scenario in which one process gets messages[1] while a statement or call for
// messages[0] is held back.
func (r *run) overlap(messages []int) ([]state.Snapshot, error) {
	i, j := messages[0], messages[1]
	if err := r.replay(0, i); err != nil {
		return nil, err
	}
	var next *call
	w := handling(i)
	w.intervene = func(p *Process) {
		next = r.sendBeside(p, j)
		p.awaitStandstill(next)
	}
	handlerErr, err := r.system.perform(w)
	r.locked(func() { r.watch.HoldsRelay = false })
	if err == nil && r.faultFree.IsProgram { // wait for the relay too
		_, err = r.system.perform(relaying(j))
	}
	hasIntervened := false
	r.locked(func() { hasIntervened = w.hasIntervened })
	switch {
	case err != nil:
		return nil, err
	case !hasIntervened:
		return nil, r.giveUp(judge.Unreached, r.faults.Missed())
	}
	if err := r.await(next); err != nil {
		return nil, err
	}
	if r.Method == plan.Requests {
		return r.concludeRequests(messages, [2]error{handlerErr, next.err})
	}
	return r.concludeMessages(messages, [2]error{handlerErr, next.err})
}

// sendBeside gives process p the given message in a new goroutine, although p is at work. p does not
// count as idle until the returned call has ended. The caller must not hold run.mu.
func (r *run) sendBeside(p *Process, message int) *call {
	r.mu.Lock()
	defer r.mu.Unlock()
	// A poll between the two commits would put their outbox rows into the right order, and so hide a
	// wrong order of their IDs.
	r.watch.HoldsRelay = true
	r.hasOverlap = true
	r.traceDelivery(p, message)
	p.Advances(time.Now())
	p.sideTasks++
	return r.start("the handler", func() error { return p.handle(p.ctx, message) }, func(err error) error {
		r.mu.Lock()
		defer r.mu.Unlock()
		p.sideTasks--
		p.Advances(time.Now())
		switch name := r.Method.NameOf(message); {
		case p.hasEnded():
		case errors.As(err, new(*panicError)):
			r.giveUpLocked(judge.Panicked, "the handler ends in a "+err.Error())
		case err != nil:
			r.trace.Event(p.name, "responds to "+name+" with the error: "+state.Short(err.Error()), "")
		case r.faultFree.Works[message].Delivery == nil:
			r.trace.Event(p.name, "responds to "+name+" with a success", "")
		}
		return err
	})
}

// awaitStandstill waits until process p has got as far as it can with the message of the call c,
// while one of its statements or calls is held back. That is so when p has responded, waits for a
// lock in the database, or has been silent for an eighth of the timeout, as it is if it handles one
// message at a time. The caller must not hold run.mu.
func (p *Process) awaitStandstill(c *call) {
	r := p.run
	for began := time.Now(); p.sleep(pollInterval); {
		r.mu.Lock()
		isRequest := p.work.Delivery == nil
		hasResponded := isRequest && !r.watch.IsUnacknowledged && c.hasEnded()
		isSilent := time.Since(p.Last) > r.watch.Timeout/8 && len(p.sessions) == 0 && (isRequest || c.hasEnded())
		// A process that polls for a lock is never silent.
		isOverdue := time.Since(began) > r.watch.Timeout/4
		r.mu.Unlock()
		if hasResponded || isSilent || isOverdue || r.isBlocked(p) {
			return
		}
	}
}

// hangUp runs the scenario in which the caller of the request messages[0] hangs up. Nobody sees the
// response, so the request may have all its effects or none.
func (r *run) hangUp(messages []int) ([]state.Snapshot, error) {
	i := messages[0]
	if err := r.replay(0, i); err != nil {
		return nil, err
	}
	w := handling(i)
	w.intervene = func(p *Process) {
		w.caller.HangUp()
		p.sleep(idle.Reaction) // let the service notice
	}
	w.isAbandoned = true
	if _, err := r.system.perform(w); err != nil {
		return nil, err
	}
	want := append(r.faultFree.after(i), r.faultFree.snapshots[i])
	_, err := r.conclude(i, want)
	return want, err
}

// callHandler gives process p the message of w, and returns the handler's error. The caller must not
// hold run.mu.
func (r *run) callHandler(p *Process, w *work) error {
	ctx := p.ctx
	if w.isAbandoned {
		r.locked(func() { ctx, w.caller = op.NewCaller(ctx) })
	}
	err := p.handle(ctx, w.Message)
	if w.intervene != nil {
		p.sleepWhile(func() bool { return p.sideTasks > 0 })
	}
	if w.isAbandoned && ctx.Err() != nil {
		// The handler has not waited for its statements or calls, and nothing else shows their end.
		r.locked(func() { w.isUnanswered = true })
		p.sleep(idle.Reaction)
		p.sleepWhile(func() bool { return len(p.sessions) > 0 || len(p.publishing) > 0 })
	}
	return err
}

// intervention returns the actions that hold back a statement or call of process p while the scenario
// intervenes in w. The caller holds run.mu.
func (r *run) intervention(p *Process, w *work) []action {
	p.sideTasks++
	return []action{ioCall(func() { w.intervene(p) }), update(func() {
		w.hasIntervened = true
		p.sideTasks--
		p.Advances(time.Now())
	})}
}
