package settlement

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/handlers"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/program/settle"
	"github.com/deliverylint/deliverylint/internal/program/summary"
)

// This file follows the paths of one handler after a failure. It adds to package settle what depends on
// the rest of the handler. evaluation.go draws the conclusion.

// The marks that a delivery sets, besides those of package settle.
const (
	// copied means that the failure has caused a publish, such as a retry or dead letter.
	copied = settle.FirstFreeMark << iota
	// resent adds to this that the message is the delivery itself.
	resent
	// repaired means that it has caused other work, which may or may not keep the message.
	repaired
	// diverted adds to these that the code relies on that work to deal with the failure.
	diverted
	// checkpointed means that it has caused a commit that appears to cover only earlier messages.
	checkpointed
)

// A delivery interprets the events after a failure for the function root.
type delivery struct {
	*Evaluator
	root    *ir.Func
	handler handlers.Handler
	path    []ir.Call
	// attempts holds the work whose failure the path answers, if a loop repeats that without a limit.
	attempts []ir.Call
	// undone holds the last calls of path, which a retry repeats in a new transaction.
	undone []ir.Call
	// copies collects the paths to the calls that have earned the mark resent.
	copies *[][]ir.Call
	// answersAsUsual reports whether a webhook returns the same data as after a success.
	answersAsUsual bool
}

// mayBeResumed reports whether the consumer returns after the failure, and a loop calls it again with
// the same reader. That reads on, and its next commit covers the message.
func (d delivery) mayBeResumed(result *outcome.Result) bool {
	sharesReader := func(n *ir.Node) bool {
		reader := n.Arg(catalog.ReceiverArg).Unwrap()
		return settle.Receives(n) && d.handler.Mode().IsCumulative(settle.BrokerOf(n)) && reader != nil && reader.Kind != ir.ValueCall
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
	case e.Marks&settle.Forgotten != 0:
		return ir.Yes
	case e.Marks&(settle.MayBeForgotten|checkpointed) != 0:
		return ir.Unknown
	case e.How == outcome.Returns && d.p.Handlers.RespondsToWebhook(f) && settle.FollowsSuccessStatus(d.path[0]): // an error comes too late
		return ir.Yes
	case e.How != outcome.Returns, e.Marks&settle.Refused != 0, e.Err == ir.Yes:
		return ir.No
	case e.Marks&settle.Noted != 0:
		return ir.Unknown
	case d.ReturnAcks(f), d.handler.Mode().OnReceipt:
	case d.callerReadsOn() && e.Marks&settle.Listed != 0: // the message may be kept for later
		return ir.Unknown
	case d.callerReadsOn():
	case d.AnswerPart(f) != nil, d.answersAsUsual:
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
	case d.handler.Mode().OnReceipt:
		return false
	case e.How == outcome.Stops:
		return settle.Receives(e.At.Node)
	}
	return e.How == outcome.Returns && e.Marks&settle.Forgotten == 0 && !d.ReturnAcks(d.root) && d.callerReadsOn()
}

// callerReadsOn reports whether the handler is given one message after another, and commits their offsets
// itself. If it returns no error, the commit of the next message covers this one.
func (d delivery) callerReadsOn() bool {
	f, h := d.root, d.handler
	receives := func(at ir.Call) bool { return at.Func.Any(settle.Receives) }
	_, isDispatched := d.p.Handlers.Dispatched(f.Symbol)
	switch {
	case h.Loop != nil, slices.ContainsFunc(d.path, receives):
		return false
	case AcksEarlierDeliveries(h):
		return len(f.Results) == 0
	case h.Ack != ir.AckOffset:
		return false
	case len(f.Results) > ir.Btoi(f.ErrResult >= 0): // another result may stop the consumer
		return false
	}
	return isDispatched || h.Discovery == handlers.ByDirective
}

// watch implements [outcome.Question.Watch].
func (d delivery) watch(e outcome.Event, marks outcome.Marks) (_ outcome.Marks, stop bool) {
	n, mode := e.Node, d.handler.Mode()
	rejects := e.Does(catalog.Nack) || e.Does(catalog.Requeue)
	switch {
	case settle.TakesMessage(e):
		if slices.ContainsFunc(d.root.Blocks, func(b ir.Block) bool { return b.Appends }) {
			marks |= settle.Listed
		}
		if e.Does(catalog.Receive) && e.FollowsCancel { // the consumer may have stopped itself
			marks |= repaired | diverted
		}
		return mode.Watch(e, marks)
	case e.Does(catalog.Ack):
		acked, covers := mode.Watch(e, marks)
		if covers && d.isCheckpoint(e) {
			return marks | checkpointed, false
		}
		return acked, covers
	case e.ForOtherItem:
	case slices.ContainsFunc(d.attempts, func(at ir.Call) bool { return slices.Contains(e.Path(), at) }):
		return marks | settle.Refused, true // that attempt is assessed on its own
	case rejects && d.ignoresFailedRequeue(e):
	case rejects, n.Kind == ir.NodeReturn:
		return mode.Watch(e, marks)
	case catalog.RequeuingClosers.Has(n.Static) && n.Kind == ir.NodeCall && e.IsNew(): // it may be another channel
		return marks | repaired | diverted, false
	case settle.SendsBody(n) && marks&settle.Refused != 0:
		return marks, true
	case n.Response != ir.NoResponse && classify.CanRespond(d.root):
		return settle.Respond(d.path, d.answersNotedErrors, e, marks)
	case n.IsCall() && summary.CallReaches(d.p.Summary, n, ir.Receives) && n.Entry == nil: // it was not evaluated
		return marks | settle.MayBeForgotten, true
	default:
		if answer := d.answer(e); answer != 0 && (answer == copied || e.IsReaction()) && !d.isInRetry(e) {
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
		return 0, settle.TakesMessage(e) || e.Does(catalog.Ack) && !e.ForOtherItem
	}
	after := d.p.Outcomes.Ask(outcome.Question{Path: e.Path(), Outcome: outcome.Fails, Watch: watch})
	acked, _ := after.Ends(func(e outcome.Ending) bool { return e.How == outcome.Stops && e.At.Does(catalog.Ack) })
	return acked != outcome.Never
}

// isCheckpoint reports whether the failure causes the ack e, which is given other messages than the failed one:
//
//	if err != nil { r.CommitMessages(ctx, done...); return err }
func (d delivery) isCheckpoint(e outcome.Event) bool {
	picksMessages := !e.Node.Mode().MayAbort && !settle.CommitsPoll(e.Node)
	return picksMessages && !e.ForOtherItem && e.LacksOwnItem() && d.PassesMessage(e.Func, e.Node) && e.IsNew()
}
