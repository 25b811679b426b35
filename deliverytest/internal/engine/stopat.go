package engine

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/deliverytest/internal/judge"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/state"
)

// This file implements the option StopAt, which limits a test to one flow of messages: a message
// that the service publishes to a listed topic does not reach the service's own consumers.

// maxTopics is the most topics that an error message lists. A service may have very many topics,
// for example one for each customer.
const maxTopics = 10

var _ op.Stopper = gate{}

// StopsAt implements [op.Stopper]. It reports whether messages to the topic must be kept from the
// service's own consumers, because a pattern in the option StopAt matches it. It records the topic
// so that [run.checkStopAt] can find patterns that match nothing.
func (g gate) StopsAt(topic string) bool {
	r := g.run
	r.locked(func() {
		if !slices.Contains(r.stoppable, topic) {
			r.stoppable = append(r.stoppable, topic)
		}
	})
	return selects(r.StopAt, topic)
}

// selects reports whether one of the patterns, such as "publish:orders.*", matches a topic.
func selects(patterns []string, topic string) bool {
	return state.Patterns(patterns)(state.TopicPrefix+topic, "")
}

// checkStopAt returns an error if a pattern in StopAt has matched no publish in r, which must be a
// fault-free run. The error lists the patterns that would have matched. The caller must not hold
// run.mu.
func (r *run) checkStopAt() error {
	var topics []string
	r.locked(func() { topics = slices.Clone(r.stoppable) })
	for _, pattern := range r.StopAt {
		text := fmt.Sprintf("the pattern %q in StopAt matches no publish", pattern)
		// The service may publish to an ignored topic at any time, as a timer does, or not in this run.
		if slices.Contains(r.Ignore, pattern) ||
			slices.ContainsFunc(topics, func(topic string) bool { return selects([]string{pattern}, topic) }) {
			continue
		}
		switch {
		case r.watch.Learner != nil && r.goesOnWithin(r.watch.Timeout/4):
			// The program has gone on working after it seemed idle, so the publish may be yet to
			// come.
			return errOutdated
		case len(topics) == 0:
			return errors.New(text + ". Nothing is published to a broker that can stop a message")
		default:
			return fmt.Errorf("%s. It could stop %s", text, quoted(patternsFor(topics)))
		}
	}
	return nil
}

// ownTopics returns the topics that the program has published to and also consumes, apart from those in
// StopAt. The caller must not hold run.mu.
func (r *run) ownTopics() (topics []string) {
	if r.current == nil {
		return nil
	}
	for _, l := range r.current.linksTo(isBroker) {
		if e, ok := l.Client.(op.SelfConsumer); ok {
			topics = append(topics, e.OwnTopics()...)
		}
	}
	return slices.DeleteFunc(topics, func(topic string) bool { return selects(r.StopAt, topic) })
}

// suggestStopAt returns err, the error of a fault-free run. If the run is stuck and the program
// consumes topics to which it also publishes, suggestStopAt adds the advice to list these topics in
// StopAt. The caller must not hold run.mu.
func (r *run) suggestStopAt(err error) error {
	var problem *judge.Problem
	isStuck := errors.As(err, &problem) && (problem.Kind == judge.TimedOut || problem.Kind == judge.Unacknowledged)
	if !isStuck {
		return err
	}
	topics := r.ownTopics()
	if len(topics) == 0 {
		return err
	}
	return fmt.Errorf("%w.\nThe program also consumes what it publishes. If it cannot finish those messages in this test, add to the Service: StopAt: []string{%s}",
		err, quoted(slices.Concat(r.StopAt, patternsFor(topics))))
}

// withTimerAdvice returns err, an error about the fault-free runs of a program. If the program has
// published while it had no message, it adds the advice for a timer.
func (t *Test) withTimerAdvice(err error) error {
	var topics []string
	for _, r := range t.kept {
		r.locked(func() { topics = append(topics, r.idleTopics...) })
	}
	if err == nil || topics == nil {
		return err
	}
	return fmt.Errorf("%w\nThe program publishes while it has no message. If a timer does that, add %s to Ignore and to StopAt",
		err, quoted(patternsFor(topics)))
}

// wildcard matches the characters that must be escaped in a StopAt pattern to stand for themselves.
var wildcard = regexp.MustCompile(`[*?[\\]`)

// patternsFor returns the StopAt patterns that match exactly the given topics. The patterns are
// sorted and distinct, and there are at most maxTopics of them.
func patternsFor(topics []string) (patterns []string) {
	for _, topic := range topics {
		patterns = append(patterns, state.TopicPrefix+wildcard.ReplaceAllString(topic, `\$0`))
	}
	slices.Sort(patterns)
	patterns = slices.Compact(patterns)
	return patterns[:min(len(patterns), maxTopics)]
}

// quoted formats texts as Go string literals with commas between them, such as `"a", "b"`.
func quoted(texts []string) string {
	var parts []string
	for _, text := range texts {
		parts = append(parts, fmt.Sprintf("%q", text))
	}
	return strings.Join(parts, ", ")
}
