package op

import "time"

// InjectedFailure is the text of the error that a failed step gets.
const InjectedFailure = "deliverytest: injected failure"

// A Gate decides about the steps of one process on one server. Its methods may block.
type Gate interface {
	// Before is called before s is sent. Unless the verdict is Cut or s is an Ack, the proxy must call after once.
	Before(o Operation) (v Verdict, after After)
	// Note is told of anything else that happens to a message, such as "requeues it".
	Note(text string)
	// Requeued is told that a consumer has sent a message back.
	Requeued(Requeue)
	// Refuse is told of a request that the proxy cannot serve.
	Refuse(why string)
}

// An After is told the answer to a step before the client is. It returns Pass, Fail or Cut. The last two leave
// the effect of the step as it is. With Fail, the client misses the answer in the way that it would with the real server.
type After func(Response) Verdict

// Unchanged is the After that lets each answer pass.
func Unchanged(Response) Verdict { return Pass }

// An Response is what a server has made of a step.
type Response struct {
	// Rows is the number of rows that a statement has returned or changed, and Digest a checksum of the former.
	Rows   int
	Digest uint32
	// IsInTx reports whether its client has a transaction open afterwards, and HasFailed whether there was an error.
	IsInTx, HasFailed bool
	// Remark is a line for the story.
	Remark string
	// Outcome is that of a publish, or of a request that writes.
	Outcome Outcome
	// Delay is set if Fail holds back the answer for that long, and gives the client no other sign.
	Delay time.Duration
}

// An Outcome is what has become of a step that sends something.
type Outcome int

const (
	Dropped Outcome = iota
	Stored
	Forwarded // it is left to the queue of another service
	KeyReused // it has no effect, since another request has had its idempotency key
)

// Acknowledge reports whether a process may give up a message. text says how, such as "rejects it".
// own names the topic if the message is known to come from the service itself.
func Acknowledge(g Gate, text, own string) bool {
	name := Name{Verb: Acknowledgement.Verb, Target: own}
	switch verdict, _ := g.Before(Operation{Kind: Ack, Name: name, Text: text}); verdict {
	case Pass:
		return true
	case Cut:
		return false
	default:
		RefuseVerdict(g, verdict, name)
		return false
	}
}

// A Requeue says how a message is to come again.
type Requeue struct {
	// Limit is the number of deliveries after which its broker drops it, or 0.
	Limit int
	// IsDelayed is set if the consumer has asked for a delay, and Skipped is the part of that which the proxy leaves out.
	IsDelayed bool
	Skipped   time.Duration
}
