package natstest

import (
	"maps"
	"slices"
	"strings"

	natsd "github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/words"
)

// This file tells the subjects of a service from those on which its clients get answers.

// noteInbox records that a request has named a subject for its answer.
func (s *server) noteInbox(subject string) {
	if stem := words.ReplySubject.FindString(subject); stem != "" {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.inboxes[stem] = true
	}
}

// isInbox reports whether a message to a subject is an answer.
func (s *server) isInbox(subject string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return strings.HasPrefix(subject, nats.InboxPrefix) || s.inboxes[words.ReplySubject.FindString(subject)]
}

// isInboxFilter reports whether a subscription is to an inbox. It comes before the first request that names that.
func isInboxFilter(filter string) bool {
	return strings.HasPrefix(filter, nats.InboxPrefix) || words.ReplySubject.MatchString(filter)
}

// matches reports whether one of the filters selects a subject.
func matches(subject string, filters ...string) bool {
	return slices.ContainsFunc(filters, func(filter string) bool { return natsd.SubjectMatchesFilter(subject, filter) })
}

var _ op.Subscriber = (*client)(nil)

func (c *client) UnusedSubscriptions() []string {
	readers, _ := c.readers() // Unsettled reports any error
	c.mu.Lock()
	defer c.mu.Unlock()
	pushed := slices.Collect(maps.Values(c.pushes))
	used := slices.Concat(slices.Collect(maps.Keys(c.testSequences)), slices.Collect(maps.Keys(c.published)))
	filters := slices.DeleteFunc(slices.Collect(maps.Values(c.subscriptions)), func(f string) bool {
		return isInboxFilter(f) || slices.Contains(pushed, f)
	})
	for _, r := range readers {
		filters = append(filters, r.filters()...)
	}
	slices.Sort(filters)
	return slices.DeleteFunc(slices.Compact(filters), func(f string) bool {
		return strings.HasPrefix(f, "$") || op.IsForFailures(f) ||
			slices.ContainsFunc(used, func(subject string) bool { return matches(subject, f) })
	})
}
