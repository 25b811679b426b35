package flowmap

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/flowmap/pointsto"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// This file recognizes the messages that a client library exchanges with its own server.
// They are no flows of the application.

// isInternal reports whether a dependency makes the call c for a reserved topic.
func (m *module) isInternal(c *pointsto.Call, t topic) bool {
	return !m.Program.IR.Own[c.Frame.Func.Package] && catalog.IsReservedTopic(t.broker, t.name)
}

// splitInternal separates the subscriptions that a library adds to those of the application.
func (m *module) splitInternal(subscriptions []*pointsto.Call) (own, internal []*pointsto.Call) {
	for _, s := range subscriptions {
		isOwn := func(t topic) bool { return !m.isInternal(s, t) }
		if slices.ContainsFunc(topicsOf(s, brokerOf(s), false), isOwn) {
			own = append(own, s)
		} else {
			internal = append(internal, s)
		}
	}
	return own, internal
}

// foldInternal removes the consumers that only repeat another one for the internal
// subscriptions of a library.
func foldInternal(list []*consumer) []*consumer {
	var kept []*consumer
	for _, c := range list {
		folded := false
		for _, other := range list {
			if c.isInternal && !other.isInternal && other.whole.Place == c.whole.Place && other.whole.Service == c.whole.Service {
				folded, other.libraryTopics = true, append(other.libraryTopics, c.libraryTopics...)
			}
		}
		if !folded {
			kept = append(kept, c)
		}
	}
	return kept
}

// noteDeadLetters records that the library of c appears to keep dead letters, if it
// subscribes to them itself.
func (c *consumer) noteDeadLetters() {
	i := slices.IndexFunc(c.libraryTopics, func(t topic) bool { return heuristic.LibraryDeadLetters.Matches(t.name) })
	if i < 0 {
		return
	}
	for _, r := range append([]*route{c.whole, c.rest}, c.routes...) {
		if r != nil && r.deadLetters.Summary == NotFound {
			r.deadLetters = Fact{"unknown", sorted(append(r.deadLetters.Reasons, libraryDeadLetters.at(Place{}, c.libraryTopics[i].name)))}
		}
	}
}
