package deliverytest

import (
	"fmt"

	"github.com/deliverylint/deliverylint/deliverytest/internal/postgres"
	"github.com/deliverylint/deliverylint/deliverytest/internal/result"
)

// This file decides what becomes of each step: it passes, fails, waits, or ends its process.

// A step is a statement, a publish or a wrapped call.
type step struct {
	server string
	// name is short and has no values, and text is what the story shows.
	name, text                     string
	isPublish, isRollback, isBegin bool
	// commitsItself reports whether it is a write outside a transaction.
	// isBesideTx reports whether it is outside a transaction that its process has open.
	commitsItself, isBesideTx bool
}

const database = "the database"

func (s step) isStatement() bool { return s.server == database }

// A work is one delivery of a message, or the rounds of the relay that follow one.
type work struct {
	message int
	isRelay bool
	// steps have names that are unique within the work, and counts holds how often each plain name has occurred.
	steps  []step
	counts map[string]int
	// rounds holds the number of steps at the end of each round of a relay that did something.
	rounds []int
	// hasTried reports whether the present round has published or met a fault, so that another must follow.
	hasTried bool
}

func newWork(message int, isRelay bool) *work {
	return &work{message: message, isRelay: isRelay, counts: map[string]int{}}
}

// add records s, and returns its unique name. A fault finds its step by that
// name rather than by a position, which depends on more of what has run before.
func (w *work) add(s step) string {
	if w.counts[s.name]++; w.counts[s.name] > 1 {
		s.name += fmt.Sprintf(" (%d)", w.counts[s.name])
	}
	if w.isRelay {
		s.name = "relay " + s.name
	}
	w.steps = append(w.steps, s)
	w.hasTried = w.hasTried || s.isPublish
	return s.name
}

// stepsOf returns the steps of the first n rounds, without those of the round that found nothing to do.
func (w *work) stepsOf(n int) []step {
	if len(w.rounds) == 0 {
		return nil
	}
	return w.steps[:w.rounds[min(n, len(w.rounds))-1]]
}

// A faultKind is what happens at the step of a fault.
type faultKind int

const (
	noFault faultKind = iota
	crash             // the process ends before the step
	failure           // the step fails
	outage            // so do the later ones on its server
	pause             // another process has its turn first
	hold              // another process has its turn between the statement and its commit
)

// An outage ends when a step has failed this often, which is more than most bounded retries allow.
// It does not end by time, since a slow machine would then pass a service that gives up.
const outageAttempts = 12

// acknowledgement names the moment after the last step of a handler.
const acknowledgement = "acknowledgement"

// A fault is the one disturbance of a run.
type fault struct {
	kind    faultKind
	message int
	step    string

	isHit bool
	// work and server are those of the step.
	work   *work
	server string
	// hasSequel reports whether that work went on to use that server, so that an outage differs from a failure.
	hasSequel bool
	// isSwallowed reports whether the handler then returned nil.
	isSwallowed bool
	refusals    map[string]int
	isOver      bool
}

// hits reports whether the named step of w is the one for f, and records that.
func (f *fault) hits(w *work, name string) bool {
	if f.isHit || f.message != w.message || f.step != name {
		return false
	}
	f.isHit, f.work = true, w
	return true
}

// isInjected reports whether a step has failed, or a process has crashed.
func (f *fault) isInjected() bool { return f.isHit && !f.isRace() }

func (f *fault) isRace() bool { return f.kind == pause || f.kind == hold }

// actor returns the process whose code has made a request through p. The caller holds r.mu.
func (r *run) actor(p *Process) *Process {
	if r.isShared && r.turn != nil && p.phase != starting && p.phase != ended {
		return r.turn
	}
	return p
}

