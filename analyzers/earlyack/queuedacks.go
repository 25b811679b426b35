package earlyack

import (
	"reflect"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
)

// This file holds the exemption for an ack that stays in memory until another call, its flush, sends it
// to the broker. Such an ack may precede the work, as long as the flush does not:
//
//	pipe.XAck(ctx, stream, group, m.ID)
//	if err := save(m); err != nil { return err }
//	pipe.Exec(ctx)

// queuedAck applies if the ack is flushed only after the work, and never after a failure of the work.
func queuedAck(s candidate) verdict.Reason {
	isFlush := s.flushMatcher(s.First.Path[len(s.First.Path)-1])
	if !s.AtFirst || isFlush == nil {
		return verdict.Reason{}
	}
	if !s.flushesOnlyAfterWork(isFlush) || s.mayFlushAfterFailure(isFlush) {
		return verdict.Reason{}
	}
	return verdict.AckAfterEffects.With("a later call sends the acknowledgement")
}

// flushesOnlyAfterWork reports whether a call after the work of s leads to a flush, and no call from the
// ack up to the work does.
func (s candidate) flushesOnlyAfterWork(isFlush func(*ir.Node) bool) bool {
	callsBelow := func(n *ir.Node) (calls []*ir.Node) {
		for _, f := range s.pass.Callees(n) {
			calls = slices.AppendSeq(calls, f.Calls())
		}
		return calls
	}
	flushes := func(n *ir.Node) bool { return cfg.Reaches(isFlush, callsBelow, n) }
	g, ack, work := cfg.GraphOf(s.Func), s.First.Node(), s.Second.Node()
	flushesEarly := func(n *ir.Node) bool {
		isEarly := n == ack || n == work || (g.Precedes(ack, n) && g.Precedes(n, work))
		return isEarly && flushes(n)
	}
	flushesLater := func(n *ir.Node) bool { return g.Precedes(work, n) && flushes(n) }
	return !s.Func.Any(flushesEarly) && s.Func.Any(flushesLater)
}

// mayFlushAfterFailure reports whether a flush may run although the work of s has failed.
func (s candidate) mayFlushAfterFailure(isFlush func(*ir.Node) bool) bool {
	watch := func(e outcome.Event, _ outcome.Marks) (_ outcome.Marks, stop bool) { return 0, isFlush(e.Node) }
	after := s.p.Outcomes.Ask(outcome.Question{Path: s.Second.Path, Outcome: outcome.Fails, Watch: watch})
	flushed, _ := after.Ends(func(e outcome.Ending) bool { return e.How == outcome.Stops })
	return flushed != outcome.Never
}

// flushMatcher returns a predicate for the calls that flush ack, or nil if ack needs no flush.
// Except for AMQP channels, it does not tell clients apart: running any pipeline counts as a flush.
func (r rule) flushMatcher(ack ir.Call) func(*ir.Node) bool {
	switch call := ack.Node; {
	case !call.HasEffect(acks): // it is a handoff, or an ack without a call
	case catalog.Pipelines.Has(call.Iface): // a command waits for its pipeline to run
		return func(n *ir.Node) bool { return catalog.PipelineRunners.Has(n.Iface + "." + n.Method) }
	case call.Entry.IsIn(catalog.OffsetMarks): // a marked offset waits for a commit, unless that is automatic
		if r.commitsManually(ack) {
			return func(n *ir.Node) bool { return n.Entry.IsIn(catalog.OffsetSenders) }
		}
	case call.Mode().AwaitsCommit:
		return func(n *ir.Node) bool { return n.Mode().Commits }
	case call.Entry != nil && catalog.ExchangeBrokers.Has(call.Entry.Broker):
		// An AMQP transaction includes the acks of its channel.
		return func(n *ir.Node) bool { return n.Mode().Commits && r.consumesFrom(ack, n.Arg(catalog.ReceiverArg)) }
	}
	return nil
}

// commitsManually reports whether automatic commits are known to be off for the offset that mark marks.
func (r rule) commitsManually(mark ir.Call) bool {
	if mark.Node.Mode().AwaitsCommit {
		return true
	}
	consumers := r.consumersRunning(mark)
	autoCommits := func(consumer ir.Call) bool { return !consumer.Node.Mode().AwaitsCommit }
	return len(consumers) > 0 && !slices.ContainsFunc(consumers, autoCommits)
}

// consumersRunning returns the calls that construct the consumers which may run the method ack.Func.
// Those are the consumers that are given a value of its receiver type:
//
//	group, err := sarama.NewConsumerGroup(brokers, name, config)
//	group.Consume(ctx, topics, &handler{})
//
// If there is none, or one cannot be traced to its constructor, it returns all consumers of the library of ack.
func (r rule) consumersRunning(ack ir.Call) []ir.Call {
	all := r.callsBeside(ack, catalog.Consumer)
	isHandlerType := func(name string) bool {
		return strings.TrimPrefix(name, "*") == ack.Func.Package+"."+ack.Func.Receiver()
	}
	var traced []ir.Call
	for _, consume := range r.callsBeside(ack, catalog.Handler) {
		if !slices.ContainsFunc(consume.Node.ArgTypes(), isHandlerType) {
			continue
		}
		group := consume.Node.Arg(catalog.ReceiverArg).Unwrap()
		if group == nil || group.Kind != ir.ValueCall {
			return all
		}
		source := ir.Call{Func: consume.Func, Node: consume.Func.Node(group.Index)}
		if !slices.Contains(all, source) { // a helper returns the consumer
			return all
		}
		traced = append(traced, source)
	}
	if len(traced) == 0 {
		return all
	}
	return traced
}

// consumesFrom reports whether the program of ack receives messages from the given AMQP channel, so that
// the message of ack is taken to be one of them. Two channels count as the same if they are read from
// the same struct field, or are the same value in the function of ack.
func (r rule) consumesFrom(ack ir.Call, channel *ir.Value) bool {
	return slices.ContainsFunc(r.callsBeside(ack, catalog.Receive), func(receive ir.Call) bool {
		source := receive.Node.Arg(catalog.ReceiverArg)
		if field := channel.FieldKey(); field != "" && field == source.FieldKey() {
			return true
		}
		return receive.Func == ack.Func && reflect.DeepEqual(channel, source)
	})
}
