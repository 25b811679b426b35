package engine

import (
	"fmt"
	"slices"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/idle"
	"github.com/deliverylint/deliverylint/deliverytest/internal/judge"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/state"
)

// This file receives the operations from the proxies, and records what each kind of operation adds
// to the run. admit.go decides whether an operation meets a fault. In both files, the callers of
// the methods of run hold run.mu, and none of these methods blocks.

// A gate is the engine's side of the proxy between one process and one server. The proxy asks it
// whether to inject a fault into each request. It implements [op.Gate].
type gate struct {
	// Process is the process whose connections the proxy serves.
	*Process
	// server is the name of the server behind the proxy, such as "the database".
	server string
}

// Before implements [op.Gate]. It blocks for as long as the request o must wait, and returns
// whether to forward o or to inject a fault. The proxy must call the returned function with the
// server's response, and that call may block too.
func (g gate) Before(o op.Operation) (op.Verdict, op.After) {
	r := g.run
	d := r.carryOut(func() decision { return g.decide(o) })
	if d.onResponse == nil {
		return d.verdict, op.Unchanged
	}
	return d.verdict, func(response op.Response) op.Verdict {
		return r.carryOut(func() decision { return d.onResponse(response) }).verdict
	}
}

// decide returns whether the request o passes, waits or gets a fault. It passes o on to the method
// for its kind: an acknowledgement, a publish, an HTTP request or a statement. The caller holds
// run.mu.
func (g gate) decide(o op.Operation) decision {
	r := g.run
	o.Server = g.server
	switch {
	case o.Kind == op.Ack:
		return r.decideAck(g.Process, o)
	case o.Kind == op.Publish:
		return r.decidePublish(g.Process, o)
	case o.IsHTTP():
		return r.decideHTTP(g.Process, o)
	}
	return r.decideStatement(g.Process, o)
}

// Note implements [op.Gate]. It adds text, such as "requeues it", to the trace, and counts that as
// activity of the process. It does nothing before the process's first message or after its end.
func (g gate) Note(text string) {
	g.run.locked(func() {
		if g.work != nil && !g.hasEnded() {
			g.run.trace.Operation(g.name, text, "")
			g.Acts(time.Now())
		}
	})
}

var _ op.ProtocolJudge = gate{}

// RefuseProtocol implements [op.ProtocolJudge]. A wrong address or protocol in the test shows in its
// first fault-free run, which then ends. A later run goes on, and the log says so. The client is then
// most likely one that another test binary has left open, and that still dials a port which has since
// been given to this proxy. The default transport of kafka-go does that for as long as its process lives.
func (g gate) RefuseProtocol(why string) {
	if isFirst := g.run.faultFree.Works == nil; isFirst {
		g.Refuse(why)
		return
	}
	g.run.locked(func() {
		g.run.strays = append(g.run.strays, "a connection that was closed, because "+why)
		g.run.trace.Begins(judge.Nobody, "a connection is closed, because "+why, "")
	})
}

var _ op.SandboxReporter = gate{}

// IsSandboxed implements [op.SandboxReporter]. It reports whether the process is a program whose
// executables all run in the sandbox.
func (g gate) IsSandboxed() bool {
	g.run.mu.Lock()
	defer g.run.mu.Unlock()
	return len(g.commands) > 0 && len(g.networks) == len(g.commands)
}

// Requeued implements [op.Gate]. It records that the process has sent its message back to the
// broker, which may end an outage.
func (g gate) Requeued(r op.Requeue) {
	g.run.locked(func() {
		// Forget any request that hangs until a crash. If the redelivered message leads to the same
		// request, that request is no retry and must not hang.
		g.pendingCrash = nil
		if g.work != nil {
			g.work.requeues++
		}
		g.run.faults.Requeued(r, time.Now())
	})
}

// actor returns the process whose code has made a request that has come through a proxy of p. That
// is p itself, unless the test's Start function keeps its connections in a global variable; then it
// is the process that is allowed to run at present. The caller holds run.mu.
func (r *run) actor(p *Process) *Process {
	if r.isShared && r.turn != nil && p.Phase != idle.Starting && !p.hasEnded() {
		return r.turn
	}
	return p
}

