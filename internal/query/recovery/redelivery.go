package recovery

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/program/model"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/query/guard"
)

// A RetryPolicy describes what happens to a message whose handler keeps failing.
type RetryPolicy struct {
	Broker string
	// Limit is safe if the broker stops redelivering, and unknown if its settings are not
	// visible. It is no reason if they are visible and set no limit.
	Limit verdict.Reason
	// MaxDeliveries is the limit, or 0 if it is not a known constant.
	MaxDeliveries int
	// Counter is the handler's own test of the number of attempts, if any.
	Counter verdict.Reason
	// DeadLetter is the evidence that failed messages are kept, if any.
	DeadLetter verdict.Reason
	// HasUnnamedExchange reports whether that is RabbitMQ's dead-letter exchange, and its name is empty or not constant.
	HasUnnamedExchange bool
	// Declared reports whether the module appears to declare the queue of the messages.
	Declared bool
	// Window is how long the broker keeps a message, or 0 if it is not a known constant.
	// WindowPos is the option that says so.
	Window    time.Duration
	WindowPos ir.Position
}

// A brokerOption is an option with the declaration that it appears to belong to: the
// first in its function that does not end before it.
type brokerOption struct {
	ir.RetryOption
	f     *ir.Func
	queue *ir.RetryOption // nil if there is none
	// consumes reports whether the package of f has a handler.
	consumes bool
}

func (ix *Index) findBrokerOptions() map[string][]brokerOption {
	out, consumes := map[string][]brokerOption{}, map[string]bool{}
	for symbol := range ix.prog.Handlers.AllRoots() {
		if f := ix.prog.IR.Funcs[symbol]; f != nil {
			consumes[f.Package] = true
		}
	}
	for f := range ix.prog.IR.All() {
		if heuristic.TestSupportFile.Matches(f.Pos.File) {
			continue
		}
		for _, o := range f.RetryOptions {
			option := brokerOption{RetryOption: o, f: f, consumes: consumes[f.Package]}
			for _, d := range f.RetryOptions {
				if d.Purpose == catalog.DeclaresQueue && max(d.Pos.Line, d.Pos.EndLine) >= o.Pos.Line && (option.queue == nil || d.Pos.Line < option.queue.Pos.Line) {
					option.queue = &d
				}
			}
			out[o.Broker] = append(out[o.Broker], option)
		}
	}
	return out
}

// A subscription is the source of the messages that reach a function.
type subscription struct {
	calls []ir.Call
	// queues is nil unless all names are constant.
	queues []string
}

// appliesTo reports whether o configures s: Yes, No or Unknown.
func (o brokerOption) appliesTo(s subscription) ir.Outcome {
	switch q := o.queue; {
	case q == nil:
	case slices.ContainsFunc(s.calls, func(c ir.Call) bool { return c.Node.Pos == q.Pos }), len(s.queues) == 1 && s.queues[0] == q.Const():
		return ir.Yes
	case len(s.calls) == 1 && o.isConsumedBy(s.calls[0]):
		return ir.Yes
	case q.Const() != "" && s.queues != nil && !slices.Contains(s.queues, q.Const()):
		// One table of arguments may serve several declarations.
		if !slices.ContainsFunc(o.f.RetryOptions, func(d ir.RetryOption) bool {
			return d.Purpose == catalog.DeclaresQueue && d.Pos.Line > q.Pos.Line && o.Pos.Line < q.Pos.Line
		}) {
			return ir.No
		}
	case slices.ContainsFunc(s.calls, func(c ir.Call) bool { return c.Func != o.f && c.Node.Entry.Symbol.Name == q.Name }):
		return ir.No // s has a declaration of its own
	}
	return ir.Unknown
}

// isConsumedBy reports whether the subscription c uses the result of the declaration of o, and of no other:
//
//	q, err := ch.QueueDeclare(name, ...); ch.Consume(q.Name, ...)
func (o brokerOption) isConsumedBy(c ir.Call) bool {
	var used []ir.Position
	for _, d := range c.Func.RetryOptions {
		isUsed := func(n *ir.Node) bool {
			return n.Pos == d.Pos && (c.Node.IsCalledOnResult(n.ID) || c.Node.UsesResultOf(n))
		}
		if d.Purpose == catalog.DeclaresQueue && c.Func.Any(isUsed) {
			used = append(used, d.Pos)
		}
	}
	return len(used) == 1 && used[0] == o.queue.Pos
}

