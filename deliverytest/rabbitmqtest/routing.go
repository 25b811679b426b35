package rabbitmqtest

import (
	"cmp"
	"slices"
	"strings"
)

// This file follows the bindings of a run, since the broker does not say which queues take a message.

// A binding leads from an exchange to a queue, or to another exchange.
type binding struct {
	route
	target     string
	toExchange bool
}

// A topology holds the type of each exchange that the service has declared, and its bindings. It is guarded by server.mu.
type topology struct {
	kinds    map[string]string
	bindings map[binding]bool
}

func (s *server) setBinding(b binding, exists bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.bindings[b] = true
	if !exists {
		delete(s.bindings, b)
	}
}

// matchingQueues returns the queues that may take a message. It takes each binding of an
// exchange that does not route by key for a match. The caller holds s.mu.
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

// storesAll reports whether only quorum queues take a message, which also store a transient one. The caller holds s.mu.
func (s *server) storesAll(r route) bool {
	names := s.matchingQueues(r)
	return len(names) > 0 && !slices.ContainsFunc(names, func(name string) bool { return !s.queues[name].isQuorum })
}

// selects reports whether a binding of an exchange of the given type may take a message with a key.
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

// isBound reports whether a queue has a binding to an exchange. The caller holds s.mu.
func (s *server) isBound(queue, exchange string) bool {
	for b := range s.bindings {
		if b.target == queue && b.exchange == exchange && !b.toExchange {
			return true
		}
	}
	return false
}

// topicsOf returns those for which a queue is bound. The caller holds s.mu.
func (s *server) topicsOf(queue string) (topics []string) {
	for b := range s.bindings {
		if b.target == queue && !b.toExchange {
			topics = append(topics, topicOf(b.exchange, b.key))
		}
	}
	return topics
}

// getsDeadLetters reports whether a queue takes what a consumer rejects in another. The caller holds s.mu.
func (s *server) getsDeadLetters(queue string) bool {
	for name, q := range s.queues {
		if name == queue || !q.isConsumed || q.deadLetters == nil {
			continue
		}
		keys := []string{q.deadLetters.key}
		if keys[0] == "" { // a message keeps its own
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