// admit returns the verdict on a step that comes through the given process, once it is the step's turn.
func (r *run) admit(through *Process, s step) postgres.Verdict {
	r.mu.Lock()
	defer r.mu.Unlock()
	p := r.actor(through)
	r.hasCrossed = r.hasCrossed || p != through
	switch {
	case p.phase == ended:
		return postgres.Cut
	case p.phase == starting, p.phase == idle && s.isRollback: // database/sql rolls back when a context ends
		return postgres.Pass
	case p.phase == idle:
		r.giveUpLocked(misuse, fmt.Sprintf("this step ran although no handler was running: %s\n"+
			"Work that goes on after the acknowledgement is lost in a crash, so do it before the handler returns.\n"+
			"If it belongs to a relay, do not run its loop, not even for a limited time, but pass one round to Process.Relay", result.Short(s.text)))
		return postgres.Cut
	case s.isRollback:
		r.story.step(p, s.text, "")
		return postgres.Pass
	}

	if s.isBesideTx && (!r.isShared || r.rivals == nil) { // otherwise that may be the transaction of the rival
		s.text = "on another connection: " + s.text
	}
	w, f, verdict, remark := p.work, &r.fault, postgres.Pass, ""
	switch name := w.add(s); {
	case f.hits(w, name):
		switch f.server = s.server; f.kind {
		case crash:
			r.story.step(p, s.text, "the process CRASHES before this")
			p.end()
			w.hasTried = true
			return postgres.Cut
		case pause:
			r.story.step(p, s.text, "PAUSED before this")
			r.giveTurn(r.rivalOf(p))
		case hold:
			if !s.commitsItself {
				r.giveUpLocked(unreached, f.missed())
			}
			verdict = postgres.Hold
		default:
			verdict, remark, f.refusals = postgres.Fail, "FAILS", map[string]int{s.name: 1}
		}
	case f.isInjected() && f.work == w && f.server == s.server:
		if f.hasSequel = true; f.kind == outage && !f.isOver {
			f.refusals[s.name]++
			verdict, remark, f.isOver = postgres.Fail, "FAILS", f.refusals[s.name] == outageAttempts
		}
	}
	if rival := r.rivalOf(p); rival != nil && rival.phase == working && r.turn == p && w.counts[s.name]%repetitions == 0 {
		r.giveTurn(rival)
	}
	if !r.awaitTurn(p) {
		return postgres.Cut
	}
	w.hasTried = w.hasTried || verdict == postgres.Fail
	r.story.step(p, s.text, remark)
	return verdict
}

// A gate connects the proxy of a process to its run.
type gate struct{ through *Process }

func (g gate) Admit(s postgres.Statement) postgres.Verdict {
	return g.through.run.admit(g.through, step{
		server: database, name: s.Name, text: s.Text,
		isRollback: s.IsRollback(), isBegin: s.IsBegin(), commitsItself: s.CommitsItself, isBesideTx: s.IsBesideTx,
	})
}

func (g gate) Fails(text string) {
	r := g.through.run
	r.mu.Lock()
	defer r.mu.Unlock()
	if p := r.actor(g.through); p.phase == working {
		r.story.step(p, "PostgreSQL answers: "+text, "")
	}
}

func (g gate) AwaitCommit() postgres.Verdict {
	r := g.through.run
	r.mu.Lock()
	defer r.mu.Unlock()
	p := r.actor(g.through)
	if p.phase != working {
		return postgres.Cut
	}
	r.story.waits(p, "PAUSED before this commits")
	r.giveTurn(r.rivalOf(p))
	if !r.awaitTurn(p) {
		return postgres.Cut
	}
	r.story.step(p, "that statement commits", "")
	return postgres.Pass
}

// Send keeps track of the requests that may wait for a lock. It holds back an answer that comes
// during the turn of the other process, so that the code of only one runs at a time.
func (g gate) Send(pid postgres.PID) (answered func()) {
	r := g.through.run
	r.mu.Lock()
	defer r.mu.Unlock()
	p := r.actor(g.through)
	p.sessions[pid]++
	return func() {
		r.mu.Lock()
		defer r.mu.Unlock()
		if p.sessions[pid]--; p.sessions[pid] == 0 {
			delete(p.sessions, pid)
		}
		for p.phase == working && r.turn != p {
			r.changed.Wait()
		}
	}
}

func (g gate) Refuse(why string) {
	r := g.through.run
	r.mu.Lock()
	defer r.mu.Unlock()
	if g.through.phase != ended {
		r.giveUpLocked(misuse, why)
	}
}
