package earlyack

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/model"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/program/producer"
	"github.com/deliverylint/deliverylint/internal/program/settle"
	"github.com/deliverylint/deliverylint/internal/query/paths"
	"github.com/deliverylint/deliverylint/internal/query/settlement"
)

// This file checks the handlers that forward their message with a publish whose success does not
// mean that the broker has it:
//
//	out.Publish(ctx, &pubsub.Message{Data: m.Data}) // only adds it to a batch
//	m.Ack()
//
// The evaluator assumes that the broker refuses the output. If the input is acknowledged all the same,
// and the code cannot have learned of the refusal in some way that the evaluator misses, it is lost.

// An output is what the acknowledgement of a message has to do with one publish of its handler.
type output struct {
	// doubt is a reason unless the acknowledgement is shown to wait for the broker.
	doubt verdict.Reason
	// isLost reports whether it is shown not to.
	isLost bool
	// publish leads to the publish from the function that settles the message, and ack to the
	// acknowledgement. ack is empty for a return.
	publish, ack []ir.Call
}

// reportLostOutputs reports one such publish for each acknowledgement.
func (c *checker) reportLostOutputs() {
	for f := range c.p.IR.All() {
		h, ok := c.p.Handlers.HandlerFor(f.Symbol)
		switch {
		case !ok, !c.p.Summary.Reach(f.Symbol).Has(ir.Publishes):
		case !c.messages.CanBeRedelivered(f, h) && !commitsAtNextPoll(h): // no acknowledgement could have waited
		case c.declaredLoss(f).IsValid(), c.isTrigger(f):
		default:
			for _, w := range c.subjectsOf(f) {
				if o := c.outputOf(w); o.isLost {
					c.reportOutput(f, o)
				}
			}
		}
	}
}

// outputOf returns the zero output unless w is a publish that may succeed without the broker's answer, or a batch of writes.
func (c *checker) outputOf(w paths.Witness) output {
	p := producer.Find(c.p.Program).At(w.Leaf())
	switch {
	case isBatchWrite(w.Effect):
		return output{doubt: c.doubtPartialWrite(w)}
	case p == nil, w.Leaf().Mode().Buffers: // the walk follows the latter
		return output{}
	case !p.IsAnsweredLater() && p.Confirmation() != producer.FailuresUnread:
		return output{doubt: c.unansweredOutput(w, p)}
	}
	return memo.Get(&c.outputs, settlement.PathKey(w.Path), func(string) output { return c.assessOutput(w, p) })
}

// unansweredOutput returns a reason if w is the work of its message, and the broker may never answer it.
// The client is at fault rather than the acknowledgement, so publishunconfirmed reports that.
func (c *checker) unansweredOutput(w paths.Witness, p *producer.Publish) (why verdict.Reason) {
	switch confirmation := p.Confirmation(); confirmation {
	case producer.Misconfigured, producer.ConfirmsOff, producer.ConfirmsUnread, producer.Unsupported:
		why = verdict.NoConfirmation.With(confirmation.String())
	case producer.Unresolved:
		if len(p.Clients) > 0 { // one of its options is unknown
			why = verdict.ProducerUnresolved.With(p.Node.Text)
		}
	}
	if !why.IsValid() || c.isSideOutput(w) || c.p.PublishIntent(c.tracer, w.Path).ToleratesLoss() {
		return verdict.Reason{}
	}
	return why.At(p.Node.Pos.Start())
}

// unansweredResults applies if a router publishes the results of the handler, and a publisher of the
// program asks for no confirmations:
//
//	router.AddHandler(name, from, subscriber, to, publisher, func(m *message.Message) ([]*message.Message, error) { ... })
func unansweredResults(a implicitAck) verdict.Reason {
	if !catalog.PortableBrokers.Has(a.handler.Broker) || a.f.ErrResult < 1 {
		return verdict.Reason{}
	}
	producers := producer.Find(a.p.Program)
	for _, client := range producers.Clients {
		if client.Name != a.handler.Broker || !a.p.Calls.BinariesOf(a.p.IR.Funcs[client.Func].Package).Intersects(a.p.Calls.BinariesOf(a.f.Package)) {
			continue
		}
		if settings, _ := producers.Settings(client, catalog.NoConfirms, catalog.Volatile); len(settings) > 0 {
			return verdict.NoConfirmation.With(settings[0].String()).At(client.Pos.Start())
		}
	}
	return verdict.Reason{}
}

func (c *checker) assessOutput(w paths.Witness, p *producer.Publish) output {
	if c.p.PublishIntent(c.tracer, w.Path).ToleratesLoss() {
		return output{}
	}
	path := c.messages.FromSettler(w.Path)
	after := c.messages.Evaluate(settlement.Scenario{Path: path, Outcome: outcome.Rejected})
	if after.Lost == outcome.Never {
		return output{}
	}
	o := output{publish: path, ack: after.At, doubt: verdict.ConfirmedLater.With(p.Node.Text).At(p.Node.Pos.Start())}
	h, _ := c.p.Handlers.HandlerFor(path[0].Func.Symbol)
	between := o.nodesBetween()
	switch confirmation := p.Confirmation(); {
	case !after.IsLoss(), c.isSideOutput(w):
	case o.endsAtReceive() && !commitsAtNextPoll(h): // a callback may commit it
	case slices.ContainsFunc(between, c.brokerCommits.At), slices.ContainsFunc(o.ack, commitsTransaction):
		// The transaction may fail with the publish.
	case p.DiscardsAnswer(), confirmation == producer.FailuresUnread:
		o.isLost = true
	case confirmation == producer.Confirmed && after.HearsRefusal: // it gets the refusal, and goes on
		o.isLost = true
	case confirmation == producer.Deferred && answersElsewhere(p): // which is too late unless something waits
		o.isLost = !slices.ContainsFunc(between, c.mayWait)
	}
	return o
}

