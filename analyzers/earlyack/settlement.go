package earlyack

import (
	"fmt"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/handlers"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/program/summary"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file asks package outcome what becomes of a message if one call of its handler fails.

// The marks of a path after a failure.
const (
	// forgotten means that the broker was told to forget the message.
	forgotten outcome.Marks = 1 << iota
	// mayBeForgotten means that it was told something that is not known.
	mayBeForgotten
	// refused means that it was asked for a redelivery.
	refused
	// givenBack means that the message was rejected for good, which may move it to a dead-letter queue.
	givenBack
	// copied means that the failure has caused a publish, such as a retry or dead letter.
	copied
	// repaired means that it has caused other work, which may or may not keep the message.
	repaired
	// listed means that it has added something to a list.
	listed
)

// A settlement is what becomes of a message after a failure.
type settlement struct {
	// acked says whether the message is acknowledged, and lost whether that happens without a copy of it.
	acked, lost outcome.Answer
	// at is the call that acknowledges it. Its Node is nil for a return from the handler.
	at ir.Call
	// kept reports whether the failure causes a redelivery on some path, and answered whether it
	// may cause other work. unanswered reports whether some path acknowledges without any.
	kept, answered, unanswered bool
}

// isLoss reports whether the message is certainly acknowledged with nothing done about the failure.
func (s settlement) isLoss() bool { return s.lost == outcome.Always && !s.kept && !s.answered }

// A delivery interprets the events after a failure for the function root.
type delivery struct {
	rule
	root    *ir.Func
	handler handlers.Handler
}

// settlementOf returns what becomes of the message if the last call of w fails.
func (c *checker) settlementOf(w paths.Witness) settlement {
	var key strings.Builder
	for _, at := range w.Path {
		fmt.Fprint(&key, at.Func.Symbol, at.Node.ID)
	}
	return c.settlements.Get(key.String(), func(string) settlement {
		s := c.settle(c.fromSettler(w.Path), false)
		if s.acked != outcome.Never && c.abortsOpenTx(w) { // that test is the costly one
			return c.settle(c.fromSettler(w.Path), true)
		}
		return s
	})
}

// abortsOpenTx reports whether a failure of the write w makes a later commit fail.
func (c *checker) abortsOpenTx(w paths.Witness) bool {
	if w.Effect == nil || !paths.IsWrite(w.Effect) || !c.abortsTx(w.Leaf(), w.Effect) {
		return false
	}
	txs := paths.TransactionsOf(c.p.Program)
	return txs.MayBeOpen(w.Path) && txs.Place(w.Path) == paths.Inside
}

// fromSettler extends path upwards while its first function may tell its caller of a failure in
// another way than by an error.
func (c *checker) fromSettler(path []paths.Frame) []paths.Frame {
	for {
		f := path[0].Func
		_, isRoot := c.p.Handlers.Root(f.Symbol)
		onlyFails := len(f.Results) == 1 && f.ErrResult == 0
		if isRoot || c.p.IsHandler(f) && (onlyFails || c.p.Summary.Reach(f.Symbol).Has(ir.Receives)) {
			return path
		}
		callers := c.guards.HandlerCallers(f)
		if len(callers) == 0 || slices.Contains(path, callers[0]) {
			return path
		}
		path = slices.Concat(callers[:1], path)
	}
}

func (c *checker) settle(path []paths.Frame, aborts bool) (s settlement) {
	d := delivery{rule: c.rule, root: path[0].Func}
	d.handler, _ = c.p.Handlers.HandlerFor(d.root.Symbol)
	result := c.p.Outcomes.Ask(outcome.Question{Path: path, Outcome: outcome.Fails, Aborts: aborts, Watch: d.watch})
	acked := func(unless outcome.Marks) (outcome.Answer, ir.Call) {
		certain, end := result.Ends(func(e outcome.Ending) bool { return e.Marks&unless == 0 && d.acks(e) == ir.Yes })
		possible, _ := result.Ends(func(e outcome.Ending) bool { return e.Marks&unless == 0 && d.acks(e) == ir.Unknown })
		return max(certain, min(possible, outcome.Unknown)), end.At.Call
	}
	if s.acked, _ = acked(0); s.acked == outcome.Never {
		return s
	}
	s.lost, s.at = acked(copied)
	for _, e := range result.Endings() {
		s.answered = s.answered || e.Marks&(copied|repaired) != 0
		s.unanswered = s.unanswered || e.Marks&(copied|repaired) == 0 && d.acks(e) != ir.No
		// A loop that has run out of messages says nothing about the one that failed.
		isOutOfMessages := e.How == outcome.Returns && d.handler.Loop != nil && e.Marks == 0 && e.HasMovedOn
		s.kept = s.kept || d.acks(e) == ir.No && !isOutOfMessages && result.IsReaction(e)
	}
	return s
}

// acks reports whether the message is acknowledged on the path that ends in e.
func (d delivery) acks(e outcome.Ending) ir.Outcome {
	f := d.root
	switch {
	case e.Marks&forgotten != 0:
		return ir.Yes
	case e.Marks&(mayBeForgotten|givenBack) != 0:
		return ir.Unknown
	case e.How != outcome.Returns, e.Marks&refused != 0, e.Err == ir.Yes:
		return ir.No
	case d.returnAcks(f):
	case d.p.Summary.Reach(f.Symbol).Has(ir.Receives) && d.handler.Ack != ir.AckReturn: // only its own calls do
		return ir.No
	case len(f.Results) > ir.Btoi(f.ErrResult >= 0): // another result may report the failure
		return ir.Unknown
	}
	if e.Err == ir.Unknown {
		return ir.Unknown
	}
	return ir.Yes
}

func (d delivery) watch(e outcome.Event, marks outcome.Marks) (_ outcome.Marks, stop bool) {
	n := e.Node
	switch {
	case n.Delivery || e.Does(catalog.Receive):
		return d.readsOn(marks), true
	case e.Does(catalog.Ack):
		return d.ack(e, marks)
	case e.ForOtherItem:
	case e.Does(catalog.Nack) && n.HasEffect(func(e *ir.Effect) bool { return e.Drops }):
		return marks | givenBack, true
	case e.Does(catalog.Nack), e.Does(catalog.Requeue):
		return marks | refused, true
	case n.Kind == ir.NodeReturn:
		return returned(n, marks), false
	case n.Response != ir.NoResponse && classify.CanRespond(d.root):
		return marks | response(e), true
	case n.IsCall() && summary.CallReaches(d.p.Summary, n, ir.Receives) && n.Entry == nil: // it was not evaluated
		return marks | mayBeForgotten, true
	default:
		if answer := d.answer(e); answer != 0 && e.IsReaction() {
			return marks | answer, false
		}
	}
	return marks, false
}

// readsOn returns the marks after the next message is taken. A cumulative ack of that one covers this one.
func (d delivery) readsOn(marks outcome.Marks) outcome.Marks {
	switch h := d.handler; {
	case !isCumulative(h, h.Broker), marks&refused != 0:
		return marks
	case marks&listed != 0: // the message may be kept for later
		return marks | mayBeForgotten
	}
	return marks | forgotten
}

// isCumulative reports whether h acknowledges all earlier messages with each one.
func isCumulative(h handlers.Handler, broker string) bool {
	commitsOffsets := catalog.OffsetBrokers.Has(broker) && h.Ack != ir.AckNone
	return commitsOffsets || h.Cumulative && h.Ack == ir.AckExplicit
}

func (d delivery) ack(e outcome.Event, marks outcome.Marks) (_ outcome.Marks, stop bool) {
	switch {
	case e.Node.Mode().Covers == catalog.CoversMarked: // it commits what other calls have marked
		return marks, false
	case e.Node.AcksPrefix() && !e.ForOtherItem: // it covers only the messages before this one
		return marks, false
	case e.ForOtherItem && !isCumulative(d.handler, d.handler.Broker):
		return marks, false
	case e.ForOtherItem && marks&listed != 0, e.Told: // the code may have picked what it acknowledges
		return marks | mayBeForgotten, true
	}
	return marks | forgotten, true
}

// returned accounts for a result with which a handler settles its message, such as asynq.SkipRetry.
func returned(n *ir.Node, marks outcome.Marks) outcome.Marks {
	switch {
	case n.RetryResult() != "":
		return marks&^forgotten | refused
	case n.FinalError() == catalog.Ack:
		return marks | forgotten
	}
	return marks
}

// response returns the mark for the status that a webhook sends.
func response(e outcome.Event) outcome.Marks {
	switch n := e.Node; {
	case n.Response == ir.ResponseError:
		return refused
	case n.FailureBody():
		return mayBeForgotten
	case classify.IsSuccess(n.Response):
		return forgotten
	}
	for _, status := range e.Numbers() {
		if status >= 300 && status < 600 {
			return refused
		} else if status >= 200 && status < 300 {
			return forgotten
		}
	}
	return mayBeForgotten
}

// answer returns the mark that e earns if the failure causes it.
func (d delivery) answer(e outcome.Event) outcome.Marks {
	switch n := e.Node; {
	case e.Does(catalog.Publish) && !n.HasEffect(func(e *ir.Effect) bool { return e.Transient }), e.Does(catalog.OutboxWrite):
		return copied
	case n.Kind == ir.NodeSend, n.Kind == ir.NodeGo, n.Kind == ir.NodeBuffer:
		return repaired
	case !n.IsCall():
		return 0
	case n.IsBuiltin():
		return listed
	case d.doesWork(e.Call), e.Does(catalog.Write) && n.HasEffect(addsRow), n.CallsFuncValue():
		return repaired
	case catalog.ConsumerResets.Has(n.Text) && isCumulative(d.handler, d.handler.Broker) && n.Kind == ir.NodeCall:
		return repaired
	}
	return 0
}
