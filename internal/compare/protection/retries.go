package protection

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/query/paths"
	"github.com/deliverylint/deliverylint/internal/query/settlement"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

// This file finds the failures that no longer lead to another delivery, although they are not acknowledged.
// earlyack takes such code to be deliberate, but here the previous revision retried.

// An outageFate says whether a message is given up, with no copy kept. A greater value is worse.
type outageFate uint8

const (
	noMessage outageFate = iota // no handler waits for the step
	alwaysKept
	mayBeLost
	sometimesLost
	alwaysLost
)

// isWorseThan reports whether f shows a loss that old does not. An evaluation that ran out of steps may
// hide one on some paths, so a change in the length of a handler must not decide.
func (f outageFate) isWorseThan(old outageFate) bool {
	return f > old && (old != mayBeLost || f == alwaysLost)
}

var outageFates = [...]outageFate{
	outcome.Never: alwaysKept, outcome.Unknown: mayBeLost, outcome.Sometimes: sometimesLost, outcome.Always: alwaysLost,
}

// setFateOfMessage sets IsKept, IsForwarded, IsDiscarded, IsArchived, InOutage, AtContextEnd, Report and Unaware,
// once the sequels and flaws of o are set.
func (b *builder) setFateOfMessage(o *occurrence) {
	withholdsAck := o.Handled && !o.IsRetried && o.ackOnFailure() == skipped && !o.isAckedFirst()
	if withholdsAck || b.isAckedByDefault(o) || o.mayForwardRequest() {
		isKept, isDiscarded := b.afterFailure(o.path)
		o.IsKept, o.IsDiscarded = isKept && o.InSettlement == "", isDiscarded
		o.IsArchived = isDiscarded && b.archivesAfterFailure(b.fromHandler(o.path))
	}
	if path := b.fromHandler(o.path); o.Handled && o.Role != reject && path != nil {
		o.InOutage = b.fateInOutage(path)
		b.setContextEnds(o, path)
		if o.InOutage == sometimesLost {
			o.LosingFailure = b.losingFailure(o, path)
		}
	}
	o.Report = b.reportOf(o)
	publishesAfterError := func(next *occurrence) bool { return next.Role == publish && cfg.OnErrorPath(next.path) }
	if o.Handled && slices.ContainsFunc(b.steps, publishesAfterError) {
		path := b.fromHandler(o.path)
		o.IsForwarded = path != nil && b.messages.After(path, outcome.Fails) == settlement.Forwarded
	}
	if o.Role.isEffect() && o.ackOnFailure() != skipped && b.fromHandler(o.path) != nil {
		o.Unaware = b.droppingLevel(o.path)
	}
}

// losingFailure computes [Outcomes.LosingFailure], given the part of the path of o that starts in its handler.
func (x *extractor) losingFailure(o *occurrence, path []ir.Call) string {
	if i := slices.Index(o.AtContextEnd[:], alwaysLost); i >= 0 {
		return settlement.NameOf(settlement.ContextEnds[i])
	}
	unnamed := x.messages.Evaluate(settlement.Scenario{Path: x.messages.FromSettler(path), Outcome: outcome.Fails, Error: outcome.UnnamedError})
	switch after := x.Outcomes.After(path, outcome.Fails); {
	case unnamed.AlwaysGivesUp, unnamed.IsLoss(), x.messages.DiscardsByDefault(path):
		return "an unlisted error"
	case after.IsExamined():
		return "one that a test selects"
	case after.Repeats(): // a limit or a shutdown may end the attempts, or one may take it for a duplicate
		return "one that the code retries"
	}
	return "one on another path"
}

// droppingLevel returns the level of the innermost function of path whose caller cannot tell that the last call has failed, or 0:
//
//	_ = undo(id)
//	if err := notify(id); err != nil { log.Print(err) }
func (x *extractor) droppingLevel(path []ir.Call) int {
	for level := len(path) - 1; level > x.unitOf(path); level-- {
		if x.hidesFailure(path[level:]) {
			return level
		}
	}
	return 0
}

