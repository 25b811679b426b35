package lower

import (
	"cmp"
	"slices"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/front/defs"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// This file records the calls that decide whether an AMQP message survives a restart of the broker:
//
//	q, err := ch.QueueDeclare("orders", true, false, false, false, nil) // a durable queue
//	ch.QueueBind(q.Name, "placed", "shop", false, nil)
//	ch.Publish("shop", "placed", false, false, amqp.Publishing{Body: body}) // a transient message
//
// A message without a DeliveryMode is transient: even a durable queue loses it in a restart.
// Each call is described on its own. A later stage connects them by the names of queues and exchanges.

// routing describes a call on an AMQP channel, or returns nil if the call is of no [ir.RoutingKind].
// entry is the catalog entry of the call, or nil.
func (b *funcBuilder) routing(entry *catalog.Entry, call ssa.CallInstruction) *ir.Routing {
	c := call.Common()
	if c.IsInvoke() || !catalog.IsAMQPChannel(calleeSymbol(c)) {
		return nil
	}
	switch ssax.CalleeName(c) {
	case "QueueDeclare":
		if declaration := call.Value(); declaration != nil { // not a go or defer statement
			return b.declaredQueue(declaration)
		}
	case "ExchangeDeclare":
		name, kind := routingArg(c, 0), routingArg(c, 1)
		switch kind, _ := b.constant(kind); kind {
		case "fanout":
			return &ir.Routing{Kind: ir.FanoutExchange, Exchanges: b.texts(name)}
		case "topic":
			return &ir.Routing{Kind: ir.TopicExchange, Exchanges: b.texts(name)}
		}
	case "QueueBind":
		queue, key, exchange := routingArg(c, 0), routingArg(c, 1), routingArg(c, 2)
		return &ir.Routing{
			Kind:      ir.Binding,
			Queues:    append(b.texts(queue), b.declaredQueues(queue)...),
			Keys:      b.texts(key),
			Exchanges: b.texts(exchange),
		}
	}
	if entry != nil && entry.Kind == catalog.Publish && entry.Client != nil {
		return cmp.Or(b.transientPublish(entry, c), b.persistentPublish(entry, c))
	}
	return nil
}

// routingArg returns an argument of c, to be traced through all callers of the enclosing function.
func routingArg(c *ssa.CallCommon, index int) defs.Value { return defs.InAnyCall(argAt(c, index)) }

// equalsConstant reports whether the only value that v can have is want.
func (b *funcBuilder) equalsConstant(v defs.Value, want string) bool {
	value, isKnown := b.constant(v)
	return isKnown && value == want
}

// declaredQueue describes a call of QueueDeclare. It returns nil unless the queue is known to be
// temporary, or a classic one that is meant to keep its messages.
func (b *funcBuilder) declaredQueue(call *ssa.Call) *ir.Routing {
	const name, durable, autoDelete, exclusive, args = 0, 1, 2, 3, 5 // the parameters of QueueDeclare
	c := call.Common()
	if b.equalsConstant(routingArg(c, autoDelete), "true") || b.equalsConstant(routingArg(c, exclusive), "true") {
		return &ir.Routing{Kind: ir.TemporaryQueue}
	}
	outlivesClients := b.equalsConstant(routingArg(c, durable), "true") &&
		b.equalsConstant(routingArg(c, autoDelete), "false") &&
		b.equalsConstant(routingArg(c, exclusive), "false")
	if !outlivesClients || !b.isPlainQueue(routingArg(c, args)) {
		return nil
	}
	return &ir.Routing{Kind: ir.DurableQueue, Queues: append(b.texts(routingArg(c, name)), b.declarationText(call))}
}

// transientPublish describes a publish. It returns nil unless the message is known to be transient by default.
func (b *funcBuilder) transientPublish(entry *catalog.Entry, c *ssa.CallCommon) *ir.Routing {
	literal := b.transientLiteral(routingArg(c, entry.Payload))
	if literal == nil {
		return nil
	}
	out := &ir.Routing{
		Kind:    ir.TransientPublish,
		Message: b.settingRange(literal.Pos()),
		Func:    b.symbolOf(literal.Parent()),
	}
	if b.equalsConstant(routingArg(c, entry.Topic), "") { // the default exchange routes to the queue that the key names
		out.Queues = b.declaredQueues(routingArg(c, entry.Key))
	}
	return out
}

// persistentPublish describes a publish. It returns nil unless the literal of the message makes it persistent.
func (b *funcBuilder) persistentPublish(entry *catalog.Entry, c *ssa.CallCommon) *ir.Routing {
	contents := b.tracer.Contents(routingArg(c, entry.Payload))
	if !isInSight(contents) || len(contents.Defs) != 1 {
		return nil
	}
	literal := allocOf(contents.Defs[0].SSA)
	modes := slices.DeleteFunc(slices.Clone(contents.Members), func(m defs.Member) bool { return m.Field != catalog.DeliveryModeField })
	if literal == nil || len(modes) != 1 || modes[0].Block != literal.Block() || !b.equalsConstant(modes[0].Value, catalog.PersistentValue) {
		return nil
	}
	return &ir.Routing{Kind: ir.PersistentPublish, Message: b.settingRange(literal.Pos()), Func: b.symbolOf(literal.Parent())}
}

// isPlainQueue reports whether args, the amqp.Table of a declaration, is known to set neither an expiry
// nor a queue type other than classic.
func (b *funcBuilder) isPlainQueue(args defs.Value) bool {
	contents := b.tracer.Contents(args)
	if !isInSight(contents) {
		return false
	}
	for _, m := range contents.Members {
		if m.Key.SSA == nil {
			return false
		}
		name, isKnown := b.constant(m.Key)
		value, _ := b.constant(m.Value)
		switch {
		case !isKnown: // it may be either of the following
			return false
		case catalog.LifetimeOptions.Has(name): // "x-message-ttl": 60000
			return false
		case name == catalog.QueueTypeArgument && value != catalog.ClassicQueue: // "x-queue-type": "quorum"
			return false
		}
	}
	return true
}

// declarationText returns a stand-in for the name of the queue that call declares. It identifies the
// call, so that a use of q.Name matches the declaration of q even if the name is not constant.
func (b *funcBuilder) declarationText(call *ssa.Call) ir.Text {
	return ir.Text{{Unknown: true, Location: b.clientID(call)}}
}

// declaredQueues returns the declarationText of each call that may have returned q, if name is q.Name.
func (b *funcBuilder) declaredQueues(name defs.Value) (queues []ir.Text) {
	if field, queue := ssax.LoadedField(name.SSA); field == "Name" {
		name = name.With(queue)
	}
	for _, def := range b.tracer.Trace(name).Defs {
		if call, _ := ssax.CallOf(def.SSA); call != nil && catalog.QueueNamers.Has(ssax.CalleeName(&call.Call)) {
			queues = append(queues, b.declarationText(call))
		}
	}
	return queues
}

// transientLiteral returns the amqp.Publishing literal that defines message. It returns nil if there may
// be other definitions, or if a field such as DeliveryMode or Expiration is set.
func (b *funcBuilder) transientLiteral(message defs.Value) *ssa.Alloc {
	contents := b.tracer.Contents(message)
	statesLifetime := func(m defs.Member) bool { return catalog.LifetimeOptions.Has(m.Field) }
	if !isInSight(contents) || len(contents.Defs) != 1 || slices.ContainsFunc(contents.Members, statesLifetime) {
		return nil
	}
	return allocOf(contents.Defs[0].SSA)
}
