package engine

import (
	"fmt"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/fault"
	"github.com/deliverylint/deliverylint/deliverytest/internal/idle"
	"github.com/deliverylint/deliverylint/deliverytest/internal/judge"
	"github.com/deliverylint/deliverylint/deliverytest/internal/result"
	"github.com/deliverylint/deliverylint/deliverytest/internal/step"
)

// This file follows a step from its proxy to the story: it passes, fails, waits, or ends its process.
// Its functions hold run.mu, except while they wait.

// A gate is the [step.Gate] between a process and a server.
type gate struct {
	*Process
	server string
}

// cut is what happens to the steps of a process that has ended.
var cut = fault.Kind{Before: step.Cut}

func (g gate) Before(s step.Step) (step.Verdict, step.After) {
	r := g.run
	r.mu.Lock()
	defer r.mu.Unlock()
	if s.Kind == step.Ack { // it has no server, so that no outage reaches it
		return r.acknowledge(g.Process, s), nil
	}
	switch s.Server = g.server; {
	case s.Kind == step.Publish:
		return r.publish(g.Process, s)
	case s.IsHTTP():
		return r.call(g.Process, s)
	}
	return r.request(g.Process, s)
}

func (g gate) Note(text string) {
	g.run.locked(func() {
		if g.work != nil && g.Phase != idle.Ended {
			g.run.story.Step(g.name, text, "")
			g.Acts(time.Now())
		}
	})
}

func (g gate) Requeued(r step.Requeue) {
	g.run.locked(func() {
		g.doomed = "" // the steps of the next delivery are no repeats, and it comes sooner than it would
		g.run.fault.Requeued(r, time.Now())
	})
}

// actor returns the process whose code has made a request through p.
func (r *run) actor(p *Process) *Process {
	if r.isShared && r.turn != nil && p.Phase != idle.Starting && p.Phase != idle.Ended {
		return r.turn
	}
	return p
}

func (r *run) acknowledge(p *Process, s step.Step) step.Verdict {
	p.Acknowledges(time.Now())
	switch own := s.Message.Topic; {
	case own != "":
		s.Name = step.Acknowledgement + " of " + own
	case p.work != nil && p.work.Delivery == nil: // the plain name is that of the answer to the request
		s.Name = step.Acknowledgement + " of an event"
	default:
		s.Name = step.Acknowledgement
	}
	return r.admit(p, s).Before
}

func (r *run) publish(through *Process, s step.Step) (step.Verdict, step.After) {
	m, p := s.Message, r.actor(through)
	if r.Ignores(result.Topic+m.Topic, "") { // it may be sent at any time, as metrics are
		return step.Pass, step.Unchanged
	}
	q := p.Sends(s, time.Now())
	effect := r.admit(through, s)
	return effect.Before, func(a step.Answer) step.Verdict {
		r.mu.Lock()
		defer r.mu.Unlock()
		p.Answered(q, a, time.Now())
		if effect.After == step.Fail {
			p.isSevered = true
			p.MissesAnswer(a.Lateness, time.Now())
		}
		if a.Outcome == step.Forwarded && p.work != nil {
			p.work.Unrouted[m.Topic] = true
		}
		switch key := [2]string{m.Topic, m.ID}; {
		case a.Outcome == step.Dropped:
		case m.IsDeduplicated && r.deduplicated[key]: // the replicas of a race stand for two on the same broker
			r.addMessage(p, m.Topic, nil)
		default:
			r.deduplicated[key] = r.deduplicated[key] || m.IsDeduplicated
			r.addMessage(p, m.Topic, result.Envelope(m.Key, m.ID, m.Headers, m.Body))
		}
		return effect.After
	}
}

// call decides about a request by HTTP, or about its answer. As with a statement, a program may make it as it starts, or while it is idle.
func (r *run) call(through *Process, s step.Step) (step.Verdict, step.After) {
	m := s.Message
	if r.learnSecrets(s.Secrets); r.Ignores(result.Call+m.Topic, "") {
		return step.Pass, step.Unchanged
	}
	q, effect := r.subject.statement(through, s)
	p := r.actor(through)
	if q.IsRoutine && s.Kind == step.Send {
		r.giveUpLocked(judge.Misuse, fmt.Sprintf("the program also sends %s while it is idle, so no two runs end alike. Add to Ignore: %q", s.Name, result.Call+m.Topic))
	}
	isWork := p.work != nil && !q.IsOfStart
	if p.work == nil && !q.IsRoutine && r.watch.Learner != nil && s.Kind != step.Reply { // its answer may keep the program from starting
		r.story.Step(p.name, s.Text, "")
	}
	return effect.Before, func(a step.Answer) step.Verdict {
		r.mu.Lock()
		defer r.mu.Unlock()
		if p.Answered(q, a, time.Now()); !isWork || q.IsRoutine {
			return effect.After
		}
		if a.Remark != "" {
			r.story.Step(p.name, a.Remark, "")
		}
		switch {
		case a.Outcome == step.Stored:
			r.requests = result.AddRequest(r.requests, result.Request{Name: m.Topic, Resource: m.Key, Row: result.RequestRow(m.Headers, m.Body), Volatile: s.Volatile})
		case a.Outcome == step.Shadowed && r.watch.Mode == idle.Undisturbed:
			r.giveUpLocked(judge.Misuse, "two different requests of "+s.Name+" have the same idempotency key, so the second has no effect")
		}
		return effect.After
	}
}