// decideAck decides what happens to an acknowledgement that process p sends to a broker. The caller
// holds run.mu.
func (r *run) decideAck(p *Process, o op.Operation) decision {
	p.Acknowledges(time.Now())
	if isRequest := p.work != nil && p.work.Delivery == nil; isRequest && o.Name == op.Acknowledgement {
		// The test has sent a request rather than a broker message, and the response to that
		// request is the operation named "acknowledgement". This acknowledgement to a broker needs
		// another name.
		o.Name.Target = "an event"
	}
	return r.admit(p, o)
}

// decidePublish decides what happens to a publish that has come through a proxy of the given
// process. When the broker's response comes, the decision adds the message to the final state if
// the broker has kept it. The caller holds run.mu.
func (r *run) decidePublish(through *Process, o op.Operation) decision {
	m := o.Message
	p := r.actor(through)
	if r.Ignores(state.TopicPrefix+m.Topic, "") && !r.isOnErrorPath(p, m.Topic) {
		// A publish to a topic that the test ignores gets no fault and is not recorded. The service
		// may make it at any time, as it does with metrics.
		r.ignoredTopics[m.Topic] = true
		return decision{verdict: op.Pass}
	}
	if r.watch.Learner != nil && p.Phase == idle.Idle && !slices.Contains(r.idleTopics, m.Topic) {
		r.idleTopics = append(r.idleTopics, m.Topic)
	}
	request := p.Sends(o, time.Now())
	d := r.admit(through, o)
	verdict := d.responseVerdict
	// A client that misses one confirmation loses its connection, and so may repeat each publish
	// that was under way at some moment between this request and its response.
	source := state.TopicPrefix + m.Topic
	p.publishing = append(p.publishing, source)
	underWay := slices.Clone(p.publishing)
	d.onResponse = func(response op.Response) decision {
		p.Receives(request, response, time.Now())
		if verdict == op.Fail {
			p.lostConfirmation = true
			r.unconfirmed = slices.Concat(r.unconfirmed, underWay, p.publishing)
			p.MissesResponse(response.Delay, time.Now())
		}
		at := slices.Index(p.publishing, source)
		p.publishing = slices.Delete(p.publishing, at, at+1)
		if response.Outcome == op.Forwarded && p.work != nil {
			p.work.Unrouted[m.Topic] = true
		}
		if response.Outcome != op.Dropped {
			r.forgetRefusals(m)
		}
		switch key := [2]string{m.Topic, m.ID}; {
		case response.Outcome == op.Dropped:
			// The publish has failed, or the broker has discarded it.
		case m.IsDeduplicated && r.deduplicated[key]:
			// A single broker would drop this duplicate by its ID. The engine must drop it instead,
			// since each of the two processes of a race has a separate broker.
			r.addMessage(p, m, nil)
		default:
			r.deduplicated[key] = r.deduplicated[key] || m.IsDeduplicated
			r.addMessage(p, m, state.Envelope(m.Key, m.ID, m.Headers, m.Body))
			if m.HasPartition && r.partitions > 0 && p.work != nil {
				r.placed = append(r.placed, placedEvent{m.Placement(), p.work.Message})
			}
		}
		return decision{verdict: verdict}
	}
	return d
}

// isOnErrorPath reports whether process p publishes to the given ignored topic because of an injected
// error, as it does to a retry topic. Such a publish is an operation like any other. The caller holds
// run.mu.
func (r *run) isOnErrorPath(p *Process, topic string) bool {
	return r.faults.HasGivenError() && p.Phase == idle.Working && !r.faultFree.ignoredTopics[topic]
}

