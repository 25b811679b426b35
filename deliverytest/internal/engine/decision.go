package engine

import (
	"fmt"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/idle"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// This file has [run.carryOut], the only function in which an operation waits. All other code on
// the path of an operation holds run.mu from its first line to its last. Such code makes a
// [decision], which lists what is to happen, and carryOut then goes through the list.

// A decision says what happens to one request of the code under test, or to its response: which
// waits and updates come first, and whether the proxy then injects a fault.
type decision struct {
	// process is the process whose code has made the request. If that process ends, each wait in
	// actions ends too.
	process *Process
	// actions lists, in order, the waits and updates that happen before the proxy is told what to
	// do with the request.
	actions []action
	// verdict is what the proxy must do, such as Pass or Fail. A [cutIf] in actions may change it
	// to Cut.
	verdict op.Verdict
	// responseVerdict is what the proxy must do with the server's response, such as Pass or Fail.
	responseVerdict op.Verdict
	// onResponse decides whether the server's response waits or gets a fault. It is called with
	// run.mu held. If it is nil, the response passes.
	onResponse func(op.Response) decision
}

// add appends actions to d.
func (d *decision) add(actions ...action) { d.actions = append(d.actions, actions...) }

// An action is one thing that [run.carryOut] does while a proxy holds back a request or a response:
// an [update], [ioCall], [sleep], [waitWhile], [pollWhile], [awaitTurn] or [cutIf].
type action interface{ isAction() }

type (
	// An update is an action that changes the run. It is called with run.mu held, and must not block.
	update func()
	// An ioCall is an action that talks to a server or to the operating system. It is called
	// without run.mu, and may block.
	ioCall func()
	// A sleep is an action that holds back a request for a fixed time, or until its process ends.
	sleep time.Duration
	// A waitWhile holds back a request while a condition is true. The condition is called with
	// run.mu held. It is checked again only when run.changed is signaled, which happens when a
	// process gets the turn or ends.
	waitWhile func() bool
	// A pollWhile is an action that holds back a request while a condition is true. It checks the
	// condition periodically.
	pollWhile struct {
		// condition reports whether the request must go on waiting. It is called with run.mu held.
		condition func() bool
		// limit is the longest time to wait, or 0 for no limit.
		limit time.Duration
	}
	// An awaitTurn holds back a request until its process is the one that may run. In a race, it
	// also waits until each statement of the other process has either finished or is blocked by a
	// lock.
	awaitTurn struct{}
	// A cutIf skips the remaining actions and makes the proxy close the client's connection, if a
	// condition is true. The condition is called with run.mu held.
	cutIf func() bool
)

func (update) isAction()    {}
func (ioCall) isAction()    {}
func (sleep) isAction()     {}
func (waitWhile) isAction() {}
func (pollWhile) isAction() {}
func (awaitTurn) isAction() {}
func (cutIf) isAction()     {}

// carryOut calls decide with r.mu held, and performs the waits and updates that decide has listed
// for a request. It returns the decision, whose verdict field says what the proxy must then do.
//
// carryOut releases r.mu only while an action blocks. If no action blocks, the decision and all
// its updates are therefore one atomic step.
func (r *run) carryOut(decide func() decision) decision {
	r.mu.Lock()
	defer r.mu.Unlock()
	unlocked := func(block func()) {
		r.mu.Unlock()
		defer r.mu.Lock()
		block()
	}
	d := decide()
	p := d.process
	for _, a := range d.actions {
		switch a := a.(type) {
		case update:
			a()
		case ioCall:
			unlocked(a)
		case sleep:
			unlocked(func() { p.sleep(time.Duration(a)) })
		case waitWhile:
			for a() {
				r.changed.Wait()
			}
		case pollWhile:
			began := time.Now()
			for !p.hasEnded() && a.condition() && (a.limit == 0 || time.Since(began) < a.limit) {
				unlocked(func() { p.sleep(pollInterval) })
			}
		case awaitTurn:
			rival := r.rivalOf(p)
			for {
				for p.lacksTurn() {
					r.changed.Wait()
				}
				if p.hasEnded() || rival == nil || len(rival.sessions) == 0 {
					break
				}
				// A statement of the race's other process is under way. It may have just got a lock
				// that p released.
				isBlocked := false
				unlocked(func() {
					isBlocked = r.isBlocked(rival)
					if !isBlocked {
						time.Sleep(time.Millisecond)
					}
				})
				if isBlocked && !p.lacksTurn() {
					break
				}
			}
		case cutIf:
			if a() {
				return decision{process: p, verdict: op.Cut}
			}
		default:
			panic(fmt.Sprintf("deliverytest: unknown action %T", a))
		}
	}
	return d
}

// lacksTurn reports whether p is at work on a message while another process is the one that may
// run, so that the requests of p must wait. A process that is not at work never waits: the relay of
// an idle program may hold a lock for which the other process of a race waits. The caller holds
// run.mu.
func (p *Process) lacksTurn() bool { return p.Phase == idle.Working && p.run.turn != p }
