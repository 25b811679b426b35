package earlyack

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/query/guard"
)

// This file follows a message through a bus in the process. The call graph leads from a bus to all
// of its subscribers, but an event reaches only those of its topic.

// otherTopic applies if the delivery publishes a constant topic, and the failure is in a subscriber of another:
//
//	bus.Subscribe("signed-up", welcome); bus.Publish("paid", order)
//	func (l ledger) On(e Event) { if e.Kind == "refunded" { ... } }; bus.Publish(Event{Kind: "paid"})
func otherTopic(f failure) verdict.Reason {
	for level, at := range f.Path {
		if at.Node.InLoop && guard.CallsListener(at.Node) && (f.subscribesElsewhere(level) || f.skipsTopic(level)) {
			return verdict.FailureUnproven.With("the subscriber does not take the published topic")
		}
	}
	return verdict.Reason{}
}

// subscribesElsewhere reports whether the bus at the given level of the path is told a topic, and
// the code that fails is not registered for that.
func (f failure) subscribesElsewhere(level int) bool {
	bus := f.p.IR.Outermost(f.Path[level].Func)
	isMethodOfBus := func(g *ir.Func) bool { return g.Method && g.Package == bus.Package && g.Receiver() == bus.Receiver() }
	entry := slices.IndexFunc(f.Path, func(at ir.Call) bool { return isMethodOfBus(at.Func) })
	if entry <= 0 {
		return false
	}
	topic := firstConstant(f.Path[entry-1].Node)
	if topic == nil {
		return false
	}
	hasTopics := false
	for g := range f.p.IR.All() {
		if !isMethodOfBus(g) || f.messages.WorksWithin(g) {
			continue
		}
		for _, call := range f.p.Calls.Edges().Callers[g] {
			if !passesSubscriber(call.Node) {
				continue
			}
			taken := firstConstant(call.Node)
			isOther := taken != nil && taken.Type == topic.Type && taken.Name != topic.Name && !strings.ContainsAny(taken.Name, "*#>")
			if !isOther && f.maySubscribeFailure(call, level) {
				return false
			}
			hasTopics = hasTopics || taken != nil
		}
	}
	return hasTopics
}

// firstConstant returns the first argument of n that is a constant, or nil.
func firstConstant(n *ir.Node) *ir.Value {
	if i := slices.IndexFunc(n.Args, func(v *ir.Value) bool { return v != nil && v.Kind == ir.ValueConst }); i >= 0 {
		return n.Args[i]
	}
	return nil
}

// passesSubscriber reports whether n, a call of a method of a bus, may register its last argument.
func passesSubscriber(n *ir.Node) bool {
	last := len(n.Args) - 1
	return last > 0 && n.Args[last] != nil && n.Args[last].Kind != ir.ValueConst
}

// maySubscribeFailure reports whether call may register the subscriber that fails below the given level of the path.
func (f failure) maySubscribeFailure(call ir.Call, level int) bool {
	last := len(call.Node.Args) - 1
	var subscribers []*ir.Func
	for _, symbol := range f.p.Calls.PossibleFuncs(call.Node.Args[last], call.Func.Symbol) {
		subscribers = append(subscribers, f.p.IR.Lookup(symbol)...)
	}
	if level == len(f.Path)-1 { // the path ends at the bus, so any subscriber with work may be the one
		return len(subscribers) == 0 || slices.ContainsFunc(subscribers, f.messages.WorksWithin)
	}
	failing := f.Path[level+1].Func
	if args := call.Node.Arguments(nil); failing.Method && len(args) > last && args[last].Type != "" {
		return heuristic.Unqualified(args[last].Type) == failing.Receiver()
	}
	return len(subscribers) == 0 || slices.Contains(subscribers, failing)
}

// skipsTopic reports whether the subscriber below the given level of the path tests its event, and the
// constants that the delivery has put in it do not pass.
func (f failure) skipsTopic(level int) bool {
	if level+1 == len(f.Path) {
		return false
	}
	path := f.Path[:level+2]
	subscriber := path[level+1]
	return slices.ContainsFunc(cfg.GraphOf(subscriber.Func).Decisions(subscriber.Node), func(d cfg.Decision) bool {
		test := d.Block.DataTest()
		requiresTopic := test != nil && len(test.Consts) == 1 && test.Op == [2]string{"==", "!="}[d.Side]
		if !requiresTopic || !d.Dominates {
			return false
		}
		topic := test.From.Clone()
		topic.Consts = nil // they include the constant that it is compared with
		published := f.tracer.ConstsAt(path, topic)
		return f.tracer.At(path, topic) == ir.FromConst && len(published) > 0 && !slices.Contains(published, test.Consts[0])
	})
}
