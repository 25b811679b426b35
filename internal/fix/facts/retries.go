package facts

import (
	"errors"
	"go/ast"
	"go/token"
	"slices"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/query/paths"
	"github.com/deliverylint/deliverylint/internal/query/recovery"
)

// Retries says what becomes of a message whose handler reports a failure.
type Retries uint8

// The kinds of retries. Each ends, and leaves a message that still fails where it can be found.
const (
	// BySender means that the sender of a webhook repeats a request that gets an error status.
	BySender Retries = iota + 1
	// ByJobQueue means that a library backs off after a returned error, and keeps the job at last.
	ByJobQueue
	// ByBroker means that a broker redelivers after a nack, up to a limit, and then keeps the message.
	ByBroker
	// OnlyDeadLetter means that a queue keeps a rejected message, but would requeue one without limit.
	OnlyDeadLetter
)

// RetriesOf returns the retries of the messages that reach s. It fails unless the library or the
// code shows a limit, and a place for what still fails.
func RetriesOf(s *edit.Site) (how Retries, err error) {
	q := Of(s.Package)
	chains, err := q.chainsTo(s)
	for _, chain := range chains {
		its, err := q.retriesOf(s, &chain)
		if err != nil {
			return 0, err
		}
		if how != 0 && how != its {
			return 0, errors.New("consumers that retry in different ways share this code")
		}
		how = its
	}
	return how, err
}

// CheckRetriesEnd fails if the code shows how the messages that reach s are retried, and neither
// a limit nor a place for one that always fails. It is asked before the claim at s is rolled back.
func CheckRetriesEnd(s *edit.Site) (err error) {
	q := Of(s.Package)
	chains, _ := q.chainsTo(s)
	for _, chain := range chains {
		policy := q.prog.Recovery.RetryPolicy(chain.Path[0].Func)
		isUnlimited := policy.Declared && !policy.Limit.IsValid() || catalog.OffsetBrokers.Has(policy.Broker) // which counts no deliveries
		h := chain.Handler
		loops := h.Ack == ir.AckReturn && catalog.RedeliveryOf(h.Broker).AfterError == catalog.NoDelay || q.reachable(chain.Path[0].Func.CallSites()).Any(Requeues)
		mayLoop := loops && !policy.Limit.IsSafe() // a dead-letter queue never gets a message that is requeued
		mayNeverEnd := mayLoop || isUnlimited && !policy.Counter.IsValid() && !policy.DeadLetter.IsValid()
		switch {
		case mayNeverEnd && showsNoLimit(policy):
			return errors.New("the consumer has no limit for redeliveries, so a message that always fails would never end once its claim is rolled back")
		case mayNeverEnd && !limitsRedeliveries(s): // the limit may be configured elsewhere
			err = askForLimit(s, "the fix cannot see a limit for the consumer's redeliveries, so a message that always fails might never end once its claim is rolled back")
		}
	}
	return err
}

func (p *Program) retriesOf(s *edit.Site, chain *paths.Chain) (Retries, error) {
	h, policy := &chain.Handler, p.prog.Recovery.RetryPolicy(chain.Path[0].Func)
	broker := catalog.RedeliveryOf(h.Broker)
	isLimited, isKept := policy.Limit.IsSafe(), policy.DeadLetter.IsSafe()
	switch {
	case catalog.OffsetBrokers.Has(h.Broker):
		return 0, errors.New("the fix cannot choose a dead-letter topic for a failed message")
	case h.Cumulative:
		return 0, errors.New("the ack of a later message would also cover the failed one")
	case h.Sender().Retries == catalog.RetriesOnRequest:
		return 0, errors.New("the sender does not repeat a failed request by itself")
	case h.AcksEarly, h.MayAckEarly, h.Detached:
		return 0, errors.New("the fix cannot show that the acknowledgement waits until the handler ends")
	case h.Ack == ir.AckResponse && broker.AfterNack == "": // a broker that pushes needs a limit like any other
		return BySender, nil
	case h.IsWebhook() && h.Ack == ir.AckReturn:
		return 0, errors.New("the framework decides which status an error gets")
	case h.Ack == ir.AckReturn && broker.AfterError == catalog.Backoff:
		// The job libraries on Redis archive a job after its last attempt.
		if isLimited && isKept || h.Broker == catalog.RedisBroker && h.RunsJobs() {
			return ByJobQueue, nil
		}
	case policy.HasUnnamedExchange: // the default exchange routes by the name of the queue
		return 0, errors.New("the dead-letter exchange may route a failed message straight back to its queue")
	case policy.Broker == catalog.NATSBroker && policy.MaxDeliveries == 1:
		return 0, errors.New("MaxDeliver permits no second delivery")
	case isLimited && isKept:
		return ByBroker, nil
	case isLimited && policy.Broker == catalog.NATSBroker: // the message stays in its stream, and an advisory names it
		return ByBroker, nil
	case isKept && policy.Broker == catalog.AMQPBroker:
		return OnlyDeadLetter, nil
	case policy.Broker == catalog.NATSBroker && showsNoLimit(policy):
		return 0, errors.New(noMaxDeliver)
	case (policy.Broker == catalog.NATSBroker || policy.Broker == catalog.AMQPBroker) && limitsRedeliveries(s):
		return ByBroker, nil
	case policy.Broker == catalog.NATSBroker:
		return 0, askForLimit(s, noMaxDeliver)
	case policy.Broker == catalog.AMQPBroker:
		return 0, askForLimit(s, "the fix could not tell whether this queue has a dead-letter exchange")
	}
	return 0, errors.New("the fix could not find both a limit for retries and a place for a message that always fails")
}