// answersElsewhere reports whether the client of p tells of the outcome through a future, callback or channel.
func answersElsewhere(p *producer.Publish) bool {
	spec := p.Spec
	return spec != nil && (spec.Future || spec.Callback != catalog.NoArg || len(spec.Results) > 0 || p.Has(catalog.Asynchronous))
}

// isSideOutput reports whether the publish w may not be the work of its message. One that follows
// a write is a matter for publishoutsidetx.
func (c *checker) isSideOutput(w paths.Witness) bool {
	followsWork := func(at ir.Call) bool { return c.hasCheckedWork(at, (*cfg.Graph).Precedes) }
	switch {
	case slices.ContainsFunc(w.Path, c.runsDetached): // the goroutine is assessed on its own
		return true
	case c.mustDeliver(w.Path[0].Func):
		return false
	case slices.ContainsFunc(w.Path, followsWork), cfg.OnErrorPath(w.Path):
		return true
	}
	return c.loggingName(w).OK() || check.NonEvent(w.Path, model.Topics(c.tracer, w.Path)).IsValid()
}

func commitsTransaction(at ir.Call) bool { return at.Node.Mode().Commits }

// endsAtReceive reports whether it is the next receive that acknowledges the message.
func (o output) endsAtReceive() bool {
	return len(o.ack) > 0 && settle.Receives(o.ack[len(o.ack)-1].Node)
}

// nodesBetween returns the nodes that may run after the publish and before the acknowledgement.
func (o output) nodesBetween() (between []ir.Call) {
	add := func(f *ir.Func, isBetween func(*cfg.Graph, *ir.Node) bool) {
		for n := range f.All() {
			if isBetween(cfg.GraphOf(f), n) {
				between = append(between, ir.Call{Func: f, Node: n})
			}
		}
	}
	level, forks := ir.CommonPrefix(o.publish, o.ack)
	for i, at := range o.publish[level:] {
		endsAtAck := i == 0 && forks && !o.endsAtReceive()
		add(at.Func, func(g *cfg.Graph, n *ir.Node) bool {
			follows := n != at.Node && g.Precedes(at.Node, n)
			if endsAtAck && o.ack[level].Node.Kind != ir.NodeDefer {
				return follows && n != o.ack[level].Node && g.Precedes(n, o.ack[level].Node)
			}
			return follows || n.Kind == ir.NodeDefer
		})
	}
	for _, at := range o.ack[min(level+1, len(o.ack)):] {
		add(at.Func, func(g *cfg.Graph, n *ir.Node) bool { return n != at.Node && g.Precedes(n, at.Node) })
	}
	return between
}

// mayWait reports whether a node or its callees may wait for a goroutine or for a client's buffer.
func (c *checker) mayWait(at ir.Call) bool {
	n := at.Node
	switch entry := cmp.Or(n.Entry, c.p.Calls.Resolve(n).Entry); {
	case n.MayAwaitTask():
		return !waitsOnlyForShutdown(at)
	case !n.IsCall(), n.StartsGoroutine():
		return false
	case entry != nil:
		return entry.Kind == catalog.Flush
	case n.Kind == ir.NodeCall && n.CallsFuncValue():
		return true
	}
	return slices.ContainsFunc(c.pass.Callees(n), func(f *ir.Func) bool {
		return memo.Visit(&c.waiting, f, func() bool {
			return f.Any(func(n *ir.Node) bool { return c.mayWait(ir.Call{Func: f, Node: n}) })
		})
	})
}

// waitsOnlyForShutdown reports whether a node is a select that receives only from ctx.Done().
func waitsOnlyForShutdown(at ir.Call) bool {
	isOther := func(ch *ir.Value) bool {
		return ch == nil || ch.Kind != ir.ValueCall || at.Func.Node(ch.Index).Iface != "context.Context"
	}
	return len(at.Node.Received()) > 0 && !slices.ContainsFunc(at.Node.Received(), isOther)
}

func (c *checker) reportOutput(handler *ir.Func, o output) {
	level, forks := ir.CommonPrefix(o.publish, o.ack)
	for !forks && level < len(o.publish)-1 && o.publish[level].Node.Pos.Line == 0 { // the wrapper behind a method value
		level++
	}
	publish := o.publish[level]
	at, ack, ackPos := publish, "the handler reports success", publish.Func.Pos
	switch {
	case forks && o.endsAtReceive():
		ack, ackPos = check.Cite(o.ack[level].Node, publish.Node)+" commits the message", o.ack[level].Node.Pos
	case forks:
		at, ackPos = o.ack[level], o.ack[level].Node.Pos
	}
	c.hasCandidate[handler] = true
	if c.pass.Covers(at.Node) || c.reported[publish.Func] || !c.p.IR.Own[at.Func.Package] {
		return
	}
	name := check.CallName(publish.Node)
	message := fmt.Sprintf("%s may succeed although the broker does not have its output, and %s: a crash or a refusal loses it", name, ack)
	if at != publish {
		message = fmt.Sprintf("%s runs although the broker may not have the output of %s: a crash or a refusal loses the message",
			check.CallName(at.Node), check.Cite(publish.Node, at.Node))
	}
	f := check.NewFinding(at, Name, beforeEffect, message,
		check.Step(publish.Node, "succeeds even if the broker never stores its output"),
		check.Crash(ackPos, "the message is acked without the broker's answer, so it is not delivered again"))
	f.Remedy = "wait for the result of the publish, and acknowledge the message only if the broker has accepted it"
	c.pass.Report(check.Site{Kind: verdict.Ack, At: at, Calls: slices.Concat(o.publish, o.ack)}, f)
}