// decideHTTP decides what happens to a request to a stubbed HTTP API, or to the response to such a
// request. It adds a write that the API has stored to the final state. A request that a program
// makes as it starts, or while it is idle, belongs to no message and is not added. The caller holds
// run.mu.
func (r *run) decideHTTP(through *Process, o op.Operation) decision {
	name := op.Name{Verb: o.Name.Verb, Target: o.Name.Target}.String()
	r.learnSecrets(o.HTTP)
	if r.Ignores(state.CallPrefix+name, "") {
		return decision{verdict: op.Pass}
	}
	if o.Kind == op.HTTPWrite && r.containsPresent(o.HTTP.Key) {
		o.HTTP.HasTimeInKey = true
		r.timedCalls = append(r.timedCalls, o)
	}
	p := r.actor(through)
	request, d := r.system.decide(through, o)
	if request.IsBackground && o.Kind == op.HTTPWrite {
		r.giveUpLocked(judge.Misuse, fmt.Sprintf(
			"the program also sends %s while it is idle, so no two runs end alike. Add to Ignore: %q",
			name, state.CallPrefix+name))
	}
	// The trace shows a request that a program makes as it starts, since the response may keep the
	// program from starting.
	if p.work == nil && !request.IsBackground && r.watch.Learner != nil && o.Kind != op.HTTPResponse {
		r.trace.Operation(p.name, o.Text, "")
	}
	isWork := p.work != nil && !request.IsOfStart && !request.IsBackground
	verdict := d.responseVerdict
	d.onResponse = func(response op.Response) decision {
		p.Receives(request, response, time.Now())
		if !isWork {
			return decision{verdict: verdict}
		}
		if response.Remark != "" {
			r.trace.Operation(p.name, response.Remark, "")
		}
		if response.Outcome == op.Stored {
			row := state.RequestRow(o.HTTP.Params, o.HTTP.Headers, o.HTTP.Body)
			r.requests = append(r.requests, state.Request{
				Name: name, Resource: o.HTTP.Resource, Row: row, Volatile: o.HTTP.Volatile, Issued: o.HTTP.Issued,
			})
		}
		return decision{verdict: verdict}
	}
	return d
}

// decideStatement decides what happens to anything that is sent to a database through a proxy of
// the given process. It records the statement's session until the response has come, so that
// [run.isBlocked] can ask whether the statement waits for a lock. The caller holds run.mu.
func (r *run) decideStatement(through *Process, o op.Operation) decision {
	p := r.actor(through)
	request := idle.Request{Operation: o}
	// Only an SQL statement or a Redis command can get a fault.
	d := decision{process: p, verdict: op.Pass}
	if o.IsStatement() {
		request, d = r.system.decide(through, o)
	}
	if d.verdict == op.Cut {
		return d
	}
	d.add(update(func() { p.sessions[o.Session]++ }))
	isHeld := d.verdict == op.Hold
	verdict := d.responseVerdict
	d.onResponse = func(response op.Response) decision {
		if response.Remark != "" && p.Phase == idle.Working {
			r.trace.Operation(p.name, response.Remark, "")
		}
		if hasFoundWork := p.Receives(request, response, time.Now()); hasFoundWork {
			r.trace.Operation(p.name, o.Text, "")
		}
		if o.IsStatement() && !request.IsBackground && p.work != nil {
			r.collectClues(p.work, o, response)
		}
		if o.IsDelete() && !response.HasFailed && !request.IsBackground && p.work != nil {
			r.deleted[deletion{p.work.Message, o.Name}] += response.Rows
		}
		p.sessions[o.Session]--
		if p.sessions[o.Session] == 0 {
			delete(p.sessions, o.Session)
		}
		// In a race, a response waits until its process may run again, so that the code of only one
		// process runs at a time.
		next := decision{process: p, verdict: verdict, actions: []action{waitWhile(p.lacksTurn)}}
		if isHeld {
			next.add(r.pauseBeforeCommit(p)...)
		}
		return next
	}
	return d
}

// pauseBeforeCommit returns the actions that pause process p and let the other process of a race
// run, after a write of p has been executed and before that write commits.
func (r *run) pauseBeforeCommit(p *Process) []action {
	return []action{
		cutIf(func() bool { return p.Phase != idle.Working }),
		update(func() {
			r.trace.Waits(p.name, "PAUSED before this commits")
			r.giveTurn(r.rivalOf(p))
		}),
		awaitTurn{},
		cutIf(p.hasEnded),
		r.traces(p, "that statement commits", ""),
	}
}
