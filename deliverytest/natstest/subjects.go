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

// This file distinguishes a service's own subjects from inboxes, the reply subjects on which client
// libraries get responses.

// noteInbox records that a client uses subject for responses or deliveries, so that
// [server.isInbox] also recognizes inboxes with a custom prefix.
func (s *server) noteInbox(subject string) {
	if stem := words.ReplySubject.FindString(subject); stem != "" {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.inboxes[stem] = true
	}
}

// isInbox reports whether subject is a client's reply subject, so that a message to subject is a
// response rather than an event.
func (s *server) isInbox(subject string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return strings.HasPrefix(subject, nats.InboxPrefix) || s.inboxes[words.ReplySubject.FindString(subject)]
}

// isInboxFilter reports whether the subject of a subscription looks like a client's inbox for
// responses. It goes by the form of the subject alone, because a client subscribes to its inbox
// before any request has named the inbox.
func isInboxFilter(filter string) bool {
	return strings.HasPrefix(filter, nats.InboxPrefix) || words.ReplySubject.MatchString(filter)
}

// matches reports whether subject matches at least one of the filters, which may have the wildcards
// * and >.
func matches(subject string, filters ...string) bool {
	return slices.ContainsFunc(filters, func(filter string) bool { return natsd.SubjectMatchesFilter(subject, filter) })
}

var _ op.Subscriber = (*client)(nil)

func (c *client) UnusedSubscriptions() []string {
	// A failed lookup is ignored: [client.Unacknowledged] repeats it and returns the error.
	readers, _ := c.readers()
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
