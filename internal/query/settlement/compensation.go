package settlement

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/program/settle"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file guesses whether the work that a failure causes makes up for it:
//
//	if err := save(m); err != nil { park(m) }
//	m.Ack()

// answer returns the mark that e earns if the failure causes it.
func (d delivery) answer(e outcome.Event) outcome.Marks {
	switch n := e.Node; {
	case e.Does(catalog.Publish) && !n.HasEffect(func(e *ir.Effect) bool { return e.Transient }), e.Does(catalog.OutboxWrite):
		if (e.ForOwnItem() || d.PassesMessage(e.Func, n)) && (e.IsNew() && e.IsReaction() || d.handlesError(e)) {
			return copied
		}
		return repaired
	case e.Does(catalog.Flush): // it only learns of the failure
		return 0
	case e.Told && n.Entry != nil && n.Entry.Broker != "": // a reply that reports the failure
		return repaired
	case n.Kind == ir.NodeSend && len(n.Sent()) == 0 && len(n.Received()) > 0: // a select that only waits
		return 0
	case ClientChannel(e.Call) == d.path[len(d.path)-1].Node: // it is the publish itself
		return 0
	case n.Kind == ir.NodeSend, n.Kind == ir.NodeGo, n.Kind == ir.NodeBuffer:
		return repaired
	case !n.IsCall():
		return 0
	case n.IsBuiltin():
		return settle.Listed
	case d.DoesWork(e.Call), e.Does(catalog.Write) && n.HasEffect(AddsRow), n.CallsFuncValue():
		return repaired
	case catalog.ConsumerResets.Has(n.Text) && d.handler.Mode().IsCumulative(d.handler.Broker) && n.Kind == ir.NodeCall && !e.Told:
		return repaired
	}
	return 0
}

// handlesError reports whether e is in the branch for the error of a call on the way to the failure.
// A success may get there too, if the callee goes on to refuse a later item.
func (d delivery) handlesError(e outcome.Event) bool {
	path := e.Path()
	level := ir.Fork(d.path, path)
	return level >= 0 && cfg.HandlesErrorOf(d.path[level], path[level].Node)
}

// weigh returns the marks for e, which answers the failure in the given way.
func (d delivery) weigh(e outcome.Event, answer outcome.Marks) outcome.Marks {
	path := e.Path()
	isUnchecked := slices.ContainsFunc(path, func(at ir.Call) bool { return at.Node.ErrIgnored })
	switch {
	case answer == settle.Listed:
	case answer == copied && e.Node.HasEffect(republishes):
		*d.copies = append(*d.copies, path)
		return answer | diverted | resent
	case answer == copied:
		return answer | diverted
	case d.OnlyLogs(paths.Witness{Path: path[max(ir.Fork(path, d.path), 0):]}):
		return 0
	case isUnchecked:
	case e.IsNew():
		return answer | diverted
	case (e.Does(catalog.Publish) || settle.BrokerOf(e.Node) != "") && d.isRequired(path): // a reply that must get through
		return answer | diverted
	}
	return answer
}

// isRequired reports whether a failure of the last call of path rejects the message or fails the handler.
func (d delivery) isRequired(path []ir.Call) bool {
	after := d.p.Outcomes.After(path, outcome.Fails)
	rejects := func(e *ir.Effect) bool { return e.Kind == catalog.Nack || e.Kind == catalog.Requeue }
	isRejection := func(at ir.Call) bool { return at.Node.HasEffect(rejects) }
	return after.Reacts(isRejection) || d.root.ErrResult >= 0 && after.Succeeds() == outcome.Never
}

// isInRetry reports whether e is a call that leads up to the failed one, and that a loop makes again.
func (d delivery) isInRetry(e outcome.Event) bool {
	path := e.Path()
	level, forks := ir.CommonPrefix(d.path, path)
	if !forks { // a call through a function value may seem to have another callee in the next attempt
		return level > 0 && level < min(len(path), len(d.path)) && path[level-1].Node.CallsFuncValue()
	}
	c := path[level]
	return c.Node.Kind == ir.NodeCall && cfg.GraphOf(c.Func).AlwaysPrecedes(c.Node, d.path[level].Node)
}

// ClientChannel returns the call that yields the channel of a producer, if the node sends on one:
//
//	producer.Input() <- m
func ClientChannel(at ir.Call) *ir.Node {
	for _, ch := range at.Node.Args[:len(at.Node.Sent())] {
		if ch == nil || ch.Kind != ir.ValueCall {
			continue
		}
		if call := at.Func.Node(ch.Index); call.Entry != nil && call.Entry.Kind == catalog.PublishChannel {
			return call
		}
	}
	return nil
}

// republishes reports whether e publishes the delivery that is being handled.
func republishes(e *ir.Effect) bool { return e.Republishes }
