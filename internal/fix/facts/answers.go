package facts

import (
	"math/bits"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/handlers"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
)

// This file works out the answer of a handler: what the sender of a message or request is told.
//
// The evaluator of package outcome reports the calls and returns on a path as events. answerOf translates
// one event, such as m.Ack() or w.WriteHeader(500). finalAnswer also covers a path without such an event,
// for which the consumer's library answers. rejections.go and commits.go build on both.

// The answers. They are bits, so that the evaluator can carry them along a path as its marks.
const (
	accepted      outcome.Marks = 1 << iota // an ack or a 2xx status
	retried                                 // a nack, a 5xx status or a missing ack: the message comes again
	discarded                               // a nack that tells the broker to give the message up
	blamed                                  // a 4xx status, which blames the sender: it does not try again
	unknownAnswer                           // one of the above, but it is not known which

	// replaceable marks a path whose status is set but not sent yet, as by Fiber or by Gin's Status.
	replaceable
	// firstFreeMark is the lowest bit that is left for other marks.
	firstFreeMark
	// anyAnswer is the mask of all answers.
	anyAnswer = replaceable - 1
)

// isAnswered reports whether a path has an answer that no later call can change.
func isAnswered(marks outcome.Marks) bool { return marks&anyAnswer != 0 && marks&replaceable == 0 }

// withAnswer adds the answer of the node n, which may be 0, to the marks of a path. Only the first answer
// counts, unless it is replaceable. The path then collects the later statuses too, since any may be sent:
//
//	if err != nil { c.Status(500) }; c.JSON(200, body) // retried | accepted
func withAnswer(marks, answer outcome.Marks, n *ir.Node) outcome.Marks {
	switch {
	case answer == 0, isAnswered(marks):
		return marks
	case marks&replaceable != 0 && !maySetStatus(n):
		return marks
	case catalog.PendingStatuses.Has(calleeSymbol(n)):
		return marks | answer | replaceable
	}
	return marks&^replaceable | answer
}

// maySetStatus reports whether n may set an HTTP status.
func maySetStatus(n *ir.Node) bool {
	callee := calleeSymbol(n)
	return n.Response != ir.NoResponse && !catalog.ErrorNotes.Has(callee) && !catalog.StatusReaders.Has(callee)
}

// answerOf returns the answer that e gives, or 0.
func (p *Program) answerOf(e outcome.Event) outcome.Marks {
	switch n := e.Node; {
	case e.ForOtherItem: // e concerns a later message of the batch
		return 0
	case n.Kind == ir.NodeReturn:
		return answerOfResult(n)
	case !n.IsCall():
		return 0
	case e.Does(catalog.Ack):
		return accepted
	case e.Does(catalog.Nack), e.Does(catalog.Requeue):
		return answerOfNack(e)
	case n.Response != ir.NoResponse:
		return answerOfResponse(e)
	case n.Entry == nil && p.reachable([]ir.Call{e.Call}).Any(Settles): // a helper that was not evaluated
		return unknownAnswer
	}
	return 0
}

// answerOfResult returns the answer that a library reads from a returned value, such as asynq.SkipRetry, or 0.
func answerOfResult(ret *ir.Node) outcome.Marks {
	switch {
	case ret.RetryResult() != "":
		return retried
	case ret.FinalError() == catalog.Ack:
		return accepted
	case ret.FinalError() == catalog.Nack:
		return discarded
	}
	return 0
}

// answerOfNack returns the answer of a call that rejects a message. An argument may say whether the
// broker requeues the message, as in d.Nack(false, requeue).
func answerOfNack(e outcome.Event) outcome.Marks {
	switch n := e.Node; {
	case n.HasEffect(func(effect *ir.Effect) bool { return effect.Drops }): // m.Term()
		return discarded
	case n.Entry == nil, n.Entry.Requeue < 0: // m.Nak(), which has no such argument
		return retried
	case e.IsSet(n.Entry.Requeue) == ir.No: // d.Nack(false, false)
		return discarded
	case e.IsSet(n.Entry.Requeue) == ir.Unknown && e.Told: // d.Nack(false, isTemporary(err))
		return unknownAnswer
	}
	return retried // at least once, as with d.Nack(false, !d.Redelivered)
}

// answerOfResponse returns the answer of a call that writes an HTTP response.
func answerOfResponse(e outcome.Event) outcome.Marks {
	if answer := answerOfStatus(e); answer != 0 {
		return answer
	}
	if classify.IsSuccess(e.Node.Response) {
		return accepted
	}
	return unknownAnswer
}

// answerOfStatus returns the meaning of an HTTP status among the operands of e, or 0.
func answerOfStatus(e outcome.Event) outcome.Marks {
	const success, clientError, serverError = 2, 4, 5 // the first digit of a status
	const requestTimeout, tooManyRequests = 408, 429  // the client errors that ask for a retry
	for _, status := range e.Numbers() {
		switch class := status / 100; {
		case class == serverError, status == requestTimeout, status == tooManyRequests:
			return retried
		case class == clientError:
			return blamed
		case class == success:
			return accepted
		}
	}
	return 0
}

// finalAnswer returns the answer of a path through the handler h. If no event on the path has given one,
// the answer follows from how the path ends, and from how h acknowledges its messages.
func (p *Program) finalAnswer(h *handlers.Handler, end outcome.Ending) outcome.Marks {
	switch given := end.Marks & anyAnswer; {
	case bits.OnesCount(uint(given)) > 1: // one status may have replaced another
		return unknownAnswer
	case given == accepted && end.Marks&replaceable != 0 && end.Err == ir.Yes: // Fiber answers for the error instead
		return unknownAnswer
	case given != 0:
		return given
	case end.How == outcome.Exits: // the program ends before any ack
		return retried
	case p.acksEachMessage(h): // the path lacks the ack that the message needs
		return retried
	case end.How == outcome.Stops: // h takes the next message, and a later offset commit covers this one
		return accepted
	case h.Loop != nil: // the receive loop ends before its next offset commit
		return retried
	}
	// The handler has returned to a library, which answers according to its results.
	switch {
	case end.Err == ir.Unknown:
		return unknownAnswer
	case end.Err == ir.No && h.PartialBatch && end.Answer != ir.No: // the result may list the message as failed
		return retried
	case end.Err == ir.No:
		return accepted
	case h.OnError == ir.Skip, h.OnError == ir.Drop: // the library goes on in spite of the error
		return accepted
	}
	return retried
}

// acksEachMessage reports whether a message of h is acknowledged only by a call that h makes for it.
func (p *Program) acksEachMessage(h *handlers.Handler) bool {
	isExplicit := h.Ack == ir.AckExplicit && !h.Cumulative
	return isExplicit && p.closures.Get(p.prog.IR.Funcs[h.Symbol], p.withCallees).Any(Settles)
}
