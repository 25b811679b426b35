package publishoutsidetx

import (
	"cmp"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/program/handlers"
	"github.com/deliverylint/deliverylint/internal/query/guard"
	"github.com/deliverylint/deliverylint/internal/query/paths"
	"github.com/deliverylint/deliverylint/internal/query/recovery"
)

// exemption returns the reason why candidate s is not reported, if there is one.
func (c *checker) exemption(s *paths.Candidate) verdict.Reason {
	budget := limit.TraceSteps.Max()
	if why := c.declaredDelivery(s.Site().Path); why.IsValid() && c.allDeclared(s.Site().Path[:s.Depth()+1], &budget) {
		return why
	}
	if c.forwarders.IsSendAndMark(s) {
		return verdict.Relay.Reason()
	}
	finders := []func(*paths.Candidate) verdict.Reason{c.captured, c.unrelatedLaterWrite, c.nonEvent, c.storedWithChange, c.optionalMessage, c.recovery}
	required := c.intent(s.Site().Path).Delivery == catalog.Required
	for _, find := range finders {
		why := find(s)
		guessesOptional := why.Code == verdict.BestEffort || why.Code == verdict.TelemetryName || why.Code == verdict.NotificationName
		if why.IsValid() && !(required && guessesOptional) {
			return why
		}
	}
	return verdict.Reason{}
}

// mayLoseMessage reports whether the write of s is durable before the publish.
func mayLoseMessage(s *paths.Candidate) bool {
	return s.Category == dualWrite || s.Category == afterCommit
}

// callNames returns the names of the calls and functions on the path of w.
func callNames(w paths.Witness) []string {
	var names []string
	for _, at := range w.Path {
		names = append(names, at.Node.Text, at.Func.Name)
	}
	return names
}

// unrelatedLaterWrite returns a reason if the write that follows a publish is not the
// change that the message describes. This order is common in correct code, such as
// queueing a job and then recording its run.
func (c *checker) unrelatedLaterWrite(s *paths.Candidate) verdict.Reason {
	if s.Category != beforeWrite {
		return verdict.Reason{}
	}
	publish, write := s.First, s.Second
	pn, wn := publish.Node(), write.Node()
	unrelated := verdict.UnrelatedWrite.With(wn.Text)
	switch {
	case publish.Async() || write.Async(),
		pn == wn, // different loop iterations
		len(publish.Path) == 1 && wn.UsesResultOf(pn),
		recovery.CalleeWritesFirst(c.walker, publish):
		return unrelated
	case write.Effect.Op == catalog.Delete || heuristic.RemovalName.Find(callNames(write)...).OK():
		if !heuristic.RemovalName.Find(callNames(publish)...).OK() {
			return unrelated // the processed rows are deleted
		}
	case len(pn.Origins) > 0 && len(wn.Origins) > 0 && !pn.SharesOrigin(wn), write.Dropped:
		return unrelated
	}
	switch {
	case classify.IgnoresDuplicates(write.Effect), // the row records the publish
		len(write.Path) > 1 && !wn.ErrResult && !wn.BoolResult,
		wn.ErrResult && !write.Dropped && c.walker.IgnoresError(s.Func, wn),
		write.Effect.Op == catalog.Insert && !pn.UsesArgOf(wn),
		c.walker.MayFailWith(s.Func.Symbol, writeFailed|failureReported):
		return unrelated
	}
	return verdict.Reason{}
}

// nonEvent returns a reason if names suggest that the message describes no change.
func (c *checker) nonEvent(s *paths.Candidate) verdict.Reason {
	if s.Category == outsideTx {
		return verdict.Reason{}
	}
	site := s.Site()
	if m := guard.AuditLogName(s.Other().Path); m.OK() && (s.Other().Effect == nil || c.prog.Summary.DeclaredTable(s.Other().Effect).Role == "") {
		return m.Reason(verdict.AuxiliaryName)
	}
	if m := cmp.Or(guard.AuditLogName(site.Path), guard.TelemetryName(site), guard.DeadLetterName(site)); m.OK() {
		return m.Reason(verdict.TelemetryName)
	}
	return verdict.Reason{}
}

