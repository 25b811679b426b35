package rabbitmqtest

import (
	"cmp"
	"slices"
	"strings"
)

// This file records the bindings of a run and predicts the routing of messages, because the broker
// does not report which queues have taken a message.

// A binding routes messages from an exchange to a queue, or to another exchange.
type binding struct {
	// route holds the source exchange, and the binding key or pattern.
	route

	// target is the name of the queue or exchange that gets the messages.
	target string

	// toExchange is true if target names an exchange, and false if it names a queue.
	toExchange bool
}

// A topology records the exchanges and bindings that the service has declared. It is guarded by
// server.mu.
type topology struct {
	// kinds maps the name of each declared exchange to its type, such as "topic".
	kinds map[string]string

	// bindings is the set of the current bindings.
	bindings map[binding]bool
}

// setBinding records that the binding b has been added, or has been removed if exists is false.
func (s *server) setBinding(b binding, exists bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.bindings[b] = true
	if !exists {
		delete(s.bindings, b)
	}
}

// matchingQueues returns the names of the queues that may get a message with the route r, following
// bindings between exchanges. For an exchange that does not route by key, such as a headers
// exchange, every binding counts as a match. The caller must hold s.mu.
func (s *server) matchingQueues(r route) (names []string) {
	if r.exchange == "" && s.queues[r.key] != nil {
		return []string{r.key}
	}
	for exchanges, i := []string{r.exchange}, 0; i < len(exchanges); i++ {
		for b := range s.bindings {
			switch {
			case b.exchange != exchanges[i], !selects(cmp.Or(builtIn[b.exchange], s.kinds[b.exchange]), b.key, r.key):
			case !b.toExchange:
				names = append(names, b.target)
			case !slices.Contains(exchanges, b.target):
				exchanges = append(exchanges, b.target)
			}
		}
	}
	return names
}

// storesAll reports whether a message with the route r goes to at least one queue, and only to
// quorum queues. A quorum queue stores even a transient message durably. The caller must hold s.mu.
func (s *server) storesAll(r route) bool {
	names := s.matchingQueues(r)
	return len(names) > 0 && !slices.ContainsFunc(names, func(name string) bool { return !s.queues[name].isQuorum })
}

// selects reports whether a binding with the binding key pattern may match a message with the
// routing key key. kind is the type of the binding's exchange. For types other than "direct" and
// "topic", the result is always true.
func selects(kind, pattern, key string) bool {
	switch kind {
	case "direct":
		return pattern == key
	case "topic":
		return matchesWords(wordsOf(pattern), wordsOf(key))
	}
	return true
}

// wordsOf splits a routing key or a binding key at its dots. As in RabbitMQ, the empty key has no
// words, so the pattern "*" does not match the empty key.
func wordsOf(key string) []string {
	if key == "" {
		return nil
	}
	return strings.Split(key, ".")
}

// matchesWords reports whether the words of a routing key match the words of a topic pattern, in
// which "*" stands for one word and "#" for any number of words.
func matchesWords(pattern, words []string) bool {
	// matched[n] is true if the part of the pattern read so far matches the first n words. Unlike
	// backtracking, this table does not take exponential time for a pattern with many "#".
	matched := make([]bool, len(words)+1)
	matched[0] = true
	for _, p := range pattern {
		next := make([]bool, len(matched))
		for n := range next {
			if p == "#" {
				next[n] = matched[n] || n > 0 && next[n-1]
			} else {
				next[n] = n > 0 && matched[n-1] && (p == "*" || p == words[n-1])
			}
		}
		matched = next
	}
	return matched[len(words)]
}

// isBound reports whether the named queue has a binding to the named exchange, with any key. The
// caller must hold s.mu.
func (s *server) isBound(queue, exchange string) bool {
	for b := range s.bindings {
		if b.target == queue && b.exchange == exchange && !b.toExchange {
			return true
		}
	}
	return false
}

// topicsOf returns the bindings of the named queue, each in the form "EXCHANGE:KEY". The caller
// must hold s.mu.
func (s *server) topicsOf(queue string) (topics []string) {
	for b := range s.bindings {
		if b.target == queue && !b.toExchange {
			topics = append(topics, topicOf(b.exchange, b.key))
		}
	}
	return topics
}

// getsDeadLetters reports whether the named queue gets the messages that a consumer rejects in
// another queue. The caller must hold s.mu.
func (s *server) getsDeadLetters(queue string) bool {
	for name, q := range s.queues {
		if name == queue || !q.isConsumed || q.deadLetters == nil {
			continue
		}
		keys := []string{q.deadLetters.key}
		// Without x-dead-letter-routing-key, a rejected message keeps its original routing key. So
		// try the keys that lead to q: the queue's name and each of its binding keys.
		if keys[0] == "" {
			keys[0] = name
			for b := range s.bindings {
				if b.target == name {
					keys = append(keys, b.key)
				}
			}
		}
		if slices.ContainsFunc(keys, func(key string) bool {
			return slices.Contains(s.matchingQueues(route{q.deadLetters.exchange, key}), queue)
		}) {
			return true
		}
	}
	return false
}
