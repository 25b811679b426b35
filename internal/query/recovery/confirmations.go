package recovery

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/program/producer"
)

// checkConfirmation checks that mark waits for the broker if send returns before the broker has answered.
// It returns the zero Judgment if that is in order.
func (s *Steps) checkConfirmation(send Query, mark Statement) Judgment {
	p := s.index.producers().At(send.Library)
	if p == nil || !p.IsAnsweredLater() {
		return Judgment{}
	}
	switch c := p.Confirmation(); {
	case p.DiscardsAnswer() && s.completes(mark):
		return Judgment{Fault: MarksUnconfirmed, Mark: mark}
	case c != producer.Confirmed:
		return unresolvedMark(c.String())
	}
	switch runs := s.marksAfter(send, outcome.Rejected, mark); {
	case runs == outcome.Never:
		return Judgment{}
	case runs == outcome.Always && s.completes(mark) && s.after(send, outcome.Rejected).HearsRejection():
		return Judgment{Fault: MarksUnconfirmed, Mark: mark}
	}
	return unresolvedMark("the broker's answer may not prevent the mark")
}

// checkAnswered checks that the row of an event is not completed after a send that succeeds whether or not
// the broker gets it. It returns the zero Judgment if that is in order, or not known.
func (s *Steps) checkAnswered(send Query) Judgment {
	if !s.SendsMessages() || !s.isUnanswered(send) {
		return Judgment{}
	}
	if slices.ContainsFunc(s.Sends(), func(other Query) bool { return !s.isUnanswered(other) }) {
		return Judgment{} // an option may select the publisher that waits
	}
	for _, mark := range s.completions(send) {
		if s.completes(mark) {
			return Judgment{Fault: MarksUnanswered, Mark: mark}
		}
	}
	return Judgment{}
}

// isUnanswered reports whether nothing asks the broker whether it has the message of send, although the client could.
func (s *Steps) isUnanswered(send Query) bool {
	p := s.index.producers().At(send.Library)
	if p == nil {
		return false
	}
	switch p.Confirmation() {
	case producer.ConfirmsOff, producer.ConfirmsUnread:
		return true
	case producer.Misconfigured: // publishunconfirmed reports a client without acks, at the option that repairs it
		return p.Has(catalog.NoConfirms)
	}
	flushes := func(f *ir.Func) bool { return f.Any(isCheckedFlush) }
	return mayOnlyBuffer(send) && !cfg.Reaches(flushes, s.index.calleesOutsideCatalog, send.Path[0].Func)
}

// lacksStorage reports whether the relay sends to a broker that cannot confirm that it has stored a message.
// If it only replays a call of the program, the choice of that broker is judged at the call.
func (s *Steps) lacksStorage(send Query) bool {
	p := s.index.producers().At(send.Library)
	return p != nil && p.Confirmation() == producer.Unsupported && !p.IsReplay
}

// checkBrokerCommit checks that mark depends on the commit of the broker's transaction, if send is in one:
//
//	producer.BeginTxn(); producer.SendMessage(m); producer.CommitTxn(); markSent(row)
//
// The same holds for the Exec of a pipeline. It returns the zero Judgment if that is in order.
func (s *Steps) checkBrokerCommit(send Query, mark Statement) Judgment {
	commit, ok := s.brokerCommitAfter(send)
	if !ok {
		return Judgment{}
	}
	switch runs := s.after(commit, outcome.Fails).Runs(mark.Path); {
	case Precedes(commit, mark.Query) && (runs == outcome.Never || isPipelined(send)): // a command has its own error then
		return Judgment{}
	case !s.completes(mark):
	case Precedes(commit, mark.Query):
		if s.marksAfter(commit, outcome.Fails, mark) == outcome.Always {
			return Judgment{Fault: MarksUncommitted, Mark: mark}
		}
	case s.commitState(mark, commit) == committed:
		return Judgment{Fault: MarksUncommitted, Mark: mark}
	case s.commitState(mark, commit) == uncommitted && s.commitAfterFailure(commit) == outcome.Never:
		return Judgment{}
	}
	return unresolvedMark("the mark may not depend on the call that commits the send")
}

// mayOnlyBuffer reports whether send is a publish of core NATS that no flush follows. It succeeds while
// the client is disconnected, and the message then waits in memory.
func mayOnlyBuffer(send Query) bool {
	isFlushed := func(at ir.Call) bool {
		return at.Func.Any(func(n *ir.Node) bool {
			return isCheckedFlush(n) && cfg.GraphOf(at.Func).Precedes(at.Node, n)
		})
	}
	return IsNonPersistent(send.Effect) && !send.Effect.Transient && !slices.ContainsFunc(send.Path, isFlushed)
}

func isCheckedFlush(n *ir.Node) bool {
	return n.Entry != nil && n.Entry.Kind == catalog.Flush && !n.ErrIgnored
}
