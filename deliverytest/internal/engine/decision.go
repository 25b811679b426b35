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

// A decision says what happens to one operation of the code under test, or to the response to one
// operation: which waits and updates come first, and which verdict the proxy then gets.
type decision struct {
	// process is the process whose code has made the operation. If that process ends, each wait in
	// actions ends too.
	process *Process
	// actions lists what happens before the proxy gets the verdict, in order.
	actions []action
	// verdict is what the proxy gets, unless a [cutIf] action applies.
	verdict op.Verdict
	// responseVerdict is the verdict that the operation's response will get.
	responseVerdict op.Verdict
	// onResponse decides about the operation's response. It is called with run.mu held.
	// If it is nil, the response passes.
	onResponse func(op.Response) decision
}

// add appends actions to d.
func (d *decision) add(actions ...action) { d.actions = append(d.actions, actions...) }

// An action is one thing that [run.carryOut] does for a [decision]: an [update], [ioCall], [sleep],
// [waitWhile], [pollWhile], [awaitTurn] or [cutIf].
type action interface{ isAction() }

type (
	// An update is an action that changes the run. It is called with run.mu held, and must not block.
	update func()
	// An ioCall is an action that talks to a server or to the operating system. It is called
	// without run.mu, and may block.
	ioCall func()
	// A sleep is an action that holds back an operation for a fixed time, or until its process ends.
	sleep time.Duration
	// A waitWhile holds back the operation while a condition is true. The condition is called with
	// run.mu held. It is checked again only when run.changed is signaled, which happens when a
	// process gets the turn or ends.
	waitWhile func() bool
	// A pollWhile holds back the operation while a condition is true, and checks that periodically.
	pollWhile struct {
		// condition reports whether the operation must go on waiting. It is called with run.mu held.
		condition func() bool
		// limit is the longest time to wait, or 0 for no limit.
		limit time.Duration
	}
	// An awaitTurn holds back the operation until its process has the turn. In a race, it also
	// waits until each statement of the rival has either finished or is blocked by a lock.
	// The rival is the other process of the race.
	awaitTurn struct{}
	// A cutIf skips the remaining actions and changes the verdict to Cut, if a condition is true.
	// The condition is called with run.mu held.
	cutIf func() bool
)

func (update) isAction()    {}
func (ioCall) isAction()    {}
func (sleep) isAction()     {}
func (waitWhile) isAction() {}
func (pollWhile) isAction() {}
func (awaitTurn) isAction() {}
func (cutIf) isAction()     {}

// carryOut calls decide with r.mu held, and performs the actions of the decision. It returns the
// decision with its final verdict.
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
				// A statement of the rival is under way. It may have just got a lock that p released.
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

// lacksTurn reports whether p is at work on a message while another process has the turn, so that
// the operations of p must wait. A process that is not at work needs no turn: the relay of an idle
// program may hold a lock for which the other process of a race waits. The caller holds run.mu.
func (p *Process) lacksTurn() bool { return p.Phase == idle.Working && p.run.turn != p }