// hidesFailure reports whether the caller of the first function of path cannot tell that the last call has failed.
func (x *extractor) hidesFailure(path []ir.Call) bool {
	if n := path[0].Node; n.Kind != ir.NodeCall || !n.ErrResult {
		return false
	}
	after := x.Outcomes.After(path, outcome.Fails)
	return after.IsComplete() && !after.IsVisible() && !after.AssignsOutside()
}

// fromHandler returns the part of path that starts in its first handler or endpoint, or nil unless that waits for the rest.
func (x *extractor) fromHandler(path []ir.Call) []ir.Call {
	level := slices.IndexFunc(path, func(at ir.Call) bool { return x.IsHandler(at.Func) || at.Func.Any(settlement.AcceptsRequest) })
	if level < 0 || slices.ContainsFunc(path[level:], func(at ir.Call) bool { return at.Node.Kind != ir.NodeCall }) {
		return nil
	}
	return path[level:]
}

// afterFailure reports whether a failure of the last call of path leaves the message or request with its
// sender, or else has it discarded with no other work that may keep a copy.
func (x *extractor) afterFailure(path []ir.Call) (isKept, isDiscarded bool) {
	if path = x.fromHandler(path); path == nil {
		return false, false
	}
	switch x.messages.After(path, outcome.Fails) {
	case settlement.Redelivered, settlement.DeadLettered:
		return true, false
	case settlement.Discarded:
		return false, x.messages.Of(paths.Witness{Path: path}, outcome.Fails).AlwaysGivesUp
	}
	return false, false
}

// archivesAfterFailure reports whether the handler that starts path gives up a task in Redis by the error
// that it returns. That is asynq.SkipRetry, which moves the task to the archive of its queue.
func (x *extractor) archivesAfterFailure(path []ir.Call) bool {
	h, _ := x.Handlers.HandlerFor(path[0].Func.Symbol)
	return h.Broker == catalog.RedisBroker && !x.messages.Of(paths.Witness{Path: path}, outcome.Fails).Rejected
}

// isAckedByDefault reports whether o is work of a webhook that states only its failures. No step
// stands for the status 200 that the server sends otherwise.
func (b *builder) isAckedByDefault(o *occurrence) bool {
	answersError := func(next *occurrence) bool {
		return last(next.path).Node.Response == ir.ResponseError && precedes(o, next)
	}
	return o.Handled && o.Role.isEffect() && !o.hasAck() && slices.ContainsFunc(b.steps, answersError)
}

func (x *extractor) findLimits() {
	for f := range x.IR.All() {
		for _, o := range f.RetryOptions {
			// The limit of a quorum queue does not count the first delivery, nor a Nack.
			if n, _ := strconv.Atoi(o.Const()); o.Purpose == catalog.DeliveryLimit && n > 0 && o.Broker != catalog.AMQPBroker {
				x.limits = append(x.limits, DeliveryLimit{At: x.place(f, o.Pos), Max: n})
			}
		}
	}
}

// limitOf computes [Flow.Limit].
func (x *extractor) limitOf(entry *ir.Func) *DeliveryLimit {
	if len(x.limits) == 0 || !x.IsHandler(entry) { // a policy may take a search of the repository
		return nil
	}
	policy := memo.Get(&x.policies, entry, x.Recovery.RetryPolicy)
	i := slices.IndexFunc(x.limits, func(l DeliveryLimit) bool { return l.At.IsOnLine(policy.Limit.Pos) })
	if i < 0 {
		return nil
	}
	l := x.limits[i]
	l.Discards = policy.MaxDeliveries == l.Max && !policy.DeadLetter.IsValid() && !x.readsAdvisories(policy.Broker)
	return &l
}

// readsAdvisories reports whether the repository names the subjects on which JetStream announces each
// message that has reached its limit. That is its form of a dead-letter queue.
func (x *extractor) readsAdvisories(broker string) bool {
	namesSubject := func(f store.File) bool { return strings.Contains(f.Text, "$js.event.advisory.") }
	return broker == catalog.NATSBroker && slices.ContainsFunc(x.Store.Repository().Files(), namesSubject)
}