// request decides about what a database is sent, and keeps track of it, since it may wait for a lock.
// It holds back an answer that comes during the turn of the other process, so that the code of only one runs at a time.
func (r *run) request(through *Process, s step.Step) (step.Verdict, step.After) {
	q, effect := idle.Request{Step: s}, fault.Kind{}
	if s.IsStatement() {
		q, effect = r.subject.statement(through, s)
	}
	if effect.Before == step.Cut {
		return step.Cut, step.Unchanged
	}
	p := r.actor(through)
	p.sessions[s.Session]++
	return effect.Before, func(a step.Answer) step.Verdict {
		r.mu.Lock()
		defer r.mu.Unlock()
		if a.Remark != "" && p.Phase == idle.Working {
			r.story.Step(p.name, a.Remark, "")
		}
		if hasFoundWork := p.Answered(q, a, time.Now()); hasFoundWork {
			r.story.Step(p.name, s.Text, "")
		}
		if p.sessions[s.Session]--; p.sessions[s.Session] == 0 {
			delete(p.sessions, s.Session)
		}
		for p.Phase == idle.Working && r.turn != p {
			r.changed.Wait()
		}
		if effect.Before == step.Hold {
			return r.pauseBeforeCommit(p)
		}
		return effect.After
	}
}

func (r *run) pauseBeforeCommit(p *Process) step.Verdict {
	if p.Phase != idle.Working {
		return step.Cut
	}
	r.story.Waits(p.name, "PAUSED before this commits")
	if r.giveTurn(r.rivalOf(p)); !r.awaitTurn(p) {
		return step.Cut
	}
	r.story.Step(p.name, "that statement commits", "")
	return step.Pass
}

// admit returns what happens to a step that comes through the given process, once it is the step's turn.
func (r *run) admit(through *Process, s step.Step) fault.Kind {
	p := r.actor(through)
	r.hasCrossed = r.hasCrossed || p != through
	switch {
	case p.Phase == idle.Ended:
		return cut
	case s.Kind == step.Rollback && (p.work == nil || p.Phase == idle.Resting): // database/sql rolls back when a context ends
	case s.Kind == step.Rollback: // making it fail would show nothing
		r.story.Step(p.name, s.Text, "")
	default:
		if w := r.subject.workFor(p, s); w != nil {
			return r.admitWork(p, w, s)
		} else if p.Phase == idle.Ended {
			return cut
		}
	}
	return fault.Kind{}
}

// admitWork adds s to the work of p, and lets it meet the fault.
func (r *run) admitWork(p *Process, w *work, s step.Step) fault.Kind {
	if mayBeRivalsTx := r.isShared && r.rivals != nil; s.IsBesideTx && !mayBeRivalsTx {
		s.Text = judge.Beside + s.Text
	}
	now := time.Now()
	// A client may time out while its step hangs, and try again. If that got through, the crash would come after the step.
	// One that comes at once is no repeat, but works beside the other.
	if p.doomed != "" && s.Name == p.doomed && now.Sub(p.doomedAt) > idle.Reaction {
		r.story.Step(p.name, s.Text, "HANGS too")
		r.sleepWhile(p, func() bool { return true })
		return cut
	}
	effect := r.fault.Meet(w.Work, s, now)
	if s.Kind != step.Ack {
		p.hasStepped = true
		p.Acts(now)
	}
	if w.Counts[s.Name] == 1 || effect.GivesError() {
		r.watch.Progress = now
	}
	w.hasTried = w.hasTried || s.Sends() || effect.GivesError() || effect.Then == fault.Kill
	remark := effect.Remark
	switch {
	case effect.Then == fault.Kill:
		line := r.story.Step(p.name, s.Text, remark)
		if !r.fault.IsOvertaken && s.Kind != step.Ack { // otherwise, the next message has steps of that name
			p.doomed, p.doomedAt = s.Name, now
		}
		r.subject.hang(p, s)
		r.story.Crashes(p.name, line)
		p.end()
	case effect.Then == fault.Terminate:
		p.terminate()
		fallthrough
	case effect.Then == fault.Hang:
		r.story.Step(p.name, s.Text, remark)
		r.subject.hang(p, s)
		remark = ""
	case effect.Then == fault.Yield:
		r.story.Step(p.name, s.Text, remark)
		if lock := r.fault.Lock; lock != "" {
			r.takeLock(p, lock)
		}
		r.giveTurn(r.rivalOf(p))
		if remark = ""; p.HasClaim() { // the relay may give up its transaction while it waits for its turn
			defer func() { r.relay.HasLapsed = !p.HasClaim() }()
		}
	case effect.Before == step.Hold && !s.CommitsItself:
		r.giveUpLocked(judge.Unreached, r.fault.Missed())
	}
	if w.Counts[s.Name]%repetitions == 0 { // it may be polling for a lock that its rival holds
		r.yield(p)
	}
	if !r.awaitTurn(p) {
		return cut
	}
	r.story.Step(p.name, s.Text, remark)
	return effect
}
