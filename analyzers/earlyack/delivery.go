package earlyack

import (
	"cmp"
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/handlers"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/program/summary"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file says what each event after a failure means for the message. evaluation.go draws the conclusion.

// The marks of a path after a failure.
const (
	// forgotten means that the broker was told to forget the message.
	forgotten outcome.Marks = 1 << iota
	// mayBeForgotten means that it was told something that is not known.
	mayBeForgotten
	// refused means that it was asked for a redelivery.
	refused
	// noted means that the failure was left to a middleware, which may answer it.
	noted
	// givenBack means that the message was rejected for good, which may move it to a dead-letter queue.
	givenBack
	// copied means that the failure has caused a publish, such as a retry or dead letter.
	copied
	// repaired means that it has caused other work, which may or may not keep the message.
	repaired
	// diverted adds to these that the code relies on that work to deal with the failure.
	diverted
	// listed means that it has added something to a list.
	listed
	// checkpointed means that it has caused a commit that appears to cover only earlier messages.
	checkpointed
	// failedForGood means that a function has returned an error after which the library does not retry.
	failedForGood
)

// A delivery interprets the events after a failure for the function root.
type delivery struct {
	rule
	root    *ir.Func
	handler handlers.Handler
	path    []ir.Call
	// attempts holds the work whose failure the path answers, if a loop repeats that without a limit.
	attempts []ir.Call
	// answersAsUsual reports whether a webhook returns the same data as after a success.
	answersAsUsual bool
}

// mayBeResumed reports whether the consumer returns after the failure, and a loop calls it again with
// the same reader. That reads on, and its next commit covers the message.
func (d delivery) mayBeResumed(result *outcome.Result) bool {
	sharesReader := func(n *ir.Node) bool {
		reader := n.Arg(catalog.ReceiverArg).Unwrap()
		return receivesMessage(n) && isCumulative(d.handler, brokerOf(n)) && reader != nil && reader.Kind != ir.ValueCall
	}
	returns := func(e outcome.Ending) bool { return e.How == outcome.Returns && e.Marks == 0 }
	callsAgain := func(at ir.Call) bool {
		resets := func(n *ir.Node) bool { return n.InLoop && catalog.ConsumerResets.Has(n.Text) }
		return at.Node.Kind == ir.NodeCall && at.Node.InLoop && !at.Func.Any(resets) &&
			d.p.Outcomes.After([]ir.Call{at}, outcome.Fails).MovesOn(at)
	}
	return d.root.Any(sharesReader) && slices.ContainsFunc(result.Endings(), returns) &&
		slices.ContainsFunc(d.p.Calls.Edges().Callers[d.root], callsAgain)
}

// mayOmitFailures reports whether a handler that lists the failures of its batch may leave the later
// messages unhandled and unlisted, or lists only one failure. The broker deletes the others.
func (d delivery) mayOmitFailures(result *outcome.Result) bool {
	return d.handler.PartialBatch && d.path[0].Node.InLoop && slices.ContainsFunc(result.Endings(), func(e outcome.Ending) bool {
		return e.How == outcome.Returns && e.Err != ir.Yes && (!e.HasMovedOn || e.Marks == 0)
	})
}

// acks reports whether the message is acknowledged on the path that ends in e.
func (d delivery) acks(e outcome.Ending) ir.Outcome {
	f := d.root
	switch {
	case e.Marks&forgotten != 0:
		return ir.Yes
	case e.Marks&(mayBeForgotten|checkpointed) != 0:
		return ir.Unknown
	case e.How == outcome.Returns && d.p.Handlers.RespondsToWebhook(f) && followsSuccessStatus(d.path[0]): // an error comes too late
		return ir.Yes
	case e.How != outcome.Returns, e.Marks&refused != 0, e.Err == ir.Yes:
		return ir.No
	case e.Marks&noted != 0:
		return ir.Unknown
	case d.returnAcks(f), acksOnReceipt(d.handler):
	case d.callerReadsOn() && e.Marks&listed != 0: // the message may be kept for later
		return ir.Unknown
	case d.callerReadsOn():
	case d.answerPart(f) != nil, d.answersAsUsual:
		if acks := d.resultAcks(e); acks != ir.Yes {
			return acks
		}
	case d.handler.PartialBatch && e.Answer == ir.Yes: // the caller passes the list on
		return ir.No
	case d.handler.PartialBatch && e.Answer == ir.No: // it lists no failure
	case d.p.Summary.Reach(f.Symbol).Has(ir.Receives) && d.handler.Ack != ir.AckReturn: // only its own calls do
		return ir.No
	case len(f.Results) > ir.Btoi(f.ErrResult >= 0): // another result may report the failure
		return ir.Unknown
	}
	if e.Err == ir.Unknown {
		return ir.Unknown
	}
	return ir.Yes
}

// endsWithoutAck reports whether the path that ends in e goes on to the next message without an
// acknowledgement. If it loses the message, a later one has covered it.
func (d delivery) endsWithoutAck(e outcome.Ending) bool {
	switch {
	case acksOnReceipt(d.handler):
		return false
	case e.How == outcome.Stops:
		return receivesMessage(e.At.Node)
	}
	return e.How == outcome.Returns && e.Marks&forgotten == 0 && !d.returnAcks(d.root) && d.callerReadsOn()
}

// callerReadsOn reports whether the handler is given one message after another, and commits their offsets
// itself. If it returns no error, the commit of the next message covers this one.
func (d delivery) callerReadsOn() bool {
	f, h := d.root, d.handler
	receives := func(at ir.Call) bool { return at.Func.Any(receivesMessage) }
	_, isDispatched := d.p.Handlers.Dispatched(f.Symbol)
	switch {
	case h.Loop != nil, slices.ContainsFunc(d.path, receives):
		return false
	case acksEarlierDeliveries(h):
		return len(f.Results) == 0
	case h.Ack != ir.AckOffset:
		return false
	case len(f.Results) > ir.Btoi(f.ErrResult >= 0): // another result may stop the consumer
		return false
	}
	return isDispatched || h.Discovery == handlers.ByDirective
}

func (d delivery) watch(e outcome.Event, marks outcome.Marks) (_ outcome.Marks, stop bool) {
	n := e.Node
	switch {
	case e.Does(catalog.Receive) && e.FollowsCancel: // the consumer may have stopped itself
		return d.readsOn(n, marks) | repaired | diverted, true
	case n.Delivery || e.Does(catalog.Receive):
		return d.readsOn(n, marks), true
	case e.Does(catalog.Ack):
		return d.ack(e, marks)
	case e.ForOtherItem:
	case slices.ContainsFunc(d.attempts, func(at ir.Call) bool { return slices.Contains(e.Path(), at) }):
		return marks | refused, true // that attempt is assessed on its own
	case (e.Does(catalog.Nack) || e.Does(catalog.Requeue)) && d.ignoresFailedRequeue(e):
	case e.Does(catalog.Nack):
		return marks | rejection(e), true
	case e.Does(catalog.Requeue):
		return marks | refused, true
	case catalog.RequeuingClosers.Has(n.Static) && n.Kind == ir.NodeCall && e.IsNew(): // it may be another channel
		return marks | repaired | diverted, false
	case n.Kind == ir.NodeReturn:
		return returned(n, marks), false
	case sendsBody(n) && marks&refused != 0:
		return marks, true
	case n.Response != ir.NoResponse && classify.CanRespond(d.root):
		return d.respond(e, marks)
	case n.IsCall() && summary.CallReaches(d.p.Summary, n, ir.Receives) && n.Entry == nil: // it was not evaluated
		return marks | mayBeForgotten, true
	default:
		if answer := d.answer(e); answer != 0 && e.IsReaction() && !d.isInRetry(e) {
			return marks | d.weigh(e, answer), false
		}
	}
	return marks, false
}

// ignoresFailedRequeue reports whether the message is acknowledged although the requeue e fails:
//
//	if err := queue.PutBack(item); err != nil { log.Print(err) }; ...; queue.Finish(batch)
//
// A library's own nack fails only with its connection, over which no acknowledgement gets through either.
func (d delivery) ignoresFailedRequeue(e outcome.Event) bool {
	if n := e.Node; !n.ErrResult || n.Entry != nil && n.Entry.Library != "" {
		return false
	}
	watch := func(e outcome.Event, _ outcome.Marks) (outcome.Marks, bool) {
		return 0, e.Node.Delivery || e.Does(catalog.Receive) || e.Does(catalog.Ack) && !e.ForOtherItem
	}
	after := d.p.Outcomes.Ask(outcome.Question{Path: e.Path(), Outcome: outcome.Fails, Watch: watch})
	acked, _ := after.Ends(func(e outcome.Ending) bool { return e.How == outcome.Stops && e.At.Does(catalog.Ack) })
	return acked != outcome.Never
}

// isInRetry reports whether e is a call that leads up to the failed one, and that a loop makes again.
func (d delivery) isInRetry(e outcome.Event) bool {
	path := e.Path()
	level, forks := ir.CommonPrefix(d.path, path)
	if !forks { // a call through a function value may seem to have another callee in the next attempt
		return level > 0 && level < min(len(path), len(d.path)) && path[level-1].Node.CallsFuncValue()
	}
	c := path[level]
	return c.Node.Kind == ir.NodeCall && cfg.GraphOf(c.Func).AlwaysPrecedes(c.Node, d.path[level].Node)
}

// readsOn returns the marks after the next message is taken. A cumulative ack of that one covers this one.
func (d delivery) readsOn(n *ir.Node, marks outcome.Marks) outcome.Marks {
	switch h := d.handler; {
	case acksOnReceipt(h):
	case !isCumulative(h, cmp.Or(h.Broker, brokerOf(n))), marks&refused != 0:
		return marks
	case marks&listed != 0, slices.ContainsFunc(d.root.Blocks, func(b ir.Block) bool { return b.Appends }): // the message may be kept for later
		return marks | mayBeForgotten
	}
	return marks | forgotten
}

// acksEarlierDeliveries reports whether h is a callback whose acknowledgement also covers the messages of its earlier calls.
func acksEarlierDeliveries(h handlers.Handler) bool {
	return h.Cumulative && h.Ack == ir.AckExplicit && h.Discovery == handlers.ByRegistration
}

// isCumulative reports whether h acknowledges all earlier messages with each one.
func isCumulative(h handlers.Handler, broker string) bool {
	commitsOffsets := catalog.OffsetBrokers.Has(broker) && h.Ack != ir.AckNone
	return commitsOffsets || h.Cumulative && h.Ack == ir.AckExplicit
}

func (d delivery) ack(e outcome.Event, marks outcome.Marks) (_ outcome.Marks, stop bool) {
	switch commits := e.IsSet(len(e.Node.Args) - 1 - ir.Btoi(e.Node.Recv)); {
	case e.Node.Mode().MayAbort && commits == ir.No:
		return marks | refused, true
	case e.Node.Mode().MayAbort && commits == ir.Unknown:
		return marks | mayBeForgotten, true
	case commitsPoll(e.Node): // the code cannot pick what it acknowledges
	case e.Node.Mode().Covers == catalog.CoversMarked: // it commits what other calls have marked
		return marks, false
	case e.Node.AcksPrefix() && !e.ForOtherItem: // it covers only the messages before this one
		return marks, false
	case d.isCheckpoint(e):
		return marks | checkpointed, false
	case e.ForOtherItem && !isCumulative(d.handler, brokerOf(e.Node)):
		return marks, false
	case e.ForOtherItem && marks&listed != 0, e.Told: // the code may have picked what it acknowledges
		return marks | mayBeForgotten, true
	}
	return marks | forgotten, true
}

// isCheckpoint reports whether the failure causes the ack e, which is given other messages than the failed one:
//
//	if err != nil { r.CommitMessages(ctx, done...); return err }
func (d delivery) isCheckpoint(e outcome.Event) bool {
	return !e.ForOtherItem && e.LacksOwnItem() && d.passesMessage(e.Func, e.Node) && e.IsNew()
}

// rejection returns the marks for a negative acknowledgement, which may or may not requeue.
func rejection(e outcome.Event) outcome.Marks {
	switch n := e.Node; {
	case n.HasEffect(func(e *ir.Effect) bool { return e.Drops }):
		return givenBack
	case n.Entry == nil, n.Entry.Requeue < 0, e.IsSet(n.Entry.Requeue) == ir.Yes:
		return refused
	case e.IsSet(n.Entry.Requeue) == ir.No, e.Told: // some error is never retried
		return givenBack
	}
	return refused | givenBack
}

// returned accounts for a result with which a handler settles its message, such as asynq.SkipRetry.
func returned(n *ir.Node, marks outcome.Marks) outcome.Marks {
	switch {
	case n.RetryResult() != "":
		return marks&^forgotten | refused
	case n.FinalError() == catalog.Ack:
		return marks | forgotten
	case n.FinalError() == catalog.Nack:
		return marks | failedForGood
	}
	return marks
}

// response returns the mark for the status that a webhook sends.
func response(e outcome.Event) outcome.Marks {
	switch n := e.Node; {
	case n.Response == ir.ResponseError:
		return refused
	case n.FailureBody():
		return mayBeForgotten
	case classify.IsSuccess(n.Response) && !confirmsByBody(n) && e.Func.Any(confirmsByBody): // the sender waits for that body
		return mayBeForgotten
	case classify.IsSuccess(n.Response):
		return forgotten
	}
	for _, status := range e.Numbers() {
		if status >= minFailureStatus && status <= maxFailureStatus {
			return refused
		} else if status >= minSuccessStatus && status <= maxSuccessStatus {
			return forgotten
		}
	}
	return mayBeForgotten
}

// answer returns the mark that e earns if the failure causes it.
func (d delivery) answer(e outcome.Event) outcome.Marks {
	switch n := e.Node; {
	case e.Does(catalog.Publish) && !n.HasEffect(func(e *ir.Effect) bool { return e.Transient }), e.Does(catalog.OutboxWrite):
		if (e.ForOwnItem() || d.passesMessage(e.Func, n)) && e.IsNew() {
			return copied
		}
		return repaired
	case e.Does(catalog.Flush): // it only learns of the failure
		return 0
	case e.Told && n.Entry != nil && n.Entry.Broker != "": // a reply that reports the failure
		return repaired
	case n.Kind == ir.NodeSend && len(n.Sent()) == 0 && len(n.Received()) > 0: // a select that only waits
		return 0
	case clientChannel(e.Call) == d.path[len(d.path)-1].Node: // it is the publish itself
		return 0
	case n.Kind == ir.NodeSend, n.Kind == ir.NodeGo, n.Kind == ir.NodeBuffer:
		return repaired
	case !n.IsCall():
		return 0
	case n.IsBuiltin():
		return listed
	case d.doesWork(e.Call), e.Does(catalog.Write) && n.HasEffect(addsRow), n.CallsFuncValue():
		return repaired
	case catalog.ConsumerResets.Has(n.Text) && isCumulative(d.handler, d.handler.Broker) && n.Kind == ir.NodeCall && !e.Told:
		return repaired
	}
	return 0
}

// weigh returns the marks for e, which answers the failure in the given way.
func (d delivery) weigh(e outcome.Event, answer outcome.Marks) outcome.Marks {
	path := e.Path()
	isUnchecked := slices.ContainsFunc(path, func(at ir.Call) bool { return at.Node.ErrIgnored })
	switch {
	case answer == listed:
	case answer == copied:
		return answer | diverted
	case d.onlyLogs(paths.Witness{Path: path[max(ir.Fork(path, d.path), 0):]}):
		return 0
	case isUnchecked:
	case e.IsNew():
		return answer | diverted
	case (e.Does(catalog.Publish) || brokerOf(e.Node) != "") && d.isRequired(path): // a reply that must get through
		return answer | diverted
	}
	return answer
}

// isRequired reports whether a failure of the last call of path rejects the message or fails the handler.
func (d delivery) isRequired(path []ir.Call) bool {
	after := d.p.Outcomes.After(path, outcome.Fails)
	isRejection := func(at ir.Call) bool { return at.Node.HasEffect(rejects) }
	return after.Reacts(isRejection) || d.root.ErrResult >= 0 && after.Succeeds() == outcome.Never
}

// followsSuccessStatus reports whether the function of a call has already sent a status of 2xx,
// which a later one cannot change. Writing the body sends one too.
func followsSuccessStatus(at ir.Call) bool {
	f, g := at.Func, cfg.GraphOf(at.Func)
	hasOtherStatus := func(body *ir.Node) bool {
		return f.Any(func(n *ir.Node) bool { return n.Response != ir.NoResponse && (n == body || g.Precedes(n, body)) })
	}
	return f.Any(func(n *ir.Node) bool {
		sends := sendsSuccess(n) || sendsBody(n) && !hasOtherStatus(n)
		return sends && n.Kind == ir.NodeCall && g.AlwaysPrecedes(n, at.Node)
	})
}

// brokerOf returns the broker of a receive or an acknowledgement, or "".
func brokerOf(n *ir.Node) string {
	if n.Entry != nil {
		return n.Entry.Broker
	}
	return n.Broker()
}
