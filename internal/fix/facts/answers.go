package facts

import (
	"math/bits"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/program/handlers"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/program/settle"
)

// This file works out the answer of a handler: what the sender of a message or request is told.
//
// The evaluator of package outcome reports the calls and returns on a path as events. Package settle says
// what one means, such as m.Ack() or w.WriteHeader(500). finalAnswer also covers a path without such an event,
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
	case marks&replaceable != 0 && !settle.SetsStatus(n):
		return marks
	case settle.IsPending(n):
		return marks | answer | replaceable
	}
	return marks&^replaceable | answer
}

// markOfAnswer holds the mark for each answer. A fix must not rely on a retry that only some clients make.
var markOfAnswer = [...]outcome.Marks{
	settle.Accept:         accepted,
	settle.Retry:          retried,
	settle.RetryOrDiscard: retried, // at least once
	settle.Blame:          blamed,
	settle.Discard:        discarded,
	settle.Refuse:         unknownAnswer,
	settle.DiscardSome:    unknownAnswer,
	settle.UnknownAnswer:  unknownAnswer,
}

// answerOf returns the answer that e gives, or 0.
func (p *Program) answerOf(e outcome.Event) outcome.Marks {
	switch n, answer := e.Node, settle.AnswerOf(e); {
	case e.ForOtherItem, !n.IsCall() && n.Kind != ir.NodeReturn:
		return 0
	case answer == settle.NoAnswer && n.IsCall() && n.Entry == nil && p.reachable([]ir.Call{e.Call}).Any(Settles):
		return unknownAnswer // a helper that was not evaluated
	default:
		return markOfAnswer[answer]
	}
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
