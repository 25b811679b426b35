package publishoutsidetx

import (
	"cmp"
	"iter"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/program/model"
	"github.com/deliverylint/deliverylint/internal/program/summary"
	"github.com/deliverylint/deliverylint/internal/query/guard"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file holds the exemptions that the two calls and the settings show. check.go gives
// their order. The others are in laterwrites.go, transactions.go, optional.go and recovered.go.

// A candidate is the subject of an exemption. Site is the publish and Other is the write.
type candidate struct {
	*paths.Candidate
	*checker
}

// mayLoseMessage reports whether the write of s is durable before the publish.
func mayLoseMessage(s *paths.Candidate) bool {
	return s.Category == dualWrite || s.Category == afterCommit
}

// declaredLoss applies if the settings accept the loss of every message that the call may
// publish:
//
//	topics: {presence.*: {delivery: best-effort, reason: clients poll}}
//
// The case implements that setting, and the user vouches for it.
func declaredLoss(s candidate) verdict.Reason {
	if s.allSendsOf(s.Candidate, s.isDeclared) {
		return s.declaredDelivery(s.Site().Path)
	}
	return verdict.Reason{}
}

// scheduledJob applies if the message is a job without arguments that a scheduler also enqueues:
//
//	river.NewPeriodicJob(every, func() (river.JobArgs, *river.InsertOpts) { return SyncArgs{}, nil }, nil)
//	save(feed); client.Insert(ctx, SyncArgs{}, nil)
//
// The call only asks for an early run, and the next one does the same work. That is sound as long as the scheduler runs.
func scheduledJob(s candidate) verdict.Reason {
	isRepeated := func(path []ir.Call) bool { return s.prog.Recovery.RepeatsJobs(model.JobKinds(s.tracer, path)) }
	if mayLoseMessage(s.Candidate) && s.allSendsOf(s.Candidate, isRepeated) {
		return verdict.Resent.With("a scheduler enqueues the same job")
	}
	return verdict.Reason{}
}

// forwarderPair applies if the two calls send a stored row and then mark it:
//
//	for range ticker.C { row := next(); publish(row); markSent(row) }
//
// It is sound: if the mark fails, the next scan sends the row again.
func forwarderPair(s candidate) verdict.Reason {
	if s.forwarders.IsSendAndMark(s.Candidate) {
		return verdict.Relay.Reason()
	}
	return verdict.Reason{}
}

// capturedChange applies if change data capture publishes every write before the publish:
//
//	tables: {customers: {role: cdc, reason: Debezium}}
//
// The case implements that setting, and the user vouches for it.
func capturedChange(s candidate) verdict.Reason {
	var why verdict.Reason
	if !mayLoseMessage(s.Candidate) {
		return why
	}
	for q := range s.prog.Recovery.EffectsBefore(s.Candidate) {
		if q.Effect.Kind != catalog.Write || q.Effect.IsAuxiliary() {
			continue
		}
		table := s.prog.Summary.DeclaredTable(q.Effect)
		if table.Role != catalog.RoleCDC {
			return verdict.Reason{}
		}
		why = verdict.DeclaredCDC.With(table.Reason)
	}
	return why
}

// undrainedTable applies if a table is named like an outbox, but nothing passes its rows on:
//
//	save(photo); db.Exec("INSERT INTO outbox_posts ...") // a user's public posts
//
// Neither do its columns show that it holds messages. A relay in another repository is not seen, so the user is asked.
func undrainedTable(s candidate) verdict.Reason {
	insert := rowOf(s.Candidate) // the site may be a write that bypasses the transaction
	why := s.unconfirmedOutbox(insert.Path[len(insert.Path)-1])
	if !why.IsValid() || s.prog.Recovery.MayBeDrained(insert) {
		return verdict.Reason{}
	}
	return why
}

// logWrite applies if the write is to an entity, or through unread code, that is named like a log:
//
//	db.Create(&LogEntry{User: user}); publish(event)
//
// A name makes it only likely that no state changes. A declared role of the table overrides it.
func logWrite(s candidate) verdict.Reason {
	write := s.Other()
	if write.Effect != nil && s.prog.Summary.DeclaredTable(write.Effect).Role != "" {
		return verdict.Reason{}
	}
	return guard.AuditLogName(write.Path).Reason(verdict.AuxiliaryName)
}

// nonEvent applies if the message is named like a log, telemetry or a dead letter:
//
//	save(order); publish("order.metrics", order)
//
// A name makes it only likely that the message describes no change.
func nonEvent(s candidate) verdict.Reason {
	site := s.Site()
	m := cmp.Or(guard.AuditLogName(site.Path), guard.TelemetryName(site), guard.DeadLetterName(site))
	if topics := s.topics(site.Path); len(topics) == 1 {
		m = cmp.Or(m, heuristic.DeadLetterName.Find(guard.TopicNames(topics)...))
	}
	return s.unlessRequired(m.Reason(verdict.TelemetryName))
}

// reply applies if the message goes to the reply address of a request:
//
//	save(order); respond(d.ReplyTo, order)
//
// The requester is likely to notice that no answer comes.
func reply(s candidate) verdict.Reason {
	isOtherTopic := func(topic ir.Text) bool {
		location := ""
		if len(topic) > 0 {
			location = topic[len(topic)-1].Location
		}
		return !heuristic.ReplyAddressField.Matches(heuristic.Unqualified(location))
	}
	if s.Category == insideTx || slices.ContainsFunc(s.topics(s.Site().Path), isOtherTopic) {
		return verdict.Reason{}
	}
	return s.unlessRequired(verdict.UnrelatedWrite.With("the message is a reply"))
}

// awaitedRequest applies if the message names an address for a reply, and the code waits for it:
//
//	save(order); ch.Publish(..., amqp.Publishing{ReplyTo: q}); quote := <-replies
//
// Like any call of another service, it is not the event of the write.
func awaitedRequest(s candidate) verdict.Reason {
	waits := func(at ir.Call) bool {
		return at.Func.Any(func(n *ir.Node) bool { return n.ReceivesFromChannel() && cfg.GraphOf(at.Func).Before(at.Node, n) })
	}
	site := s.Site()
	if client := site.Leaf().Client; client == nil || !client.Request || !slices.ContainsFunc(site.Path, waits) {
		return verdict.Reason{}
	}
	return s.unlessRequired(verdict.UnrelatedWrite.With("the message is a request"))
}

// startupWrite applies if main calls a helper that writes, and then publishes in a loop:
//
//	app := initApp(); for m := range poll() { app.handle(m) }
//
// The write is likely to set up the database, and each iteration to have a subject of its own.
func startupWrite(s candidate) verdict.Reason {
	write, publish := s.Other(), s.Site()
	switch {
	case s.Func.Name != "main":
	case len(write.Path) == 1, len(publish.Path) == 1: // main does the work itself
	case write.Node().InLoop, !publish.Node().InLoop: // the write is repeated with the publish
	case waitsInLoop(s.Func, publish.Node()):
		return verdict.UnrelatedWrite.With("the write runs once, before the main loop")
	}
	return verdict.Reason{}
}

// waitsInLoop reports whether a loop around n receives from a channel.
func waitsInLoop(f *ir.Func, n *ir.Node) bool {
	outermost := f.Blocks[f.BlockOf(n)].Loops[0]
	return f.Any(func(m *ir.Node) bool {
		return m.ReceivesFromChannel() && cfg.InLoop(f, f.BlockOf(m), outermost)
	})
}

// unlessRequired discards a guess that the message may be lost if the settings require it.
func (s candidate) unlessRequired(guess verdict.Reason) verdict.Reason {
	if guess.IsValid() && s.intent(s.Site().Path).Delivery == catalog.Required {
		return verdict.Reason{}
	}
	return guess
}

// outboxInLoop applies if the callee that writes also stores outbox rows in a loop:
//
//	func save(o Order) { ...; for _, e := range o.Events { outbox.Add(tx, e) }; tx.Commit() }
//
// The candidate is the path that skips the loop, which has no event to lose. It is sound if
// the table is known to be an outbox.
func outboxInLoop(s candidate) verdict.Reason {
	storesEvents := func(n *ir.Node) bool {
		return n.InLoop && n.HasEffect(func(e *ir.Effect) bool { return e.Kind == catalog.OutboxWrite })
	}
	if mayLoseMessage(s.Candidate) && slices.ContainsFunc(calleesOf(s.Other()), func(at ir.Call) bool { return at.Func.Any(storesEvents) }) {
		path := s.Site().Path
		return cmp.Or(s.unconfirmedOutboxes.Before(path), s.doubtWakeUp(path[0]), verdict.OutboxWakeUp.Reason())
	}
	return verdict.Reason{}
}

// firstAttempt applies if the publish is given what the insert of an outbox row has returned:
//
//	if e != nil { id = outbox.Add(tx, e) }; tx.Commit(); if e != nil { sendNow(id, e) }
//
// The candidate is the path that skips only the insert. The two conditions are not compared.
func firstAttempt(s candidate) verdict.Reason {
	if row := s.prog.Recovery.StoredRowOf(s.Site().Path[0]); row != nil && mayLoseMessage(s.Candidate) {
		return verdict.UnrelatedWrite.With("the message appears to be the one that " + row.Text + " stores")
	}
	return verdict.Reason{}
}

// calleesOf returns the calls of w below the reported one.
func calleesOf(w paths.Witness) []ir.Call { return w.Path[w.Depth()+1:] }

// siblingWrites yields each call of path with each other call of its function that writes.
func (c *checker) siblingWrites(path []ir.Call) iter.Seq2[ir.Call, *ir.Node] {
	return func(yield func(ir.Call, *ir.Node) bool) {
		for _, at := range path {
			for n := range at.Func.Calls() {
				if n != at.Node && summary.CallReaches(c.prog.Summary, n, ir.Writes) && !yield(at, n) {
					return
				}
			}
		}
	}
}

// periodicResend applies if a timer runs a function that reads, publishes and then writes:
//
//	for range ticker.C { due := load(); publish(due); save(due) }
//
// If the write fails, the next run reads the same state and repeats both. That is sound as
// long as the timer runs.
func periodicResend(s candidate) verdict.Reason {
	if s.Category == beforeWrite && s.Bits&read != 0 && s.prog.Recovery.IsPeriodic(s.Func.Symbol) {
		return verdict.Resent.Reason()
	}
	return verdict.Reason{}
}
