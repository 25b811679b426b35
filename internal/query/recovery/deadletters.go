package recovery

import (
	"cmp"
	"reflect"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// KeepsRejected returns a safe reason if the module declares every queue whose messages reach f
// with a dead-letter exchange, and binds a queue to which that exchange sends them. Without such a
// binding the reason is unknown, since the broker drops a message that it cannot route.
//
// [RetryPolicy] pairs options with declarations by their position, which is enough for advice;
// this requires the option in the arguments of the declaration.
func (ix *Index) KeepsRejected(f *ir.Func) verdict.Reason {
	var why, doubt verdict.Reason
	for _, receive := range ix.subscriptionsReaching(f) {
		options := ix.brokerOptions()[receive.Node.Entry.Broker]
		i := slices.IndexFunc(options, func(o brokerOption) bool {
			namesExchange := slices.ContainsFunc(o.Text, func(part ir.TextPart) bool { return !part.Unknown }) // it cannot be empty
			return o.Purpose == catalog.DeadLetter && namesExchange && o.f.Any(func(n *ir.Node) bool {
				return o.isAlwaysPassedTo(n) && ix.declaresQueueOf(o, n, receive)
			})
		})
		if i < 0 {
			return verdict.Reason{}
		}
		exchange := options[i]
		why = verdict.DeadLettered.With(exchange.Text.String()).At(exchange.Pos.Start())
		if receive.Node.Entry.Broker == catalog.AMQPBroker && !ix.routesDeadLetters(exchange.Text, exchange.routingKey(options)) {
			doubt = verdict.BrokerSettings.With("the bindings of " + exchange.Text.String()).At(exchange.Pos.Start())
		}
	}
	return cmp.Or(doubt, why)
}

// routingKey returns the key that the declaration of o gives its dead letters. It returns nil if
// they may keep their own keys, which are not known.
func (o brokerOption) routingKey(options []brokerOption) ir.Text {
	for _, key := range options {
		if key.Purpose == catalog.DeadLetterKey && key.f == o.f && o.f.Any(func(n *ir.Node) bool { return o.isAlwaysPassedTo(n) && key.isAlwaysPassedTo(n) }) {
			return key.Text
		}
	}
	return nil
}

// routesDeadLetters reports whether the module binds a queue to an AMQP exchange, so that it gets
// each message with the given key. The key is nil if it may be any.
func (ix *Index) routesDeadLetters(exchange, key ir.Text) bool {
	isOfKind := func(kind ir.RoutingKind, standard string) bool {
		declares := func(r *ir.Routing) bool { return r.Kind == kind && hasName(r.Exchanges, exchange) }
		return exchange.String() == standard || slices.ContainsFunc(ix.routings(), declares)
	}
	return slices.ContainsFunc(ix.routings(), func(binding *ir.Routing) bool {
		switch {
		case binding.Kind != ir.Binding, !hasName(binding.Exchanges, exchange):
			return false
		case key != nil && hasName(binding.Keys, key):
			return true
		case isOfKind(ir.TopicExchange, catalog.StandardTopicExchange):
			return hasName(binding.Keys, ir.ConstText(catalog.AnyRoutingKey))
		}
		return isOfKind(ir.FanoutExchange, catalog.StandardFanoutExchange)
	})
}

func (ix *Index) findRoutings() (all []*ir.Routing) {
	for _, at := range ix.prog.IR.Select(func(n *ir.Node) bool { return n.Routing() != nil }) {
		if !heuristic.TestSupportFile.Matches(at.Func.Pos.File) {
			all = append(all, at.Node.Routing())
		}
	}
	return all
}

// hasName reports whether one of names is made of the same constants and variables as name.
func hasName(names []ir.Text, name ir.Text) bool {
	isUntraced := func(part ir.TextPart) bool { return part.Unknown && part.Location == "" && part.Func == "" }
	return !slices.ContainsFunc(name, isUntraced) && slices.ContainsFunc(names, func(other ir.Text) bool { return slices.Equal(other, name) })
}

// HasTemporaryQueue reports whether messages reach f from a queue that is declared as auto-delete or exclusive.
func (ix *Index) HasTemporaryQueue(f *ir.Func) bool {
	for _, receive := range ix.subscriptionsReaching(f) {
		for _, o := range ix.brokerOptions()[receive.Node.Entry.Broker] {
			declaresTemporary := func(n *ir.Node) bool {
				isTemporary := n.Routing() != nil && n.Routing().Kind == ir.TemporaryQueue
				return isTemporary && n.Pos == o.Pos && ix.declaresQueueOf(o, n, receive)
			}
			if o.Purpose == catalog.DeclaresQueue && o.f.Any(declaresTemporary) {
				return true
			}
		}
	}
	return false
}

// subscriptionsReaching returns the library calls that subscribe f or one of its callers.
func (ix *Index) subscriptionsReaching(f *ir.Func) []ir.Call {
	receives := ix.subscriptions()[f.Symbol]
	for _, c := range ix.Callers(f) {
		receives = slices.Concat(receives, ix.subscriptions()[c.Func.Symbol])
	}
	return receives
}

// isAlwaysPassedTo reports whether n is a declaration whose last argument, a table, holds o on every path.
func (o brokerOption) isAlwaysPassedTo(n *ir.Node) bool {
	if o.queue == nil || o.queue.Pos != n.Pos || len(n.ArgLineage) == 0 {
		return false
	}
	table := n.ArgLineage[len(n.ArgLineage)-1]
	return table != nil && slices.ContainsFunc(table.Fields, func(entry ir.FieldLineage) bool {
		return entry.Name == o.Name && entry.At > 0 &&
			slices.Contains(o.f.Blocks[o.f.Assigns[entry.At-1].Block].Nodes, n.ID)
	})
}

// declaresQueueOf reports whether the declaration that has the option o is for the queue of receive.
func (ix *Index) declaresQueueOf(o brokerOption, declaration *ir.Node, receive ir.Call) bool {
	switch name := declaration.Args[1]; {
	case o.isConsumedBy(receive), namesQueueOf(o.f, name, receive):
		return true
	case name != nil && name.Kind == ir.ValueParam: // a helper declares any queue
		return slices.ContainsFunc(ix.Callers(o.f), func(c ir.Call) bool {
			return c.Node.Static == o.f.Symbol && namesQueueOf(c.Func, c.Node.Args[name.Index], receive)
		})
	}
	return o.sharesFieldWith(declaration, receive)
}

// sharesFieldWith reports whether the declaration of o and receive take the queue's name from one field of a
// parameter, or of the receiver of two methods. Equal texts are not enough: c.orders.queue and c.mail.queue have those.
func (o brokerOption) sharesFieldWith(declaration *ir.Node, receive ir.Call) bool {
	queues := receive.Node.Topics()
	isUntraced := func(part ir.TextPart) bool { return part.Unknown && part.Location == "" }
	if len(queues) != 1 || !slices.Equal(queues[0], o.queue.Text) || slices.ContainsFunc(queues[0], isUntraced) {
		return false
	}
	fields := paramRefs(declaration, 0)
	if len(fields) != 1 || !slices.Equal(fields, paramRefs(receive.Node, receive.Node.Entry.Topic)) {
		return false
	}
	declarer, _ := typeAndName(o.f)
	consumer, _ := typeAndName(receive.Func)
	areOfOneType := declarer != "" && declarer == consumer && o.f.Package == receive.Func.Package
	return o.f == receive.Func || areOfOneType && fields[0].Index == 0
}

// paramRefs returns the parameters, with their fields, on which an argument of a method call depends.
func paramRefs(n *ir.Node, arg int) []ir.LineageRef {
	if arg < 0 || arg+1 >= len(n.ArgLineage) || n.ArgLineage[arg+1] == nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(n.ArgLineage[arg+1].Refs), func(r ir.LineageRef) bool { return r.Kind != ir.RefParam })
}

// namesQueueOf reports whether name, a value in f that may be nil, is the constant or the parameter that receive consumes.
func namesQueueOf(f *ir.Func, name *ir.Value, receive ir.Call) bool {
	if name == nil {
		return false
	}
	if queues := receive.Node.Topics(); name.Kind == ir.ValueConst && len(queues) == 1 {
		queue, ok := queues[0].Const()
		return ok && queue == name.Name
	}
	return f == receive.Func && name.Kind == ir.ValueParam && reflect.DeepEqual(name, receive.Node.Arg(receive.Node.Entry.Topic))
}
