package deliverytest

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/broker"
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
	// isAck is set for an acknowledgement or answer of a program.
	isAck bool
	// pollShape is set for the poll in which its relay finds work.
	pollShape string
	// isRepeat reports whether an earlier step of its work has the same plain name.
	isRepeat bool
	risk     broker.Risk
	// isUnrouted is set for a publish that none of the service's own queues takes.
	isUnrouted bool
}

func stepOf(s postgres.Statement) step {
	return step{
		server: database, name: s.Name, text: s.Text,
		isRollback: s.IsRollback(), isBegin: s.IsBegin(), commitsItself: s.CommitsItself, isBesideTx: s.IsBesideTx,
	}
}

const database = "the database"

func (s step) isStatement() bool { return s.server == database }

func (s step) isPoll() bool { return s.pollShape != "" }

// insertedTable returns the table of an INSERT.
func (s step) insertedTable() (table string, isInsert bool) {
	table, isInsert = strings.CutPrefix(s.name, "INSERT ")
	table, _, _ = strings.Cut(table, " ")
	return table, isInsert && s.isStatement()
}

// A work is one delivery of a message, or the rounds of the relay that follow one.
// For a program it is all that follows from sending a message, in however many processes.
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
	// unrouted holds the texts of the publishes that none of the service's own queues has taken.
	unrouted map[string]bool
	// hasReturned reports whether the call of a function has returned in a live process.
	hasReturned bool

	// isGiven reports whether the handler has been called for a program, and refusal is its result.
	isGiven bool
	refusal error
	// hasArrived reports whether the message has reached the broker, or the request the program.
	hasArrived bool
	// delivery is set if the handler has passed the message to a broker.
	delivery *broker.Delivery
	// hasAged reports whether stored times were moved back to end a loop, and waits counts the chances that it has had at rest.
	hasAged bool
	waits   int
}

func newWork(message int, isRelay bool) *work {
	return &work{message: message, isRelay: isRelay, counts: map[string]int{}, unrouted: map[string]bool{}}
}

// add records s, and returns its unique name. A fault finds its step by that
// name rather than by a position, which depends on more of what has run before.
func (w *work) add(s step) string {
	if w.counts[s.name]++; w.counts[s.name] > 1 {
		s.name, s.isRepeat = fmt.Sprintf("%s (%d)", s.name, w.counts[s.name]), true
	}
	if w.isRelay {
		s.name = "relay " + s.name
	}
	w.steps = append(w.steps, s)
	w.hasTried = w.hasTried || s.isPublish
	return s.name
}

func (w *work) isStarted() bool { return len(w.steps) > 0 }

// hasPolled reports whether the steps of w now include those of a relay.
func (w *work) hasPolled() bool {
	return w.isRelay || slices.ContainsFunc(w.steps, step.isPoll)
}

func (w *work) mostRepeats() int { return largest(w.counts) }

func largest(counts map[string]int) (n int) {
	for _, count := range counts {
		n = max(n, count)
	}
	return n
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
	noFault    faultKind = iota
	crash                // the process ends before the step
	failure              // the step fails
	outage               // so do the later ones on its server
	loss                 // the broker loses a publish, and does not say so
	delay                // the step hangs until the next message has come
	misrouting           // no queue takes a publish
	pause                // another process has its turn first
	hold                 // another process has its turn between the statement and its commit
)

// outageAttempts returns how often a step must fail to end an outage, which is more than most bounded
// retries allow. It does not end by time, since a slow machine would then pass a service that gives up.
func (r *run) outageAttempts() int {
	if r.isProgram() {
		return cmp.Or(r.attempts, 6)
	}
	return cmp.Or(r.attempts, 12)
}

// acknowledgement names the moment after the last step of a handler.
const acknowledgement = "acknowledgement"

// A fault is the one disturbance of a run.
type fault struct {
	kind    faultKind
	message int
	step    string
	// isOvertaken is set if the step hangs until the next message has been sent.
	isOvertaken bool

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
	// isInRelay reports whether the step belongs to a relay, and isStranded whether that has then left a row unfinished.
	isInRelay, isStranded bool
	// In a race, hasLapsed reports whether the transaction of a paused relay has ended before
	// that could go on, and hasRivalPublished whether the second process has sent anything.
	hasLapsed, hasRivalPublished bool
	// refused is the time of the last refusal, and backoff the longest time between two.
	refused time.Time
	backoff time.Duration
}

func (f *fault) mostRefusals() int { return largest(f.refusals) }

// isLeftFailed reports whether a handler's step has failed, and was not made again.
func (f *fault) isLeftFailed() bool {
	return f.refusals != nil && !f.isInRelay && f.work.counts[f.step] == 1
}

// refuse counts a failure of s, and returns the remark for it.
func (f *fault) refuse(s step) string {
	if f.refusals == nil {
		f.refusals = map[string]int{}
	} else {
		f.backoff = max(f.backoff, time.Since(f.refused))
	}
	f.refusals[s.name]++
	switch f.refused = time.Now(); {
	case f.kind == misrouting:
		return "NO QUEUE takes this"
	case s.risk == broker.Unconfirmed:
		return "is LOST; the publisher has asked for no confirmation"
	case f.kind == loss:
		return "is confirmed, but LOST before the broker has stored it"
	}
	return "FAILS"
}

// hits reports whether the named step of w is the one for f, and records that.
func (f *fault) hits(w *work, name string) bool {
	if f.isHit || f.message != w.message || f.step != name {
		return false
	}
	f.isHit, f.work, f.isInRelay = true, w, w.hasPolled()
	return true
}

