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

// This file limits a test to one flow, which ends at the topics in StopAt.

// maxTopics limits a list in an error, since a topic may be named after an entity.
const maxTopics = 10

var _ op.Stopper = gate{}

func (g gate) StopsAt(topic string) bool {
	r := g.run
	r.locked(func() {
		if !slices.Contains(r.stoppable, topic) {
			r.stoppable = append(r.stoppable, topic)
		}
	})
	return selects(r.StopAt, topic)
}

// selects reports whether one of the patterns matches a topic.
func selects(patterns []string, topic string) bool {
	return state.Patterns(patterns)(state.TopicPrefix+topic, "")
}

// checkStopAt returns an error if a pattern has stopped nothing in r, which is undisturbed.
func (r *run) checkStopAt() error {
	var topics []string
	r.locked(func() { topics = slices.Clone(r.stoppable) })
	for _, pattern := range r.StopAt {
		text := fmt.Sprintf("the pattern %q in StopAt matches no publish", pattern)
		if slices.ContainsFunc(topics, func(topic string) bool { return selects([]string{pattern}, topic) }) {
			continue
		}
		switch {
		case r.watch.Learner != nil && r.goesOnWithin(r.watch.Timeout/4): // the publish may be late
			return errOutdated
		case len(topics) == 0:
			return errors.New(text + ". Nothing is published to a broker that can stop a message")
		default:
			return fmt.Errorf("%s. It could stop %s", text, quoted(patternsFor(topics)))
		}
	}
	return nil
}

// suggestStopAt adds advice to the error of an undisturbed run, if the program may be stuck on a message of its own.
func (r *run) suggestStopAt(err error) error {
	var problem *judge.Problem
	isStuck := errors.As(err, &problem) && (problem.Kind == judge.TimedOut || problem.Kind == judge.Unacknowledged)
	if !isStuck || r.current == nil {
		return err
	}
	var topics []string
	for _, l := range r.current.linksTo(isBroker) {
		if e, ok := l.Client.(op.SelfConsumer); ok {
			topics = append(topics, e.OwnTopics()...)
		}
	}
	topics = slices.DeleteFunc(topics, func(topic string) bool { return selects(r.StopAt, topic) })
	if len(topics) == 0 {
		return err
	}
	return fmt.Errorf("%w.\nThe program also consumes what it publishes. If it cannot finish those messages in this test, add to the Service: StopAt: []string{%s}",
		err, quoted(slices.Concat(r.StopAt, patternsFor(topics))))
}

// wildcard matches the characters that have a meaning in a pattern.
var wildcard = regexp.MustCompile(`[*?[\\]`)

// patternsFor returns, in order, a pattern for each of the first topics.
func patternsFor(topics []string) (patterns []string) {
	for _, topic := range topics {
		patterns = append(patterns, state.TopicPrefix+wildcard.ReplaceAllString(topic, `\$0`))
	}
	slices.Sort(patterns)
	patterns = slices.Compact(patterns)
	return patterns[:min(len(patterns), maxTopics)]
}

func quoted(texts []string) string {
	var parts []string
	for _, text := range texts {
		parts = append(parts, fmt.Sprintf("%q", text))
	}
	return strings.Join(parts, ", ")
}
