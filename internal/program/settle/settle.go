package settle

import (
	"cmp"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
)

// The marks of a path.
const (
	// Forgotten means that the sender was told to forget the message.
	Forgotten outcome.Marks = 1 << iota
	// MayBeForgotten means that it was told something that is not known.
	MayBeForgotten
	// Refused means that it was asked for a redelivery.
	Refused
	// Postponed means that the message's lease was changed. It comes again unless it is acknowledged after all.
	Postponed
	// Noted means that the failure was left to a middleware, which may answer it.
	Noted
	// GivenBack means that the message was rejected for good, which may move it to a dead-letter queue.
	GivenBack
	// ByError adds to GivenBack that it is requeued instead for some kinds of error.
	ByError
	// FailedForGood means that a function has returned an error after which the library does not retry.
	FailedForGood
	// Listed means that the message may be kept in a list for later. The caller of [Mode.Watch] sets it.
	Listed

	// FirstFreeMark is the lowest bit that is left for other marks.
	FirstFreeMark
)

// AsksAgain reports whether a path with the given marks has asked for a redelivery, and has not taken that back.
func AsksAgain(marks outcome.Marks) bool {
	return marks&Refused != 0 || marks&(Postponed|Forgotten) == Postponed
}

// A Mode is the way in which the messages of a handler are acknowledged.
type Mode struct {
	// Broker and Ack are "" where they are not known.
	Broker, Ack string
	// Cumulative reports whether an option makes an acknowledgement cover the earlier messages.
	Cumulative bool
	// OnReceipt reports whether the library acknowledges a message before it is handled.
	OnReceipt bool
}

// IsCumulative reports whether each acknowledgement to the given broker covers all earlier messages.
func (m Mode) IsCumulative(broker string) bool {
	commitsOffsets := catalog.OffsetBrokers.Has(broker) && m.Ack != ir.AckNone
	return commitsOffsets || m.Cumulative && m.Ack == ir.AckExplicit
}

// Watch is an [outcome.Question.Watch] that follows a path until its message is settled, or the next one
// is taken. It leaves HTTP responses to [Respond].
func (m Mode) Watch(e outcome.Event, marks outcome.Marks) (_ outcome.Marks, stop bool) {
	switch answer := AnswerOf(e); {
	case TakesMessage(e):
		return m.readsOn(e.Node, marks), true
	case e.Does(catalog.Ack):
		return m.ack(e, marks)
	case answer == Retry && e.Node.Mode().Lease: // an acknowledgement still works
		return marks | Postponed, false
	case e.Node.Kind == ir.NodeReturn: // a caller may still replace the result
		return returned(answer, marks), false
	case answer == NoAnswer, e.Node.Response != ir.NoResponse:
		return marks, false
	default:
		return marks | answer.marks(), true
	}
}

// returned returns the marks after a function has returned a result that stands for an answer.
func returned(answer Answer, marks outcome.Marks) outcome.Marks {
	switch answer {
	case Retry:
		return marks&^Forgotten | Refused
	case Discard:
		return marks | FailedForGood
	}
	return marks | answer.marks()
}

// readsOn returns the marks after n has taken the next message. A cumulative ack of that one covers this one.
func (m Mode) readsOn(n *ir.Node, marks outcome.Marks) outcome.Marks {
	switch {
	case m.OnReceipt:
	case !m.IsCumulative(cmp.Or(m.Broker, BrokerOf(n))), marks&Refused != 0:
		return marks
	case marks&Listed != 0:
		return marks | MayBeForgotten
	}
	return marks | Forgotten
}

// ack is the part of Watch for a call that acknowledges. It stops the path if that may cover the message.
func (m Mode) ack(e outcome.Event, marks outcome.Marks) (_ outcome.Marks, stop bool) {
	n := e.Node
	switch commits := e.IsSet(len(n.Args) - 1 - ir.Btoi(n.Recv)); {
	case n.Mode().MayAbort && commits == ir.No:
		return marks | Refused, true
	case n.Mode().MayAbort && commits == ir.Unknown:
		return marks | MayBeForgotten, true
	case CommitsPoll(n): // the code cannot pick what it acknowledges
	case n.Mode().Covers == catalog.CoversMarked: // it commits what other calls have marked
		return marks, false
	case n.AcksPrefix() && !e.ForOtherItem: // it covers only the messages before this one
		return marks, false
	case e.ForOtherItem && !m.IsCumulative(BrokerOf(n)) && n.Mode().Covers != catalog.CoversEarlier:
		return marks, false
	case e.ForOtherItem && marks&Listed != 0, e.Told: // the code may have picked what it acknowledges
		return marks | MayBeForgotten, true
	}
	return marks | Forgotten, true
}

// TakesMessage reports whether e takes the next message.
func TakesMessage(e outcome.Event) bool { return e.Node.Delivery || e.Does(catalog.Receive) }

// Receives reports whether n takes a message from a library or from its channel.
func Receives(n *ir.Node) bool {
	return n.Delivery || n.HasEffect(func(e *ir.Effect) bool { return e.Kind == catalog.Receive })
}

// CommitsPoll reports whether n acknowledges all that the last poll has returned.
func CommitsPoll(n *ir.Node) bool {
	return n.HasEffect(func(e *ir.Effect) bool { return e.Kind == catalog.Ack }) && n.Mode().Covers == catalog.CoversPolled
}

// BrokerOf returns the broker of a receive or an acknowledgement, or "".
func BrokerOf(n *ir.Node) string {
	if n.Entry != nil {
		return n.Entry.Broker
	}
	return n.Broker()
}
