package rabbitmqtest

import (
	"slices"
	"testing"
)

func TestUnfed(t *testing.T) {
	s := &server{
		queues: map[string]*queue{
			"credits": {hasDelivered: true}, "debits": {deadLetters: &route{"errors", ""}}, "failed": {}, "debits.retry": {},
			"answers": {isForReplies: true}, "inbox": {isPrivate: true}, "generated": {isPrivate: true, isNameless: true},
		},
		topology: topology{map[string]string{"errors": "topic"}, map[binding]bool{
			{route{"amq.topic", "debit.made"}, "debits", false}: true,
			{route{"errors", "debit.#"}, "failed", false}:       true,
			{route{"amq.topic", "price.*"}, "generated", false}: true,
		}},
	}
	c := s.Connect(nil, nil).(*client)
	for name, q := range s.queues {
		q.isConsumed, c.consumed[name] = true, true
	}
	if got := c.UnusedSubscriptions(); !slices.Equal(got, []string{"amq.topic:price.*", "debits"}) {
		t.Errorf("got %q", got)
	}
}
