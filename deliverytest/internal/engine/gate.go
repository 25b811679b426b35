package engine

import (
	"fmt"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/fault"
	"github.com/deliverylint/deliverylint/deliverytest/internal/idle"
	"github.com/deliverylint/deliverylint/deliverytest/internal/judge"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/state"
)

// This file follows a step from its proxy to the story: it passes, fails, waits, or ends its process.
// Its functions hold run.mu, except while they wait.

// A gate is the [op.Gate] between a process and a server.
type gate struct {
	*Process
	server string
}

// cut is what happens to the steps of a process that has ended.
var cut = fault.Effect{Before: op.Cut}

func (g gate) Before(o op.Operation) (op.Verdict, op.After) {
	r := g.run
	r.mu.Lock()
	defer r.mu.Unlock()
	if o.Kind == op.Ack { // it has no server, so that no outage reaches it
		return r.acknowledge(g.Process, o), nil
	}
	switch o.Server = g.server; {
	case o.Kind == op.Publish:
		return r.publish(g.Process, o)
	case o.IsHTTP():
		return r.call(g.Process, o)
	}
	return r.request(g.Process, o)
}

func (g gate) Note(text string) {
	g.run.locked(func() {
		if g.work != nil && g.Phase != idle.Ended {
			g.run.trace.Operation(g.name, text, "")
			g.Acts(time.Now())
		}
	})
}

func (g gate) Requeued(r op.Requeue) {
	g.run.locked(func() {
		g.crashingAt = op.Name{} // the steps of the next delivery are no repeats, and it comes sooner than it would
		g.run.faults.Requeued(r, time.Now())
	})
}

// actor returns the process whose code has made a request through p.
func (r *run) actor(p *Process) *Process {
	if r.isShared && r.turn != nil && p.Phase != idle.Starting && p.Phase != idle.Ended {
		return r.turn
	}
	return p
}

func (r *run) acknowledge(p *Process, o op.Operation) op.Verdict {
	p.Acknowledges(time.Now())
	if isRequest := p.work != nil && p.work.Delivery == nil; isRequest && o.Name == op.Acknowledgement {
		o.Name.Target = "an event" // the plain name belongs to the response to the request
	}
	return r.admit(p, o).Before
}

func (r *run) publish(through *Process, o op.Operation) (op.Verdict, op.After) {
	m, p := o.Message, r.actor(through)
	if r.Ignores(state.TopicPrefix+m.Topic, "") { // it may be sent at any time, as metrics are
		return op.Pass, op.Unchanged
	}
	q := p.Sends(o, time.Now())
	effect := r.admit(through, o)
	return effect.Before, func(response op.Response) op.Verdict {
		r.mu.Lock()
		defer r.mu.Unlock()
		p.Receives(q, response, time.Now())
		if effect.After == op.Fail {
			p.lostConfirmation = true
			p.MissesResponse(response.Delay, time.Now())
		}
		if response.Outcome == op.Forwarded && p.work != nil {
			p.work.Unrouted[m.Topic] = true
		}
		switch key := [2]string{m.Topic, m.ID}; {
		case response.Outcome == op.Dropped:
		case m.IsDeduplicated && r.deduplicated[key]: // the replicas of a race stand for two on the same broker
			r.addMessage(p, m.Topic, nil)
		default:
			r.deduplicated[key] = r.deduplicated[key] || m.IsDeduplicated
			r.addMessage(p, m.Topic, state.Envelope(m.Key, m.ID, m.Headers, m.Body))
		}
		return effect.After
	}
}

// call decides about a request by HTTP, or about its answer. As with a statement, a program may make it as it starts, or while it is idle.
func (r *run) call(through *Process, o op.Operation) (op.Verdict, op.After) {
	request := op.Name{Verb: o.Name.Verb, Target: o.Name.Target}.String()
	if r.learnSecrets(o.HTTP.Secrets); r.Ignores(state.CallPrefix+request, "") {
		return op.Pass, op.Unchanged
	}
	q, effect := r.system.statement(through, o)
	p := r.actor(through)
	if q.IsBackground && o.Kind == op.HTTPWrite {
		r.giveUpLocked(judge.Misuse, fmt.Sprintf("the program also sends %s while it is idle, so no two runs end alike. Add to Ignore: %q", o.Name, state.CallPrefix+request))
	}
	isWork := p.work != nil && !q.IsOfStart
	if p.work == nil && !q.IsBackground && r.watch.Learner != nil && o.Kind != op.HTTPResponse { // its answer may keep the program from starting
		r.trace.Operation(p.name, o.Text, "")
	}
	return effect.Before, func(response op.Response) op.Verdict {
		r.mu.Lock()
		defer r.mu.Unlock()
		if p.Receives(q, response, time.Now()); !isWork || q.IsBackground {
			return effect.After
		}
		if response.Remark != "" {
			r.trace.Operation(p.name, response.Remark, "")
		}
		switch {
		case response.Outcome == op.Stored:
			r.requests = state.AddRequest(r.requests, state.Request{Name: request, Resource: o.HTTP.Resource, Row: state.RequestRow(o.HTTP.Params, o.HTTP.Body), Volatile: o.HTTP.Volatile})
		case response.Outcome == op.KeyReused && r.watch.Mode == idle.FaultFree:
			r.giveUpLocked(judge.Misuse, "two different requests of "+request+" have the same idempotency key, so the second has no effect")
		}
		return effect.After
	}
}