// storedWithChange returns a reason if the event is durable in another way.
func (c *checker) storedWithChange(s *paths.Candidate) verdict.Reason {
	switch write := s.Other(); {
	case mayLoseMessage(s) && recovery.WritesOutboxInLoop(c.walker, write):
		return cmp.Or(c.unconfirmedOutboxes.Before(s.Site().Path), verdict.OutboxWakeUp.Reason())
	case (s.Category == outsideTx || isJob(s)) && recovery.CalleeAlsoWrites(c.walker, s):
		return verdict.UnrelatedWrite.With("the event is stored together with another write")
	case isJob(s) && write.Effect != nil && c.prog.Summary.IsJobTable(write.Effect.Table):
		return verdict.UnrelatedWrite.With("the write is to the job queue " + write.Effect.Table)
	case s.Category == beforeWrite && s.Bits&read != 0 && c.prog.Recovery.IsPeriodic(s.Func.Symbol):
		return verdict.Resent.Reason()
	}
	return verdict.Reason{}
}

// optionalMessage returns a reason if the code appears to accept the loss of the message.
func (c *checker) optionalMessage(s *paths.Candidate) verdict.Reason {
	const displayOnly = "its subscribers only display it"
	site, index := s.Site(), c.prog.Recovery
	switch e := site.Effect; {
	case s.Category == outsideTx:
		if index.PublishesOnlyForDisplay() {
			return verdict.BestEffort.With(displayOnly)
		}
	case e != nil && recovery.IsNonPersistent(e) && index.IsDisplayOnly(e.Broker, c.topics(site.Path)...):
		return verdict.BestEffort.With(displayOnly)
	case e != nil && guard.CannotReportError(site) && index.BrokerDiscards(e):
		return verdict.BestEffort.With("a failure to publish is not returned")
	case mayLoseMessage(s):
		m := guard.NotificationName(site)
		if !m.OK() || !site.Dropped && !guard.CannotReportError(site) && !c.walker.MaySucceedWith(s.Func.Symbol, publishFailed, 0, false) {
			m = c.repeatableMail(s)
		}
		return m.Reason(verdict.NotificationName)
	}
	return verdict.Reason{}
}

// repeatableMail finds a name that suggests a link or code that the recipient can
// request again. For a verification or invitation, a function that resends it must
// share its publisher.
func (c *checker) repeatableMail(s *paths.Candidate) heuristic.Match {
	names := append(callNames(s.Site()), s.Func.Name)
	resends := func(symbol string) bool {
		return heuristic.RequestedMail.Find(c.prog.IR.Funcs[symbol].Name).Word == "resend"
	}
	if m := heuristic.AccountMail.Find(names...); m.OK() && slices.ContainsFunc(s.Site().Path[1:], func(at paths.Frame) bool {
		return slices.ContainsFunc(c.prog.Calls.Callers(at.Func.Symbol), resends)
	}) {
		return m
	}
	return heuristic.RequestedMail.Find(names...)
}

// recovery returns a reason if other code makes up for a failure between the two effects.
func (c *checker) recovery(s *paths.Candidate) verdict.Reason {
	polled := c.polled(s)
	switch {
	case polled.IsSafe():
		return polled
	case c.isSwept(s):
		return verdict.Swept.Reason()
	case mayLoseMessage(s) && c.prog.Recovery.IsRequeuedFromStore(c.walker, s.Other(), s.Site()):
		return verdict.Resent.Reason()
	case !c.isRedelivered(s):
	case !c.rejectsOnFailure(s):
		return verdict.Redelivered.Reason()
	case c.mayDeadLetter(s):
		return verdict.Rejected.With(s.Site().Node().Text)
	}
	return polled
}

// rejectsOnFailure reports whether the function of s answers a failed publish by rejecting
// the delivery, and never by requeueing it.
func (c *checker) rejectsOnFailure(s *paths.Candidate) bool {
	requeues := func(e *ir.Effect) bool { return e.Kind == catalog.Requeue || e.Kind == catalog.Nack && !e.Drops }
	at := s.Site().Path[0]
	return mayLoseMessage(s) && !at.MayFollowError(c.prog.Program, requeues) &&
		at.MayFollowError(c.prog.Program, func(e *ir.Effect) bool { return e.Drops })
}

