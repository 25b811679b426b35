package settle

import (
	"cmp"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
)

// An Answer is what one event tells the sender of a message or request.
type Answer uint8

// The answers.
const (
	NoAnswer Answer = iota
	// Accept is an acknowledgement, or a status of 2xx.
	Accept
	// Retry asks for the message again: m.Nak(), or a status of 5xx, 408 or 429.
	Retry
	// Blame is any other status of 4xx. The sender of a webhook tries again, but most other clients do not.
	Blame
	// Refuse is a status that is no success, and is not known to be one of those.
	Refuse
	// Discard tells the broker to give the message up: m.Term(), or a final error such as asynq.SkipRetry.
	Discard
	// RetryOrDiscard leaves the choice to something other than the error: d.Nack(false, !d.Redelivered).
	RetryOrDiscard
	// DiscardSome leaves it to the error, so that some failures are never retried: d.Nack(false, isTemporary(err)).
	DiscardSome
	// UnknownAnswer may be any of these.
	UnknownAnswer
)

// marks returns the marks that the answer of a call leaves on a path.
func (a Answer) marks() outcome.Marks {
	return [...]outcome.Marks{
		Accept: Forgotten, Retry: Refused, Blame: Refused, Refuse: Refused, Discard: GivenBack,
		RetryOrDiscard: Refused | GivenBack, DiscardSome: GivenBack | ByError, UnknownAnswer: MayBeForgotten,
	}[a]
}

// AnswerOf returns the answer that e gives by itself. [Mode.Watch] and [Respond] also know which messages
// an acknowledgement covers, and when a status can still be replaced.
func AnswerOf(e outcome.Event) Answer {
	switch n := e.Node; {
	case e.ForOtherItem: // it concerns a later message of the batch
		return NoAnswer
	case n.Kind == ir.NodeReturn:
		return answerOfResult(n)
	case e.Does(catalog.Ack):
		return Accept
	case e.Does(catalog.Nack):
		return answerOfNack(e.Node, e.IsSet, e.Told)
	case e.Does(catalog.Requeue):
		return Retry
	case n.Response != ir.NoResponse:
		return answerOfResponse(e)
	}
	return NoAnswer
}

// AlwaysAsksAgain reports whether the call n asks for a redelivery on any path, as its constants show.
func AlwaysAsksAgain(n *ir.Node) bool {
	isSet := func(i int) ir.Outcome {
		if arg := n.Arg(i); arg != nil && arg.Kind == ir.ValueConst && arg.Name == "true" {
			return ir.Yes
		}
		return ir.Unknown
	}
	isNack := n.Entry != nil && n.Entry.Kind == catalog.Nack
	return n.Response == ir.ResponseError || isNack && answerOfNack(n, isSet, false) == Retry
}

// answerOfResult returns the answer that a library reads from a returned value.
func answerOfResult(ret *ir.Node) Answer {
	switch {
	case ret.RetryResult() != "": // consumer.ConsumeRetryLater
		return Retry
	case ret.FinalError() == catalog.Ack: // asynq.RevokeTask
		return Accept
	case ret.FinalError() == catalog.Nack: // asynq.SkipRetry
		return Discard
	}
	return NoAnswer
}

// answerOfNack returns the answer of a negative acknowledgement, which may or may not requeue. isSet
// gives the state of each argument, and isTold whether one of them was computed from the failure.
func answerOfNack(n *ir.Node, isSet func(arg int) ir.Outcome, isTold bool) Answer {
	switch {
	case n.HasEffect(func(e *ir.Effect) bool { return e.Drops }): // m.Term()
		return Discard
	case n.Entry == nil, n.Entry.Requeue < 0: // m.Nak(), which has no such argument
		return Retry
	case isSet(n.Entry.Requeue) == ir.Yes:
		return Retry
	case isSet(n.Entry.Requeue) == ir.No:
		return Discard
	case isTold:
		return DiscardSome
	}
	return RetryOrDiscard
}

// answerOfResponse returns the answer of a call that writes an HTTP response.
func answerOfResponse(e outcome.Event) Answer {
	switch n, status := e.Node, AnswerOfStatus(e); {
	case n.Response == ir.ResponseError && (status == NoAnswer || status == Accept): // the status is not an operand
		return Refuse
	case n.Response == ir.ResponseError:
		return status
	case n.FailureBody(): // the sender may read the body rather than the status
		return UnknownAnswer
	case classify.IsSuccess(n.Response) && !ConfirmsByBody(n) && e.Func.Any(ConfirmsByBody): // the sender waits for that body
		return UnknownAnswer
	case classify.IsSuccess(n.Response):
		return Accept
	default:
		return cmp.Or(status, UnknownAnswer)
	}
}

// AnswerOfStatus returns the meaning of the first operand of e that may be an HTTP status.
func AnswerOfStatus(e outcome.Event) Answer {
	const success, redirect, clientError, serverError = 2, 3, 4, 5 // the first digit of a status
	const requestTimeout, tooManyRequests = 408, 429
	for _, status := range e.Numbers() {
		switch class := status / 100; {
		case class == serverError, status == requestTimeout, status == tooManyRequests:
			return Retry
		case class == clientError:
			return Blame
		case class == redirect:
			return Refuse
		case class == success:
			return Accept
		}
	}
	return NoAnswer
}
