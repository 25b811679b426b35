package assignstate

import (
	"cmp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/query/guard"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file infers how often a message occurs for one entity, from the names of its kind, payload and topic.

// A frequency is how often an event occurs in the life of an entity.
type frequency uint8

const (
	unknownFrequency frequency = iota
	creation
	milestone // a state that is usually reached once; its other data arrives once
	recurring
)

// An event is the frequency of a handler's messages and the name that suggests it.
type event struct {
	frequency frequency
	name      heuristic.Match
}

// eventOf classifies the messages of s by the most specific names that tell.
func (r *rule) eventOf(s *candidate) event {
	for _, alternatives := range r.eventNames(&s.chain) {
		if ev, tells := commonEvent(alternatives); tells {
			return cmp.Or(r.recurringTopic(&s.chain), ev)
		}
	}
	// The name of a function excuses nothing, but it may show that its author expects several messages.
	for _, at := range s.chain.Path {
		if name := heuristic.RecurringEvent.Find(at.Func.Name); name.OK() {
			return event{recurring, name}
		}
	}
	return event{}
}

// recurringTopic finds a topic such as "member.updated", all of whose messages take chain. It outweighs
// the type of the payload, which several events may share. A topic such as "updates" names no event.
func (r *rule) recurringTopic(chain *paths.Chain) event {
	for _, topic := range guard.TopicNames(r.p.Handlers.Topics(chain.Path[0].Func.Symbol)) {
		words := heuristic.Words(topic)
		if len(words) == 0 {
			continue
		}
		verb := words[len(words)-1]
		if ev := eventNamed(verb); ev.frequency == recurring && strings.HasSuffix(verb, "ed") && !r.maySelectKind(chain) {
			return ev
		}
	}
	return event{}
}

// maySelectKind reports whether some kinds of message that the handler is subscribed to may not take chain.
func (r *rule) maySelectKind(chain *paths.Chain) bool {
	if r.p.Handlers.IsDelegate(chain.Path[0].Func.Symbol) {
		return true
	}
	for level, at := range chain.Path {
		if len(r.guards.EventTypes(chain, level)) > 0 || len(r.p.Calls.PossibleCallees(at.Func, at.Node)) > 1 {
			return true
		}
	}
	return false
}

// eventNames returns what the messages on chain are called, most specific first: the kinds that
// branches select, the types of the payloads, and the topics. Each list holds alternatives.
func (r *rule) eventNames(chain *paths.Chain) (names [][]string) {
	for level := range slices.Backward(chain.Path) {
		names = append(names, r.guards.EventTypes(chain, level))
	}
	for _, p := range r.guards.Payloads(chain) {
		names = append(names, []string{p.Type})
	}
	var topics []string
	for _, topic := range r.p.Handlers.Topics(chain.Path[0].Func.Symbol) {
		topics = append(topics, strings.Join(guard.TopicNames([]ir.Text{topic}), " "))
	}
	return append(names, topics)
}

// commonEvent classifies a write that each of the named events leads to. tells is false if no name
// suggests a frequency.
func commonEvent(names []string) (common event, tells bool) {
	hasOther := false
	for _, name := range names {
		ev := eventNamed(name)
		hasOther = hasOther || ev.frequency == unknownFrequency
		if ev.frequency > common.frequency {
			common = ev
		}
	}
	tells = common.frequency != unknownFrequency
	if hasOther && common.frequency != recurring { // one event does not speak for the others
		return event{}, tells
	}
	return common, tells
}

func eventNamed(name string) event {
	for _, ev := range []event{
		{recurring, heuristic.RecurringEvent.Find(name)},
		{creation, heuristic.CreationEvent.Find(name)},
		{milestone, heuristic.MilestoneEvent.Find(name)},
	} {
		if ev.name.OK() {
			return ev
		}
	}
	return event{}
}