// request decides about what a database is sent, and keeps track of it, since it may wait for a lock.
// It holds back an answer that comes during the turn of the other process, so that the code of only one runs at a time.
func (r *run) request(through *Process, o op.Operation) (op.Verdict, op.After) {
	q, effect := idle.Request{Operation: o}, fault.Effect{}
	if o.IsStatement() {
		q, effect = r.system.statement(through, o)
	}
	if effect.Before == op.Cut {
		return op.Cut, op.Unchanged
	}
	p := r.actor(through)
	p.sessions[o.Session]++
	return effect.Before, func(response op.Response) op.Verdict {
		r.mu.Lock()
		defer r.mu.Unlock()
		if response.Remark != "" && p.Phase == idle.Working {
			r.trace.Operation(p.name, response.Remark, "")
		}
		if hasFoundWork := p.Receives(q, response, time.Now()); hasFoundWork {
			r.trace.Operation(p.name, o.Text, "")
		}
		if p.sessions[o.Session]--; p.sessions[o.Session] == 0 {
			delete(p.sessions, o.Session)
		}
		for p.Phase == idle.Working && r.turn != p {
			r.changed.Wait()
		}
		if effect.Before == op.Hold {
			return r.pauseBeforeCommit(p)
		}
		return effect.After
	}
}

func (r *run) pauseBeforeCommit(p *Process) op.Verdict {
	if p.Phase != idle.Working {
		return op.Cut
	}
	r.trace.Waits(p.name, "PAUSED before this commits")
	if r.giveTurn(r.rivalOf(p)); !r.awaitTurn(p) {
		return op.Cut
	}
	r.trace.Operation(p.name, "that statement commits", "")
	return op.Pass
}

// admit returns what happens to a step that comes through the given process, once it is the step's turn.
func (r *run) admit(through *Process, o op.Operation) fault.Effect {
	p := r.actor(through)
	r.hasCrossed = r.hasCrossed || p != through
	switch {
	case p.Phase == idle.Ended:
		return cut
	case o.Kind == op.Rollback && (p.work == nil || p.Phase == idle.Idle): // database/sql rolls back when a context ends
	case o.Kind == op.Rollback: // making it fail would show nothing
		r.trace.Operation(p.name, o.Text, "")
	default:
		if w := r.system.workFor(p, o); w != nil {
			return r.admitWork(p, w, o)
		} else if p.Phase == idle.Ended {
			return cut
		}
	}
	return fault.Effect{}
}

// admitWork adds s to the work of p, and lets it meet the fault.
func (r *run) admitWork(p *Process, w *work, o op.Operation) fault.Effect {
	if mayBeRivalsTx := r.isShared && r.rivals != nil; o.IsOutsideTx && !mayBeRivalsTx {
		o.Text = judge.OutsideTx + o.Text
	}
	now := time.Now()
	// A client may time out while its step hangs, and try again. If that got through, the crash would come after the step.
	// One that comes at once is no repeat, but works beside the other.
	if p.crashingAt != (op.Name{}) && o.Name == p.crashingAt && now.Sub(p.crashingSince) > idle.Reaction {
		r.trace.Operation(p.name, o.Text, "HANGS too")
		r.sleepWhile(p, func() bool { return true })
		return cut
	}
	effect := r.faults.Meet(w.Work, o, now)
	if o.Kind != op.Ack {
		p.hasOperated = true
		p.Acts(now)
	}
	if w.Counts[o.Name] == 1 || effect.GivesError() {
		r.watch.Progress = now
	}
	w.hasTried = w.hasTried || o.IsOutgoing() || effect.GivesError() || effect.Then == fault.Kill
	remark := effect.Remark
	switch {
	case effect.Then == fault.Kill:
		line := r.trace.Operation(p.name, o.Text, remark)
		if !r.faults.Last().AwaitsNextMessage && o.Kind != op.Ack { // otherwise, the next message has steps of that name
			p.crashingAt, p.crashingSince = o.Name, now
		}
		r.system.hang(p, o, effect.Hang)
		r.trace.Crashes(p.name, line)
		p.end()
	case effect.Then == fault.Terminate:
		p.terminate()
		fallthrough
	case effect.Hang != fault.NoHang:
		r.trace.Operation(p.name, o.Text, remark)
		r.system.hang(p, o, effect.Hang)
		remark = ""
	case effect.Then == fault.Yield:
		r.trace.Operation(p.name, o.Text, remark)
		if lock := effect.Lock; lock != "" {
			r.takeLock(p, lock)
		}
		r.giveTurn(r.rivalOf(p))
		if remark = ""; p.HasClaim() { // the relay may give up its transaction while it waits for its turn
			defer func() { r.relay.HasLostClaim = !p.HasClaim() }()
		}
	case effect.Before == op.Hold && !o.Autocommits:
		r.giveUpLocked(judge.Unreached, r.faults.Missed())
	}
	if w.Counts[o.Name]%repetitions == 0 { // it may be polling for a lock that its rival holds
		r.yield(p)
	}
	if !r.awaitTurn(p) {
		return cut
	}
	r.trace.Operation(p.name, o.Text, remark)
	return effect
}
