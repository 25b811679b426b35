package guard

import (
	"iter"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/program/handlers"
	"github.com/deliverylint/deliverylint/internal/program/model"
	"github.com/deliverylint/deliverylint/internal/program/producer"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file decides whether the messages about one entity arrive in the order of publication.
// A partitioned log keeps the order of a key, even on replay, so both sides must do their part:
//
//	w.WriteMessages(ctx, kafka.Message{Key: orderID, Value: data}) // one key for an entity
//
//	for { m, _ := r.FetchMessage(ctx); handle(m) }                 // not: go handle(m)
//
// DeliveryOrder requires, in turn:
//
//  1. A partitioned log, a change stream, or a declaration of order.
//  2. A consumer whose goroutines do not share a partition (LosesOrder).
//  3. For a log without a declaration, publishers that set a key (publicationOrder).
//
// If a topic has no publisher in the analyzed code, or a key is unknown, the order is at best
// assumed. Order alone does not excuse a write: writers.go also looks for competing writers.

// A partitionFinder answers whether a broker delivers messages in order.
type partitionFinder struct {
	*code
	consuming  memo.Search[*ir.Func, bool]
	orders     memo.Map[*ir.Func, verdict.Reason] // see publicationOrder
	concurrent memo.Map[*ir.Func, bool]           // see runsConcurrently
	// Indexes of the whole module, built on first use.
	watermillCalls func() []ir.Call
	kafkaPublishes func() []kafkaPublish
}

// DeliveryOrder explains why messages about one entity reach the end of the chain in
// publication order, or returns no reason if they may not.
func (fd *partitionFinder) DeliveryOrder(chain *paths.Chain) verdict.Reason {
	handler := chain.Path[0].Func
	intent := fd.prog.HandlerIntent(handler.Symbol)
	isChangeStream := slices.ContainsFunc(handler.Params, func(p ir.Param) bool { return p.Class == catalog.Message && catalog.ChangeStreams.Has(p.Type) })
	switch {
	case !intent.Ordered && !isChangeStream && !fd.usesPartitionedLog(chain): // the broker keeps no order
		return verdict.Reason{}
	case fd.LosesOrder(chain): // the consumer gives it up, whatever is declared
		return verdict.Reason{}
	case intent.Ordered:
		return verdict.DeclaredOrder.With(intent.Reason)
	case isChangeStream: // the store itself gives each change the key of its item
		return verdict.OrderedDelivery.Reason()
	}
	return memo.Get(&fd.orders, handler, fd.publicationOrder)
}

// LosesOrder reports whether the consumer of the chain handles messages concurrently.
func (fd *partitionFinder) LosesOrder(chain *paths.Chain) bool {
	return crossesGoroutine(chain) || !chain.Handler.Awaited && fd.runsConcurrently(chain.Path[0].Func)
}

// usesPartitionedLog reports whether the chain's broker is a partitioned log. For
// Watermill, that must hold for every subscriber of the program.
func (fd *partitionFinder) usesPartitionedLog(chain *paths.Chain) bool {
	if chain.Handler.Broker != catalog.WatermillBroker {
		return catalog.PartitionedLogs.Has(chain.Handler.Broker)
	}
	found := false
	for _, c := range fd.watermillCalls() {
		if transport := catalog.WatermillTransport(c.Node.Static); transport != "" && fd.sameProgram(c.Func, chain.Path[0].Func) {
			if found = transport == "kafka"; !found {
				break
			}
		}
	}
	return found
}

// findWatermillCalls returns the calls that create a Watermill subscriber.
func (fd *partitionFinder) findWatermillCalls() []ir.Call {
	return fd.prog.IR.Select(func(n *ir.Node) bool { return catalog.WatermillTransport(n.Static) != "" })
}

func (fd *partitionFinder) sameProgram(f, g *ir.Func) bool {
	return fd.prog.Calls.BinariesOf(f.Package).Intersects(fd.prog.Calls.BinariesOf(g.Package))
}

// crossesGoroutine reports whether the chain starts a goroutine, which the next
// message does not wait for.
func crossesGoroutine(chain *paths.Chain) bool {
	return slices.ContainsFunc(chain.Path, func(l ir.Call) bool { return IsSpawn(l.Node) })
}

// IsSpawn reports whether n starts a goroutine, or passes work to a pool of them.
func IsSpawn(n *ir.Node) bool {
	return n.StartsGoroutine() || n.Callback().Parallel || n.Kind == ir.NodeCall && n.Entry == nil && heuristic.WorkerPoolCall.Matches(n.Text)
}

// runsConcurrently reports whether f runs in several goroutines that are started in
// a loop and share a consumer.
func (fd *partitionFinder) runsConcurrently(f *ir.Func) bool {
	return memo.Get(&fd.concurrent, f, func(f *ir.Func) bool {
		for call, callee := range fd.transitiveCallers(f, fd.allCallers) {
			if call.Node.InLoop && IsSpawn(call.Node) && !fd.hasOwnConsumer(call, callee) {
				return true
			}
		}
		return false
	})
}

// PoolWorkers returns the handlers that run in several goroutines and take deliveries
// from one channel. It omits packages that select a channel for each delivery, since
// they may give each partition its own worker.
func (fd *partitionFinder) PoolWorkers() map[*ir.Func]bool {
	feeds, selects := map[string]bool{}, map[string]bool{} // by package
	for f, n := range fd.prog.IR.Nodes() {
		if n.Kind != ir.NodeSend || len(n.Sent()) == 0 {
			continue
		}
		if sent := n.Sent()[0]; handlers.HasMessageArg(n) || sent != nil && sent.Class == catalog.Message {
			feeds[f.Package] = true
			selects[f.Package] = selects[f.Package] || slices.ContainsFunc(n.Args, IsSelected)
		}
	}
	out := map[*ir.Func]bool{}
	for _, known := range []iter.Seq2[string, handlers.Handler]{fd.prog.Handlers.AllRoots(), fd.prog.Handlers.AllDelegates()} {
		for s, h := range known {
			takesDeliveries := h.Loop != nil && h.Loop.Delivery
			if f := fd.prog.IR.Funcs[s]; f != nil && takesDeliveries && feeds[f.Package] && !selects[f.Package] {
				out[f] = slices.ContainsFunc(fd.allCallers(f), func(c ir.Call) bool {
					// A loop that also fills a collection gives each worker its own channel.
					return c.Node.InLoop && IsSpawn(c.Node) && !fd.hasOwnConsumer(c, f) && !c.Func.Blocks[c.Func.BlockOf(c.Node)].Appends
				})
			}
		}
	}
	return out
}

// IsSelected reports whether v is an element of a collection, the result of a call, or
// a field of either.
func IsSelected(v *ir.Value) bool {
	if v == nil {
		return false
	}
	return v.Name == "[]" || v.Kind == ir.ValueCall || v.Kind == ir.ValueChoice || slices.ContainsFunc(v.Of, IsSelected)
}

// hasOwnConsumer reports whether each goroutine started by c receives or creates
// its own consumer.
func (fd *partitionFinder) hasOwnConsumer(c ir.Call, f *ir.Func) bool {
	createdInLoop := func(v *ir.Value) bool {
		if v == nil || v.Kind != ir.ValueCall {
			return false
		}
		mayBeConsumer := v.Class != catalog.Message && v.Type != "Context"
		return mayBeConsumer && c.Func.Node(v.Index) != nil && c.Func.Nodes[v.Index].InLoop
	}
	for _, a := range c.Node.Args {
		if createdInLoop(a) || a != nil && a.Kind == ir.ValueClosure && slices.ContainsFunc(a.Of, createdInLoop) {
			return true
		}
	}
	return fd.createsConsumer(f)
}

// createsConsumer reports whether f or its callees create a consumer.
func (fd *partitionFinder) createsConsumer(f *ir.Func) bool {
	return f.Any(func(n *ir.Node) bool {
		switch {
		case !n.IsCall():
			return false
		case n.Entry != nil:
			return n.Entry.Kind == catalog.Consumer
		}
		return slices.ContainsFunc(fd.Callees(f, n), func(g *ir.Func) bool {
			return memo.Visit(&fd.consuming, g, func() bool { return fd.createsConsumer(g) })
		})
	})
}

// publicationOrder returns no reason if the handler's messages are published without
// a key that identifies an entity. The publishers of its topics decide. If there
// are none, those of its program with an unresolved topic can only refute the order.
func (fd *partitionFinder) publicationOrder(handler *ir.Func) verdict.Reason {
	var certain, possible []ir.Outcome // whether each publisher has an effective key
	consumed := fd.prog.Handlers.Topics(handler.Symbol)
	unresolved := func(t ir.Text) bool { _, ok := t.Const(); return !ok }
	shown := map[string]bool{}
	var names []string
	for _, t := range consumed {
		names = append(names, t.String())
	}
	anyTopic := slices.ContainsFunc(consumed, unresolved)
	for _, p := range fd.kafkaPublishes() {
		switch {
		case p.resolved && slices.Contains(names, p.topic):
			if p.hasKey && p.keyed == ir.No && fd.mayBeNamesake(p, handler) {
				p.keyed = ir.Unknown
			}
			certain, shown[p.topic] = append(certain, p.keyed), true
		case p.resolved && !anyTopic, !fd.sameProgram(p.fn, handler):
		case p.hasKey: // the client that ignores it may serve other topics
			possible = append(possible, ir.Unknown)
		default:
			possible = append(possible, p.keyed)
		}
	}
	switch {
	case slices.Contains(certain, ir.No), len(certain) == 0 && slices.Equal(slices.Compact(possible), []ir.Outcome{ir.No}):
		return verdict.Reason{}
	case len(shown) == len(consumed) && !slices.Contains(certain, ir.Unknown):
		return verdict.OrderedDelivery.Reason()
	}
	why := verdict.OrderAssumed.Reason()
	if patterns := slicex.Map(consumed, ir.Text.Pattern); !slices.Contains(patterns, "") {
		why.Symbol = strings.Join(patterns, verdict.TopicSeparator)
	}
	return why
}

// mayBeNamesake reports whether the topic of p may be on another cluster than that of handler: it has a
// name such as "events", and their programs have no package of the module in common.
func (fd *partitionFinder) mayBeNamesake(p kafkaPublish, handler *ir.Func) bool {
	if len(heuristic.Words(p.topic)) > 1 || !heuristic.MessageSource.Matches(p.topic) {
		return false
	}
	calls := fd.prog.Calls
	sender, receiver := calls.BinariesOf(p.fn.Package), calls.BinariesOf(handler.Package)
	for pkg, isOwn := range fd.prog.IR.Own {
		if in := calls.BinariesOf(pkg); isOwn && calls.IsLinked(pkg) && in.Intersects(sender) && in.Intersects(receiver) {
			return false
		}
	}
	return !sender.Intersects(receiver)
}

// A kafkaPublish is one possible topic of a Kafka publish in fn.
type kafkaPublish struct {
	fn       *ir.Func
	topic    string
	resolved bool
	// hasKey reports whether it names an entity, and keyed whether that selects the partition.
	hasKey bool
	keyed  ir.Outcome
}

func (fd *partitionFinder) findKafkaPublishes() (out []kafkaPublish) {
	for _, p := range producer.Find(fd.prog).Publishes {
		if p.Effect.Broker != catalog.KafkaBroker {
			continue
		}
		add := func(topics []ir.Text, hasKey bool, keyed ir.Outcome) {
			if len(topics) == 0 {
				topics = model.Topics(fd.tracer, []ir.Call{p.Call})
			}
			for _, t := range topics {
				_, resolved := t.Const()
				out = append(out, kafkaPublish{p.Func, t.String(), resolved, hasKey, keyed})
			}
		}
		keys := p.Keys()
		if len(keys) == 0 { // the catalog does not describe its client
			add(nil, false, fd.setsKey(p.Call))
		}
		for _, key := range keys {
			if !fd.prog.Handlers.IsDeadCode(key.Path[0].Func) {
				add(fd.tracer.TextsAt(key.Path, key.Topics), key.Kind == ir.OrderingVariable, p.KeepsTogether(key))
			}
		}
	}
	return out
}

// setsKey returns whether an argument of the publish c has a field Key that is neither fixed nor random.
func (fd *partitionFinder) setsKey(c ir.Call) ir.Outcome {
	sets := ir.No
	for _, arg := range c.Node.ArgLineage[min(ir.Btoi(c.Node.Recv), len(c.Node.ArgLineage)):] {
		switch {
		case fd.tracer.Of(c.Func, arg.Field("Key"))&^(ir.FromConst|ir.FromNondeterministic) == 0:
		case slices.ContainsFunc(arg.Fields, func(f ir.FieldLineage) bool { return f.Name == "Key" }):
			return ir.Yes
		default: // the value is not traced by field, so it may be only the payload that varies
			sets = ir.Unknown
		}
	}
	return sets
}
