package protection

import (
	"fmt"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/producer"
	"github.com/deliverylint/deliverylint/internal/query/recovery"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

// This file finds the faults that a publish gains. A site has one verdict, so an old finding or doubt would hide them.

// PublishFaults describes the ways in which a publish may lose its message.
type PublishFaults struct {
	// Answer says whether the call waits for the broker. Clients holds the places that configure its client.
	Answer  brokerAnswer
	Clients []Call
	// OfRelay holds the faults of the marks of its row, and Expiries the deletes that may remove that row unsent.
	// Both are set only if IsRelayed is.
	IsRelayed bool
	OfRelay   recovery.FaultSet
	Expiries  []Call
}

// A brokerAnswer says whether the success of a publish means that the broker has stored the message.
type brokerAnswer uint8

const (
	undecidedAnswer brokerAnswer = iota
	awaited
	unawaited
)

// setFaults sets the faults of o.
func (x *extractor) setFaults(o *occurrence) {
	if o.Role != publish {
		return
	}
	if p := x.Recovery.Publish(last(o.path).Node); p != nil {
		o.Answer, o.Clients = answerTo(p), x.placesOf(p.Clients)
	}
	isOnPath := func(send recovery.Query) bool { return includes(o.path, send.Path) }
	for _, r := range x.relaysOn(o.path) {
		steps := x.Recovery.StepsOf(r)
		i := slices.IndexFunc(steps.Deliveries(), isOnPath)
		if i < 0 || !steps.SendsMessages() {
			continue
		}
		marking := memo.Get(&x.markings, relaySend{r, i}, func(relaySend) recovery.Marking { return steps.Marking(steps.Deliveries()[i]) })
		o.IsRelayed, o.OfRelay = marking.IsChecked, marking.Faults
		for _, expiry := range steps.Expiries() {
			o.Expiries = append(o.Expiries, x.place(expiry.Leaf().Func, expiry.Leaf().Node.Pos))
		}
		return
	}
}

// A relaySend identifies one of the deliveries of a relay by its index.
type relaySend struct {
	relay *recovery.Relay
	send  int
}

func answerTo(p *producer.Publish) brokerAnswer {
	switch c := p.Confirmation(); {
	case c == producer.Confirmed:
		return awaited
	case c.IsFault(), c == producer.Unsupported, p.Has(catalog.Asynchronous):
		return unawaited
	}
	return undecidedAnswer // other code may wait for the answer
}

// placesOf returns the places that create the clients, or set their options.
func (x *extractor) placesOf(clients []*ir.Client) (places []Call) {
	add := func(symbol string, pos ir.Position) {
		if f := x.IR.Funcs[symbol]; f != nil {
			places = append(places, x.place(f, pos))
		}
	}
	for _, c := range clients {
		add(c.Func, c.Pos)
		for _, option := range c.Options {
			add(option.Func, option.Pos)
		}
	}
	return places
}

// afterUnawaited is the clause for a publish that has lost its confirmation.
const afterUnawaited = "it does not wait"

// IsUnconfirmed reports whether the loss is that of the broker's confirmation.
func (l Loss) IsUnconfirmed() bool { return l.After == afterUnawaited }

// compareAnswers reports a publish on whose confirmation an acknowledgement or a mark has relied, and that no longer gets one:
//
//	w := &kafka.Writer{Topic: "retries", Async: true}
func (c *comparison) compareAnswers(was, is *Step) {
	if was.Answer != awaited || is.Answer != unawaited || c.gainsOutbox() {
		return
	}
	l := Loss{
		Before: fmt.Sprintf("%s waited for the broker", is), After: afterUnawaited, Harm: "a failure or crash loses the message",
		Related: is.Clients, Former: was.Clients,
	}
	switch {
	case was.relays():
		l.Rule = rulename.OutboxRelay
	case was.ackOnFailure() == skipped, was.Report == returnedError, c.old.retries(was):
		l.Rule = rulename.EarlyAck
	default: // nothing is known to have made up for a failure before either
		l.Rule, l.IsNote = rulename.PublishOutsideTx, true
	}
	c.report(is, l)
}

// relayHarms groups the faults of a relay by the event that loses a row. A change gains a harm only if the old
// relay had no fault that includes it, so one fault may give way to another of the same or a lesser harm.
var relayHarms = []struct {
	// faults cause the harm, and others include it or leave it open.
	faults, others      []recovery.Fault
	before, after, harm string
}{
	{
		faults: []recovery.Fault{recovery.MarksFirst},
		others: []recovery.Fault{recovery.MarksWhileSending, recovery.MarksUnconfirmed},
		before: "a row outlived a crash before %s", after: "it is taken first", harm: "a crash loses the event",
	},
	{
		faults: marksFailed,
		others: []recovery.Fault{recovery.MarksFirst, recovery.MarksUnconfirmed, recovery.MayMarkFailed},
		before: "a failure of %s kept the row", after: "it is marked", harm: "the event is never sent",
	},
	{
		faults: []recovery.Fault{recovery.ParksAtOnce, recovery.RetriesUnselected},
		others: append([]recovery.Fault{recovery.MarksFirst, recovery.MarksUnconfirmed, recovery.MayMarkFailed}, marksFailed...),
		before: "a failure of %s was retried", after: "the row is set aside", harm: "a short outage loses the event",
	},
}

// marksFailed lists the faults by which the row of a failed publish counts as sent.
var marksFailed = []recovery.Fault{recovery.CommitsEarlyMark, recovery.MarksWhileSending, recovery.MarksAfterFailure, recovery.MarksUncommitted}

// compareRelayFaults reports the harms that the send of a relay has gained.
func (c *comparison) compareRelayFaults(was, is *Step) {
	if !was.IsRelayed || !is.IsRelayed {
		return
	}
	if len(was.Expiries) == 0 && len(is.Expiries) > 0 {
		c.report(is, Loss{
			Rule:   rulename.OutboxRelay,
			Before: fmt.Sprintf("a row waited for %s", is), After: "it is deleted by age", Harm: "a long outage loses the event",
			Related: is.Expiries, Clue: "delete",
		})
	}
	for _, h := range relayHarms {
		if slices.ContainsFunc(h.faults, is.OfRelay.Has) && !slices.ContainsFunc(slices.Concat(h.faults, h.others), was.OfRelay.Has) {
			c.report(is, Loss{Rule: rulename.OutboxRelay, Before: fmt.Sprintf(h.before, is), After: h.after, Harm: h.harm, IsGeneral: true})
		}
	}
}
