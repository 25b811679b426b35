package engine

import (
	"slices"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/fault"
	"github.com/deliverylint/deliverylint/deliverytest/internal/idle"
	"github.com/deliverylint/deliverylint/deliverytest/internal/judge"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// This file decides whether an operation passes, fails, waits or ends its process. The callers of
// its methods hold run.mu, and none of the methods blocks.

// A pendingCrash is a request that hangs, and at whose end its process will be killed.
type pendingCrash struct {
	// name says what the hanging request does, such as "UPDATE orders".
	name op.Name
	// since is the time at which the request began to hang.
	since time.Time
}

// isRetriedBy reports whether o repeats the operation that hangs before a crash, as a client does
// after its own timeout. An operation that comes at once is no retry, but belongs to another
// worker. isRetriedBy returns false if c is nil.
func (c *pendingCrash) isRetriedBy(o op.Operation, now time.Time) bool {
	return c != nil && o.Name == c.name && now.Sub(c.since) > idle.Reaction
}

// admit decides whether to inject a fault into the request o, which has come through a proxy of the
// given process. The connection is cut if the process has ended. Only a request that is made for a
// message can get a fault; any other request passes. The caller holds run.mu.
func (r *run) admit(through *Process, o op.Operation) decision {
	p := r.actor(through)
	r.hasCrossed = r.hasCrossed || p != through
	switch {
	case p.hasEnded(): // the connection is cut after this switch
	case o.Kind == op.Rollback && (p.work == nil || p.Phase == idle.Idle):
		// database/sql rolls back when a context ends, which may be after the handler has finished.
		// Such a rollback passes without a line in the trace.
	case o.Kind == op.Rollback: // a rollback gets no fault, since its failure would show nothing
		r.trace.Operation(p.name, o.Text, "")
	default:
		if w := r.system.workFor(p, o); w != nil {
			return r.admitWork(p, w, o)
		}
	}
	if p.hasEnded() { // workFor may have ended the run
		return decision{process: p, verdict: op.Cut}
	}
	return decision{process: p, verdict: op.Pass}
}

// admitWork adds the request o to w, the record of what process p does for its current message, and
// decides what the faults of the run do to o. The caller holds run.mu.
func (r *run) admitWork(p *Process, w *work, o op.Operation) decision {
	// The trace marks a statement that runs outside the open transaction of its process. In a race
	// whose processes share their connections, or in a process with two messages, that transaction may
	// belong to the other message, so the statement is not marked.
	if mayBeRivalsTx := r.isShared && r.rivals != nil || r.hasOverlap; o.IsOutsideTx && !mayBeRivalsTx {
		o.Text = judge.OutsideTx + o.Text
	}
	now := time.Now()
	if p.pendingCrash.isRetriedBy(o, now) {
		// The client retries the request that hangs until the crash, so the retry must hang too.
		// Otherwise the request would take effect, although the process is meant to crash before
		// it.
		r.trace.Operation(p.name, o.Text, "HANGS too")
		untilCrash := pollWhile{condition: func() bool { return true }}
		return decision{process: p, verdict: op.Cut, actions: []action{untilCrash}}
	}
	effect := r.faults.Meet(w.Work, o, now)
	r.recordProgress(p, w, o, effect, now)

	d := decision{process: p, verdict: effect.Before, responseVerdict: effect.After}
	takeTurn := []action{update(func() { r.yieldIfSpinning(p, w.Counts[o.Name]) }), awaitTurn{}}
	remark := ""
	switch {
	case effect.Then == fault.Kill:
		d.add(r.crash(p, o, effect, now)...)
		return d
	case effect.Hang != fault.NoHang:
		if effect.Then == fault.Terminate {
			p.Stops(true)
			p.terminate()
		}
		r.trace.Operation(p.name, o.Text, effect.Remark)
		d.add(r.system.hang(p, o, effect.Hang)...)
		d.add(takeTurn...)
	case effect.Then == fault.Yield:
		r.trace.Operation(p.name, o.Text, effect.Remark)
		d.add(r.pause(p, effect.Lock, takeTurn)...)
	case effect.Then == fault.SendNext, effect.Then == fault.Abandon:
		r.trace.Operation(p.name, o.Text, effect.Remark)
		d.add(r.intervention(p, w)...)
	case effect.Before == op.Hold && !o.Autocommits:
		// The fault is meant to pause a write outside a transaction before that write commits. In
		// this run the write is in a transaction, so the fault cannot be injected.
		r.giveUpLocked(judge.Unreached, r.faults.Missed())
	default: // there is no fault, or the proxy injects it without a wait, as for Fail
		remark = effect.Remark
		d.add(takeTurn...)
	}
	d.add(cutIf(p.hasEnded), r.traces(p, o.Text, remark))
	return d
}

// recordProgress records that process p has made the request o for the message of w, and that o has
// met the given effect of a fault. Only a new request or an injected error restarts the run's
// timeout, so that an endless retry loop times out. The caller holds run.mu.
func (r *run) recordProgress(p *Process, w *work, o op.Operation, effect fault.Effect, now time.Time) {
	// The first request of a restarted process is progress too, although it repeats an earlier one.
	isFirst := o.Kind != op.Ack && !p.hasOperated
	if o.Kind != op.Ack {
		p.hasOperated = true
		p.Acts(now)
	}
	if isNew := w.Counts[o.Name] == 1; isNew || isFirst || effect.GivesError() {
		r.watch.Progress = now
	}
	if o.IsOutgoing() || effect.GivesError() || effect.Then == fault.Kill {
		w.hasTried = true
	}
	if o.IsOutgoing() {
		r.sends = append(r.sends, o)
	}
	if o.IsRejection {
		r.cluesOf(w.Message).isRejected = true
	}
	if o.IsOutgoing() && !w.HasPolled() && !w.began.IsZero() {
		r.sendDelay = max(r.sendDelay, now.Sub(w.began), time.Nanosecond)
	}
}

// traces returns an action that, when it is carried out, adds a line for a request of process p to
// the run's trace.
func (r *run) traces(p *Process, text, remark string) action {
	return update(func() { r.trace.Operation(p.name, text, remark) })
}

// crash begins the crash of process p at the request o. It returns the actions that hold o back and
// then kill p. The caller holds run.mu.
func (r *run) crash(p *Process, o op.Operation, effect fault.Effect, now time.Time) []action {
	line := r.trace.Operation(p.name, o.Text, effect.Remark)
	// Remember o, so that a retry of o is held back too. That is skipped if the scenario sends the
	// next message while o hangs: the requests for that message would look like retries, but must
	// pass.
	if !r.faults.HangsForNextMessage() && o.Kind != op.Ack {
		p.pendingCrash = &pendingCrash{name: o.Name, since: now}
	}
	return append(r.system.hang(p, o, effect.Hang), update(func() {
		r.trace.Crashes(p.name, line)
		p.end()
	}))
}

// pause returns the actions that pause process p in a race: they let the other process run, and
// then perform takeTurn, which waits until p may run again. Unless lock is "", the actions first
// delete the lock with that name, as if it had expired. The caller holds run.mu.
func (r *run) pause(p *Process, lock string, takeTurn []action) (actions []action) {
	if lock != "" {
		links := p.links
		if r.isShared { // p may have taken the lock over a connection of the other process
			links = slices.Concat(links, r.rivalOf(p).links)
		}
		actions = append(actions, ioCall(func() { p.deleteLock(lock, links) }))
	}
	actions = append(actions, update(func() { r.giveTurn(r.rivalOf(p)) }))
	actions = append(actions, takeTurn...)
	if p.HasClaim() { // a relay's transaction on its outbox rows may end during the pause
		actions = append(actions, update(func() { r.relay.HasLostClaim = !p.HasClaim() }))
	}
	return actions
}
