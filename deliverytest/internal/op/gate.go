package op

import "time"

// InjectedFailure is the text of the error that a client gets when the test makes an operation
// fail.
const InjectedFailure = "deliverytest: injected failure"

// A Gate is the test engine as a proxy sees it. The proxy asks the gate what to do with each
// request that one process sends to one server: forward it, or inject a fault.
//
// The methods of a Gate may block, for example to pause a process during a race.
type Gate interface {
	// Before returns the engine's decision whether to inject a fault into the request o. The proxy
	// calls Before before it forwards o to the server. The proxy must later call after exactly once
	// with the server's response, unless the verdict is Cut or o is of the kind Ack.
	Before(o Operation) (v Verdict, after After)

	// Note adds a line to the trace about an event that is not a request to the server, such as
	// "requeues the message".
	Note(text string)

	// Requeued reports that a consumer has asked the broker to deliver a message again.
	Requeued(Requeue)

	// Refuse ends the run with the error message why. A proxy calls Refuse for a request that the
	// proxy cannot serve, such as the use of an unsupported feature.
	Refuse(why string)
}

// A ProtocolJudge is a [Gate] that decides whether a client with an unknown protocol ends the run.
type ProtocolJudge interface {
	// RefuseProtocol is called through the function [RefuseProtocol].
	RefuseProtocol(why string)
}

// RefuseProtocol is like [Gate.Refuse], for a client that does not speak the server's protocol at all.
// Such a client may belong to another test, so the run may go on. The proxy must close the connection.
func RefuseProtocol(g Gate, why string) {
	if judge, ok := g.(ProtocolJudge); ok {
		judge.RefuseProtocol(why)
	} else {
		g.Refuse(why)
	}
}

// An After function reports the server's response to a request to the test engine. The proxy calls
// the function before it forwards the response to the client.
//
// The result is the verdict on the response: Pass, Fail or Cut. Fail and Cut do not undo the
// operation's effect. With Fail, the client misses the response in the way that is typical of the
// real server, such as a reset connection or a timeout.
type After func(Response) Verdict

// Unchanged is an [After] function that ignores the response, and lets the client get it.
func Unchanged(Response) Verdict { return Pass }

// A Response summarizes how a server has responded to a request, such as a statement or a publish.
type Response struct {
	// Rows is the number of rows that a statement has returned or changed.
	Rows int

	// Digest is a checksum of the rows that a statement has returned. It shows whether a repeated
	// query has found different data.
	Digest uint32

	// IsInTx is true if the client's session has an open transaction after the statement.
	IsInTx bool

	// HasFailed is true if the request has ended with an error.
	HasFailed bool

	// Remark is a line for the trace, such as the server's error message. It may be empty.
	Remark string

	// Outcome says whether a publish or an HTTP write has taken effect.
	Outcome Outcome

	// Delay is the time for which the proxy withholds the response if the engine decides that the
	// response must fail. It is zero if the client notices that failure at once, as with a closed
	// connection.
	Delay time.Duration
}

// An Outcome says whether a publish or an HTTP write has taken effect.
type Outcome int

const (
	// Dropped means that a publish or an HTTP write adds nothing to the final state, for example
	// because it has failed or the broker has discarded a duplicate.
	Dropped Outcome = iota

	// Stored means that the broker has stored the message, or that the stubbed HTTP API has
	// accepted the request.
	Stored

	// Forwarded means that none of the service's own queues takes the message. The test assumes
	// that the queue of another service takes the message, and counts the message as sent.
	Forwarded
)

// A KeyReuse describes two different HTTP requests that have the same idempotency key.
type KeyReuse struct {
	// First is the name of the request that has used the key first, such as "POST pay.example/debits".
	First string

	// Second is the name of the request that comes with the key again.
	Second string

	// Fields names the parameters and the fields of the body in which the requests differ. It is
	// empty if they differ in their method or path.
	Fields []string
}

// Acknowledge asks the engine, through g, whether a consumer's acknowledgement of a message may
// reach the broker. If the result is false, the proxy must close the connection instead.
//
// text is the line for the trace, such as "commits the offset". own is the message's topic if the
// service is known to have published the message itself, and "" otherwise.
func Acknowledge(g Gate, text, own string) bool {
	return mayPass(g, Operation{Kind: Ack, Name: Name{Verb: Acknowledgement.Verb, Target: own}, Text: text})
}

// Reject is like [Acknowledge], for a consumer's final rejection of a message.
func Reject(g Gate, text string) bool {
	return mayPass(g, Operation{Kind: Ack, Name: Acknowledgement, Text: text, IsRejection: true})
}

// mayPass asks the engine, through g, whether o, which is of the kind Ack, may reach the broker.
func mayPass(g Gate, o Operation) bool {
	switch verdict, _ := g.Before(o); verdict {
	case Pass:
		return true
	case Cut:
		return false
	default:
		RefuseVerdict(g, verdict, o.Name)
		return false
	}
}

// A Requeue describes a consumer's request that the broker deliver a message again.
type Requeue struct {
	// Limit is the number of deliveries after which the broker drops the requeued message, or 0 if
	// there is no limit.
	Limit int

	// Skipped is the time by which the proxy has shortened the redelivery delay that the consumer
	// asked for, to keep the test fast.
	Skipped time.Duration
}
