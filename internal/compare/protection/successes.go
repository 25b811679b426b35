package protection

import (
	"fmt"
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/handlers"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/program/settle"
	"github.com/deliverylint/deliverylint/internal/program/summary"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

// This file finds the handlers that no longer acknowledge a message whose work is done:
//
//	if err := store(d); err != nil { ... }
//	d.Nack(false, false) // was d.Ack(false)

// A Success says what a handler tells the broker after a step has succeeded.
type Success struct {
	Answer successAnswer
	// At is the call that does so, if there is one.
	At []Call
	// MayBeIntended reports whether the handler acknowledges other messages, so that it may reject this one on purpose.
	MayBeIntended bool
}

type successAnswer uint8

const (
	unknownAnswer successAnswer = iota
	acknowledged                // on some path
	rejected                    // on every path
	unanswered                  // on every path that does not reject it
)

// The marks of a path after a success.
const (
	refusals = settle.Refused | settle.GivenBack
	// passedOn means that code which was not evaluated has got a part of the message, and may acknowledge it by that.
	passedOn = settle.FirstFreeMark
)

// setSuccesses sets [Outcomes.OnSuccess] for the work of a handler. One branch may give up its message on
// purpose, so no step lacks an acknowledgement while other work has one. That of a claim may be for a duplicate.
func (b *builder) setSuccesses() {
	var others []*occurrence
	mayAcknowledge := false
	for _, o := range b.steps {
		if !o.Handled || !o.Role.isEffect() || o.Auxiliary || cfg.OnErrorPath(o.path[b.unitOf(o.path):]) {
			continue
		}
		end, answer := b.ackAfterSuccess(o)
		if answer >= outcome.Sometimes {
			o.OnSuccess = Success{Answer: acknowledged, At: b.places(end.path)}
		}
		if answer == outcome.Never {
			others = append(others, o)
		} else if !o.isClaim() {
			mayAcknowledge = true
		}
	}
	if mayAcknowledge {
		return
	}
	for _, o := range others {
		mayBeDeadLetter := o.Role == publish && b.acksWithoutError()
		if path := b.fromHandler(o.path); path != nil && !mayBeDeadLetter {
			o.OnSuccess = b.answerWithoutAck(path)
		}
	}
}

// acksWithoutError reports whether the flow has an acknowledgement that does not only answer an error.
func (b *builder) acksWithoutError() bool {
	return slices.ContainsFunc(b.ends, func(end *occurrence) bool { return end.isAckCall() && !cfg.OnErrorPath(end.path[end.unit:]) })
}

// ackAfterSuccess returns the call that most certainly acknowledges the message after o has succeeded.
func (b *builder) ackAfterSuccess(o *occurrence) (best *occurrence, answer outcome.Answer) {
	for _, end := range b.ends {
		level, forks := ir.CommonPrefix(o.path, end.path)
		switch {
		case !end.isAckCall(), !forks, level < end.unit: // it is not about this message
		case mayFollow(o.path[level], end.path[level]):
			// This is the evaluation of followsSuccess, which the steps below the fork share.
			if runs := b.Outcomes.After(o.path[level:level+1], outcome.Succeeds).Runs(end.path[level:]); runs > answer {
				best, answer = end, runs
			}
		case precedes(end, o):
			answer = max(answer, outcome.Unknown)
		}
	}
	return best, answer
}

// answerWithoutAck returns what the handler that starts path does after its last call has succeeded.
func (b *builder) answerWithoutAck(path []ir.Call) Success {
	f := path[0].Func
	h, _ := b.Handlers.HandlerFor(f.Symbol)
	if h.Mode().IsCumulative(h.Broker) {
		return Success{}
	}
	needsAck := b.needsOwnAck(f, h)
	rejects := slices.ContainsFunc(b.steps, func(o *occurrence) bool { return o.Role == reject && rejectsDelivery(last(o.path).Node) })
	if !needsAck && !rejects {
		return Success{}
	}
	watch := func(e outcome.Event, marks outcome.Marks) (outcome.Marks, bool) {
		maySettle := e.Node.IsCall() && e.Node.Entry == nil && summary.CallReaches(b.Summary, e.Node, ir.Receives) // it was not evaluated
		switch {
		case maySettle:
			return marks | settle.MayBeForgotten, true
		case e.Node.IsCall() && e.Node.Entry == nil && e.ForOwnItem() && !e.IsPure():
			marks |= passedOn
		}
		return h.Mode().Watch(e, marks)
	}
	after := b.Outcomes.Ask(outcome.Question{Path: path, Outcome: outcome.Succeeds, Watch: watch})
	if !after.IsComplete() {
		return Success{}
	}
	var success Success
	for _, end := range after.Endings() {
		switch isRefusal := end.Marks&refusals != 0 && end.Marks&^(refusals|passedOn) == 0; {
		case end.How == outcome.Exits:
		case isRefusal && end.How == outcome.Stops && rejectsDelivery(end.At.Node):
			if success.Answer == unknownAnswer {
				success = Success{rejected, b.places(end.At.Path()), b.acksWithoutError()}
			}
		case end.Marks == 0 && needsAck:
			success = Success{Answer: unanswered}
		default:
			return Success{}
		}
	}
	return success
}

// rejectsDelivery reports whether n is a library's call that refuses one message.
func rejectsDelivery(n *ir.Node) bool {
	e := n.Entry
	isOfLibrary := e != nil && e.Library != "" && !e.ByName && !catalog.OffsetBrokers.Has(e.Broker)
	return isOfLibrary && (e.Kind == catalog.Nack || e.Kind == catalog.Requeue) && !n.Mode().Lease
}

// needsOwnAck reports whether the broker waits for a call that acknowledges each message of the handler f,
// and no other code can make that call.
func (b *builder) needsOwnAck(f *ir.Func, h handlers.Handler) bool {
	isExplicit := h.Ack == ir.AckExplicit && h.Queue == "" && !h.Presumed && !h.MayAckEarly && h.Doubt == ""
	isRegistered := h.Discovery == handlers.ByRegistration && len(b.Calls.Edges().Callers[f]) == 0
	returnsData := len(f.Results) > ir.Btoi(f.ErrResult >= 0) // that may be the message
	getsOwnMessages := isRegistered || f.Any(settle.Receives) && !returnsData
	mayAckLater := b.flow.Unread > 0 || b.acksWithoutError() // such as a whole batch, in another round of its loop
	if !isExplicit || !getsOwnMessages || mayAckLater {
		return false
	}
	callees := func(g *ir.Func) (list []*ir.Func) {
		for n := range g.Calls() {
			list = append(list, b.IR.Lookup(slices.Concat(b.Calls.Resolve(n).Symbols, funcArguments(n))...)...)
		}
		return list
	}
	mayHandOver := func(g *ir.Func) bool { return g.Any(b.mayHandOver) }
	return !slices.Contains(b.brokersAckedApart(), h.Broker) && !cfg.Reaches(mayHandOver, callees, f)
}

// mayHandOver reports whether n may leave a message to another goroutine, or to code that is not read.
func (x *extractor) mayHandOver(n *ir.Node) bool {
	switch {
	case n.Kind == ir.NodeSend, n.Kind == ir.NodeBuffer, n.StartsGoroutine(), n.UnlistedMethod() != "":
		return true
	case n.KeyAccess != nil && n.KeyAccess.Op == ir.KeyScript:
		return true
	case !n.IsCall(), n.Entry != nil, len(x.IR.Lookup(x.Calls.Resolve(n).Symbols...)) > 0:
		return false
	}
	isMessage := func(arg *ir.Lineage) bool {
		return arg != nil && arg.Sources.Has(ir.FromMessage) && arg.MessageFields == ""
	}
	return len(n.ArgLineage) > 0 && slices.ContainsFunc(n.ArgLineage[ir.Btoi(n.Recv):], isMessage)
}

// findBrokersAckedApart returns the brokers whose messages the program acknowledges outside its handlers, as in a batch.
func (x *extractor) findBrokersAckedApart() (brokers []string) {
	for f, n := range x.IR.Calls() {
		for _, e := range n.Effects {
			if e.Kind == catalog.Ack && !x.Handlers.Reaches(f.Symbol) {
				brokers = append(brokers, e.Broker)
			}
		}
	}
	return brokers
}

// compareSuccess reports a step whose success led to an acknowledgement, and no longer does.
func (c *comparison) compareSuccess(was, is *Step) {
	if was.OnSuccess.Answer != acknowledged {
		return
	}
	l := Loss{
		Rule: rulename.EarlyAck, Before: fmt.Sprintf("the message was acknowledged after %s", is),
		Related: is.OnSuccess.At, Former: was.OnSuccess.At, Clue: "ack",
	}
	switch is.OnSuccess.Answer {
	case rejected:
		l.After, l.Harm = "it is rejected", "finished work counts as failed"
		l.IsNote = is.OnSuccess.MayBeIntended
	case unanswered:
		l.After, l.Harm = "it is not", "the broker delivers it again"
	default:
		return
	}
	c.report(is, l)
}