const noMaxDeliver = "no MaxDeliver could be traced to this handler, so a message that always fails might come back forever"

// showsNoLimit reports whether the code rules out a limit in the broker's own configuration. Kafka counts no
// deliveries, and a consumer of JetStream has only the limit that it is created with. A policy of RabbitMQ,
// in contrast, also applies to a queue that the code declares.
func showsNoLimit(policy recovery.RetryPolicy) bool {
	return catalog.OffsetBrokers.Has(policy.Broker) || policy.Broker == catalog.NATSBroker && policy.Declared && !policy.Limit.IsValid()
}

// HandsBack reports whether the function of s reacts to a failure of that call by starting the
// given retries, and by nothing else that lasts.
func HandsBack(s *edit.Site, how Retries) bool {
	q, after := Of(s.Package), AfterFailure(s)
	mishandles := func(step Step) bool {
		if !step.Effects.Any(Settles) {
			return step.Effects.Any(Durable)
		}
		calls := q.callsIn(s.Fset.Position(step.Pos), s.Fset.Position(step.Pos+1))
		return !slices.ContainsFunc(calls, func(c ir.Call) bool { return startsRetries(c.Node, how) })
	}
	// Leaving a loop stops the consumer, or skips the other items of the message.
	leavesLoop := s.Innermost() != s.Function()
	if h := HandlingOf(s); h != nil && h.OnError != nil {
		jump, _ := h.End().(*ast.BranchStmt)
		leavesLoop = leavesLoop && h.End() != nil && (jump == nil || jump.Tok != token.CONTINUE)
	}
	return after.endsIn(answers, discards) && !leavesLoop && !slices.ContainsFunc(after.Steps, mishandles)
}

// startsRetries reports whether n hands a message over to the given retries.
func startsRetries(n *ir.Node, how Retries) bool {
	return n.Entry != nil && n.HasEffect(func(e *ir.Effect) bool {
		counted := catalog.RedeliveryOf(e.Broker).Counted
		switch {
		case e.Kind != catalog.Nack && e.Kind != catalog.Requeue:
			return false
		case e.Drops:
			return e.Broker == catalog.AMQPBroker // it goes to the dead-letter exchange
		}
		return how == ByBroker && (counted == nil || slices.Contains(counted, n.Entry.Symbol.Name))
	})
}

// PassesOn reports whether the function of s answers an outage at that call with an error that
// permits a retry, and does nothing else that lasts.
func PassesOn(s *edit.Site) bool {
	q, after := Of(s.Package), AfterFailure(s)
	reacts := func(step Step) bool { return step.Effects.Any(Durable | Settles) }
	endsRetries := func(c ir.Call) bool { return q.prog.Outcomes.StopsRedelivery(c.Func, c.Node) }
	return after.ReturnsError() && !slices.ContainsFunc(after.Steps, reacts) && !slices.ContainsFunc(q.instancesOf(s), endsRetries)
}

// LibraryAck returns the library call through which the call at s acks a message. It returns nil
// if there is none, or if the call may do anything else to a message or a store.
func LibraryAck(s *edit.Site) (ack *edit.Site) {
	if EffectsOf(s.Package, s.Call) != Settles {
		return nil
	}
	for _, fn := range Below(s.File, s.Call) {
		for call := range edit.All[*ast.CallExpr](fn.Node) {
			switch info := Describe(fn.Package, call); {
			case info.Kind == catalog.Ack:
				ack = fn.Enclosing(call)
			case info.Effects.Any(Settles):
				return nil
			}
		}
	}
	return ack
}