func (l *DeliveryLimit) isOne() bool { return l != nil && l.Max == 1 }

// retries reports whether some failure of s leaves the message with the broker.
func (f *Flow) retries(s *Step) bool {
	requeues := func(i int) bool { return f.Steps[i].Requeues }
	return s.Handled && !s.IsDiscarded && (s.IsRetried || s.IsKept || s.MayBeDeadLetter || slices.ContainsFunc(s.Rejections, requeues))
}

// fewDeliveries is the greatest number of deliveries without a delay that a short outage is taken to use up.
const fewDeliveries = 100

// compareRetries reports a step whose failure was retried, and now ends the message:
//
//	if err := save(m); err != nil { m.Term(); return } // was m.Nak()
//	jetstream.ConsumerConfig{MaxDeliver: 1}            // was 20
//	jetstream.ConsumerConfig{MaxDeliver: 3}            // was unlimited, and m.Nak() has no delay
func (c *comparison) compareRetries(was, is *Step) {
	if !c.old.retries(was) || c.old.Limit.isOne() || is.Auxiliary {
		return
	}
	l := Loss{Rule: rulename.EarlyAck, Before: fmt.Sprintf("a failure of %s kept the message", is), Harm: "its work is never done"}
	switch limit := c.now.Limit; {
	case is.IsArchived: // like a dead letter
		l.After, l.Harm, l.IsNote = "it is archived", "its work waits until the task is run by hand", true
	case is.IsDiscarded:
		l.After = "it is discarded"
		for _, i := range is.Rejections {
			l.Related = append(l.Related, c.now.callsOf(&c.now.Steps[i])...)
		}
	case limit.isOne():
		l.After, l.Related, l.IsNote = "it is delivered only once", []Call{limit.At}, !limit.Discards
	case limit != nil && limit.Discards && limit.Max <= fewDeliveries && is.Spins == spinsToLimit && was.outlastsOutage():
		l.After, l.Harm = fmt.Sprintf("%d deliveries follow without a delay", limit.Max), "a short outage loses it"
		l.Related = []Call{limit.At}
	default:
		return
	}
	c.report(is, l)
}

// outlastsOutage reports whether the retries of s are known to have no limit, or a delay.
func (s *Step) outlastsOutage() bool { return s.Spins == spins || s.Spins == waitsFirst }

// compareOutages reports a step whose outage has kept the message, and now may not:
//
//	if err != nil && !errors.Is(err, context.DeadlineExceeded) { m.Nak(); return } // was err != nil
func (c *comparison) compareOutages(was, is *Step) {
	isNewDiscard := func(j int) bool { return c.backward[j] < 0 && !c.now.Steps[j].Requeues }
	l := Loss{
		Rule:   rulename.EarlyAck,
		Before: fmt.Sprintf("a failure of %s kept the message", is), After: is.LosingFailure + " does not",
		Harm: "an outage may lose it",
	}
	switch {
	case was.InOutage != alwaysKept, !c.old.retries(was):
	case !is.Role.isEffect(), is.Auxiliary: // the work may be done without it
	case is.IsArchived, is.AckNeedsCommit, c.hasLostMessage(is):
	case is.InOutage == sometimesLost:
		c.report(is, l)
	case is.InOutage == mayBeLost && slices.ContainsFunc(is.Rejections, isNewDiscard): // the test of the error was not understood
		l.After, l.IsNote = "some failures may not", true
		c.report(is, l)
	}
}

// hasLostMessage reports whether a loss that is no note already says that a failure of s loses its message.
func (c *comparison) hasLostMessage(s *Step) bool {
	return slices.ContainsFunc(c.losses, func(l Loss) bool {
		return !l.IsNote && l.Rule == rulename.EarlyAck && slices.Equal(l.Path, c.now.callsOf(s))
	})
}
