package rabbitmqtest

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// This file declares the exchanges of other services, and says when a test lacks an exchange or a queue.

// An entity is an exchange or a queue.
type entity struct {
	// name is the name that the service uses, without the run's prefix.
	name string
	// isQueue is true for a queue, and false for an exchange.
	isQueue bool
}

// notFound matches the error with which the broker closes a channel that has used an unknown
// exchange or queue. Its groups are the word "exchange" or "queue", and the name.
var notFound = regexp.MustCompile(`^NOT_FOUND - no (exchange|queue) '(.*)' in vhost`)

// missingIn returns the exchange or queue that does not exist, if that is the broker's reason for
// closing a channel.
func missingIn(reason string) (missing entity, ok bool) {
	m := notFound.FindStringSubmatch(reason)
	if m == nil {
		return entity{}, false
	}
	return entity{name: m[2], isQueue: m[1] == "queue"}, true
}

// adviceOn returns the sentence that tells the user how to declare the named exchange.
func adviceOn(exchange string) string {
	return fmt.Sprintf("If another service declares the exchange, add rabbitmqtest.Exchange(p, %q, \"topic\") "+
		"at the top of Start, with the exchange's real kind", exchange)
}

var _ op.Diagnoser = (*server)(nil)

// WhyStuck implements [op.Diagnoser]. It gives advice for each exchange or queue that has been used,
// and that nobody has declared since.
func (s *server) WhyStuck() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	var advice []string
	for e := range s.wanted {
		switch {
		case e.isQueue:
			advice = append(advice, fmt.Sprintf("RabbitMQ has no queue %q. If another service declares the queue, "+
				"declare and bind it at the top of Start, with your usual client on rabbitmqtest.URL(p)", e.name))
		case !s.hasExchange(e.name):
			advice = append(advice, adviceOn(e.name))
		}
	}
	slices.Sort(advice)
	return strings.Join(advice, ".\n")
}

// declareForeign declares a durable exchange in place of another service. It does nothing if the
// run already has an exchange with that name and kind.
func (s *server) declareForeign(name, kind string) error {
	switch {
	case !slices.Contains([]string{"direct", "fanout", "headers", "topic"}, kind):
		return fmt.Errorf(`the kind must be "direct", "fanout", "headers" or "topic", and not %q`, kind)
	case builtIn[name] != "" && builtIn[name] != kind:
		return fmt.Errorf("it is built in, with the kind %q", builtIn[name])
	case builtIn[name] != "":
		return nil
	case len(s.prefix+name) > 255:
		return errors.New("its name is too long once the test has added its prefix")
	}
	if err := s.do(func(ch *amqp.Channel) error { return s.declareOn(ch, s.prefix+name, kind, true) }); err != nil {
		return errors.New(s.shown(err.Error()))
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.kinds[name] = kind
	return nil
}