// mayDeadLetter reports whether a delivery that the function of s rejects may be kept by
// an AMQP dead letter exchange.
func (c *checker) mayDeadLetter(s *paths.Candidate) bool {
	return s.Site().Path[0].MayFollowError(c.prog.Program, func(e *ir.Effect) bool { return e.Drops && e.Broker == "amqp" }) && !c.prog.Store.LosesRejected()
}

// polled returns a reason if a poller finds the written row.
func (c *checker) polled(s *paths.Candidate) verdict.Reason {
	switch e := s.Other().Effect; {
	case e == nil || !mayLoseMessage(s):
	case c.prog.Recovery.IsPollerWrite(c.walker, s.Other()):
		return verdict.Polled.With(e.Table)
	case e.Op == catalog.Delete:
	case c.prog.Summary.IsAnnotatedPolled(s.Func, e.TableNames()):
		return verdict.DeclaredPolled.With(e.Table)
	default:
		return c.prog.Recovery.Polling(c.walker, s.Other(), c.topics(s.Site().Path)...)
	}
	return verdict.Reason{}
}

// isSwept reports whether a sweeper finds the written row and does what the message
// requests. The publishing function must take that row as a parameter.
func (c *checker) isSwept(s *paths.Candidate) bool {
	if !c.prog.Recovery.HasSweepers() || !mayLoseMessage(s) {
		return false
	}
	path := s.Site().Path
	var types []string
	for _, q := range path[len(path)-1].Func.Params {
		if q.Record {
			types = append(types, q.Type)
		}
	}
	return c.prog.Recovery.IsSwept(c.walker, s, types)
}

// isRedelivered reports whether a redelivery repeats the publish. The function must run
// only in handlers that redeliver on error, propagate the error, and not return
// early because of what the first attempt wrote.
func (c *checker) isRedelivered(s *paths.Candidate) bool {
	if c.prog.Handlers.Context(s.Func.Symbol) != handlers.RedeliveredOnError || s.Category == outsideTx {
		return false
	}
	if s.Category == insideTx {
		return isDuplicateBranch(s) && c.republishesDuplicates(s)
	}
	if s.Category == beforeWrite {
		return !s.Other().Dropped && !c.hidesFailure(s.Func, published|writeFailed)
	}
	if s.Bits&acked != 0 || s.Bits&inserted != 0 && !c.republishesDuplicates(s) {
		return false // the repeated insert fails before the publish, or there is no redelivery
	}
	if site := s.Site(); site.Dropped || site.Async() || site.StopsRedelivery() || c.skipsRepeat(s) {
		return false
	}
	for f := s.Func; f != nil; f = c.prog.IR.Funcs[f.Parent] {
		mine := f == s.Func
		if c.walker.MaySucceedWith(f.Symbol, read, wrote|committed|sent|outboxed, true) && !(mine && (cfg.MustSucceed(f, s.Other().Node()) || c.alwaysPublishes(s))) && !guard.ReadsDisjointTables(c.prog.Program, f) {
			return false
		}
		if mine && c.walker.MaySucceedWith(f.Symbol, triedInsert, wrote|committed|sent|outboxed, true) && !c.alwaysPublishes(s) {
			return false
		}
		if c.hidesFailure(f, publishFailed) && !(mine && s.Site().PropagatesError() && !c.walker.MayReturnWith(f.Symbol, ackedAfterFailure)) {
			return false
		}
	}
	return true
}

// alwaysPublishes reports whether every successful path of the function calls the
// publisher, and the publisher reads nothing that could make it skip the message.
func (c *checker) alwaysPublishes(s *paths.Candidate) bool {
	site := s.Site()
	return cfg.MustCall(s.Func, site.Node()) && !slices.ContainsFunc(site.Path[1:], func(l paths.Frame) bool { return c.prog.Summary.Reach(l.Func.Symbol).Has(ir.Reads) })
}

// hidesFailure reports whether f may return nil or acknowledge the message after
// the given failure.
func (c *checker) hidesFailure(f *ir.Func, failure paths.Bits) bool {
	if c.walker.MayReturnWith(f.Symbol, ackedAfterFailure) {
		return true
	}
	h, handler := c.prog.Handlers.Root(f.Symbol)
	if handler && h.Ack == "explicit" || f.ErrResult < 0 {
		return false // an unacknowledged message is redelivered
	}
	return c.walker.MaySucceedWith(f.Symbol, failure, republished, false)
}