// RetryPolicy returns the policy for the messages that reach f, which is a handler or is
// called by one.
func (ix *Index) RetryPolicy(f *ir.Func) RetryPolicy {
	policy := RetryPolicy{Broker: f.MessageBroker, Counter: ix.AttemptTest(f)}
	var sub subscription
	packages := map[string]bool{} // through which the messages pass
	for _, c := range append([]ir.Call{{Func: f}}, ix.Callers(f)...) {
		h, _ := ix.prog.Handlers.HandlerFor(c.Func.Symbol)
		policy.Broker, packages[c.Func.Package] = cmp.Or(policy.Broker, h.Broker), true
		sub.calls = append(sub.calls, ix.subscriptions()[c.Func.Symbol]...)
	}
	for _, topic := range ix.prog.Handlers.Topics(f.Symbol) {
		name, ok := topic.Const()
		if !ok {
			sub.queues = nil
			break
		}
		sub.queues = append(sub.queues, name)
	}
	broker := catalog.RedeliveryOf(policy.Broker)
	var (
		declared, attached bool
		windows            []time.Duration
	)
	for _, o := range ix.brokerOptions()[policy.Broker] {
		applies := o.appliesTo(sub)
		if applies == ir.Unknown && o.consumes && !ix.prog.Calls.BinariesOf(o.f.Package).Intersects(ix.prog.Calls.BinariesOf(f.Package)) {
			applies = ir.No // another program configures its own consumer
		}
		if o.Purpose == catalog.MessageExpiry && applies == ir.No && (o.queue == nil || o.queue.Const() == "") {
			applies = ir.Unknown // it belongs to a stream, which consumers share
		}
		if applies == ir.No {
			continue
		}
		possible := verdict.BrokerSettings.With(o.Name + " may apply").At(o.Pos.Start())
		switch n, err := strconv.Atoi(o.Const()); o.Purpose {
		case catalog.DeclaresQueue:
			declared = true
			// A package with other handlers declares their queues, and a library leaves that to its users.
			isOurs := packages[o.f.Package] || !o.consumes && ix.IsLinked(f)
			policy.Declared = policy.Declared || applies == ir.Yes || isOurs
		case catalog.AttachesQueue:
			attached = true
		case catalog.DeliveryLimit:
			if applies == ir.Yes && n > 0 {
				policy.Limit, policy.MaxDeliveries = verdict.DeliveryLimit.With(o.Name+" is "+o.Const()).At(o.Pos.Start()), n
			} else if err != nil || n > 0 || broker.Default != catalog.RetryUnlimited {
				policy.Limit = cmp.Or(policy.Limit, possible)
			}
		case catalog.DeadLetter:
			if policy.DeadLetter = cmp.Or(policy.DeadLetter, possible); applies == ir.Yes {
				policy.DeadLetter = verdict.DeadLettered.With(cmp.Or(o.Const(), o.Name)).At(o.Pos.Start())
				policy.HasUnnamedExchange = o.Name == "x-dead-letter-exchange" && o.Const() == ""
			}
		case catalog.MessageExpiry:
			if applies == ir.Yes && o.queue.Const() != "" { // a requeued message still expires
				policy.Limit = cmp.Or(policy.Limit, possible)
			}
			window, _ := time.ParseDuration(o.Const()) // 0 if it is not constant
			if windows = append(windows, window); window == slices.Min(windows) {
				policy.Window, policy.WindowPos = max(window, 0), o.Pos
			}
		}
	}
	if broker.Default == catalog.RetryThenDeadLetter {
		policy.DeadLetter = verdict.DeadLettered.With("the default of " + policy.Broker)
	}
	if !policy.DeadLetter.IsValid() {
		policy.DeadLetter = ix.deadLetterPublish(f)
	}
	if !policy.Limit.IsValid() {
		library := ix.prog.IR.Whole && len(sub.calls) == 0 && !ix.IsLinked(f)
		policy.Limit = ix.defaultLimit(policy.Broker, declared && !attached || library && broker.AssumeDefault)
	}
	return policy
}

// defaultLimit returns the limit of a subscription for which the program sets none.
func (ix *Index) defaultLimit(name string, declared bool) verdict.Reason {
	broker := catalog.RedeliveryOf(name)
	switch {
	case broker.Default == catalog.RetryThenDeadLetter || broker.Default == catalog.RetryThenDiscard:
		return verdict.DeliveryLimit.With("the default of " + name)
	case broker.Default != catalog.RetryUnlimited || !declared:
		return verdict.BrokerSettings.With(name)
	}
	return mentionedIn(ix.prog.Store.Repository(), func(f store.File) bool {
		return !f.Analyzed && (f.InModule || !f.IsGo()) &&
			slices.ContainsFunc(broker.Keywords, func(word string) bool { return strings.Contains(f.Text, strings.ToLower(word)) })
	})
}

// AttemptTest returns a reason if f, or a helper that it calls, tests how often the
// message was delivered. It is safe only for a count that the broker maintains.
func (ix *Index) AttemptTest(f *ir.Func) verdict.Reason {
	var found verdict.Reason
	for helper := range cfg.Reachable(ix.Helpers, f) {
		for _, o := range helper.RetryOptions {
			switch {
			case o.Purpose != catalog.AttemptCount:
			case !o.ByName:
				return verdict.AttemptsCounted.With(o.Name).At(o.Pos.Start())
			default:
				found = cmp.Or(found, heuristic.AttemptCounter.Find(o.Name).Reason(verdict.AttemptsName).At(o.Pos.Start()))
			}
		}
	}
	return found
}

// Helpers returns the static callees of f that neither use a database nor send anything.
func (ix *Index) Helpers(f *ir.Func) []*ir.Func {
	var out []*ir.Func
	for _, c := range f.CallSites() {
		if g := ix.prog.IR.Funcs[c.Node.Static]; g != nil && ix.prog.Summary.Reach(g.Symbol)&(ir.Reads|ir.Writes|sendKinds) == 0 {
			out = append(out, g)
		}
	}
	return out
}

// deadLetterPublish returns a reason if f reaches a publish that is named like a dead letter.
func (ix *Index) deadLetterPublish(f *ir.Func) verdict.Reason {
	g := ix.Graph()
	for _, q := range g.PathsFrom(f, g.Publishes) {
		if m := heuristic.ParkingTopic.Find(DestinationNames(ix.tracer, q.Path)...); m.OK() {
			return m.Reason(verdict.DeadLetterName).At(q.Leaf().Node.Pos.Start())
		}
	}
	return verdict.Reason{}
}

// DestinationNames returns the names of the topics and the subject of the publish at the end of path.
func DestinationNames(tracer *valueflow.Tracer, path []ir.Call) []string {
	return append(guard.TopicNames(model.Topics(tracer, path)), guard.SubjectNames(path)...)
}