// isSequel reports whether s is a later step of the work that has met f, on the same server.
func (f *fault) isSequel(w *work, s step) bool {
	return f.isInjected() && f.work == w && f.server == s.server
}

// awaits reports whether the step of f is still to come in w.
func (f *fault) awaits(w *work) bool { return f.kind != noFault && !f.isHit && f.message == w.message }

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
	case p.work == nil && p.phase == starting: // Start gets no faults
		return postgres.Pass
	case p.work == nil && r.isProgram(): // it may still be starting when Start has returned
		return postgres.Pass
	case s.isRollback && p.phase == idle: // database/sql rolls back when a context ends
		return postgres.Pass
	case s.isRollback: // making it fail would show nothing
		r.story.step(p, s.text, "")
		return postgres.Pass
	case p.phase == idle && !r.isProgram(): // a program has no calls, so any step belongs to its latest work
		r.giveUpLocked(misuse, fmt.Sprintf("this step ran although no handler was running: %s\n"+
			"Work that goes on after the acknowledgement is lost in a crash, so do it before the handler returns.\n"+
			"If it belongs to a relay, do not run its loop, not even for a limited time, but pass one round to Process.Relay", result.Short(s.text)))
		return postgres.Cut
	}
	return r.admitWork(p, s)
}

// The callers of the next four methods hold r.mu.

// admitWork adds s to the work of p, and returns the verdict on it.
func (r *run) admitWork(p *Process, s step) postgres.Verdict {
	mayBeRivalsTx := r.isShared && r.rivals != nil
	if s.isBesideTx && !mayBeRivalsTx {
		s.text = "on another connection: " + s.text
	}
	w, f, verdict, remark := p.work, &r.fault, postgres.Pass, ""
	if !s.isAck {
		p.stir()
	}
	if w.counts[s.name] == 0 {
		r.progress = time.Now()
	}
	switch name := w.add(s); {
	case len(w.steps) > maxSteps && r.isProgram():
		r.giveUpLocked(timedOut, fmt.Sprintf("the program keeps repeating its steps, and has made %d of them", maxSteps))
	case f.hits(w, name):
		if verdict, remark = r.strike(p, s); verdict == postgres.Cut {
			return verdict
		}
		if f.kind == pause && p.hasClaim() { // the relay may give up its transaction while it waits for its turn
			defer func() { f.hasLapsed = !p.hasClaim() }()
		}
	case f.isSequel(w, s):
		f.hasSequel = true
		if f.kind == outage && !f.isOver {
			verdict, remark = postgres.Fail, f.refuse(s)
			f.isOver, r.progress = f.refusals[s.name] >= r.outageAttempts(), time.Now()
		}
	}
	isFirstAck := s.name == acknowledgement && w.counts[s.name] == 1
	if isFirstAck && f.work == w {
		f.isSwallowed = f.isLeftFailed()
	}
	if w.counts[s.name]%repetitions == 0 { // it may be polling for a lock that its rival holds
		r.yield(p)
	}
	if !r.awaitTurn(p) {
		return postgres.Cut
	}
	w.hasTried = w.hasTried || verdict == postgres.Fail
	r.story.step(p, s.text, remark)
	return verdict
}

// strike injects the fault of the run at its step s. It returns the verdict, and a remark for the story.
func (r *run) strike(p *Process, s step) (verdict postgres.Verdict, remark string) {
	f := &r.fault
	f.server = s.server
	switch f.kind {
	case crash:
		r.crash(p, s)
		f.work.hasTried = true
		return postgres.Cut, ""
	case delay:
		r.story.step(p, s.text, "HANGS")
		r.linger(p, s)
		return postgres.Pass, ""
	case pause:
		r.story.step(p, s.text, "PAUSED before this")
		r.giveTurn(r.rivalOf(p))
		return postgres.Pass, ""
	case hold:
		if !s.commitsItself {
			r.giveUpLocked(unreached, f.missed())
		}
		return postgres.Hold, ""
	}
	return postgres.Fail, f.refuse(s)
}

// yield gives the turn of p to its rival, if it has one that is at work.
func (r *run) yield(p *Process) {
	if rival := r.rivalOf(p); rival != nil && rival.phase == working && r.turn == p {
		r.giveTurn(rival)
	}
}

// crash ends p before the step s.
func (r *run) crash(p *Process, s step) {
	const remark = "the process CRASHES before this"
	held := r.story.step(p, s.text, remark)
	r.linger(p, s)
	if r.story.hasGrownSince(held) {
		r.story.lines[held].remark = "HANGS"
		r.story.event(p, "    (still without an answer to that)", "the process CRASHES")
	}
	p.end()
}

// A gate connects the proxy of a process to its run.
type gate struct{ through *Process }

func (g gate) Admit(s postgres.Statement) postgres.Verdict {
	r := g.through.run
	r.mu.Lock()
	isProgram := r.isProgram()
	r.mu.Unlock()
	if isProgram {
		return r.admitStatement(g.through, s)
	}
	return r.admit(g.through, stepOf(s))
}

func (g gate) Ends(pid postgres.PID) {
	g.through.run.mu.Lock()
	defer g.through.run.mu.Unlock()
	delete(g.through.transactions, pid)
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
func (g gate) Send(pid postgres.PID) (answered func(postgres.Answer)) {
	r := g.through.run
	r.mu.Lock()
	defer r.mu.Unlock()
	p := r.actor(g.through)
	p.sessions[pid]++
	onAnswer := p.asked[pid]
	delete(p.asked, pid)
	return func(a postgres.Answer) {
		r.mu.Lock()
		defer r.mu.Unlock()
		if onAnswer != nil {
			onAnswer(a)
		}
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
