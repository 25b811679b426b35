package facts

import (
	"math/bits"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/program/handlers"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/program/settle"
	"github.com/deliverylint/deliverylint/internal/query/settlement"
)

// This file works out the answer of a handler: what the sender of a message or request is told.
//
// The evaluator of package outcome reports the calls and returns on a path as events. Package settle says
// what one means, such as m.Ack() or w.WriteHeader(500). Package settlement judges a path without such an event,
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

// finalAnswer returns the answer of the handler h on one of the ways that follow the last call of path.
func (p *Program) finalAnswer(h *handlers.Handler, path []ir.Call, end outcome.Ending) outcome.Marks {
	switch given := end.Marks & anyAnswer; {
	case bits.OnesCount(uint(given)) > 1: // one status may have replaced another
		return unknownAnswer
	case given == accepted && end.Marks&replaceable != 0 && end.Err == ir.Yes: // Fiber answers for the error instead
		return unknownAnswer
	case given != 0:
		return given
	}
	switch p.messages().Unanswered(h, path, end) {
	case settlement.Redelivered:
		return retried
	case settlement.Acknowledged:
		return accepted
	}
	return unknownAnswer
}
